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
package org.pinion.consensus.crdt.records;

import java.util.List;
import org.pinion.consensus.common.RecordRows;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;

/**
 * What stands in for the collected tombstones. A change whose dot is <em>stable</em> has reached every member, so if its record has neither a
 * version nor a tombstone here, it was deleted. Written on the lane of the {@link RecordLog}; read on any thread.
 */
final class CollectionHistory {
    private static final Column<Long, Long> SEEN = Column.source(
            Space.META,
            "consensus/crdt/records/seen/",
            ColumnCodec.LONG.describedAs("u64 epoch"),
            ColumnCodec.LONG.describedAs("u64 sequence number"),
            "the changes that this peer has written or merged");

    private static final Column<Long, Long> STABLE = Column.source(
            Space.META,
            "consensus/crdt/records/stable/",
            ColumnCodec.LONG.describedAs("u64 epoch"),
            ColumnCodec.LONG.describedAs("u64 sequence number"),
            "the changes that have reached every member");

    private static final SingleRow<Limits> LIMITS = SingleRow.source(
            Space.META,
            "consensus/crdt/records/collected",
            ColumnCodec.ofLongs(
                    "u64 collected through, u64 compacted through, u64 highest clock",
                    limits -> new long[] {limits.collectedThrough, limits.compactedThrough, limits.highestClock},
                    in -> new Limits(in.getLong(), in.getLong(), in.getLong())),
            "how far the tombstones of records are collected");

    /** The dots that this peer has written or merged. */
    private final VersionVector seen = new VersionVector();

    private final VersionVector stable = new VersionVector();
    private volatile Limits limits;
    private volatile long lastGarbage;

    /**
     * How far the collection has come.
     *
     * @param collectedThrough a reader of this log before that sequence number may miss deletions
     * @param compactedThrough every member has the log up to there, which has no tombstones and no superseded entries any more
     * @param highestClock of the collected tombstones, some of which other peers may still have
     */
    private record Limits(long collectedThrough, long compactedThrough, long highestClock) {}

    CollectionHistory(Datastore store, RecordLogRows rows) {
        load(store, SEEN, seen);
        load(store, STABLE, stable);
        seen.addAll(stable.positions());
        seen.addAll(rows.epochs().ends());
        limits = readLimits(store, rows.lastSequence());
        lastGarbage = hasTombstones(store) ? rows.lastSequence() : 0;
    }

    /** A position that is lost to corruption only lets fewer changes count as deleted. */
    private static void load(Datastore store, Column<Long, Long> column, VersionVector vector) {
        CorruptDataException.skipIn(column.scan(store))
                .forEach(row -> vector.add(new LogPosition(row.key(), row.value())));
    }

    private static Limits readLimits(Datastore store, long lastSequence) {
        try {
            return LIMITS.getOr(store, new Limits(0, 0, 0));
        } catch (CorruptDataException unknown) {
            return new Limits(lastSequence, 0, 0);
        }
    }

    private static boolean hasTombstones(Datastore store) {
        return !CorruptDataException.skipIn(RecordRows.tombstones(store))
                .take(1)
                .isEmpty();
    }

    VersionVector seen() {
        return seen;
    }

    VersionVector stable() {
        return stable;
    }

    long collectedThrough() {
        return limits.collectedThrough;
    }

    long compactedThrough() {
        return limits.compactedThrough;
    }

    long highestClock() {
        return limits.highestClock;
    }

    /** Notes that the log has a tombstone or a superseded entry at or before a sequence number. */
    void noteGarbage(long sequence) {
        lastGarbage = Math.max(sequence, limits.compactedThrough + 1);
    }

    boolean hasGarbage() {
        return lastGarbage > limits.compactedThrough;
    }

    /** {@code positions} have distinct epochs. */
    void stageSeen(LogBatch batch, List<LogPosition> positions) {
        stage(batch, SEEN, seen, positions);
    }

    /** Stages that all changes in a vector have been here, and that readers before a sequence number may miss their deletions. */
    void stageStable(LogBatch batch, VersionVector vector, long collectedThrough, long highestClock) {
        List<LogPosition> positions = vector.positions();
        stage(batch, STABLE, stable, positions);
        batch.afterWrite(() -> seen.addAll(positions));
        batch.requireDurability();
        stage(
                batch,
                new Limits(
                        Math.max(limits.collectedThrough, collectedThrough),
                        limits.compactedThrough,
                        Math.max(limits.highestClock, highestClock)));
    }

    void stageCompacted(LogBatch batch, long through, long highestClock) {
        stage(batch, new Limits(limits.collectedThrough, through, Math.max(limits.highestClock, highestClock)));
    }

    private void stage(LogBatch batch, Limits next) {
        batch.rows().put(LIMITS, next);
        batch.afterWrite(() -> limits = next);
    }

    private static void stage(
            LogBatch batch, Column<Long, Long> column, VersionVector vector, List<LogPosition> positions) {
        for (LogPosition position : positions) {
            if (position.sequence() > 0 && !vector.covers(position)) {
                batch.rows().put(column, position.epoch(), position.sequence());
                batch.afterWrite(() -> vector.add(position));
            }
        }
    }
}
