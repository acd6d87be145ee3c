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
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** A private cluster serves nobody without a credential. */
interface SignInRecipes extends OnTutorialCluster {
    @Test
    default void noApiOfAPrivateClusterReadsOrUnpinsWithoutACredential() throws Exception {
        String cid = cluster()
                .a()
                .ctlWithInput("the pay of ada", "add", "-Q", "--wait", "-")
                .expectSuccess()
                .strip();

        for (TestPeer peer : cluster().members()) {
            for (String call : List.of(
                    "restapi GET /content/cat?path=" + cid,
                    "restapi GET /content/cat?path=s3://pay/ada",
                    "restapi GET /ui/api/overview",
                    "restapi POST /ui/api/sign-in-link",
                    "restapi DELETE /pins/" + cid,
                    "kuborpc POST /api/v0/cat?arg=" + cid,
                    "ipfsproxy POST /api/v0/cat?arg=" + cid,
                    "ipfsproxy POST /api/v0/pin/rm?arg=" + cid,
                    "pinsvcapi DELETE /pins/" + cid)) {
                String[] words = call.split(" ", 3);
                assertThat(Rest.send(words[1], peer.port(words[0]), words[2]).status())
                        .as("%s at %s", call, peer.name())
                        .isEqualTo(401);
            }
            assertThat(peer.anonymous("GET", "/health/ready").status()).isEqualTo(200);
            assertThat(peer.ctlAnonymously("pin", "ls").out()).contains("401").doesNotContain(cid);
            assertThat(peer.ctl("cat", cid).expectSuccess()).isEqualTo("the pay of ada");
        }
        TestPeer a = cluster().a();
        String cat = "/api/v0/cat?arg=" + cid;
        assertThat(Rest.send("POST", a.port("ipfsproxy"), cat, a.operatorToken())
                        .body())
                .isEqualTo("the pay of ada");
        assertThat(Rest.send("GET", cluster().b().apiPort(), "/id", a.operatorToken())
                        .status())
                .as("the token of another member")
                .isEqualTo(401);
        a.ctl("pin", "rm", cid).expectSuccess();
    }

    @Test
    default void theLinkOfTheConsoleSignsABrowserInOnce(@TempDir Path profile) {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH");
        TestPeer a = cluster().a();
        String link = a.ctl("console").expectSuccess().strip();
        assertThat(link).startsWith("http://127.0.0.1:" + a.apiPort() + "/ui#sign-in=");

        try (Browser browser = new Browser(profile)) {
            browser.driver().get(link);
            browser.awaitText("main", "Recent activity");
            assertThat(browser.driver().getCurrentUrl()).doesNotContain("sign-in");
            assertThat(browser.run("return JSON.stringify(localStorage)").toString())
                    .doesNotContain(a.operatorToken());

            browser.control("Sign out").click();
            browser.awaitText("dialog", "ipfs-cluster-ctl console");
            browser.driver().get(link);
            browser.awaitText("dialog", "has been used");
        }
        assertThat(a.log()).doesNotContain(link.substring(link.indexOf('=') + 1), a.operatorToken());
    }
}
