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

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.pinion.itests.testkit.Program;

/** The manual of the distribution can be searched in a browser that opens it from the disk. */
class ManualSearchTest {
    private static Browser browser;

    @BeforeAll
    static void startBrowser(@TempDir Path folder) {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH");
        browser = new Browser(folder);
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @AfterEach
    void noScriptHasFailed() {
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void aSectionWithTheWordsInItsHeadingComesFirstAndIsLinked() {
        search("Quorum lost", "sections have “quorum lost”");

        browser.find("#results li:first-child a").click();

        browser.awaitText("h2:target", "quorum is lost");
    }

    @Test
    void aProblemCodeIsFoundAndMarkedInTheMiddleOfALongTable() {
        search("ipfs-isolated", "“ipfs-isolated”");

        browser.awaitText("#results small", "Problem codes");
        browser.awaitText("#results mark", "ipfs-isolated");
    }

    @Test
    void aTypingErrorFindsSimilarWords() {
        search("webhoks", "similar spelling");

        browser.awaitText("#results a", "Webhooks");
    }

    @Test
    void markupAndOperatorsInAQueryStayText() {
        search("<img/src=x> (a|\"*", "No section has “<img/src=x> (a *”");
    }

    private static void search(String query, String status) {
        browser.driver()
                .get(Program.distribution()
                        .resolve("manual/use/store.html")
                        .toUri()
                        .toString());
        browser.find("input[type=search]").sendKeys(query, Keys.ENTER);
        browser.awaitText("#status", status);
    }
}
