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

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** Lists of CIDs through the console. {@link ReverseProxyTest} sends a long one through ctl. */
@UsesSharedCluster(SharedClusters.Kind.CRDT)
@Timeout(300)
@LongTest
class PinListImportTest {
    @TempDir
    static Path folder;

    @Test
    void theConsoleShowsADryRunBeforeItPins(SharedClusters shared) throws Exception {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH");
        TestPeer peer = shared.crdt().peer(0);
        Path list =
                Files.writeString(folder.resolve("list.csv"), "Name;IPFS Hash\n<b>photos;bafkqaa3don3a\nbad;oops\n");
        try (Browser browser = new Browser(folder)) {
            browser.driver().get("http://127.0.0.1:" + peer.apiPort() + "/ui/#/pins");
            browser.control("Import list").click();
            browser.driver()
                    .findElement(By.cssSelector("input[aria-label='List file']"))
                    .sendKeys(list.toString());
            browser.awaitText(".list-results", "1 to pin, 1 with errors");
            assertThat(browser.find(".list-results").getText()).contains("<b>photos", "Line 3: not a CID");
            assertThat(peer.get("/allocations/bafkqaa3don3a").status()).isEqualTo(404);

            browser.find("dialog footer .primary").click();
            browser.awaitText(".list-results", "1 pinned, 1 failed");
            assertThat(peer.ctl("pin", "ls", "bafkqaa3don3a").expectSuccess()).contains("<b>photos");

            Path columns =
                    Files.writeString(folder.resolve("columns.csv"), "cid,<i>more\nbafkqabddn5wdc,bafkqabddn5wde\n");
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
            assertThat(peer.get("/allocations/bafkqabddn5wde").status()).isEqualTo(200);
            assertThat(peer.get("/allocations/bafkqabddn5wdc").status()).isEqualTo(404);
        }
    }
}
