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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Routing;
import org.pinion.libp2p.api.RoutingSettings;
import org.pinion.libp2p.api.Stream;

/** IPNS records among real hosts on loopback. */
class IpnsLookupTest {
    private static final PrivateKey KEY = PrivateKey.generate(KeyType.ED25519);
    private static final PeerId NAME = PeerId.of(KEY);
    private static final byte[] ROUTING_KEY = IpnsNames.routingKey(NAME);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    private record Node(Host host, Routing routing) {}

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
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

    private Node node(Host... known) throws Exception {
        Host host = host();
        Routing routing = new KadRoutings().open(host, RoutingSettings.CLUSTER);
        opened.push(routing);
        for (Host other : known) {
            await(host.connect(other.id(), other.addresses()));
            until("it knows " + other.id(), () -> routing.peers().contains(other.id()) ? "" : "not yet");
        }
        return new Node(host, routing);
    }

    private static void until(String what, Await.Condition condition) {
        Await.until(what, Duration.ofSeconds(20), condition, () -> "");
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
    }

    private static byte[] record(PrivateKey key, long sequence, Duration lifetime) {
        return IpnsRecord.create(key, "/ipfs/bafkqaaa", sequence, Instant.now().plus(lifetime), Duration.ZERO)
                .bytes();
    }

    private KadMessage ask(Node server, KadMessage question) throws Exception {
        Host client = host();
        await(client.connect(server.host.id(), server.host.addresses()));
        Stream stream = await(client.newStream(server.host.id(), List.of(Scope.LAN.protocol())));
        await(MessageWriter.write(stream, KadCodec.encode(question)));
        return KadCodec.decode(await(new MessageReader(stream, 1 << 20).read()).orElseThrow());
    }

    /** A peer that answers every request with the same value. */
    private Host serving(byte[] value) throws IOException {
        Host host = host();
        host.handle(
                Scope.LAN.protocol(),
                stream -> new MessageReader(stream, 1 << 20)
                        .read()
                        .thenCompose(request -> MessageWriter.write(
                                stream,
                                KadCodec.encode(KadCodec.decode(request.orElseThrow())
                                        .answer(new KadMessage.Value(ROUTING_KEY, value, ""), List.of(), List.of())))));
        return host;
    }

    @Test
    void aRecordIsFoundAfterItsPublisherHasLeft() throws Exception {
        Node server = node();
        Node publisher = node(server.host);
        Node reader = node(server.host);
        assertThat(await(reader.routing.getIpnsRecord(NAME))).isEmpty();
        byte[] record = record(KEY, 1, Duration.ofHours(1));
        await(publisher.routing.putIpnsRecord(NAME, record));
        publisher.routing.close();
        assertThat(await(node(server.host).routing.getIpnsRecord(NAME))).contains(record);
    }

    @Test
    void theBestRecordWinsAndStalePeersGetIt() throws Exception {
        byte[] older = record(KEY, 1, Duration.ofHours(9));
        byte[] newer = record(KEY, 2, Duration.ofHours(1));
        Node stale = node();
        Node current = node();
        ask(stale, KadMessage.putValue(ROUTING_KEY, older));
        ask(current, KadMessage.putValue(ROUTING_KEY, newer));
        Node reader = node(stale.host, current.host);

        assertThat(await(reader.routing.getIpnsRecord(NAME))).contains(newer);
        until("the stale peer was corrected", () -> {
            KadMessage.Value value =
                    ask(stale, KadMessage.getValue(ROUTING_KEY)).value();
            return value != null && Arrays.equals(value.value(), newer) ? "" : "not yet";
        });
        assertThatThrownBy(() -> await(reader.routing.putIpnsRecord(NAME, older)))
                .hasMessageContaining("can't replace a newer value");
    }

    @Test
    void expiredOversizedAndWronglySignedRecordsAreIgnored() throws Exception {
        byte[] valid = record(KEY, 1, Duration.ofHours(1));
        Node reader = node(
                serving(record(KEY, 9, Duration.ofHours(-1))),
                serving(record(PrivateKey.generate(KeyType.ED25519), 9, Duration.ofHours(1))),
                serving(Arrays.copyOf(record(KEY, 9, Duration.ofHours(1)), IpnsRecord.MAX_BYTES + 1)),
                serving(valid));
        assertThat(await(reader.routing.getIpnsRecord(NAME))).contains(valid);
    }

    @Test
    void withoutPeersNothingIsReportedAsMissingOrPublished() throws Exception {
        Routing alone = node().routing;
        assertThatThrownBy(() -> await(alone.getIpnsRecord(NAME))).hasMessageContaining("no peer of the DHT responded");
        assertThatThrownBy(() -> await(alone.putIpnsRecord(NAME, record(KEY, 1, Duration.ofHours(1)))))
                .hasMessageContaining("no peer of the DHT responded");
    }
}
