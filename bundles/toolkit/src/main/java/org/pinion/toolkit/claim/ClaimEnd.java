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
package org.pinion.toolkit.claim;

import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** When and why a {@link Claim} ended. The time is that of the peer which ended it. */
public record ClaimEnd(Instant time, Reason reason) {
    /** Why a claim ended. The names are stored. */
    public enum Reason {
        /** Its user has deleted or unpinned it. */
        DELETED,
        /** A newer claim of its label has taken its place. */
        REPLACED,
        /** Somebody else has removed it, such as an operator. */
        REMOVED,
        /** Its time was over. */
        EXPIRED,
        /** A rule of its user has expired it, such as a lifecycle rule of a bucket. */
        EXPIRED_BY_RULE,
        /** Its write has failed or was refused. */
        FAILED,
        /** Its record does not say why. */
        UNKNOWN;

        /** The reason with a stored name; {@link #UNKNOWN} if there is none. */
        public static Reason named(@Nullable String name) {
            return Stream.of(values())
                    .filter(known -> known.name().equals(name))
                    .findFirst()
                    .orElse(UNKNOWN);
        }

        /** Whether the claim's own user may undo such an end. The others need the role manage. */
        public boolean isUsersOwn() {
            return this == DELETED || this == REPLACED || this == EXPIRED_BY_RULE;
        }
    }
}
