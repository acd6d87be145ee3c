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
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.internal.BlocksMadeHere;
import org.pinion.spi.part.Part;
import org.pinion.spi.rpc.NodeWithMeta;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;

/** A peer that pulls its blocks from a queue: this peer's IPFS node directly, or another peer by RPC. */
final class QueuedDestination implements Destination {

    private static final String BUSY = "too many adds at once";

    private final BlockQueue queue;

    private final CompletableFuture<Void> result;
    private final Runnable cancel;

    private QueuedDestination(BlockQueue queue, CompletableFuture<Void> result, Runnable cancel) {
        this.queue = queue;
        this.result = result;
        this.cancel = cancel;
        result.whenComplete((none, failure) -> queue.close());
    }

    /** This peer's own IPFS node. */
    static Destination here(Part<IpfsBlocks> blocks) {
        BlockQueue queue = new BlockQueue(BlockBuffer.CAPACITY_BYTES);
        CompletableFuture<Void> stored =
                blocks.call(node -> node.putBlocks(new Made(queue))).toCompletableFuture();
        return new QueuedDestination(queue, stored, () -> {});
    }

    /**
     * Another peer. The call has no timeout of its own, because its response comes only after the whole upload.
     *
     * @param callers open the call and read its result from the start, since a peer that refuses or fails it stops reading
     * @param onEnd runs once, before the result completes
     */
    static Destination remote(PeerId peer, Part<RpcClient> rpc, Workers callers, Runnable onEnd) {
        BlockQueue queue = new BlockQueue(BlockBuffer.CAPACITY_BYTES);
        CompletableFuture<Cursor<Void>> call = new CompletableFuture<>();
        CompletableFuture<Void> stored = callers.call(BUSY, () -> {
            try (Cursor<Void> results = rpc.get().stream(peer, RpcMethods.IPFS_BLOCK_STREAM, queue, Duration.ZERO)) {
                call.complete(results);
                return results.next();
            }
        });
        return new QueuedDestination(
                queue, stored.whenComplete((none, failure) -> onEnd.run()), () -> call.thenAccept(Cursor::close));
    }

    /** A stream that was not opened, because it would exceed a limit. */
    static Destination refused(String limit) {
        return new QueuedDestination(
                new BlockQueue(0), CompletableFuture.failedFuture(Backpressure.refusal(limit)), () -> {});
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
    public CompletableFuture<Void> end() {
        queue.end();
        return result;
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
