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
package org.pinion.ipfsconnector.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.ServiceLoader;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.config.TestSection;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.network.PeeringJob;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.libp2p.api.BlockExchanges;
import org.pinion.libp2p.api.ConnectionLimits;
import org.pinion.libp2p.api.ExchangeBlockstore;
import org.pinion.libp2p.api.ExchangeSettings;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Routings;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.part.Parts;

/** The node's network with real hosts and a delegated router on the loopback device. */
class NetworkTest {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final Multiaddr REFUSING = Multiaddr.parse("/ip4/127.0.0.1/tcp/1");
    private static final byte[] DATA = {1, 2, 3};
    private static final Cid CID = Cid.v1(Cid.RAW, Multihash.sha256(DATA));

    private final ExecutorsComponent executors = new ExecutorsComponent();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<Multiaddr> providers = new CopyOnWriteArrayList<>();
    private final List<Multiaddr> locations = new CopyOnWriteArrayList<>();
    private final List<Host> nodeHosts = new ArrayList<>();
    private final Path folder;

    NetworkTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        executors.close();
    }

    private static <T> T load(Class<T> type) {
        return ServiceLoader.load(type).findFirst().orElseThrow();
    }

    private IpfsNetwork network() throws IOException {
        return network(Map.of());
    }

    private IpfsNetwork network(Map<String, Object> settings) throws IOException {
        HttpServer router = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve(router, "providers", "Providers", providers);
        serve(router, "peers", "Peers", locations);
        router.start();
        opened.push(() -> router.stop(0));
        Map<String, Object> section = new HashMap<>();
        section.put("listen.multiaddresses", new String[] {"/ip4/127.0.0.1/tcp/0"});
        section.put("routing", "delegated");
        section.put(
                "routing.endpoints",
                new String[] {"http://127.0.0.1:" + router.getAddress().getPort()});
        section.putAll(settings);
        HostFactory hosts = wanted -> {
            Host host = load(HostFactory.class).open(wanted);
            nodeHosts.add(host);
            return host;
        };
        IpfsNetwork network = IpfsNetwork.open(
                EmbeddedSettings.of(TestSection.of("ipfs_connector.embedded", section))
                        .network(List.of(), null),
                folder.resolve("key"),
                new IpfsNetwork.Parts(
                        hosts, load(BlockExchanges.class), load(Routings.class), executors, () -> Denylist.NONE),
                () -> null);
        opened.push(network);
        return network;
    }

    private static void serve(HttpServer router, String route, String field, List<Multiaddr> records) {
        router.createContext("/routing/v1/" + route, exchange -> {
            byte[] body = records.stream()
                    .map(record -> "{\"Schema\":\"peer\",\"ID\":\""
                            + record.peerId().orElseThrow() + "\",\"Addrs\":[\"" + record.withoutPeerId() + "\"]}")
                    .collect(Collectors.joining(",", "{\"" + field + "\":[", "]}"))
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }

    private Host host() throws IOException {
        Host host = load(HostFactory.class)
                .open(HostSettings.of(PrivateKey.generate(KeyType.ED25519))
                        .withListen(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0"))));
        opened.push(host);
        return host;
    }

    private Host holder() throws IOException {
        Host host = host();
        ExchangeBlockstore blocks = new ExchangeBlockstore() {
            @Override
            public Optional<byte[]> get(Cid cid) {
                return Optional.of(DATA);
            }

            @Override
            public OptionalLong size(Cid cid) {
                return OptionalLong.of(DATA.length);
            }
        };
        opened.push(load(BlockExchanges.class).open(host, blocks, ExchangeSettings.DEFAULT));
        return host;
    }

    private static Multiaddr address(Host host) {
        return host.listenAddresses().get(0).withPeerId(host.id());
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as(what).isLessThan(end);
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    /** Closes every connection that may be closed, but for a new one. */
    private PeerId trim(IpfsNetwork network) throws IOException {
        nodeHosts.get(0).limit(ConnectionLimits.DEFAULT.withWater(0, 1, Duration.ZERO), DEADLINE);
        Host newest = host();
        network.reach(newest.id(), newest.listenAddresses()).join();
        return newest.id();
    }

    @Test
    void membersPeeringsAndTheOriginsOfRunningPinsAreNotTrimmed() throws Exception {
        IpfsNetwork network = network();
        Host member = host();
        Host origin = host();
        Host peer = host();
        Host stranger = host();
        opened.push(
                new PeeringJob(network, List.of(address(peer)), new Parts(new TestServices().context()), executors));
        network.connect(List.of(address(member))).join();
        Registration pin = network.connectOrigins(List.of(address(origin)));
        network.reach(stranger.id(), stranger.listenAddresses()).join();
        await("four connections", () -> network.peers().size() == 4);

        PeerId newest = trim(network);
        assertThat(network.peers()).containsExactlyInAnyOrder(member.id(), origin.id(), peer.id(), newest);

        pin.close();
        newest = trim(network);
        assertThat(network.peers()).containsExactlyInAnyOrder(member.id(), peer.id(), newest);
    }

    @Test
    void membersPeeringsAndOriginsThatMovedAreLookedUp() throws Exception {
        IpfsNetwork network = network();
        List<Host> moved = List.of(host(), host(), host());
        moved.forEach(host -> locations.add(address(host)));
        opened.push(new PeeringJob(
                network,
                List.of(REFUSING.withPeerId(moved.get(0).id())),
                new Parts(new TestServices().context()),
                executors));
        network.connect(List.of(REFUSING.withPeerId(moved.get(1).id()))).join();
        opened.push(
                network.connectOrigins(List.of(REFUSING.withPeerId(moved.get(2).id()))));

        await("all three are connected", () -> network.peers().size() == 3);
    }

    @Test
    void aProviderThatMovedIsLookedUpDuringItsDialBackoff() throws Exception {
        IpfsNetwork network = network();
        Host holder = holder();
        assertThat(network.reach(holder.id(), List.of(REFUSING))).failsWithin(DEADLINE);
        providers.add(REFUSING.withPeerId(holder.id()));
        locations.add(address(holder));

        assertThat(network.want(CID, DEADLINE).join()).isEqualTo(DATA);
    }

    @Test
    @Tag("slow")
    void aHundredSilentProvidersDoNotHoldUpTheLivingOne() throws Exception {
        IpfsNetwork network = network();
        // only a search that does not wait for the silent ones can end within the deadline
        nodeHosts.get(0).limit(new ConnectionLimits(32, 96, DEADLINE, 8, 64, 512), DEADLINE.multipliedBy(2));
        ServerSocket silent = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
        opened.push(silent);
        for (int i = 0; i < 100; i++) {
            PeerId dead = PeerId.ofBytes(Multihash.sha256(new byte[] {(byte) i}).bytes());
            providers.add(Multiaddr.parse("/ip4/127.0.0.1/tcp/" + silent.getLocalPort())
                    .withPeerId(dead));
        }
        providers.add(address(holder()));

        assertThat(network.want(CID, DEADLINE).join()).isEqualTo(DATA);
    }

    @Test
    @Tag("slow")
    void providersThatConnectButDoNotDeliverDoNotEndTheSearchForGood() throws Exception {
        IpfsNetwork network = network();
        for (int i = 0; i < 45; i++) {
            providers.add(address(host()));
        }
        providers.add(address(holder()));

        assertThat(network.want(CID, DEADLINE).join()).isEqualTo(DATA);
    }

    @Test
    void aPeeringNodeWithAnotherSwarmKeyIsNamedWhenAFetchFails() throws Exception {
        IpfsNetwork network = network(Map.of("routing", "none"));
        Host stranger = load(HostFactory.class)
                .open(HostSettings.of(PrivateKey.generate(KeyType.ED25519))
                        .withSecret(NetworkSecret.ofHex("ab".repeat(32)))
                        .withListen(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0"))));
        opened.push(stranger);
        opened.push(new PeeringJob(
                network, List.of(address(stranger)), new Parts(new TestServices().context()), executors));

        await("the dial has failed", () -> !network.keyMismatch().isEmpty());

        assertThat(network.outcome(CID, CID)).contains("swarm key of " + stranger.id());
    }

    @Test
    void aNodeThatReachesNoBootstrapPeerSaysWhy() throws Exception {
        IpfsNetwork network = network(Map.of("routing", "dht", "routing.bootstrap", new String[] {
            REFUSING.withPeerId(host().id()).toString()
        }));

        await("the dial has failed", () -> network.routing().isolation().contains("/tcp/1"));

        assertThat(network.routing().isolation()).contains("reaches none of its 1 bootstrap peers");
    }

    @Test
    void aNodeWithoutADhtIsIsolatedOnceItsRoutersHaveFailed() throws Exception {
        IpfsNetwork network = network(Map.of("routing.endpoints", new String[] {"http://127.0.0.1:1"}));
        assertThat(network.routing().isolation()).isEmpty();

        assertThat(network.routing().findProviders(CID, 1, provider -> {})).failsWithin(DEADLINE);

        assertThat(network.routing().isolation()).contains("127.0.0.1:1");
    }
}
