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
package org.pinion.api.common;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.http.Exchange;

/** Ends the work of a request when its timeout expires or its client disconnects. For one thread. */
public final class RequestDeadline {
    private static final Duration LONGEST = Duration.ofDays(365);
    /** How often a waiting request checks for its client. Shorter requests never pay for watching the socket. */
    private static final long CLIENT_CHECK_NANOS = Duration.ofMillis(100).toNanos();

    private final Executors executors;
    private final boolean hasTimeout;
    /** How long each block may take; 0 if the timeout is for the whole request. */
    private final long stepNanos;

    private long endNanos;
    private @Nullable Exchange unwatched;
    private long watchFromNanos;
    private LongConsumer onBlockWait = nanos -> {};
    private boolean waitsForBlock;
    private long blockWaitFromNanos;
    private final CountDownLatch abandoned = new CountDownLatch(1);

    private RequestDeadline(Executors executors, long endNanos, boolean hasTimeout, long stepNanos) {
        this.executors = executors;
        this.endNanos = endNanos;
        this.hasTimeout = hasTimeout;
        this.stepNanos = stepNanos;
    }

    /** A deadline without a timeout. */
    public static RequestDeadline unlimited(Executors executors) {
        return new RequestDeadline(executors, executors.nanoTime() + LONGEST.toNanos(), false, 0);
    }

    /** A deadline for the whole request; a timeout of more than a year counts as a year. */
    public static RequestDeadline after(Duration timeout, Executors executors) {
        long nanos = timeout.compareTo(LONGEST) > 0 ? LONGEST.toNanos() : timeout.toNanos();
        return new RequestDeadline(executors, executors.nanoTime() + nanos, true, 0);
    }

    /** A deadline that restarts with each block that a {@link BlockFetcher} reads. */
    public static RequestDeadline perBlock(Duration timeout, Executors executors) {
        return new RequestDeadline(executors, executors.nanoTime() + timeout.toNanos(), true, timeout.toNanos());
    }

    /** Makes this deadline expire when the client of an exchange disconnects or the server stops. */
    public RequestDeadline endingWith(Exchange exchange) {
        unwatched = exchange;
        watchFromNanos = executors.nanoTime() + CLIENT_CHECK_NANOS;
        return this;
    }

    /** Stops watching for a disconnect, for a request that reads its body and would compete for the socket. */
    public void stopWatching() {
        unwatched = null;
    }

    /** Sets what repeatedly gets the nanoseconds for which a block has been awaited. It ends the wait by throwing. */
    void onBlockWait(LongConsumer listener) {
        onBlockWait = listener;
    }

    void beginBlockWait() {
        waitsForBlock = true;
        blockWaitFromNanos = now();
    }

    void endBlockWait() {
        waitsForBlock = false;
    }

    /** Restarts a deadline that applies {@link #perBlock}. */
    void step() {
        if (stepNanos > 0) {
            endNanos = executors.nanoTime() + stepNanos;
        }
    }

    /**
     * Returns the remaining nanoseconds.
     *
     * @throws KuboApiException if the timeout has expired or the client has disconnected
     */
    public long left() {
        long now = executors.nanoTime();
        Exchange exchange = unwatched;
        if (exchange != null && now - watchFromNanos >= 0) {
            unwatched = null;
            exchange.onStop(abandoned::countDown);
        }
        if (abandoned.getCount() == 0) {
            throw KuboApiException.cancelled();
        }
        long left = endNanos - now;
        if (hasTimeout && left <= 0) {
            throw KuboApiException.timeout();
        }
        return left;
    }

    /** Nanoseconds for which a caller may block before it asks again; fails like {@link #left}. */
    public long nextWaitNanos() {
        if (waitsForBlock) {
            onBlockWait.accept(now() - blockWaitFromNanos);
        }
        return Math.min(left(), CLIENT_CHECK_NANOS);
    }

    /** Blocks for a time; fails like {@link #left} as soon as the client no longer waits. */
    public void pause(Duration time) throws InterruptedException {
        long end = now() + (time.compareTo(LONGEST) > 0 ? LONGEST : time).toNanos();
        for (long rest = end - now(); rest > 0; rest = end - now()) {
            if (abandoned.await(Math.min(rest, nextWaitNanos()), TimeUnit.NANOSECONDS)) {
                throw KuboApiException.cancelled();
            }
        }
    }

    MemoryBudget memory() {
        return executors.memory();
    }

    /** The monotonic time in nanoseconds. */
    public long now() {
        return executors.nanoTime();
    }

    /** The time of day in seconds since 1970. */
    public long epochSeconds() {
        return executors.clock().instant().getEpochSecond();
    }
}
