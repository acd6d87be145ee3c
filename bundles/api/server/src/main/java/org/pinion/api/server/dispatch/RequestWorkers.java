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
package org.pinion.api.server.dispatch;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/**
 * The threads on which route handlers may block. They are separate from the server's I/O threads, so that the server accepts
 * connections and completes reads and writes while all of them are blocked. Any thread.
 */
public final class RequestWorkers extends QueuedThreadPool {
    /** More than the uploads, listings and lookups that the memory budget admits, so that other requests always find a thread. */
    public static final int MAX_THREADS = 320;

    public static final int MAX_QUEUED = 4096;

    public RequestWorkers(String name, int idleMillis) {
        super(MAX_THREADS, 0, idleMillis, new LinkedBlockingQueue<>());
        setName(name);
        setDaemon(true);
        setReservedThreads(0);
    }

    /** Queues a task without blocking; returns false if the queue is full or the pool has stopped. */
    public boolean offer(Runnable task) {
        if (getQueueSize() >= MAX_QUEUED) {
            return false;
        }
        try {
            execute(task);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }
}
