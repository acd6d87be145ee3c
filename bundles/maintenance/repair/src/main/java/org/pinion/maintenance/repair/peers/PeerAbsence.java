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
package org.pinion.maintenance.repair.peers;

import java.time.Duration;

/**
 * How long one peer has been without a usable copy of its pins, by the monotonic clock. Time offline adds to its downtime and
 * time online reduces it, so a flapping peer that is mostly offline reaches the grace period too. Not thread-safe.
 */
final class PeerAbsence {
    /** A peer that has gone offline this often, each time soon after the last, gets no copies from moves. */
    private static final int FLAPS = 3;

    private static final Duration FLAP_WINDOW = Duration.ofMinutes(10);

    private boolean online;
    private boolean seen;
    private long updatedNanos;
    private long leftNanos;
    private long downtimeNanos;
    private int departures;

    PeerAbsence(long nowNanos) {
        updatedNanos = nowNanos;
        leftNanos = nowNanos;
    }

    /**
     * Accounts for the time since the last call.
     *
     * @param limit the downtime that is remembered at most once the peer is online again
     */
    void update(boolean onlineNow, long nowNanos, Duration limit) {
        long elapsed = nowNanos - updatedNanos;
        updatedNanos = nowNanos;
        downtimeNanos = online ? Math.max(0, downtimeNanos - elapsed) : downtimeNanos + elapsed;
        if (onlineNow) {
            downtimeNanos = seen ? Math.min(downtimeNanos, limit.toNanos()) : 0;
        } else if (online) {
            departures = nowNanos - leftNanos < FLAP_WINDOW.toNanos() ? departures + 1 : 1;
            leftNanos = nowNanos;
        }
        online = onlineNow;
        seen |= onlineNow;
    }

    boolean isOnline() {
        return online;
    }

    /** Whether the peer has been online since this peer started. */
    boolean wasSeen() {
        return seen;
    }

    Duration downtime() {
        return Duration.ofNanos(downtimeNanos);
    }

    boolean isFlapping() {
        return departures >= FLAPS && updatedNanos - leftNanos < FLAP_WINDOW.toNanos();
    }
}
