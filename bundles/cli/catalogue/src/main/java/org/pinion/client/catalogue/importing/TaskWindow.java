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
package org.pinion.client.catalogue.importing;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs a bounded number of tasks concurrently. Each returns its follow-up, which runs on the owner's thread, so the
 * owner's state needs no locks. For one thread.
 */
final class TaskWindow {
    private static final long TICK_MILLIS = 100;

    private final CompletionService<Runnable> tasks;
    private final int limit;
    private final Runnable tick;
    private int running;

    /** Creates a window that calls {@code tick} regularly while it waits. */
    TaskWindow(Executor executor, int limit, Runnable tick) {
        this.tasks = new ExecutorCompletionService<>(task -> {
            try {
                executor.execute(task);
            } catch (RejectedExecutionException busy) {
                task.run();
            }
        });
        this.limit = limit;
        this.tick = tick;
    }

    /** Starts a task, and returns when there is room for another. */
    @SuppressWarnings("FutureReturnValueIgnored") // awaitOne takes it from the completion service
    void submit(Callable<Runnable> task) throws InterruptedException {
        tasks.submit(task);
        running++;
        if (running >= limit) {
            awaitOne();
        }
    }

    boolean isIdle() {
        return running == 0;
    }

    /** Waits for a running task, and runs its follow-up. */
    void awaitOne() throws InterruptedException {
        Future<Runnable> done;
        do {
            tick.run();
            done = tasks.poll(TICK_MILLIS, TimeUnit.MILLISECONDS);
        } while (done == null);
        running--;
        try {
            done.get().run();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }
}
