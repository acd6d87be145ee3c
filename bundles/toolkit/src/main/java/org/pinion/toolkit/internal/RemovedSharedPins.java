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

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinCodec;

/**
 * The pins that have left a CRDT pin set while they listed other owners than the operator. A peer of IPFS Cluster ends no owner when it
 * unpins, so only such a row tells an unpinned request from one whose pin was never written. The consensus stages a row with the removal
 * and clears it with the next shared pin; the cluster deletes it once the owners have ended. Any thread; reads may block on the disk.
 *
 * <pre>
 * META  "owners/removed/" CID bytes    the removed pin as protobuf, marked with the owners of all its versions
 * </pre>
 */
public final class RemovedSharedPins {
    private static final byte[] PREFIX = "owners/removed/".getBytes(StandardCharsets.US_ASCII);

    /** The first key after those with the prefix. */
    private static final byte[] END = "owners/removed0".getBytes(StandardCharsets.US_ASCII);

    private RemovedSharedPins() {}

    /** Stages the row of a pin as it was before its removal. */
    public static void add(WriteBatch batch, Pin pin, PinCodec codec) {
        batch.put(Space.META, key(pin.cid()), codec.encode(pin));
    }

    /** Stages the deletion of a row, which need not exist. */
    public static void clear(WriteBatch batch, Cid cid) {
        batch.delete(Space.META, key(cid));
    }

    /** Returns the removed pin of a CID. */
    public static Optional<Pin> get(Datastore store, PinCodec codec, Cid cid) {
        return Optional.ofNullable(store.get(Space.META, key(cid))).map(codec::decode);
    }

    /** Lists the removed pins whose CIDs follow {@code after}, or all if that is null. */
    public static Cursor<Pin> list(Datastore store, PinCodec codec, @Nullable Cid after) {
        return store.scan(Space.META, after == null ? PREFIX : key(after), END)
                .map(row -> codec.decode(row.value()))
                .filter(pin -> after == null || !pin.cid().equals(after));
    }

    private static byte[] key(Cid cid) {
        ByteBuffer key = ByteBuffer.allocate(PREFIX.length + cid.size()).put(PREFIX);
        cid.writeTo(key);
        return key.array();
    }
}
