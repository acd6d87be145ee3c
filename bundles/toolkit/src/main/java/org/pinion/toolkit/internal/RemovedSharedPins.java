/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */
package org.pinion.toolkit.internal;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinCodec;

/**
 * The pins that have left a CRDT pin set while they listed other owners than the operator. A peer of IPFS Cluster ends no owner when it
 * unpins, so only such a row tells an unpinned request from one whose pin was never written. The consensus stages a row with the removal
 * and clears it with the next shared pin; the cluster deletes it once the owners have ended. Any thread; reads may block on the disk.
 */
public final class RemovedSharedPins {
    private static final Column<Cid, byte[]> REMOVED = Column.source(
            Space.META,
            "owners/removed/",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("the pin as protobuf, marked with the owners of all its versions"),
            "under CRDT, a removed pin whose owners may not have ended yet");

    private RemovedSharedPins() {}

    /** Stages the row of a pin as it was before its removal. */
    public static void add(WriteBatch batch, Pin pin, PinCodec codec) {
        batch.put(REMOVED, pin.cid(), codec.encode(pin));
    }

    /** Stages the deletion of a row, which need not exist. */
    public static void clear(WriteBatch batch, Cid cid) {
        batch.delete(REMOVED, cid);
    }

    /** Returns the removed pin of a CID. */
    public static Optional<Pin> get(Datastore store, PinCodec codec, Cid cid) {
        return Optional.ofNullable(REMOVED.get(store, cid)).map(codec::decode);
    }

    /** Lists the removed pins whose CIDs follow {@code after}, or all if that is null. */
    public static Cursor<Pin> list(Datastore store, PinCodec codec, @Nullable Cid after) {
        return REMOVED.rowsAfter(store, after).map(row -> codec.decode(row.value()));
    }
}
