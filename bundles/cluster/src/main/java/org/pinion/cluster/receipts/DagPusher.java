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
package org.pinion.cluster.receipts;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Backoff;
import org.pinion.common.BoundedMap;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.part.Part;
import org.pinion.spi.replication.BlockPush;
import org.pinion.spi.replication.PushStream;
import org.pinion.spi.replication.PushTicket;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.toolkit.internal.NodeReceipts.Dag;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the large DAGs of a batch over the connection between the IPFS nodes, whose encryption needs a fraction of the CPU. It is only an
 * optimization: the holder still checks each DAG before it issues the receipt. Any thread; never blocks.
 *
 * @spec bundles/cluster/README.md "Storing"
 */
final class DagPusher implements AutoCloseable {
    /** Below this, the push's two round trips and its fsync cost more than it saves. */
    static final int MIN_DAG_BYTES = 256 << 10;
    /** How long a batch waits for its push to open. It is well below the time after which a write asks another holder. */
    static final Duration MAX_OPENING = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration TICKET_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);
    private static final Backoff PAUSE = new Backoff(Duration.ofMillis(100), Duration.ofMinutes(1));
    private static final int THREADS = 16;
    private static final int MAX_PAUSED = 1024;

    private final Executors executors;
    private final Part<BlockPush> push;
    private final Part<RpcClient> rpc;
    private final Workers workers;
    private final Map<PeerId, Failures> failures = Collections.synchronizedMap(new BoundedMap<>(MAX_PAUSED, true));

    /** The pushes to one holder that have failed in a row, and when the last one did. */
    private record Failures(long count, long lastNanos) {}

    DagPusher(LocalPeer local) {
        executors = local.executors();
        push = local.part(BlockPush.class);
        rpc = local.part(RpcClient.class);
        workers = executors.workers("cluster.receipts.push", THREADS, THREADS);
    }

    /** The batch without the blocks that the holder has fsynced from a push. The result never fails. */
    CompletableFuture<StoreBatch> pushLarge(PeerId holder, StoreBatch batch) {
        List<Block> blocks = batch.dags().stream()
                .filter(DagPusher::isLarge)
                .flatMap(dag -> dag.blocks().stream())
                .toList();
        BlockPush node = blocks.isEmpty() ? null : push.now();
        if (node == null || isPaused(holder)) {
            return CompletableFuture.completedFuture(batch);
        }
        CompletableFuture<Void> opened = ThreadClock.current().orTimeout(new CompletableFuture<>(), MAX_OPENING);
        CompletableFuture<Void> stored = workers.call("too many pushes at once", () -> {
            transfer(node, holder, blocks, opened);
            return null;
        });
        var unused = stored.whenComplete((none, failure) -> opened.complete(null));
        return opened.thenCompose(none -> stored).handle((none, failure) -> {
            record(holder, failure);
            return failure == null ? withoutLargeBlocks(batch) : batch;
        });
    }

    private static boolean isLarge(Dag dag) {
        return StoreProtocol.encodedBytes(dag) >= MIN_DAG_BYTES;
    }

    private static StoreBatch withoutLargeBlocks(StoreBatch batch) {
        return new StoreBatch(
                batch.dags().stream()
                        .map(dag -> isLarge(dag) ? new Dag(dag.receipt(), List.of()) : dag)
                        .toList(),
                batch.settled());
    }

    private void transfer(BlockPush node, PeerId holder, List<Block> blocks, CompletableFuture<Void> opened) {
        PushTicket ticket = Objects.requireNonNull(Waits.await(
                rpc.get().call(holder, RpcMethods.IPFS_PUSH_TICKET, node.nodeId(), TICKET_TIMEOUT),
                TICKET_TIMEOUT,
                "asking for a push ticket"));
        PushStream stream = opened.isDone() ? null : node.open(List.of(ticket)).get(ticket);
        if (stream == null) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "its IPFS node is unreachable or busy");
        }
        try {
            if (opened.complete(null)) {
                send(blocks, stream);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "this peer is stopping", stopped);
        } finally {
            // This does nothing to a push that is complete.
            stream.abort();
        }
    }

    private void send(List<Block> blocks, PushStream stream) throws InterruptedException {
        long deadlineNanos = executors.nanoTime() + TRANSFER_TIMEOUT.toNanos();
        for (Block block : blocks) {
            if (!stream.awaitCapacity(until(deadlineNanos)) || !stream.send(block)) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, "its IPFS node takes no more blocks");
            }
        }
        Waits.await(stream.end(), until(deadlineNanos), "pushing blocks");
    }

    private Duration until(long deadlineNanos) {
        return Duration.ofNanos(Math.max(1, deadlineNanos - executors.nanoTime()));
    }

    private boolean isPaused(PeerId holder) {
        Failures known = failures.get(holder);
        return known != null
                && executors.nanoTime() - known.lastNanos
                        < PAUSE.after(known.count).toNanos();
    }

    private void record(PeerId holder, @Nullable Throwable failure) {
        if (failure == null) {
            failures.remove(holder);
            return;
        }
        LOG.debug(
                "blocks for peer {} use the slower cluster connection: {}",
                holder,
                ClusterException.of(failure).getMessage());
        failures.merge(
                holder,
                new Failures(1, executors.nanoTime()),
                (earlier, last) -> new Failures(earlier.count + 1, last.lastNanos));
    }

    @Override
    public void close() {
        workers.close();
    }
}
