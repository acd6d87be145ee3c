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

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Assumptions;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.spi.tls.SystemTrust;

/** Let's Encrypt's ACME server for tests, on loopback. */
final class Pebble implements AutoCloseable {
    /** A name for which it issues no certificate. */
    static final String BLOCKED = "blocked.pinion.test";

    private final int port = TestPeer.freePort();
    private final int managementPort = TestPeer.freePort();
    private final Path folder;
    private final PemPair own;

    private final ForeignProcess server;

    /** Skips the test unless pebble is on the PATH. It looks names up at {@code dns}, and connects to {@code httpPort}. */
    Pebble(Path folder, int httpPort, Duration certificateLifetime, Knot dns) throws IOException {
        Optional<Path> program = ForeignProcess.find("PEBBLE_BIN", "pebble");
        Assumptions.assumeTrue(program.isPresent(), "no pebble; install Debian's package or set PEBBLE_BIN");
        this.folder = Files.createDirectories(folder);
        own = PemPair.forLocalhost(folder);
        String dnsAddress = "127.0.0.1:" + dns.port();
        Path config = Files.writeString(folder.resolve("pebble.json"), """
                {"pebble": {"listenAddress": "127.0.0.1:%d", "managementListenAddress": "127.0.0.1:%d", "httpPort": %d,
                  "certificate": "%s", "privateKey": "%s", "domainBlocklist": ["%s"], "certificateValidityPeriod": %d}}
                """.formatted(
                        port,
                        managementPort,
                        httpPort,
                        own.certificate(),
                        own.key(),
                        BLOCKED,
                        certificateLifetime.toSeconds()));
        server = ForeignProcess.start(
                folder,
                Map.of("PEBBLE_VA_NOSLEEP", "1", "PEBBLE_WFE_NONCEREJECT", "0"),
                List.of(program.get().toString(), "-config", config.toString(), "-dnsserver", dnsAddress));
        server.awaitLine("ACME directory available", Duration.ofSeconds(60));
    }

    String directory() {
        return "https://127.0.0.1:" + port + "/dir";
    }

    /** The certificate of its own API, for {@code SSL_CERT_FILE}. */
    Path apiCertificate() {
        return own.certificate();
    }

    /** Trusts the certificates that it issues. */
    SSLContext trustInIssued() throws Exception {
        Path root = folder.resolve("root.pem");
        HttpClient.newBuilder()
                .sslContext(SystemTrust.context(
                        Map.of("SSL_CERT_FILE", own.certificate().toString())))
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + managementPort + "/roots/0"))
                                .build(),
                        HttpResponse.BodyHandlers.ofFile(root));
        return SystemTrust.context(Map.of("SSL_CERT_FILE", root.toString()));
    }

    @Override
    public void close() {
        server.close();
    }
}
