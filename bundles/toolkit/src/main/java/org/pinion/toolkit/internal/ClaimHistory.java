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
package org.pinion.toolkit.internal;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.claim.UndoRules;

/**
 * The ended claims in the ledger, for the trash. It knows nothing of their content, and authorizes nobody. Any thread; methods and cursors block.
 * Cursors hold no snapshot, so claims can be restored while one is read.
 */
public interface ClaimHistory {
    /** The kinds whose claims can be restored, by name. Never blocks. */
    Map<String, ClaimKind.Traits> kinds();

    /**
     * The ended claims, the latest end first. Of equal ones it has only the latest.
     *
     * @param isForErasing whether it has the erased and obsolete ones too, except for pins. An erasure can then be repeated
     */
    Cursor<Claim> ended(Selection selection, boolean isForErasing);

    /** What undoes deletions: each label without a current claim gets what it had last. */
    Cursor<Step> undo(Selection selection);

    /** What brings one ended claim back; empty if it is not selected. One that was overwritten replaces what its label has now. */
    Optional<Step> undo(Selection selection, OwnerId id);

    /** One claim, live or ended, of each kind and user that has one with a selected label. It ignores the rest of the selection. */
    List<Claim> samples(Selection selection);

    /** What puts the selected labels back as they were at a time. It ignores the rest of the selection, and kinds without a current claim. */
    Cursor<Step> asOf(Selection selection, Instant time);

    /**
     * Takes a step, and returns what differs from before; usually nothing.
     *
     * @throws org.pinion.spi.ClusterException with the reason why it was not taken
     */
    String apply(Step step, UndoRules.Restore how);

    /** Gives up the selected claims, and passes each on with what else holds its bytes. Those that were erased before are passed on too. */
    void erase(Selection selection, BiConsumer<Claim, UndoRules.Remains> erased);

    /** Gives up all claims that have ended. */
    void eraseAll();

    /**
     * Selects ended claims. The times are those of their ends, in milliseconds since 1970, and are included.
     *
     * @param kinds names among {@link ClaimHistory#kinds}
     * @param cid null for any
     * @param text a part of the label; empty for any
     */
    record Selection(
            Set<String> kinds,
            ClaimSelector labels,
            @Nullable Cid cid,
            long sinceMillis,
            long untilMillis,
            String text) {
        /** Copies the set. */
        public Selection {
            kinds = Set.copyOf(kinds);
        }

        /** This selection with other kinds. */
        public Selection withKinds(Set<String> others) {
            return new Selection(others, labels, cid, sinceMillis, untilMillis, text);
        }

        /** This selection with another label, or another prefix of labels. */
        public Selection withLabel(String label, boolean isPrefix) {
            return new Selection(
                    kinds, new ClaimSelector(labels.user(), label, isPrefix), cid, sinceMillis, untilMillis, text);
        }

        /** This selection for one CID. */
        public Selection withCid(Cid only) {
            return new Selection(kinds, labels, only, sinceMillis, untilMillis, text);
        }

        /** This selection without the ends before a time. */
        public Selection notBefore(long millis) {
            return new Selection(kinds, labels, cid, Math.max(sinceMillis, millis), untilMillis, text);
        }

        /** Whether it names one label or one CID. */
        public boolean isExact() {
            return cid != null || !labels.isPrefix();
        }
    }

    /** What a restore does with a claim. */
    enum Action {
        /** It brings the claim back, if that displaces nothing. */
        RESTORE,
        /** It makes the claim the current one of its label. */
        REPLACE,
        /** It ends the claim, whose label did not exist yet. */
        RELEASE,
        /** The claim should return, but its label has other content. */
        REFUSE_TAKEN,
        /** The claim should return, but has been erased. */
        REFUSE_ERASED
    }

    /**
     * One change of a restore. Steps for different labels are independent.
     *
     * @param displacedBytes the size of the current claim that it ends; 0 if there is none
     */
    record Step(Action action, Claim claim, long displacedBytes) {
        /** A step that ends no claim. */
        public Step(Action action, Claim claim) {
            this(action, claim, 0);
        }
    }
}
