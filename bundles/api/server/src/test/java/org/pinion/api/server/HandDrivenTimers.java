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

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;

/** Jetty's timers, run when the test says so. */
public final class HandDrivenTimers extends ScheduledExecutorScheduler {
    /** What is scheduled and not cancelled. */
    public final Deque<Runnable> tasks = new ConcurrentLinkedDeque<>();

    public final Semaphore scheduled = new Semaphore(0);
    public final Semaphore cancelled = new Semaphore(0);

    @Override
    public Task schedule(Runnable task, long delay, TimeUnit unit) {
        tasks.add(task);
        scheduled.release();
        return () -> {
            boolean isWaiting = tasks.remove(task);
            cancelled.release();
            return isWaiting;
        };
    }
}
