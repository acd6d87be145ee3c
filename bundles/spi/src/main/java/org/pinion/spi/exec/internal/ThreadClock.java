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
package org.pinion.spi.exec.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The clock that times the waits of the current thread. It is the system's, except in a simulation, where a blocking wait has to yield
 * to the scheduler. Any thread.
 */
public interface ThreadClock {
    /** The clock of the calling thread. */
    static ThreadClock current() {
        ThreadClock bound = Binding.BOUND.get();
        return bound == null ? Binding.SYSTEM : bound;
    }

    /** As {@link CompletableFuture#get(long, TimeUnit)}. */
    default <T> T get(CompletableFuture<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** As {@link CompletableFuture#join}, for a future that has a time limit of its own. */
    default <T> T join(CompletableFuture<T> future) {
        return future.join();
    }

    /** As {@link CompletableFuture#orTimeout}. */
    default <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration limit) {
        return future.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** As {@link CompletableFuture#completeOnTimeout}, with null as the value. */
    default <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, Duration limit) {
        return future.completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Gives a thread another clock. */
    final class Binding implements AutoCloseable {
        private static final ThreadLocal<ThreadClock> BOUND = new ThreadLocal<>();
        private static final ThreadClock SYSTEM = new ThreadClock() {};

        /** Binds the clock to the calling thread. */
        public Binding(ThreadClock clock) {
            BOUND.set(clock);
        }

        /** Returns the calling thread to the system's clock. */
        @Override
        public void close() {
            BOUND.remove();
        }
    }
}
