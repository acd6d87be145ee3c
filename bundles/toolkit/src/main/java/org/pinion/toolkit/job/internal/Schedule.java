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

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Next;

/**
 * The tasks of a job in this peer's datastore, in the order in which they are due. Changes are staged in the caller's batch. Any thread; blocks on
 * the disk.
 */
public final class Schedule {
    private static final int SECOND_DIGITS = 2 * Long.BYTES;
    private static final ColumnCodec<Integer> ATTEMPTS = ColumnCodec.of(
            "u8 failed attempts", count -> new byte[] {(byte) Math.min(count, Byte.MAX_VALUE)}, in -> (int) in.get());

    private final Part<Datastore> store;
    private final Column<String, Integer> tasks;

    /**
     * A stored task. Equal tasks that are due in the same second are one.
     *
     * @param due only its whole seconds are stored
     * @param attempts how often it has failed; at most 127 are stored
     */
    public record Entry(Instant due, String task, int attempts) {}

    /** A schedule in a column from {@link #declare}. */
    public Schedule(Parts parts, Column<String, Integer> tasks) {
        store = parts.of(Datastore.class);
        this.tasks = tasks;
    }

    /** Declares the rows of a schedule in {@link Space#META}. The job has to find its tasks again if they are lost. */
    public static Column<String, Integer> declare(String name, String meaning) {
        return Column.derived(
                Space.META, name, ColumnCodec.TEXT.describedAs("the second in 16 hex digits, task"), ATTEMPTS, meaning);
    }

    private static String key(Instant due, String task) {
        return HexFormat.of().toHexDigits(Math.max(0, due.getEpochSecond())) + task;
    }

    /**
     * The first entries that are due at a time.
     *
     * @throws org.pinion.spi.datastore.CorruptDataException if a row is damaged
     */
    public List<Entry> due(Instant now, int limit) {
        return tasks.scan(store.get(), null, key(now.plusSeconds(1), ""))
                .map(Schedule::decode)
                .take(limit);
    }

    private static Entry decode(Column.Entry<String, Integer> row) {
        return new Entry(
                Instant.ofEpochSecond(HexFormat.fromHexDigitsToLong(row.key(), 0, SECOND_DIGITS)),
                row.key().substring(SECOND_DIGITS),
                row.value());
    }

    /** When a job has to look again: when the first entry is due, and at the latest after an interval. */
    public Next next(InstantSource clock, Duration interval) {
        return due(clock.instant().plus(interval), 1).stream()
                .findFirst()
                .map(first -> Next.at(first.due(), clock).orSooner(Next.after(interval)))
                .orElse(Next.after(interval));
    }

    /** Stages an entry. */
    public void add(WriteBatch batch, Entry entry) {
        batch.put(tasks, key(entry.due, entry.task), entry.attempts);
    }

    /** Stages the removal of an entry. */
    public void remove(WriteBatch batch, Entry entry) {
        batch.delete(tasks, key(entry.due, entry.task));
    }

    /** Stages the removal of all entries. */
    public void clear(WriteBatch batch) {
        batch.deleteAll(tasks);
    }
}
