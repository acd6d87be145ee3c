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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.NodePackages;
import org.pinion.itests.testkit.TestPeer;

/** Helia, on an HTTPS page in Chromium, fetches content from the embedded node over its announced {@code /tls/ws} address. */
@Tag("kubo")
@UsesSinglePeer
class BrowserHeliaTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    /** A folder with a page and Helia as one script. */
    private Path site(String heliaHome) throws IOException {
        Path site = Files.createDirectories(folder.resolve("site"));
        try (InputStream script = BrowserHeliaTest.class.getResourceAsStream("/node/browser-helia.mjs")) {
            Files.copy(script, folder.resolve("browser-helia.mjs"));
        }
        Path packages = Path.of(heliaHome, "node_modules").toAbsolutePath();
        Path node = ForeignProcess.find("NODE_BIN", "node").orElseThrow();
        ForeignProcess.run(
                folder,
                Map.of("NODE_PATH", packages.toString()),
                List.of(
                        node.toString(),
                        "-e",
                        "require('esbuild').buildSync({entryPoints: ['browser-helia.mjs'], bundle: true,"
                                + " nodePaths: [process.env.NODE_PATH], outfile: 'site/helia.js'})"));
        Files.writeString(
                site.resolve("index.html"),
                "<!doctype html><meta charset=utf-8><output></output><script src=helia.js></script>");
        return site;
    }

    @Test
    void heliaInTheBrowserFetchesOverTheSecureWebSocket(SinglePeer single) throws Exception {
        String heliaHome = System.getenv().getOrDefault("HELIA_HOME", "");
        NodePackages.skipIf("Helia in a browser", heliaHome.isEmpty() ? "no Helia; set HELIA_HOME" : "");
        Assumptions.assumeTrue(Browser.isThere(), "no chromium and chromedriver on the PATH");
        PemPair pem = PemPair.forLocalhost(folder);
        int gatewayPort = TestPeer.freePort();
        int webSocketPort = TestPeer.freePort();
        byte[] content = new byte[3_000_000];
        new Random(44).nextBytes(content);
        TestPeer peer = single.reset(json -> {
            ObjectNode gateway = json.withObject("/api/gateway")
                    .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + gatewayPort);
            ObjectNode node = json.withObject("/ipfs_connector/embedded").put("host_name", "localhost");
            node.putArray("listen_multiaddresses").add("/ip4/127.0.0.1/tcp/" + webSocketPort + "/tls/ws");
            for (ObjectNode section : List.of(gateway, node)) {
                section.put("ssl_cert_file", pem.certificate().toString())
                        .put("ssl_key_file", pem.key().toString());
            }
        });
        try (Browser browser = new Browser(folder.resolve("browser"), "--ignore-certificate-errors")) {

            String page = peer.ctl("add", "-r", "-Q", site(heliaHome).toString())
                    .expectSuccess()
                    .strip();
            String file = peer.ctl(
                            "add",
                            "-Q",
                            "--wait",
                            Files.write(folder.resolve("file"), content).toString())
                    .expectSuccess()
                    .strip();
            Await.until(
                    "the listener is announced",
                    LIMIT,
                    () -> peer.get("/id").body().contains("/tls/ws") ? "" : "not yet",
                    peer::log);
            JsonNode node = peer.ctlJson("id").path("ipfs");
            String address = "/dns/localhost/tcp/" + webSocketPort + "/tls/ws/p2p/"
                    + node.path("id").asText();
            assertThat(node.path("addresses").toString()).contains(address).doesNotContain("/ip4/");

            browser.driver().get("https://127.0.0.1:" + gatewayPort + "/ipfs/" + page + "/#" + file + address);

            browser.awaitText(
                    "output",
                    HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(content)));
        }
    }
}
