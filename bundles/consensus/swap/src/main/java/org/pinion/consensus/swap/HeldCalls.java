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
package org.pinion.consensus.swap;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.SwapGate;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.part.Parts;

/** The {@link SwapGate}: it counts the calls that are in flight, queues those that arrive during a swap, and releases them in order. Thread-safe. */
final class HeldCalls implements SwapGate {
    private static final int MAX_HELD = 100_000;
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    private final Parts parts;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Deque<Held<?>> held = new ArrayDeque<>();
    private volatile boolean holding;

    /** Its calls pass while the others are still queued behind those that it releases. */
    private volatile @Nullable Thread releasing;

    /** Completes if all members still hold their writes. It is set while the engine is stopped. */
    private volatile @Nullable Supplier<CompletionStage<Void>> allHold;

    /** {@code local} is null for a write. */
    private record Held<T extends @Nullable Object>(
            CompletableFuture<T> result,
            Supplier<CompletionStage<T>> again,
            @Nullable Supplier<T> local) {
        void repeat() {
            if (!result.isDone()) {
                again.get().whenComplete((value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
            }
        }

        void answerLocally(Supplier<CompletionStage<Void>> allHold) {
            if (local != null && !result.isDone()) {
                allHold.get().thenRun(() -> result.complete(local.get()));
            }
        }
    }

    HeldCalls(Parts parts) {
        this.parts = parts;
    }

    @Override
    public boolean isHolding() {
        return holding && !Thread.currentThread().equals(releasing);
    }

    @Override
    public <S, T> CompletionStage<T> write(
            Class<S> service, Function<S, CompletionStage<T>> again, Supplier<CompletionStage<T>> now) {
        return enter() ? counted(now) : forward(service, again);
    }

    @Override
    public <S, T extends @Nullable Object> CompletionStage<T> barrier(
            Class<S> service,
            Function<S, CompletionStage<T>> again,
            Supplier<CompletionStage<T>> now,
            Supplier<T> local) {
        if (enter()) {
            return counted(now);
        }
        Held<T> call =
                new Held<>(new CompletableFuture<>(), () -> parts.of(service).call(again), local);
        CompletionStage<T> result = queue(call);
        Supplier<CompletionStage<Void>> confirmation = allHold;
        if (confirmation != null) {
            call.answerLocally(confirmation);
        } else {
            // A failure may be due to members that have stopped their engines, so the call then stays queued.
            CompletableFuture.completedFuture(now).thenCompose(Supplier::get).thenAccept(call.result::complete);
        }
        return result;
    }

    @Override
    public <S, T extends @Nullable Object> CompletionStage<T> forward(
            Class<S> service, Function<S, CompletionStage<T>> again) {
        return queue(
                new Held<>(new CompletableFuture<>(), () -> parts.of(service).call(again), null));
    }

    /** It counts before it looks, so a call is either held or seen by {@link #isDrained}. */
    private boolean enter() {
        inFlight.incrementAndGet();
        if (isHolding()) {
            inFlight.decrementAndGet();
            return false;
        }
        return true;
    }

    private <T extends @Nullable Object> CompletionStage<T> counted(Supplier<CompletionStage<T>> call) {
        CompletionStage<T> running;
        try {
            running = call.get();
        } catch (RuntimeException e) {
            inFlight.decrementAndGet();
            throw e;
        }
        running.whenComplete((value, failure) -> inFlight.decrementAndGet());
        return running;
    }

    private <T extends @Nullable Object> CompletionStage<T> queue(Held<T> call) {
        synchronized (held) {
            if (isHolding()) {
                while (!held.isEmpty() && held.getFirst().result.isDone()) {
                    held.removeFirst();
                }
                if (held.size() >= MAX_HELD) {
                    return CompletableFuture.failedFuture(refusal(MAX_HELD + " calls are waiting"));
                }
                held.add(call);
                return withTimeout(call.result);
            }
        }
        call.repeat();
        return call.result;
    }

    private <T extends @Nullable Object> CompletionStage<T> withTimeout(CompletableFuture<T> result) {
        CompletableFuture<@Nullable Void> timer =
                ThreadClock.current().completeOnTimeout(new CompletableFuture<>(), MAX_WAIT);
        timer.thenRun(() -> {
            if (!result.isDone() && holding) {
                result.completeExceptionally(refusal("this call has waited " + MAX_WAIT.toSeconds() + " s"));
            }
        });
        result.whenComplete((value, failure) -> timer.complete(null));
        return result;
    }

    private static ClusterException refusal(String reason) {
        return new ClusterException(
                ErrorCode.UNAVAILABLE,
                "the consensus is being swapped, and " + reason
                        + "; try again, and see \"ipfs-cluster-ctl health cluster\" if this lasts");
    }

    void hold() {
        holding = true;
    }

    /** Whether all calls that passed before {@link #hold} have ended. */
    boolean isDrained() {
        return inFlight.get() == 0;
    }

    /** From now on barriers need no engine. Call it once all members have had the same state. */
    void answerBarriersLocally(Supplier<CompletionStage<Void>> confirmation) {
        allHold = confirmation;
        List<Held<?>> waiting;
        synchronized (held) {
            waiting = List.copyOf(held);
        }
        waiting.forEach(call -> call.answerLocally(confirmation));
    }

    /** Repeats the held calls at the services that are there now. For one thread at a time. */
    void release() {
        allHold = null;
        releasing = Thread.currentThread();
        try {
            for (Held<?> call = takeOrOpen(); call != null; call = takeOrOpen()) {
                call.repeat();
            }
        } finally {
            releasing = null;
        }
    }

    private @Nullable Held<?> takeOrOpen() {
        synchronized (held) {
            holding &= !held.isEmpty();
            return held.poll();
        }
    }
}
