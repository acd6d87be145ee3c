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

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Tasks that are mostly short, one after the other on one thread of a pool: to wake a thread for each would take longer than
 * they do. Behind one that takes long the others get threads of their own. Bounded by who gives the tasks. Any thread.
 */
final class Procession implements Executor {
    /** A task holds up others for twice as long at most. */
    private static final long LOOK_MILLIS = 5;

    private final Executor pool;
    private final Scheduler scheduler;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private @Nullable Runner runner;
    private long begun;
    private boolean looking;

    Procession(Executor pool, Scheduler scheduler) {
        this.pool = pool;
        this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable task) {
        Runner first;
        synchronized (this) {
            if (runner != null) {
                waiting.add(task);
                lookSoon();
                return;
            }
            first = new Runner(task);
            runner = first;
            begun++;
        }
        pool.execute(first);
    }

    private void lookSoon() {
        if (!looking) {
            looking = true;
            // also short ones that are too many for one thread are late
            long due = begun + waiting.size();
            scheduler.schedule(() -> look(due), LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void look(long due) {
        List<Runnable> late = List.of();
        synchronized (this) {
            looking = false;
            if (begun < due) {
                late = List.copyOf(waiting);
                waiting.clear();
                runner = null;
            } else if (!waiting.isEmpty()) {
                lookSoon();
            }
        }
        late.forEach(pool::execute);
    }

    private synchronized @Nullable Runnable next(Runner asking) {
        if (runner != asking) {
            return null;
        }
        Runnable next = waiting.poll();
        if (next == null) {
            runner = null;
        } else {
            begun++;
        }
        return next;
    }

    /** One whose task throws is replaced like one whose task takes long. */
    private final class Runner implements Runnable {
        private final Runnable first;

        Runner(Runnable first) {
            this.first = first;
        }

        @Override
        public void run() {
            for (Runnable task = first; task != null; task = next(this)) {
                task.run();
            }
        }
    }
}
