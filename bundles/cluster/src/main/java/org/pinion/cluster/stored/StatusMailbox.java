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
package org.pinion.cluster.stored;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.spi.stored.StorageWatch;

/** Hands the statuses of a watch to its caller. Its timeouts do not depend on the lane, which a hung disk can block. Thread-safe. */
final class StatusMailbox implements StorageWatch {
    private static final Duration FIRST_STATUS = Duration.ofSeconds(15);

    private final Cid cid;
    private final Runnable onClose;
    private StorageStatus latest = new StorageStatus(0, 1, List.of(), List.of());
    private boolean settled;
    private @Nullable StorageStatus returned;
    private CompletableFuture<Void> wakeUp = new CompletableFuture<>();
    private boolean closed;

    StatusMailbox(Cid cid, Runnable onClose) {
        this.cid = cid;
        this.onClose = onClose;
    }

    /** A status is settled unless a holder is being asked for the first time. Only a settled one wakes the caller. */
    void put(StorageStatus status, boolean isSettled) {
        CompletableFuture<Void> waiting;
        synchronized (this) {
            latest = status;
            settled = isSettled;
            if (!hasNews()) {
                return;
            }
            waiting = wakeUp;
        }
        waiting.complete(null);
    }

    private synchronized boolean hasNews() {
        return settled && !latest.equals(returned);
    }

    @Override
    public synchronized CompletionStage<StorageStatus> next(Duration maxWait) {
        return within(returned == null ? FIRST_STATUS : maxWait);
    }

    /** As {@link #next}, but the limit applies to the first call too. */
    synchronized CompletionStage<StorageStatus> within(Duration maxWait) {
        wakeUp = closed || hasNews()
                ? CompletableFuture.completedFuture(null)
                : ThreadClock.current().completeOnTimeout(new CompletableFuture<Void>(), maxWait);
        return wakeUp.thenApply(woken -> take());
    }

    private synchronized StorageStatus take() {
        if (closed) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the wait for " + cid
                            + " was cancelled, or this peer is stopping; the pin stays, so wait for it again");
        }
        returned = latest;
        return latest;
    }

    @Override
    public void close() {
        CompletableFuture<Void> waiting;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            waiting = wakeUp;
        }
        onClose.run();
        waiting.complete(null);
    }
}
