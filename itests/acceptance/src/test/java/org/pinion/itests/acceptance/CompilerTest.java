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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** How a peer's code is compiled, as Java itself tells: its options say it in a roundabout way, which a release may end. */
@Extended
class CompilerTest {
    private static final Pattern COMPILED = Pattern.compile("(?m)^\\d+ ([1-4]) \\d+ (\\S+)");

    @TempDir
    Path folder;

    /** Each compiled method behind its level: 1 = quick, 3 = quick and counting, 4 = optimised. */
    private static List<String> compiled(TestPeer peer) {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        String list = ForeignProcess.run(
                peer.folder(), Map.of(), List.of(jcmd.toString(), Long.toString(peer.pid()), "Compiler.codelist"));
        return COMPILED.matcher(list)
                .results()
                .map(line -> line.group(1) + " " + line.group(2))
                .toList();
    }

    /** {@link AddCidsTest} and {@link RestartTest} call this, each with a peer that has one of the two values of the variable. */
    static void assertHashingIsOptimisedAndMostOtherCodeHasLevel(TestPeer peer, String level) throws IOException {
        Path file = Files.write(peer.folder().resolve("zeros"), new byte[32 << 20]);
        peer.ctl("add", file.toString()).expectSuccess();

        Await.until(
                "SHA-256 is optimised",
                Duration.ofSeconds(60),
                () -> compiled(peer).stream().anyMatch(method -> method.startsWith("4 sun.security.provider.SHA2."))
                        ? ""
                        : "not yet",
                peer::log);
        List<String> all = compiled(peer);
        assertThat(all).filteredOn(method -> method.startsWith(level)).hasSizeGreaterThan(all.size() / 3);
        assertThat(peer.log()).doesNotContain("CompileCommand", "VM warning");
    }

    @Test
    void anotherWordIsRefusedWithThoseThatAreKnown() {
        Program.Result result = Program.ours(
                Map.of("PINION_COMPILER", "fast"), folder, "ipfs-cluster-service", "-c", folder.toString(), "daemon");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("PINION_COMPILER is \"fast\": set it to quick or full");
    }
}
