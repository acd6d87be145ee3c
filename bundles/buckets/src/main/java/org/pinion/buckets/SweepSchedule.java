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
package org.pinion.buckets;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/**
 * This peer's tasks, in the order in which they are due. Changes are collected until {@link #flush}. For one thread; blocks on the disk.
 *
 * <pre>
 * buckets/due/ SECOND KIND : KEY = u8 the failed attempts
 * </pre>
 *
 * The second has 16 hexadecimal digits.
 */
final class SweepSchedule {
    private static final String PREFIX = "buckets/due/";
    private static final int SECOND_DIGITS = 2 * Long.BYTES;

    private final Part<Datastore> store;
    private WriteBatch batch = newBatch();

    /** A stored task. */
    record Entry(Instant due, SweepTask task, int attempts) {
        private byte[] key() {
            return rowKey(due, task.kind() + ":" + task.key());
        }
    }

    /** An entry cannot be read, so the tasks have to be found again. */
    static final class DamagedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        DamagedException(RuntimeException cause) {
            super("the sweep's local rows are damaged, and are made again: " + cause.getMessage(), cause);
        }
    }

    SweepSchedule(Parts parts) {
        store = parts.of(Datastore.class);
    }

    /** The tasks free space, so a full peer has to keep them too. */
    private static WriteBatch newBatch() {
        return new WriteBatch(Purpose.MAKING_ROOM);
    }

    private static byte[] rowKey(Instant due, String rest) {
        return (PREFIX + HexFormat.of().toHexDigits(Math.max(0, due.getEpochSecond())) + rest)
                .getBytes(StandardCharsets.UTF_8);
    }

    /** The first entries that are due at a time. */
    List<Entry> due(Instant now, int limit) {
        try {
            return store.get()
                    .scan(Space.META, rowKey(Instant.EPOCH, ""), rowKey(now.plusSeconds(1), ""))
                    .map(SweepSchedule::decode)
                    .take(limit);
        } catch (CorruptDataException | IllegalArgumentException e) {
            throw new DamagedException(e);
        }
    }

    private static Entry decode(Datastore.Row row) {
        String text = new String(row.key(), StandardCharsets.UTF_8).substring(PREFIX.length());
        int colon = text.indexOf(':');
        return new Entry(
                Instant.ofEpochSecond(HexFormat.fromHexDigitsToLong(text, 0, SECOND_DIGITS)),
                new SweepTask(SweepTask.Kind.valueOf(text.substring(SECOND_DIGITS, colon)), text.substring(colon + 1)),
                row.value()[0]);
    }

    void add(Entry entry) {
        batch.put(Space.META, entry.key(), new byte[] {(byte) Math.min(entry.attempts, Byte.MAX_VALUE)});
    }

    void remove(Entry entry) {
        batch.delete(Space.META, entry.key());
    }

    /** Removes all entries. */
    void clear() {
        batch.deleteRange(Space.META, rowKey(Instant.EPOCH, ""), rowKey(Instant.MAX, "~"));
    }

    /** Forgets the changes that have not been flushed. */
    void discard() {
        batch = newBatch();
    }

    void flush() {
        if (!batch.isEmpty()) {
            store.get().write(batch, Datastore.Durability.LATER);
            discard();
        }
    }
}
