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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** The audit log and the webhooks of two real peers, from the command line and the console, and after the sender was killed. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
class AuditAndWebhooksTest {
    private static final String EMPTY_BLOCK = "bafkqaaa";
    private static final String MARKUP = "<img src=x>";

    @TempDir
    static Path folder;

    private static WebhookReceiver receiver;
    private static TestCluster cluster;
    private static TestPeer first;
    private static TestPeer second;

    /** The entries that other classes have left in the audit log. */
    private static Set<String> earlier;

    @BeforeAll
    static void start(SharedClusters shared) throws IOException {
        receiver = new WebhookReceiver();
        cluster = shared.withUsers();
        ContentCluster.of(cluster, folder).reconfigure(json -> {
            json.withObject("/access/audit").put("mode", "on");
            json.withObject("/api/restapi").put("authentication", "none");
        });
        first = cluster.peer(0);
        second = cluster.peer(1);
        earlier = second.ctl("audit", "export").expectSuccess().lines().collect(Collectors.toSet());
    }

    @AfterAll
    static void stop() throws Exception {
        receiver.close();
        (first.isRunning() ? first : second).delete("/webhooks/ci");
    }

    private static List<String> newEntries(String export) {
        return export.lines().filter(line -> !earlier.contains(line)).toList();
    }

    private static String url() {
        return receiver.url("/hook?key=hunter2");
    }

    private static void await(String what, Callable<Boolean> condition) {
        Await.until(
                what,
                Duration.ofSeconds(90),
                () -> condition.call() ? "" : receiver.deliveries().toString(),
                cluster::logs);
    }

    private static Optional<String> idOf(int answer, String... texts) {
        return receiver.deliveries().stream()
                .filter(one -> one.status() == answer && Stream.of(texts).allMatch(one.body()::contains))
                .map(WebhookReceiver.Delivery::id)
                .findFirst();
    }

    @Test
    @Order(1)
    void aPinIsReportedAndEveryChangeIsInTheLogOnceWithoutSecrets() throws Exception {
        String secret =
                first.ctl("webhooks", "create", "ci", url()).expectSuccess().strip();
        assertThat(secret).matches("whsec_\\S+");
        assertThat(second.post("/pins/" + EMPTY_BLOCK).status()).isEqualTo(200);
        await(
                "pin.replicated",
                () -> idOf(204, "pin.replicated", EMPTY_BLOCK, first.id(), second.id())
                        .isPresent());
        first.service(
                        "shell",
                        "-c",
                        "cluster:webhooks-test ci; cluster:config-set access.audit.max_age 48h; log:set INFO")
                .expectSuccess();
        assertThat(first.delete("/webhooks/%3Cimg%20src=x%3E" + secret.replaceAll("\\W", ""))
                        .status())
                .isEqualTo(404);
        // A request is recorded after its response.
        await("the last entry", () -> second.ctl("audit", "export").out().contains(MARKUP));

        String exported = second.ctl("audit", "export").expectSuccess();

        List<String> entries = new ArrayList<>();
        for (String line : newEntries(exported)) {
            JsonNode entry = new ObjectMapper().readTree(line);
            entries.add(Stream.of("api", "action", "target", "result")
                    .map(field -> entry.path(field).asText())
                    .collect(Collectors.joining(" ")));
        }
        assertThat(entries)
                .filteredOn(entry -> !entry.startsWith("cluster PeerAdmitted "))
                .containsExactly(
                        "restapi WebhookRemove " + MARKUP + "*** refused",
                        "shell log:set INFO ok",
                        "shell ConfigSet access.audit.max_age=48h ok",
                        "shell WebhookTest ci ok",
                        "restapi Pin " + EMPTY_BLOCK + " ok",
                        "restapi WebhookAdd ci ok");
        assertThat(exported).doesNotContain("hunter2", "whsec_");
    }

    @Test
    @Order(2)
    void theConsoleShowsBoth() throws Exception {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH: the console is not tested in a browser");
        try (Browser browser = new Browser(folder)) {
            browser.open(first.apiPort(), "audit");
            browser.awaitText("[aria-label=Entries]", MARKUP);
            ConsoleLayout.assertFits(browser, "audit");
            browser.find("input[name=action]").sendKeys("configset\n");
            browser.await("one row", () -> browser.find("tbody").getText().contains("WebhookAdd") ? "unfiltered" : "");
            browser.control("Export").click();
            assertThat(newEntries(browser.downloaded("audit.jsonl")))
                    .singleElement()
                    .asString()
                    .contains("max_age=48h");

            browser.show("webhooks");
            browser.awaitText("[aria-label='Recent deliveries']", "pin.replicated");
            ConsoleLayout.assertFits(browser, "webhooks");
            browser.control("Add a webhook").click();
            browser.find("dialog input[name=name]").sendKeys("chat");
            browser.find("dialog input[name=url]").sendKeys(url() + "\n");
            assertThat(browser.find("input[name=new-secret]").getDomProperty("value"))
                    .startsWith("whsec_");
            assertThat(browser.complaints()).isEmpty();
        }
        assertThat(first.delete("/webhooks/chat").status()).isEqualTo(200);
    }

    @Test
    @Order(3)
    void theOtherPeerSendsWhatAKilledSenderHadQueued() throws Exception {
        await("one webhook", () -> second.get("/webhooks").body().lines().count() == 1);
        receiver.clear();
        boolean firstSends = first.get("/webhooks").body().contains("\"sender\":\"" + first.name() + "\"");
        TestPeer sender = firstSends ? first : second;
        TestPeer survivor = firstSends ? second : first;
        receiver.respondWith(503);
        assertThat(survivor.delete("/pins/" + EMPTY_BLOCK).status()).isEqualTo(200);
        await("a refused attempt", () -> idOf(503, "pin.removed").isPresent());

        sender.kill();
        receiver.respondWith(204);

        await("the removal", () -> idOf(204, "pin.removed").isPresent());
        assertThat(idOf(204, "pin.removed")).isEqualTo(idOf(503, "pin.removed"));
        await(
                "the problem",
                () -> idOf(204, "problem.began", "peer-away", sender.id()).isPresent());
        assertThat(survivor.ctl("audit", "--limit", "1").expectSuccess()).containsPattern(sender.name() + " +missing");
        assertThat(survivor.ctl("audit", "export").exitCode()).isNotZero();
    }
}
