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
package org.pinion.cluster.placement;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;

/** What a peer reports about its copy of a pin. */
enum ReplicaState {
    /** The peer reports {@code pinned}. */
    COMPLETE,
    /** The pin is queued or in its first attempt; the peer may have all blocks already. */
    FETCHING,
    /** The pin is queued or being retried after a failure. */
    RETRYING,
    /** The pin failed or keeps failing, or the copy is lost or damaged. */
    FAILED,
    /** The peer is unreachable, or its pin set is behind: it may or may not have a copy. */
    UNKNOWN;

    /** Trackers retry forever, but a drain must not wait forever. */
    private static final int MAX_ATTEMPTS = 3;

    /** Derives the state from the status that a peer reports for a pin. */
    static ReplicaState of(Pin pin, @Nullable PinInfo info) {
        if (info == null || isOlder(info.created(), pin.timestamp())) {
            return UNKNOWN;
        }
        return switch (info.status().status()) {
            case PINNED -> COMPLETE;
            case PIN_QUEUED, PINNING -> ofAttempt(info.status().attemptCount());
            case PIN_ERROR, UNEXPECTEDLY_UNPINNED -> FAILED;
            default -> UNKNOWN;
        };
    }

    private static ReplicaState ofAttempt(int attempt) {
        if (attempt > MAX_ATTEMPTS) {
            return FAILED;
        }
        return attempt > 1 ? RETRYING : FETCHING;
    }

    /** An older version of the pin may have been direct where this one is recursive. RPC carries whole seconds only. */
    private static boolean isOlder(@Nullable Instant reported, @Nullable Instant expected) {
        return reported != null
                && expected != null
                && reported.getEpochSecond() > 0
                && reported.getEpochSecond() < expected.getEpochSecond();
    }
}
