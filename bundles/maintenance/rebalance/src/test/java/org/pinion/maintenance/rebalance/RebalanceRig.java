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
package org.pinion.maintenance.rebalance;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.pinion.config.TestSection;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.state.PinState;

/** Rebalance components of several peers, which share records and a controller whose moves the test ends. */
final class RebalanceRig implements ReplicaController, PeerQueries {
    final SimulatedCluster cluster = new SimulatedCluster();
    final Map<PeerId, ManualExecutors> executors = new HashMap<>();
    final Map<PeerId, RebalanceComponent> components = new HashMap<>();
    final Map<PeerId, TestServices> services = new HashMap<>();
    final List<Move> inFlight = new ArrayList<>();
    final List<Move> made = new ArrayList<>();
    final PeerId first = cluster.addPeer(10_000_000_000L);
    final PeerId second = cluster.addPeer(10_000_000_000L);
    PeerId controlling = first;
    Optional<String> hold = Optional.empty();
    final MemoryClusterRecords records = new MemoryClusterRecords();

    RebalanceRig() {
        records.listen((table, key) -> List.copyOf(components.values()).forEach(one -> one.changed(table, key)));
    }

    void start(PeerId peer, Map<String, ?> settings) {
        TestServices parts = new TestServices();
        parts.put(Secrets.class, proxy(Secrets.class, (method, arguments) -> peer));
        parts.put(PinState.class, cluster);
        parts.put(PinSizes.class, cluster);
        parts.put(PeerSpaces.class, cluster);
        parts.put(PeerNames.class, cluster);
        parts.put(Placement.class, () -> cluster);
        parts.put(ClusterRecords.class, records);
        parts.put(ReplicaController.class, this);
        parts.put(PeerQueries.class, this);
        services.put(peer, parts);
        components.put(
                peer,
                new RebalanceComponent(
                        parts.context(),
                        TestSection.of("maintenance.rebalance", settings),
                        executors.computeIfAbsent(peer, any -> new ManualExecutors())));
    }

    void stop(PeerId peer) {
        components.remove(peer).close();
    }

    /** Calls an endpoint with the named flags set. */
    Object call(PeerId peer, String endpoint, String... flags) throws Exception {
        EndpointCall call = proxy(
                EndpointCall.class,
                (method, arguments) ->
                        method.equals("flag") ? (Object) List.of(flags).contains(arguments[0]) : (Object) 2L);
        return components.get(peer).endpoints().stream()
                .filter(one -> one.name().equals(endpoint))
                .findFirst()
                .flatMap(Endpoint::jsonHandler)
                .orElseThrow()
                .respond(call);
    }

    String status(PeerId peer) throws Exception {
        return (String) ((Map<?, ?>) call(peer, "RebalanceStatus")).get("message");
    }

    void advance(Duration time) {
        executors.values().forEach(one -> one.advance(time));
    }

    /** Takes moves as the controller does. */
    void take(int count) {
        for (int i = 0; i < count; i++) {
            components.get(controlling).next().ifPresent(inFlight::add);
        }
    }

    void finish(Predicate<Move> succeeds) {
        while (!inFlight.isEmpty()) {
            Move move = inFlight.remove(0);
            if (succeeds.test(move)) {
                cluster.apply(move);
                made.add(move);
            }
            components.get(controlling).finished(move, succeeds.test(move));
        }
    }

    /** Makes moves for a minute, eight a second. */
    void work(Predicate<Move> succeeds) {
        for (int i = 0; i < 60; i++) {
            take(8);
            finish(succeeds);
            advance(Duration.ofSeconds(1));
        }
    }

    private static <T> T proxy(Class<T> type, BiFunction<String, Object[], Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> answer.apply(method.getName(), arguments)));
    }

    @Override
    public Optional<PeerId> controllingPeer() {
        return Optional.of(controlling);
    }

    @Override
    public Optional<String> holdReason() {
        return hold;
    }

    @Override
    public int movesInFlight() {
        return inFlight.size();
    }

    @Override
    public boolean wasRemoved(PeerId peer) {
        return false;
    }

    @Override
    public boolean isLeaving(PeerId peer) {
        return false;
    }

    @Override
    public void wake() {}

    @Override
    public Cursor<Map<String, Object>> stream(PeerId peer, String name, Map<String, ?> request, Duration idleTimeout) {
        throw new AssertionError("not used");
    }

    @Override
    public CompletableFuture<Map<String, Object>> call(
            PeerId peer, String name, Map<String, ?> request, Duration timeout) {
        RebalanceComponent component = components.get(peer);
        return component == null
                ? CompletableFuture.failedFuture(new ClusterException(ErrorCode.UNAVAILABLE, "unreachable"))
                : CompletableFuture.completedFuture(
                        component.answer(peer, Map.of()).next());
    }
}
