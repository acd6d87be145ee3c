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

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.crdt.records.RecordLogRows.Logged;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The job that removes the records whose deletion this peer has missed, because their tombstones were collected while it was no member, or after
 * its disk or backup was copied. A record goes only if another peer has once had it and now lacks it, so unsent writes stay. Thread-safe.
 *
 * @spec bundles/state/cluster-records.md "Collecting tombstones"
 */
final class RecordResync {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration WAIT = RecordMajority.TIMEOUT.multipliedBy(3);
    private static final Query<Query.Empty, History> HISTORY =
            new Query<>("records.history", Query.Empty.class, History.class, RecordMajority.TIMEOUT);
    private static final Query<Candidates, Obsolete> OBSOLETE =
            new Query<>("records.obsolete", Candidates.class, Obsolete.class, RecordMajority.TIMEOUT.multipliedBy(6));

    private final LogAccess log;
    private final Voters voters;
    private final RecordMajority majority;
    private final Queries queries;
    private final Job job;
    private volatile @Nullable String failure;

    /** A part of a peer's stable vector, and the highest clock of its collected tombstones. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record History(byte[] positions, long highestClock) {}

    /** Encoded {@link LogEntry entries} without their values. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Candidates(byte[] entries) {}

    /** A bit for each candidate, the lowest first, which is set if it was deleted. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Obsolete(byte[] bits) {}

    RecordResync(LogAccess log, Voters voters, RecordMajority majority, Parts parts, Executors executors) {
        this.log = log;
        this.voters = voters;
        this.majority = majority;
        queries = new Queries(parts);
        job = Job.define("records.resync", JobScope.EVERY_PEER, parts, executors)
                .build(this::step);
    }

    /** Answers the queries of the other peers until the parts are closed. */
    void serve() {
        queries.answerWithStream(HISTORY, (sender, none) -> {
            CollectionHistory history = log.joined().storage().history();
            return Cursor.of(history.stable().encodeChunks()).map(chunk -> new History(chunk, history.highestClock()));
        });
        queries.answer(OBSOLETE, (sender, candidates) -> {
            List<LogEntry> entries = LogEntry.decodeAll(ByteBuffer.wrap(candidates.entries));
            // On the lane, no record is between its version and its tombstone.
            return log.call(own -> findObsolete(own.storage(), entries));
        });
    }

    private static Obsolete findObsolete(LogStorage storage, List<LogEntry> entries) {
        BitSet obsolete = new BitSet();
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            obsolete.set(
                    i,
                    storage.history().stable().covers(entry.dot())
                            && storage.rows().isAbsent(entry.change().name()));
        }
        return new Obsolete(obsolete.toByteArray());
    }

    /** Has the job run if a page has asked for it. Never blocks. */
    void logChanged() {
        RecordLog open = log.now();
        if (open != null
                && open.storage().catchUp().resyncSources().stream().anyMatch(open.progress()::hasReachedEnd)) {
            job.wake();
        }
    }

    /** Why the last attempt failed; null if it did not. */
    @Nullable
    String failure() {
        return failure;
    }

    private Next step(JobRun run) {
        RecordLog open = log.now();
        if (open == null) {
            return Next.IDLE;
        }
        String reason = null;
        boolean retries = false;
        for (PeerId source : List.copyOf(open.storage().catchUp().resyncSources())) {
            try {
                if (open.trust().policy().isTrusted(source) && open.progress().hasReachedEnd(source)) {
                    resync(open, source, run);
                    retries |= open.storage().catchUp().resyncSources().contains(source);
                }
            } catch (ClusterException e) {
                // The next page of a peer that returns wakes the job.
                if (voters.mayBeOnline(source) || !open.trust().joined().getAsBoolean()) {
                    reason = "this peer cannot check its cluster records against those of " + source + ": "
                            + e.getMessage();
                    retries = true;
                }
            }
        }
        failure = reason;
        return retries ? Next.after(RETRY) : Next.IDLE;
    }

    private void resync(RecordLog open, PeerId source, JobRun run) {
        long requests = open.storage().catchUp().resyncRequests(source);
        VersionVector stable = new VersionVector();
        AtomicLong highestClock = new AtomicLong();
        queries.stream(source, HISTORY, Query.EMPTY).forEach(part -> {
            stable.addChunk(part.positions);
            highestClock.accumulateAndGet(part.highestClock, Math::max);
        });
        // Otherwise the vector would make records look deleted that have not arrived yet.
        Waits.await(majority.mergeLogOf(source), WAIT, "receiving the records");
        Pass pass = new Pass(open, source, stable, run);
        pass.checkNewRecords();
        log.run(current -> pass.compaction(current).adopt(stable, highestClock.get()));
        // Until the adoption, another outdated peer could still send deleted records.
        pass.checkNewRecords();
        log.run(current -> pass.compaction(current).endResync(source, requests));
        if (pass.erased > 0) {
            LOG.info(
                    "removed {} cluster records that were deleted while this peer was no member, or after its disk or backup was copied",
                    pass.erased);
        }
    }

    /** Checks this peer's records against those of one other peer, in the order of the log. */
    private final class Pass {
        private final RecordLog open;
        private final PeerId source;
        private final VersionVector stable;
        private final JobRun run;
        private long checked;
        private long erased;

        Pass(RecordLog open, PeerId source, VersionVector stable, JobRun run) {
            this.open = open;
            this.source = source;
            this.stable = stable;
            this.run = run;
        }

        LogCompaction compaction(RecordLog current) {
            return LogCompaction.of(open, current);
        }

        void checkNewRecords() {
            for (long end = open.progress().end().sequence(); checked < end; ) {
                if (run.isStopping()) {
                    throw PendingRecords.stopping();
                }
                RecordLogRows.Slice slice =
                        log.call(current -> compaction(current).candidates(checked, stable));
                List<Logged> obsolete = findObsolete(slice.logged());
                if (!obsolete.isEmpty()) {
                    log.change(current -> compaction(current).erase(obsolete));
                    erased += obsolete.size();
                }
                checked = slice.through();
                run.progress("checked the log up to entry " + checked + " of " + end);
            }
        }

        private List<Logged> findObsolete(List<Logged> candidates) {
            if (candidates.isEmpty()) {
                return candidates;
            }
            List<LogEntry> names = candidates.stream()
                    .map(Logged::entry)
                    .map(entry -> LogEntry.single(
                                    new RecordChange(
                                            entry.change().table(),
                                            entry.change().key(),
                                            null,
                                            0),
                                    null)
                            .withDot(entry.dot()))
                    .toList();
            BitSet obsolete = BitSet.valueOf(queries.ask(source, OBSOLETE, new Candidates(LogEntry.encodeAll(names)))
                    .orThrow()
                    .bits);
            return obsolete.get(0, candidates.size()).stream()
                    .mapToObj(candidates::get)
                    .toList();
        }
    }
}
