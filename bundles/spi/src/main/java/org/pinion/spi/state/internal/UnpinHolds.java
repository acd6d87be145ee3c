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
package org.pinion.spi.state.internal;

import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinStateWriter;

/**
 * Marks CIDs that left the local pin set but must stay pinned on the IPFS node. The consensus component stages a hold in the
 * batch that removes the pin, after {@link PinStateWriter#remove}, which clears an earlier one. A pin tracker calls {@link #of}
 * before it unpins a CID that is not in the pin set. A hold has no meaning while its CID is in the pin set. Any thread; reads
 * may block on the disk.
 */
public final class UnpinHolds {

    private static final Column<Cid, byte[]> HOLDS = Column.source(
            Space.META,
            "state/holds/",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("empty, or the pin as protobuf if its unpin is deferred"),
            "a pin left the pin set without a final unpin");

    private UnpinHolds() {}

    /** What a tracker does with a CID that is not in the pin set. */
    public enum Hold {
        /** The pin was removed by a user or expired: the tracker unpins it. */
        NONE,
        /** The pin set was replaced and nobody unpinned the CID: the tracker forgets it and leaves the node's pin alone. */
        KEPT,
        /**
         * The pin was removed while the peer caught up, and a later change may restore it. The tracker does nothing; if the
         * pin is still absent when the peer has caught up, listeners are notified of the removal then.
         */
        DEFERRED
    }

    /** Returns the hold of a CID. */
    public static Hold of(Datastore store, Cid cid) {
        byte[] value = HOLDS.get(store, cid);
        if (value == null) {
            return Hold.NONE;
        }
        return value.length == 0 ? Hold.KEPT : Hold.DEFERRED;
    }

    /** Stages {@link Hold#KEPT}. */
    public static void keep(WriteBatch batch, Cid cid) {
        batch.mark(HOLDS, cid);
    }

    /** Stages {@link Hold#DEFERRED} for a pin as it was before its removal. */
    public static void defer(WriteBatch batch, Pin pin, PinCodec codec) {
        batch.put(HOLDS, pin.cid(), codec.encode(pin));
    }

    /** Stages {@link Hold#NONE}. */
    public static void clear(WriteBatch batch, Cid cid) {
        batch.delete(HOLDS, cid);
    }

    /**
     * Lists the pins with a {@link Hold#DEFERRED} hold, in the order of their CIDs.
     *
     * @param from the first CID to look at; null = from the start
     */
    public static Cursor<Pin> deferred(Datastore store, PinCodec codec, @Nullable Cid from) {
        return HOLDS.scan(store, from, null)
                .filter(row -> row.value().length > 0)
                .map(row -> codec.decode(row.value()));
    }
}
