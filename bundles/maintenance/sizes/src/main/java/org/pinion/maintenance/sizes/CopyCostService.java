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
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.toolkit.internal.BlockSample;
import org.pinion.toolkit.internal.CopyCosts;
import org.pinion.toolkit.internal.VersionedName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures what targets lack of the pins that would not fit on them in full, and remembers where versions go. Thread-safe. */
final class CopyCostService implements CopyCosts {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.sizes");
    private static final int MAX_PINS = 1024;
    private static final int MAX_VERSIONS = 64;

    /** A peer without space for a thousandth of its capacity is full, so measuring the many smaller pins would gain nothing. */
    private static final int SMALL_DIVISOR = 1000;

    private static final long VALID_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long REUSE_NANOS = Duration.ofSeconds(3).toNanos();

    private record Costs(Map<PeerId, Long> bytes, long nanos) {}

    /** A copy for which space has been reserved, so that its blocks cost the next version nothing. */
    private record Reserved(Pin pin, long nanos) {}

    private final Executors executors;
    private final ClusterSpace space;
    private final SampleExchange exchange;
    private final Part<PeerNames> names;
    private final Part<PinIndexes> indexes;
    private final Workers workers;
    private final Map<Cid, CompletableFuture<Void>> running = new BoundedMap<>(MAX_PINS, false);
    private final Map<Cid, Costs> costs = new BoundedMap<>(MAX_PINS, true);
    private final Map<String, Set<PeerId>> versionHolders = new BoundedMap<>(MAX_PINS, true);

    /** The latest copy of each name on each peer. The pins that are no versions share the empty name. */
    private final Map<String, Map<PeerId, Reserved>> reserved = new BoundedMap<>(MAX_PINS, true);

    CopyCostService(Executors executors, Parts parts, ClusterSpace space, SampleExchange exchange) {
        this.executors = executors;
        this.space = space;
        this.exchange = exchange;
        names = parts.of(PeerNames.class);
        indexes = parts.of(PinIndexes.class);
        workers = executors.workers("maintenance.sizes.costs", 2, 64);
        parts.untilClosed(workers::close);
    }

    @Override
    public CompletableFuture<Void> measure(Pin pin, long size) {
        findOtherVersions(pin);
        PeerNames members = names.now();
        List<PeerId> tight = members == null || size == 0 || !BlockSample.appliesTo(pin)
                ? List.of()
                : members.members().stream()
                        .filter(peer -> pin.isRemote(peer) && isTight(peer, size))
                        .toList();
        return tight.isEmpty() ? CompletableFuture.completedFuture(null) : start(pin, size, tight);
    }

    private boolean isTight(PeerId peer, long size) {
        return space.refusal(peer, size).isPresent()
                && space.of(peer)
                        .filter(its -> its.used() < its.highWater()
                                && size <= its.highWater()
                                && size > its.capacity() / SMALL_DIVISOR)
                        .isPresent();
    }

    private void findOtherVersions(Pin pin) {
        String name = VersionedName.of(pin);
        PinIndexes index = name.isEmpty() ? null : indexes.now();
        if (index == null) {
            return;
        }
        Set<PeerId> holders = new HashSet<>();
        try (Cursor<Pin> named = index.named(name)) {
            Stream.generate(named::next)
                    .limit(MAX_VERSIONS)
                    .takeWhile(Objects::nonNull)
                    .filter(other -> VersionedName.of(other).equals(name))
                    .forEach(other -> holders.addAll(other.allocations()));
        } catch (ClusterException e) {
            LOG.debug("the versions of {} could not be listed", name, e);
        }
        synchronized (this) {
            versionHolders.put(name, holders);
        }
    }

    private synchronized CompletableFuture<Void> start(Pin pin, long size, List<PeerId> targets) {
        Costs last = costs.get(pin.cid());
        if (last != null
                && executors.nanoTime() - last.nanos() < REUSE_NANOS
                && last.bytes().keySet().containsAll(targets)) {
            return CompletableFuture.completedFuture(null);
        }
        running.values().removeIf(CompletableFuture::isDone);
        return running.computeIfAbsent(
                pin.cid(),
                cid -> workers.<Map<PeerId, Long>>call(
                                "too many copies are being measured", () -> lacking(pin, size, targets))
                        .exceptionally(failure -> {
                            LOG.debug("a copy of {} counts in full, because it could not be measured", cid, failure);
                            return Map.of();
                        })
                        .thenAccept(lacking -> remember(
                                cid,
                                targets.stream()
                                        .collect(Collectors.toMap(
                                                peer -> peer, peer -> lacking.getOrDefault(peer, size))))));
    }

    private synchronized void remember(Cid cid, Map<PeerId, Long> bytes) {
        costs.put(cid, new Costs(bytes, executors.nanoTime()));
    }

    private Map<PeerId, Long> lacking(Pin pin, long size, List<PeerId> targets) {
        DagSampler.Sampled sampled = exchange.sample(pin);
        List<BlockSample.Piece> pieces = sampled.pieces();
        Map<PeerId, Long> lacking = new HashMap<>();
        if (pieces.isEmpty()) {
            return lacking;
        }
        Map<PeerId, List<Cid>> stored = exchange.stored(targets, pieces);
        Map<PeerId, Reserved> arriving = arriving(VersionedName.of(pin));
        for (PeerId target : targets) {
            Set<Cid> present = new HashSet<>(stored.getOrDefault(target, List.of()));
            Reserved other = arriving.get(target);
            if (other != null && !other.pin().cid().equals(pin.cid())) {
                exchange.sample(other.pin()).pieces().forEach(piece -> present.add(piece.cid()));
            }
            BitSet missing = new BitSet();
            for (int i = 0; i < pieces.size(); i++) {
                missing.set(i, !present.contains(pieces.get(i).cid()));
            }
            if (missing.cardinality() < pieces.size()) {
                // Links can claim less than there is.
                long unclaimed = Math.max(0, size - Bytes.clamp(sampled.total()));
                lacking.put(target, Bytes.sum(sampled.sample().upperBound(missing), unclaimed));
            }
        }
        return lacking;
    }

    private synchronized Map<PeerId, Reserved> arriving(String name) {
        Map<PeerId, Reserved> recent = new HashMap<>(reserved.getOrDefault(name, Map.of()));
        recent.values().removeIf(copy -> executors.nanoTime() - copy.nanos() > VALID_NANOS);
        return recent;
    }

    @Override
    public synchronized long bytes(Pin pin, PeerId target, long size) {
        Costs known = costs.get(pin.cid());
        return known == null || executors.nanoTime() - known.nanos() > VALID_NANOS
                ? size
                : Math.min(size, known.bytes().getOrDefault(target, size));
    }

    @Override
    public synchronized Set<PeerId> preferred(Pin pin) {
        String name = VersionedName.of(pin);
        if (name.isEmpty()) {
            return Set.of();
        }
        Set<PeerId> peers = new HashSet<>(versionHolders.getOrDefault(name, Set.of()));
        peers.addAll(arriving(name).keySet());
        return peers;
    }

    @Override
    public void reserve(Pin pin, PeerId target, long bytes) {
        space.reserve(target, pin.cid(), bytes);
        if (BlockSample.appliesTo(pin)) {
            synchronized (this) {
                reserved.computeIfAbsent(VersionedName.of(pin), any -> new BoundedMap<>(MAX_VERSIONS, true))
                        .put(target, new Reserved(pin, executors.nanoTime()));
            }
        }
    }
}
