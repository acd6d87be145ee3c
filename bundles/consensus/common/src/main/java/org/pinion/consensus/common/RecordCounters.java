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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.json.document.DocumentField;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordCounter;
import org.pinion.spi.records.RecordCounts.Count;
import org.pinion.toolkit.table.RowFields;

/**
 * Keeps the {@linkplain RecordCounter counters} and the {@link RecordJournal} in step with the records. The rows are local to a peer, and are
 * counted again if they are missing. Thread-safe; blocks on the disk.
 */
public final class RecordCounters {
    private static final SingleRow<byte[]> DECLARED = SingleRow.derived(
            Space.META,
            "consensus/counters/declared",
            ColumnCodec.BYTES.describedAs("JSON"),
            "the counters of records, and how far each has counted the existing ones");

    private static final SingleRow<Long> JOURNAL_END = SingleRow.derived(
            Space.META,
            "consensus/counters/journal",
            ColumnCodec.LONG,
            "the end of the journal after the last counted change");

    private static final Column<String, Count> COUNTS = Column.derived(
            Space.META,
            "consensus/counters/n",
            ColumnCodec.TEXT.describedAs("counter, 0, group"),
            ColumnCodec.ofLongs(
                    "u64 rows, u64 sum",
                    count -> new long[] {count.rows(), count.sum()},
                    in -> new Count(in.getLong(), in.getLong())),
            "the counts of records");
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
        write(store, batch, changes, changes, write);
    }

    /** As the other method, but the journal gets only those of the changes that are {@code reported}. */
    public void write(
            Datastore store,
            WriteBatch batch,
            List<RecordChange> changes,
            List<RecordChange> reported,
            Runnable write) {
        lock.lock();
        try {
            List<Declaration> declared = current(store);
            if (!reported.isEmpty()) {
                long journalEnd = new RecordJournal(store).stage(batch, reported);
                if (!declared.isEmpty()) {
                    batch.put(JOURNAL_END, journalEnd);
                }
            }
            if (!declared.isEmpty()) {
                try {
                    stageChanges(store, batch, declared, changes);
                } catch (CorruptDataException countedAgainLater) {
                    batch.delete(DECLARED);
                }
            }
            write.run();
        } finally {
            lock.unlock();
        }
    }

    /** Runs a short read while no batch with records is written. */
    <T> T betweenWrites(Supplier<T> read) {
        if (!tryLock()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "a write of cluster records has not ended within " + LOCK_TIMEOUT.toSeconds() + "s; try again");
        }
        try {
            return read.get();
        } finally {
            lock.unlock();
        }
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
        Map<?, ?> fields;
        try {
            fields = value.length > 0 && value[0] == '{' ? Documents.fields(value) : RowFields.decode(value);
        } catch (IllegalArgumentException noMap) {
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

    private static @Nullable Object field(Map<?, ?> fields, String path) {
        Object value = fields;
        for (String name : path.split("\\.", -1)) {
            value = value instanceof Map<?, ?> object ? object.get(name) : null;
        }
        return value;
    }

    private static void stageDeltas(Datastore store, WriteBatch batch, Map<String, Count> deltas) {
        deltas.forEach((name, delta) -> {
            Count count = plus(COUNTS.getOr(store, name, Count.ZERO), delta);
            if (count.rows() == 0) {
                batch.delete(COUNTS, name);
            } else {
                batch.put(COUNTS, name, count);
            }
        });
    }

    Count count(Datastore store, RecordCounter counter, String group) {
        awaitBackfill(store, counter);
        return countsOf(counter).getOr(store, group, Count.ZERO);
    }

    Map<String, Count> counts(Datastore store, RecordCounter counter) {
        awaitBackfill(store, counter);

        Map<String, Count> counts = new TreeMap<>();
        countsOf(counter).scan(store).forEach(row -> counts.put(row.key(), row.value()));
        return counts;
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
            batch.deleteAll(countsOf(counter));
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
        batch.put(DECLARED, Documents.toJson(new Declarations(all)));
        batch.put(JOURNAL_END, new RecordJournal(store).nextChange());
        store.write(batch, Datastore.Durability.LATER);
    }

    /** The valid declarations. There are none once the journal has moved on without the counts, as after a damaged row. */
    private List<Declaration> current(Datastore store) {
        try {
            byte[] row = DECLARED.get(store);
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
        return JOURNAL_END.getOr(store, -1L) >= journalEnd;
    }

    private static Count plus(Count one, Count other) {
        return new Count(one.rows() + other.rows(), one.sum() + other.sum());
    }

    private static String groups(RecordCounter counter) {
        return counter.name() + '\0';
    }

    private static Column<String, Count> countsOf(RecordCounter counter) {
        return COUNTS.within(ColumnCodec.TEXT.encode(groups(counter)), ColumnCodec.TEXT);
    }
}
