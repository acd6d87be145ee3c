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
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;

/** How the ended claims of a {@link ClaimKind} return. The ledger selects them, and the trash finds their content. Any thread; blocks. */
public interface UndoRules {
    /** Whether an ended claim can return, by this peer's records. */
    Standing standing(Claim ended);

    /**
     * Brings a claim back under a new ID and with its pin. Repeating it changes nothing. It is called for many labels at once.
     *
     * @param claim an ended claim; with {@link Restore#replaces}, also a live one that is to be the current one of its label again
     * @return what differs from before, such as "it has no expiry now"; usually empty
     * @throws org.pinion.spi.ClusterException with the reason why it cannot return, in a dry run too
     */
    String restore(Claim claim, Restore how);

    /**
     * Brings back the records of an ended claim whose pin is being restored from a backup or from the trash. The cluster writes that pin
     * afterwards. Repeating it changes nothing.
     *
     * @param now a claim that expired before it stays ended; null brings it back without an expiry
     * @return false if it cannot return, in which case the operator becomes an owner in its place
     */
    boolean revive(Claim ended, @Nullable Instant now);

    /**
     * As {@link #revive}, for a claim that the pin lists but that has no record here.
     *
     * @return whether the pin may go on listing it, for example because its records are yet to be restored
     */
    default boolean reviveUnknown(Cid cid, String id, @Nullable Instant now) {
        return true;
    }

    /**
     * Ends the current claim of a label that did not exist at the time to which a restore goes back. It leaves a newer claim alone, and is called
     * only if {@link ClaimKind.Traits#hasCurrent}.
     *
     * @return why the claim stays, for example because its history does not reach back so far; empty if it has ended, or would in a dry run
     */
    default String release(Claim current, Caller caller, boolean isDryRun) {
        return "a restore cannot remove it";
    }

    /** What else of this kind holds the bytes of an ended claim, for erasing them. */
    default Remains remains(Claim ended) {
        return Remains.NONE;
    }

    /** What has become of the place of an ended claim. */
    enum Standing {
        /** It can return without displacing anything. */
        FREE,
        /** Its label has other content now. */
        TAKEN,
        /** It has returned or has an equal successor, or it is of no use any more. It is neither listed nor restored. */
        OBSOLETE
    }

    /**
     * How a claim is restored.
     *
     * @param content the CID and its type, with the peers that have a copy as allocations
     * @param parts the shards and the cluster DAG of sharded content that are not in the pin set
     * @param replaces whether it may end the current claim of its label
     * @param caller who has asked for it, and has been authorized
     * @param isDryRun whether it only checks
     * @param isAdmitted whether the result of the whole restore fits into the quota, so that a claim which is no pin may exceed it until others have ended
     */
    record Restore(
            Pin content, List<Pin> parts, boolean replaces, Caller caller, boolean isDryRun, boolean isAdmitted) {
        /** Copies the list. */
        public Restore {
            parts = List.copyOf(parts);
        }
    }

    /**
     * What holds the bytes of an ended claim besides its own pin.
     *
     * @param parts released pins that exist only for it, such as the parts of its upload
     * @param keepers names what is live and may have the bytes, such as "the snapshot of the bucket photos"
     */
    record Remains(List<Cid> parts, List<String> keepers) {
        /** Nothing else has the bytes. */
        public static final Remains NONE = new Remains(List.of(), List.of());

        /** Copies the lists. */
        public Remains {
            parts = List.copyOf(parts);
            keepers = List.copyOf(keepers);
        }
    }
}
