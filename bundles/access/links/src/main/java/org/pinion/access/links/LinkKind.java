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
package org.pinion.access.links;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.claim.ClaimSummary;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.claim.UndoRules;

/** The rules for the claims of links. A link that has ended never returns, because anybody may have a copy of it. */
record LinkKind(Part<Claims> claims, UsageSource usage) implements ClaimKind, UndoRules {

    private static final Traits TRAITS = new Traits(OwnerMarks.LINK, true, false, false);

    @Override
    public Traits traits() {
        return TRAITS;
    }

    @Override
    public Optional<UndoRules> undo() {
        return Optional.of(this);
    }

    /** The claims have no bytes of their own; see {@link LinkUsage}. */
    @Override
    public Optional<List<ClaimSummary>> summarize(String user) {
        int count = claims.get()
                .live(OwnerMarks.LINK, ClaimSelector.allOf(user))
                .take(LinkLimits.MAX_ROWS)
                .size();
        return Optional.of(count == 0 ? List.of() : List.of(new ClaimSummary("", count, usage.bytesOf(user))));
    }

    @Override
    public Standing standing(Claim ended) {
        return Standing.OBSOLETE;
    }

    @Override
    public String restore(Claim claim, Restore how) {
        throw new ClusterException(
                ErrorCode.BAD_REQUEST, "a link that has ended does not return; make a new one with \"share\"");
    }

    /** A restored pin needs nobody in the place of its links. */
    @Override
    public boolean revive(Claim ended, @Nullable Instant now) {
        return true;
    }
}
