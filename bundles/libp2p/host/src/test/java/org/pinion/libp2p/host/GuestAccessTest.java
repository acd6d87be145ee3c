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
package org.pinion.libp2p.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.ConnectionLimits;
import org.pinion.libp2p.api.GuestAccess;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.host.multistream.Tokens;
import org.pinion.libp2p.host.pnet.PnetCipher;

/** Connections under a guest key, beside those of the host's own network. */
class GuestAccessTest {
    private static final NetworkSecret SECRET = NetworkSecret.ofHex("11".repeat(32));
    private static final NetworkSecret KEY = NetworkSecret.ofHex("22".repeat(32));
    private static final String GUESTS = "/test/guests";
    private static final String MEMBERS = "/test/members";

    private final List<Host> hosts = new ArrayList<>();

    @AfterEach
    void close() {
        hosts.forEach(Host::close);
    }

    private Host open(@Nullable NetworkSecret secret, String... listen) throws IOException {
        Host host = new NettyHostFactory()
                .open(HostSettings.of(PrivateKey.generate(KeyType.ED25519))
                        .withSecret(secret)
                        .withLimits(ConnectionLimits.DEFAULT, Duration.ofSeconds(15))
                        .withListen(Arrays.stream(listen).map(Multiaddr::parse).toList()));
        hosts.add(host);
        host.handle(MEMBERS, GuestAccessTest::sendPeerId);
        return host;
    }

    private static void sendPeerId(Stream stream) {
        MessageWriter.write(stream, stream.remotePeer().bytes()).thenRun(stream::close);
    }

    private static GuestAccess guests(Host host) {
        return host.guests().orElseThrow();
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
    }

    private static PeerId request(Connection connection, String protocol) throws Exception {
        Stream stream = await(connection.newStream(List.of(protocol)));
        byte[] response = await(new MessageReader(stream, 100).read()).orElseThrow();
        stream.close();
        return PeerId.ofBytes(response);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/tcp/0/ws"})
    void aGuestReachesOneProtocolAndIsNoPeer(String listen) throws Exception {
        Host host = open(SECRET, listen);
        guests(host).admit(KEY, GUESTS, GuestAccessTest::sendPeerId);
        Host guest = open(null);
        Connection connection = await(guests(guest).visit(host.id(), host.addresses(), KEY));

        assertThat(request(connection, GUESTS)).isEqualTo(guest.id());
        for (String protocol : List.of(MEMBERS, "/ipfs/id/1.0.0", "/ipfs/ping/1.0.0")) {
            Connection another = await(guests(guest).visit(host.id(), host.addresses(), KEY));
            assertThatThrownBy(() -> await(another.newStream(List.of(protocol))))
                    .cause()
                    .isInstanceOfSatisfying(
                            NetworkException.class,
                            refusal -> assertThat(refusal.reason())
                                    .isEqualTo(NetworkException.Reason.PROTOCOL_NOT_SUPPORTED));
        }
        assertThat(host.connections()).isEmpty();
        assertThat(host.peerstore().peers()).isEmpty();
        assertThatThrownBy(() -> await(host.newStream(guest.id(), List.of(MEMBERS))))
                .hasCauseInstanceOf(NetworkException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void membersAndGuestsShareThePortButNoProtocol(boolean hasSecret) throws Exception {
        NetworkSecret secret = hasSecret ? SECRET : null;
        Host host = open(secret, "/ip4/127.0.0.1/tcp/0");
        guests(host).admit(KEY, GUESTS, GuestAccessTest::sendPeerId);
        Host member = open(secret);
        Connection connection = await(member.connect(host.id(), host.addresses()));

        assertThat(request(connection, MEMBERS)).isEqualTo(member.id());
        assertThatThrownBy(() -> request(connection, GUESTS)).hasCauseInstanceOf(NetworkException.class);
        assertThat(request(await(guests(member).visit(host.id(), host.addresses(), KEY)), GUESTS))
                .isEqualTo(member.id());
    }

    @Test
    void withdrawingAKeyEndsItsConnectionsAndRefusesNewOnes() throws Exception {
        Host host = open(SECRET, "/ip4/127.0.0.1/tcp/0");
        Registration key = guests(host).admit(KEY, GUESTS, GuestAccessTest::sendPeerId);
        guests(host).admit(NetworkSecret.ofHex("33".repeat(32)), GUESTS, GuestAccessTest::sendPeerId);
        GuestAccess guest = guests(open(null));
        Connection connection = await(guest.visit(host.id(), host.addresses(), KEY));
        request(connection, GUESTS);
        key.close();

        assertThatThrownBy(() -> request(connection, GUESTS)).hasCauseInstanceOf(NetworkException.class);
        assertThatThrownBy(() -> await(guest.visit(host.id(), host.addresses(), KEY)))
                .matches(NetworkException::isSecretDiffers);
    }

    @Test
    void theListenerStillSpeaksFirstUnderItsOwnSecret() throws IOException {
        Host host = open(SECRET, "/ip4/127.0.0.1/tcp/0");
        guests(host).admit(KEY, GUESTS, GuestAccessTest::sendPeerId);
        byte[] expected = Tokens.encode(Tokens.HEADER);
        int port = Integer.parseInt(host.addresses().get(0).value("tcp").orElseThrow());
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(10_000);
            PnetCipher cipher = new PnetCipher(SECRET, socket.getInputStream().readNBytes(PnetCipher.NONCE_BYTES));
            byte[] header = socket.getInputStream().readNBytes(expected.length);
            cipher.apply(header, 0, header, 0, header.length);

            assertThat(header).isEqualTo(expected);
        }
    }
}
