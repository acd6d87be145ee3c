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
package org.pinion.consensus.common;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.json.document.DocumentField;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordCounter;
import org.pinion.spi.records.RecordCounts.Count;

/**
 * Keeps the {@linkplain RecordCounter counters} and the {@link RecordJournal} in step with the records. The rows are local to a peer, and are
 * counted again if they are missing. Thread-safe; blocks on the disk.
 *
 * <pre>
 * consensus/counters/declared       = {@link Declarations} as JSON
 * consensus/counters/journal        = u64 the end of the journal after the last counted change
 * consensus/counters/n NAME 0 GROUP = u64 rows | u64 sum
 * </pre>
 */
public final class RecordCounters {
    private static final String PREFIX = "consensus/counters/";
    private static final byte[] DECLARED = key("declared");
    private static final byte[] JOURNAL_END = key("journal");
    private static final int BACKFILL_ROWS = 1000;
    private static final int BACKFILL_STEPS_PER_CALL = 1000;
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(5);

    /** Held from staging a batch until it is written. It is fair, so that a backfill does not starve the consensus. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private volatile Parsed parsed = new Parsed(ByteBuffer.allocate(0), List.of());

    /** {@code pendingFrom} is the first key that the backfill has not counted; null once it has ended. */
    record Declaration(
            RecordCounter counter,
            @DocumentField(optional = true) @Nullable String pendingFrom) {
        boolean covers(String table, String key) {
            return counter.table().equals(table)
                    && key.startsWith(counter.keyPrefix())
                    && (pendingFrom == null || Utf8Order.INSTANCE.compare(key, pendingFrom) < 0);
        }
    }

    record Declarations(List<Declaration> counters) {}

    private record Parsed(ByteBuffer row, List<Declaration> declarations) {}

    /** Stages the journal's entries and the counts for the changes of a batch, and runs {@code write}, which has to write that batch or throw. */
    public void write(Datastore store, WriteBatch batch, List<RecordChange> changes, Runnable write) {
        lock.lock();
        try {
            List<Declaration> declared = current(store);
            long journalEnd = new RecordJournal(store).stage(batch, changes);
            if (!declared.isEmpty()) {
                try {
                    stageChanges(store, batch, declared, changes);
                    stageJournalEnd(batch, journalEnd);
                } catch (CorruptDataException countedAgainLater) {
                    batch.delete(Space.META, DECLARED);
                }
            }
            write.run();
        } finally {
            lock.unlock();
        }
    }

    /** Whether the rows of a table may be written only through {@link #write}. */
    public boolean isCounted(Datastore store, String table) {
        return current(store).stream()
                .anyMatch(declared -> declared.counter.table().equals(table));
    }

    private static void stageChanges(
            Datastore store, WriteBatch batch, List<Declaration> declared, List<RecordChange> changes) {
        Map<List<String>, Optional<byte[]>> staged = new HashMap<>();
        Map<String, Count> deltas = new HashMap<>();
        for (RecordChange change : changes) {
            List<RecordCounter> counters = declared.stream()
                    .filter(declaration -> declaration.covers(change.table(), change.key()))
                    .map(Declaration::counter)
                    .toList();
            if (!counters.isEmpty()) {
                Optional<byte[]> value = Optional.ofNullable(change.value());
                Objects.requireNonNullElseGet(
                                staged.put(List.of(change.table(), change.key()), value),
                                () -> RecordRows.value(store, change.table(), change.key()))
                        .ifPresent(old -> tally(deltas, counters, old, -1));
                value.ifPresent(now -> tally(deltas, counters, now, 1));
            }
        }
        stageDeltas(store, batch, deltas);
    }

    private static void tally(Map<String, Count> deltas, List<RecordCounter> counters, byte[] value, int sign) {
        Map<String, Object> fields;
        try {
            fields = Documents.fields(value);
        } catch (IllegalArgumentException noJson) {
            return;
        }
        for (RecordCounter counter : counters) {
            if (field(fields, counter.groupField()) instanceof String group) {
                Object summed = field(fields, counter.sumField());
                long amount =
                        summed instanceof Number number ? number.longValue() : Boolean.TRUE.equals(summed) ? 1 : 0;
                deltas.merge(groups(counter) + group, new Count(sign, sign * amount), RecordCounters::plus);
            }
        }
    }

    private static @Nullable Object field(Map<String, Object> fields, String path) {
        Object value = fields;
        for (String name : path.split("\\.", -1)) {
            value = value instanceof Map<?, ?> object ? object.get(name) : null;
        }
        return value;
    }

    private static void stageDeltas(Datastore store, WriteBatch batch, Map<String, Count> deltas) {
        deltas.forEach((name, delta) -> {
            Count count = plus(decode(store.get(Space.META, key(name))), delta);
            if (count.rows() == 0) {
                batch.delete(Space.META, key(name));
            } else {
                batch.put(
                        Space.META,
                        key(name),
                        ByteBuffer.allocate(2 * Long.BYTES)
                                .putLong(count.rows())
                                .putLong(count.sum())
                                .array());
            }
        });
    }

    Count count(Datastore store, RecordCounter counter, String group) {
        awaitBackfill(store, counter);
        return decode(store.get(Space.META, key(groups(counter) + group)));
    }

    Map<String, Count> counts(Datastore store, RecordCounter counter) {
        awaitBackfill(store, counter);
        byte[] first = key(groups(counter));
        Map<String, Count> counts = new TreeMap<>();
        store.scan(Space.META, first, endOfGroups(counter))
                .forEach(row -> counts.put(groupOf(row, first.length), decode(row.value())));
        return counts;
    }

    private static String groupOf(Row row, int offset) {
        return new String(row.key(), offset, row.key().length - offset, StandardCharsets.UTF_8);
    }

    private void awaitBackfill(Datastore store, RecordCounter counter) {
        for (int step = 0; !current(store).contains(new Declaration(counter, null)); step++) {
            if (step == BACKFILL_STEPS_PER_CALL || !tryLock()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "this peer is still counting the records of " + counter.table() + "; try again");
            }
            try {
                backfill(store, counter);
            } finally {
                lock.unlock();
            }
        }
    }

    private boolean tryLock() {
        try {
            return lock.tryLock(LOCK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Counts the next rows. The counts are small, and a full peer needs them to check a quota, so they may use its reserve. */
    private void backfill(Datastore store, RecordCounter counter) {
        List<Declaration> all = new ArrayList<>(current(store));
        Optional<Declaration> begun = all.stream()
                .filter(declared -> declared.counter.equals(counter))
                .findFirst();
        String from = begun.isEmpty() ? "" : begun.get().pendingFrom;
        if (from == null) {
            return;
        }
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        String next = "";
        if (begun.isEmpty()) {
            batch.deleteRange(Space.META, key(groups(counter)), endOfGroups(counter));
        } else {
            List<ClusterRecord> rows = RecordRows.records(store, counter.table(), counter.keyPrefix(), from)
                    .take(BACKFILL_ROWS + 1);
            Map<String, Count> deltas = new HashMap<>();
            rows.stream().limit(BACKFILL_ROWS).forEach(row -> tally(deltas, List.of(counter), row.value(), 1));
            stageDeltas(store, batch, deltas);
            next = rows.size() > BACKFILL_ROWS ? rows.get(BACKFILL_ROWS).key() : null;
        }
        all.removeIf(declared -> declared.counter.name().equals(counter.name()));
        all.add(new Declaration(counter, next));
        batch.put(Space.META, DECLARED, Documents.toJson(new Declarations(all)));
        stageJournalEnd(batch, new RecordJournal(store).nextChange());
        store.write(batch, Datastore.Durability.LATER);
    }

    /** The valid declarations. There are none once the journal has moved on without the counts, as it does under release 0.3.0. */
    private List<Declaration> current(Datastore store) {
        try {
            byte[] row = store.get(Space.META, DECLARED);
            if (row == null || !followsJournal(store)) {
                return List.of();
            }
            Parsed known = parsed;
            if (!known.row.equals(ByteBuffer.wrap(row))) {
                known = new Parsed(ByteBuffer.wrap(row), Documents.fromJson(row, Declarations.class).counters);
                parsed = known;
            }
            return known.declarations;
        } catch (CorruptDataException countedAgainLater) {
            return List.of();
        }
    }

    /** The journal is read first, so that a write between the two reads does not look like a gap. */
    private static boolean followsJournal(Datastore store) {
        long journalEnd = new RecordJournal(store).nextChange();
        byte[] row = store.get(Space.META, JOURNAL_END);
        return row != null && ByteBuffer.wrap(row).getLong() >= journalEnd;
    }

    private static void stageJournalEnd(WriteBatch batch, long journalEnd) {
        batch.put(
                Space.META,
                JOURNAL_END,
                ByteBuffer.allocate(Long.BYTES).putLong(journalEnd).array());
    }

    private static Count plus(Count one, Count other) {
        return new Count(one.rows() + other.rows(), one.sum() + other.sum());
    }

    private static Count decode(byte @Nullable [] row) {
        return row == null
                ? Count.ZERO
                : new Count(ByteBuffer.wrap(row).getLong(), ByteBuffer.wrap(row).getLong(Long.BYTES));
    }

    private static String groups(RecordCounter counter) {
        return "n" + counter.name() + '\0';
    }

    private static byte[] endOfGroups(RecordCounter counter) {
        return key("n" + counter.name() + '\1');
    }

    private static byte[] key(String name) {
        return (PREFIX + name).getBytes(StandardCharsets.UTF_8);
    }
}
