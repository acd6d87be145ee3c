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

import java.util.List;
import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerSource;

/**
 * Registered as a service, it supplies the rules for one kind of claim. The ledger then registers the kind's {@link OwnerSource}, so the feature
 * must not. While either bundle is stopped, the claims keep their pins. Any thread; the methods that return constants never block.
 */
public interface ClaimKind {
    /** Constant. */
    Traits traits();

    /** Constant. The table to which the feature writes its claims. If there is none, the ledger opens one for {@link Claims#put}. */
    default Optional<ClaimTable> table() {
        return Optional.empty();
    }

    /** A stored claim with what follows from the feature's other records, such as the terms of its bucket. */
    default Claim present(ClaimRow row) {
        return row.claim();
    }

    /** As {@link Claims#live}, for a kind whose places or indexes lead to a label. Empty if the ledger has to read all its rows. */
    default Optional<Cursor<Claim>> live(ClaimSelector selector) {
        return Optional.empty();
    }

    /** The live claims with a CID that {@link #opens} may accept. Empty if the ledger has to read all that the pin lists. */
    default Optional<Cursor<Claim>> live(Cid cid, Caller caller) {
        return Optional.empty();
    }

    /** Whether a live or an ended claim lets a caller below the role manage read its content in a cluster that is not public. */
    default boolean opens(Claim claim, Caller caller) {
        return !claim.user().isEmpty() && claim.user().equals(caller.user());
    }

    /** Constant. Present if the claims are in no {@link ClaimTable}, because they follow from a history of the feature's own. */
    default Optional<ClaimRecords> records() {
        return Optional.empty();
    }

    /** Constant. Empty if ended claims are neither listed nor restored. */
    default Optional<UndoRules> undo() {
        return Optional.empty();
    }

    /** Constant. Empty if an import writes its saved records unchecked. A kind with such rules also needs {@link #undo}. */
    default Optional<BackupRules> backup() {
        return Optional.empty();
    }

    /** Constant. False if no backup restores its records, so that the operator takes the place of a saved claim that has none. */
    default boolean isRestoredFromBackups() {
        return true;
    }

    /** As {@link OwnerSource#edit}. */
    default boolean edit(Cid cid, String id, PinOptions terms) {
        return false;
    }

    /**
     * Sums up the live claims of a user, for a kind that has counters or groups of its own, such as buckets.
     *
     * @return empty if the caller has to sum up {@link Claims#live} instead
     */
    default Optional<List<ClaimSummary>> summarize(String user) {
        return Optional.empty();
    }

    /**
     * Gives the live claims of a user to another one. It releases no content, and is safe to repeat.
     *
     * @return a sentence for each claim or group of claims that stays with the first user, with the reason
     */
    default List<String> handOver(String from, String to) {
        return List.of();
    }

    /**
     * How the ledger treats a kind.
     *
     * @param name the {@link OwnerSource#kind}
     * @param endsWithPin as {@link OwnerSource#endsWithPin}
     * @param hasCurrent whether a label stands for one claim at a time, namely the live one that began last. Only then can it be put back
     *     as it was at a time
     * @param isPin whether users know these claims as pins. The trash then shows a removed pin in their place, and users restore them only
     *     with the setting {@code access.selfservice.restore}
     */
    record Traits(String name, boolean endsWithPin, boolean hasCurrent, boolean isPin) {}
}
