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
package org.pinion.consensus.common;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent callers share a round of requests. One round runs at a time, and a caller joins the next one, because the running one may
 * have read its state before the call. Thread-safe; never blocks.
 */
public final class SharedRounds {
    private final Supplier<CompletionStage<Void>> round;
    private boolean isRunning;
    private @Nullable CompletableFuture<Void> next;

    /** {@code round} must not block, and its stage needs a time limit. */
    public SharedRounds(Supplier<CompletionStage<Void>> round) {
        this.round = round;
    }

    /** Completes as a round does that begins after this call. */
    public CompletionStage<Void> join() {
        CompletableFuture<Void> joined;
        synchronized (this) {
            joined = next == null ? new CompletableFuture<>() : next;
            if (isRunning) {
                next = joined;
                return joined.minimalCompletionStage();
            }
            isRunning = true;
        }
        run(joined);
        return joined.minimalCompletionStage();
    }

    private void run(CompletableFuture<Void> callers) {
        CompletionStage<Void> result;
        try {
            result = round.get();
        } catch (RuntimeException e) {
            result = CompletableFuture.failedFuture(e);
        }
        result.whenComplete((done, failure) -> {
            CompletableFuture<Void> waiting = takeNext();
            if (waiting != null) {
                run(waiting);
            }
            if (failure == null) {
                callers.complete(null);
            } else {
                callers.completeExceptionally(failure);
            }
        });
    }

    private synchronized @Nullable CompletableFuture<Void> takeNext() {
        CompletableFuture<Void> waiting = next;
        next = null;
        isRunning = waiting != null;
        return waiting;
    }
}
