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

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;
import org.pinion.toolkit.text.ReportTexts;

/**
 * The job that removes this peer's tombstones, in all tables, once every member has the deletions. Thread-safe.
 *
 * @spec bundles/state/cluster-records.md "Collecting tombstones"
 */
final class TombstoneCollector {
    static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final String PROBLEM = "tombstones-kept";
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final Duration WAIT = RecordMajority.TIMEOUT.multipliedBy(4);
    private static final int MAX_NAMED = 3;
    private static final Query<Query.Empty, Chunk> SEEN =
            new Query<>("records.seen", Query.Empty.class, Chunk.class, RecordMajority.TIMEOUT);

    private final LogAccess log;
    private final Voters voters;
    private final RecordMajority majority;
    private final Queries queries;
    private final Executors executors;
    private final LastingProblem problem;
    private final Job job;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile @Nullable String obstacle;

    /** A part of a {@link VersionVector}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Chunk(byte[] positions) {}

    TombstoneCollector(LogAccess log, Voters voters, RecordMajority majority, Parts parts, Executors executors) {
        this.log = log;
        this.voters = voters;
        this.majority = majority;
        this.executors = executors;
        queries = new Queries(parts);
        problem = new LastingProblem(PROBLEM, PATIENCE, executors);
        job = Job.define("records.collect", JobScope.EVERY_PEER, parts, executors)
                .build(this::step);
    }

    /** Answers the queries of the other peers until the parts are closed. */
    void serve() {
        queries.answerWithStream(
                SEEN,
                (sender, none) -> Cursor.of(seenIfSettled().encodeChunks()).map(Chunk::new));
    }

    /** Has a round follow if the log has something to collect. Never blocks. */
    void logChanged() {
        RecordLog open = log.now();
        if (open != null && open.storage().history().hasGarbage() && isScheduled.compareAndSet(false, true)) {
            job.wakeAfter(INTERVAL);
        }
    }

    /** A provisional change may yet be reverted to a version that a round would take for deleted. */
    private VersionVector seenIfSettled() {
        RecordLog own = log.joined();
        if (own.hasProvisional()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "it has not heard all members agree on the removed peers");
        }
        if (own.hasUncheckedRecords()) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "it is still resynchronizing its records");
        }
        return own.storage().history().seen();
    }

    private Next step(JobRun run) {
        RecordLog open = log.now();
        if (open != null && open.storage().history().hasGarbage()) {
            List<String> obstacles = collect(open, run);
            obstacle = obstacles.isEmpty() ? null : ReportTexts.firstOf(obstacles, MAX_NAMED);
        } else {
            obstacle = null;
        }
        // The problem's patience begins when it is first looked at.
        problems();
        isScheduled.set(false);
        boolean hasMore = open != null && open.storage().history().hasGarbage();
        run.progress(obstacle != null ? "waiting for " + obstacle : hasMore ? "" : "no tombstones left");
        return hasMore && isScheduled.compareAndSet(false, true) ? Next.after(INTERVAL) : Next.IDLE;
    }

    /** Runs one round, and returns the members that have held it up, each with its reason. */
    private List<String> collect(RecordLog open, JobRun run) {
        long through = open.progress().end().sequence();
        VersionVector seen = new VersionVector();
        try {
            List<MemberState> members = voters.others();
            List<String> obstacles = askAll(members, TombstoneCollector::requireOnline);
            if (obstacles.isEmpty()) {
                obstacles = askAll(members, member -> addSeen(member.peer(), seen));
            }
            if (obstacles.isEmpty()) {
                seen.addAll(seenIfSettled().positions());
                // The vector is complete before the logs are merged, so this peer then has every change in it.
                obstacles = askAll(members, member -> exchangeLogs(member.peer()));
            }
            if (obstacles.isEmpty()) {
                compact(open, seen, through, run);
            }
            return obstacles;
        } catch (ClusterException e) {
            return List.of("this peer (" + e.getMessage() + ")");
        }
    }

    private static void requireOnline(MemberState member) {
        if (!member.online()) {
            throw Voters.offline();
        }
    }

    private void addSeen(PeerId member, VersionVector seen) {
        queries.stream(member, SEEN, Query.EMPTY).forEach(chunk -> seen.addChunk(chunk.positions));
    }

    private void exchangeLogs(PeerId member) {
        Waits.await(
                majority.mergeLogOf(member).thenCompose(merged -> majority.sendLogTo(member)),
                WAIT,
                "exchanging the records");
    }

    private static List<String> askAll(List<MemberState> members, Consumer<MemberState> request) {
        List<String> obstacles = new ArrayList<>();
        for (MemberState member : members) {
            try {
                request.accept(member);
            } catch (ClusterException e) {
                obstacles.add(member.name() + " (" + e.getMessage() + ")");
            }
        }
        return obstacles;
    }

    private void compact(RecordLog open, VersionVector stable, long through, JobRun run) {

        log.run(current -> LogCompaction.of(open, current).begin(stable, through));
        boolean hasMore = true;
        while (hasMore && !run.isStopping()) {
            hasMore = log.call(current -> LogCompaction.of(open, current)
                    .compact(through, executors.clock().millis()));
        }
    }

    /** Names the members that have held the collection up for a while. Never blocks. */
    List<Problem> problems() {
        String waitingFor = obstacle;
        return problem.look(
                waitingFor == null
                        ? null
                        : "deleted cluster records keep taking space until every member has their deletion, and the collection is waiting for "
                                + waitingFor
                                + "; start or upgrade that member, free its disk, or remove it if it is gone for good");
    }
}
