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
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Documents;
import org.pinion.maintenance.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.state.PinCodec;

/**
 * The trash of all peers, for one command. The peers are asked in parallel, and one that fails is not asked again. For one thread
 * at a time; blocks.
 */
final class ClusterTrash {
    static final int PAGE = 256;

    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final InstantSource clock;
    private final PeerQueries queries;
    private final PeerNames names;
    private final PinCodec codec;
    private final List<PeerId> members;
    private final Map<PeerId, Duration> retentions = new HashMap<>();
    private final Map<PeerId, ClusterException> failures = new LinkedHashMap<>();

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
    ClusterTrash(InstantSource clock, PeerQueries queries, PeerNames names, PinCodec codec) {
        this.clock = clock;
        this.queries = queries;
        this.names = names;
        this.codec = codec;
        members = names.members();
        askAll(
                peer -> call(peer, TrashQueries.INFO, Map.of(), FIRST_TIMEOUT),
                (peer, info) -> retentions.put(peer, Duration.ofMillis(Documents.number(info, "retention"))));
    }

    List<PeerId> members() {
        return members;
    }

    String name(PeerId peer) {
        return names.name(peer);
    }

    /** The retention of a peer; zero if its trash is off or it did not respond. */
    Duration retention(PeerId peer) {
        return retentions.getOrDefault(peer, Duration.ZERO);
    }

    /** Whether a peer has no trash, as with IPFS Cluster and earlier releases. */
    boolean isUnsupported(PeerId peer) {
        ClusterException failure = failures.get(peer);
        return failure != null && failure.code() == ErrorCode.NOT_SUPPORTED;
    }

    /** Why the trash of a peer is unknown; empty if it responded or has none. */
    String error(PeerId peer) {
        ClusterException failure = failures.get(peer);
        return failure == null || isUnsupported(peer) ? "" : failure.getMessage();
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
        Map<String, Object> request = filter.document();
        request.put("latest", true);
        request.put("limit", limit);
        Map<Cid, Long> times = new HashMap<>();
        AtomicBoolean more = new AtomicBoolean();
        askAll(peer -> call(peer, TrashQueries.FIND, request, TIMEOUT), (peer, response) -> {
            for (Map<?, ?> pin : Documents.documents(response, "pins")) {
                times.merge(Cid.parse(Documents.text(pin, "cid")), Documents.number(pin, "unpinned"), Math::min);
            }
            more.compareAndSet(false, Documents.flag(response, "more"));
        });
        List<Cid> latest = times.entrySet().stream()
                .sorted(Map.Entry.<Cid, Long>comparingByValue().reversed())
                .limit(limit)
                .map(Map.Entry::getKey)
                .toList();
        List<TrashedPin> pins = matching(latest, filter).stream()
                .sorted(Comparator.comparingLong(TrashedPin::unpinnedMillis).reversed())
                .toList();
        return new Page(pins, more.get() || times.size() > limit, null);
    }

    /** The pins behind a CID that match a filter, in the order of their CIDs. A page may be empty although more follow. */
    Page page(TrashFilter filter, @Nullable Cid after) {
        Map<String, Object> request = filter.document();
        request.put("latest", false);
        request.put("limit", PAGE);
        if (after != null) {
            request.put("after", after.toString());
        }
        TreeSet<Cid> cids = new TreeSet<>();
        AtomicBoolean more = new AtomicBoolean();
        askAll(peer -> call(peer, TrashQueries.FIND, request, TIMEOUT), (peer, response) -> {
            Documents.documents(response, "pins").forEach(pin -> cids.add(Cid.parse(Documents.text(pin, "cid"))));
            more.compareAndSet(false, Documents.flag(response, "more"));
        });
        // Every peer sent its first CIDs, so the first of all are complete.
        List<Cid> first = cids.stream().limit(PAGE).toList();
        boolean follows = !first.isEmpty() && (more.get() || cids.size() > PAGE);
        return new Page(matching(first, filter), follows, follows ? first.get(first.size() - 1) : null);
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
        for (int from = 0; from < cids.size(); from += PAGE) {
            List<Cid> some = cids.subList(from, Math.min(from + PAGE, cids.size()));
            askAll(peer -> entries(peer, some, new ArrayList<>()), (peer, entries) -> {
                for (Map<?, ?> entry : entries) {
                    TrashedPin pin = new TrashedPin(
                            codec.decode(Documents.bytes(entry, "pin")),
                            Documents.number(entry, "unpinned"),
                            Documents.number(entry, "expires"),
                            Documents.number(entry, "bytes"),
                            Documents.flag(entry, "held") ? List.of(peer) : List.of());
                    found.merge(pin.pin().cid(), pin, TrashedPin::merge);
                }
            });
        }
        return found;
    }

    private CompletableFuture<List<Map<?, ?>>> entries(PeerId peer, List<Cid> cids, List<Map<?, ?>> entries) {
        return call(peer, TrashQueries.LOOKUP, Map.of("cids", texts(cids)), TIMEOUT)
                .thenCompose(response -> {
                    entries.addAll(Documents.documents(response, "entries"));
                    long done = Math.max(1, Documents.number(response, "done"));
                    return done >= cids.size()
                            ? CompletableFuture.completedFuture(entries)
                            : entries(peer, cids.subList((int) done, cids.size()), entries);
                });
    }

    /** Releases the entries of some CIDs on all peers, or all entries if {@code cids} is null. */
    Map<PeerId, TrashReleases.Released> empty(@Nullable List<Cid> cids) {
        Map<PeerId, TrashReleases.Released> released = new HashMap<>();
        int from = 0;
        do {
            Map<String, Object> request = cids == null
                    ? Map.of("all", true)
                    : Map.of("all", false, "cids", texts(cids.subList(from, Math.min(from + PAGE, cids.size()))));
            askAll(
                    peer -> call(peer, TrashQueries.EMPTY, request, TrashReleases.MAX_WAIT),
                    (peer, response) -> released.merge(
                            peer,
                            new TrashReleases.Released(
                                    Documents.number(response, "entries"), Documents.number(response, "copies")),
                            (a, b) -> new TrashReleases.Released(a.entries() + b.entries(), a.copies() + b.copies())));
            from += PAGE;
        } while (cids != null && from < cids.size());
        return released;
    }

    private static List<String> texts(List<Cid> cids) {
        return cids.stream().map(Cid::toString).toList();
    }

    private CompletableFuture<Map<String, Object>> call(
            PeerId peer, String name, Map<String, ?> request, Duration timeout) {
        Map<String, Object> timed = new HashMap<>(request);
        timed.put("now", clock.millis());
        return queries.call(peer, name, timed, timeout);
    }

    private <T> void askAll(Function<PeerId, CompletableFuture<T>> ask, BiConsumer<PeerId, T> responded) {
        Map<PeerId, CompletableFuture<T>> calls = new LinkedHashMap<>();
        members.stream().filter(peer -> !failures.containsKey(peer)).forEach(peer -> calls.put(peer, ask.apply(peer)));
        calls.forEach((peer, call) -> {
            try {
                responded.accept(
                        peer, Waits.awaitOrCancel(call, TrashReleases.MAX_WAIT, "the request to " + name(peer)));
            } catch (RuntimeException e) {
                failures.put(peer, ClusterException.of(e));
            }
        });
    }
}
