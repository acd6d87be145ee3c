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

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.TestPeer;

/** How the APIs of a peer are reached: HTTP/2, IPv6, long lines, many connections. */
@UsesSinglePeer
class ListenersTest {
    /** A peer takes 2048 for each API. */
    private static final int CONNECTIONS = 2000;

    @TempDir
    static Path folder;

    private static int restPort;
    private static int tlsPort;
    private static int kuboPort;

    @BeforeAll
    static void configure(SinglePeer single) {
        tlsPort = TestPeer.freePort();
        kuboPort = TestPeer.freePort();
        restPort = TestPeer.freePort();
        single.reset(json -> {
            ObjectNode api = (ObjectNode) json.get("api");
            String loopback = api.at("/restapi/http_listen_multiaddress").asText();
            ((ObjectNode) api.get("restapi"))
                    .putArray("http_listen_multiaddress")
                    .add(loopback)
                    .add("/ip4/0.0.0.0/tcp/" + restPort)
                    .add("/ip6/::/tcp/" + restPort);
            api.putObject("kuborpc")
                    .putArray("listen_multiaddress")
                    .add("/ip6/::/tcp/" + kuboPort)
                    .add("/ip4/0.0.0.0/tcp/" + kuboPort);
            api.putObject("pinsvcapi")
                    .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + tlsPort)
                    .put("ssl_cert_file", resource("cert.pem"))
                    .put("ssl_key_file", resource("key.pem"));
        });
    }

    private static String resource(String name) {
        try (InputStream in = ListenersTest.class.getResourceAsStream("/tls/" + name)) {
            return Files.write(folder.resolve(name), in.readAllBytes()).toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void httpsSpeaksHttp2WithWhoeverAsksForIt() throws Exception {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(folder.resolve("cert.pem"))) {
            trusted.setCertificateEntry(
                    "peer", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        HttpClient client = HttpClient.newBuilder().sslContext(tls).build();
        for (String path : List.of("/health", "/pins", "/nothing")) {
            HttpResponse<String> answer = client.send(
                    HttpRequest.newBuilder(URI.create("https://localhost:" + tlsPort + path))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(answer.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThat(answer.statusCode()).isEqualTo(path.equals("/health") ? 204 : path.equals("/pins") ? 200 : 404);
        }
    }

    @Test
    void ipv4AndIpv6ShareAPortInEitherOrder() throws IOException {
        for (String host : List.of("127.0.0.1", "::1")) {
            assertThat(ask(host, restPort, "GET /id")).startsWith("HTTP/1.1 200");
            assertThat(ask(host, kuboPort, "POST /api/v0/version")).startsWith("HTTP/1.1 200");
        }
    }

    private static String ask(String host, int port, String line) throws IOException {
        String name = host.contains(":") ? "[" + host + "]" : host;
        try (Socket socket = new Socket(host, port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write((line + " HTTP/1.1\r\nHost: " + name + ":" + port + "\r\nConnection: close\r\n\r\n")
                            .getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    @Test
    void aRequestLineMayNameThousandsOfCids() throws IOException {
        String line = "POST /api/v0/pin/ls?arg=bafkqaaa" + "&arg=bafkqaaa".repeat(5000);
        assertThat(ask("127.0.0.1", kuboPort, line)).startsWith("HTTP/1.1 500").contains("is not pinned");
    }

    @Test
    @LongTest
    void aPeerHasRoomForAllConnectionsThatItTakes() throws IOException {
        List<Socket> open = new ArrayList<>();
        byte[] request = "GET /version HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII);
        try {
            for (int i = 0; i < CONNECTIONS; i++) {
                Socket socket = new Socket("127.0.0.1", restPort);
                open.add(socket);
                socket.setSoTimeout(30_000);
                // tables of a connection are made when it is used again
                for (int n = 0; n < 3; n++) {
                    socket.getOutputStream().write(request);
                    int last = socket.getInputStream().read();
                    while (last != '}') {
                        assertThat(last).as("the connection is open").isNotNegative();
                        last = socket.getInputStream().read();
                    }
                    assertThat(socket.getInputStream().read()).isEqualTo('\n');
                }
            }
            assertThat(ask("127.0.0.1", restPort, "GET /id")).startsWith("HTTP/1.1 200");
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }
}
