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
package org.pinion.plugins;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.PinStorage;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.Commits;

/** Gives each revision a claim on its file, until neither an installation nor a rollback needs it. Thread-safe; methods block. */
final class PluginPins implements ClaimKind {
    private static final Traits TRAITS = new Traits("plugin", false, false, false);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int KEPT_OBSOLETE = 8;

    private final PluginStore store;
    private final ClaimTable claims;
    private final Commits commits;
    private final InstantSource clock;
    private final Part<PinOwners> owners;
    private final Part<PinStorage> storage;

    PluginPins(PluginStore store, Parts parts, InstantSource clock) {
        this.store = store;
        this.clock = clock;
        claims = ClaimTable.open(TRAITS.name(), ClaimTable.Order.CID, parts, List.of());
        commits = new Commits(parts);
        owners = parts.of(PinOwners.class);
        storage = parts.of(PinStorage.class);
    }

    @Override
    public Traits traits() {
        return TRAITS;
    }

    @Override
    public Optional<ClaimTable> table() {
        return Optional.of(claims);
    }

    @Override
    public boolean isRestoredFromBackups() {
        return false;
    }

    private static PinOwner owner(PluginRevision revision) {
        return new PinOwner(
                new OwnerId(TRAITS.name(), revision.id()),
                revision.label(),
                PinOptions.builder().name("plugin " + revision.label()).build(),
                "a version of the plugin " + revision.name() + "; \"plugins rm " + revision.name() + "\" removes it");
    }

    /** A removal has no claim, and neither has a revision that has given its file up. */
    private Optional<ClaimRow> claimOf(PluginRevision revision) {
        return Optional.ofNullable(revision.release())
                .filter(any -> !revision.unpinned())
                .map(release -> ClaimRow.of(new Claim(
                        owner(revision),
                        release.cid(),
                        Claim.Type.CONTENT,
                        ClaimTable.keyOf(release.cid(), revision.id()),
                        "",
                        revision.name(),
                        release.version(),
                        -1,
                        Instant.EPOCH,
                        null)));
    }

    /** Writes a new revision together with its claim. */
    PluginRevision add(PluginRevision revision) {
        Commit commit = commits.begin().put(store.rows(), revision.key(), revision);
        claimOf(revision).ifPresent(claim -> claims.put(commit, claim));
        send(commit);
        return revision;
    }

    private static void send(Commit commit) {
        if (commit.size() > 0 && commit.commit(RecordCommit.Durability.LOCAL) == RecordCommit.Outcome.REJECTED) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the plugins are being changed at another peer; try again");
        }
    }

    /** Writes the pin of a stored revision. {@code holders} have its blocks, if any are known. */
    void claim(PluginRevision revision, Cid file, List<PeerId> holders) {
        PinOwner owner = owner(revision);
        Pin content = Pin.of(file, owner.terms()).withAllocations(holders);
        Waits.await(
                owners.get().claim(new PinOwners.Claim(owner.id(), content, List.of(), List.of())),
                TIMEOUT,
                "pinning " + revision.label());
    }

    /** Claims the file again, because the peer that accepted it may have stopped before it could. */
    void awaitStored(PluginRevision revision, Cid file) {
        claim(revision, file, List.of());
        Waits.awaitOrCancel(
                storage.get().whenStored(file, OwnTerms.of(owner(revision).terms()), TIMEOUT),
                TIMEOUT.plusSeconds(10),
                "storing " + revision.label());
    }

    /**
     * Ends the claims of obsolete revisions, and deletes the oldest of those. It also writes the claims of the revisions that an earlier
     * release has stored without one. Only the coordinator calls it, because no other peer may write their rows.
     */
    void settle(PluginHistory history) {
        List<PluginRevision> obsolete = history.obsolete();
        for (PluginRevision revision : history.revisions()) {
            int age = obsolete.contains(revision) ? obsolete.size() - obsolete.indexOf(revision) : 0;
            ClaimRow claim = claimOf(revision).orElse(null);
            Commit commit = commits.begin();
            if (claim != null && age > 0) {
                claims.end(commit, claim, new ClaimEnd(clock.instant(), ClaimEnd.Reason.REPLACED))
                        .put(store.rows(), revision.key(), revision.asUnpinned());
            } else if (claim != null && claims.find(claim.claim().key()).isEmpty()) {
                claims.put(commit, claim);
            }
            send(age > KEPT_OBSOLETE ? commit.delete(store.rows(), revision.key()) : commit);
        }
    }
}
