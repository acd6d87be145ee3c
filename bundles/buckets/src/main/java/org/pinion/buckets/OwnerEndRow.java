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
package org.pinion.buckets;

import java.time.Instant;
import java.util.EnumSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.DocumentField;
import org.pinion.toolkit.claim.ClaimEnd;

/**
 * Shows that an owner has ended.
 *
 * @param entry the version that has ended; null if it was never written, and in the end of a part's or a snapshot's owner
 * @param reason the name of a {@link ClaimEnd.Reason}, {@link #HANDED_OVER} or {@link #RETAGGED}; null if the reason is unknown
 */
record OwnerEndRow(
        Instant ended,
        @DocumentField(optional = true) @Nullable ObjectVersion entry,
        @DocumentField(optional = true) @Nullable String reason) {
    /** An equal version in another user's bucket has taken its place. */
    static final String HANDED_OVER = "HANDED_OVER";

    /** A version that differs only in its tags has taken its place. */
    static final String RETAGGED = "RETAGGED";

    static OwnerEndRow of(ClaimEnd end, @Nullable ObjectVersion entry) {
        return new OwnerEndRow(end.time(), entry, end.reason().name());
    }

    /** This end of another version, or of none. */
    OwnerEndRow withEntry(@Nullable ObjectVersion other) {
        return new OwnerEndRow(ended, other, reason);
    }

    /** Whether the object goes on as another version, so that there is nothing to restore. */
    boolean isContinued() {
        return HANDED_OVER.equals(reason) || RETAGGED.equals(reason);
    }

    /** Whether a part has ended without becoming an object. The sweep also ends the parts of a completed upload, as expired. */
    boolean isDiscarded() {
        return EnumSet.of(ClaimEnd.Reason.DELETED, ClaimEnd.Reason.REMOVED, ClaimEnd.Reason.EXPIRED_BY_RULE)
                .contains(toClaimEnd().reason());
    }

    ClaimEnd toClaimEnd() {
        return new ClaimEnd(
                ended,
                Stream.of(ClaimEnd.Reason.values())
                        .filter(known -> known.name().equals(reason))
                        .findFirst()
                        .orElse(isContinued() ? ClaimEnd.Reason.REPLACED : ClaimEnd.Reason.UNKNOWN));
    }
}
