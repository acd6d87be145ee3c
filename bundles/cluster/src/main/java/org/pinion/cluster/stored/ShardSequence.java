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
package org.pinion.cluster.stored;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.state.internal.PinState;

/**
 * The pins of sharded content, which are awaited one after the other: the cluster DAG, and then the shards that it lists. It takes
 * the shards from the DAG and not from the pin set, so that a missing one is noticed. Owned by the lane.
 */
final class ShardSequence {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private final WatchContext context;
    private final Cid dag;
    private final Runnable changed;
    private @Nullable CompletableFuture<List<Cid>> shards;
    private Cid current;
    private int nextIndex;

    /** The result of {@link #advance}. */
    enum Step {
        NEXT_PART,
        READING,
        FINISHED
    }

    ShardSequence(WatchContext context, Cid dag, Runnable changed) {
        this.context = context;
        this.dag = dag;
        this.changed = changed;
        current = dag;
    }

    Cid dag() {
        return dag;
    }

    /** The first part that has not been found stored, or the last one. */
    Cid current() {
        return current;
    }

    /**
     * Moves on from a part that is stored.
     *
     * @throws ClusterException if the cluster DAG could not be read; the next call tries again
     */
    Step advance() {
        CompletableFuture<List<Cid>> read = shards;
        if (read == null) {
            read = ThreadClock.current()
                    .orTimeout(links(dag).thenComposeAsync(this::flatten, context.lane()), READ_TIMEOUT);
            shards = read;
            var unused = read.thenRun(changed);
        }
        if (!read.isDone()) {
            return Step.READING;
        }
        if (read.isCompletedExceptionally()) {
            shards = null;
        }
        List<Cid> all = Waits.await(read, READ_TIMEOUT, "reading the cluster DAG " + dag);
        if (nextIndex == all.size()) {
            return Step.FINISHED;
        }
        current = all.get(nextIndex++);
        return Step.NEXT_PART;
    }

    /** A DAG with more shards than fit into one block has a level of nodes in between, which are no pins. */
    private CompletableFuture<List<Cid>> flatten(List<Cid> top) {
        if (top.size() < 2 || top.stream().anyMatch(this::isPinned)) {
            return CompletableFuture.completedFuture(top);
        }
        return links(top.get(0))
                .thenComposeAsync(
                        below -> below.stream().allMatch(this::isPinned)
                                ? linksOfAll(top)
                                : CompletableFuture.completedFuture(top),
                        context.lane());
    }

    private CompletableFuture<List<Cid>> linksOfAll(List<Cid> nodes) {
        CompletableFuture<List<Cid>> all = CompletableFuture.completedFuture(List.of());
        for (Cid node : nodes) {
            all = all.thenCompose(before -> links(node)
                    .thenApply(more ->
                            Stream.concat(before.stream(), more.stream()).toList()));
        }
        return all;
    }

    private boolean isPinned(Cid cid) {
        return context.local().part(PinState.class).get().contains(cid);
    }

    private CompletableFuture<List<Cid>> links(Cid node) {
        return context.local()
                .part(IpfsBlocks.class)
                .call(blocks -> blocks.getBlock(node))
                .thenApply(block -> DagLinks.of(node, block))
                .toCompletableFuture();
    }
}
