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

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;

/** Runs the Start pages as they stand on three machines, with default ports and settings, and replaces only their placeholders. */
@Isolated("an overloaded machine causes warnings, and the test allows none")
class FirstClusterTest {
    private static final String PAGE = "start/three-machines.md";
    private static final Pattern LINE = Pattern.compile("(.*?) +# on (.*)");

    private final Map<String, IsolatedMachine> machines = new HashMap<>();
    private final ManualSection first = ManualSection.of(PAGE, "Start the first peer");
    private String invitation = "";

    @TempDir
    Path folder;

    @BeforeEach
    void threeMachines() throws IOException {
        Program.Result probe = IsolatedMachine.probe(folder);
        assumeTrue(probe.exitCode() == 0, "network namespaces are not allowed here: " + probe.err());
        IsolatedMachine lan = IsolatedMachine.networkSwitch(folder.resolve("switch"));
        machines.put("switch", lan);
        for (String name : List.of("A", "B", "C")) {
            machines.put(name, lan.plugIn(folder.resolve(name), machines.size()));
        }
    }

    @AfterEach
    void close() {
        machines.values().forEach(IsolatedMachine::close);
    }

    @Test
    void threeMachinesFormAClusterAndServeContentWhileTheFirstIsDown() throws Exception {
        formCluster();
        IsolatedMachine a = machines.get("A");
        IsolatedMachine c = machines.get("C");

        List<String> added = run(ManualSection.of(PAGE, "Add content").block(0));
        assertThat(added.get(1)).matches("added \\w+ notes/hello.txt\nadded \\w+ notes\n");
        assertThat(added.get(2).split(": PINNED", -1)).as(added.get(2)).hasSize(4);

        // Blocks without a pin stand in for content that another node of the IPFS network has.
        String old = a.run("echo 'from elsewhere' | ipfs-cluster-ctl add -Q --no-pin --local - | tee cids.txt")
                .expectSuccess()
                .strip();
        run(ManualSection.of(PAGE, "Bring your existing content").block(0));
        await("the listed CID is on every peer", c, "ipfs-cluster-ctl status " + old, ": PINNED");

        for (String name : List.of("A", "B", "C")) {
            assertThat(machines.get(name).log()).doesNotContain("\tWARN\t", "\tERROR\t");
        }

        assertThat(a.stop()).isZero();
        assertThat(run(ManualSection.of(PAGE, "Check the cluster").block(0)).get(0))
                .contains("2 of 3 online", "peer-away");
        assertThat(c.run("ipfs-cluster-ctl --enc json peers ls").expectSuccess())
                .contains("\"peername\"")
                .doesNotContain("\"peername\": \"\"", "Cluster.ID on");
        assertThat(c.run("ipfs-cluster-ctl status").expectSuccess())
                .contains("CLUSTER_ERROR")
                .doesNotContain("PinTracker.");
        List<String> read = run(ManualSection.of(PAGE, "Read it back").block(0));
        assertThat(read.get(0)).contains("| notes |").hasLineCount(1);
        assertThat(read.get(1)).contains("hello.txt");
        assertThat(read.get(2)).isEqualTo("Hello, cluster\n");
        assertThat(c.home().resolve("notes/hello.txt")).hasContent("Hello, cluster");
        assertThat(c.run("ipfs-cluster-ctl cat " + old).expectSuccess()).isEqualTo("from elsewhere\n");

        String console = ManualSection.of(PAGE, "Open the console").inlineCode("http://");
        c.awaitLog(console);
        assertThat(c.run("curl -fsSL -H 'Accept: text/html' " + console.replace("/ui", "/"))
                        .expectSuccess())
                .containsIgnoringCase("<!doctype html>");
    }

    /** The page for three machines may continue with this peer, because it starts its first one in the same way. */
    private void tryOneMachine() throws IOException {
        assertThat(onA("Start a peer")).isEqualToIgnoringWhitespace(first.block(0));
        assertThat(run(onA("Store a folder"))).last().isEqualTo("<h1>Hello</h1>\n");
        assertThat(run(onA("Unpin it, and undo that")).get(1)).startsWith("restored ");
        assertThat(run(onA("Publish it")).get(0)).contains("/ipns/");
    }

    private static String onA(String heading) {
        return ManualSection.of("start/one-machine.md", heading).block(0).replace("\n", " # on A\n");
    }

    private void formCluster() throws IOException {
        run(first.block(0));
        // The invitations start a moment after the peer is ready, sooner than a person can type.
        machines.get("A")
                .run("until ipfs-cluster-ctl invitations ls; do sleep 0.2; done")
                .expectSuccess();
        tryOneMachine();
        ManualSection invite = ManualSection.of(PAGE, "Invite the others");
        for (String name : List.of("B", "C")) {
            run(invite.block(0).replace("the new peer", name));
            assertThat(folder.resolve(name).resolve(".ipfs-cluster/service.json"))
                    .content()
                    .contains("\"private\": true");
        }
        await("A lists three peers", machines.get("A"), invite.block(1), "Sees 2 other peers");
    }

    private void await(String what, IsolatedMachine machine, String command, String thrice) {
        Await.until(
                what,
                RaftPeers.LIMIT,
                () -> {
                    String output = machine.run(command).expectSuccess();
                    return output.split(thrice, -1).length == 4 ? "" : "printed: " + output;
                },
                machine::log);
    }

    /** Runs each line where its comment says, and returns the standard output of each that is not a daemon. */
    private List<String> run(String block) throws IOException {
        List<String> outputs = new ArrayList<>();
        for (String line : block.lines().toList()) {
            Matcher parts = LINE.matcher(line);
            assertThat(parts.matches()).as(line).isTrue();
            IsolatedMachine machine = machines.get(parts.group(2));
            String command = parts.group(1).replace("INVITATION", invitation);
            if (command.endsWith(" daemon")) {
                machine.start(command, first.inlineCode("** "));
                continue;
            }
            Program.Result result = machine.run(command);
            outputs.add(result.expectSuccess());
            if (command.endsWith("peers invite")) {
                invitation = result.out().strip();
            } else if (command.contains(" init ")) {
                assertThat(result.err()).endsWith("ipfs-cluster-service daemon\n");
            }
        }
        return outputs;
    }
}
