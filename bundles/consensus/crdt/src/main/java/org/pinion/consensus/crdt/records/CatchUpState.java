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

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;

/**
 * What this peer knows that it lacks of the other logs. Written on the lane of the {@link RecordLog}; read on any thread.
 */
final class CatchUpState {
    /** A peer that has merged so many pages in a row without reaching the end of a log is far behind it. */
    private static final int FAR_PAGES = 16;

    private static final Column<PeerId, byte[]> RESYNC = Column.source(
            Space.META,
            "consensus/crdt/records/resync/",
            CrdtRows.PEER_ID,
            ColumnCodec.EMPTY,
            "that peer has collected tombstones which this one may have missed");

    private static final Column<String, byte[]> INCOMPLETE = Column.source(
            Space.META,
            "consensus/crdt/records/incomplete/",
            ColumnCodec.TEXT.describedAs("table"),
            ColumnCodec.EMPTY,
            "the table may show a part of a commit until a resynchronization ends");

    private static final Column<PeerId, LogPosition> AHEAD = Column.source(
            Space.META,
            "consensus/crdt/records/ahead/",
            CrdtRows.PEER_ID,
            LogPosition.CODEC,
            "up to where in that peer's log a commit was stored ahead of its turn");

    /** For each source, how many of its pages have asked for a resynchronization. */
    private final Map<PeerId, Long> resyncs = new ConcurrentSkipListMap<>();

    private final Set<String> incomplete = ConcurrentHashMap.newKeySet();
    private final Map<PeerId, LogPosition> ahead = new ConcurrentHashMap<>();
    private final Map<PeerId, Integer> pagesBeforeEnd = new ConcurrentHashMap<>();

    CatchUpState(Datastore store) {
        CorruptDataException.skipIn(RESYNC.scan(store)).forEach(row -> resyncs.put(row.key(), 0L));
        CorruptDataException.skipIn(INCOMPLETE.scan(store)).forEach(row -> incomplete.add(row.key()));
        CorruptDataException.skipIn(AHEAD.scan(store)).forEach(row -> ahead.put(row.key(), row.value()));
    }

    /**
     * Stages what a page means for the catch-up.
     *
     * @param committedTables the tables in which it has applied changes of commits with several writes
     */
    void stagePage(LogBatch batch, PeerId source, RecordProtocol.Page page, Set<String> committedTables) {
        if (page.skipsDeletions()) {
            // These count at once: reads must be refused before they can see the page, and a full disk changes nothing
            // about the gap.
            resyncs.merge(source, 1L, Long::sum);
            incomplete.addAll(committedTables);
            batch.rows().mark(RESYNC, source);
            committedTables.forEach(table -> batch.rows().mark(INCOMPLETE, table));
        }
        if (!page.isLast()) {
            batch.afterWrite(() -> pagesBeforeEnd.merge(source, 1, Integer::sum));
            return;
        }
        batch.afterWrite(() -> pagesBeforeEnd.remove(source));
        LogPosition awaited = ahead.get(source);
        if (awaited != null
                && (awaited.epoch() != page.position().epoch()
                        || awaited.sequence() <= page.position().sequence())) {
            batch.rows().delete(AHEAD, source);
            batch.afterWrite(() -> ahead.remove(source));
        }
        if (!resyncs.containsKey(source) && !page.entries().isEmpty()) {
            stageComplete(batch);
        }
    }

    void stageAhead(LogBatch batch, PeerId source, LogPosition end) {
        ahead.put(source, end);
        batch.rows().put(AHEAD, source, end);
    }

    /** Stages the end of a resynchronization, unless a page has asked for another since {@link #resyncRequests} returned that number. */
    void stageResynced(LogBatch batch, PeerId source, long requests) {
        if (resyncRequests(source) == requests) {
            batch.rows().delete(RESYNC, source);
            batch.afterWrite(() -> resyncs.remove(source));
            stageComplete(batch);
        }
    }

    private void stageComplete(LogBatch batch) {
        if (!incomplete.isEmpty()) {
            incomplete.forEach(table -> batch.rows().delete(INCOMPLETE, table));
            batch.afterWrite(incomplete::clear);
        }
    }

    long resyncRequests(PeerId source) {
        return resyncs.getOrDefault(source, -1L);
    }

    /** The peers against which this one has to check its records. */
    Set<PeerId> resyncSources() {
        return Collections.unmodifiableSet(resyncs.keySet());
    }

    boolean isIncomplete(String table) {
        return incomplete.contains(table);
    }

    /** As {@link #isIncomplete(String)}, while no log is open. Blocks on the disk. */
    static boolean isIncomplete(Datastore store, String table) {
        return INCOMPLETE.contains(store, table);
    }

    /** The tables that may show a part of a commit. Blocks on the disk. */
    static List<String> incompleteTables(Datastore store) {
        return INCOMPLETE.scan(store).map(Column.Entry::key).take(Integer.MAX_VALUE);
    }

    /** Whether the stored records may contradict the order of some trusted peer's log. */
    boolean hasGaps(Predicate<PeerId> isTrusted) {
        return !incomplete.isEmpty() || ahead.keySet().stream().anyMatch(isTrusted);
    }

    /** The peers whose logs this one will not reach the end of soon. */
    Stream<PeerId> farSources() {
        return pagesBeforeEnd.entrySet().stream()
                .filter(source -> source.getValue() >= FAR_PAGES)
                .map(Map.Entry::getKey);
    }
}
