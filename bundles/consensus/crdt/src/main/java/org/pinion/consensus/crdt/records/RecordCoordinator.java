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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Problem;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordReader;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.query.Queries;

/** Everything that the records do with other members beyond following their logs: majorities, remote reads and collection. Thread-safe. */
final class RecordCoordinator {
    private static final int MAX_OVERTAKING = 4096;

    private final LogAccess log;
    private final Voters voters;
    private final Parts parts;
    private final Executors executors;

    /** A peer that is alone and writes no record needs none of these. */
    private final Dormant<Services> services = new Dormant<>(this::serve);

    private record Services(
            RecordMajority majority,
            RemoteRecordReads remoteReads,
            TombstoneCollector collector,
            RecordResync resync) {}

    /** Works until the parts are closed. */
    RecordCoordinator(LogAccess log, Voters voters, Parts parts, Executors executors) {
        this.log = log;
        this.voters = voters;
        this.parts = parts;
        this.executors = executors;
    }

    private Services serve() {
        Queries queries = new Queries(parts);
        Workers workers = executors.workers("records.overtaking", 1, MAX_OVERTAKING);
        parts.untilClosed(workers::close);
        RecordMajority majority = new RecordMajority(log, voters, queries, workers);
        Services started = new Services(
                majority,
                new RemoteRecordReads(log, voters, queries),
                new TombstoneCollector(log, voters, majority, parts, executors),
                new RecordResync(log, voters, majority, parts, executors));
        majority.serve();
        started.remoteReads.serve();
        started.collector.serve();
        started.resync.serve();
        return started;
    }

    /** Begins to answer the queries of other members. Call it when any peer is connected. Never blocks. */
    void peerConnected() {
        var unused = services.get();
    }

    RecordMajority majority() {
        return services.get().majority;
    }

    Voters voters() {
        return voters;
    }

    /** Call it after the log was opened, written or merged. Never blocks. */
    void logChanged() {
        RecordLog open = log.now();
        if (open != null
                && (open.storage().history().hasGarbage()
                        || !open.storage().catchUp().resyncSources().isEmpty())) {
            services.get().collector.logChanged();
            services.get().resync.logChanged();
        }
    }

    /** As {@link org.pinion.spi.records.RecordCommits#barrier}. */
    CompletionStage<RecordReader> barrier(RecordReader local) {
        Supplier<CompletionStage<RecordReader>> caughtUp =
                () -> majority().catchUp().thenApply(done -> local);
        if (needsRemoteReads()) {
            return openRemoteReads().exceptionallyCompose(noMajority -> caughtUp.get());
        }
        return caughtUp.get()
                .exceptionallyCompose(failure -> needsRemoteReads()
                        ? openRemoteReads().exceptionallyCompose(noMajority -> CompletableFuture.failedFuture(failure))
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletionStage<RecordReader> openRemoteReads() {
        return CompletableFuture.completedFuture(services.get().remoteReads).thenCompose(RemoteRecordReads::open);
    }

    private boolean needsRemoteReads() {
        RecordLog open = log.now();
        return isBehind()
                || (open != null
                        && open.storage().catchUp().resyncSources().stream()
                                .anyMatch(source -> isFollowed(open, source)));
    }

    /** As {@link org.pinion.spi.records.RecordCommits#isBehind}. What is missing from a member that has gone offline in the order of its log is a partition like any other. */
    boolean isBehind() {
        RecordLog open = log.now();
        if (open == null) {
            return false;
        }
        CatchUpState state = open.storage().catchUp();
        return state.hasGaps(open.trust().policy()::isTrusted)
                || Stream.concat(open.progress().stalledSources().stream(), state.farSources())
                        .anyMatch(source -> isFollowed(open, source));
    }

    private boolean isFollowed(RecordLog open, PeerId source) {
        return open.trust().policy().isTrusted(source) && voters.mayBeOnline(source);
    }

    /** Throws {@code UNAVAILABLE} if a table may show a part of a commit. It reads the datastore while no log is open. */
    void checkComplete(String table, Datastore store) {
        RecordLog open = log.now();
        if (open == null
                ? CatchUpState.isIncomplete(store, table)
                : open.storage().catchUp().isIncomplete(table)) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "this peer is still receiving the table " + table
                            + " from the other members; try again, or ask another peer");
        }
    }

    /** Why this peer cannot resynchronize; null if it can. */
    @Nullable
    String resyncFailure() {
        Services started = services.ifBuilt().orElse(null);
        return started == null ? null : started.resync.failure();
    }

    List<Problem> problems() {
        Services started = services.ifBuilt().orElse(null);
        return started == null ? List.of() : started.collector.problems();
    }
}
