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
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** Gives the same files and options to {@code ipfs add} and to ours. {@code -Dpinion.seed} and {@code -Dpinion.rounds} vary the cases. */
@UsesSinglePeer
@Tag("kubo")
class AddAsKuboTest {
    private static final long SEED = Long.getLong("pinion.seed", 93);
    private static final int ROUNDS = Integer.getInteger("pinion.rounds", 25);
    private static final List<String> NAMES =
            List.of("1.log", "a.log", "!.log", "a.tmp", "a", "aa", "A", "a+", "#a", "(a)", "a?", "a*", ".a", "a a");
    private static final List<String> PIECES = List.of(
            "a",
            "a",
            "*",
            "*",
            "**",
            ".log",
            "/",
            "/**",
            "**/",
            "!",
            "?",
            "[0-9]",
            "[^a]",
            "[!a]",
            "[[:alpha:]]",
            "(a|1)",
            "+",
            "\\*",
            "\\#",
            ".");

    @TempDir
    static Path folder;

    private static TestPeer peer;
    private static Path kubo;

    private final Random random = new Random(SEED);

    @BeforeAll
    static void writeTheFiles(SinglePeer single) throws IOException {
        Optional<Path> found = ForeignProcess.find("KUBO_BIN", "ipfs");
        assumeTrue(found.isPresent(), "needs Kubo: KUBO_BIN names it");
        kubo = found.get();
        peer = single.reset(json -> {});
        ipfs(List.of("init", "--profile", "test")).expectSuccess();
        Path sub = Files.createDirectories(folder.resolve("tree/sub/empty")).getParent();
        for (String name : NAMES) {
            Files.writeString(sub.resolve(name), name);
            Files.writeString(sub.resolveSibling(name), name.repeat(40));
        }
        byte[] large = new byte[700_000];
        new Random(SEED).nextBytes(large);
        Files.write(sub.resolve("large"), large);
        Files.createSymbolicLink(sub.resolveSibling("link"), Path.of("sub/large"));
        Files.createSymbolicLink(folder.resolve("to-file"), Path.of("tree/sub/large"));
        Files.createSymbolicLink(folder.resolve("to-folder"), Path.of("tree/sub"));
    }

    private static Program.Result ipfs(List<String> words) {
        return Program.run(
                Map.of("IPFS_PATH", folder.resolve("repo").toString(), "IPFS_TELEMETRY", "off"),
                folder,
                InputStream.nullInputStream(),
                Stream.concat(Stream.of(kubo.toString(), "--offline"), words.stream())
                        .toList());
    }

    private String anyOf(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns false, and compares nothing, if ours warns that Kubo reads an ignore rule differently. */
    private static boolean assertSameCid(List<String> options, String path) {
        List<String> words = new ArrayList<>(List.of("add", "-Q", "-r"));
        words.addAll(options);
        words.add(folder.resolve(path).toString());
        Program.Result ours = peer.ctl(words.toArray(String[]::new));
        if (ours.err().contains("as regular expressions")) {
            return false;
        }
        words.add(1, "--pin=false");
        if (ours.err().contains("--raw-leaves=false has no effect")) {
            assertThat(options).containsAnyOf("--cid-version=1", "--hash=blake2b-256");
            words.set(words.indexOf("--raw-leaves=false"), "--raw-leaves");
        }
        Program.Result theirs = ipfs(words);
        if (theirs.err().contains("raw-leaves can't be used")) {
            assertThat(ours.exitCode()).as("seed %d: %s", SEED, words).isEqualTo(1);
            assertThat(ours.err()).contains("a raw leaf has no place");
        } else {
            assertThat(ours.expectSuccess()).as("seed %d: %s", SEED, words).isEqualTo(theirs.expectSuccess());
        }
        return true;
    }

    @Test
    void optionsGiveTheSameCidOrTheSameRefusal() {
        assertThat(assertSameCid(List.of("-w", "--dereference-args"), "to-file"))
                .isTrue();
        for (int round = 0; round < ROUNDS; round++) {
            List<String> options = Stream.of(
                            List.of("", "-w"),
                            List.of("", "--hidden"),
                            List.of("", "--dereference-args", "--dereference-symlinks"),
                            List.of("", "--chunker=size-1000", "--chunker=rabin", "--chunker=buzhash"),
                            List.of("", "--cid-version=1", "--hash=blake2b-256"),
                            List.of("", "--raw-leaves", "--raw-leaves=false"),
                            List.of("", "--inline"),
                            List.of("", "--preserve-mode", "--preserve-mtime"),
                            List.of("", "--empty-dirs=false"))
                    .map(this::anyOf)
                    .filter(option -> !option.isEmpty())
                    .toList();
            assertSameCid(options, anyOf(List.of("tree", "tree", "to-file", "to-folder")));
        }
    }

    @Test
    void ignoreRulesLeaveOutTheSameFilesOrGetAWarning() {
        int compared = 0;
        for (int round = 0; round < 2 * ROUNDS; round++) {
            List<String> options = new ArrayList<>(List.of("--hidden"));
            for (int rules = 1 + random.nextInt(2); rules > 0; rules--) {
                options.add("--ignore="
                        + Stream.generate(() -> anyOf(PIECES))
                                .limit(1 + random.nextInt(3))
                                .collect(Collectors.joining()));
            }
            compared += assertSameCid(options, "tree") ? 1 : 0;
        }
        assertThat(compared).as("the cases without a warning").isGreaterThan(ROUNDS / 2);
    }
}
