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
package org.pinion.pintracker.common;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pinion.spi.exec.Lane;

/** Joins several calls to the IPFS node into one operation that can be cancelled. Thread-safe. */
final class OperationSteps {

    private final Lane lane;
    private final CompletableFuture<Void> result = new CompletableFuture<>();

    OperationSteps(Lane lane) {
        this.lane = lane;
    }

    /** Starts a step in the lane, where operations are cancelled, so that it cannot overtake the operation that follows. */
    CompletableFuture<Void> run(Supplier<CompletableFuture<Void>> step) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            if (result.isDone()) {
                                return result;
                            }
                            CompletableFuture<Void> running = step.get();
                            result.whenComplete((done, failure) -> running.cancel(true));
                            return running;
                        },
                        lane::executeAlways)
                .thenCompose(running -> running);
    }

    /** Returns the result of the last step. Cancelling it cancels the running step and skips the others. */
    CompletableFuture<Void> endingWith(CompletableFuture<Void> last) {
        last.whenComplete((done, failure) -> {
            if (failure == null) {
                result.complete(null);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }
}
