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
package org.pinion.cluster.common;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.part.Part;

/**
 * Starts asynchronous operations without blocking the caller. An operation starts in the caller's thread if the
 * components that it needs are available, and otherwise on a worker, which may wait for them.
 */
public final class NonBlockingCalls {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final int TRIES = 50;

    private final Workers workers;
    private final List<Part<?>> parts;

    public NonBlockingCalls(LocalPeer peer, Part<?>... parts) {
        workers = peer.workers();
        this.parts = List.of(parts);
    }

    /** Starts an operation. An exception that it throws becomes the failure of the returned stage. */
    public <T> CompletionStage<T> call(Supplier<? extends CompletionStage<T>> flow) {
        for (Part<?> part : parts) {
            if (part.now() == null) {
                return workers.call("too many calls are waiting for " + part.name(), () -> invoke(flow))
                        .thenCompose(stage -> stage);
            }
        }
        return invoke(flow);
    }

    /**
     * Like {@link #call}, but retries a transient failure for about as long as a missing component is waited for. Holds
     * no thread between the attempts.
     */
    public <T> CompletionStage<T> callWithRetry(
            Predicate<ClusterException> isOverSoon, Supplier<? extends CompletionStage<T>> flow) {
        return call(flow).exceptionallyCompose(failure -> retry(TRIES, isOverSoon, flow, failure));
    }

    private <T> CompletionStage<T> retry(
            int tries,
            Predicate<ClusterException> isOverSoon,
            Supplier<? extends CompletionStage<T>> flow,
            Throwable failure) {
        ClusterException reason = ClusterException.of(failure);
        if (tries == 0 || !isOverSoon.test(reason)) {
            return CompletableFuture.failedFuture(reason);
        }
        return ThreadClock.current()
                .completeOnTimeout(new CompletableFuture<@Nullable Void>(), PAUSE)
                .thenCompose(none -> workers.call("too many calls are waiting for a retry", () -> invoke(flow)))
                .thenCompose(stage -> stage)
                .exceptionallyCompose(next -> retry(tries - 1, isOverSoon, flow, next));
    }

    private static <T> CompletionStage<T> invoke(Supplier<? extends CompletionStage<T>> flow) {
        try {
            return flow.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(ClusterException.of(e));
        }
    }
}
