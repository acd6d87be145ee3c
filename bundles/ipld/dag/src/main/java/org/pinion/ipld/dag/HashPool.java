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
package org.pinion.ipld.dag;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Hashes the next blocks of a stream on other threads. The reader of the stream runs each task that no thread has started by the
 * time it is needed, so a busy or closed executor only costs speed. Thread-safe.
 */
public final class HashPool {
    /** Hashes each block on the thread that asks for its result. */
    public static final HashPool NONE = new HashPool(Runnable::run, 1);

    /** Waking a thread takes about as long as hashing a smaller block. */
    private static final int MIN_OFFLOADED_BYTES = 32 << 10;

    private static final int MAX_WINDOW_BYTES = 4 << 20;
    private static final int MAX_WINDOW_BLOCKS = 8;

    private final Executor executor;
    private final int threads;

    /** Uses up to {@code threads} threads of an executor, which stays the caller's to close. With 1 it uses none. */
    public HashPool(Executor executor, int threads) {
        this.executor = executor;
        this.threads = threads;
    }

    /** Returns how many blocks of this size one stream should have submitted at a time, from 1 to 8. */
    public int window(int blockBytes) {
        return blockBytes < MIN_OFFLOADED_BYTES
                ? 1
                : Math.max(1, Math.min(Math.min(threads, MAX_WINDOW_BLOCKS), MAX_WINDOW_BYTES / blockBytes));
    }

    /** Submits the work for a block of this size. The work must not block. */
    public <T> Task<T> submit(int blockBytes, Supplier<T> work) {
        Task<T> task = new Task<>(work);
        if (window(blockBytes) > 1) {
            try {
                executor.execute(task::run);
            } catch (RejectedExecutionException busy) {
                task.run();
            }
        }
        return task;
    }

    /** The work for one block, which runs at most once. Thread-safe. */
    public static final class Task<T> {
        private final Supplier<T> work;
        private final AtomicBoolean started = new AtomicBoolean();
        private final CompletableFuture<T> result = new CompletableFuture<>();

        private Task(Supplier<T> work) {
            this.work = work;
        }

        private void run() {
            if (started.compareAndSet(false, true)) {
                result.completeAsync(work, Runnable::run);
            }
        }

        /** Returns whether the work has ended. */
        public boolean isDone() {
            return result.isDone();
        }

        /** Returns the result, or throws the exception of the work. */
        public T join() {
            run();
            try {
                return result.join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            }
        }
    }
}
