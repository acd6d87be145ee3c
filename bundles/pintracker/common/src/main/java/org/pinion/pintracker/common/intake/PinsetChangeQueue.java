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
package org.pinion.pintracker.common.intake;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.internal.ThreadClock;
import org.slf4j.Logger;

/**
 * Passes changes of the pin set into the tracker's lane, in order. One task processes all queued changes; during a
 * {@linkplain PinThrottle#isBurst burst}, it runs at intervals instead of for each change. On overflow the changes are dropped
 * and a catch-up is requested. Any thread may offer changes.
 */
public final class PinsetChangeQueue {
    /** The capacity of the queue. */
    static final int MAX = 16_384;

    /** During a burst a change waits at most this long, so that its producer wakes no thread and its pin shares writes with others. */
    public static final Duration BATCH_INTERVAL = Duration.ofMillis(20);

    /** This many queued changes are processed immediately, even during a burst. */
    private static final int FLUSH_SIZE = 1024;

    /** How long {@link #processed} waits for a busy lane. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private final Logger log;
    private final Lane lane;
    private final Processor taker;
    private final Runnable afterChanges;
    private final Runnable changesMissed;
    private final BooleanSupplier inBurst;
    private final Queue<Change> changes = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicBoolean planned = new AtomicBoolean();
    private volatile boolean missed;
    private Cancellable nextTurn = () -> {};

    /**
     * A pin that was added, changed or removed.
     *
     * @param pin the pin
     * @param removed whether it was removed from the pin set
     * @param receipt the ID of the receipt that the pin replaces, or 0
     */
    private record Change(Pin pin, boolean removed, long receipt) {}

    /** Processes a change, in the lane. */
    @FunctionalInterface
    public interface Processor {
        void take(Pin pin, boolean removed, long receipt);
    }

    /**
     * Creates an empty queue.
     *
     * @param afterChanges called when the changes that have arrived together are processed
     * @param changesMissed called when changes were dropped or failed, and must be looked up
     */
    public PinsetChangeQueue(
            Logger log,
            Lane lane,
            Processor taker,
            Runnable afterChanges,
            Runnable changesMissed,
            BooleanSupplier inBurst) {
        this.afterChanges = afterChanges;
        this.inBurst = inBurst;
        this.log = log;
        this.lane = lane;
        this.taker = taker;
        this.changesMissed = changesMissed;
    }

    /** Queues a change without blocking. */
    public void offer(Pin pin, boolean removed, long receipt) {
        int count = waiting.incrementAndGet();
        if (count > MAX) {
            missed = true;
            if (waiting.decrementAndGet() == 0) {
                changesMissed.run(); // the lane drained meanwhile and will not look again
            }
            return;
        }
        changes.add(new Change(pin, removed, receipt));
        if (planned.compareAndSet(false, true) || count == FLUSH_SIZE) {
            try {
                lane.execute(this::drain);
            } catch (RejectedExecutionException full) {
                planned.set(false);
                throw full;
            }
        }
    }

    /** Requests a catch-up once the queued changes have been processed. */
    public void missed() {
        missed = true;
    }

    /** Completes when all changes offered so far have been processed, or after a second. */
    public CompletableFuture<Void> processed() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (waiting.get() == 0) {
            done.complete(null);
            return done;
        }
        try {
            lane.execute(() -> {
                takeAll();
                done.complete(null);
            });
        } catch (RejectedExecutionException fullOrClosed) {
            done.complete(null); // the caller proceeds with the current state
        }
        return ThreadClock.current().completeOnTimeout(done, MAX_WAIT);
    }

    /** Has the queued changes processed now, even during a burst. */
    public void flush() {
        lane.execute(this::takeAll);
    }

    private void drain() {
        nextTurn.cancel();
        if (inBurst.getAsBoolean()) {
            nextTurn = lane.schedule(BATCH_INTERVAL, this::drain);
        } else {
            planned.set(false); // later changes must schedule another run
        }
        takeAll();
    }

    private void takeAll() {
        int count = waiting.get();
        for (int left = count; left > 0; left--) {
            Change change = changes.poll();
            if (change == null) {
                break; // counted but not yet added; its producer schedules the next run
            }
            take(change);
        }
        if (count > 0) {
            afterChanges.run();
        }
    }

    private void take(Change change) {
        try {
            taker.take(change.pin, change.removed, change.receipt);
        } catch (RuntimeException e) { // one failure must not block the other changes
            missed = true;
            log.warn(
                    "a change of the pin set waits for the next catch-up: {}",
                    ClusterException.of(e).getMessage());
        }
        if (waiting.decrementAndGet() == 0 && missed) {
            missed = false;
            changesMissed.run();
        }
    }
}
