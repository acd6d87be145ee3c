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
package org.pinion.consensus.crdt.compaction;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Lane;

/** Runs a {@link DagCompaction} on the lane in small steps, so that writes and merges continue in between. */
public final class CompactionTask {
    /** How many recent nodes are kept, so that peers that were briefly offline can catch up without a snapshot. */
    private static final int KEPT_NODES = 1000;

    private static final Duration PAUSE = Duration.ofMillis(10);

    private final Lane lane;
    private final Supplier<@Nullable Replica> replicas;
    private final Consumer<Replica.Written> announce;
    private final boolean dryRun;
    private final boolean tombstoneSuperseded;
    private final CompletableFuture<DagCompaction> done = new CompletableFuture<>();
    private long writtenNodes;
    private volatile boolean paced;

    /**
     * Creates a task that has not started yet.
     *
     * @param replicas supplies the current replica
     * @param announce receives new nodes once they are durable
     * @param dryRun whether to count only
     * @param tombstoneSuperseded whether to tombstone superseded elements first
     */
    public CompactionTask(
            Lane lane,
            Supplier<@Nullable Replica> replicas,
            Consumer<Replica.Written> announce,
            boolean dryRun,
            boolean tombstoneSuperseded) {
        this.lane = lane;
        this.replicas = replicas;
        this.announce = announce;
        this.dryRun = dryRun;
        this.tombstoneSuperseded = tombstoneSuperseded;
    }

    public boolean isDone() {
        return done.isDone();
    }

    public CompletionStage<DagCompaction> result() {
        return done;
    }

    /** Fails the task, which then runs no further step. Thread-safe. */
    public void stop(String reason) {
        done.completeExceptionally(new ClusterException(ErrorCode.UNAVAILABLE, reason));
    }

    /** Starts the compaction of the whole set. Thread-safe. */
    public CompletionStage<DagCompaction> start() {
        next(() -> {
            Replica replica = replica();
            if (!tombstoneSuperseded || dryRun) {
                compact(replica, new DagCompaction(replica, KEPT_NODES, dryRun));
                return;
            }
            SupersededElements superseded = new SupersededElements(replica);
            scanDag(
                    replica,
                    superseded,
                    () -> tombstonePage(replica, superseded::nextTombstones, () -> {
                        DagCompaction compaction = new DagCompaction(replica, KEPT_NODES, false);
                        compaction.discount(writtenNodes, superseded);
                        return compaction;
                    }));
        });
        return done;
    }

    /** Starts a paced compaction of the stored nodes up to a height, which reads no other pins than theirs. Thread-safe. */
    public void startUpTo(long height) {
        paced = true;
        next(() -> {
            Replica replica = replica();
            DagCompaction compaction = new DagCompaction(replica, KEPT_NODES, false);
            if (!compaction.keepAbove(height)) {
                done.complete(compaction);
            } else if (tombstoneSuperseded) {
                SupersededElements superseded = new SupersededElements(replica);
                scanDag(
                        replica,
                        superseded,
                        () -> tombstonePage(
                                replica, () -> superseded.nextTombstones(compaction::prunes), () -> compaction));
            } else {
                compact(replica, compaction);
            }
        });
    }

    private Replica replica() {
        Replica replica = replicas.get();
        if (replica == null) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "no datastore: nothing can be compacted");
        }
        return replica;
    }

    private void next(Runnable step) {
        Runnable guarded = () -> {
            try {
                if (!isDone()) {
                    step.run();
                }
            } catch (RuntimeException e) {
                done.completeExceptionally(ClusterException.of(e));
            }
        };
        try {
            if (paced) {
                lane.schedule(PAUSE, guarded);
            } else {
                lane.execute(guarded);
            }
        } catch (RejectedExecutionException e) {
            done.completeExceptionally(new ClusterException(ErrorCode.UNAVAILABLE, "the peer is shutting down"));
        }
    }

    private void requireCurrent(Replica replica) {
        if (!replica.equals(replicas.get())) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the datastore was replaced; run the compaction again");
        }
    }

    private void scanDag(Replica replica, SupersededElements superseded, Runnable then) {
        requireCurrent(replica);
        next(superseded.scan() ? () -> scanDag(replica, superseded, then) : then);
    }

    private void tombstonePage(
            Replica replica, Supplier<@Nullable List<Delta.Element>> pages, Supplier<DagCompaction> then) {
        requireCurrent(replica);
        List<Delta.Element> replaced = pages.get();
        if (replaced == null) {
            next(() -> compact(replica, then.get()));
            return;
        }
        if (!replaced.isEmpty()) {
            Replica.Written written = replica.tombstoneSuperseded(replaced);
            writtenNodes += written.nodes().size();
            announce.accept(written);
        }
        next(() -> tombstonePage(replica, pages, then));
    }

    private void compact(Replica replica, DagCompaction compaction) {
        requireCurrent(replica);
        if (compaction.step()) {
            next(() -> compact(replica, compaction));
            return;
        }
        replica.sync();
        done.complete(compaction);
    }
}
