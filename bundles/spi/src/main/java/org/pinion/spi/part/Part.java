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
package org.pinion.spi.part;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PluginApi;
import org.pinion.spi.exec.internal.ThreadClock;

/**
 * A component that may be away for a while: not there yet, being replaced, or not installed. Ask for it again for every
 * operation, and keep what it gives no longer than that. {@link Parts} opens them. Any thread.
 */
@PluginApi
public final class Part<T> {
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final int MOST_WAITING = 100_000;

    private final String name;
    private final Duration wait;
    private final Supplier<@Nullable T> source;
    private final Set<CompletableFuture<T>> waiting = Collections.synchronizedSet(new LinkedHashSet<>());
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    Part(String name, Duration wait, Supplier<@Nullable T> source) {
        this.name = name;
        this.wait = wait;
        this.source = source;
    }

    /** A part that is always there. */
    public static <T> Part<T> of(T value) {
        return new Part<>(value.getClass().getSimpleName(), WAIT, () -> value);
    }

    /** The simple name of its contract, as errors say it. */
    public String name() {
        return name;
    }

    /**
     * The component, or null while it is away. Never waits for one that is away; the first use of one that is there takes as
     * long as it takes to start.
     */
    public @Nullable T now() {
        return source.get();
    }

    /**
     * The component; waits up to 5 s for one that is away. May block: what returns a stage uses {@link #call}.
     *
     * @throws ClusterException {@link ErrorCode#UNAVAILABLE} with its name if it is still away then
     */
    public T get() {
        T there = now();
        if (there != null) {
            return there;
        }
        CompletableFuture<T> arrival = arrival();
        try {
            return ThreadClock.current().get(arrival, wait);
        } catch (ExecutionException | TimeoutException failed) {
            throw away(failed);
        } catch (InterruptedException interrupted) {
            arrival.cancel(false);
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "interrupted while waiting for " + name, interrupted);
        }
    }

    /**
     * Calls the component, at once if it is there, else when it comes, on the thread that it comes on. Never blocks, and never
     * throws: the stage fails as {@link #get} does, or as {@code task} did. Cancelling the stage cancels that of the task.
     */
    public <R extends @Nullable Object> CompletionStage<R> call(
            Function<? super T, ? extends CompletionStage<R>> task) {
        T there;
        try {
            there = now();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        return there == null ? callLater(task) : run(task, there);
    }

    private <R extends @Nullable Object> CompletionStage<R> callLater(
            Function<? super T, ? extends CompletionStage<R>> task) {
        CompletableFuture<R> result = new CompletableFuture<>();
        arrival().whenComplete((came, failure) -> {
            if (failure != null) {
                result.completeExceptionally(away(failure));
            } else if (!result.isDone()) {
                CompletionStage<R> running = run(task, came);
                result.whenComplete((value, end) -> {
                    if (result.isCancelled()) {
                        running.toCompletableFuture().cancel(true);
                    }
                });
                running.whenComplete((value, end) -> {
                    if (end == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(end);
                    }
                });
            }
        });
        return result;
    }

    private static <T, R extends @Nullable Object> CompletionStage<R> run(
            Function<? super T, ? extends CompletionStage<R>> task, T there) {
        try {
            return task.apply(there);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Calls {@code listener} after each change: a component came, went, or took the place of another. It runs on the thread
     * that made the change, which may be any that uses this part, so that it must neither block nor fail.
     */
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /** Fails with the component's name when the time is over. */
    private CompletableFuture<T> arrival() {
        CompletableFuture<T> arrival = new CompletableFuture<>();
        if (waiting.size() >= MOST_WAITING) {
            arrival.completeExceptionally(new ClusterException(
                    ErrorCode.UNAVAILABLE, name + " is not available, and " + MOST_WAITING + " calls wait for it"));
            return arrival;
        }
        waiting.add(arrival);
        ThreadClock.current().orTimeout(arrival, wait).whenComplete((came, failure) -> waiting.remove(arrival));
        T came = now(); // since it was looked for
        if (came != null) {
            arrival.complete(came);
        } else if (closed) {
            arrival.completeExceptionally(stopping());
        }
        return arrival;
    }

    private ClusterException away(Throwable failure) {
        Throwable cause = failure instanceof ExecutionException ? failure.getCause() : failure;
        if (cause instanceof TimeoutException) {
            return new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    name + " is not available; waited " + wait.toSeconds()
                            + " s for it, try again when it has been started or replaced");
        }
        return ClusterException.of(failure);
    }

    /** Tells everybody who waits or listens. */
    void changed(@Nullable T now) {
        if (now != null) {
            List.copyOf(waiting).forEach(arrival -> arrival.complete(now));
        }
        listeners.forEach(Runnable::run);
    }

    /** Nobody waits any longer. */
    void close() {
        closed = true;
        listeners.clear();
        List.copyOf(waiting).forEach(arrival -> arrival.completeExceptionally(stopping()));
    }

    private ClusterException stopping() {
        return new ClusterException(ErrorCode.UNAVAILABLE, "what needs " + name + " is stopping, try again");
    }
}
