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
package org.pinion.maintenance.trash;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.internal.ContentWait;
import org.pinion.toolkit.internal.TrashEntry;

/** Finds the content of claims: in the pin set if somebody still keeps it, and otherwise in the trash. For one thread at a time; blocks. */
record ClaimCopies(TrashScope scope, PinState state) {
    /** For so long after a claim has ended, its pin may be on its way from the pin set into the trash. */
    private static final Duration IN_TRANSIT = Duration.ofMinutes(1);

    private static final Duration TRANSIT_PAUSE = Duration.ofSeconds(2);

    /**
     * The content of a claim.
     *
     * @param own the claim as a pin with its own terms
     * @param removed the entry of its CID in the trash, if there is one
     */
    record Found(Claim claim, TrashedPin own, @Nullable TrashedPin removed) {
        boolean isAvailable() {
            return claim.type() == Claim.Type.EMPTY
                    || own.pin().type() == PinType.META
                    || !own.holders().isEmpty();
        }
    }

    /** The content of each claim, in their order. */
    List<Found> find(List<Claim> claims) {
        // The pin set comes first, because a pin that is released in between moves from there to the trash.
        Map<Cid, Pin> pinned = new HashMap<>();
        claims.forEach(claim -> state.get(claim.cid()).ifPresent(pin -> pinned.put(claim.cid(), pin)));
        Map<Cid, TrashedPin> trashed = scope.cluster()
                .lookup(claims.stream()
                        .filter(claim -> claim.type() != Claim.Type.EMPTY
                                && (!pinned.containsKey(claim.cid()) || TrashEntry.isDirect(pinned.get(claim.cid()))))
                        .map(Claim::cid)
                        .distinct()
                        .toList());
        // The trash lists a CID that is pinned directly only if it has more of the content.
        pinned.keySet().removeAll(trashed.keySet());
        return claims.stream()
                .map(claim -> found(claim, pinned.get(claim.cid()), trashed.get(claim.cid())))
                .toList();
    }

    /** As {@link #find}, but it looks again if a write may have no pin yet, or a holder may not have heard of an unpin. */
    List<Found> findSettled(List<Claim> claims) {
        List<Found> found = ContentWait.forNewClaims(
                scope.cluster().clock(),
                () -> find(claims),
                all -> all.stream().filter(one -> !one.isAvailable()).map(Found::claim));
        long recent = scope.nowMillis() - IN_TRANSIT.toMillis();
        if (found.stream()
                .noneMatch(one -> !one.isAvailable() && one.removed != null && one.removed.unpinnedMillis() > recent)) {
            return found;
        }
        awaitTransit();
        return find(claims);
    }

    /** Gives an unpin time to reach the other peers. */
    static void awaitTransit() {
        Waits.pause(TRANSIT_PAUSE, new CompletableFuture<>());
    }

    private Found found(Claim claim, @Nullable Pin pinned, @Nullable TrashedPin trashed) {
        Pin own = Pin.of(
                claim.cid(),
                claim.owner().terms().toBuilder().name(claim.label()).build());
        Pin shared = pinned == null && trashed != null ? trashed.pin() : pinned;
        List<PeerId> holders = pinned != null ? holdersOf(pinned) : trashed != null ? trashed.holders() : List.of();
        if (shared != null && shared.type() == PinType.META) {
            own = shared.withOptions(own.options());
        } else if (shared != null && shared.maxDepth() == 0 && own.maxDepth() != 0) {
            holders = List.of();
        }
        long ended = claim.isLive() ? scope.nowMillis() : claim.endedAt().toEpochMilli();
        long bytes = claim.bytes() < 0 && trashed != null ? trashed.bytes() : claim.bytes();
        return new Found(claim, new TrashedPin(own, ended, ended + scope.retentionMillis(), bytes, holders), trashed);
    }

    /** The responding peers to which a pin of other owners is allocated. */
    private List<PeerId> holdersOf(Pin pinned) {
        ClusterTrash cluster = scope.cluster();
        return cluster.members().stream()
                .filter(peer -> pinned.type() != PinType.META
                        && !pinned.isRemote(peer)
                        && cluster.error(peer).isEmpty())
                .toList();
    }
}
