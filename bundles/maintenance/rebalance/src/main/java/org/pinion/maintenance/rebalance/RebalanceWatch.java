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
package org.pinion.maintenance.rebalance;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.maintenance.rebalance.run.Rebalance;
import org.pinion.maintenance.rebalance.run.Rebalance.State;
import org.pinion.maintenance.rebalance.run.RebalanceService;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.flow.Cursor;

/** Streams the status of a rebalance until it ends, and fails unless it ends as done. Reading blocks. */
final class RebalanceWatch implements Cursor<Rebalance> {
    private static final Duration POLL = Duration.ofMillis(500);

    /** An unchanged status is repeated after this many polls, so that a client that has left is noticed. */
    private static final int POLLS_PER_HEARTBEAT = 40;

    private static final int POLLS_PER_PROGRESS = 4;

    private final RebalanceService service;
    private final CompletableFuture<?> shutdown;
    private final Runnable onClose;
    private Rebalance status;
    private boolean begun;
    private boolean closed;

    RebalanceWatch(RebalanceService service, Rebalance first, CompletableFuture<?> shutdown, Runnable onClose) {
        this.service = service;
        this.status = first;
        this.shutdown = shutdown;
        this.onClose = onClose;
    }

    @Override
    public @Nullable Rebalance next() {
        if (begun) {
            if (!status.state().isActive()) {
                return null;
            }
            status = awaitChange();
        }
        begun = true;
        if (status.state() == State.INCOMPLETE || status.state() == State.STOPPED) {
            throw new HttpStatusException(409, status.text());
        }
        return status;
    }

    private Rebalance awaitChange() {
        for (int polls = 1; ; polls++) {
            pause();
            Rebalance now = service.status();
            if (now.state() == State.IDLE) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the records of the rebalance are unavailable; run `rebalance wait` again");
            }
            if (!now.state().isActive() || polls >= (now.equals(status) ? POLLS_PER_HEARTBEAT : POLLS_PER_PROGRESS)) {
                return now;
            }
        }
    }

    private void pause() {
        if (Waits.pause(POLL, shutdown)) {
            return;
        }
        throw new ClusterException(
                ErrorCode.UNAVAILABLE,
                "the wait was interrupted, but the rebalance goes on; run `rebalance wait` again");
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            onClose.run();
        }
    }
}
