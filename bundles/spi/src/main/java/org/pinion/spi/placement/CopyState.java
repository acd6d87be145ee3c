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
package org.pinion.spi.placement;

import org.pinion.spi.TrackerStatus;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.pintracker.PinErrors;

/** What a peer reports about its copy of a pin. */
public enum CopyState {
    /** The peer reports {@code pinned}. */
    COMPLETE,
    /** The pin waits for its first attempt; the peer may have all blocks already. */
    QUEUED,
    /** The pin is in its first attempt; the peer may have all blocks already. */
    FETCHING,
    /** The pin is queued or being fetched again after a failure. */
    RETRYING,
    /** The last attempt failed, or the copy is lost or damaged. */
    FAILED,
    /** More than {@value #MAX_ATTEMPTS} attempts have failed, for a reason that another peer may not share. */
    KEEPS_FAILING,
    /** The copy does not fit on the peer. */
    NO_SPACE,
    /** The peer is unreachable, its pin set is behind, or its disk has failed: it may or may not have a copy. */
    UNKNOWN;

    /** Trackers retry forever, but a move must not wait forever. */
    public static final int MAX_ATTEMPTS = 3;

    /** The state that a tracker's status of a pin implies. */
    public static CopyState of(TrackerStatus status, String error, int attempts) {
        return switch (status) {
            case PINNED -> COMPLETE;
            case PIN_QUEUED -> ofAttempt(attempts, QUEUED);
            case PINNING -> ofAttempt(attempts, FETCHING);
            case PIN_ERROR -> ofError(error, attempts);
            case UNEXPECTEDLY_UNPINNED -> FAILED;
            default -> UNKNOWN;
        };
    }

    private static CopyState ofAttempt(int attempt, CopyState first) {
        if (attempt > MAX_ATTEMPTS) {
            return KEEPS_FAILING;
        }
        return attempt > 1 ? RETRYING : first;
    }

    private static CopyState ofError(String error, int attempts) {
        if (PinErrors.isDiskFull(error)) {
            return NO_SPACE;
        }
        // Blocked content would fail on the next peer too.
        boolean isPeersFault = !PinErrors.isPermanent(error) && !error.contains(Denylist.REFUSAL);
        return attempts > MAX_ATTEMPTS && isPeersFault ? KEEPS_FAILING : FAILED;
    }

    /** Whether the peer is working on the copy. */
    public boolean isInProgress() {
        return this == QUEUED || this == FETCHING || this == RETRYING;
    }

    /** Whether the peer is known to lack the copy and is not about to get it. */
    public boolean isFailed() {
        return this == FAILED || this == KEEPS_FAILING || this == NO_SPACE;
    }

    /** Whether the peer may have a complete copy, or all of its blocks before it has pinned them. */
    public boolean mayHaveContent() {
        return !isFailed() && this != RETRYING;
    }
}
