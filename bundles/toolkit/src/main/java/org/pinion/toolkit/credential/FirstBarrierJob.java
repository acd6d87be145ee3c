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
package org.pinion.toolkit.credential;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Catches up with a majority once after the start, so that the peer knows what was revoked while it was down. It does not wait for the first
 * credential, because the majority may be gone by then. Any thread.
 */
final class FirstBarrierJob {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** For this long after the first attempt, the peer may only not have connected to the others yet. */
    private static final Duration CONNECTING = Duration.ofSeconds(15);

    private static final Duration WAIT_WHILE_CONNECTING = Duration.ofSeconds(10);
    private static final Duration WAIT_FOR_ATTEMPT = Duration.ofSeconds(2);

    private final Part<?> records;
    private final Part<JoinState> joining;
    private final Part<ClusterConfig> config;
    private final Executors executors;
    private final Job job;

    /** A full peer gets this far without catching up. */
    private final CompletableFuture<Void> majorityResponded = new CompletableFuture<>();

    private volatile CompletableFuture<Void> attempt = new CompletableFuture<>();
    private volatile @Nullable Long firstAttemptNanos;
    private volatile String failure = "no majority of the members has responded yet";
    private volatile boolean caughtUp;

    /** Begins when {@code records}, the storage of any table, is there. */
    FirstBarrierJob(String table, Part<?> records, Parts parts, Executors executors) {
        this.records = records;
        this.executors = executors;
        joining = parts.of(JoinState.class);
        config = parts.of(ClusterConfig.class);
        job = Job.define(table + ".first-barrier", JobScope.EVERY_PEER, parts, executors)
                .needs(records)
                .buildAsync(this::step);
        job.wake();
    }

    /**
     * Whether this peer's own records have every revocation that a majority had stored at its start. A third party's consensus may be unable to
     * catch up, and its records are then all that can be known. Waits for the records like a read.
     */
    boolean isCaughtUp() {
        return caughtUp || !(records.get() instanceof RecordCommits commits && commits instanceof RecordQuorum);
    }

    /**
     * Returns once a majority has responded since the start. Blocks for up to 10 s.
     *
     * @throws ClusterException {@code UNAVAILABLE} with the reason and the next step
     */
    void awaitMajority() {
        if (!majorityResponded.isDone()) {
            CompletableFuture<Void> next = attempt;
            Long first = firstAttemptNanos;
            Duration left = first == null ? CONNECTING : CONNECTING.minusNanos(executors.nanoTime() - first);
            job.wake();
            if (left.compareTo(WAIT_FOR_ATTEMPT) < 0 || isFollower()) {
                Waits.pause(WAIT_FOR_ATTEMPT, next);
            } else {
                Waits.pause(
                        left.compareTo(WAIT_WHILE_CONNECTING) < 0 ? left : WAIT_WHILE_CONNECTING, majorityResponded);
            }
        }
        if (!majorityResponded.isDone()) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, refusal());
        }
    }

    private String refusal() {
        String reason = "this peer cannot tell yet which credentials were revoked before it started: " + failure;
        return isFollower()
                ? reason + ". Use a peer that is no follower"
                : reason
                        + ". Use another peer, or start the other members. \"ipfs-cluster-service shell\" needs no token,"
                        + " and under CRDT \"cluster:peers-rm --force PEER\" there removes a member that is lost for good";
    }

    private boolean isFollower() {
        ClusterConfig section = config.now();
        return section != null && section.settings().followerMode();
    }

    private CompletionStage<Next> step(JobRun run) {
        if (caughtUp || !(records.now() instanceof RecordCommits commits && commits instanceof RecordQuorum quorum)) {
            return CompletableFuture.completedStage(Next.IDLE);
        }
        if (firstAttemptNanos == null) {
            firstAttemptNanos = executors.nanoTime();
        }
        CompletableFuture<Void> running = attempt;
        attempt = new CompletableFuture<>();
        return barrier(commits)
                .thenCompose(reader -> {
                    majorityResponded.complete(null);
                    running.complete(null);
                    return quorum.catchUp();
                })
                .handle((done, failed) -> {
                    caughtUp = failed == null;
                    if (failed != null) {
                        failure = String.valueOf(ClusterException.of(failed).getMessage());
                    }
                    run.progress(caughtUp ? "" : failure);
                    running.complete(null);
                    // A CRDT follower never gets records. A request wakes the job again.
                    return caughtUp || (isFollower() && !majorityResponded.isDone())
                            ? Next.IDLE
                            : Next.after(RETRY_DELAY);
                });
    }

    /** A peer that is joining would pass for the only member. */
    private CompletionStage<?> barrier(RecordCommits commits) {
        Optional<String> waiting = Optional.ofNullable(joining.now()).flatMap(JoinState::waiting);
        return waiting.isPresent()
                ? CompletableFuture.failedStage(new ClusterException(ErrorCode.UNAVAILABLE, waiting.get()))
                : commits.barrier();
    }
}
