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
package org.pinion.toolkit.job.internal;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.state.internal.PinChanges;

/**
 * How far a {@link PinFeed} has come. Stored as epoch(8), sequence(8), rebuilding(1) and the bytes of the CID.
 *
 * @param scanned the last CID that the rebuild has passed; null at its start and without one
 */
record FeedPosition(
        PinChanges.Position log,
        boolean rebuilding,
        @Nullable Cid scanned) {
    private static final int FIXED_BYTES = PinChanges.Position.BYTES + 1;

    /** Null if the row is missing or damaged. */
    static @Nullable FeedPosition read(Datastore store, byte[] key) {
        try {
            byte[] row = store.get(Space.META, key);
            if (row == null || row.length < FIXED_BYTES) {
                return null;
            }
            ByteBuffer in = ByteBuffer.wrap(row);
            return new FeedPosition(
                    PinChanges.Position.read(in),
                    in.get() != 0,
                    in.hasRemaining() ? Cid.ofBytes(Arrays.copyOfRange(row, FIXED_BYTES, row.length)) : null);
        } catch (CorruptDataException | IllegalArgumentException damaged) {
            return null;
        }
    }

    byte[] encode() {
        byte[] cid = scanned == null ? new byte[0] : scanned.bytes();
        return ByteBuffer.allocate(FIXED_BYTES + cid.length)
                .put(log.bytes())
                .put((byte) (rebuilding ? 1 : 0))
                .put(cid)
                .array();
    }
}
