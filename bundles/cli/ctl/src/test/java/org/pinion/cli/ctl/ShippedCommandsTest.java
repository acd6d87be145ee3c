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
package org.pinion.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShippedCommandsTest {
    private static final String LIST = """
            {"words":"failures ls","aliases":["failed","failures"],"summary":"Lists","method":"GET","path":"/failed",
             "examples":[{"line":"{}","remark":"lists them"}]}
            """;
    private static final String REMOVE = """
            {"words":"failures rm","aliases":["failed drop"],"summary":"Removes","method":"POST","path":"/failed/drop",
             "parameters":[{"name":"dry-run","in":"query","type":"boolean"},{"name":"secret","in":"query"},{"name":"user","in":"query","format":"user"}]}
            """;

    private final Bench bench = new Bench();

    @TempDir
    Path distribution;

    @BeforeEach
    void ship() throws IOException {
        Path folder = Files.createDirectories(distribution.resolve("lib/programs/commands"));
        Files.writeString(folder.resolve("failures.jsonl"), LIST + REMOVE);
        Files.writeString(folder.resolve("failed.jsonl"), LIST + REMOVE);
        bench.distribution = distribution;
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @ParameterizedTest
    @CsvSource({
        "failures ls,GET /failed",
        "failed,GET /failed",
        "failures --enc json,GET /failed",
        "failed drop,POST /failed/drop"
    })
    void aCommandAndItsAliasesSendOneRequestAndCheckTheReleaseBeforeAChange(String line, String request) {
        bench.answer(request, "{}");
        assertThat(bench.run(line.split(" "))).isZero();
        assertThat(bench.requests)
                .isEqualTo(request.startsWith("GET") ? List.of(request) : List.of("GET /version", request));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "failures --help",
                "failures help",
                "help failures",
                "failed -h",
                "failures ls --help",
                "failures --enc json -h"
            })
    void helpSendsNothingAndHidesTheAliases(String line) {
        assertThat(bench.run(line.split(" "))).isZero();
        assertThat(bench.out)
                .contains("ipfs-cluster-ctl failures ls\n      lists them")
                .doesNotContain("ctl failed", "drop");
        assertThat(bench.requests).isEmpty();
    }

    @Test
    void aMistypedVerbDoesNotRunTheAliasOfItsGroup() {
        bench.terminal = new Terminal(true, true, false, 0, 0);
        assertThat(bench.run("failures", "lst")).isEqualTo(3);
        assertThat(bench.err).contains("No help topic for 'lst'", "has the commands ls, rm");
        assertThat(bench.requests).containsExactly("GET /commands");
    }

    @Test
    void aWrongCommandGetsASuggestionInATerminalAndDoesNotRunIt() {
        bench.terminal = new Terminal(true, true, false, 0, 0);
        assertThat(bench.run("delete", "failure", "x")).isEqualTo(3);
        assertThat(bench.err).contains("Did you mean this?\n   ipfs-cluster-ctl failures rm\n");
        assertThat(bench.requests).containsExactly("GET /commands");
        bench.answer("GET /commands", "{\"words\":\"gifts ls\",\"method\":\"GET\",\"path\":\"/gifts\"}");
        assertThat(bench.run("gift", "list")).isEqualTo(3);
        assertThat(bench.err).contains("   ipfs-cluster-ctl gifts ls\n");
    }

    @Test
    void aValidLineInTheWrongOrderKeepsItsFailureAndGetsASuggestionInATerminal() {
        int exitCode = bench.run("ls", "pins");
        assertThat(exitCode).isNotZero();
        assertThat(bench.err).doesNotContain("Did you mean");
        bench.terminal = new Terminal(true, true, false, 0, 0);
        assertThat(bench.run("ls", "pins")).isEqualTo(exitCode);
        assertThat(bench.err).endsWith("Did you mean this?\n   ipfs-cluster-ctl pin ls\n");
        assertThat(bench.run("ls", "photos")).isEqualTo(exitCode);
        assertThat(bench.err).doesNotContain("Did you mean");
    }

    @Test
    void commandsOfBundlesLandInATopic() throws IOException {
        Files.writeString(
                distribution.resolve("lib/programs/commands/remote.jsonl"),
                "{\"words\":\"remote open\",\"summary\":\"Opens\",\"method\":\"POST\",\"path\":\"/remote\"}");
        assertThat(bench.run("help")).isZero();
        assertThat(bench.out).contains("\n   remote ").doesNotContain("failures");
        assertThat(bench.run("help", "cluster")).isZero();
        assertThat(bench.out).contains("\n   remote open ").doesNotContain("failures");
        assertThat(bench.requests).isEmpty();
        bench.answer("GET /commands", LIST + "{\"words\":\"gifts ls\",\"method\":\"GET\",\"path\":\"/gifts\"}");
        assertThat(bench.run("help", "other")).isZero();
        assertThat(bench.out).contains("\n   gifts ls ").doesNotContain("failures", "remote");
    }

    @Test
    void aThirdPartyCommandJoinsAShippedGroupAndStaysAtThePeerThatDeclaredIt() {
        bench.answer("GET /commands", LIST + "{\"words\":\"failures mail\",\"method\":\"POST\",\"path\":\"/mail\"}")
                .answer("POST /mail", "{\"sent\":1}");
        assertThat(bench.run("failures", "mail", "--enc", "json")).isZero();
        assertThat(bench.out).contains("\"sent\": 1");
        assertThat(bench.run("failures", "mail", "--host", bench.host())).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"failures rm --dry-run", "publish bafkqaaa --name a --spread region", "config set a.b c"})
    void aPeerThatCouldMisreadAChangeDoesNotGetIt(String line) {
        assertThat(bench.runs("1.1.6+pinion.0.4.0").run(line.split(" "))).isEqualTo(2);
        assertThat(bench.out).contains("pinion.0.4.0", "nothing was changed; upgrade the peer");
        assertThat(bench.requests).containsExactly("GET /version");
    }

    @ParameterizedTest
    @ValueSource(strings = {"failures rm", "failures rm --dry-run"})
    void aPeerWithoutTheCommandIsExplained(String line) {
        assertThat(bench.run(line.split(" "))).isEqualTo(3);
        assertThat(bench.err).contains("'failures rm'", "IPFS Cluster");
        bench.answer("GET /commands", LIST);
        assertThat(bench.run(line.split(" "))).isEqualTo(3);
        assertThat(bench.err).contains("runs another release");
        bench.answer("GET /commands", LIST.replace("/failed", "/jobs"));
        assertThat(bench.run(line.split(" "))).isEqualTo(3);
        assertThat(bench.err).contains("feature:install pinion-maintenance-failures");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "failures ls --enc json --host HOST",
                "failures -l HOST --enc=json ls",
                "--enc table version --enc json -l HOST"
            })
    void globalOptionsStandAnywhereAndLaterOnesWin(String line) {
        bench.answer("GET /failed", "{\"version\":\"1\"}").answer("GET /version", "{\"version\":\"1\"}");
        String unreachable = "--host /unix" + distribution.resolve("none.sock") + " ";
        assertThat(bench.runAlone((unreachable + line.replace("HOST", bench.host())).split(" ")))
                .isZero();
        assertThat(bench.out).contains("\"version\": \"1\"");
    }

    @Test
    void anOptionOfTheCommandWinsOverAGlobalOneAndNeverGetsItsValue() {
        bench.answer("GET /commands", REMOVE).answer("POST /failed/drop", "{}");
        assertThat(bench.run("--secret", "00", "failures", "rm")).isZero();
        assertThat(bench.run("failures", "rm", "--secret", "mine")).isZero();
        assertThat(bench.requests)
                .containsExactly("GET /version", "POST /failed/drop", "GET /version", "POST /failed/drop?secret=mine");
    }

    @Test
    void theLetterForPlainHttpIsNotTakenAfterACommand() {
        assertThat(bench.run("failures", "rm", "-f")).isOne();
        assertThat(bench.requests).isEmpty();
    }

    @Test
    void aDamagedFileIsNamedAndBuiltInCommandsDoNotReadIt() throws IOException {
        Path file = Files.writeString(distribution.resolve("lib/programs/commands/peers.jsonl"), "{\"words");
        bench.answer("GET /peers", "");
        assertThat(bench.run("peers", "ls")).isZero();
        assertThat(bench.run("peers", "invite")).isOne();
        assertThat(bench.err).contains(file.toString()).hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({
        "fail,failures",
        "help fail,failures",
        "'failures ',ls rm",
        "-t 5 failures --enc json r,rm",
        "failed drop --dr,--dry-run",
        "pin ls --enc=t,--enc=text --enc=table",
        "--enc ta,table",
        "'--host ',''",
        "'add ',:files",
        "pin add --file=x,:files",
        "completion f,fish",
        "help moni,monitoring",
        "pin add --m,--min-copies --max-copies --metadata --merge --mode",
        "pin add --replication-mi,--replication-min",
        "'nonsense ',''"
    })
    void wordsAreCompletedWithoutAPeer(String line, String expected) {
        assertThat(bench.runAlone(("__complete --host " + bench.host() + " " + line).split(" ", -1)))
                .isZero();
        assertThat(bench.out.replaceAll("(\t.*)?\n", " ").strip()).isEqualTo(expected);
        assertThat(bench.requests).isEmpty();
    }

    @Test
    void namesComeFromThePeerUnlessAShellWouldInterpretThem() {
        bench.answer("GET /users", "[{\"name\":\"ada\"},{\"name\":\"a$(b)\"},{\"name\":\"bob\"}]");
        bench.runAlone("__complete", "failures", "rm", "--host", bench.host(), "--user", "a");
        assertThat(bench.out).isEqualTo("ada\n");
    }

    @Test
    void aPeerThatCannotInviteIsExplained() throws IOException {
        Files.writeString(
                distribution.resolve("lib/programs/commands/peers.jsonl"),
                "{\"words\":\"peers invite\",\"method\":\"POST\",\"path\":\"/invitations\"}");
        assertThat(bench.run("peers", "invite")).isEqualTo(3);
        assertThat(bench.err).contains("IPFS Cluster", "--bootstrap");
    }
}
