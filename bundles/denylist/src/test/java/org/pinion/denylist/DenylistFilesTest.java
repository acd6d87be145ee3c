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
package org.pinion.denylist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.json.model.denylist.DenylistRule;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecords;

/** The rules of files and of the cluster, as a running peer applies them. */
class DenylistFilesTest {
    private static final Cid A = Cid.v0(Multihash.sha256("a".getBytes(UTF_8)));
    private static final Cid B = Cid.v0(Multihash.sha256("b".getBytes(UTF_8)));
    private static final PeerId KEY =
            PeerId.ofBytes(Multihash.sha256("key".getBytes(UTF_8)).bytes());

    @TempDir
    Path folder;

    private final ManualExecutors executors = new ManualExecutors();
    private final TestServices services = new TestServices();

    private ClusterRules cluster() {
        return new ClusterRules(new Parts(services.context()), executors, folder.resolve(".copy"));
    }

    private LiveRules start() {
        return new LiveRules(
                new DenylistFiles(List.of(folder), new DenylistCopies(folder.resolve(".copies"))),
                cluster(),
                new Parts(services.context()),
                executors);
    }

    private RuleSet current(LiveRules rules) {
        executors.advance(Duration.ofSeconds(1));
        return rules.denylist();
    }

    private static String fill(String text) {
        return text.replace("$A1", A.toV1().toString())
                .replace("$A", A.toString())
                .replace("$B", B.toString())
                .replace("$K36", IpnsNames.text(KEY))
                .replace("$K", KEY.toString())
                .replace(';', '\n');
    }

    private RuleSet read(String text) throws IOException {
        Files.writeString(folder.resolve("a.deny"), fill(text));
        return start().denylist();
    }

    private static boolean blocks(RuleSet rules, String path) {
        return rules.blocks(IpfsPath.parse(fill(path)));
    }

    @Test
    void aRuleInAnotherEncodingIsReportedButAHeaderOrACommentIsNot() throws IOException {
        Files.write(
                folder.resolve("a.deny"),
                fill("name: M\u00e4rz;---;/ipfs/$B/M\u00e4rz;/ipfs/$A # M\u00e4rz")
                        .getBytes("windows-1252"));
        RuleSet rules = start().denylist();

        assertThat(rules.blocks(A)).isTrue();
        assertThat(rules.lists().get(0).faults()).singleElement().asString().contains("a.deny:3: ", "save it as UTF-8");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /ipfs/$A                         | /ipfs/$A1/x            | /ipfs/$B
            /ipfs/$A/a/                      | /ipfs/$A1/a            | /ipfs/$A/a/b
            /ipfs/$A/a%20b+c hint=1          | /ipfs/$A/a b+c         | /ipfs/$A
            /ipfs/$A/ab/*                    | /ipfs/$A/abc/d         | /ipfs/$A/a
            /ipfs/$A/*                       | /ipfs/$A               | /ipfs/$B
            /ipfs/$A/a*;!/ipfs/$A/ab         | /ipfs/$A/abc           | /ipfs/$A/ab
            !/ipfs/$A/ab;/ipfs/$A/a*         | /ipfs/$A/ab            | /ipfs/$A/b
            /ipfs/$A;/ipfs/$B;!/ipfs/$B      | /ipfs/$A               | /ipfs/$B
            /ipns/Example.org                | /ipns/example.ORG./x   | /ipns/www.example.org
            /ipns/$K/a                       | /ipns/$K36/a           | /ipfs/$K/a
            /secret                          | /ipfs/$B/secret        | /ipfs/$B/a/secret
            version: 1;name: x;---;/ipfs/$A  | /ipfs/$A               | /ipfs/$B
            """)
    void aRuleBlocksItsPathsAndNoOthers(String list, String blocked, String allowed) throws IOException {
        RuleSet rules = read(list);

        assertThat(blocks(rules, allowed)).isFalse();
        assertThat(blocks(rules, blocked)).isTrue();
        assertThat(rules.lists().get(0).faults()).isEmpty();
    }

    @Test
    void doubleHashesMatchInBothFormsAndUnderOtherCodecs() throws IOException {
        RuleSet rules = read("//" + Hashes.sum(0x1e, (B + "/x").getBytes(UTF_8)).base58()
                + ";//" + Multihash.sha256("/ipns/a.example".getBytes(UTF_8)).base58()
                + ";//"
                + HexFormat.of()
                        .formatHex(Multihash.sha256((A.toV1() + "/").getBytes(UTF_8))
                                .digest()));

        assertThat(rules.blocks(A)).isTrue();
        assertThat(rules.blocks(Cid.v1(Cid.RAW, A.multihash()))).isTrue();
        assertThat(rules.blocks(B)).isFalse();
        assertThat(blocks(rules, "/ipfs/$B/x")).isTrue();
        assertThat(blocks(rules, "/ipns/a.example/x")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aFileAsWindowsSavesItIsRead(String charset) throws IOException {
        Files.write(
                folder.resolve("a.deny"),
                fill("\uFEFF/ipfs/$A\r;# note\r;/ipfs/$B").getBytes(charset));
        RuleSet rules = start().denylist();

        assertThat(List.of(A, B)).allMatch(rules::blocks);
        assertThat(rules.lists().get(0).faults()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            $B                                                    | must begin with /ipfs/
            /ipsf/$B                                              | must begin with /ipfs/
            /ipfs/Qmnone                                          | valid CID
            /ipfs/$B/100%                                         | %25
            /ipfs/$B/my file                                      | %20
            //xyz                                                 | base58 multihash
            /ipfs/QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn  | empty
            /ipfs/QmbFMke1KXqnYyBBWxB74N4c5SBnJMVAiMNRcGu6x1AwQH  | empty
            """)
    void aBrokenLineIsReportedAndTheRestApplies(String line, String reason) throws IOException {
        RuleSet rules = read("name: x;---;" + line + ";/ipfs/$A");

        assertThat(rules.blocks(A)).isTrue();
        assertThat(rules.lists().get(0).faults()).singleElement().asString().contains("a.deny:3: ", reason);
    }

    @Test
    void changedFilesApplyInTheOrderOfTheirNamesAndABrokenHeaderKeepsTheRules() throws IOException {
        LiveRules rules = start();
        assertThat(current(rules).isEmpty()).isTrue();

        Files.writeString(folder.resolve("a.deny"), fill("/ipfs/$A;/ipfs/$B"));
        Files.writeString(folder.resolve("b.deny"), fill("!/ipfs/$B"));
        assertThat(List.of(A, B)).filteredOn(current(rules)::blocks).containsExactly(A);

        Files.writeString(folder.resolve("a.deny"), fill("version: 2;---"));
        Files.delete(folder.resolve("b.deny"));
        assertThat(List.of(A, B)).allMatch(current(rules)::blocks);
        assertThat(current(rules).lists().get(0).faults())
                .singleElement()
                .asString()
                .contains("a.deny:1", "still apply");

        Files.move(folder.resolve("a.deny"), folder.resolve("a.deny.txt"));
        assertThat(current(rules).isEmpty()).isTrue();
        assertThat(current(rules).lists().get(0).faults())
                .singleElement()
                .asString()
                .contains("extension .deny");
    }

    @Test
    void aRuleOfTheClusterOverridesFilesAndAppliesBeforeTheRecordsAreAvailable() throws IOException {
        Files.writeString(folder.resolve("z.deny"), fill("!/ipfs/$A"));
        services.put(ClusterRecords.class, new MemoryClusterRecords());
        String rule = "/ipfs/" + A;
        cluster().add(DenyRule.parse(rule), new DenylistRule(rule, "", "a b"));
        assertThat(current(start()).blocks(A)).isTrue();
        assertThat(cluster().contains(DenyRule.parse("/ipfs/" + A.toV1() + "/")))
                .isTrue();

        services.remove(ClusterRecords.class);
        LiveRules restarted = start();
        assertThat(current(restarted).blocks(A)).isTrue();

        services.put(ClusterRecords.class, new MemoryClusterRecords());
        assertThat(current(restarted).blocks(A)).isFalse();
    }

    @Test
    void rulesApplyWhileTheirCopyCannotBeWrittenAndTheCopyFollowsLater() throws IOException {
        Path obstacle = Files.createDirectories(folder.resolve(".copy.part/obstacle"));
        MemoryClusterRecords records = new MemoryClusterRecords();
        services.put(ClusterRecords.class, records);
        String rule = "/ipfs/" + A;
        cluster().add(DenyRule.parse(rule), new DenylistRule(rule, "2026-01-31T12:00:00Z", "a b"));
        assertThat(records.scan("denylist", "").take(1).get(0).value())
                .asString(UTF_8)
                .isEqualTo(rule + " added=2026-01-31T12:00:00Z reason=a+b");
        assertThat(current(start()).blocks(A)).isTrue();
        assertThat(folder.resolve(".copy")).doesNotExist();

        Files.delete(obstacle);
        executors.advance(Duration.ofMinutes(1));
        assertThat(folder.resolve(".copy")).hasContent(rule);
    }

    @Test
    void listsInSubfoldersApplyInTheOrderOfTheirPaths() throws IOException {
        LiveRules rules = start();
        Path deep = Files.createDirectories(folder.resolve("notices/2026"));
        Files.createSymbolicLink(deep.resolve("loop"), folder);
        Files.writeString(deep.resolve("z.deny"), fill("/ipfs/$A;/ipfs/$B"));
        Files.writeString(folder.resolve("notices.deny"), fill("!/ipfs/$B"));
        Files.writeString(Files.createDirectory(folder.resolve(".git")).resolve("old.deny"), fill("/ipfs/$B"));

        assertThat(List.of(A, B)).filteredOn(current(rules)::blocks).containsExactly(A);
        assertThat(current(rules).lists())
                .hasSize(2)
                .allMatch(list -> list.faults().isEmpty());

        Files.delete(deep.resolve("z.deny"));
        assertThat(current(rules).blocks(A)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<html><body>502 Bad Gateway</body></html>",
                "<!DOCTYPE html>;<img;/>;Cannot load;/ipfs/$B",
                "{\"error\":\"rate limit\"}",
                "404: Not Found",
                "PK\3\4;/x",
                "\0\0\0\0\0\0\0\0\0\0\0\0",
                "version: 2;---"
            })
    void anErrorPageOverAListKeepsItsRulesAlsoAfterARestart(String page) throws IOException {
        Path file = Files.writeString(folder.resolve("a.deny"), fill("/ipfs/$A"));
        LiveRules running = start();
        Files.writeString(file, fill(page));

        for (RuleSet rules : List.of(current(running), current(start()), current(start()))) {
            assertThat(List.of(A, B)).filteredOn(rules::blocks).containsExactly(A);
            assertThat(rules.lists().get(0).faults()).singleElement().asString().contains("a.deny:1", "still apply");
        }
        assertThat(List.of(A, B)).filteredOn(read("/ipfs/$B")::blocks).containsExactly(B);
    }

    @Test
    void rulesReturnAfterATruncationButNotAfterTheirRemoval() throws IOException {
        read("/ipfs/$A");
        assertThat(read("").isEmpty()).isTrue();
        assertThat(read("Bad Gateway").blocks(A)).isTrue();

        read("# lifted");
        assertThat(read("Bad Gateway").isEmpty()).isTrue();

        read("/ipfs/$A");
        Files.delete(folder.resolve("a.deny"));
        start();
        assertThat(read("Bad Gateway").isEmpty()).isTrue();
    }

    @Test
    void aNoBreakSpaceIsABlankExceptInsideAName() throws IOException {
        RuleSet rules = read("\u00a0/ipfs/$A\u00a0# note;/ipfs/$B/a\u00a0hint=1;/ipfs/$B/9.41\u202fAM.png\u00a0");

        assertThat(List.of("/ipfs/$A", "/ipfs/$B/a", "/ipfs/$B/9.41\u202fAM.png"))
                .allMatch(path -> blocks(rules, path));
        assertThat(blocks(rules, "/ipfs/$B/9.41")).isFalse();
        assertThat(rules.lists().get(0).faults()).isEmpty();
    }
}
