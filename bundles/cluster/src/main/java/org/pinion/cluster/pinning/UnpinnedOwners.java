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
package org.pinion.cluster.pinning;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.owners.OwnerSources;
import org.pinion.cluster.owners.Ownership;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.toolkit.internal.RemovedSharedPins;

/**
 * Ends the owners of removed pins, because a peer of IPFS Cluster unpins as an operator but ends no owner. Raft has no such members, so
 * there the records decide alone. Any thread that may block.
 *
 * @spec bundles/cluster/pin-owners.md "Peers of IPFS Cluster"
 */
final class UnpinnedOwners {
    /** Offsets of clocks are estimated from pings, and err towards too little. */
    private static final Duration CLOCK_ERROR = Duration.ofMinutes(1);

    /** After this time without another member's clock, a removal counts as an expiry, because its content has no pin meanwhile. */
    private static final Duration MAX_CLOCK_WAIT = Duration.ofMinutes(5);

    private final Executors executors;
    private final Part<Quorum> quorum;
    private final Part<Datastore> store;
    private final Part<PinCodec> codec;
    private final OwnerSources sources;
    private final OwnerReconciler reconciler;

    UnpinnedOwners(LocalPeer peer, OwnerSources sources, OwnerReconciler reconciler) {
        executors = peer.executors();
        quorum = peer.part(Quorum.class);
        store = peer.part(Datastore.class);
        codec = peer.part(PinCodec.class);
        this.sources = sources;
        this.reconciler = reconciler;
    }

    /** See {@link RemovedSharedPins}. */
    Optional<Pin> removedPin(Cid cid) {
        return RemovedSharedPins.get(store.get(), codec.get(), cid);
    }

    /**
     * Ends the owners that a removal has ended. An owner that needs its pin back does not wait, and the undecided ones then stay too.
     *
     * @param age for how long this peer has been reviewing the removal
     * @param notified whether the consensus has reported the removal for this review. Otherwise it is old, and may have been undone
     * @return false if all owners are still undecided, so that the pin must not be written again yet
     */
    boolean end(Ownership ownership, Pin removed, Duration age, boolean notified) {
        UnpinHolds.Hold hold = UnpinHolds.of(store.get(), removed.cid());
        if (quorum.now() != null || hold == UnpinHolds.Hold.KEPT) {
            return true;
        }
        List<OwnerId> listed = OwnerMarks.of(removed).listed();
        List<PinOwner> covered = ownership.owners().stream()
                .filter(owner -> owner.protection().isEmpty() && isCovered(owner.id(), listed))
                .toList();

        // A Go peer expires pins by its own clock. That looks like an unpin, but must not end a longer claim.
        Instant expiry = removed.options().expireAt();
        Optional<Instant> latest = reconciler
                .latestTime()
                .map(now -> now.minus(notified ? age : Duration.ZERO).plus(CLOCK_ERROR));
        List<PinOwner> ended = expiry == null || latest.filter(expiry::isAfter).isPresent()
                ? covered
                : covered.stream().filter(owner -> !outlasts(owner, expiry)).toList();
        boolean awaitsClocks = ended.size() < covered.size()
                && latest.isEmpty()
                && age.compareTo(MAX_CLOCK_WAIT) < 0
                && !removed.isExpired(executors.clock().instant());

        boolean isFinal = hold == UnpinHolds.Hold.NONE && (notified || reconciler.mayRemove());
        if (isFinal) {
            sources.end(removed.cid(), ended.stream().map(PinOwner::id).toList());
        }
        int owners = ownership.owners().size();
        return awaitsClocks ? covered.size() < owners : isFinal || ended.size() < owners;
    }

    private static boolean outlasts(PinOwner owner, Instant time) {
        Instant end = owner.terms().expireAt();
        return end == null || end.getEpochSecond() > time.getEpochSecond();
    }

    /** Whether a pin was written for an owner: it lists it, or its list is full of higher IDs. */
    private static boolean isCovered(OwnerId owner, List<OwnerId> listed) {
        return listed.contains(owner)
                || listed.stream()
                                .filter(other -> other.kind().equals(owner.kind())
                                        && other.id().compareTo(owner.id()) > 0)
                                .count()
                        >= OwnerMarks.MAX_LISTED;
    }
}
