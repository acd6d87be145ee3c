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
package org.pinion.itests.testkit.contract;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.internal.ThreadClock;

/** Waits by the thread's clock, so that a contract test also runs in simulated time. */
final class Stages {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(20);

    private Stages() {}

    /** The result of a stage. Throws its failure as a {@link ClusterException}. */
    static <T> T await(CompletionStage<T> stage) {
        try {
            return ThreadClock.current().get(stage.toCompletableFuture(), PATIENCE);
        } catch (ExecutionException e) {
            throw ClusterException.of(e);
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError("no result within " + PATIENCE.toSeconds() + " s", e);
        }
    }

    static void awaitUntil(String what, BooleanSupplier condition) {
        for (long polls = PATIENCE.dividedBy(POLL); !condition.getAsBoolean(); polls--) {
            if (polls == 0) {
                throw new AssertionError("not within " + PATIENCE.toSeconds() + " s: " + what);
            }
            await(ThreadClock.current().completeOnTimeout(new CompletableFuture<@Nullable Void>(), POLL));
        }
    }

    /** The code with which a stage fails; empty if it succeeds. */
    static Optional<ErrorCode> failureOf(CompletionStage<?> stage) {
        try {
            await(stage);
            return Optional.empty();
        } catch (ClusterException e) {
            return Optional.of(e.code());
        }
    }
}
