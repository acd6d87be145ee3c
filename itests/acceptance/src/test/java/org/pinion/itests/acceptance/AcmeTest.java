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
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Certificates from a real ACME server. The second case continues with the peer that has got no certificate in the first. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class AcmeTest {
    private static final String NAME = "ipfs1.pinion.test";
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    static Path folder;

    private static final int CHALLENGE_PORT = TestPeer.freePort();

    @AutoClose
    private static Knot dns;

    @AutoClose
    private static Pebble shortLived;

    @AutoClose
    private static Pebble longLived;

    @AutoClose
    private static TestCluster cluster;

    @BeforeAll
    static void startServersAndCreatePeers() throws IOException {
        dns = new Knot(folder.resolve("knot"), "ipfs1 A 127.0.0.1", "_acme-challenge.other CNAME challenges");
        shortLived = new Pebble(folder.resolve("short-lived"), CHALLENGE_PORT, Duration.ofSeconds(21), dns);
        longLived = new Pebble(folder.resolve("long-lived"), CHALLENGE_PORT, Duration.ofHours(1), dns);
        cluster = TestCluster.of(2, folder, json -> {});
        cluster.peer(0).with("SSL_CERT_FILE", shortLived.apiCertificate().toString());
        cluster.peer(1).with("SSL_CERT_FILE", longLived.apiCertificate().toString());
    }

    /** The certificate that a listener shows, after it was verified for the name. */
    private static X509Certificate handshake(SSLContext trust, int port) throws IOException {
        return handshake(trust, NAME, port);
    }

    private static X509Certificate handshake(SSLContext trust, String name, int port) throws IOException {
        try (Socket plain = new Socket("127.0.0.1", port);
                SSLSocket socket = (SSLSocket) trust.getSocketFactory().createSocket(plain, name, port, true)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(20_000);
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    private static String section(Pebble pebble, String name, int port) {
        return """
                {"host_names": ["%s"], "agree_to_terms": true, "email": "operator@pinion.test", "directory_url": "%s", \
                "http_listen_multiaddress": "/ip4/127.0.0.1/tcp/%d"}""".formatted(name, pebble.directory(), port);
    }

    private static void enable(TestPeer peer, String section) {
        peer.service("shell", "-c", "cluster:config-set api.acme '" + section + "'")
                .expectSuccess();
    }

    private static String request(int port, String host, String path) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            String head = "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    @Order(1)
    void aPeerObtainsAndRenewsItsCertificateWhileAnotherAnswersTheChallenge() throws Exception {

        int gatewayPort = TestPeer.freePort();
        int webSocketPort = TestPeer.freePort();

        TestPeer ordering = cluster.peer(0);
        TestPeer answering = cluster.peer(1);

        ordering.changeConfiguration(json -> {
            json.withObject("/api/gateway")
                    .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + gatewayPort)
                    .put("ssl_acme", true);
            json.withObject("/ipfs_connector/embedded")
                    .put("ssl_acme", true)
                    .put("host_name", NAME)
                    .putArray("listen_multiaddresses")
                    .add("/ip4/127.0.0.1/tcp/" + ordering.ipfsPort())
                    .add("/ip4/127.0.0.1/tcp/" + webSocketPort + "/tls/ws");
        });
        JsonNode refused = new ObjectMapper().readTree(section(longLived, Pebble.BLOCKED, CHALLENGE_PORT));
        answering.changeConfiguration(json -> json.withObject("/api").set("acme", refused));
        startWhileThePortIsTaken(answering, CHALLENGE_PORT);
        SSLContext trust = shortLived.trustInIssued();
        assertThatThrownBy(() -> handshake(trust, gatewayPort)).isInstanceOf(IOException.class);
        assertThat(ordering.get("/id").body()).doesNotContain("/tls/");

        awaitFailure(answering, "forbidden by policy");
        assertThat(answering.get("/health/cluster").body()).contains(Pebble.BLOCKED, "next attempt");
        assertThat(request(CHALLENGE_PORT, Pebble.BLOCKED, "/a/b?c=d"))
                .startsWith("HTTP/1.1 308")
                .contains("Location: https://" + Pebble.BLOCKED + "/a/b?c=d");
        assertThat(request(CHALLENGE_PORT, "elsewhere.test", "/")).startsWith("HTTP/1.1 404");
        assertThat(request(CHALLENGE_PORT, NAME, "/.well-known/acme-challenge/" + "x".repeat(43)))
                .startsWith("HTTP/1.1 404");

        enable(ordering, section(shortLived, NAME, TestPeer.freePort()));
        String webSocket = "/dns/" + NAME + "/tcp/" + webSocketPort + "/tls/ws";
        String gateway = "/dns/" + NAME + "/tcp/" + gatewayPort + "/tls/http";
        Await.until(
                "the listeners are announced",
                LIMIT,
                () -> {
                    String id = ordering.get("/id").body();
                    return id.contains(webSocket) && id.contains(gateway) ? "" : id;
                },
                ordering::log);

        X509Certificate first = handshake(trust, gatewayPort);
        Await.until(
                "both listeners show a renewed certificate",
                LIMIT,
                () -> {
                    X509Certificate renewed = handshake(trust, gatewayPort);
                    return !renewed.equals(first) && renewed.equals(handshake(trust, webSocketPort)) ? "" : "not yet";
                },
                ordering::log);
        assertThat(Files.getPosixFilePermissions(ordering.folder().resolve("pinion/acme/certificate.pem")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    private static void startWhileThePortIsTaken(TestPeer peer, int port) throws IOException {
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            cluster.start();
            String remedy = taken.getLocalPort() + ": bind: address already in use; stop the program";
            Await.until(
                    "the problem names the remedy",
                    LIMIT,
                    () -> {
                        String health = peer.get("/health/cluster").body();
                        return health.contains("api-not-listening") && health.contains(remedy) ? "" : health;
                    },
                    peer::log);
        }
    }

    private static void awaitFailure(TestPeer peer, String reason) {
        Await.until(
                "the problem says: " + reason,
                LIMIT,
                () -> {
                    String health = peer.get("/health/cluster").body();
                    return health.contains("acme-failed") && health.contains(reason) ? "" : health;
                },
                peer::log);
    }

    @Test
    @Order(2)
    void wildcardsAreValidatedByDynamicUpdatesThatLeaveNoRecordBehind() throws Exception {

        int gatewayPort = TestPeer.freePort();
        cluster.peer(0).close();
        TestPeer peer = cluster.peer(1);
        peer.reconfigure(json -> {
            json.withObject("/api").remove("acme");
            json.withObject("/api/gateway")
                    .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + gatewayPort)
                    .put("ssl_acme", true);
        });
        ObjectNode section = (ObjectNode) new ObjectMapper().readTree(section(longLived, NAME, CHALLENGE_PORT));
        section.withArray("/host_names").add("*.ipfs.pinion.test").add("*.ipns.pinion.test");
        enable(peer, section.toString());
        awaitFailure(peer, "a wildcard needs api.acme.dns_update_server");

        section.put("dns_update_server", "/ip4/127.0.0.1/tcp/" + dns.port()).put("dns_propagation_delay", "0s");
        enable(peer, section.put("dns_update_key", "hmac-sha256:acme:d3Jvbmc=").toString());
        awaitFailure(peer, "check dns_update_key");

        enable(peer, section.put("dns_update_key", Knot.KEY).toString());
        SSLContext trust = longLived.trustInIssued();
        for (String name : List.of(NAME, "cid.ipfs.pinion.test", "key.ipns.pinion.test")) {
            awaitCertificate(peer, trust, name, gatewayPort);
        }
        assertThat(request(CHALLENGE_PORT, "cid.ipfs.pinion.test", "/"))
                .contains("Location: https://cid.ipfs.pinion.test/");
        assertThat(request(CHALLENGE_PORT, "a.b.ipfs.pinion.test", "/")).startsWith("HTTP/1.1 404");

        section.put("dns_challenge_alias", "challenges.pinion.test")
                .putArray("host_names")
                .add("*.other.pinion.test");
        enable(peer, section.toString());
        awaitCertificate(peer, trust, "www.other.pinion.test", gatewayPort);
        Await.until("the records are deleted", LIMIT, () -> dns.zone().contains("TXT") ? dns.zone() : "", peer::log);
        assertThat(peer.log()).doesNotContain(Knot.KEY.substring(Knot.KEY.lastIndexOf(':') + 1));
    }

    private static void awaitCertificate(TestPeer peer, SSLContext trust, String name, int port) {
        Await.until(
                "a certificate for " + name,
                LIMIT,
                () -> {
                    handshake(trust, name, port);
                    return "";
                },
                peer::log);
    }
}
