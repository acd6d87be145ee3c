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
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ipfsnode.NodeRouting.Provider;

class DelegatedRouterTest {
    private static final Cid CID = Cid.parse("QmdfTbBqBPQ7VNxZEYEj14VmRuZBkqFbiwReogJgS1zR1n");
    private static final PeerId PEER = PeerId.parse("12D3KooWBynerVFHXKFnHDpsR8MSxuiLKF6yCCoHxEm8UqpaTUXj");
    private static final Multiaddr PRIVATE = Multiaddr.parse("/ip4/192.168.1.2/tcp/4001");

    private final List<String> asked = new ArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private int status = 200;
    private String answer = "{\"Schema\":\"peer\",\"ID\":\"" + PEER + "\",\"Addrs\":[\"" + PRIVATE + "\"]}\n";
    private String retryAfter = "";
    private HttpServer server;

    @BeforeEach
    void open() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            asked.add(exchange.getRequestURI().toString());
            exchange.getResponseHeaders().add("Location", "http://127.0.0.1:1/elsewhere");
            exchange.getResponseHeaders().add("Retry-After", retryAfter);
            byte[] body = answer.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void close() {
        server.stop(0);
    }

    private DelegatedRouter router(String end) {
        return new DelegatedRouter(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort() + end), true, nanos::get);
    }

    private static List<Provider> providers(DelegatedRouter router) throws IOException {
        List<Provider> found = new ArrayList<>();
        router.findProviders(CID, found::add);
        return found;
    }

    @Test
    void itIsAskedForNodesThatSpeakBitswapOverTcpOrQuic() throws Exception {
        for (String end : List.of("", "/", "/routing/v1", "/routing/v1/")) {
            assertThat(providers(router(end))).containsExactly(new Provider(PEER, List.of(PRIVATE), List.of()));
        }
        assertThat(asked)
                .containsOnly(
                        "/routing/v1/providers/" + CID.toV1()
                                + "?filter-addrs=unknown,tcp,quic-v1&filter-protocols=unknown,transport-bitswap,transport-ipfs-gateway-http");
    }

    @Test
    void itTellsWhereANodeIs() throws Exception {
        assertThat(router("").findPeer(PEER)).containsExactly(PRIVATE);
        assertThat(asked.get(0)).startsWith("/routing/v1/peers/" + PEER.toCid() + "?");
        answer = answer.replace(PEER.toString(), "QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN");
        assertThat(router("").findPeer(PEER)).isEmpty();
    }

    @Test
    void notFoundMeansNobody() throws Exception {
        status = 404;
        assertThat(providers(router(""))).isEmpty();
    }

    @Test
    void itIsNotFollowedElsewhere() {
        status = 302;
        assertThatThrownBy(() -> providers(router("")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("it responded with status 302, redirecting to http://127.0.0.1:1/elsewhere");
        assertThat(asked).hasSize(1);
    }

    @Test
    void theBackoffGrowsFromHalfASecondToThirtySeconds() throws Exception {
        status = 503;
        DelegatedRouter router = router("");
        assertThatThrownBy(() -> providers(router)).hasMessageContaining("it responded with status 503");
        assertThatThrownBy(() -> providers(router)).hasMessageContaining("not asked for another 1 s");
        assertThat(asked).hasSize(1);
        nanos.addAndGet(Duration.ofMillis(500).toNanos());
        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(() -> providers(router)).hasMessageContaining("it responded with status 503");
            nanos.addAndGet(Duration.ofMillis(500).toNanos());
            assertThatThrownBy(() -> providers(router)).hasMessageContaining("not asked for another");
            nanos.addAndGet(Duration.ofMillis(29_500).toNanos());
        }
        status = 200;
        assertThat(providers(router)).hasSize(1);
        assertThat(providers(router)).hasSize(1);
    }

    @Test
    void requestsThatFailTogetherCountOnce() throws Exception {
        RouterBackoff backoff = new RouterBackoff(nanos::get);
        long[] requests = {backoff.begin(), backoff.begin(), backoff.begin()};
        for (long request : requests) {
            backoff.failed(request);
        }
        assertThatThrownBy(backoff::begin).isInstanceOf(IOException.class);
        nanos.addAndGet(Duration.ofMillis(500).toNanos());
        assertThat(backoff.begin()).isNotEqualTo(requests[0]);
    }

    @Test
    void retryAfterIsHonouredUpToFiveMinutes() throws Exception {
        Map<String, Integer> waits = Map.of("20", 20, "99999999999999", 300, "Fri, 01 Jan 2100 00:00:00 GMT", 300);
        for (Map.Entry<String, Integer> wait : waits.entrySet()) {
            DelegatedRouter router = router("");
            status = 429;
            retryAfter = wait.getKey();
            assertThatThrownBy(() -> providers(router)).hasMessageContaining("it responded with status 429");
            status = 200;
            nanos.addAndGet(Duration.ofSeconds(wait.getValue() - 1).toNanos());
            assertThatThrownBy(() -> router.findPeer(PEER)).hasMessageContaining("not asked for another");
            nanos.addAndGet(Duration.ofSeconds(1).toNanos());
            assertThat(providers(router)).hasSize(1);
        }
    }

    @Test
    void aRouterWithoutPeerRoutingIsStillAskedForProviders() throws Exception {
        DelegatedRouter router = router("");
        for (int unsupported : List.of(501, 404)) {
            status = unsupported;
            assertThat(router.findPeer(PEER)).isEmpty();
        }
        status = 500;
        assertThatThrownBy(() -> router.findPeer(PEER)).hasMessageContaining("it responded with status 500");
        status = 200;
        assertThat(providers(router)).hasSize(1);
    }

    @Test
    void answersThatNeverEndAreCutOff() {
        answer = "{\"Schema\":\"none\",\"x\":[" + "1234567,".repeat(600_000) + "1]}";
        assertThatThrownBy(() -> providers(router(""))).hasMessageContaining("more than 4194304 bytes");
    }

    @Test
    void routersOnThePublicNetworkHaveNothingToSayAboutPrivateOnes() {
        Multiaddr open = Multiaddr.parse("/ip4/8.8.8.8/tcp/4001");
        Multiaddr name = Multiaddr.parse("/dns4/example.com/tcp/443/wss");
        Provider told =
                new Provider(PEER, List.of(PRIVATE, open, name, Multiaddr.parse("/dns/localhost/tcp/1")), List.of());
        assertThat(DelegatedRouter.credible(told, false).addresses()).containsExactly(open, name);
        assertThat(DelegatedRouter.credible(told, true)).isEqualTo(told);
    }
}
