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
package org.pinion.ipfsconnector.embedded;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Reservations;
import org.pinion.ipfsconnector.embedded.blockstore.BlockWriter;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.push.PushService;
import org.pinion.ipfsconnector.embedded.repo.CurrentRepo;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.informer.internal.InformerTicks;
import org.pinion.spi.ipfsconnector.internal.BlockCounts;
import org.pinion.spi.ipfsconnector.internal.BlocksMadeHere;
import org.pinion.spi.observations.Figure;

/** Stores streams of blocks, each on a thread of its own, and counts them. Thread-safe. */
final class BlockIntake implements AutoCloseable {
    private static final int THREADS = 64;

    /** What a stream reads ahead, the batch that it writes, and what it has yet to forward. */
    private static final long STREAM_BYTES = 3 << 20;

    /** Peers of IPFS Cluster do not try again. */
    private static final Duration RPC_WAIT = Duration.ofSeconds(30);

    private final CurrentRepo repos;
    private final IpfsNetwork network;
    private final InformerTicks ticks;
    private final Workers workers;
    private final MemoryBudget memory;
    private final BlockCounts counts = new BlockCounts();

    BlockIntake(CurrentRepo repos, IpfsNetwork network, InformerTicks ticks, Executors executors) {
        this.repos = repos;
        this.network = network;
        this.ticks = ticks;
        memory = executors.memory();
        // There is no queue, because adds that wait for each other at several peers would deadlock.
        workers = executors.workers("ipfsconnector.embedded.put", THREADS, 0);
    }

    /** Stores the blocks of this peer's own add, whose upload has their memory, or of another peer's call. */
    CompletableFuture<Void> store(Cursor<Block> blocks) {
        return blocks instanceof BlocksMadeHere
                ? store(blocks, true, CompletableFuture.completedFuture(Reservation.NONE))
                : store(blocks, false, memory.reserve(MemoryUse.PUSH, "", STREAM_BYTES, RPC_WAIT));
    }

    /** Stores the verified blocks that a node pushes. */
    CompletableFuture<Void> storePushed(PeerId sender, Cursor<Block> blocks) {
        return store(
                blocks, true, memory.reserve(MemoryUse.PUSH, sender.toString(), STREAM_BYTES, PushService.MAX_WAIT));
    }

    private CompletableFuture<Void> store(
            Cursor<Block> blocks, boolean isVerified, CompletableFuture<Reservation> reservation) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        result.whenComplete((none, failure) -> {
            Reservations.release(reservation);
            counts.ended(failure);
        });
        reservation.whenComplete((granted, refusal) -> {
            if (refusal == null) {
                write(blocks, isVerified, result);
            } else {
                // The adders of other peers recognize a busy holder by the end of this message.
                result.completeExceptionally(new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the peer's memory for transfers is full of other streams; no more fit"));
            }
            if (result.isCompletedExceptionally()) {
                blocks.close();
            }
        });
        return result;
    }

    private void write(Cursor<Block> blocks, boolean isVerified, CompletableFuture<Void> result) {
        workers.call(IpfsNetwork.BUSY, result, () -> {
            try (Cursor<Block> counted = counts.count(blocks.map(this::unblocked))) {
                ticks.tick();
                BlockWriter.write(counted, isVerified, repos.get().blocks(), result::isDone);
            }
            return null;
        });
    }

    /** Runs a write, which may wait for free space, on one of the threads for streams. */
    CompletableFuture<Void> onWorker(Runnable write) {
        return workers.call(IpfsNetwork.BUSY, () -> {
            write.run();
            return null;
        });
    }

    /** Counts blocks that were stored under a receipt as one stream. */
    void count(List<Block> blocks, @Nullable Throwable failure) {
        ticks.tick();
        counts.count(Cursor.of(blocks)).forEach(block -> {});
        counts.ended(failure);
    }

    private Block unblocked(Block block) {
        network.denylist().check(block.cid());
        return block;
    }

    List<Figure> figures() {
        return counts.figures();
    }

    @Override
    public void close() {
        workers.close();
    }
}
