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
package org.pinion.names.publisher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.simulator.SimulatedCluster.await;
import static org.pinion.itests.simulator.SimulatedCluster.drain;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.names.IpnsRouting;
import org.pinion.spi.names.LocalNames;
import org.pinion.spi.names.NameResolver;
import org.pinion.spi.names.ResolvedName;
import org.pinion.spi.records.ClusterRecords;

/** Three simulated peers (under CRDT by default), of which the first has the lowest ID, and the IPNS network around them. */
abstract class NamesFixture {
    @AutoClose
    final SimulatedCluster cluster;

    final Peer first;
    final Peer second;
    final Peer third;
    final List<Peer> peers;

    /** The IPNS records that peers have sent to the network, in order. */
    final List<IpnsRecord> sent = new ArrayList<>();

    /** What foreign names resolve to; others fail. */
    final Map<String, ResolvedName> foreignNames = new HashMap<>();

    int lookups;

    NamesFixture() {
        this(SimulatedCluster.Mode.CRDT, 1);
    }

    NamesFixture(SimulatedCluster.Mode mode, long seed) {
        this(new SimulatedCluster(mode, seed));
    }

    NamesFixture(SimulatedCluster unstarted) {
        cluster = unstarted;
        first = new Peer();
        second = new Peer();
        third = new Peer();
        peers = List.of(first, second, third);
        peers.forEach(peer -> peer.start(""));
        awaitPings();
    }

    static Cid cid(String content) {
        return Cid.v1(Cid.RAW, Multihash.sha256(content.getBytes(StandardCharsets.UTF_8)));
    }

    /** Lets the peers notice which of them are alive. */
    final void awaitPings() {
        cluster.run(SimulatedCluster.PING.multipliedBy(3));
    }

    void deliver() {
        cluster.run(Duration.ofMillis(100));
    }

    /** A lone peer can publish only if it accepts one copy, so its own setting says so from now on. */
    void separate(Peer peer) {
        peer.machine.environment.putAll(
                Map.of("CLUSTER_REPLICATIONFACTORMIN", "1", "CLUSTER_REPLICATIONFACTORMAX", "3"));
        if (peer.machine.isUp()) {
            peer.machine
                    .get(LiveConfig.class)
                    .set("cluster", "{\"replication_factor_min\": 1, \"replication_factor_max\": 3}");
        }
        cluster.partition(peer.machine.index);
        awaitPings();
    }

    /** Sets the clocks forward, and lets the periodic work run once. */
    void skip(Duration time) {
        cluster.peers.forEach(peer -> peer.clockOffset = peer.clockOffset.plus(time));
        cluster.run(Duration.ofSeconds(65));
    }

    Map<Cid, Pin> settledPins() {
        cluster.settle();
        return second.machine.operator().list().stream().collect(Collectors.toMap(Pin::cid, pin -> pin));
    }

    void putRecord(String table, String key, byte[] value) {
        await(first.records().put(table, key, value));
        deliver();
    }

    private static <T> CompletableFuture<T> found(Optional<T> value) {
        return value.map(CompletableFuture::completedFuture)
                .orElseGet(() ->
                        CompletableFuture.failedFuture(new ClusterException(ErrorCode.NOT_FOUND, "no such record")));
    }

    /** A peer and its client, whose commands return once their writes have been delivered. */
    final class Peer {
        final SimulatedPeer machine = cluster.addPeer();
        Caller caller = Caller.operator("", "");

        /** Why no other node accepts its records; null if they do. */
        ClusterException outage;

        void start(String secret) {
            machine.secrets.put("secret", '"' + secret + '"');
            machine.start();
            provide(NodeBlocks.class, Map.of());
            provide(
                    IpnsRouting.class,
                    Map.of(
                            "put",
                            put -> send((IpnsRecord) put[0], (Boolean) put[1]),
                            "lookUp",
                            name -> found(sent.stream()
                                    .filter(record -> record.name().equals(name[0]))
                                    .max(IpnsRecord.PRECEDENCE))));
            provide(NameResolver.class, Map.of("resolve", path -> {
                lookups++;
                return found(Optional.ofNullable(foreignNames.get(path[0].toString())));
            }));
        }

        private CompletableFuture<Void> send(IpnsRecord record, boolean allowOffline) {
            if (outage == null) {
                sent.add(record);
            }
            return outage == null || allowOffline
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(outage);
        }

        <T> void provide(Class<T> type, Map<String, Function<Object[], ?>> methods) {
            machine.process().services.put(type, stub(type, methods));
        }

        void stop() {
            machine.kill();
            awaitPings();
        }

        ClusterRecords records() {
            return machine.get(ClusterRecords.class);
        }

        Object call(String operation, String... parameters) {
            Object response = machine.as(caller).call(operation, parameters);
            deliver();
            return response;
        }

        String field(String field, String operation, String... parameters) {
            return String.valueOf(((Map<?, ?>) call(operation, parameters)).get(field));
        }

        List<String> column(String field, String operation, String... parameters) {
            return machine.as(caller).column(field, operation, parameters);
        }

        /** Begins to publish {@code blog}, or another name among the parameters. */
        Cursor<?> begin(String content, String... parameters) {
            Stream<String> usual = Stream.of("name=blog", "cid=" + cid(content));
            return (Cursor<?>) call(
                    "NamePublish", Stream.concat(usual, Stream.of(parameters)).toArray(String[]::new));
        }

        /** Begins to publish and waits for the copies, so that the next read can switch the name. */
        Cursor<?> prepare(String content, String... parameters) {
            Cursor<?> publish = begin(content, parameters);
            publish.next();
            cluster.run(Duration.ofSeconds(3));
            return publish;
        }

        Map<?, ?> publish(String content, String... parameters) {
            return finish(begin(content, parameters));
        }

        /** Returns the last line. */
        Map<?, ?> finish(Object progress) {
            List<?> lines = drain((Cursor<?>) progress);
            cluster.run(Duration.ofSeconds(1));
            Map<?, ?> last = (Map<?, ?>) lines.get(lines.size() - 1);
            assertThat(last.get("switched")).isEqualTo(true);
            return last;
        }

        /** The path to which {@code blog} points on this peer. */
        Optional<String> target() {
            return machine.get(ClusterNames.class).find("blog").map(ClusterNames.Target::path);
        }

        /** The record that this peer serves for an {@code /ipns/} path. */
        IpnsRecord record(Object path) {
            return machine.get(LocalNames.class)
                    .record(IpnsNames.parse(path.toString()).orElseThrow())
                    .orElseThrow();
        }
    }
}
