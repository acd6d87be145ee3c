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
package org.pinion.common.migration;

import java.nio.ByteBuffer;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.datastore.Space;

/**
 * Converts the CRDT's change log of 0.3.0 and earlier releases, whose entries are only the name of a record. Each gets its own position as its
 * dot, so the other peers go on reading where they have stopped.
 */
final class RecordLogDots {
    private static final String ENTRIES = "consensus/crdt/records/log/";
    private static final byte[] OLD_EPOCHS = Rewriter.key("consensus/crdt/records/epochs");
    private static final byte[] EPOCHS = Rewriter.key("consensus/crdt/records/runs");

    /** A current entry begins with its flags, and an old one with the name of a table. */
    private static final int MAX_FLAGS = 3;

    private RecordLogDots() {}

    static void add(Rewriter rows) {
        byte[] old = rows.get(Space.META, OLD_EPOCHS);
        byte[] epochs = old == null ? rows.get(Space.META, EPOCHS) : old;
        if (epochs != null) {
            rows.forEach(Space.META, ENTRIES, row -> {
                if (row.value()[0] > MAX_FLAGS) {
                    long sequence = ByteBuffer.wrap(row.key()).getLong(ENTRIES.length());
                    rows.batch().put(Space.META, row.key(), entry(epochOf(sequence, epochs), sequence, row.value()));
                }
            });
            rows.batch().put(Space.META, EPOCHS, epochs);
        }
        // Without epochs, the peer builds the log again.
        rows.batch().delete(Space.META, OLD_EPOCHS);
    }

    /** The epochs are pairs of an ID and a last sequence number, the oldest first. */
    private static long epochOf(long sequence, byte[] epochs) {
        ByteBuffer in = ByteBuffer.wrap(epochs);
        long epoch = in.getLong();
        while (in.getLong() < sequence && in.hasRemaining()) {
            epoch = in.getLong();
        }
        return epoch;
    }

    private static byte[] entry(long epoch, long sequence, byte[] name) {
        byte[] number = Varint.encode(sequence);
        return ByteBuffer.allocate(1 + Long.BYTES + number.length + name.length)
                .put((byte) 0)
                .putLong(epoch)
                .put(number)
                .put(name)
                .array();
    }
}
