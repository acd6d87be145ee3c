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

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Children;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.PeerStarts;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Another program than {@code ipfs-cluster-service} runs peers, with what both have in common. */
@LongTest
class SecondProgramTest {
    private static final Duration START = Duration.ofMinutes(2);

    /** What a program's start script does, but for the class archive. */
    private static final String SCRIPT = """
        program_is_peer=1
        . "$0/lib/programs/peer.sh"
        exec "${program_starter[@]}" java "${program_jvm[@]}" -Dpinion.home="$0" \\
            -cp "$0/lib/programs/ipfs-cluster-service.jar:$1" org.pinion.itests.acceptance.SecondProgram "${@:2}"
        """;

    @TempDir
    Path folder;

    @Test
    void runsAPeerInAFolderOfItsOwn() throws Exception {
        TestPeer peer = new TestPeer("second", folder.resolve("peer")).init(TestCluster.SECRET, json -> {});
        Path log = folder.resolve("log");
        ProcessBuilder builder =
                new ProcessBuilder(command("run")).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("IPFS_CLUSTER_PATH", peer.folder().toString());
        Process process = Children.register(builder.start());
        PeerStarts.record();
        try {
            Await.until(
                    "the peer is ready",
                    START,
                    () -> {
                        assertThat(process.isAlive()).as(read(log)).isTrue();
                        return peer.get("/health/ready").status() == 200 ? "" : "not ready";
                    },
                    () -> read(log));
            Program.Result second = peer.service("daemon");
            assertThat(second.exitCode()).isEqualTo(1);
            assertThat(second.err()).contains("someone else has the lock (process " + process.pid() + ")");
            assertThat(peer.service("shell", "-c", "cluster:id").expectSuccess())
                    .contains(peer.id());
            assertThat(peer.post("/pins/bafkqaaa").status()).isEqualTo(200);
            process.destroy();
            assertThat(process.waitFor(30, TimeUnit.SECONDS)).as(read(log)).isTrue();
            assertThat(process.exitValue()).as(read(log)).isZero();
            assertThat(read(log)).endsWith("stopped\n");
            assertThat(peer.folder().resolve("cluster.lock")).doesNotExist();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void hasItsOwnNameInWhatItSays() {
        assertThat(run("--version").expectSuccess()).startsWith("second-program version ");
        assertThat(run("help", "run").expectSuccess()).contains("second-program run - Runs a peer");
        assertThat(run("run", "--speed").out()).startsWith("Incorrect Usage: flag provided but not defined: -speed");
        Path nowhere = folder.resolve("nowhere");
        Program.Result failed = run("run");
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.err()).startsWith("error loading configurations: ").contains(nowhere.toString());
    }

    private Program.Result run(String... arguments) {
        return Program.run(
                Map.of("IPFS_CLUSTER_PATH", folder.resolve("nowhere").toString()),
                folder,
                InputStream.nullInputStream(),
                command(arguments));
    }

    private static List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "bash",
                "-c",
                SCRIPT,
                Program.distribution().toString(),
                Path.of("target/test-classes").toAbsolutePath().toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    private static String read(Path log) {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
