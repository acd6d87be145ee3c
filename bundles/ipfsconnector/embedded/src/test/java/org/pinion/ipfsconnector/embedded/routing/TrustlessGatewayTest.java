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
package org.pinion.ipfsconnector.embedded.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;

class TrustlessGatewayTest {
    private static final PeerId PEER = PeerId.parse("12D3KooWBynerVFHXKFnHDpsR8MSxuiLKF6yCCoHxEm8UqpaTUXj");
    private static final byte[] DATA = {1, 2, 3};
    private static final Cid CID = Cid.v1(Cid.RAW, Multihash.sha256(DATA));

    private final List<String> asked = new ArrayList<>();
    private String type = "application/vnd.ipld.raw";
    private byte[] answer = DATA;
    private int probeStatus = 200;
    private HttpServer server;

    @BeforeEach
    void open() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            asked.add(exchange.getRequestURI().toString());
            exchange.getResponseHeaders().add("Content-Type", type);
            boolean isProbe = exchange.getRequestURI().getPath().endsWith("/bafkqaaa");
            exchange.sendResponseHeaders(isProbe ? probeStatus : 200, isProbe ? -1 : answer.length);
            if (!isProbe) {
                exchange.getResponseBody().write(answer);
            }
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void close() {
        server.stop(0);
    }

    private TrustlessGateway gateway(boolean allowed) {
        Multiaddr address =
                Multiaddr.parse("/ip4/127.0.0.1/tcp/" + server.getAddress().getPort() + "/http");
        return TrustlessGateway.of(PEER, List.of(address), (peer, at, ip) -> allowed)
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "/dns4/example.com/tcp/443/tls/http, https://example.com:443",
        "/dns/example.com/tcp/8443/https, https://example.com:8443",
        "/ip4/8.8.8.8/tcp/443/tls/sni/example.com/http, https://example.com:443",
        "/ip6/2606:4700::1111/tcp/443/tls/http, https://[2606:4700::1111]:443",
        "/ip4/127.0.0.1/tcp/8080/http, http://127.0.0.1:8080",
        "/ip4/8.8.8.8/tcp/80/http,",
        "/dns4/example.com/tcp/80/http,",
        "/ip4/8.8.8.8/tcp/4001,",
        "/dns4/example.com/tcp/443/wss,",
        "/ip4/8.8.8.8/udp/443/quic-v1,",
    })
    void onlyAddressesOfHttpBecomeUrlsAndPublicOnesNeedTls(String address, String url) {
        assertThat(TrustlessGateway.url(Multiaddr.parse(address)).map(Object::toString))
                .isEqualTo(Optional.ofNullable(url));
    }

    @Test
    void itIsTriedWithAnEmptyBlockOnceAndThenAskedForOthers() throws Exception {
        TrustlessGateway gateway = gateway(true);
        assertThat(gateway.get(CID)).isEqualTo(DATA);
        assertThat(gateway.get(CID)).isEqualTo(DATA);
        assertThat(asked)
                .containsExactly(
                        "/ipfs/bafkqaaa?format=raw", "/ipfs/" + CID + "?format=raw", "/ipfs/" + CID + "?format=raw");
    }

    @ParameterizedTest
    @CsvSource({"204", "410"})
    void theProbeMayBeAnsweredWithoutContent(int status) throws Exception {
        probeStatus = status;
        assertThat(gateway(true).get(CID)).isEqualTo(DATA);
    }

    @Test
    void aServerThatDoesNotKnowTheProbeIsNoGateway() {
        probeStatus = 404;
        assertThatThrownBy(() -> gateway(true).get(CID)).hasMessageContaining("it responded with status 404");
    }

    @Test
    void otherServersAreAskedNothingMore() {
        type = "text/html";
        assertThatThrownBy(() -> gateway(true).get(CID))
                .hasMessageContaining("it responded with status 200 and type text/html");
        assertThat(asked).hasSize(1);
    }

    @Test
    void wrongAndTooManyBytesAreRefused() {
        answer = new byte[] {3, 2, 1};
        assertThatThrownBy(() -> gateway(true).get(CID)).hasMessageContaining("wrong bytes for block " + CID);
        answer = new byte[(2 << 20) + 1];
        assertThatThrownBy(() -> gateway(true).get(CID)).hasMessageContaining("more than 2097152 bytes");
    }

    @Test
    void machinesThatMayNotBeDialledAreNotAsked() {
        assertThatThrownBy(() -> gateway(false).get(CID))
                .hasMessageContaining("not contacted, because an untrusted peer named the private address 127.0.0.1");
        assertThat(asked).isEmpty();
    }
}
