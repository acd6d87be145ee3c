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
package org.pinion.client.pin;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.pinion.common.Waits;
import org.pinion.spi.GlobalPinInfo;

/** The pace and the time limit of a wait that polls statuses. For one thread. */
public final class StatusPolling {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Duration timeout;
    private final long startNanos = System.nanoTime();

    /** Begins a wait. A timeout of zero or less means no limit. */
    public StatusPolling(Duration timeout) {
        this.timeout = timeout;
    }

    /** The time since the wait began. */
    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** The time until the limit, but at most {@code max}; negative once the limit has passed. */
    public Duration left(Duration max) {
        return timeout.compareTo(Duration.ZERO) <= 0 ? max : Collections.min(List.of(max, timeout.minus(elapsed())));
    }

    /** Whether the limit has passed. */
    public boolean isOver() {
        return left(INTERVAL).isNegative();
    }

    /**
     * Sleeps for a second.
     *
     * @throws PinWaitException if the thread is interrupted, which it stays
     */
    public void pause() {
        sleep(INTERVAL);
    }

    /** As {@link #pause}, but only until the wait is a second old. Before that, peers may report the status of an earlier pin. */
    public void settle() {
        sleep(INTERVAL.minus(elapsed()));
    }

    private static void sleep(Duration time) {
        if (!Waits.pause(time)) {
            throw new PinWaitException("interrupted", false);
        }
    }

    /**
     * Whether the wait ends successfully with this status.
     *
     * @throws PinWaitException if a peer has an error, or the limit has passed
     */
    public boolean hasReached(GlobalPinInfo info, AwaitedStatus wanted) {
        String failure = AwaitedStatus.failure(info);
        if (!failure.isEmpty()) {
            throw new PinWaitException(failure, false);
        }
        boolean reached = wanted.isReached(info);
        if (!reached && isOver()) {
            String peers = info.peers().entrySet().stream()
                    .filter(peer -> peer.getValue().status() != wanted.target())
                    .map(peer -> (peer.getValue().peername().isEmpty()
                                    ? peer.getKey().toString()
                                    : peer.getValue().peername())
                            + " (" + peer.getValue().status().text() + ")")
                    .collect(Collectors.joining(", "));
            throw new PinWaitException(info.cid() + " is not " + wanted.target().text() + " at " + peers, true);
        }
        return reached;
    }
}
