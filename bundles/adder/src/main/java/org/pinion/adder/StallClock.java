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
package org.pinion.adder;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Measures how long one holder keeps an add waiting, and decides when that is too long. For one thread. */
final class StallClock {
    /** The longest wait for a holder that is busy, or that is silent while no other one is ahead. */
    static final Duration MAX_WAIT = Duration.ofMinutes(5);

    /** Three times what a holder waits for its predecessor in the chain, so that it is not dropped in its place. */
    private static final Duration OFFLINE_LIMIT = Duration.ofSeconds(15);

    /** Generous, because the progress of an fsync is not visible. */
    private static final Duration ONLINE_LIMIT = Duration.ofSeconds(60);

    /** A holder beyond the minimum is left behind once it has caused this much, and half, of the add's time. */
    private static final Duration MAX_LAG = Duration.ofSeconds(3);

    private final PeerId peer;
    private final Destinations destinations;
    private final int minCopies;
    private final long beganNanos;
    private long takenBytes;

    /** How long the add has waited since the holder last took anything. */
    private long silentNanos;

    /** The part of that time during which another holder was ahead. */
    private long delayedOthersNanos;

    /** How long the add has waited in all, while the minimum of other holders was ahead. */
    private long lagNanos;

    StallClock(PeerId peer, Destinations destinations, int minCopies) {
        this.peer = peer;
        this.destinations = destinations;
        this.minCopies = minCopies;
        beganNanos = destinations.nanoTime();
    }

    /** Any change of the bytes that the holder has taken is progress. */
    void observe(long taken) {
        if (taken != takenBytes) {
            takenBytes = taken;
            restart();
        }
    }

    void restart() {
        silentNanos = 0;
        delayedOthersNanos = 0;
    }

    void waited(long nanos, long othersAhead) {
        silentNanos += nanos;
        delayedOthersNanos += othersAhead > 0 ? nanos : 0;
        lagNanos += othersAhead >= minCopies ? nanos : 0;
    }

    long lagNanos() {
        return lagNanos;
    }

    boolean isSilentFor(Duration time) {
        return silentNanos > time.toNanos();
    }

    /** Whether the add should go on without this holder, which the minimum does not need. */
    boolean isLagging(long othersAhead) {
        return othersAhead >= minCopies
                && lagNanos > Math.max(MAX_LAG.toNanos(), (destinations.nanoTime() - beganNanos) / 2);
    }

    /** Why the holder counts as dead or hung; null while it does not. */
    @Nullable
    ClusterException stall(long othersAhead) {
        if (othersAhead > 0 && delayedOthersNanos > OFFLINE_LIMIT.toNanos()) {
            Duration limit = destinations.isOffline(peer) ? OFFLINE_LIMIT : ONLINE_LIMIT;
            if (delayedOthersNanos > limit.toNanos()) {
                return timeout("the other peers", limit);
            }
        }
        return isSilentFor(MAX_WAIT) && !destinations.isSelf(peer) ? timeout("the add", MAX_WAIT) : null;
    }

    private static ClusterException timeout(String waiter, Duration limit) {
        return new ClusterException(
                ErrorCode.TIMEOUT,
                "the peer kept " + waiter + " waiting for " + limit.toSeconds()
                        + " s without taking a block or finishing; check its network and disk");
    }
}
