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
package org.pinion.pintracker.common.intake;

import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * Limits how many pins start per second during a burst of changes to the pin set. Pinning costs several times as much CPU as
 * acknowledging, so clients get their acknowledgements sooner, and their pins complete later. The limit is the setting
 * {@code pin_throttle_rate}; at 0 nothing is throttled.
 *
 * <p>Has no effects of its own; {@code now} is a monotonic time in nanoseconds. Owned by the tracker's lane.
 */
public final class PinThrottle {
    /** While the throttle is active, the tracker starts pins at this interval. */
    public static final Duration INTERVAL = Duration.ofMillis(50);

    /** The throttle lets all pins start while one has waited this long. */
    public static final Duration MAX_DELAY = Duration.ofMinutes(1);

    /** Changes per second above which a burst begins. */
    public static final int BURST_RATE = 50;

    /** Changes beyond that rate that are allowed before throttling starts. */
    public static final int BURST_ALLOWANCE = 50;

    /** A burst ends this long after its last change. */
    private static final long QUIET_NANOS = 2 * INTERVAL.toNanos();

    private final IntSupplier pinsPerSecond;

    /** A leaky bucket of changes that drains at {@link #BURST_RATE}. */
    private double excess;

    private boolean inBurst;
    private long lastChange;

    /** A token bucket of pins that may start. */
    private double tokens;

    private long lastRefill;

    /** {@code pinsPerSecond} is read for each decision, so a changed setting applies at once. */
    public PinThrottle(IntSupplier pinsPerSecond, long now) {
        this.pinsPerSecond = pinsPerSecond;
        lastChange = now;
        lastRefill = now;
    }

    /** Counts a change of the pin set. */
    public void changed(long now) {
        double left = Math.max(0, excess - (now - lastChange) / 1e9 * BURST_RATE);
        excess = Math.min(BURST_ALLOWANCE, left + 1);
        inBurst = excess >= BURST_ALLOWANCE || (inBurst && left > 0);
        lastChange = now;
    }

    /** Whether a burst is under way, with or without a limit. */
    public boolean isBurst(long now) {
        return inBurst && now - lastChange < QUIET_NANOS;
    }

    public boolean isActive(long now) {
        return isBurst(now) && pinsPerSecond.getAsInt() > 0;
    }

    /**
     * Returns whether a pin may start now, and counts it if so. After a refusal, ask again an {@link #INTERVAL} later.
     *
     * @param longestWait of all queued pins
     */
    public boolean tryAcquire(Duration longestWait, long now) {
        if (!isActive(now) || longestWait.compareTo(MAX_DELAY) >= 0) {
            return true;
        }
        int rate = pinsPerSecond.getAsInt();
        double capacity = 1 + rate * (QUIET_NANOS / 1e9);
        tokens = Math.min(capacity, tokens + (now - lastRefill) / 1e9 * rate);
        lastRefill = now;
        if (tokens < 1) {
            return false;
        }
        tokens--;
        return true;
    }
}
