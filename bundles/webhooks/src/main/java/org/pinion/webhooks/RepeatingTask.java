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
package org.pinion.webhooks;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Cancellable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a step in the lane whenever it is due, one at a time. A step that fails is repeated after a pause. For the lane. */
final class RepeatingTask {
    static final long NEVER = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.webhooks");
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

    /** The wall clock may be set while a timer runs. */
    private static final Duration LONGEST_TIMER = Duration.ofMinutes(1);

    private final WebhookServices services;
    private final LongSupplier dueMillis;
    private final Supplier<CompletionStage<?>> step;
    private @Nullable Cancellable timer;
    private boolean busy;
    private boolean stopped;

    /** @param dueMillis when the step should run next, or {@link #NEVER} */
    RepeatingTask(WebhookServices services, LongSupplier dueMillis, Supplier<CompletionStage<?>> step) {
        this.services = services;
        this.dueMillis = dueMillis;
        this.step = step;
    }

    /** Notes that the due time may have changed. */
    void wake() {
        if (busy || stopped) {
            return;
        }
        cancelTimer();
        long due = dueMillis.getAsLong();
        long delay = due - services.nowMillis();
        if (delay <= 0) {
            busy = true;
            services.lane().executeAlways(this::run);
        } else if (due != NEVER) {
            timer = services.lane().schedule(Duration.ofMillis(Math.min(delay, LONGEST_TIMER.toMillis())), this::wake);
        }
    }

    private void run() {
        CompletableFuture.completedStage(this)
                .thenCompose(task -> stopped
                        ? CompletableFuture.completedStage(null)
                        : step.get().thenRun(() -> {}))
                .whenCompleteAsync(
                        (done, failure) -> {
                            if (failure == null) {
                                resume();
                            } else {
                                report(ClusterException.of(failure));
                                timer = services.lane().schedule(AFTER_FAILURE, this::resume);
                            }
                        },
                        services.backInLane());
    }

    private static void report(ClusterException failure) {
        if (failure.code() == ErrorCode.INTERNAL) {
            LOG.warn("a step of the webhooks failed and is repeated", failure);
        } else {
            LOG.debug("a step of the webhooks is repeated later: {}", failure.getMessage());
        }
    }

    private void resume() {
        busy = false;
        wake();
    }

    boolean isStopped() {
        return stopped;
    }

    void stop() {
        stopped = true;
        cancelTimer();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
