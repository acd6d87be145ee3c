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

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.PlacementView;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.toolkit.internal.TrashEntry;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the trash from depending on a leaving peer. That peer passes each copy that no other has to a peer that stays. While it is
 * unreachable, any other peer can tell which copies it may have. It keeps no state, so a drain repeats its passes until nothing is
 * left. Any thread; blocks.
 */
final class TrashHandOver {
    static final int PAGE = 64;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.trash");

    private final InstantSource clock;
    private final LocalTrash trash;
    private final NodeCopies copies;
    private final Queries queries;
    private final Part<Placement> placement;
    private final Part<PinGroups> groups;
    private final Part<PeerNames> names;

    TrashHandOver(InstantSource clock, Parts parts, LocalTrash trash, NodeCopies copies) {
        this.clock = clock;
        this.trash = trash;
        this.copies = copies;
        queries = new Queries(parts);
        placement = parts.of(Placement.class);
        groups = parts.of(PinGroups.class);
        names = parts.of(PeerNames.class);
    }

    /** Handles one page at the leaving peer. */
    TrashProtocol.HandedOver handOver(TrashProtocol.HandOver request) {
        List<Cid> blocked = new ArrayList<>(request.after() == null ? awaitedUnpins(request.leaving()) : List.of());
        List<TrashEntry> page = page(request);
        // A meta pin has no copy, but sharded content cannot be restored without its entry.
        List<TrashEntry> open = withoutTaker(
                page.stream()
                        .filter(entry -> isMeta(entry) || copies.isHeld(entry.pin()))
                        .toList(),
                request.takers());
        List<Cid> copying = new ArrayList<>();
        Map<TrashEntry, List<PeerId>> takers = new LinkedHashMap<>();
        if (!open.isEmpty()) {
            PlacementView view = placement.get().view();
            open.forEach(entry -> takers.put(entry, takersOf(entry, request.takers(), view)));
        }
        while (!takers.isEmpty()) {
            Map<PeerId, List<TrashEntry>> offers = new LinkedHashMap<>();
            takers.forEach((entry, left) -> {
                if (left.isEmpty()) {
                    blocked.add(entry.cid());
                } else {
                    offers.computeIfAbsent(left.remove(0), first -> new ArrayList<>())
                            .add(entry);
                }
            });
            Set<Cid> refused = offer(offers, copying);
            takers.keySet().removeIf(entry -> !refused.contains(entry.cid()));
        }
        return result(page, copying, blocked);
    }

    /** Handles one page at a peer that stays, because the leaving one cannot be asked. */
    TrashProtocol.HandedOver check(TrashProtocol.HandOver request) {
        List<TrashEntry> page = page(request);
        // Only its taker knows where the copy of a former member has gone.
        Set<PeerId> members = Set.copyOf(names.get().members());
        List<TrashEntry> held = page.stream()
                .filter(entry -> !isMeta(entry)
                        && (!entry.pin().isRemote(request.leaving())
                                || !members.containsAll(entry.pin().allocations())))
                .toList();
        return result(
                page,
                List.of(),
                withoutTaker(held, request.takers()).stream()
                        .map(TrashEntry::cid)
                        .toList());
    }

    private List<TrashEntry> page(TrashProtocol.HandOver request) {
        return trash.store()
                .list(request.after())
                .filter(entry -> !trash.isLive(entry))
                .take(PAGE);
    }

    private static TrashProtocol.HandedOver result(List<TrashEntry> page, List<Cid> copying, List<Cid> blocked) {
        return new TrashProtocol.HandedOver(
                copying, blocked, page.size() < PAGE ? null : page.get(PAGE - 1).cid());
    }

    private static boolean isMeta(TrashEntry entry) {
        return entry.pin().type() == PinType.META;
    }

    /** The drain has found no pin on this peer. One that is still here may be an unpin on its way into the trash. */
    private List<Cid> awaitedUnpins(PeerId self) {
        if (trash.retention().isZero()) {
            return List.of();
        }
        PinGroups index = groups.get();
        return index.groups(null).filter(group -> group.key().holders().contains(self)).take(1).stream()
                .flatMap(group -> index.pins(group.key(), null).take(1).stream())
                .map(Pin::cid)
                .toList();
    }

    /** Those of the entries that none of the takers has with a copy. */
    private List<TrashEntry> withoutTaker(List<TrashEntry> entries, List<PeerId> takers) {
        Map<Cid, TrashEntry> open = new LinkedHashMap<>();
        entries.forEach(entry -> open.put(entry.cid(), entry));
        long now = clock.millis();
        TrashProtocol.Lookup lookup = new TrashProtocol.Lookup(now, List.copyOf(open.keySet()));
        for (PeerOutcome<TrashProtocol.Entries> outcome :
                queries.askAll(open.isEmpty() ? List.of() : takers, TrashProtocol.LOOKUP, lookup)) {
            for (TrashProtocol.Entry sent :
                    outcome.response().map(TrashProtocol.Entries::entries).orElse(List.of())) {
                Pin theirs = trash.decode(sent, now).pin();
                TrashEntry own = open.get(theirs.cid());
                if (own != null
                        && (isMeta(own)
                                || (sent.held()
                                        && (theirs.maxDepth() != 0 || own.pin().maxDepth() == 0)))) {
                    open.remove(theirs.cid());
                }
            }
        }
        return List.copyOf(open.values());
    }

    /** The peers that may hold a copy, in an order that every pass repeats and that spreads the entries. */
    private static List<PeerId> takersOf(TrashEntry entry, List<PeerId> takers, PlacementView view) {
        List<PeerId> fit = new ArrayList<>(takers);
        Collections.sort(fit);
        Collections.rotate(fit, (int) (PinGroups.hash(entry.cid()) >>> 40));

        fit.removeIf(peer -> !isMeta(entry) && !(view.candidates().contains(peer) && view.permits(entry.pin(), peer)));
        // A peer above its high-water mark is the last resort.
        fit.sort(Comparator.comparing(
                peer -> view.refusal(peer, Math.max(0, entry.bytes())).isPresent()));
        return fit;
    }

    /** Adds the entries that are on their way to {@code copying}, and returns those that their takers have refused. */
    private Set<Cid> offer(Map<PeerId, List<TrashEntry>> offers, List<Cid> copying) {
        Set<Cid> refused = new HashSet<>();
        long now = clock.millis();
        for (PeerOutcome<TrashProtocol.Adopted> outcome : queries.askEach(
                offers.keySet(),
                TrashProtocol.ADOPT,
                taker -> new TrashProtocol.Adopt(
                        now,
                        taker,
                        offers.getOrDefault(taker, List.of()).stream()
                                .map(entry -> trash.encode(entry, now, !isMeta(entry)))
                                .toList()))) {
            TrashProtocol.Adopted adopted = outcome.response()
                    .orElseGet(() -> new TrashProtocol.Adopted(
                            List.of(),
                            offers.getOrDefault(outcome.peer(), List.of()).stream()
                                    .map(TrashEntry::cid)
                                    .toList(),
                            outcome.error()));
            copying.addAll(adopted.fetching());
            if (refused.addAll(adopted.failed())) {
                LOG.info(
                        "{} does not take {} from this peer's trash: {}",
                        outcome.peer(),
                        adopted.failed().get(0),
                        adopted.error());
            }
        }
        return refused;
    }
}
