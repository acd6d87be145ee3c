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

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.table.Commit;

/**
 * The ledger of all claims. Any thread; methods block, and fail with {@code UNAVAILABLE} for a kind whose bundle is not running.
 *
 * @see ClaimKind
 */
public interface Claims {
    /** The end of a claim is kept for the retention of the trash, and for this long at least. Under Raft, the rows of a kind with {@link UndoRules} have no such minimum. */
    Duration MIN_RETENTION = Duration.ofDays(30);

    /**
     * Adds the beginning of a claim to a commit, for a kind without {@link ClaimKind#records}. The caller commits, and then calls {@link
     * org.pinion.spi.owner.PinOwners#claim}. Putting a live claim again changes it. Its key is ignored, and its terms are kept as those of a pin are. Its bytes count against its user's quota.
     */
    void put(Commit commit, Claim claim);

    /**
     * Ends claims in as few commits as possible, and has their pins adjusted. Those that have ended are left alone.
     *
     * @param claims of any kinds; they end in this order
     */
    void end(List<Claim> claims, ClaimEnd.Reason reason, RecordCommit.Durability durability);

    /** As {@link ClaimRecords#find}. */
    Optional<Claim> find(Cid cid, OwnerId id);

    /** As {@link ClaimRecords#live}, for one kind, or for all kinds in turn if that is null. */
    Cursor<Claim> live(@Nullable String kind, ClaimSelector selector);

    /** The ended claims of a kind that a selector matches, without internal ones: by label and user, and the one that began last first. */
    Cursor<Claim> ended(String kind, ClaimSelector selector);

    /** The ended internal claims of a kind that have a label, the oldest first. */
    Cursor<Claim> endedInternal(String kind, String label);

    /** Whether {@code trash empty} has given up an ended claim. */
    boolean isErased(Claim ended);

    /** Has pins reviewed until they agree with their owners, also after a restart. It is for a change of terms that is in no record of a claim. */
    void review(String kind, List<Cid> pins);

    /** As {@link ClaimKind#handOver}, for all kinds. */
    List<String> handOver(String from, String to);
}
