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
package org.pinion.cluster.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.ComponentSwaps;
import org.pinion.cluster.heartbeat.FullPeers;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.placement.AllocationFilter;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.PlacementConstraint;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.spi.placement.PlacementView;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.CopyCosts;
import org.pinion.toolkit.internal.MemberState;

/** Chooses the peers for a pin: gathers the candidates and their metrics, and lets the allocator rank them. Any thread. */
public final class PinAllocator implements Placement {
    /** The least time that metrics are given to arrive after a component was replaced. */
    private static final Duration MIN_SWAP_GRACE = Duration.ofSeconds(5);

    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<Monitor> monitor;
    private final Part<Allocator> allocator;
    private final MemberSnapshots snapshots;
    private final ComponentSwaps swaps;
    private final FullPeers fullPeers;
    private final RuleLookup rules;
    private final Part<PinSizes> sizes;
    private final Part<PeerSpaces> spaces;
    private final Part<CopyCosts> costs;
    private final Part<PeerNames> names;
    private final Part<ReplicaController> departures;
    private final Part<ReclaimableContent> trash;
    private volatile Supplier<List<AllocationFilter>> filters = List::of;

    /**
     * The result of an allocation.
     *
     * @param pin the pin with its new allocations
     * @param candidates the peers that may keep a copy in place of a chosen peer
     */
    public record Allocated(Pin pin, Set<PeerId> candidates) {}

    PinAllocator(LocalPeer peer) {
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        monitor = peer.part(Monitor.class);
        allocator = peer.part(Allocator.class);
        snapshots = MemberSnapshots.of(peer);
        swaps = new ComponentSwaps(peer);
        fullPeers = new FullPeers(peer);
        rules = new RuleLookup(peer);
        sizes = peer.part(PinSizes.class);
        spaces = peer.part(PeerSpaces.class);
        costs = peer.part(CopyCosts.class);
        names = peer.part(PeerNames.class);
        departures = peer.part(ReplicaController.class);
        trash = peer.part(ReclaimableContent.class);
    }

    /** Sets the source of the filters, which is asked at every allocation because filters come and go. */
    public void filterWith(Supplier<List<AllocationFilter>> registered) {
        filters = registered;
    }

    @Override
    public PlacementView view() {
        return new SnapshotPlacementView(
                gather(Set.of(), config.get().settings()), rules.snapshot(), allocator.get(), costs.now());
    }

    /**
     * Validates the placement rules of a pin, and any allocations that it brings.
     *
     * @return the pin as it is to be stored
     * @throws ClusterException BAD_REQUEST with the cause
     */
    public Pin validate(Pin pin) {
        Pin valid = rules.validate(pin);
        if (!valid.allocations().isEmpty()) {
            PlacementConstraint constraint = rules.of(valid);
            for (PeerId peer : valid.allocations()) {
                PlacementConstraint.Verdict verdict = constraint.verdict(peer);
                if (verdict.violated()) {
                    throw new ClusterException(
                            ErrorCode.BAD_REQUEST,
                            "the allocations of " + pin.cid() + " break its placement rules: " + name(peer) + " "
                                    + verdict.refusal() + "; pin it without allocations");
                }
            }
        }
        return valid;
    }

    /**
     * Refuses a new pin whose blocks were sent only to peers that have begun to leave since. Their drain may be over, and would not move it.
     *
     * @throws ClusterException {@code UNAVAILABLE}
     */
    public void requireStayingHolder(Pin pin) {
        ReplicaController controller = departures.now();
        List<PeerId> holders = pin.allocations();
        if (controller != null
                && !holders.isEmpty()
                && holders.stream()
                        .allMatch(peer -> controller.isLeaving(peer)
                                || !snapshots.covering(Set.of(peer)).of(peer).isInCluster())) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    pin.cid() + " was not pinned: its holder " + name(holders.get(0))
                            + " is leaving the cluster or has left it; add it again");
        }
    }

    /** Those of the peers that the placement rules of a pin do not exclude. */
    public List<PeerId> permitted(Pin pin, List<PeerId> peers) {
        PlacementConstraint constraint = rules.of(pin);
        return peers.stream()
                .filter(peer -> !constraint.verdict(peer).violated())
                .toList();
    }

    /** The live members. This peer needs no ping, because its first one can wait for the IPFS node after it is ready. */
    public List<PeerId> everywhere() {
        // Without the monitor all other peers would seem offline.
        var unused = monitor.get();
        return snapshots.snapshot().peers().stream()
                .filter(state -> state.online() && state.mayHoldContent())
                .map(MemberState::peer)
                .toList();
    }

    /**
     * Those of {@link #everywhere} that are below their high-water marks.
     *
     * @throws ClusterException {@code STORAGE} if there are members, but none of them is
     */
    public List<PeerId> everywhereWithSpace() {
        PeerSpaces known = spaces.now();
        List<PeerId> all = everywhere();
        List<PeerId> below = all.stream()
                .filter(peer -> known == null
                        || known.of(peer).filter(PeerSpace::isAtHighWater).isEmpty())
                .toList();
        if (below.isEmpty() && !all.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    ReclaimableContent.withAdvice(
                            PinErrors.DISK_FULL
                                    + ": every peer has reached its high-water mark (maintenance.sizes.high_water_percent); unpin content and collect garbage, or add storage",
                            trash.now()));
        }
        return below;
    }

    /** Allocates a pin and reserves space for its new copies. The holders of {@code existing} are kept where possible. */
    public Allocated allocate(Pin pin, @Nullable Pin existing, Set<PeerId> avoid, ClusterSettings settings) {
        // Only holders measure sizes, so a new pin has none, and its allocation needs no disk read.
        long size = existing == null ? 0 : size(pin);
        CopyCosts known = size == 0 ? null : costs.now();
        ToLongFunction<PeerId> bytes = peer -> known == null ? size : known.bytes(pin, peer, size);
        Allocated allocated;
        boolean measuring = known != null
                && existing != null
                && existing.allocations().size() < pin.options().replicationMin()
                && !known.measure(existing, size).isDone();
        try {
            allocated = choose(pin, existing, bytes, gather(avoid, settings), settings);
        } catch (ClusterException e) {
            throw measuring && e.code() == ErrorCode.NOT_ENOUGH_PEERS
                    ? new ClusterException(
                            ErrorCode.UNAVAILABLE,
                            "the peers are being asked how much of " + pin.cid() + " they have already; try again: "
                                    + e.getMessage(),
                            e)
                    : e;
        }

        PeerSpaces reservations = spaces.now();
        if (reservations != null) {
            for (PeerId peer : allocated.pin().allocations()) {
                if (existing == null || existing.isRemote(peer)) {
                    reservations.reserve(peer, pin.cid(), bytes.applyAsLong(peer));
                }
            }
        }
        return allocated;
    }

    /** The peers that a new pin would get now. Reserves nothing. */
    public List<PeerId> preview(Pin pin, ClusterSettings settings) {
        return choose(pin, null, peer -> 0, gather(Set.of(), settings), settings)
                .pin()
                .allocations();
    }

    private Allocated choose(
            Pin pin, @Nullable Pin existing, ToLongFunction<PeerId> bytes, Candidates peers, ClusterSettings settings) {
        PlacementConstraint constraint = rules.of(pin);
        AllocationRules.Request request = new AllocationRules.Request(
                pin.cid(),
                pin.options().replicationMin(),
                pin.options().replicationMax(),
                existing == null ? List.of() : existing.allocations(),
                new HashSet<>(pin.options().userAllocations()),
                bytes,
                constraint,
                existing != null && !PlacementRules.of(pin.options()).equals(PlacementRules.of(existing.options())));
        try {
            List<PeerId> chosen =
                    AllocationRules.allocate(request, peers, allocator.get(), () -> shortage(request, peers));
            return new Allocated(
                    pin.withAllocations(chosen), existing == null ? Set.of() : substitutes(request, peers));
        } catch (ClusterException e) {
            throw retryableAfterSwap(e, settings);
        }
    }

    /** A holder that was dropped for the sake of a rule must not come back because its copy is complete. */
    private static Set<PeerId> substitutes(AllocationRules.Request request, Candidates peers) {
        Set<PeerId> substitutes = new HashSet<>(peers.metrics().keySet());
        substitutes.removeIf(peer -> {
            PlacementConstraint.Verdict verdict = request.rules().verdict(peer);
            return verdict.violated()
                    || (request.rulesChanged() && !verdict.group().isEmpty());
        });
        return substitutes;
    }

    private long size(Pin pin) {
        PinSizes known = sizes.now();
        return known == null ? 0 : known.size(pin.cid()).orElse(0);
    }

    private String shortage(AllocationRules.Request request, Candidates peers) {
        PeerNames directory = names.now();
        Set<PeerId> members = new TreeSet<>(directory == null ? everywhere() : directory.members());
        members.addAll(peers.metrics().keySet());
        Map<PeerId, String> reasons = new LinkedHashMap<>();
        for (PeerId peer : members) {
            boolean counted = request.current().contains(peer)
                    && peers.metrics().containsKey(peer)
                    && !request.rules().verdict(peer).violated();
            if (!counted) {
                AllocationRules.refusal(request, peers, peer).ifPresent(reason -> reasons.put(peer, reason));
            }
        }
        String lacks = PeerShortage.describe(reasons, this::name);
        boolean lacksSpace = reasons.values().stream().anyMatch(reason -> reason.contains("high-water mark"));
        return lacksSpace
                ? ReclaimableContent.withAdvice(lacks + " Add storage or unpin content", trash.now()) + "."
                : lacks;
    }

    private String name(PeerId peer) {
        PeerNames directory = names.now();
        return directory == null ? peer.toString() : directory.name(peer);
    }

    private Candidates gather(Set<PeerId> avoid, ClusterSettings settings) {
        ClusterMembership roles = snapshots.snapshot();
        return new Candidates(
                candidates(avoid, settings),
                fullPeers.full(),
                filters,
                peer -> exclusion(peer, settings),
                peer -> roles.of(peer).counts());
    }

    /** The peers that may be allocated a pin now, with the metrics that the allocator needs. */
    private Map<PeerId, Map<String, Metric>> candidates(Set<PeerId> avoid, ClusterSettings settings) {
        Monitor monitor = this.monitor.get();
        Map<PeerId, Map<String, Metric>> measured = AllocationRules.withAllMetrics(
                allocator.get().metrics(), monitor::latest, peer -> !avoid.contains(peer));
        ClusterMembership now = settings.pinOnly() == ClusterSettings.PinOnly.ALL
                ? snapshots.covering(measured.keySet())
                : snapshots.withTrust(measured.keySet());
        measured.keySet()
                .removeIf(
                        peer -> !now.allocationRefusal(peer, settings.pinOnly()).isEmpty());
        return measured;
    }

    /** Why a peer is no candidate, as words that follow its name. */
    private String exclusion(PeerId peer, ClusterSettings settings) {
        Monitor monitor = this.monitor.get();
        Instant now = executors.clock().instant();
        String refusal = snapshots.covering(Set.of(peer)).allocationRefusal(peer, settings.pinOnly());
        if (!refusal.isEmpty()) {
            return refusal;
        }
        List<String> missing = allocator.get().metrics().stream()
                .filter(name -> monitor.latest(name, peer)
                        .filter(metric -> !metric.isDiscardable(now))
                        .isEmpty())
                .toList();
        if (missing.isEmpty()) {
            return "takes no pins at the moment";
        }
        return monitor.latest("ping", peer).isEmpty()
                ? "is offline"
                : "has no valid metric " + String.join(" or ", missing) + ", which the allocator needs";
    }

    /**
     * Makes a shortage of peers retryable if a component that metrics depend on was just replaced, since more metrics
     * will arrive.
     */
    private ClusterException retryableAfterSwap(ClusterException failure, ClusterSettings settings) {
        Duration window = settings.monitorPingInterval().multipliedBy(2);
        String replaced = swaps.swappedWithin(window.compareTo(MIN_SWAP_GRACE) > 0 ? window : MIN_SWAP_GRACE);
        if (failure.code() != ErrorCode.NOT_ENOUGH_PEERS || replaced.isEmpty()) {
            return failure;
        }
        return new ClusterException(
                ErrorCode.UNAVAILABLE,
                replaced + " was just replaced, and metrics are still incomplete: " + failure.getMessage(),
                failure);
    }

    /** Whether a failure will go away once the metrics have arrived. */
    public static boolean isWaitingForMetrics(ClusterException failure) {
        return failure.code() == ErrorCode.UNAVAILABLE
                && failure.getCause() instanceof ClusterException cause
                && cause.code() == ErrorCode.NOT_ENOUGH_PEERS;
    }
}
