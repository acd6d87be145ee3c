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
package org.pinion.common;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.internal.ThreadClock;

/** Bounded waits, for lanes and workers that may block. */
public final class Waits {
    private Waits() {}

    /**
     * Waits for a result. The work goes on if the wait ends first, as a write should.
     *
     * @param what names the work in the error, such as "reading the block X"
     * @throws ClusterException the failure of the work, {@code TIMEOUT}, or {@code UNAVAILABLE} after an interrupt
     */
    public static <T> T await(CompletionStage<T> work, Duration limit, String what) {
        try {
            return ThreadClock.current().get(work.toCompletableFuture(), limit);
        } catch (ExecutionException | CancellationException e) {
            throw ClusterException.of(e);
        } catch (TimeoutException e) {
            throw new ClusterException(ErrorCode.TIMEOUT, what + " took more than " + limit.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, what + " was interrupted", e);
        }
    }

    /** As {@link #await}, but cancels the work if the wait ends first. */
    public static <T> T awaitOrCancel(CompletionStage<T> work, Duration limit, String what) {
        CompletableFuture<T> future = work.toCompletableFuture();
        try {
            return await(future, limit, what);
        } finally {
            future.cancel(true);
        }
    }

    /** Waits for that long between two polls, and returns false if {@code stop} completes or the thread is interrupted first. */
    public static boolean pause(Duration time, CompletableFuture<?> stop) {
        try {
            await(stop, time, "a pause");
            return false;
        } catch (ClusterException e) {
            return e.code() == ErrorCode.TIMEOUT;
        }
    }

    /** Waits for that long, and returns false if the thread is interrupted first. */
    public static boolean pause(Duration time) {
        return pause(time, new CompletableFuture<>());
    }
}
