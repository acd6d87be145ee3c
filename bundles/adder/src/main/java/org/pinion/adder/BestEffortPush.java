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
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.rpc.NodeWithMeta;

/**
 * Pushes the blocks of a local add to the other holders while the upload runs, and never waits for them. They fetch the blocks that
 * were skipped when they pin. For one thread.
 */
final class BestEffortPush implements AutoCloseable {
    private static final long END_SECONDS = 60;

    private static final CompletableFuture<Collection<Destination>> NONE = CompletableFuture.completedFuture(List.of());

    private final Destinations destinations;
    private final boolean isEnabled;
    private CompletableFuture<Collection<Destination>> chain = NONE;

    BestEffortPush(Destinations destinations, boolean isEnabled) {
        this.destinations = destinations;
        this.isEnabled = isEnabled;
    }

    /** Opens the pushes in the background; call it once. */
    void open(List<PeerId> holders) {
        if (isEnabled && holders.stream().anyMatch(destinations::mayPush)) {
            chain = destinations.openPushesLater(holders);
        }
    }

    /** Sends a block to all holders or to none, because each one forwards it to the next. */
    void offer(NodeWithMeta block) throws InterruptedException {
        Collection<Destination> pushes = chain.getNow(List.of());
        for (Destination push : pushes) {
            if (!push.awaitCapacity(Duration.ZERO)) {
                return;
            }
        }
        pushes.forEach(push -> push.put(block));
    }

    /** Ends the pushes in the background. The root is always sent, because only its pin releases the other blocks for garbage collection. */
    void end(NodeWithMeta root) {
        if (!chain.isDone()) {
            close();
            return;
        }
        for (Destination push : chain.join()) {
            push.put(root);
            push.end().copy().orTimeout(END_SECONDS, TimeUnit.SECONDS).whenComplete((stored, failure) -> {
                if (failure != null) {
                    push.abort();
                }
            });
        }
        chain = NONE;
    }

    /** Cancels the pushes unless they were ended. */
    @Override
    public void close() {
        chain.thenAccept(pushes -> pushes.forEach(Destination::abort));
        chain = NONE;
    }
}
