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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.cli.ctl.Ctl;
import org.pinion.client.catalogue.Command;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** The command line of the distribution against a running peer, by every way to reach it. */
@UsesSinglePeer
class CtlTest {
    private static final String CID = "bafkqaaa";
    private static final List<String> RUNS = List.of(
            "id|peer",
            "version|1.1.6",
            "login --name lab|needs no credentials",
            "contexts ls|lab",
            "contexts use lab|lab",
            "logout|lab",
            "console|/ui",
            "contexts rm lab|Removed",
            "peers ls --sort name|peer",
            "peers rm PEER|it is the only member",
            "add -Q FILE|Qm",
            "pin add --wait --wait-timeout 1m CID|PINNED",
            "pin set --name renamed CID|renamed",
            "ls CID|CID",
            "cat bafkqaatine|hi",
            "get -o FILE.copy CID|saved",
            "pin ls --filter pin --sort added --reverse|CID",
            "pin update CID bafkqaayaaaaa|bafkqaayaaaaa",
            "pin rm bafkqaayaaaaa|bafkqaayaaaaa",
            "state compact --dry-run|would prune: ",
            "state export --file FILE|",
            "state import --replace FILE|unchanged: ",
            "import kubo --dry-run NODE|present CID",
            "status --filter pinned,error|PINNED",
            "recover CID|CID",
            "sync CID|CID",
            "config diff PEER|name another one",
            "config set maintenance.scrub.interval 100h|in force on 1 of 1",
            "config get maintenance.scrub|cluster policy",
            "config unset maintenance.scrub|unset maintenance.scrub.interval",
            "health graph|digraph",
            "health metrics freespace|freespace",
            "health alerts|",
            "health bandwidth|",
            "health components|ready",
            "health cluster|",
            "health raft|this peer does not run raft",
            "ipfs gc --local|",
            "publish CID --name blog|/ipns/k51",
            "publish bafkqaatine --name blog|/ipns/k51",
            "names rollback blog|CID",
            "completion bash|complete",
            "commands|ipfs-cluster-ctl pin add");

    @TempDir
    static Path folder;

    private static TestPeer peer;
    private static String libp2p = "";
    private static String node = "";

    @BeforeAll
    static void configureAllListeners(SinglePeer single) throws IOException {
        Path own = folder.resolve("own");
        new TestPeer("own", own).service("init").expectSuccess();
        JsonNode identity =
                new ObjectMapper().readTree(own.resolve("identity.json").toFile());
        String at = "/ip4/127.0.0.1/tcp/" + TestPeer.freePort();
        libp2p = at + "/p2p/" + identity.path("id").asText();
        node = "/ip4/127.0.0.1/tcp/" + TestPeer.freePort();
        peer = single.reset(json -> {
            ObjectNode api = (ObjectNode) json.at("/api/restapi");
            String http = api.get("http_listen_multiaddress").asText();
            api.putArray("http_listen_multiaddress").add(http).add("/unix" + folder.resolve("api.sock"));
            api.set("id", identity.get("id"));
            api.set("private_key", identity.get("private_key"));
            api.putArray("libp2p_listen_multiaddress").add(at);
            json.withObject("/api/kuborpc").put("listen_multiaddress", node);
        });
    }

    @AfterAll
    static void removeThePublishedName() throws Exception {
        assertThat(peer.delete("/names/blog").status()).isIn(200, 204, 404);
    }

    /** Runs ctl through its launcher script. */
    private static Program.Result at(String host, String... arguments) {
        String[] all = new String[arguments.length + 2];
        all[0] = "--host";
        all[1] = host;
        System.arraycopy(arguments, 0, all, 2, arguments.length);
        return Program.ours(Map.of(), folder, "ipfs-cluster-ctl", all);
    }

    @Test
    void theAnswerIsTheSameOverTcpUnixSocketsAndLibp2p() {
        String id = IdOutput.of(peer.ctl("id"));
        assertThat(IdOutput.of(at("/unix" + folder.resolve("api.sock"), "id"))).isEqualTo(id);
        assertThat(IdOutput.of(at(libp2p, "id"))).isEqualTo(id);
        String closed = "/ip4/127.0.0.1/tcp/" + TestPeer.freePort();
        assertThat(IdOutput.of(at(closed + "," + libp2p, "id"))).isEqualTo(id);
    }

    @Test
    void addingAgainKeepsTheOptionsAndPinningAgainReportsTheReplacedOnes() throws IOException {
        String file = Files.writeString(folder.resolve("again.txt"), "again").toString();
        String cid = peer.ctl("add", "-Q", "--rmin=1", "--name=again", "--metadata=a=1", "--require=peer=peer", file)
                .expectSuccess()
                .strip();
        assertThat(peer.ctl("add", "-Q", "--merge", "--metadata=b=2", file))
                .isEqualTo(new Program.Result(0, cid + "\n", ""));
        peer.ctl("pin", "set", "--rmax=2", "--clear=metadata.a", "again").expectSuccess();

        assertThat(peer.ctl("add", "-Q", "--name=other", file).err()).contains("keeps the name \"again\"");

        Program.Result plain = peer.ctl("pin", "add", "-q", cid);
        assertThat(plain.expectSuccess()).isEqualTo(cid + "\n");
        assertThat(plain.err())
                .contains("name: again", "metadata: b=2", "replication: 1 to 2", "require: peer=")
                .doesNotContain("a=1");
    }

    @Test
    void filesAreAddedOverLibp2p() throws IOException {
        Path file = Files.write(folder.resolve("file"), new byte[3_000_000]);
        String cid = at(libp2p, "add", "-Q", file.toString()).expectSuccess().strip();
        assertThat(peer.ctl("pin", "ls", cid).expectSuccess()).startsWith(cid + " | ");
    }

    /** The script is ASCII only, so that the locale of this test does not count either. */
    @Test
    void namesAreTheSameUnderEveryLocale() {
        String script = """
            name=$'gr\\303\\266\\303\\237e'
            mkdir -p names/$name && echo 1 >names/$name/$'\\344\\270\\255' && echo 2 >names/$name/$'\\346\\227\\245'
            for LC_ALL in C C.UTF-8; do
                export LC_ALL
                "$CTL" -l "$HOST" add -Q -r names
                "$CTL" -l "$HOST" pin add --no-status --name $name --metadata $name=$name bafkqaaa >/dev/null
                "$CTL" -l "$HOST" --enc json pin ls bafkqaaa | grep $name
                "$SERVICE" -c $name/$LC_ALL init 2>&1 | grep -c $name/$LC_ALL/service.json
            done
            "$CTL" -l "$HOST" add $'caf\\351' 2>&1
            """;
        Program.Result result = Program.run(
                Map.of(
                        "HOST", "/ip4/127.0.0.1/tcp/" + peer.apiPort(),
                        "CTL", Program.named("ipfs-cluster-ctl"),
                        "SERVICE", Program.named("ipfs-cluster-service")),
                folder,
                InputStream.nullInputStream(),
                List.of("bash", "-c", script));
        List<String> lines = result.out().lines().toList();
        assertThat(lines).as(result.out() + result.err()).hasSize(9);
        assertThat(lines.subList(0, 4)).isEqualTo(lines.subList(4, 8));
        assertThat(lines.get(0)).startsWith("Qm");
        assertThat(lines.get(1)).contains("gr\u00f6\u00dfe");
        assertThat(lines.get(8)).isEqualTo("ipfs-cluster-ctl: not UTF-8: $'caf\\351'");
        assertThat(result.exitCode()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"1000000, 300000, broke off: ", "0, 0, brought nothing: "})
    void aDownloadThatIsNotWholeOrEmptyIsNotPinned(int promised, int sent, String reason) throws IOException {
        String before = peer.ctl("pin", "ls").expectSuccess();
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread half = new Thread(() -> {
                try (Socket socket = server.accept()) {
                    String head = "HTTP/1.1 200 OK\r\nContent-Length: " + promised + "\r\n\r\n";
                    socket.getInputStream().read(new byte[4096]);
                    socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
                    socket.getOutputStream().write(new byte[sent]);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            half.start();
            Program.Result result = peer.ctl("add", "http://127.0.0.1:" + server.getLocalPort() + "/photo.raw");
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.out()).contains("/photo.raw " + reason).doesNotContain("added Qm");
        }
        assertThat(peer.ctl("pin", "ls").expectSuccess()).isEqualTo(before);
    }

    @Test
    void everyCommandOfAPeerWithAllFeaturesIsKnownWithoutIt() {
        List<String> known = at("/unix" + folder.resolve("none.sock"), "commands")
                .expectSuccess()
                .lines()
                .toList();
        assertThat(peer.ctl("commands", "--contributed").expectSuccess().lines().map(line -> line.split(" - ", 2)[0]))
                .hasSizeGreaterThan(70)
                .isSubsetOf(known);
    }

    @Test
    void whatIsPinnedCanBeListedSortedAndAsATable() {
        peer.ctl("pin", "add", "--wait", "--name", "listed", CID).expectSuccess();
        assertThat(peer.ctl("pin", "ls", "--sort", "name").expectSuccess()).contains(CID + " | listed | PIN | ");
        assertThat(peer.ctl("--enc", "table", "status").expectSuccess())
                .startsWith("CID ")
                .containsPattern(CID + " +listed +peer +PINNED ");
        assertThat(peer.ctl("sync", CID).expectSuccess()).contains("> peer                 : PINNED | ");
        assertThat(peer.ctl("health", "components").expectSuccess()).startsWith("ready\n");
    }

    @Test
    void aPeerStaysBelowTheMemoryThatTheDocsNameForContainers() throws IOException {
        Path status = Path.of("/proc/" + peer.pid() + "/status");
        assumeTrue(Files.exists(status), "this system does not tell what a process holds");
        Matcher named = Pattern.compile("Give a container ([0-9]+) MiB")
                .matcher(Files.readString(Path.of("../../docs/deploy/servers.md")));
        Matcher most = Pattern.compile("VmHWM:\\s+([0-9]+) kB").matcher(Files.readString(status));
        assertThat(named.find() && most.find()).isTrue();
        assertThat(Long.parseLong(most.group(1)) >> 10).isLessThan(Long.parseLong(named.group(1)));
        // more arenas of glibc keep more of what threads freed: 80 MiB under many clients
        String places =
                "program_is_peer=yes; unset MALLOC_ARENA_MAX; . \"$PROGRAMS/peer.sh\"; echo \"$MALLOC_ARENA_MAX\"";
        Map<String, String> programs = Map.of(
                "PROGRAMS", Program.distribution().resolve("lib/programs").toString());
        assertThat(Program.script(Duration.ofSeconds(10), programs, folder, places)
                        .expectSuccess())
                .isEqualTo("2\n");
    }

    /** A run of the built-in commands, with what its output holds. */
    @Test
    void theBuiltInCommandsWork() throws IOException {
        Path file = Files.writeString(folder.resolve("table.txt"), "for the table");
        Set<String> run = new TreeSet<>();
        for (String each : RUNS) {
            String[] parts = each.split("\\|", 2);
            String line = parts[0].replace("PEER", peer.id())
                    .replace("FILE", file.toString())
                    .replace("NODE", node)
                    .replace("CID", CID);
            Program.Result result = peer.ctl(line.split(" "));
            // the only member stays; crdt has no leader; a peer does not differ from itself
            assertThat(result.exitCode())
                    .as(line + "\n" + result.out() + result.err())
                    .isEqualTo(line.matches("peers rm .*|config diff .*|health raft") ? 2 : 0);
            assertThat(result.out()).as(line).contains(parts[1].replace("CID", CID));
            run.add(parts[0].replaceFirst(
                    "^((contexts|peers|pin|names|state|import|config|health|ipfs) )?([a-z]+).*", "$1$3"));
        }
        assertThat(Ctl.commands().stream().map(Command::path).filter(path -> !path.contains("-")))
                .containsExactlyInAnyOrderElementsOf(run);
    }

    @Test
    void aLocaleThatIsMissingForAnotherCategoryCostsNoName() {
        String script = """
        name=$'caf\\303\\251'
        env -u LC_ALL LANG=C.UTF-8 LC_PAPER=xx_XX.UTF-8 "$CTL" -l "$HOST" pin add --no-status --name $name bafkqaaa >/dev/null
        "$CTL" -l "$HOST" pin ls bafkqaaa | grep -c $name
        """;

        assertThat(launch(script).expectSuccess()).isEqualToIgnoringWhitespace("1");
    }

    @Test
    void theOptionsInJavasOwnVariableOverrideTheBuiltInOnes() {
        String script = """
        JAVA_TOOL_OPTIONS='-Xmx300m -XX:+UseParallelGC -XX:+PrintCommandLineFlags' "$CTL" --version
        """;

        assertThat(launch(script).expectSuccess()).contains("-XX:MaxHeapSize=" + (300 << 20), "+UseParallelGC");
    }

    private static Program.Result launch(String script) {
        return Program.script(
                Duration.ofMinutes(1),
                Map.of("HOST", "/ip4/127.0.0.1/tcp/" + peer.apiPort(), "CTL", Program.named("ipfs-cluster-ctl")),
                peer.folder(),
                script);
    }
}
