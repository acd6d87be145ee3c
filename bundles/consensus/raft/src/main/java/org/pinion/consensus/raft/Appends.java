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
package org.pinion.consensus.raft;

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
 * Gives a follower's engine one message with entries at a time, the next when the last is on disk. A leader sends like that
 * anyway, but after a broken stream it sends again, and the engine would acknowledge at once what it only has in memory. The engine's
 * own remedy takes two more threads for each message. Any thread that may block.
 */
final class Appends {
    private final Taker engine;
    private final Duration patience;
    private final Semaphore turn = new Semaphore(1, true);

    /** Why the log was not written; what it has in memory since then is never acknowledged. */
    private volatile @Nullable Throwable failed;

    /** The engine. */
    @FunctionalInterface
    interface Taker {
        CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request)
                throws IOException;
    }

    /** {@code patience} is how long a message waits for the one before it. */
    Appends(Taker engine, Duration patience) {
        this.engine = engine;
        this.patience = patience;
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

    /** Whether the engine has to be started again before it takes entries. */
    boolean hasFailed() {
        return failed != null;
    }

    private void awaitTurn() throws IOException {
        try {
            if (!turn.tryAcquire(patience.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new IOException("earlier entries are not on disk after " + patience.toMillis() + " ms");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("raft stops");
        }
    }
}
