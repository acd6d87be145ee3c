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
package org.pinion.consensus.raft.replication;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.jspecify.annotations.Nullable;

/**
 * Passes AppendEntries requests to a follower's engine one at a time, each after the previous one is durable. A leader
 * normally sends them that way, but after a broken stream it sends again, and Ratis would immediately acknowledge
 * entries that are only in memory. Ratis's own remedy costs two more threads per request. Thread-safe; may block.
 */
public final class SerialAppends {
    private final Target engine;
    private final Duration timeout;
    private final Semaphore turn = new Semaphore(1, true);

    /** The failure of a log write. Entries that are only in memory after it are never acknowledged. */
    private volatile @Nullable Throwable failed;

    /** The engine's AppendEntries call. */
    @FunctionalInterface
    public interface Target {
        CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request)
                throws IOException;
    }

    /** {@code timeout} is how long a request waits for the previous one. */
    public SerialAppends(Target engine, Duration timeout) {
        this.engine = engine;
        this.timeout = timeout;
    }

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            return engine.appendEntriesAsync(request);
        }
        awaitTurn();
        try {
            Throwable before = failed;
            if (before != null) {
                throw new IOException("the log cannot be written: " + before.getMessage(), before);
            }
            return engine.appendEntriesAsync(request).whenComplete((reply, failure) -> {
                failed = failure;
                turn.release();
            });
        } catch (IOException | RuntimeException e) {
            turn.release();
            throw e;
        }
    }

    /** Returns true if the engine must be restarted before it accepts entries again. */
    public boolean hasFailed() {
        return failed != null;
    }

    private void awaitTurn() throws IOException {
        try {
            if (!turn.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new IOException("earlier entries are not durable after " + timeout.toMillis() + " ms");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("raft is shutting down");
        }
    }
}
