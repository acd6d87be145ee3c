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
package org.pinion.api.server;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.eclipse.jetty.util.thread.Invocable;
import org.eclipse.jetty.util.thread.Scheduler;
import org.eclipse.jetty.util.thread.TryExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Says when another thread takes over watching the sockets. Jetty's selector reads a request itself and wakes one for that
 * each time, which costs as much as a small request. Here none is woken for a client that is alone, nor, with few processors,
 * for one whose last request was short; if that was wrong, one is after a moment. Any thread.
 */
final class Relief implements TryExecutor {
    /** What waits for a disk or another process takes longer. */
    static final long SHORT_NANOS = 150_000;
    /** Who had so many turns in a row is alone. */
    static final int ALONE = 8;
    /** After a wrong guess there is none for so long: many in a row would add up. */
    static final long WARY_NANOS = 250_000_000;

    /** A request keeps the selector from others for twice as long at most. */
    private static final long LOOK_MILLIS = 5;

    private final TryExecutor pool;
    private final Scheduler scheduler;
    private final LongSupplier nanos;
    private final boolean fewProcessors;

    private @Nullable Client last;
    private int inARow;
    private long waryUntil;
    /** Turns for which nobody was woken. */
    private long turns;
    /** Whether a look is planned. */
    private boolean looking;

    /**
     * Nobody was woken yet.
     *
     * @param fewProcessors whether short requests are done no sooner on several threads
     */
    Relief(Executor pool, Scheduler scheduler, LongSupplier nanos, boolean fewProcessors) {
        this.pool = TryExecutor.asTryExecutor(pool);
        this.scheduler = scheduler;
        this.nanos = nanos;
        this.fewProcessors = fewProcessors;
        waryUntil = nanos.getAsLong();
    }

    /** One connection. */
    final class Client {
        private volatile boolean runs;
        private volatile boolean wasShort;

        /** It has its turn with a task, which is to be run in this form. */
        Runnable selected(Runnable task) {
            turnOf(this);
            return Invocable.from(Invocable.getInvocationType(task), () -> {
                long start = nanos.getAsLong();
                runs = true;
                try {
                    task.run();
                } finally {
                    wasShort = nanos.getAsLong() - start < SHORT_NANOS;
                    runs = false;
                }
            });
        }
    }

    private synchronized void turnOf(Client client) {
        inARow = client.equals(last) ? Math.min(inARow + 1, ALONE) : 1;
        last = client;
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /**
     * Jetty asks before each task that may block. Its own thread selects again after the task unless another one does, and one
     * that comes too late finds the place taken and goes.
     */
    @Override
    public boolean tryExecute(Runnable select) {
        return putOff(select) || pool.tryExecute(select);
    }

    private synchronized boolean putOff(Runnable select) {
        Client client = last;
        if (client == null
                || !(inARow == ALONE || client.wasShort && fewProcessors)
                || nanos.getAsLong() - waryUntil < 0) {
            return false;
        }
        turns++;
        if (!looking) {
            looking = true;
            lookSoon(select);
        }
        return true;
    }

    private void lookSoon(Runnable select) {
        long seen = turns;
        scheduler.schedule(() -> look(select, seen), LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look(Runnable select, long seen) {
        synchronized (this) {
            if (turns != seen) {
                lookSoon(select);
                return;
            }
            looking = false;
            if (last != null && last.runs) {
                waryUntil = nanos.getAsLong() + WARY_NANOS;
            }
        }
        pool.execute(select);
    }
}
