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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** The listeners of remote access on real peers, as a client that trusts only the cluster's authority sees them. */
abstract class RemoteAccessCases {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String UNPINNED = "/ipfs/bafkqablsmvwgc6i";

    private final List<TestPeer> peers;
    private final TestPeer first;

    /** The cluster requires tokens, and is public. */
    RemoteAccessCases(TestCluster cluster) {
        peers = cluster.peers();
        first = peers.get(0);
    }

    @BeforeEach
    void giveEachMemberItsPorts() {
        for (TestPeer peer : peers) {
            first.ctl(
                            "remote",
                            "address",
                            "--peer",
                            peer.id(),
                            "--api-port",
                            "" + TestPeer.freePort(),
                            "--gateway-port",
                            "" + TestPeer.freePort(),
                            "--s3-port",
                            "" + TestPeer.freePort(),
                            "127.0.0.1",
                            "localhost")
                    .expectSuccess();
        }
    }

    @AfterEach
    void close() {
        first.ctl("remote", "close").expectSuccess();
        // Later classes expect the URLs of the loopback listeners.
        peers.forEach(peer -> Await.until(
                "the listeners are closed",
                LIMIT,
                () -> {
                    String state = peer.ctlJson("remote", "status")
                            .at("/members/0/state")
                            .asText();
                    return state.equals("closed") ? "" : state;
                },
                peer::log));
    }

    /** A command waits only a few seconds for a member that is slow. */
    private JsonNode awaitStatus(Predicate<JsonNode> condition) {
        AtomicReference<JsonNode> status = new AtomicReference<>();
        Await.until(
                "the members have applied the change",
                LIMIT,
                () -> {
                    status.set(first.ctlJson("remote", "status"));
                    return condition.test(status.get()) ? "" : message(status.get());
                },
                first::log);
        return status.get();
    }

    private JsonNode awaitAllOpen() {
        return awaitStatus(status -> status.path("members").findValuesAsText("state").stream()
                                .allMatch("open"::equals)
                        && !message(status).contains("has not applied"))
                .path("members");
    }

    private static String message(JsonNode status) {
        return status.path("message").asText();
    }

    /** Returns the new URL. */
    private String moveApi(String member) {
        first.ctl("remote", "address", "--peer", member, "--api-port", "" + TestPeer.freePort())
                .expectSuccess();
        return awaitAllOpen().at("/1/urls/webui").asText();
    }

    private HttpClient trustingTheAuthority() throws Exception {
        byte[] pem = first.ctl("remote", "certificate").expectSuccess().getBytes(StandardCharsets.US_ASCII);
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry(
                "cluster", CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem)));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(context).build();
    }

    private static HttpResponse<String> send(HttpClient client, String method, String url, String... headers)
            throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .timeout(LIMIT)
                .method(method, HttpRequest.BodyPublishers.noBody());
        return client.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String[] bearer(String token) {
        return new String[] {"Authorization", "Bearer " + token};
    }

    @Test
    void anInvitedUserReachesEveryMemberAndClosesThePortsThroughOne(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("note.txt"), "from afar");
        String cid = first.ctl("add", "-Q", "--wait", file.toString())
                .expectSuccess()
                .strip();

        JsonNode opened = first.ctlJson("remote", "open", "--user", "remote-ada");
        String token = opened.path("token").asText();
        JsonNode members = awaitAllOpen();
        HttpClient client = trustingTheAuthority();

        assertThat(message(opened))
                .contains("login --fingerprint " + opened.path("fingerprint").asText(), token, "for anybody");
        assertThat(members).hasSize(peers.size());
        for (JsonNode member : members) {
            String api = member.at("/urls/restapi").asText();
            assertThat(send(client, "GET", api + "/id").statusCode()).isEqualTo(401);
            // The command writes the token last, and does not wait for the other members to have it.
            Await.until(
                    "the member knows the token",
                    LIMIT,
                    () -> send(client, "GET", api + "/id", bearer(token)).statusCode() == 200 ? "" : "refused",
                    first::log);
            assertThat(send(client, "GET", api + "/whoami", bearer(token)).body())
                    .contains("remote-ada");
            assertThat(send(client, "GET", api + "/", "Accept", "text/html")
                            .headers()
                            .firstValue("Location"))
                    .contains("./ui");
            assertThat(send(client, "GET", api + "/ui/api/overview", bearer(token))
                            .statusCode())
                    .isEqualTo(200);
            assertThat(send(client, "GET", member.at("/urls/gateway").asText() + "/ipfs/" + cid)
                            .body())
                    .isEqualTo("from afar");
            // The members' own gateways have the scope all, in which they serve this block that nobody has pinned.
            assertThat(send(client, "GET", member.at("/urls/gateway").asText() + UNPINNED)
                            .statusCode())
                    .isEqualTo(404);
        }
        assertThat(Rest.send("GET", first.port("gateway"), UNPINNED).body()).isEqualTo("relay");
        String url = opened.path("url").asText();
        Map<String, String> laptop =
                Map.of("PINION_CONTEXTS", folder.resolve("contexts.json").toString());
        String fingerprint = opened.path("fingerprint").asText();
        assertThat(Program.ours(
                                laptop,
                                folder,
                                "ipfs-cluster-ctl",
                                "--token",
                                token,
                                "login",
                                "--fingerprint",
                                fingerprint,
                                url)
                        .expectSuccess())
                .contains("as remote-ada with the role admin", "authority-" + fingerprint.substring(0, 16));
        assertThat(Program.ours(laptop, folder, "ipfs-cluster-ctl", "cat", cid).expectSuccess())
                .isEqualTo("from afar");
        assertThat(send(
                                client,
                                "DELETE",
                                url + "/remote",
                                "Authorization",
                                "Bearer " + token,
                                "Origin",
                                "https://other.example")
                        .statusCode())
                .isEqualTo(403);

        assertThat(send(client, "DELETE", url + "/remote", "Authorization", "Bearer " + token, "Origin", url)
                        .body())
                .contains("Remote access is closed");

        for (JsonNode member : members) {
            for (JsonNode served : member.path("urls")) {
                int port = URI.create(served.asText()).getPort();
                Await.until("port " + port + " is closed", LIMIT, () -> isOpen(port) ? "open" : "", first::log);
            }
        }
        assertThat(Program.ours(laptop, folder, "ipfs-cluster-ctl", "whoami").err())
                .contains("remote access is closed", "remote open");
        Await.until(
                "the opening is audited",
                LIMIT,
                () -> first.ctl("audit", "ls").expectSuccess().contains("invited remote-ada") ? "" : "no entry",
                first::log);
    }

    private static boolean isOpen(int port) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            return socket.isConnected();
        } catch (ConnectException refused) {
            return false;
        }
    }

    @Test
    void aTakenPortIsReportedAndANewAuthorityAppliesWithoutARestart() throws Exception {
        String other = peers.get(1).id();
        try (ServerSocket taken = new ServerSocket(0)) {
            first.ctl("remote", "address", "--peer", other, "--api-port", "" + taken.getLocalPort())
                    .expectSuccess();

            first.ctl("remote", "open").expectSuccess();

            assertThat(message(awaitStatus(status -> message(status).contains("already in use"))))
                    .contains("--api-port PORT");
        }
        String url = moveApi(other);
        HttpClient former = trustingTheAuthority();
        String moved = moveApi(other);
        assertThat(moved).startsWith("https://127.0.0.1:").isNotEqualTo(url);

        first.ctl("remote", "open", "--new-authority").expectSuccess();
        awaitAllOpen();

        assertThatThrownBy(() -> send(former, "GET", moved + "/ui")).isInstanceOf(SSLHandshakeException.class);
        assertThat(send(trustingTheAuthority(), "GET", moved + "/ui").statusCode())
                .isEqualTo(200);
    }
}
