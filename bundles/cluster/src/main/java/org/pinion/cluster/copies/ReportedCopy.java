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
package org.pinion.cluster.copies;

import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.TrackerStatus;

/** What a peer has of a pin that it should hold. */
public enum ReportedCopy {
    /** The pin has failed or is lost there, or the peer does not report it. */
    MISSING,
    /** It is queued or being fetched, and no attempt has failed yet. */
    IN_PROGRESS,
    /** It is pinned. */
    COMPLETE,
    /** The peer does not trust this one, and refuses to report. */
    UNVERIFIED;

    static ReportedCopy of(PeerPinStatus row) {
        if (row.status() == TrackerStatus.PINNED) {
            return COMPLETE;
        }
        boolean firstAttempt = (row.status() == TrackerStatus.PIN_QUEUED && row.attemptCount() == 0)
                || (row.status() == TrackerStatus.PINNING && row.attemptCount() <= 1);
        return firstAttempt ? IN_PROGRESS : MISSING;
    }
}
