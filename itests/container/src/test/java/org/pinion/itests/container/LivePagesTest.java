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
package org.pinion.itests.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Runs every example of the pages about live configuration and hot swap in a peer with default settings. */
@UsesSharedPeers
class LivePagesTest {
    private static final Duration LIMIT = Duration.ofSeconds(40);

    private static Path home;
    private static TestPeer peer;
    private static int gatewayPort;

    @BeforeAll
    static void deployInformers(SharedPeers peers) throws IOException {
        peer = peers.single();
        home = peer.folder().getParent();
        gatewayPort = peers.gatewayPortOfSingle();
        StationInformer.deploy("weather", true, home, peer.folder().resolve("deploy"));
        StationInformer.deploy("tide", false, home, peer.folder().resolve("deploy"));
        Await.until(
                "the deployed informers are installed",
                LIMIT,
                () -> {
                    String listed = shell("cluster:components informer").out();
                    return listed.contains("weather") && listed.contains("tide") ? "" : "not yet: " + listed;
                },
                peer::log);
    }

    @AfterAll
    static void removeInformers() throws IOException {
        Files.delete(peer.folder().resolve("deploy/weather.jar"));
        Files.delete(peer.folder().resolve("deploy/tide.jar"));
    }

    private static Program.Result shell(String line) {
        return PeerShell.run(peer, line);
    }

    @Test
    void theExamplesOfLiveConfigurationDoWhatThePageSays() throws Exception {
        Map<String, String> environment = Map.of("HOME", home.toString(), "PID", Long.toString(peer.pid()));
        List<PageExample> examples = new ArrayList<>();
        for (String heading : List.of(
                "Change all peers",
                "Change one peer",
                "Switch an API on or off",
                "Use the peer's shell",
                "Edit service.json")) {
            examples.addAll(PageExample.of("operate/settings.md", heading));
        }
        examples.addAll(PageExample.of("operate/monitoring.md", "Logs"));
        examples.addAll(PageExample.of("../bundles/config/live-changes.md"));
        for (PageExample example : examples) {
            if (example.command().startsWith("ipfs-cluster-ctl config")) {
                example.runCtl(peer, "berlin");
            } else if (example.prompt().equals(PageExample.BASH)) {
                example.runInBash(environment, home);
            } else {
                example.runIn(peer);
            }
            if (example.command().endsWith("api.gateway '{}'")) {
                // A gateway with the defaults serves only what the cluster pins.
                String cid = "bafkqablmmf2gk4q";
                peer.ctl("pin", "add", "--wait", cid).expectSuccess();
                assertThat(Rest.send("GET", gatewayPort, "/ipfs/" + cid)).isEqualTo(new Rest.Answer(200, "later"));
                peer.ctl("pin", "rm", "--wait", cid).expectSuccess();
            } else if (example.command().endsWith("unset --peer berlin api.gateway")) {
                Await.until("the gateway is closed", LIMIT, () -> gatewayListens() ? "it listens" : "", peer::log);
            }
        }

        assertThat(home.resolve("weather.txt")).as("after the refusal").hasContent("7");
        assertThat(shell("config:edit org.pinion.informer.weather; config:property-set station.id 0; config:update")
                        .err())
                .contains("informer.weather refused");
        Await.until(
                "config:update is refused",
                LIMIT,
                () -> peer.log().contains("previous values restored: informer.weather refused") ? "" : "not logged",
                peer::log);
        assertThat(home.resolve("weather.txt")).hasContent("7");
        assertThat(shell("cluster:config-show informer.weather").out()).contains("\"id\": 7");
    }

    private static boolean gatewayListens() throws InterruptedException {
        try {
            return Rest.send("GET", gatewayPort, "/").status() > 0;
        } catch (IOException closed) {
            return false;
        }
    }

    @Test
    void aComponentWithoutModifiedRefusesByFailingToActivate() {
        shell("cluster:config-set informer.tide.station.id 3").expectSuccess();

        Program.Result refused = shell("cluster:config-set informer.tide.station.id 0");

        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("informer.tide refused the change", "there is no station 0");
        assertThat(home.resolve("tide.txt")).hasContent("3");
    }

    @Test
    void theExamplesOfHotSwapDoWhatThePageSays() {
        PageExample.of("extend/shell.md", "Replace a component while the peer runs")
                .forEach(example -> example.runIn(peer));
        PageExample.of("extend/shell.md", "Restart or update a bundle").forEach(example -> example.runIn(peer));
    }
}
