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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ComponentSwaps;
import org.pinion.cluster.heartbeat.FullPeers;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;

/** Chooses the peers for a pin: gathers the candidates and their metrics, and lets the allocator rank them. Any thread. */
public final class PinAllocator {
    /** The least time that metrics are given to arrive after a component was replaced. */
    private static final Duration MIN_SWAP_GRACE = Duration.ofSeconds(5);

    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<Monitor> monitor;
    private final Part<Allocator> allocator;
    private final AllocationEligibility eligibility;
    private final ComponentSwaps swaps;
    private final FullPeers fullPeers;
    private final DrainingPeers draining = new DrainingPeers();

    /**
     * The result of an allocation.
     *
     * @param pin the pin with its new allocations
     * @param candidates all peers that could have been chosen
     */
    public record Allocated(Pin pin, Set<PeerId> candidates) {}

    PinAllocator(LocalPeer peer) {
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        monitor = peer.part(Monitor.class);
        allocator = peer.part(Allocator.class);
        eligibility = new AllocationEligibility(peer);
        swaps = new ComponentSwaps(peer);
        fullPeers = new FullPeers(peer);
    }

    /** The live members, which all receive the blocks of a pin that is allocated everywhere. */
    public List<PeerId> everywhere() {
        return monitor.get().latest("ping").stream()
                .map(Metric::peer)
                .filter(eligibility.members())
                .toList();
    }

    /** Allocates a pin. The holders of {@code existing} are kept where possible. */
    public Allocated allocate(Pin pin, @Nullable Pin existing, Set<PeerId> avoid, ClusterSettings settings) {
        AllocationRules.Request request =
                request(pin, existing == null ? List.of() : existing.allocations(), avoid, settings);
        try {
            List<PeerId> peers = AllocationRules.allocate(request, allocator.get()::allocate);
            return new Allocated(pin.withAllocations(peers), request.metrics().keySet());
        } catch (ClusterException e) {
            throw retryableAfterSwap(e, settings);
        }
    }

    /** The allocations of a stored pin with a holder replaced, as far as other peers have free space. */
    List<PeerId> replacing(Pin stored, PeerId holder) {
        List<PeerId> others = stored.allocations().stream()
                .filter(peer -> !peer.equals(holder))
                .toList();
        return AllocationRules.refill(
                request(stored, others, Set.of(holder), config.get().settings()), allocator.get()::allocate);
    }

    private AllocationRules.Request request(
            Pin pin, List<PeerId> current, Set<PeerId> avoid, ClusterSettings settings) {
        return new AllocationRules.Request(
                pin.cid(),
                pin.options().replicationMin(),
                pin.options().replicationMax(),
                current,
                new HashSet<>(pin.options().userAllocations()),
                fullPeers.full(),
                candidates(avoid, settings));
    }

    /** The peers that may be allocated a pin now, with the metrics that the allocator needs. */
    Map<PeerId, Map<String, Metric>> candidates(Set<PeerId> avoid, ClusterSettings settings) {
        Monitor monitor = this.monitor.get();
        Predicate<PeerId> eligible = eligibility.filter(settings);
        Instant now = executors.clock().instant();
        // The informers' metrics of a dead peer can outlive its ping.
        Predicate<PeerId> dead = peer -> monitor.latest("ping", peer)
                .filter(ping -> ping.isDiscardable(now))
                .isPresent();
        return AllocationRules.withAllMetrics(
                allocator.get().metrics(),
                monitor::latest,
                peer -> !avoid.contains(peer) && !draining.contains(peer) && eligible.test(peer) && !dead.test(peer));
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

    /** The peers that get no new pins from this peer. */
    DrainingPeers draining() {
        return draining;
    }
}
