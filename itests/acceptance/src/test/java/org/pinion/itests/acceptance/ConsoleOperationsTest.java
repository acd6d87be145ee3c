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

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * An operator's day in the console, in a real browser: first the buttons on a healthy cluster of three, then every view
 * with a failed pin, a full peer and a dead peer. The tests share the cluster and run in order.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class ConsoleOperationsTest {
    private static final String MISSING = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
    private static final String SMALL = "storage-02.rack-17.frankfurt.example.org";
    /** The blank puts white space into its ping. */
    private static final String DOOMED = "old laptop";

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static TestPeer first;
    private static Browser browser;

    @BeforeAll
    static void startClusterAndBrowser() {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH: the console is not tested in a browser");
        first = peer("first", "1GB");
        cluster = TestCluster.of(List.of(first, peer(SMALL, "2MB"), peer(DOOMED, "1GB")));
        cluster.start();
        browser = new Browser(folder);
    }

    private static TestPeer peer(String name, String capacity) {
        return new TestPeer(name, folder.resolve(name.replace(' ', '-'))).init(TestCluster.SECRET, json -> {
            json.withObject("/api/webui").put("change_settings", "anyone");
            json.withObject("/maintenance/trash").put("retention", "1h");
            json.withObject("/ipfs_connector/embedded").put("pin_timeout", "2s").put("storage_max", capacity);
            if (name.equals(SMALL)) {
                json.withObject("/maintenance/sizes").put("high_water_percent", 0);
            }
        });
    }

    @AfterAll
    static void stopBoth() {
        if (browser != null) {
            browser.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void pausesAndResumesMovesAndStartsAndStopsARebalance() throws Exception {
        browser.open(first.apiPort(), "maintenance/repair");
        pressAndConfirm("Pause moves");
        browser.control("Resume moves");
        assertThat(first.get("/repair").body()).contains("\"state\":\"paused\"");

        browser.show("maintenance/storage");
        press("Show plan");
        browser.awaitText("dialog", "0 moves");
        press("Close");
        pressAndConfirm("Rebalance");
        browser.awaitText("[aria-label=Rebalance] .badge", "held");
        press("Stop rebalance");
        awaitBody("/rebalance", "\"state\":\"stopped\"");

        browser.show("maintenance/repair");
        press("Resume moves");
        browser.control("Pause moves");
        assertThat(first.get("/repair").body()).doesNotContain("\"state\":\"paused\"");
    }

    @Test
    @Order(1)
    void theSmallestPeerLimitsTheFreeSpaceWhenEveryPeerHoldsEveryPin() {
        browser.open(first.apiPort(), "overview");
        browser.awaitText(".facts", "Free space\n2 MB\nfor pins copied to every peer");
    }

    @Test
    @Order(2)
    void drainsAPeerFromItsCardAndResumesItInTheRepairTab() throws Exception {
        String cid = addOnlyCopyTo(cluster.peer(2));
        cluster.awaitStatus(first, cid, "pinned", 1);
        assertThat(first.get("/allocations/" + cid).body())
                .contains(cluster.peer(2).id());

        browser.open(first.apiPort(), "peers");
        browser.awaitText(card(DOOMED), "of 1 GB used");
        click(card(DOOMED) + " .actions button");
        browser.awaitText("dialog h2", "Drain " + DOOMED + "?");
        click("dialog footer .danger");
        awaitBody("/repair/peers", "\"safe_to_remove\":true");
        assertThat(first.get("/allocations/" + cid).body())
                .doesNotContain(cluster.peer(2).id());
        browser.awaitText(card(DOOMED), "draining");

        browser.show("maintenance/repair");
        press("Resume");
        browser.awaitText(".toasts", DOOMED + " is active again");
        assertThat(first.get("/repair/peers").body()).doesNotContain("draining");
    }

    /** The allocator passes over a wanted peer whose metrics have expired, and those of a test peer last only seconds. */
    private static String addOnlyCopyTo(TestPeer holder) {
        List<String> added = new ArrayList<>();
        Await.until(
                holder.name() + " is a candidate for a new pin",
                Duration.ofMinutes(2),
                () -> {
                    String cid = add(
                            "moved-" + added.size(),
                            1000,
                            "--replication-min=1",
                            "--replication-max=1",
                            "--allocations=" + holder.id());
                    added.add(cid);
                    String pin = first.get("/allocations/" + cid).body();
                    return pin.contains(holder.id()) ? "" : pin;
                },
                cluster::logs);
        return added.get(added.size() - 1);
    }

    @Test
    @Order(3)
    void scrubsAndRestoresAndEmptiesTheTrash() throws Exception {
        String cid = add("draft", 1000);
        cluster.awaitStatus(first, cid, "pinned", 3);
        browser.open(first.apiPort(), "maintenance/scrub");
        press("Start scrub");
        awaitBody("/scrub/copies/" + cid, "first: last verified");
        press("Pause scrub");
        browser.awaitText("[aria-label=Scrub] .badge", "paused");

        unpinIntoTheTrash(cid);
        press("Restore");
        awaitBody("/allocations/" + cid, "\"name\":\"draft\"");
        cluster.awaitStatus(first, cid, "pinned", 3);

        unpinIntoTheTrash(cid);
        pressAndConfirm("Empty trash");
        browser.awaitText(".empty", "The trash is empty");
        browser.show("maintenance/storage");
        pressAndConfirm("Collect garbage");
        browser.awaitText(".toasts", "Garbage was collected");
    }

    private static void unpinIntoTheTrash(String cid) throws Exception {
        first.delete("/pins/" + cid);
        browser.await("every peer keeps it", () -> {
            String trash = first.get("/trash").body();
            return new ObjectMapper().readTree(trash).at("/pins/0/holders").size() == 3 ? "" : trash;
        });
        browser.open(first.apiPort(), "trash");
    }

    @Test
    @Order(4)
    void switchesASectionOnAndExplainsARefusedValue() throws Exception {
        int port = TestPeer.freePort();
        browser.open(first.apiPort(), "system");
        browser.awaitText("[data-section='api.pinsvcapi'] summary", "Pinning Service API");
        press("Switch on api.pinsvcapi");
        browser.find("dialog input").sendKeys(Keys.chord(Keys.CONTROL, "a"), "/ip4/127.0.0.1/tcp/" + port, Keys.ENTER);
        browser.control("Switch off api.pinsvcapi");
        browser.await("it listens", () -> Rest.send("GET", port, "/pins").status() == 200 ? "" : "not yet");
        pressAndConfirm("Switch off api.pinsvcapi");
        browser.control("Switch on api.pinsvcapi");

        browser.show("system?find=rebalance.tolerance");
        browser.awaitText(".setting small", "from 1 to 50 · default 5");
        browser.find(".setting input").sendKeys("1", Keys.ENTER);
        browser.awaitText(".setting .error", "from 1 to 50");
    }

    @Test
    @Order(5)
    void reportsAPeerThatDiffersUntilThePolicySetsTheValueForAll() throws Exception {
        cluster.peer(1)
                .service("shell", "-c", "cluster:config-set maintenance.rebalance.tolerance 7")
                .expectSuccess();
        awaitBody("/health/cluster", "maintenance.rebalance.tolerance is 7 on this peer and 5 on ");

        browser.open(first.apiPort(), "system/policy");
        click("[data-section='maintenance.rebalance'] summary");
        browser.find("[data-key$=tolerance] input").sendKeys(Keys.chord(Keys.CONTROL, "a"), "30", Keys.ENTER);
        browser.awaitText("[data-section='maintenance.rebalance'] .error", "at least tolerance");
        browser.find("[data-key$=threshold] input").sendKeys(Keys.chord(Keys.CONTROL, "a"), "40", Keys.ENTER);
        browser.awaitText(".toasts", "In force on 3 of 3 members");
        browser.control("Unset maintenance.rebalance.tolerance");
        browser.awaitText("summary", "tolerance = 30");
        ConsoleLayout.assertFits(browser, "the policy");
        assertThat(cluster.peer(1)
                        .get("/config/policy?key=maintenance.rebalance.tolerance")
                        .body())
                .contains("30", "cluster policy");
        browser.await("the peers agree", () -> {
            String problems = new ObjectMapper()
                    .readTree(first.get("/health/cluster").body())
                    .get("problems")
                    .toString();
            return problems.contains("settings-differ") ? problems : "";
        });
    }

    @Test
    @Order(5)
    void showsAnInvitationAndRevokesIt() throws Exception {
        browser.open(first.apiPort(), "peers");
        press("Invite a peer");
        browser.awaitText("dialog", "ipfs-cluster-service init --join ");
        browser.awaitText("dialog", "ipfs-cluster-service daemon");
        String expires = browser.find("dialog time").getDomAttribute("datetime");
        assertThat(first.get("/invitations").body()).contains(expires);
        ConsoleLayout.assertFits(browser, "the invitation");
        press("Revoke");
        browser.awaitText(".toasts", "revoked");
        assertThat(first.get("/invitations").body()).doesNotContain(expires);
    }

    @Test
    @Order(6)
    void countsAFailedPinOnceAndRetriesAndDropsIt() throws Exception {
        first.post("/pins/" + MISSING + "?name=lost&meta-pinion.deadline=1ms");
        awaitBody("/failed?reason=deadline", "\"retrying\":false");
        awaitBody("/health/cluster", "\"code\":\"pins-");
        browser.open(first.apiPort(), "overview");
        browser.awaitText(".problems", "“lost” has failed");
        browser.awaitText("h1", "1 problem needs attention");
        assertThat(browser.find(".problems").getText()).doesNotContain("ipfs-cluster-ctl");

        browser.show("maintenance/failed");
        press("Retry");
        browser.awaitText(".toasts", "lost is being retried");
        pressAndConfirm("Drop");
        browser.awaitText(".empty", "No pin has failed");
        assertThat(first.get("/allocations/" + MISSING).status()).isEqualTo(404);
    }

    @Test
    @Order(7)
    void everyViewIsReadableWithADeadPeerAFullPeerAndAFailedPin() throws Exception {
        add("fits", 1_900_000);
        add("a_backup_with_a_name_that_is_much_too_long_for_the_screen_of_any_phone.tar.gz", 1_000_000);
        awaitBody("/health/cluster", "ipfs-full");
        cluster.peer(2).kill();
        awaitBody("/health/cluster", "peer-away");

        browser.open(first.apiPort(), "overview");
        browser.awaitText("h1", "1 of 3 peers is unreachable");
        browser.awaitText(".connections", "2 of 3 connections are down");
        assertThat(browser.find(".problems").getText())
                .containsOnlyOnce(DOOMED + " is unreachable")
                .containsOnlyOnce("Storage is")
                .doesNotContain("ipfs-cluster-ctl");
        assertThat(browser.run("return document.querySelector('.graph').getBoundingClientRect().bottom < innerHeight"))
                .as("the graph is above the fold")
                .isEqualTo(true);

        assertView("overview", DOOMED + " is unreachable");
        assertView("peers", "of 2 MB used");
        assertView("activity", DOOMED + " is unreachable");
        assertView("metrics", DOOMED);
        assertView("system", "api.restapi");
        assertView("system/components", "in use");
        assertView("maintenance/repair", "offline");
        assertView("maintenance/storage", "unreachable");
        assertView("maintenance/storage", "adds, drains and removes disks");
        browser.show("maintenance/jobs");
        browser.awaitText("[aria-label=Jobs]", "no response from " + DOOMED);
        ConsoleLayout.assertFits(browser, "jobs");
        browser.awaitText("main", "repair.control");
        assertView("maintenance/placement", "it is offline");
        assertView("maintenance/failed", "Storage is full");
        assertView("trash", "no response from " + DOOMED);
        assertView("maintenance/scrub", "unknown");
        press("Start scrub");
        browser.awaitText(".toast.bad", DOOMED);
        browser.show("maintenance/storage");
        press("Show plan");
        browser.awaitText("dialog", "Capacity");
        ConsoleLayout.assertFits(browser, "the plan");
    }

    private static void assertView(String view, String text) {
        browser.show(view);
        browser.awaitText("main", text);
        assertThat(browser.find("main").getText())
                .as(view)
                .doesNotContain("12D3Koo", "{\"", "capacity=", "undefined", "NaN");
        ConsoleLayout.assertFits(browser, view);
    }

    @Test
    @Order(8)
    void noTwoLabelsOfAnAxisAreEqual() {
        browser.open(first.apiPort(), "metrics");
        Object labels = browser.driver().executeAsyncScript("""
                const [{chart}, {bytes}] = await Promise.all([import('./ui/chart.js'), import('./ui/text.js')]);
                arguments[0]([[9.96e9, 1e10], [9.97e9, 10.04e9], [999e6, 1001e6], [0, 1], [0, 0.4], [5, 5]].map((values) =>
                  [...chart('', [{values}], {end: 0, step: 10}, bytes).querySelectorAll('.tick[x="50"]')].map((tick) => tick.textContent)));
                """);
        assertThat((List<?>) labels)
                .hasSize(6)
                .allSatisfy(
                        axis -> assertThat((List<?>) axis).hasSizeBetween(2, 6).doesNotHaveDuplicates());
    }

    /** The simulator's {@code MembersTest} checks that the name also outlasts a restart of the asked peer. */
    @Test
    @Order(9)
    void aStoppedPeerKeepsItsNameAndCanBeRetiredAndRemoved() throws Exception {

        assertThat(first.ctl("peers", "ls").expectSuccess()).contains(DOOMED + " has been offline");
        assertThat(first.ctl("pin", "add", "--wait", "--name", "late", "bafkqaaa")
                        .expectSuccess())
                .contains("CLUSTER_ERROR: offline since");
        assertThat(first.get("/pins/bafkqaaa").body())
                .as("what the reference's --wait polls")
                .doesNotContain("cluster_error");
        assertThat(first.ctl("pin", "ls", "--under-replicated").expectSuccess()).contains("bafkqaaa");
        browser.open(first.apiPort(), "pins");
        press("Short of copies");
        browser.awaitText("[aria-pressed=true]", "Short of copies");
        browser.awaitText("tr[data-cid=bafkqaaa]", "unreachable");

        browser.open(first.apiPort(), "peers");
        browser.awaitText(card(DOOMED), "unreachable");
        assertThat(browser.find(".cards").getText()).doesNotContain("Raft leader");
        click(card(DOOMED) + " .actions button");
        click("dialog footer .danger");
        browser.awaitText(card(DOOMED), "retired");

        // An earlier case has unpinned content of which no running peer has a copy, so the stopped one might.
        assertThat(first.ctl("peers", "rm", DOOMED).out()).contains("may have the only copy", "trash empty");
        first.ctl("trash", "empty");
        first.ctl("peers", "rm", DOOMED).expectSuccess();
        assertThat(first.ctl("peers", "ls").expectSuccess()).doesNotContain(DOOMED);
    }

    private static String card(String name) {
        return ".peer[aria-label='" + name + "']";
    }

    private static String add(String name, int size, String... options) throws IOException {
        byte[] content = new byte[size];
        new Random(name.hashCode()).nextBytes(content);
        List<String> arguments = new ArrayList<>(List.of("add", "-Q", "--name", name));
        arguments.addAll(List.of(options));
        arguments.add(Files.write(folder.resolve(name), content).toString());
        return first.ctl(arguments.toArray(String[]::new)).expectSuccess().strip();
    }

    /** Clicks again if a refresh has replaced the button in between. */
    private static void press(String name) {
        browser.await(name + " is pressed", () -> {
            browser.control(name).click();
            return "";
        });
    }

    private static void click(String css) {
        browser.await(css + " is clicked", () -> {
            browser.find(css).click();
            return "";
        });
    }

    private static void pressAndConfirm(String name) {
        press(name);
        click("dialog footer .danger");
    }

    private static void awaitBody(String path, String text) {
        browser.await(path + " has " + text, () -> {
            String body = first.get(path).body();
            return body.contains(text) ? "" : "it is: " + body;
        });
    }
}
