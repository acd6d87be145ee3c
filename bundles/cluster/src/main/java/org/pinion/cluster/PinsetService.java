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
package org.pinion.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pin and unpin flows. */
final class PinsetService implements Pinset {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    /** After a part was replaced metrics come in for so long at least. */
    private static final Duration REPLACED = Duration.ofSeconds(5);

    /** A failed peer raises one alert, so a move that meets another change has to be tried again at once. */
    private static final int REPIN_ATTEMPTS = 3;

    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<Consensus> consensus;
    private final AllocationEligibility eligibility;
    private final Part<PinState> state;
    private final Part<Monitor> monitor;
    private final Part<Allocator> allocator;
    private final Part<IpfsSwarm> swarm;
    private final Flows flows;
    private final Replacements replacements;
    private final Room room;
    private final Shards shards;
    private final Commits commits;
    private final PinMover mover;
    private final DrainingPeers draining = new DrainingPeers();

    PinsetService(LocalPeer peer) {
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        consensus = peer.part(Consensus.class);
        eligibility = new AllocationEligibility(peer);
        state = peer.part(PinState.class);
        monitor = peer.part(Monitor.class);
        allocator = peer.part(Allocator.class);
        swarm = peer.part(IpfsSwarm.class);
        flows = new Flows(peer, config, state, consensus, monitor, allocator);
        replacements = new Replacements(peer);
        room = new Room(peer);
        shards = new Shards(peer);
        commits = new Commits(executors);
        mover = new PinMover(peer, this::log);
    }

    @Override
    public CompletionStage<Pin> pin(Pin pin) {
        return flows.patiently(PinsetService::isUnmeasured, () -> {
            PinRules.checkWritable(config.get().settings());
            Cid source = pin.options().pinUpdate();
            Pin existing = state.get().get(pin.cid()).orElse(null);
            if (source == null || source.equals(pin.cid())) {
                return pin(pin, existing);
            }
            Pin updated = PinRules.update(stored(source), pin.cid(), pin.options(), now());
            PinRules.checkStaysRecursive(updated, existing);
            return write(updated, existing);
        });
    }

    private CompletionStage<Pin> pin(Pin pin, @Nullable Pin existing) {
        ClusterSettings settings = config.get().settings();
        Pin prepared = PinRules.prepare(pin, existing, settings, now());
        if (prepared.type() == PinType.META || !prepared.allocations().isEmpty() || prepared.isEverywhere()) {
            return write(prepared, existing);
        }
        return writeAllocated(prepared.withAllocations(allocate(prepared, existing, Set.of(), settings)), existing);
    }

    /** Writes a pin whose allocations the caller chose; holders of {@code existing} stay until those have their copies. */
    CompletionStage<Pin> write(Pin pin, @Nullable Pin existing) {
        return mover.write(pin, existing, peer -> false);
    }

    /** As {@link #write}, for allocations that the allocator chose: holders with a complete copy are preferred to them. */
    CompletionStage<Pin> writeAllocated(Pin pin, @Nullable Pin existing) {
        return existing == null
                ? log(pin)
                : mover.write(pin, existing, candidates(Set.of(), config.get().settings())::containsKey);
    }

    /**
     * Moves a pin away from a failed peer, if it has too few copies without that one.
     *
     * @return whether it was moved
     */
    CompletionStage<Boolean> repin(Cid cid, PeerId failed) {
        return repin(cid, failed, REPIN_ATTEMPTS);
    }

    private CompletionStage<Boolean> repin(Cid cid, PeerId failed, int attempts) {
        return flows.begin(() -> {
            Pin pin = state.get().get(cid).orElse(null);
            if (attempts == 0
                    || pin == null
                    || pin.isExpired(now())
                    || !pin.allocations().contains(failed)) {
                return CompletableFuture.completedFuture(false);
            }
            List<PeerId> targets =
                    allocate(pin, pin, Set.of(failed), config.get().settings());
            return targets.equals(pin.allocations())
                    ? CompletableFuture.completedFuture(false)
                    : mover.move(pin, targets, MovePlan.UNLESS_FAILED)
                            .thenCompose(step -> step.isPresent()
                                    ? CompletableFuture.completedFuture(true)
                                    : repin(cid, failed, attempts - 1));
        });
    }

    /** The allocations of a stored pin with a holder replaced, as far as other peers have free space. */
    List<PeerId> replacing(Pin stored, PeerId holder) {
        List<PeerId> others = stored.allocations().stream()
                .filter(peer -> !peer.equals(holder))
                .toList();
        return Allocation.refill(
                request(stored, others, Set.of(holder), config.get().settings()), allocator.get()::allocate);
    }

    /** Changes the allocations of stored pins. */
    PinMover mover() {
        return mover;
    }

    /** The peers that get no new pins from this peer. */
    DrainingPeers draining() {
        return draining;
    }

    /** Writes a pin as it is. */
    CompletionStage<Pin> log(Pin pin) {
        Consensus consensus = this.consensus.get();
        LOG.debug("pinning {} on {}", pin.cid(), pin.isEverywhere() ? "all peers" : pin.allocations());
        return commits.make("LogPin", pin, () -> consensus.logPin(pin));
    }

    /** Peers for a pin: first those that {@code existing} has. */
    List<PeerId> allocate(Pin pin, @Nullable Pin existing, Set<PeerId> avoid, ClusterSettings settings) {
        Allocation.Request request =
                request(pin, existing == null ? List.of() : existing.allocations(), avoid, settings);
        try {
            return Allocation.of(request, allocator.get()::allocate);
        } catch (ClusterException e) {
            throw whileReplaced(e, settings);
        }
    }

    private Allocation.Request request(Pin pin, List<PeerId> current, Set<PeerId> avoid, ClusterSettings settings) {
        return new Allocation.Request(
                pin.cid(),
                pin.options().replicationMin(),
                pin.options().replicationMax(),
                current,
                new HashSet<>(pin.options().userAllocations()),
                room.full(),
                candidates(avoid, settings));
    }

    /** The peers that may be allocated a pin now, with the metrics that the allocator needs. */
    Map<PeerId, Map<String, Metric>> candidates(Set<PeerId> avoid, ClusterSettings settings) {
        Monitor monitor = this.monitor.get();
        Predicate<PeerId> eligible = allowed(settings);
        Instant now = now();
        // The informers' metrics of a dead peer can outlive its ping.
        Predicate<PeerId> dead = peer -> monitor.latest("ping", peer)
                .filter(ping -> ping.isDiscardable(now))
                .isPresent();
        return Allocation.complete(
                allocator.get().metrics(),
                monitor::latest,
                peer -> !avoid.contains(peer) && !draining.contains(peer) && eligible.test(peer) && !dead.test(peer));
    }

    /** Too few peers with metrics, just after something that metrics depend on was replaced: soon there are more. */
    private ClusterException whileReplaced(ClusterException failure, ClusterSettings settings) {
        Duration lately = settings.monitorPingInterval().multipliedBy(2);
        String replaced = replacements.within(lately.compareTo(REPLACED) > 0 ? lately : REPLACED);
        if (failure.code() != ErrorCode.NOT_ENOUGH_PEERS || replaced.isEmpty()) {
            return failure;
        }
        return new ClusterException(
                ErrorCode.UNAVAILABLE,
                replaced + " was replaced a moment ago, metrics are not complete yet: " + failure.getMessage(),
                failure);
    }

    /** Whether a failure is over when metrics have come in. */
    static boolean isUnmeasured(ClusterException failure) {
        return failure.code() == ErrorCode.UNAVAILABLE
                && failure.getCause() instanceof ClusterException cause
                && cause.code() == ErrorCode.NOT_ENOUGH_PEERS;
    }

    Predicate<PeerId> allowed(ClusterSettings settings) {
        return eligibility.filter(settings);
    }

    @Override
    public CompletionStage<Pin> pinPath(String path, PinOptions options) {
        return flows.begin(() -> {
            PinRules.checkWritable(config.get().settings());
            return resolve(path).thenCompose(cid -> pin(Pin.of(cid, options)));
        });
    }

    @Override
    public CompletionStage<Pin> unpinPath(String path) {
        return flows.begin(() -> {
            PinRules.checkWritable(config.get().settings());
            return resolve(path).thenCompose(this::unpin);
        });
    }

    private CompletionStage<Cid> resolve(String path) {
        Optional<Cid> known = IpfsPath.cid(path);
        return known.isPresent()
                ? CompletableFuture.completedFuture(known.get())
                : swarm.call(node -> node.resolve(IpfsPath.withNamespace(path)));
    }

    @Override
    public CompletionStage<Pin> unpin(Cid cid) {
        return flows.begin(() -> {
            PinRules.checkWritable(config.get().settings());
            Pin pin = stored(cid);
            return switch (pin.type()) {
                case DATA, BAD -> logUnpin(pin);
                case SHARD -> throw PinRules.refused("cannot unpin a shard directly. Unpin content root CID instead");
                case CLUSTER_DAG ->
                    throw PinRules.refused("cannot unpin a Cluster DAG directly. Unpin content root CID instead");
                case META -> shards.unpin(pin);
            };
        });
    }

    /** Removes a pin alone. */
    CompletionStage<Pin> logUnpin(Pin pin) {
        Consensus consensus = this.consensus.get();
        return commits.make("LogUnpin", pin, () -> consensus.logUnpin(pin));
    }

    /** What writes to the pin set. */
    Commits commits() {
        return commits;
    }

    /** The parts of sharded content. */
    Shards shards() {
        return shards;
    }

    private Pin stored(Cid cid) {
        return state.get().get(cid).orElseThrow(PinRules::notPinned);
    }

    @Override
    public Optional<Pin> get(Cid cid) {
        return state.get().get(cid);
    }

    @Override
    public Cursor<Pin> list(@Nullable Cid after) {
        return state.get().list(after);
    }

    @Override
    public CompletionStage<List<PeerId>> allocateBlocks(Pin pin) {
        return flows.begin(() -> {
            ClusterSettings settings = config.get().settings();
            PinRules.checkWritable(settings);
            // the CID is that of some block: its own pin, if there is one, is not what is being added
            Pin prepared = PinRules.prepare(pin, null, settings, now());
            List<PeerId> peers = prepared.isEverywhere()
                    ? this.monitor.get().latest("ping").stream()
                            .map(Metric::peer)
                            .filter(eligibility.members())
                            .toList()
                    : allocate(prepared, null, Set.of(), settings);
            return CompletableFuture.completedFuture(peers);
        });
    }

    private Instant now() {
        return executors.clock().instant();
    }
}
