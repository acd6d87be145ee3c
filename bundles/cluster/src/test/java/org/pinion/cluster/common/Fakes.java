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
package org.pinion.cluster.common;

import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pinion.cluster.pinning.PinningModule;
import org.pinion.cluster.pinning.PinsetService;
import org.pinion.cluster.placement.PlacementModule;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.ScannedPinIndexes;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TestSettings;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Metric;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.PinOptions;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.allocator.AllocationRequest;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethod;
import org.pinion.spi.rpc.StatusRows;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.ManagedJob;
import org.pinion.toolkit.internal.MemberAgreement;

/** A peer of a small cluster whose parts are in memory. */
public final class Fakes {
    public static final PeerId SELF = peer(1);

    /** A plain policy such as {@link FakeConsensus} does not trust everybody once it distrusts this ID. */
    public static final PeerId STRANGER =
            PeerId.ofBytes(Multihash.sha256(new byte[0]).bytes());

    public final ManualExecutors executors = new ManualExecutors();
    public final ProblemSources problems = new ProblemSources();
    public final TestServices services = new TestServices();
    public final Informers informers = new Informers();
    public final LocalPeer peer = new LocalPeer(
            SELF, executors, executors.workers("test", 1, 1), new Parts(services.context()), informers, problems);
    public final State state = new State();
    public final FakeConsensus consensus = new FakeConsensus(state);
    public final FakeMonitor monitor = new FakeMonitor(executors);
    public final FakeTracker tracker = new FakeTracker();
    public final ByWeight allocator = new ByWeight();
    public final FakeRpc rpc = new FakeRpc();
    public final ConsensusGateway writer = new ConsensusGateway(peer, List::of);
    private PlacementModule placement;

    public Fakes() {
        settings(settings(false, true));
        services.put(PinState.class, state);
        services.put(PinChanges.class, state);
        services.put(PinGroups.class, state);
        services.put(PinIndexes.class, state);
        services.put(Consensus.class, consensus);
        services.put(TrustPolicy.class, consensus);
        services.put(Monitor.class, monitor);
        services.put(MemberAgreement.class, new AgreeingMembers());
        services.put(PinTracker.class, tracker);
        services.put(RpcClient.class, rpc);
        services.put(Allocator.class, allocator);
    }

    /** The placement of this peer, assembled at the first use. */
    public PlacementModule placement() {
        if (placement == null) {
            placement = new PlacementModule(peer, writer);
        }
        return placement;
    }

    public PinningModule pinning() {
        return new PinningModule(peer, writer, placement(), List::of);
    }

    public PinsetService pinset() {
        return pinning().pinset();
    }

    /** The oldest job with that name. */
    public ManagedJob job(String name) {
        return peer.parts().all(ManagedJob.class, () -> {}).stream()
                .filter(job -> job.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** The cluster host. */
    public void host(Host host) {
        services.remove(Host.class);
        services.add(Host.class, () -> host, Map.of("pinion.host", "cluster"));
    }

    public void settings(ClusterSettings settings) {
        services.put(ClusterConfig.class, () -> settings);
    }

    public void joining(JoinSettings joining) {
        services.put(
                ClusterConfig.class,
                stub(
                        ClusterConfig.class,
                        Map.of(
                                "settings",
                                none -> settings(false, true),
                                "joining",
                                none -> joining,
                                "isPrivate",
                                none -> false,
                                "privacy",
                                none -> Privacy.PUBLIC)));
    }

    public static ClusterSettings settings(boolean follower, boolean disableRepinning) {
        return settings(follower, disableRepinning, ClusterSettings.PinOnly.ALL);
    }

    public static ClusterSettings settings(
            boolean follower, boolean disableRepinning, ClusterSettings.PinOnly pinOnly) {
        return TestSettings.cluster(
                follower, disableRepinning, pinOnly, ClusterSettings.Resources.DEFAULT, Duration.ZERO);
    }

    public static ClusterSettings withMdns(Duration interval) {
        return TestSettings.cluster(
                false, true, ClusterSettings.PinOnly.ALL, ClusterSettings.Resources.DEFAULT, interval);
    }

    public static ClusterSettings withResources(ClusterSettings.Resources resources) {
        return TestSettings.cluster(false, true, ClusterSettings.PinOnly.ALL, resources, Duration.ZERO);
    }

    public static PeerId peer(int number) {
        return PeerId.ofBytes(Multihash.identity(new byte[] {(byte) number}).bytes());
    }

    public static Cid cid(int number) {
        return Cid.v1(Cid.RAW, Multihash.identity(new byte[] {(byte) (number >> 8), (byte) number}));
    }

    public static Pin pin(int number, int min, int max) {
        return Pin.of(cid(number), PinOptions.builder().replication(min, max).build());
    }

    public static PinInfo info(PeerId peer, int number, TrackerStatus status) {
        return PinInfo.of(
                pin(number, -1, -1),
                peer,
                new PeerPinStatus("name", null, List.of(), status, Instant.EPOCH, "", 0, false));
    }

    public static <T> List<T> drain(Cursor<T> cursor) {
        List<T> all = new ArrayList<>();
        try (cursor) {
            for (T next = cursor.next(); next != null; next = cursor.next()) {
                all.add(next);
            }
        }
        return all;
    }

    public static <T> T now(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    /** The pin set. */
    public static final class State extends ScannedPinIndexes implements PinState, PinIndexes {
        public final TreeMap<Cid, Pin> pins;
        public int listings;

        public State() {
            this(new TreeMap<>());
        }

        private State(TreeMap<Cid, Pin> pins) {
            super(pins);
            this.pins = pins;
        }

        @Override
        public Optional<Pin> get(Cid cid) {
            return Optional.ofNullable(pins.get(cid));
        }

        @Override
        public boolean contains(Cid cid) {
            return pins.containsKey(cid);
        }

        @Override
        public Cursor<Pin> list(Cid after) {
            listings++;
            return Cursor.of(List.copyOf((after == null ? pins : pins.tailMap(after, false)).values()));
        }

        @Override
        public long size() {
            return pins.size();
        }

        @Override
        public Cursor<Pin> expiredBefore(Instant when) {
            return Cursor.of(
                    pins.values().stream().filter(pin -> pin.isExpired(when)).toList());
        }

        @Override
        public Cursor<Pin> named(String name) {
            return Cursor.empty();
        }

        @Override
        public Cursor<Pin> find(PinQuery query, Cid after) {
            return list(after).filter(query::matches);
        }
    }

    /** Writes straight to the pin set; trusts all but the distrusted. */
    public static final class FakeConsensus implements Consensus, TrustPolicy {
        final State state;
        public final List<PeerId> peers = new ArrayList<>(List.of(SELF));
        public final List<PeerId> distrusted = new ArrayList<>();
        public final CompletableFuture<Void> ready = new CompletableFuture<>();
        public final List<Cid> unpinned = new ArrayList<>();
        public ClusterException failure;

        /** An unpin takes effect when the stage for its CID completes. */
        public Function<Cid, CompletionStage<Void>> unpinTurn = cid -> CompletableFuture.completedFuture(null);

        FakeConsensus(State state) {
            this.state = state;
        }

        @Override
        public CompletionStage<Void> logPin(Pin pin) {
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            state.pins.put(pin.cid(), pin);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Void> logUnpin(Pin pin) {
            return unpinTurn.apply(pin.cid()).thenRun(() -> {
                state.pins.remove(pin.cid());
                unpinned.add(pin.cid());
            });
        }

        @Override
        public List<PeerId> peers() {
            return List.copyOf(peers);
        }

        @Override
        public Optional<PeerId> leader() {
            return Optional.empty();
        }

        @Override
        public CompletionStage<Void> ready() {
            return ready;
        }

        @Override
        public boolean isTrusted(PeerId peer) {
            return !distrusted.contains(peer);
        }

        @Override
        public void trust(PeerId peer) {
            distrusted.remove(peer);
        }

        @Override
        public void distrust(PeerId peer) {
            distrusted.add(peer);
        }
    }

    /** Keeps the latest metrics. */
    public static final class FakeMonitor implements Monitor {
        final ManualExecutors executors;
        final TreeMap<String, TreeMap<PeerId, Metric>> metrics = new TreeMap<>();
        public final List<Metric> published = new ArrayList<>();
        public boolean fails;

        FakeMonitor(ManualExecutors executors) {
            this.executors = executors;
        }

        public void give(String name, PeerId peer, long weight) {
            log(new Metric(
                    name,
                    peer,
                    Long.toString(weight),
                    Metric.unixNanos(executors.clock().instant().plusSeconds(3600)),
                    true,
                    weight,
                    false,
                    0));
        }

        @Override
        public CompletionStage<Void> publish(Metric metric) {
            if (fails) {
                return CompletableFuture.failedFuture(new IllegalStateException("no network"));
            }
            published.add(metric);
            log(metric);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void log(Metric metric) {
            metrics.computeIfAbsent(metric.name(), key -> new TreeMap<>()).put(metric.peer(), metric);
        }

        @Override
        public List<Metric> latest(String name) {
            return metrics.getOrDefault(name, new TreeMap<>()).values().stream()
                    .filter(metric -> !metric.isDiscardable(executors.clock().instant()))
                    .toList();
        }

        @Override
        public Optional<Metric> latest(String name, PeerId peer) {
            return Optional.ofNullable(
                    metrics.getOrDefault(name, new TreeMap<>()).get(peer));
        }

        @Override
        public List<String> names() {
            return List.copyOf(metrics.keySet());
        }
    }

    /** Heavier peers first. */
    public static final class ByWeight implements Allocator {
        public int metricLookups;

        @Override
        public List<String> metrics() {
            metricLookups++;
            return List.of("freespace");
        }

        @Override
        public List<PeerId> allocate(AllocationRequest request) {
            List<PeerId> order = new ArrayList<>(sorted(request.preferred()));
            order.addAll(sorted(request.candidates()));
            return order;
        }

        private static List<PeerId> sorted(Map<PeerId, Map<String, Metric>> peers) {
            return peers.keySet().stream()
                    .sorted((a, b) -> Long.compare(
                            peers.get(b).get("freespace").weight(),
                            peers.get(a).get("freespace").weight()))
                    .toList();
        }
    }

    /** Answers with prepared rows. */
    public static final class FakeTracker implements PinTracker {
        public final List<PinInfo> rows = new ArrayList<>();
        public int recoveries;

        @Override
        public void track(Pin pin) {}

        @Override
        public void untrack(Pin pin) {}

        @Override
        public CompletionStage<PinInfo> status(Cid cid) {
            return CompletableFuture.completedFuture(rows.stream()
                    .filter(row -> row.cid().equals(cid))
                    .findFirst()
                    .orElseThrow());
        }

        @Override
        public Cursor<PinInfo> statusAll(StatusFilter filter) {
            return Cursor.of(rows);
        }

        @Override
        public CompletionStage<PinInfo> recover(Cid cid) {
            return status(cid);
        }

        @Override
        public Cursor<PinInfo> recoverAll() {
            recoveries++;
            return Cursor.of(rows);
        }

        @Override
        public long pinQueueSize() {
            return 0;
        }
    }

    /** Answers with what the test put under the peer. */
    public static final class FakeRpc implements RpcClient {
        public final Map<PeerId, Function<RpcMethod<?, ?>, Object>> answers = new HashMap<>();
        public final List<String> calls = new ArrayList<>();

        @Override
        @SuppressWarnings("unchecked")
        public <A, R> CompletableFuture<R> call(PeerId peer, RpcMethod<A, R> method, A argument, Duration timeout) {
            calls.add(method + " " + peer);
            try {
                return CompletableFuture.completedFuture((R) answers.get(peer).apply(method));
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        @SuppressWarnings("unchecked")
        public <A, R> Cursor<R> stream(PeerId peer, RpcMethod<A, R> method, Cursor<A> arguments, Duration idle) {
            calls.add(method + " " + peer);
            Object rows = answers.get(peer).apply(method);
            return Cursor.of(
                    method.result() == StatusRows.class
                            ? (List<R>) List.of(new StatusRows((List<PinInfo>) rows))
                            : (List<R>) rows);
        }
    }
}
