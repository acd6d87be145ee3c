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
package org.pinion.maintenance.repair.drain;

import java.time.Duration;
import org.pinion.maintenance.repair.peers.Departure;

/**
 * How far the controller is with a leaving peer.
 *
 * @param id the {@link Departure#id} that the report is about
 * @param safe whether no pin depends on the peer
 * @param counted false until the pins of the peer have been counted
 * @param total what the peer held at most during this drain
 * @param left what still depends on it
 * @param secondsLeft an estimate; negative if there is none
 * @param underReplicated pins with too few complete copies, of which the peer has none either
 * @param blocked pins that need the peer's copy and that no other peer is fetching
 * @param example one of those; empty if there is none, or if a stopped trash counts as one
 * @param stalledSeconds for how long pins have been blocked and nothing else has moved
 */
public record DrainReport(
        long id,
        boolean safe,
        boolean counted,
        Amount total,
        Amount left,
        long secondsLeft,
        long underReplicated,
        long blocked,
        String example,
        long stalledSeconds) {

    /** Long enough for a write to reach its targets, and for a failed target to be replaced. */
    public static final Duration STALLED = Duration.ofSeconds(20);

    /**
     * Some pins.
     *
     * @param pins their number
     * @param bytes the sum of their known sizes
     */
    public record Amount(long pins, long bytes) {
        public static final Amount NONE = new Amount(0, 0);

        /** This amount with more pins, or with negative numbers fewer; never below nothing. */
        public Amount plus(long morePins, long moreBytes) {
            return new Amount(Math.max(0, pins + morePins), Math.max(0, bytes + moreBytes));
        }
    }

    /** Whether the drain does not go on without the operator. */
    public boolean isStalled() {
        return blocked > 0 && stalledSeconds >= STALLED.toSeconds();
    }
}
