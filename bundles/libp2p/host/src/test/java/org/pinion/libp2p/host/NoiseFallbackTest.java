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
import static org.pinion.libp2p.host.TestHosts.await;
import static org.pinion.libp2p.host.TestHosts.settings;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.SecureChannel;
import org.pinion.libp2p.host.multistream.Tokens;

/** A dialer that prefers TLS, and a listener behind a proxy that records the first proposal and can break TLS. */
class NoiseFallbackTest {
    private static final String TLS = SecureChannel.TLS.protocol();
    private static final String NOISE = SecureChannel.NOISE.protocol();
    private static final List<SecureChannel> TLS_FIRST = List.of(SecureChannel.TLS, SecureChannel.NOISE);

    private final TestHosts hosts = new TestHosts();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ServerSocket proxy = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final List<String> proposals = new CopyOnWriteArrayList<>();
    private final Host listener = hosts.open();

    NoiseFallbackTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        proxy.close();
        hosts.close();
        threads.shutdownNow();
    }

    /** Agrees to the protocols in {@code broken} and then fails their handshake; forwards the others. */
    private void startProxy(String... broken) {
        threads.execute(() -> {
            while (!proxy.isClosed()) {
                try (Socket client = proxy.accept()) {
                    serve(client, Arrays.asList(broken));
                } catch (IOException ended) {
                    // Either side has closed the connection, or the test is over.
                }
            }
        });
    }

    private void serve(Socket client, List<String> broken) throws IOException {
        client.getInputStream().skipNBytes(Tokens.encode(Tokens.HEADER).length);
        byte[] token =
                client.getInputStream().readNBytes(client.getInputStream().read());
        String protocol = new String(token, StandardCharsets.US_ASCII).strip();
        proposals.add(protocol);
        if (broken.contains(protocol)) {
            client.getOutputStream().write(Tokens.encode(Tokens.HEADER, protocol));
            client.getInputStream().skipNBytes(1);
            return;
        }
        int port =
                Integer.parseInt(listener.listenAddresses().get(0).value("tcp").orElseThrow());
        try (Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
            server.getOutputStream().write(Tokens.encode(Tokens.HEADER, protocol));
            threads.execute(() -> {
                try {
                    server.getInputStream().transferTo(client.getOutputStream());
                } catch (IOException ended) {
                    // The other direction has closed both sockets.
                }
            });
            client.getInputStream().transferTo(server.getOutputStream());
        }
    }

    /** The dialer does not listen, so it makes no extra attempt from its listening port. */
    private Connection dial(PeerId peer, List<SecureChannel> channels) throws IOException {
        Host dialer = hosts.open(settings().withListen(List.of()).withSecureChannels(channels));
        return await(dialer.connect(peer, List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/" + proxy.getLocalPort()))));
    }

    @Test
    void noiseIsTriedWhenTlsFails() throws IOException {
        startProxy(TLS);

        assertThat(dial(listener.id(), TLS_FIRST).remotePeer()).isEqualTo(listener.id());
        assertThat(proposals).containsExactly(TLS, NOISE);
    }

    @Test
    void theDialEndsWhenNoiseFailsToo() {
        startProxy(TLS, NOISE);

        assertThatThrownBy(() -> dial(listener.id(), TLS_FIRST)).isInstanceOf(TestHosts.Failed.class);
        assertThat(proposals).containsExactly(TLS, NOISE);
    }

    @Test
    void aPeerIdMismatchIsNotRetried() {
        startProxy();
        PeerId other = PeerId.of(PrivateKey.generate(KeyType.ED25519).publicKey());

        assertThatThrownBy(() -> dial(other, TLS_FIRST)).hasMessageContaining("the peer is " + listener.id());
        assertThat(proposals).containsExactly(TLS);
    }

    @Test
    void aHostWithoutNoiseDoesNotRetry() {
        startProxy(TLS);

        assertThatThrownBy(() -> dial(listener.id(), List.of(SecureChannel.TLS)))
                .isInstanceOf(TestHosts.Failed.class);
        assertThat(proposals).containsExactly(TLS);
    }
}
