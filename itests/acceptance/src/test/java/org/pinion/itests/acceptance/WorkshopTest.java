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

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** Runs the commands of docs/start/workshop.md on two peers. */
@Tag("slow")
@LongTest
class WorkshopTest {
    private static final String PAGE = "start/workshop.md";
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private TestPeer a;
    private TestPeer c;
    private Runbook runbook;

    @BeforeEach
    void createThePeers() {
        a = new TestPeer("A", folder.resolve("a"));
        c = new TestPeer("C", folder.resolve("c"));
        runbook = new Runbook(List.of(a, c));
        runbook.run(PAGE, "Create the peers");
        assertThat(a.configuration().at("/cluster/secret").asText()).isEmpty();
    }

    @AfterEach
    void stop() {
        a.close();
        c.close();
    }

    @Test
    void anOpenCrdtClusterPinsAndLosesAPeer() throws Exception {
        a.changeConfiguration(json -> json.withObject("/api").remove("webui")); // as after a plain init
        a.changeConfiguration(TestPeer::serveAllApis);
        runbook.run(block("Form a cluster", 0));
        awaitBody("/monitor/metrics/freespace", c.id());
        awaitBody("/monitor/metrics/ping", c.id());
        assertThat(runbook.run(block("Form a cluster", 1)).get(1)).contains(a.id(), c.id());

        String cid = runbook.run(block("Add and pin", 0)).get(1).split(" ", -1)[1];
        List<String> shown = runbook.with("CID", cid).run(block("Add and pin", 1));
        assertThat(shown.subList(0, 4)).allMatch(output -> output.contains(cid));
        assertThat(runbook.run(block("Use the APIs", 0).replace("9095", Integer.toString(a.port("ipfsproxy")))))
                .allMatch(output -> output.contains(cid));
        assertThat(a.ctl("pin", "ls").expectSuccess()).doesNotContain(cid);

        String hint =
                new ObjectMapper().readTree(a.get("/ui").body()).path("message").asText();
        runbook.run(hint.substring(hint.indexOf("ipfs-cluster-service")));
        awaitBody("/ui", "<html");
        assertThat(a.get("/ui/no/such/page").body()).contains("not found");

        assertThat(c.stop()).isZero();
        assertThat(runbook.run(PAGE, "Leave a CRDT cluster").get(0)).contains(a.id());
    }

    @Test
    void aRaftClusterIsRebuiltAndThenChangedWhileItRuns() {
        assertThat(runbook.run(PAGE, "Try Raft").get(3)).contains("survivor");
        assertThat(c.awaitEnd()).isZero();
        assertThat(a.stop()).isZero();

        assertThat(runbook.run(PAGE, "Recover from a disaster")).endsWith("Hello, Raft\n");
        awaitBody("/health/raft", a.id());

        assertThat(runbook.run(PAGE, "Swap a component").get(1)).containsPattern("map .*active");

        a.with("PINION", Program.distribution().toString());
        runbook.run(block("Deploy an informer", 0));
        awaitBody("/health/components", "\"load\"");
        runbook.run(block("Deploy an informer", 1));
        awaitBody("/monitor/metrics/load", a.id());
    }

    private static String block(String heading, int index) {
        return ManualSection.of(PAGE, heading).block(index);
    }

    private void awaitBody(String path, String text) {
        Await.until(
                path + " has " + text,
                LIMIT,
                () -> {
                    String body = a.get(path).body();
                    return body.contains(text) ? "" : "it is: " + body;
                },
                a::log);
    }
}
