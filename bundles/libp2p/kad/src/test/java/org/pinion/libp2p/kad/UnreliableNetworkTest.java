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
package org.pinion.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.libp2p.api.DhtOptions;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.PeerAddresses;
import org.pinion.libp2p.api.Reachability;
import org.pinion.libp2p.api.RecordStore;
import org.pinion.libp2p.api.Routing;
import org.pinion.libp2p.api.RoutingSettings;
import org.pinion.libp2p.api.RoutingSettings.Mode;
import org.pinion.libp2p.api.Stream;

/** Real hosts on loopback with silent peers, outages and a failing store. */
class UnreliableNetworkTest {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    /** A test that waits for a timeout misses its deadline. */
    private static final Duration NEVER = Duration.ofHours(1);

    private static final RoutingSettings SETTINGS =
            new RoutingSettings(Mode.SERVER, Mode.AUTO, 20, 10, 3, NEVER, NEVER, NEVER);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    private record Node(Host host, Routing routing) {
        void meet(Host other) throws Exception {
            await(host.connect(other.id(), other.addresses()));
            until("the peer is in the table", () -> routing.peers().contains(other.id()));
        }

        List<PeerAddresses> providers(byte[] key) throws Exception {
            List<PeerAddresses> found = new CopyOnWriteArrayList<>();
            await(routing.findProviders(key, 10_000, found::add));
            return found;
        }
    }

    @AfterEach
    void closeAll() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private Host host() throws IOException {
        Host host = ServiceLoader.load(HostFactory.class)
                .findFirst()
                .orElseThrow()
                .open(HostSettings.of(PrivateKey.generate(KeyType.ED25519))
                        .withListen(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0"))));
        opened.push(host);
        return host;
    }

    private Node node(Host host, DhtOptions options) {
        Routing routing = new KadRoutings().open(host, SETTINGS, options);
        opened.push(routing);
        return new Node(host, routing);
    }

    private Node node() throws IOException {
        return node(host(), DhtOptions.DEFAULT);
    }

    /** A server that echoes every request while it is up, and otherwise handles streams in another way. */
    private Host echoingServer(AtomicBoolean up, boolean resetsWhenDown) throws IOException {
        Host host = host();
        host.handle(Scope.LAN.protocol(), stream -> {
            if (up.get()) {
                echo(stream, new MessageReader(stream, Limits.REQUEST_BYTES));
            } else if (resetsWhenDown) {
                stream.reset(Stream.RESET_NONE);
            }
        });
        return host;
    }

    private static void echo(Stream stream, MessageReader reader) {
        CompletionStage<?> unused = reader.read()
                .thenCompose(message -> message.isEmpty()
                        ? stream.closeWrite()
                        : MessageWriter.write(stream, message.get()).thenRunAsync(() -> echo(stream, reader)));
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
    }

    private static void until(String what, BooleanSupplier condition) {
        Await.until(what, DEADLINE, () -> condition.getAsBoolean() ? "" : "not yet", () -> "");
    }

    private static byte[] key(int number) {
        return Multihash.sha256(ByteBuffer.allocate(4).putInt(number).array()).bytes();
    }

    @Test
    @Tag("slow")
    void lookupsAndProvidesDoNotWaitForTheTimeoutOfASilentPeer() throws Exception {
        Node owner = node();
        Node seeker = node();
        AtomicBoolean up = new AtomicBoolean(true);
        List<Host> servers = new ArrayList<>(List.of(echoingServer(up, false)));
        for (int i = 0; i < 3; i++) {
            servers.add(node().host());
        }
        for (Host server : servers) {
            owner.meet(server);
            seeker.meet(server);
        }
        up.set(false);
        assertThat(await(owner.routing().provide(List.of(key(1)))).get(0)).isGreaterThanOrEqualTo(3);
        assertThat(seeker.providers(key(1)))
                .extracting(PeerAddresses::id)
                .containsExactly(owner.host().id());
        assertThat(await(seeker.routing().closestPeers(key(2)))).hasSizeGreaterThanOrEqualTo(3);
        assertThatThrownBy(() -> await(seeker.routing().findPeer(TestPeers.peer(1))))
                .hasMessageContaining("nobody who was asked knows");
    }

    @Test
    void providersAreReportedWhileTheLookupRunsAndCancelledLookupsFreeTheirSlots() throws Exception {
        Node owner = node();
        Node seeker = node();
        seeker.meet(owner.host());
        owner.meet(seeker.host());
        await(owner.routing().provide(List.of(key(1))));
        AtomicBoolean up = new AtomicBoolean(true);
        seeker.meet(echoingServer(up, false));
        up.set(false);
        for (int i = 0; i < 2 * Limits.SEARCHES; i++) {
            CompletableFuture<PeerAddresses> first = new CompletableFuture<>();
            CompletableFuture<Void> lookup = seeker.routing().findProviders(key(1), 10_000, first::complete);
            assertThat(await(first).id()).isEqualTo(owner.host().id());
            assertThat(lookup.cancel(false)).isTrue();
        }
    }

    @Test
    void providingResumesThroughEvictedPeersAfterAnOutage() throws Exception {
        Node owner = node();
        AtomicBoolean up = new AtomicBoolean(true);
        Host server = echoingServer(up, true);
        owner.meet(server);
        up.set(false);
        await(owner.routing().refresh());
        assertThat(owner.routing().peers()).isEmpty();
        owner.host().disconnect(server.id());
        assertThatThrownBy(() -> await(owner.routing().provide(List.of(key(1)))))
                .hasMessageContaining("no peer of the DHT is connected");
        owner.host().disconnect(server.id());
        until("the connection is closed", () -> owner.host().connections().isEmpty());
        up.set(true);
        assertThat(await(owner.routing().provide(List.of(key(1))))).containsExactly(1);
    }

    @Test
    @Tag("slow")
    void aServerThatEchoesProviderRecordsAcceptsMoreThanItsSendWindow() throws Exception {
        Node owner = node();
        owner.meet(echoingServer(new AtomicBoolean(true), false));
        List<byte[]> keys =
                IntStream.range(0, 10_000).mapToObj(UnreliableNetworkTest::key).toList();
        // Ten thousand records take a busy machine longer than the usual deadline.
        assertThat(owner.routing().provide(keys).toCompletableFuture().get(3, TimeUnit.MINUTES))
                .containsOnly(1);
    }

    @Test
    void aPeerOnTheLanGetsTheRecordButDoesNotCountWhenThePublicDhtIsExpected() throws Exception {
        Node owner = node(host(), new DhtOptions(null, true));
        Node neighbour = node();
        owner.meet(neighbour.host());
        assertThatThrownBy(() -> await(owner.routing().provide(List.of(key(1)))))
                .hasMessageContaining("no peer of the public DHT is connected");
        assertThat(neighbour.providers(key(1)))
                .extracting(PeerAddresses::id)
                .containsExactly(owner.host().id());
    }

    @Test
    @Tag("slow")
    void autoModeServesThePublicDhtOnlyWhileRecordsCanBeStored() throws Exception {
        Host real = host();
        Host reachable = (Host) Proxy.newProxyInstance(
                Host.class.getClassLoader(),
                new Class<?>[] {Host.class},
                (proxy, method, arguments) ->
                        method.getName().equals("reachability") ? Reachability.PUBLIC : method.invoke(real, arguments));
        FillingStore store = new FillingStore();
        node(reachable, new DhtOptions(store, false));
        Node client = node();
        client.meet(real);
        BooleanSupplier serves =
                () -> client.host().peerstore().protocols(real.id()).contains(Scope.WAN.protocol());
        until("it serves", serves);

        store.full = true;
        assertThat(await(client.routing().provide(List.of(key(1))))).containsExactly(0);
        until("it is a client", () -> !serves.getAsBoolean());
        store.full = false;
        until("it serves again", serves);
        assertThat(await(client.routing().provide(List.of(key(1))))).containsExactly(1);
    }

    private static final class FillingStore implements RecordStore {
        private final MemoryRecordStore rows = new MemoryRecordStore();
        private volatile boolean full;

        @Override
        public byte @Nullable [] get(byte[] key) {
            return rows.get(key);
        }

        @Override
        public List<Row> scan(byte[] from, byte[] to, int limit) {
            return rows.scan(from, to, limit);
        }

        @Override
        public void write(List<byte[]> deleted, List<Row> stored) {
            if (full) {
                throw new IllegalStateException("the disk is full");
            }
            rows.write(deleted, stored);
        }
    }
}
