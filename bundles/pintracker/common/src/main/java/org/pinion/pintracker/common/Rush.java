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
package org.pinion.pintracker.common;

import java.time.Duration;
import java.util.function.DoubleSupplier;

/**
 * Whether changes of the pin set follow each other closely while the processors are busy. Clients wait for their
 * acknowledgements then, and to pin costs several times as much as to acknowledge: so few pins begin, until the rush is over or
 * one has waited for long.
 *
 * <p>Decides and does nothing; {@code now} is a monotonic time in nanoseconds. Of the
 * tracker's lane.
 */
final class Rush {
    /** In a rush changes are taken up once in this time. */
    static final Duration STEP = Duration.ofMillis(50);

    /** A pin that has waited for so long lets nobody go first. */
    static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

    /** Changes a second above which there is a rush. */
    static final int CALM_RATE = 50;

    /** So many changes beyond that rate are none yet. */
    static final int FEW = 50;

    /** In a rush one pin begins in this time: alone, with every thread to wake, it costs as much as thirty acknowledgements. */
    private static final long BEGIN_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long SILENCE_NANOS = 2 * STEP.toNanos();

    /**
     * Share of all processors that is in use, from which on pinning would want more than the rest. One client that waits for a
     * quick disk keeps about a third of two busy.
     */
    private static final double BUSY = 1.0 / 4;

    /** The system counts in hundredths of a second. */
    private static final long LOAD_NANOS = Duration.ofMillis(500).toNanos();

    private final DoubleSupplier load;

    /** Changes beyond the calm rate, up to {@link #FEW}. */
    private double excess;

    private boolean on;
    private long lastChange;
    private long lastBegin;
    private long lastLook;
    private boolean busy;

    /**
     * There is none yet.
     *
     * @param load see {@link org.pinion.spi.exec.Executors#processorLoad}; asked only while changes follow each other closely
     */
    Rush(DoubleSupplier load, long now) {
        this.load = load;
        lastLook = now - 2 * LOAD_NANOS;
        lastChange = now;
        lastBegin = now;
    }

    /** The pin set changed. */
    void changed(long now) {
        double left = Math.max(0, excess - (now - lastChange) / 1e9 * CALM_RATE);
        excess = Math.min(FEW, left + 1);
        on = excess >= FEW || (on && left > 0);
        lastChange = now;
    }

    boolean isOn(long now) {
        return on && now - lastChange < SILENCE_NANOS && isBusy(now);
    }

    /**
     * Whether a pin begins now; if not, ask again after a {@link #STEP}.
     *
     * @param longestWait of all pins that wait
     */
    boolean admits(Duration longestWait, long now) {
        if (isOn(now) && now - lastBegin < BEGIN_NANOS && longestWait.compareTo(LONGEST_WAIT) < 0) {
            return false;
        }
        lastBegin = now;
        return true;
    }

    private boolean isBusy(long now) {
        long since = now - lastLook;
        if (since >= LOAD_NANOS) {
            lastLook = now;
            // the first look of a rush tells of the calm before it
            busy = load.getAsDouble() >= (since >= 2 * LOAD_NANOS ? 0 : BUSY);
        }
        return busy;
    }
}
