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
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.PseudoTerminal;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** OpenSSH's client uses a peer that was set up as docs/extend/ssh.md says. */
@Tag("slow")
class SshConsoleTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String PAGE = "extend/ssh.md";

    @TempDir
    static Path folder;

    private static TestPeer peer;
    private static int port;

    @BeforeAll
    static void switchOn() {
        peer = new TestPeer("ssh", folder);
        assumeTrue(peer.bash("command -v ssh").exitCode() == 0, "OpenSSH's client is not installed");
        port = TestPeer.freePort();
        peer.init(TestCluster.SECRET, json -> {})
                .with("CLUSTER_SSH_LISTENMULTIADDRESS", TeamPeer.address(port))
                .start();
        awaitSuccess(() -> peer.service("shell", "-c", "feature:list -i; bundle:list"));
        assertThat(PeerShell.run(peer, "bundle:list -t 0 -s").expectSuccess()).doesNotContain("ssh");
        peer.bash("set -e; ssh-keygen -q -t ed25519 -N '' -f alice\n"
                        + ManualSection.of(PAGE, "Switch it on").block(0))
                .expectSuccess();
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    @Test
    void loginsCommandsAndChangesAreAuditedWithTheUserAndWithoutSecrets() {
        ssh("alice", "'cluster:pin-add --no-status bafkqaaa; log:set WARN x; echo hunter2; cluster:config-save'")
                .expectSuccess();
        String fingerprint = peer.bash("ssh-keygen -l -f alice.pub | cut -d ' ' -f 2")
                .expectSuccess()
                .strip();

        for (String action : List.of("Login", "Command", "Pin", "log:set", "ConfigSave")) {
            awaitAudit("\"user\":\"alice\"", "\"action\":\"" + action, "\"api\":\"ssh\"", "127.0.0.1", fingerprint);
        }
        assertThat(peer.bash(ManualSection.of(PAGE, "See who did what").block(0))
                        .expectSuccess())
                .contains("alice", "echo")
                .doesNotContain("hunter2");
    }

    @Test
    void linesAndScriptsReturnTheirOutputAndStatus() {
        assertThat(ssh("alice", "<<<$'echo größe\\necho two'").expectSuccess()).isEqualTo("größe\ntwo\n");
        Program.Result unknown = ssh("alice", "nonsense");
        assertThat(unknown.exitCode()).isEqualTo(2);
        assertThat(unknown.err()).contains("Command not found");
    }

    @Test
    void aTerminalCompletesCommands() throws Exception {
        try (PseudoTerminal terminal = new PseudoTerminal(peer, "exec " + client("alice"))) {
            terminal.waitFor("pinion>");
            terminal.type("cluster:compon\t\r");
            terminal.waitFor("balanced");
        }
        awaitAudit("alice", "cluster:components");
        assertThat(peer.get("/audit").body())
                .as("the aliases of the init script")
                .doesNotContain("log:display");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ecdsa", "rsa"})
    void aKeyWorksOnlyWhileItsUserHasItWithoutOptions(String user) throws IOException {
        peer.bash("ssh-keygen -q -t %1$s -N '' -f %1$s".formatted(user)).expectSuccess();
        String key = Files.readString(folder.resolve(user + ".pub"));
        Path file = Files.writeString(folder.resolve("ssh/authorized_keys/" + user), "# laptop\nnot a key\n" + key);
        assertThat(ssh(user, "echo in").expectSuccess()).isEqualTo("in\n");
        for (String other : List.of("alice", "../../" + user + ".pub")) {
            assertDenied(peer.bash(client(user).replace("-l " + user, "-l " + other) + " echo in"));
        }

        Files.writeString(file, "command=\"echo\" " + key);
        assertDenied(ssh(user, "echo in"));
        Files.delete(file);
        assertDenied(ssh(user, "echo in"));
        awaitAudit("\"action\":\"Login\"", "\"target\":\"" + user, "\"result\":\"refused\"");
    }

    @Test
    void sftpAndForwardingAreRefused() {
        String api = "127.0.0.1:" + peer.apiPort();
        assertThat(ssh("alice", "-s sftp").err()).contains("subsystem request failed");
        assertThat(ssh("alice", "-W " + api).err()).contains("forwarding failed");
        assertThat(ssh("alice", "-o ExitOnForwardFailure=yes -R " + TestPeer.freePort() + ":" + api + " echo in")
                        .err())
                .contains("forwarding failed");
    }

    @Test
    void theServerComesBackWithTheSameHostKey() {
        ssh("alice", "echo in").expectSuccess();
        assertThat(peer.stop()).isZero();
        peer.start();

        awaitSuccess(() -> ssh("alice", "'log:get; echo in'"));
    }

    private static void assertDenied(Program.Result result) {
        assertThat(result.err()).contains("Permission denied (publickey)");
    }

    private static String client(String user) {
        return "ssh -F none -o BatchMode=yes -o IdentityAgent=none -o IdentitiesOnly=yes -o UserKnownHostsFile=known_hosts"
                + " -o StrictHostKeyChecking=accept-new -p " + port + " -i " + user + " -l " + user + " 127.0.0.1";
    }

    private static Program.Result ssh(String user, String arguments) {
        return peer.bash(client(user) + " " + arguments);
    }

    private static void awaitSuccess(Supplier<Program.Result> command) {
        Await.until(
                "the shell responds",
                LIMIT,
                () -> {
                    Program.Result result = command.get();
                    return result.exitCode() == 0 ? "" : result.toString();
                },
                peer::log);
    }

    private static void awaitAudit(String... parts) {
        Await.until(
                "an audit entry has " + List.of(parts),
                LIMIT,
                () -> {
                    String entries = peer.get("/audit").body();
                    return entries.lines().anyMatch(line -> Arrays.stream(parts).allMatch(line::contains))
                            ? ""
                            : "there are: " + entries;
                },
                peer::log);
    }
}
