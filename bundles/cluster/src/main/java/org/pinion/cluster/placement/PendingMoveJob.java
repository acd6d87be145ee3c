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
package org.pinion.cluster.placement;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.Futures;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The moves that a new version of a pin has begun at this peer and that are not finished, retried with exponential backoff. They are in the datastore, so they
 * survive a restart and take no memory. Losing one leaves a pin with surplus allocations, never with too few. Any thread.
 */
final class PendingMoveJob {
    static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Column<Cid, List<PeerId>> MOVES = Column.source(
            Space.META,
            "cluster/move/",
            ColumnCodec.CID,
            ColumnCodec.TEXT
                    .describedAs("peer IDs, separated by blanks")
                    .map(PendingMoveJob::encode, PendingMoveJob::decode),
            "the former holders that this peer drops from a pin once it is replicated");
    private static final int BATCH = 32;
    private static final Duration LONGEST_REST = Duration.ofHours(1);

    private final Part<Datastore> store;
    private final Finisher finisher;
    private final Job job;

    /** The passes since a move was last added. */
    private final AtomicLong passes = new AtomicLong();

    /** Takes a move one step further. */
    @FunctionalInterface
    interface Finisher {
        /** Completes with whether the move is over. */
        CompletionStage<Boolean> finish(Cid cid, List<PeerId> sources);
    }

    PendingMoveJob(LocalPeer peer, Finisher finisher) {
        store = peer.part(Datastore.class);
        this.finisher = finisher;
        // The pacing keeps many stuck moves from occupying the peers.
        job = peer.job("pins.moves", JobScope.EVERY_PEER)
                .needs(store)
                .debounce(BACKOFF.first())
                .paced(1, LONGEST_REST)
                .buildAsync(run -> pass(run, null, 0));
    }

    /** Records that these peers, and any surplus, are to be dropped from a pin once it is replicated. Writes to the datastore. */
    void add(Cid cid, List<PeerId> sources) {
        try {
            merge(cid, sources);
        } catch (ClusterException e) {
            LOG.warn("{} keeps the surplus allocations {} until it is pinned again: {}", cid, sources, e.getMessage());
        }
        resume();
    }

    private synchronized void merge(Cid cid, List<PeerId> sources) {
        Set<PeerId> all = new LinkedHashSet<>(sources);
        all.addAll(MOVES.getOr(store.get(), cid, List.of()));
        store.get()
                .write(new WriteBatch(Purpose.RECORDS).put(MOVES, cid, List.copyOf(all)), Datastore.Durability.LATER);
    }

    /** Resets the backoff and schedules a pass over the recorded moves. */
    void resume() {
        passes.set(0);
        job.wake();
    }

    private CompletionStage<Next> pass(JobRun run, @Nullable Cid after, long unfinished) {
        List<Column.Entry<Cid, List<PeerId>>> batch =
                MOVES.scanAfter(store.get(), after).take(BATCH);
        if (batch.isEmpty()) {
            run.progress(unfinished == 0 ? "" : unfinished + " unfinished");
            return CompletableFuture.completedStage(
                    unfinished == 0 ? Next.IDLE : Next.after(BACKOFF.after(passes.incrementAndGet() + 1)));
        }
        List<CompletableFuture<Boolean>> steps =
                batch.stream().map(row -> advance(run, row)).toList();
        Cid last = batch.get(batch.size() - 1).key();
        return Futures.all(steps)
                .thenComposeAsync(
                        over -> pass(run, last, unfinished + Collections.frequency(over, false)), run.executor());
    }

    /** Completes with whether the move is over and its row deleted, and never fails. */
    private CompletableFuture<Boolean> advance(JobRun run, Column.Entry<Cid, List<PeerId>> row) {
        return CompletableFuture.completedFuture(row)
                .thenCompose(move -> finisher.finish(move.key(), move.value()))
                .thenApplyAsync(over -> over && removeIfUnchanged(row), run.executor())
                .exceptionally(failure -> {
                    run.partlyFailed(failure);
                    return false;
                });
    }

    private synchronized boolean removeIfUnchanged(Column.Entry<Cid, List<PeerId>> row) {
        Datastore rows = store.get();
        if (!row.value().equals(MOVES.get(rows, row.key()))) {
            return false;
        }
        rows.write(new WriteBatch(Purpose.MAKING_ROOM).delete(MOVES, row.key()), Datastore.Durability.LATER);
        return true;
    }

    private static String encode(List<PeerId> peers) {
        return peers.stream().map(PeerId::toString).collect(Collectors.joining(" "));
    }

    private static List<PeerId> decode(String value) {
        return Stream.of(value.split(" "))
                .filter(id -> !id.isEmpty())
                .map(PeerId::parse)
                .toList();
    }
}
