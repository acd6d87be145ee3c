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
package org.pinion.adder;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.BlocksMadeHere;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.rpc.NodeWithMeta;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;

/** A peer that pulls its blocks from a queue: this peer's IPFS node directly, or another peer by RPC. */
final class QueuedDestination implements Destination {

    private static final long QUEUE_BYTES = 4 << 20;

    /** How long a peer may be silent: to take blocks when it is slow, and to make them durable at the end. */
    private static final Duration IDLE = Duration.ofMinutes(5);

    /** Generous, because the peer's progress through the blocks that have left the queue is not visible. */
    private static final Duration STALL_LIMIT = Duration.ofSeconds(60);

    private static final String BUSY = "too many adds at once";

    private final BlockQueue queue;

    /** Begins to wait for the peer's result. */
    private final Supplier<CompletableFuture<Void>> result;

    private final Runnable cancel;

    private QueuedDestination(BlockQueue queue, Supplier<CompletableFuture<Void>> result, Runnable cancel) {
        this.queue = queue;
        this.result = result;
        this.cancel = cancel;
    }

    /** This peer's own IPFS node. */
    static Destination here(Part<IpfsBlocks> blocks) {
        BlockQueue queue = new BlockQueue(QUEUE_BYTES);
        CompletableFuture<Void> stored =
                blocks.call(node -> node.putBlocks(new Made(queue))).toCompletableFuture();
        stored.whenComplete((none, failure) -> queue.close());
        return new QueuedDestination(queue, () -> stored, () -> {});
    }

    /**
     * Another peer.
     *
     * @param dialers open the call while blocks gather
     * @param waiters wait for its result
     */
    static Destination remote(PeerId peer, Part<RpcClient> rpc, Workers dialers, Workers waiters) {
        BlockQueue queue = new BlockQueue(QUEUE_BYTES);
        CompletableFuture<Cursor<Void>> call =
                dialers.call(BUSY, () -> rpc.get().stream(peer, RpcMethods.IPFS_BLOCK_STREAM, queue, IDLE));
        call.whenComplete((results, failure) -> {
            if (failure != null) {
                queue.close();
            }
        });
        return new QueuedDestination(
                queue,
                () -> call.thenCompose(results -> waiters.call(BUSY, () -> awaitEnd(results))),
                () -> call.thenAccept(Cursor::close));
    }

    /** The call has no rows; it ends or fails. */
    private static @Nullable Void awaitEnd(Cursor<Void> results) {
        try (results) {
            return results.next();
        }
    }

    @Override
    public boolean awaitCapacity(Duration timeout) throws InterruptedException {
        return queue.awaitCapacity(timeout);
    }

    @Override
    public boolean put(NodeWithMeta block) {
        return queue.put(block);
    }

    @Override
    public long takenBytes() {
        return queue.takenBytes();
    }

    @Override
    public long backlogBytes() {
        return queue.queuedBytes();
    }

    @Override
    public Duration stallLimit() {
        return STALL_LIMIT;
    }

    @Override
    public CompletableFuture<Void> end() {
        queue.end();
        return result.get();
    }

    @Override
    public void abort() {
        queue.abort();
        cancel.run();
    }

    /** Builders hash what they make, and the reader of archives checks every block. */
    private record Made(Cursor<NodeWithMeta> nodes) implements BlocksMadeHere {
        @Override
        public @Nullable Block next() {
            NodeWithMeta node = nodes.next();
            return node == null ? null : new Block(node.cid(), node.data());
        }

        @Override
        public void close() {
            nodes.close();
        }
    }
}
