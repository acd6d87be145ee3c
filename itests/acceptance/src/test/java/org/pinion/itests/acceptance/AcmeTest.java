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

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Certificates from a real ACME server. */
class AcmeTest {
    private static final String NAME = "ipfs1.pinion.test";
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    Path folder;

    /** The certificate that a listener shows, after it was verified for the name. */
    private static X509Certificate handshake(SSLContext trust, int port) throws IOException {
        try (Socket plain = new Socket("127.0.0.1", port);
                SSLSocket socket = (SSLSocket) trust.getSocketFactory().createSocket(plain, NAME, port, true)) {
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
    void aPeerObtainsAndRenewsItsCertificateWhileAnotherAnswersTheChallenge() throws Exception {
        int challengePort = TestPeer.freePort();
        int gatewayPort = TestPeer.freePort();
        int webSocketPort = TestPeer.freePort();
        try (Pebble pebble = new Pebble(folder.resolve("pebble"), challengePort, Duration.ofSeconds(21));
                TestCluster cluster = TestCluster.of(2, folder, json -> {})) {
            TestPeer ordering = cluster.peer(0);
            TestPeer answering = cluster.peer(1);
            cluster.peers()
                    .forEach(peer ->
                            peer.with("SSL_CERT_FILE", pebble.apiCertificate().toString()));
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
            cluster.start();
            SSLContext trust = pebble.trustInIssued();
            assertThatThrownBy(() -> handshake(trust, gatewayPort)).isInstanceOf(IOException.class);
            assertThat(ordering.get("/id").body()).doesNotContain("/tls/");

            enable(answering, section(pebble, Pebble.BLOCKED, challengePort));
            Await.until(
                    "the refusal is a problem",
                    LIMIT,
                    () -> answering.get("/health/cluster").body().contains("acme-failed") ? "" : "not yet",
                    answering::log);
            assertThat(answering.get("/health/cluster").body())
                    .contains(Pebble.BLOCKED, "forbidden by policy", "next attempt");
            assertThat(request(challengePort, Pebble.BLOCKED, "/a/b?c=d"))
                    .startsWith("HTTP/1.1 308")
                    .contains("Location: https://" + Pebble.BLOCKED + "/a/b?c=d");
            assertThat(request(challengePort, "elsewhere.test", "/")).startsWith("HTTP/1.1 404");
            assertThat(request(challengePort, NAME, "/.well-known/acme-challenge/" + "x".repeat(43)))
                    .startsWith("HTTP/1.1 404");

            enable(ordering, section(pebble, NAME, TestPeer.freePort()));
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
                        return !renewed.equals(first) && renewed.equals(handshake(trust, webSocketPort))
                                ? ""
                                : "not yet";
                    },
                    ordering::log);
            assertThat(Files.getPosixFilePermissions(ordering.folder().resolve("pinion/acme/certificate.pem")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }
}
