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
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinType;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.internal.ClaimHistory;
import org.pinion.toolkit.internal.LinkedContent;
import org.pinion.toolkit.internal.OwnerLookup;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.text.ReportTexts;

/** One {@code trash empty}. It gives up claims, their pins and their parts, and then asks each peer whether it still keeps them. For one thread; blocks. */
final class TrashErasure {
    private static final int MAX_KEPT = 20;
    /** The CIDs that are collected before the peers are told. */
    private static final int BATCH = 4_096;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Together about five seconds, in which an unpin reaches every peer and a receipt ends. */
    private static final List<Duration> RETRY_PAUSES =
            Stream.of(100, 400, 1_500, 3_000).map(Duration::ofMillis).toList();

    private final TrashScope scope;
    private final TrashedShards shards;
    private final Parts parts;
    private final Map<Cid, String> pending = new LinkedHashMap<>();
    private final Map<PeerId, TrashProtocol.Released> released = new HashMap<>();
    private final Set<String> kept = new LinkedHashSet<>();
    private boolean keepsMore;

    TrashErasure(TrashScope scope, TrashedShards shards, Parts parts) {
        this.scope = scope;
        this.shards = shards;
        this.parts = parts;
    }

    /** Returns what each peer has released. */
    Map<PeerId, TrashProtocol.Released> erase(List<TrashSelection.Target> targets) {
        for (TrashSelection.Target target : targets) {
            target.pins().get().forEach(found -> {
                add(found.pin().cid(), found.pin().cid().toString());
                eraseClaims(scope.claims().withCid(found.pin().cid()));
            });
            Optional.ofNullable(target.claims()).ifPresent(this::eraseClaims);
        }
        flush();
        return released;
    }

    /** Gives up all claims that have ended, the links to them, and the whole trash. Returns what each peer has released. */
    Map<PeerId, TrashProtocol.Released> eraseAll() {
        try {
            Optional.ofNullable(scope.history()).ifPresent(ClaimHistory::eraseAll);
            var unused = unpin(linksTo(null), shards.state(), parts);
        } catch (ClusterException e) {
            // A disk that is too full for those records gets its space back only from the trash.
            if (e.code() == ErrorCode.STORAGE) {
                var unused = scope.cluster().empty(null);
            }
            throw e;
        }
        // A peer that is behind lacks the latest unpins, and would put them into its trash afterwards.
        scope.cluster().latestCids().forEach(cid -> pending.put(cid, cid.toString()));
        released.putAll(scope.cluster().empty(null));
        confirm(TrashProtocol.Keeper::behind);
        return released;
    }

    /** Ends the share links to erased content, and returns the pins that they have kept. */
    private List<Cid> linksTo(@Nullable Set<Cid> roots) {
        LinkedContent links = parts.of(LinkedContent.class).now();
        return links == null ? List.of() : links.erase(roots);
    }

    /** What still has some of the bytes. */
    List<String> kept() {
        return Stream.concat(kept.stream(), Stream.of("and more").filter(any -> keepsMore))
                .toList();
    }

    private void eraseClaims(ClaimHistory.Selection selection) {
        ClaimHistory history = scope.history();
        if (history == null) {
            return;
        }
        history.erase(selection, (claim, remains) -> {
            String label = TrashText.label(claim, scope.isPin(claim));
            if (claim.type() != Claim.Type.EMPTY) {
                add(claim.cid(), label);
            }
            remains.parts().forEach(part -> add(part, "a part of " + label));
            remains.keepers().forEach(keeper -> keep(label + " may be in " + keeper));
        });
    }

    private void add(Cid cid, String label) {
        pending.putIfAbsent(cid, label);
        if (pending.size() >= BATCH) {
            flush();
        }
    }

    private void keep(String sentence) {
        keepsMore |= kept.size() >= MAX_KEPT && !kept.contains(sentence);
        if (kept.size() < MAX_KEPT) {
            kept.add(sentence);
        }
    }

    /** Removes the pins that claims which have just ended still have, or else they would reach the trash later. Returns the CIDs that stay pinned. */
    static List<Cid> unpin(Collection<Cid> cids, PinState state, Parts parts) {
        List<Cid> pinned = cids.stream().filter(state::contains).toList();
        for (Cid cid : pinned) {
            Waits.await(
                    parts.of(PinOwners.class).get().reconcile(cid).thenApply(done -> true),
                    TIMEOUT,
                    "unpinning " + cid);
        }
        if (!pinned.stream().allMatch(state::contains)) {
            ClaimCopies.awaitTransit();
        }
        return pinned.stream().filter(state::contains).toList();
    }

    private void flush() {
        linksTo(Set.copyOf(pending.keySet())).forEach(cid -> pending.putIfAbsent(cid, "the shared content " + cid));
        unpin(pending.keySet(), shards.state(), parts)
                .forEach(cid -> keep(pending.get(cid) + " stays pinned for " + owners(cid)));

        for (TrashedPin found :
                scope.cluster().lookup(List.copyOf(pending.keySet())).values()) {
            if (found.pin().type() == PinType.META) {
                shards.parts(found.pin())
                        .found()
                        .forEach(part -> pending.putIfAbsent(
                                part.pin().cid(),
                                "a shard of " + pending.get(found.pin().cid())));
            }
        }
        empty(List.copyOf(pending.keySet()));
        confirm(any -> true);
        pending.clear();
    }

    private void empty(List<Cid> cids) {
        scope.cluster().empty(cids).forEach((peer, some) -> released.merge(peer, some, ClusterTrash::sum));
    }

    /** Empties the pending CIDs again while a peer keeps them, and notes those that stay. */
    private void confirm(Predicate<TrashProtocol.Keeper> counts) {
        List<Cid> open = pending.keySet().stream()
                .filter(cid -> !shards.state().contains(cid))
                .toList();
        for (int round = 0; ; round++) {
            Map<PeerId, List<TrashProtocol.Keeper>> keepers = scope.cluster().keepers(open);
            keepers.values().forEach(ofPeer -> ofPeer.removeIf(counts.negate()));
            open = keepers.values().stream()
                    .flatMap(List::stream)
                    .map(TrashProtocol.Keeper::cid)
                    .distinct()
                    .toList();
            if (open.isEmpty() || round == RETRY_PAUSES.size()) {
                keepers.forEach((peer, ofPeer) ->
                        ofPeer.forEach(keeper -> keep(scope.cluster().name(peer) + " keeps " + pending.get(keeper.cid())
                                + ": " + TrashText.oneLine(keeper.reason()))));
                return;
            }
            Waits.pause(RETRY_PAUSES.get(round), new CompletableFuture<>());
            empty(open);
        }
    }

    private String owners(Cid cid) {
        OwnerLookup.Owners owners = parts.of(OwnerLookup.class).get().ownersOf(cid);
        List<String> names = Stream.of(
                        Stream.of("the operator").filter(any -> owners.operator()),
                        owners.others().stream()
                                .map(owner -> owner.id().kind() + " " + TrashText.oneLine(owner.label())),
                        owners.unknown().stream().map(OwnerId::toString))
                .flatMap(some -> some)
                .distinct()
                .toList();
        return (names.isEmpty() ? "the moment" : ReportTexts.firstOf(names, 3)) + "; see \"pin owners " + cid + "\"";
    }
}
