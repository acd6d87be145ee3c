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
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.internal.TrashProtocol.Released;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/**
 * The trash of all peers, for one command. The peers are asked in parallel, and one that fails is not asked again. For one thread
 * at a time; blocks.
 */
final class ClusterTrash {
    static final int PAGE = 256;

    private final InstantSource clock;
    private final Queries queries;
    private final PeerNames names;
    private final PinCodec codec;
    private final List<PeerId> members;
    private final Map<PeerId, Duration> retentions = new HashMap<>();
    private final SortedMap<String, List<PeerId>> peersByKind = new TreeMap<>();
    private final Map<PeerId, PeerOutcome<?>> failures = new LinkedHashMap<>();

    /**
     * Some of the pins that match a filter.
     *
     * @param pins the pins
     * @param more whether others match too
     * @param last where the next page in the order of CIDs begins; null if there is none
     */
    record Page(
            List<TrashedPin> pins, boolean more, @Nullable Cid last) {}

    /** Finds out which members respond. */
    ClusterTrash(InstantSource clock, Queries queries, PeerNames names, PinCodec codec) {
        this.clock = clock;
        this.queries = queries;
        this.names = names;
        this.codec = codec;
        members = names.members();
        askAll(TrashProtocol.INFO, Query.EMPTY).forEach((peer, info) -> {
            retentions.put(peer, Duration.ofMillis(info.retention()));
            for (String kind : info.kinds()) {
                peersByKind.computeIfAbsent(kind, first -> new ArrayList<>()).add(peer);
            }
        });
    }

    InstantSource clock() {
        return clock;
    }

    List<PeerId> members() {
        return members;
    }

    String name(PeerId peer) {
        return names.name(peer);
    }

    /** The sorted names of some peers. */
    List<String> names(List<PeerId> peers) {
        return peers.stream().map(this::name).sorted().toList();
    }

    /** The kinds of claims that members list by their labels, each with those members. */
    SortedMap<String, List<PeerId>> peersByKind() {
        return Collections.unmodifiableSortedMap(peersByKind);
    }

    /** The retention of a peer; zero if its trash is off or it did not respond. */
    Duration retention(PeerId peer) {
        return retentions.getOrDefault(peer, Duration.ZERO);
    }

    /** The longest retention of a peer that responded. */
    Duration longestRetention() {
        return retentions.values().stream().max(Comparator.naturalOrder()).orElse(Duration.ZERO);
    }

    /** Whether a peer has no trash, as with IPFS Cluster. */
    boolean isUnsupported(PeerId peer) {
        PeerOutcome<?> failure = failures.get(peer);
        return failure != null && !failure.isUnknown();
    }

    /** Why the trash of a peer is unknown; empty if it responded or has none. */
    String error(PeerId peer) {
        PeerOutcome<?> failure = failures.get(peer);
        return failure == null || isUnsupported(peer) ? "" : failure.error();
    }

    /** The names of the peers whose trash is unknown. */
    List<String> silentPeers() {
        return members.stream()
                .filter(peer -> !error(peer).isEmpty())
                .map(this::name)
                .toList();
    }

    /** Whether a peer that responded at first has failed since. */
    boolean lostPeers() {
        return retentions.keySet().stream().anyMatch(failures::containsKey);
    }

    /** Whether no peer that responded keeps unpinned content. */
    boolean isOff() {
        return !retentions.isEmpty() && retentions.values().stream().allMatch(Duration::isZero);
    }

    /** The latest unpins that match a filter, the latest first. */
    Page latest(TrashFilter filter, int limit) {
        Collection<TrashProtocol.Matches> responses = askAll(
                        TrashProtocol.FIND, filter.request(clock.millis(), true, limit, null))
                .values();
        Map<Cid, Long> times = new HashMap<>();
        responses.forEach(
                response -> response.pins().forEach(pin -> times.merge(pin.cid(), pin.unpinned(), Math::min)));
        List<Cid> latest = times.entrySet().stream()
                .sorted(Map.Entry.<Cid, Long>comparingByValue().reversed())
                .limit(limit)
                .map(Map.Entry::getKey)
                .toList();
        List<TrashedPin> pins = matching(latest, filter).stream()
                .sorted(Comparator.comparingLong(TrashedPin::unpinnedMillis).reversed())
                .toList();
        return new Page(pins, responses.stream().anyMatch(TrashProtocol.Matches::more) || times.size() > limit, null);
    }

    /** The latest unpins of each peer. A peer that cannot list them does not count as failed, because it may still empty its trash. */
    List<Cid> latestCids() {
        TrashFilter all = new TrashFilter(Long.MIN_VALUE, Long.MAX_VALUE, "", false);
        return queries
                .askAll(retentions.keySet(), TrashProtocol.FIND, all.request(clock.millis(), true, PAGE, null))
                .stream()
                .flatMap(outcome -> outcome.response().stream())
                .flatMap(matches -> matches.pins().stream())
                .map(TrashProtocol.Match::cid)
                .distinct()
                .toList();
    }

    /** The pins behind a CID that match a filter, in the order of their CIDs. A page may be empty although more follow. */
    Page page(TrashFilter filter, @Nullable Cid after) {
        Collection<TrashProtocol.Matches> responses = askAll(
                        TrashProtocol.FIND, filter.request(clock.millis(), false, PAGE, after))
                .values();
        SortedSet<Cid> cids = new TreeSet<>();
        responses.forEach(response -> response.pins().forEach(pin -> cids.add(pin.cid())));
        // Every peer sent its first CIDs, so the first of all are complete.
        List<Cid> first = cids.stream().limit(PAGE).toList();
        boolean follows =
                !first.isEmpty() && (responses.stream().anyMatch(TrashProtocol.Matches::more) || cids.size() > PAGE);
        return new Page(matching(first, filter), follows, follows ? first.get(first.size() - 1) : null);
    }

    /** All pins that match a filter, in the order of their CIDs. */
    Cursor<TrashedPin> all(TrashFilter filter) {
        Cursor<Page> pages = Cursors.iterate(last -> last.isEmpty()
                ? Optional.of(page(filter, null))
                : last.filter(Page::more).map(page -> page(filter, page.last())));
        return Cursors.flatMap(pages, page -> Cursor.of(page.pins()));
    }

    /** A peer that was down learns of an unpin late, so the filter is applied again to what all peers know. */
    private List<TrashedPin> matching(List<Cid> cids, TrashFilter filter) {
        return lookup(cids).values().stream()
                .filter(found -> filter.matches(found.pin(), found.unpinnedMillis()))
                .toList();
    }

    /** The pins of those CIDs that are in the trash of any peer. */
    SortedMap<Cid, TrashedPin> lookup(List<Cid> cids) {
        SortedMap<Cid, TrashedPin> found = new TreeMap<>();
        Map<PeerId, Integer> done = new LinkedHashMap<>();
        members.forEach(peer -> done.put(peer, 0));
        while (true) {
            done.entrySet().removeIf(peer -> peer.getValue() >= cids.size() || failures.containsKey(peer.getKey()));
            if (done.isEmpty()) {
                return found;
            }
            responses(queries.askEach(
                            done.keySet(),
                            TrashProtocol.LOOKUP,
                            peer -> new TrashProtocol.Lookup(clock.millis(), slice(cids, done.getOrDefault(peer, 0)))))
                    .forEach((peer, response) -> {
                        done.merge(peer, Math.max(1, response.done()), Integer::sum);
                        response.entries().stream()
                                .map(entry -> decode(peer, entry))
                                .forEach(pin -> found.merge(pin.pin().cid(), pin, TrashedPin::merge));
                    });
        }
    }

    private static List<Cid> slice(List<Cid> cids, int from) {
        return cids.subList(from, Math.min(from + PAGE, cids.size()));
    }

    private TrashedPin decode(PeerId peer, TrashProtocol.Entry entry) {
        return new TrashedPin(
                codec.decode(entry.pin()),
                entry.unpinned(),
                entry.expires(),
                entry.bytes(),
                entry.held() ? List.of(peer) : List.of());
    }

    /** Releases the entries of some CIDs on all peers, or all entries if {@code cids} is null. */
    Map<PeerId, Released> empty(@Nullable List<Cid> cids) {
        Map<PeerId, Released> released = new HashMap<>();
        int from = 0;
        do {
            askAll(
                            TrashProtocol.EMPTY,
                            new TrashProtocol.Release(cids == null, cids == null ? null : slice(cids, from)))
                    .forEach((peer, response) -> released.merge(peer, response, ClusterTrash::sum));
            from += PAGE;
        } while (cids != null && from < cids.size());
        return released;
    }

    /** Why the members would keep the content of some CIDs through a garbage collection. */
    Map<PeerId, List<TrashProtocol.Keeper>> keepers(List<Cid> cids) {
        Map<PeerId, List<TrashProtocol.Keeper>> keepers = new LinkedHashMap<>();
        for (int from = 0; from < cids.size(); from += PAGE) {
            askAll(TrashProtocol.KEEPERS, new TrashProtocol.Lookup(clock.millis(), slice(cids, from)))
                    .forEach((peer, response) -> keepers.computeIfAbsent(peer, first -> new ArrayList<>())
                            .addAll(response.kept()));
        }
        return keepers;
    }

    static Released sum(Released one, Released other) {
        return new Released(one.entries() + other.entries(), one.copies() + other.copies());
    }

    /** The responses of the members that have not failed so far. */
    private <Q extends Record, R extends Record> Map<PeerId, R> askAll(Query<Q, R> query, Q request) {
        return responses(queries.askAll(
                members.stream().filter(peer -> !failures.containsKey(peer)).toList(), query, request));
    }

    private <R> Map<PeerId, R> responses(List<PeerOutcome<R>> outcomes) {
        Map<PeerId, R> responses = new LinkedHashMap<>();
        outcomes.forEach(outcome -> outcome.response()
                .ifPresentOrElse(
                        response -> responses.put(outcome.peer(), response),
                        () -> failures.put(outcome.peer(), outcome)));
        return responses;
    }
}
