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

import static org.pinion.common.migration.Rewriter.key;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;

/** Builds the index and the totals of a trash whose clock row ends before the totals, as up to 0.3.0. */
final class TrashIndexing {
    private static final String ENTRIES = "trash/e/";
    private static final String INDEX = "trash/n/";
    private static final int CLOCK_BYTES = 4 * Long.BYTES;
    private static final int PIN_OPTIONS = 6;
    private static final int OPTIONS_NAME = 3;

    private final Rewriter rows;
    private long entries;
    private long bytes;
    private long unsized;

    TrashIndexing(Rewriter rows) {
        this.rows = rows;
    }

    void run() {
        byte[] clock = rows.get(Space.META, key("trash/clock"));
        if (clock == null || clock.length == CLOCK_BYTES) {
            return;
        }
        rows.batch().deleteAll(Space.META, INDEX);
        rows.forEach(Space.META, ENTRIES, this::index);
        ByteBuffer totals = ByteBuffer.allocate(CLOCK_BYTES).put(clock, 0, Long.BYTES);
        rows.batch()
                .put(
                        Space.META,
                        key("trash/clock"),
                        totals.putLong(entries).putLong(bytes).putLong(unsized).array());
    }

    private void index(Row entry) {
        ByteBuffer value = ByteBuffer.wrap(entry.value()).position(Long.BYTES);
        long unpinned = value.getLong();
        long size = value.getLong();
        entries++;
        bytes += Math.max(0, size);
        unsized += size < 0 ? 1 : 0;
        String name = StandardCharsets.UTF_8
                .decode(field(field(value, PIN_OPTIONS), OPTIONS_NAME))
                .toString();
        putIndexRow(entry, 0, unpinned);
        if (!name.isEmpty()) {
            putIndexRow(entry, (name.hashCode() << 1) | 1, unpinned);
        }
    }

    private void putIndexRow(Row entry, int hash, long unpinned) {
        int cidBytes = entry.key().length - ENTRIES.length();
        ByteBuffer row = ByteBuffer.allocate(INDEX.length() + Integer.BYTES + Long.BYTES + cidBytes)
                .put(key(INDEX))
                .putInt(hash)
                .putLong(unpinned ^ Long.MAX_VALUE)
                .put(entry.key(), ENTRIES.length(), cidBytes);
        rows.batch().put(Space.META, row.array(), new byte[0]);
    }

    /** A field with a length in a pin's protobuf, whose other fields are varints. It is empty if it is absent, or the message malformed. */
    private static ByteBuffer field(ByteBuffer message, int number) {
        try {
            while (message.hasRemaining()) {
                long tag = Varint.read(message);
                long value = Varint.read(message);
                if ((tag & 7) == 2) {
                    ByteBuffer content = message.slice(message.position(), (int) value);
                    if (tag >> 3 == number) {
                        return content;
                    }
                    message.position(message.position() + (int) value);
                }
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            // One damaged entry must not keep the peer from starting. It is found by its time, and still expires.
        }
        return ByteBuffer.allocate(0);
    }
}
