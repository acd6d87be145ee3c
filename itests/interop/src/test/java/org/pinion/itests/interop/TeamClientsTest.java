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
package org.pinion.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.NodePackages;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;

/** Kubo's command line and the pinning service's compliance suite, with the tokens of users. */
@LongTest
class TeamClientsTest {
    @TempDir
    static Path folder;

    private static KuboNode kubo;
    private static TeamPeer team;
    private static String alice;
    private static String bob;

    @BeforeAll
    static void start() throws IOException {
        kubo = new KuboNode(Binaries.kubo(), folder.resolve("kubo")).awaitReady();
        team = new TeamPeer(folder.resolve("team"));
        team.addUser("root", "admin");
        alice = team.addUser("alice", "own");
        bob = team.addUser("bob", "own");
        addService("alice", alice);
        addService("bob", bob);
    }

    @AfterAll
    static void stop() {
        if (team != null) {
            team.close();
        }
        if (kubo != null) {
            kubo.close();
        }
    }

    private static void addService(String name, String token) {
        kubo.ipfs("pin", "remote", "service", "add", name, "http://127.0.0.1:" + team.servicePort(), token);
    }

    @Test
    void twoUsersPinOneCidRemotelyAndEachRemovesOnlyTheirOwnRequests() throws IOException {
        String cid = kubo.add("wanted by two");
        kubo.ipfs("pin", "remote", "add", "--service=alice", "--name=first", cid);
        kubo.ipfs("pin", "remote", "add", "--service=alice", "--name=second", cid);
        assertThat(remoteNames("bob", cid)).isEmpty();
        kubo.ipfs("pin", "remote", "add", "--service=bob", "--name=his", cid);

        assertThat(remoteNames("alice", cid)).containsExactly("second", "first");
        kubo.ipfs("pin", "remote", "rm", "--service=alice", "--name=second");
        assertThat(remoteNames("alice", cid)).containsExactly("first");
        kubo.ipfs("pin", "remote", "rm", "--service=alice", "--cid=" + cid);

        assertThat(remoteNames("alice", cid)).isEmpty();
        assertThat(remoteNames("bob", cid)).containsExactly("his");
        assertThat(ipfs(team.rpcPort(), bob, "cat", "--offline", cid).expectSuccess())
                .isEqualTo("wanted by two");
    }

    private static List<String> remoteNames(String service, String cid) {
        return kubo.ipfs("pin", "remote", "ls", "--service=" + service, "--cid=" + cid)
                .lines()
                .map(line -> line.substring(line.lastIndexOf('\t') + 1))
                .toList();
    }

    @Test
    void aUserAddsPinsAndReadsThroughTheProxyAndTheKuboRpcApi() throws IOException {
        for (int port : new int[] {team.proxyPort(), team.rpcPort()}) {
            Files.writeString(folder.resolve("file"), "through " + port);
            String cid = ipfs(port, alice, "add", "-Q", "--pin-name=hers", "file")
                    .expectSuccess()
                    .strip();

            assertThat(ipfs(port, alice, "cat", cid).expectSuccess()).isEqualTo("through " + port);
            assertThat(ipfs(port, bob, "pin", "ls").expectSuccess()).doesNotContain(cid);
            assertThat(ipfs(port, bob, "pin", "rm", cid).err()).contains("pin is not part of the pinset");
            ipfs(port, bob, "pin", "add", "--name=his", cid).expectSuccess();
            ipfs(port, bob, "pin", "rm", cid).expectSuccess();
            assertThat(ipfs(port, alice, "pin", "ls", "--names").expectSuccess())
                    .contains(cid + " recursive hers");
            assertThat(ipfs(port, bob, "add", "--pin=false", "file").exitCode()).isNotZero();
        }
    }

    @Test
    void aQuotaRefusalSaysWhatIsUsedAndAllowedInEveryApi() throws Exception {
        String carol = team.addUser("carol", "own");
        team.shell("cluster:quotas-set carol --pins 1");
        addService("carol", carol);
        kubo.ipfs("pin", "remote", "add", "--service=carol", "bafkqaaa");
        Files.writeString(folder.resolve("extra"), "one too many");

        HttpResponse<String> refused = TeamPeer.send(TeamPeer.request(carol, team.servicePort(), "/pins")
                .POST(HttpRequest.BodyPublishers.ofString("{\"cid\":\"bafkqaatine\"}")));

        assertThat(refused.statusCode()).isEqualTo(409);
        JsonNode error = Member.JSON.readTree(refused.body()).path("error");
        assertThat(error.path("reason").asText()).isEqualTo("INSUFFICIENT_FUNDS");
        String details = error.path("details").asText();
        assertThat(details).contains("1 of 1 allowed pins are used");
        assertThat(team.peer()
                        .ctl("--token", carol, "pin", "add", "bafkqaatine")
                        .out())
                .contains(details);
        for (int port : new int[] {team.proxyPort(), team.rpcPort()}) {
            assertThat(ipfs(port, carol, "pin", "add", "bafkqaatine").err()).contains(details);
            assertThat(ipfs(port, carol, "add", "extra").err()).contains(details);
        }
    }

    @Test
    void aUsersRequestsPassThePublicComplianceSuite() throws IOException {
        NodePackages.nodeOrSkip("programs for Node against a running peer");
        ComplianceSuite.assertPasses(folder.resolve("compliance"), team.servicePort(), team.addUser("suite", "own"));
    }

    /** Runs Kubo's command line against one of the peer's APIs. */
    private static Program.Result ipfs(int port, String token, String... arguments) {
        List<String> command = new ArrayList<>(
                List.of(Binaries.kubo().toString(), "--api", TeamPeer.address(port), "--api-auth", "bearer:" + token));
        command.addAll(List.of(arguments));
        return Program.run(
                Map.of("IPFS_PATH", folder.resolve("no-repository").toString(), "IPFS_TELEMETRY", "off"),
                folder,
                InputStream.nullInputStream(),
                command);
    }

    @Test
    void anInvitedUserSignsInOverTlsWithOneCommand() throws Exception {
        String invite = "cluster:users-invite dora --role manage";
        Program.Result closed = team.peer().service("shell", "-c", invite);
        assertThat(closed.exitCode()).isNotZero();
        assertThat(closed.err()).contains("remote open");
        assertThat(team.shell("cluster:users-ls")).doesNotContain("dora");

        int port = TestPeer.freePort();
        team.shell("cluster:remote-open --address 127.0.0.1 --api-port " + port + " --gateway-port "
                + TestPeer.freePort() + " --s3-port " + TestPeer.freePort());
        Program.Result invited = team.peer().service("shell", "-c", invite);
        Map<String, String> laptop = Map.of(
                "PINION_CONTEXTS",
                folder.resolve("contexts.json").toString(),
                "TOKEN",
                invited.expectSuccess().strip(),
                "PATH",
                Program.distribution().resolve("bin") + ":" + System.getenv("PATH"));
        Function<String, Program.Result> run = line -> Program.script(Duration.ofMinutes(1), laptop, folder, line);
        String login = invited.err()
                .lines()
                .filter(line -> line.contains(" login "))
                .findFirst()
                .orElseThrow();

        assertThat(run.apply("echo $TOKEN | " + login).expectSuccess()).contains("as dora with the role manage");
        assertThat(run.apply("ipfs-cluster-ctl overview").expectSuccess()).contains("1 of 1 online");
        assertThat(run.apply("ipfs-cluster-ctl --token '' id").out()).contains("401");
        assertThat(run.apply("ipfs-cluster-ctl --host http://127.0.0.1:" + port + " id")
                        .out())
                .contains("the server speaks TLS");
    }
}
