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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.job.internal.MaintenanceParts;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The query {@code sizes.get}, with which peers pull the sizes that they lack. */
final class SizeExchange {
    /** The most CIDs in one request. */
    static final int MAX_CIDS = 2048;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.sizes");
    private static final Query<Wanted, Sizes> GET =
            new Query<>("sizes.get", Wanted.class, Sizes.class, Duration.ofSeconds(5));
    private static final Duration SKIP_SILENT = Duration.ofSeconds(15);
    private static final Duration SKIP_UNSUPPORTED = Duration.ofMinutes(1);
    private static final int MAX_HOLDERS_ASKED = 3;

    /** A longer CID holds its own content, and is left out so that a request stays within its limit. */
    private static final int MAX_CID_BYTES = 256;

    /** Binary CIDs. */
    private record Wanted(List<byte[]> cids) {}

    /** A {@link SizeRow}, or no bytes, for each CID. */
    private record Sizes(List<byte[]> sizes) {}

    private record Failure(boolean unsupported, long retryNanos) {}

    private final MaintenanceParts parts;
    private final SizeStore store;
    private final Part<TrustPolicy> trust;

    /** For the thread of {@link SizeSyncJob}. Only members have an entry. */
    private final Map<PeerId, Failure> failures = new HashMap<>();

    SizeExchange(MaintenanceParts parts, SizeStore store) {
        this.parts = parts;
        this.store = store;
        trust = parts.of(TrustPolicy.class);
        parts.queries.answer(GET, (caller, request) -> answer(request.cids()));
    }

    private Sizes answer(List<byte[]> cids) {
        if (cids.size() > MAX_CIDS) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, GET.name() + " needs a list of at most " + MAX_CIDS + " cids");
        }
        List<byte[]> sizes = new ArrayList<>();
        for (byte[] cid : cids) {
            SizeRow row = store.get(Cid.ofBytes(cid));
            sizes.add(row == null ? new byte[0] : row.encode());
        }
        return new Sizes(sizes);
    }

    /**
     * Asks for the sizes of at most {@link #MAX_CIDS} pins, and blocks. Any one peer knows nearly all of them, even if their
     * holders are dead; only the holders know the newest.
     */
    Map<Cid, SizeRow> ask(List<Pin> all) {
        Map<Cid, SizeRow> found = new HashMap<>();
        List<Pin> pins =
                all.stream().filter(pin -> pin.cid().size() <= MAX_CID_BYTES).toList();
        List<PeerId> peers = pins.isEmpty() ? List.of() : reachablePeers();
        if (peers.isEmpty()) {
            return found;
        }
        ask(Map.of(peers.get(0), pins), found);
        Set<PeerId> others = new HashSet<>(peers.subList(1, peers.size()));
        Map<PeerId, List<Pin>> requests = new HashMap<>();
        for (Pin pin : pins) {
            SizeRow row = found.get(pin.cid());
            if (row == null || row.estimated()) {
                // Other peers stand in for holders that cannot be asked.
                Stream.concat(pin.allocations().stream(), peers.stream())
                        .filter(others::contains)
                        .distinct()
                        .limit(MAX_HOLDERS_ASKED)
                        .forEach(peer -> requests.computeIfAbsent(peer, any -> new ArrayList<>())
                                .add(pin));
            }
        }
        ask(requests, found);
        return found;
    }

    /** Whether a pin has live holders, none of which is a trusted peer that measures sizes. For the thread that asks. */
    boolean hasOnlyHoldersThatDoNotMeasure(Pin pin) {
        PeerNames members = parts.names.now();
        List<PeerId> alive = members == null
                ? List.of()
                : pin.allocations().stream().filter(members::isAlive).toList();
        return !alive.isEmpty() && alive.stream().noneMatch(this::measures);
    }

    private boolean measures(PeerId peer) {
        Failure failure = failures.get(peer);
        return isTrusted(peer) && (failure == null || !failure.unsupported());
    }

    private boolean isTrusted(PeerId peer) {
        TrustPolicy policy = trust.now();
        return policy == null || policy.isTrusted(peer);
    }

    /** In random order. */
    private List<PeerId> reachablePeers() {
        PeerNames members = parts.names.now();
        if (members == null || trust.now() == null) {
            return List.of();
        }
        List<PeerId> peers = new ArrayList<>(members.members());
        failures.keySet().retainAll(new HashSet<>(peers));
        long now = parts.executors.nanoTime();
        peers.removeIf(peer -> {
            Failure failure = failures.get(peer);
            boolean skipped = failure != null && failure.retryNanos() - now > 0;
            return skipped || peer.equals(parts.self) || !members.isAlive(peer) || !isTrusted(peer);
        });
        Collections.shuffle(peers, new Random(parts.executors.random().nextLong()));
        return peers;
    }

    private void ask(Map<PeerId, List<Pin>> requests, Map<Cid, SizeRow> found) {
        Function<PeerId, Wanted> wanted = peer -> new Wanted(requests.getOrDefault(peer, List.of()).stream()
                .map(pin -> pin.cid().bytes())
                .toList());
        for (PeerOutcome<Sizes> outcome : parts.queries.askEach(requests.keySet(), GET, wanted)) {
            PeerId peer = outcome.peer();
            if (outcome.response().isPresent()) {
                read(outcome.orThrow().sizes(), requests.getOrDefault(peer, List.of()), found);
                failures.remove(peer);
            } else {
                LOG.debug("peer {} reported no sizes: {}", peer, outcome.error());
                Duration skip = outcome.isUnknown() ? SKIP_SILENT : SKIP_UNSUPPORTED;
                failures.put(peer, new Failure(!outcome.isUnknown(), parts.executors.nanoTime() + skip.toNanos()));
            }
        }
    }

    private static void read(List<byte[]> sizes, List<Pin> pins, Map<Cid, SizeRow> found) {
        if (sizes.size() != pins.size()) {
            return;
        }
        for (int i = 0; i < pins.size(); i++) {
            Pin pin = pins.get(i);
            SizeRow row = SizeRow.decode(sizes.get(i));
            SizeRow best = SizeRow.best(pin, found.get(pin.cid()), row);
            if (best != null) {
                found.put(pin.cid(), best);
            }
        }
    }
}
