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
package org.pinion.itests.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** The gateway while the bundle of the Kubo RPC API or of the denylist is stopped. */
@UsesSharedPeers
class GatewayBundleTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String CONTENT = "served by either bundle";
    private static final String BLOCKED = "blocked by the denylist";
    private static final String UNREACHABLE = "unreachable";

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private TestPeer peer;
    private int rpcPort;
    private int gatewayPort;

    @BeforeEach
    void choosePeer(SharedPeers peers) {
        peer = peers.bundleHost();
        rpcPort = peer.port("kuborpc");
        gatewayPort = peer.port("gateway");
    }

    @Test
    void eitherApiServesContentWhileTheOtherBundleIsStopped(@TempDir Path folder) throws IOException {
        Cid cid = Cid.v1(Cid.RAW, Multihash.sha256(CONTENT.getBytes(UTF_8)));
        HttpRequest rpc = request("POST", rpcPort, "/api/v0/cat?arg=" + cid);
        HttpRequest gateway = request("GET", gatewayPort, "/ipfs/" + cid + "?filename=a.vtt");
        Path file = Files.writeString(folder.resolve("file"), CONTENT);
        assertThat(peer.ctl("add", "--cid-version", "1", file.toString()).expectSuccess())
                .contains(cid.toString());

        PeerShell.run(peer, "bundle:stop org.pinion.api.kuborpc").expectSuccess();
        await(rpc, UNREACHABLE);
        await(gateway, "text/vtt; charset=utf-8: " + CONTENT);

        PeerShell.run(peer, "bundle:stop org.pinion.api.gateway; bundle:start org.pinion.api.kuborpc")
                .expectSuccess();
        await(gateway, UNREACHABLE);
        await(rpc, "text/plain: " + CONTENT);

        PeerShell.run(peer, "bundle:start org.pinion.api.gateway").expectSuccess();
        await(gateway, "text/vtt; charset=utf-8: " + CONTENT);
    }

    private static HttpRequest request(String method, int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(LIMIT)
                .build();
    }

    private void await(HttpRequest request, String expected) {
        Await.until(
                request + " gives " + expected,
                LIMIT,
                () -> {
                    String outcome = outcome(request);
                    return outcome.equals(expected) ? "" : outcome;
                },
                peer::log);
    }

    private String outcome(HttpRequest request) throws InterruptedException {
        try {
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 503
                    ? UNREACHABLE
                    : response.headers().firstValue("content-type").orElse("") + ": " + response.body();
        } catch (IOException closed) {
            return UNREACHABLE;
        }
    }

    @Test
    void nothingIsServedWithoutTheDenylistUntilItsGuardIsSwitchedOff(@TempDir Path folder, SharedPeers peers)
            throws IOException {
        String cid = Cid.v1(Cid.RAW, Multihash.sha256(BLOCKED.getBytes(UTF_8))).toString();
        HttpRequest gateway = request("GET", gatewayPort, "/ipfs/" + cid);
        Path file = Files.writeString(folder.resolve("file"), BLOCKED);
        peer.ctl("add", "--cid-version", "1", file.toString()).expectSuccess();
        peer.ctl("denylist", "add", cid).expectSuccess();

        PeerShell.run(peer, "bundle:stop org.pinion.denylist").expectSuccess();
        awaitResponse(gateway, 503, "guards off denylist");
        PeerShell.run(peer, "bundle:start org.pinion.denylist").expectSuccess();
        awaitResponse(gateway, 410, "is blocked");

        PeerShell.run(peer, "bundle:uninstall org.pinion.denylist").expectSuccess();
        assertThat(peer.stop()).isZero();
        peer.startWithoutWaiting();
        awaitResponse(gateway, 503, "guards off denylist");
        awaitResponse(request("GET", peer.apiPort(), "/health/ready"), 503, "guards off denylist");
        Await.until(
                "the problem is reported",
                LIMIT,
                () -> peer.log().contains("problem guard-absent") ? "" : "not yet",
                peer::log);

        assertThat(peer.ctl("guards").expectSuccess()).containsPattern("denylist +absent");
        peer.ctl("guards", "off", "denylist").expectSuccess();
        peer.awaitReady();
        awaitResponse(gateway, 200, BLOCKED);

        String denylist = Program.bundle("org.pinion.denylist").toUri().toString();
        PeerShell.run(peer, "bundle:install -s " + denylist).expectSuccess();
        awaitResponse(gateway, 410, "is blocked");
        peers.pair().peers().forEach(peers.pair()::awaitAllPeersSeenBy);
    }

    private void awaitResponse(HttpRequest request, int status, String text) {
        Await.until(
                request + " gives " + status,
                LIMIT,
                () -> {
                    HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
                    return response.statusCode() == status && response.body().contains(text)
                            ? ""
                            : response + ": " + response.body();
                },
                peer::log);
    }
}
