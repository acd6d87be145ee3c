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
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Lists of CIDs through the console, and through ctl behind nginx. */
@Extended
@Timeout(300)
class PinListImportTest {
    @TempDir
    static Path folder;

    private static TestPeer peer;

    @BeforeAll
    static void start() {
        peer = new TestPeer("peer", folder.resolve("peer"))
                .init(TestCluster.SECRET, json -> ((ObjectNode) json.get("api")).putObject("webui"));
        peer.start();
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    @Test
    void theConsoleShowsADryRunBeforeItPins() throws Exception {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH");
        Path list = Files.writeString(folder.resolve("list.csv"), "Name;IPFS Hash\n<b>photos;bafkqaaa\nbad;oops\n");
        try (Browser browser = new Browser(folder)) {
            browser.driver().get("http://127.0.0.1:" + peer.apiPort() + "/ui/#/pins");
            browser.control("Import list").click();
            browser.driver()
                    .findElement(By.cssSelector("input[aria-label='List file']"))
                    .sendKeys(list.toString());
            browser.awaitText(".list-results", "1 to pin, 1 with errors");
            assertThat(browser.find(".list-results").getText()).contains("<b>photos", "Line 3: not a CID");
            assertThat(peer.get("/allocations/bafkqaaa").status()).isEqualTo(404);

            browser.find("dialog footer .primary").click();
            browser.awaitText(".list-results", "1 pinned, 1 failed");
            assertThat(peer.ctl("pin", "ls", "bafkqaaa").expectSuccess()).contains("<b>photos");

            Path columns =
                    Files.writeString(folder.resolve("columns.csv"), "image,<i>more\nbafkqaayaaabq,bafkqaayaaaaq\n");
            browser.driver()
                    .findElement(By.cssSelector("input[aria-label='List file']"))
                    .sendKeys(columns.toString());
            browser.awaitText(".list-results", "1 to pin, 1 left out");
            browser.find("input[name='all-fields']").click();
            browser.awaitText(".list-results", "2 to pin");
            browser.find("input[value='<i>more']").click();
            browser.awaitText(".list-results", "1 to pin, 1 skipped");
            browser.find("dialog footer .primary").click();
            browser.awaitText(".list-results", "1 pinned, 1 skipped");
            assertThat(peer.get("/allocations/bafkqaayaaaaq").status()).isEqualTo(200);
            assertThat(peer.get("/allocations/bafkqaayaaabq").status()).isEqualTo(404);
        }
    }

    @Test
    void aLongListPassesNginx() throws Exception {
        Nginx.assumeInstalled();
        List<String> lines = IntStream.rangeClosed(0, 20_000)
                .mapToObj(i -> i == 20_000
                        ? "oops"
                        : "ipfs://f01550004" + HexFormat.of().toHexDigits(i))
                .toList();
        Path list = Files.write(folder.resolve("long.txt"), lines);
        try (Nginx nginx = Nginx.start(folder, peer.apiPort())) {
            Program.Result result = Program.ours(
                    Map.of(),
                    folder,
                    "ipfs-cluster-ctl",
                    "--host",
                    nginx.multiaddr(),
                    "pin",
                    "add",
                    "--file",
                    list.toString());
            assertThat(result.out()).isEqualTo("added: 20000, changed: 0, unchanged: 0, failed: 1\n");
            assertThat(result.err()).contains("line 20001: not a CID");
            assertThat(result.exitCode()).isOne();
        }
    }
}
