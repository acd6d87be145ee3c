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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** The same requests to a Kubo daemon and to the embedded node get the same answers; Kubo's program works with both. */
abstract class KuboRpcComparison {
    private static final String HELLO = "QmZULkCELmmk5XNfCgTnCyFgAVxBRBXyDHGGMVoLFLiXEN";

    @TempDir
    static Path folder;

    private static KuboNode kubo;
    private static TestPeer peer;
    private static int rpc;
    private static String tree;
    private static String cbor;
    private static String dated;

    @BeforeAll
    static void start() throws IOException {
        kubo = new KuboNode(Binaries.kubo(), folder.resolve("kubo")).awaitReady();
        peer = SharedNode.embedded();
        rpc = peer.port("kuborpc");
        Path root = Files.createDirectories(folder.resolve("d/sub")).getParent();
        Files.writeString(root.resolve("a.txt"), "hello\n");
        Files.write(root.resolve("big.bin"), new byte[600_000]);
        Files.writeString(root.resolve("sub/x.txt"), "x\n");
        Files.createDirectories(root.resolve("empty"));
        Files.createSymbolicLink(root.resolve("link"), Path.of("a.txt"));
        tree = onBoth("add", "-rQ", root.toString());
        dated = onBoth(
                "add",
                "-rQ",
                "--mode=0640",
                "--mtime=86400",
                root.resolve("sub").toString());
        Path value = Files.writeString(
                folder.resolve("value.json"), "{\"b\":{\"/\":\"" + tree + "\"},\"a\":[{\"/\":\"" + HELLO + "\"}]}");
        cbor = onBoth("dag", "put", value.toString());
    }

    /** Runs a command on both nodes and returns its output, which has to be the same. */
    private static String onBoth(String... command) {
        String output = kubo.ipfs(command);
        assertThat(ours(command)).isEqualTo(output);
        return output.strip();
    }

    @AfterAll
    static void stop() {
        if (kubo != null) {
            kubo.close();
        }
    }

    /** Kubo's program against the embedded node. */
    private static String ours(String... arguments) {
        return ForeignProcess.run(
                folder,
                Map.of("IPFS_PATH", folder.resolve("kubo/repo").toString(), "IPFS_TELEMETRY", "off"),
                Stream.concat(
                                Stream.of(Binaries.kubo().toString(), "--api", "/ip4/127.0.0.1/tcp/" + rpc),
                                Stream.of(arguments))
                        .toList());
    }

    private static int kuboPort() {
        return Integer.parseInt(kubo.apiAddress().substring(kubo.apiAddress().lastIndexOf('/') + 1));
    }

    static Stream<String> requestsOfNewerKubos() {
        KuboVersion version = KuboVersion.of(kubo);
        return Stream.of(
                        version.since(41, "block/stat?arg=HELLO&cid-base=nope"),
                        version.since(
                                42,
                                "dag/export?arg=TREE&local-only=true",
                                "dag/export?arg=TREE&local-only=true&offline=false"),
                        version.since(43, "cat?arg=ipfs://TREE/a.txt"))
                .flatMap(cases -> cases);
    }

    static Stream<String> blockOptionsOfNewerKubos() {
        return KuboVersion.of(kubo).since(41, "--cid-base=base16");
    }

    @ParameterizedTest
    @MethodSource("requestsOfNewerKubos")
    @ValueSource(
            strings = {
                "cat?arg=TREE/a.txt",
                "cat?arg=TREE/a.txt&offset=2&length=2",
                "cat?arg=TREE/a.txt&offset=20",
                "cat?arg=TREE",
                "cat?arg=TREE/nope",
                "cat",
                "cat?arg=bad",
                "cat?arg=HELLO&offset=-1",
                "cat?arg=HELLO&arg=HELLO",
                "cat?arg=HELLO&offset=x",
                "ls?arg=TREE",
                "ls?arg=TREE&stream=true",
                "ls?arg=TREE&resolve-type=false&size=false",
                "ls?arg=HELLO",
                "block/stat?arg=HELLO",
                "block/get?arg=HELLO",
                "block/rm?arg=QmYNmQKp6SuaVrpgWRsPTgCQCnpxUYGq76YEKBXuj2N4H6",
                "block/put",
                "dag/get?arg=TREE",
                "dag/get?arg=TREE/a.txt",
                "dag/get?arg=TREE&output-codec=dag-cbor",
                "dag/resolve?arg=TREE/a.txt",
                "dag/stat?arg=TREE",
                "dag/stat?arg=TREE&arg=HELLO&progress=false",
                "dag/export?arg=TREE",
                "dag/import",
                "pin/ls?arg=TREE",
                "pin/ls?arg=TREE&type=direct",
                "pin/ls?arg=TREE&stream=true",
                "pin/ls?type=bad",
                "pin/ls?arg=QmYNmQKp6SuaVrpgWRsPTgCQCnpxUYGq76YEKBXuj2N4H6",
                "pin/add?arg=TREE",
                "pin/add?arg=TREE&recursive=false",
                "pin/add?arg=TREE&arg=HELLO",
                "pin/ls?arg=TREE&arg=HELLO",
                "pin/add/TREE",
                "ls?arg=TREE&cid-base=base36",
                "refs?arg=TREE&cid-base=base32",
                "resolve?arg=TREE/a.txt&cid-base=base36",
                "ls?arg=TREE/big.bin",
                "pin/add",
                "pin/rm?arg=QmYNmQKp6SuaVrpgWRsPTgCQCnpxUYGq76YEKBXuj2N4H6",
                "pin/update?arg=TREE&arg=TREE",
                "refs?arg=TREE",
                "refs?arg=TREE&recursive=true",
                "refs?arg=TREE&recursive=true&unique=true",
                "refs?arg=TREE&format=<src>-<linkname>",
                "repo/version",
                "swarm/peers",
                "resolve?arg=/ipfs/TREE/a.txt",
                "resolve?arg=/ipfs/TREE/nope",
                "files/stat?arg=/ipfs/TREE",
                "config?arg=Nope",
                "config?arg=Identity.PrivKey",
                "bitswap/wantlist",
                "pin/add?arg=QmYNmQKp6SuaVrpgWRsPTgCQCnpxUYGq76YEKBXuj2N4H6&offline=true",
                "pin/add?arg=QmYNmQKp6SuaVrpgWRsPTgCQCnpxUYGq76YEKBXuj2N4H6&offline=true&recursive=false",
                "pin/add?arg=TREE&offline=true",
                "ls?arg=QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn",
                "ls?arg=CBOR",
                "ls?arg=CBOR&stream=true",
                "cat?arg=TREE/link",
                "cat?arg=TREE/link&offset=1&length=2",
                "stats/bw?proto=/none",
                "version?encoding=nope",
                "version?enc=text&repo=true",
                "cat?arg=bad&encoding=text",
                "cat?arg=HELLO&encoding=text",
                "ls?arg=TREE&encoding=text",
                "ls?arg=TREE&encoding=text&stream=true",
                "ls?arg=TREE&arg=TREE/sub&encoding=text&headers=true&size=false",
                "ls?arg=DATED&encoding=text&headers=true&long=true",
                "block/stat?arg=HELLO&encoding=text",
                "dag/resolve?arg=TREE/a.txt&encoding=text",
                "dag/stat?arg=TREE&arg=HELLO&progress=false&encoding=text",
                "files/stat?arg=/ipfs/TREE&encoding=text",
                "files/stat?arg=/ipfs/DATED/x.txt&encoding=text",
                "pin/add?arg=TREE&encoding=text",
                "pin/ls?arg=TREE&encoding=text",
                "pin/ls?arg=TREE&encoding=text&stream=true&quiet=true",
                "pin/update?arg=TREE&arg=TREE&encoding=text",
                "refs?arg=TREE&recursive=true&encoding=text",
                "resolve?arg=/ipfs/TREE/a.txt&encoding=text",
                "repo/version?encoding=text",
                "id?format=a%5Ctb&encoding=text",
                "config?arg=Routing.Type&encoding=text",
                "nope"
            })
    void answersAreKubos(String request) throws IOException, InterruptedException {
        String path = "/api/v0/"
                + request.replace("TREE", tree)
                        .replace("HELLO", HELLO)
                        .replace("CBOR", cbor)
                        .replace("DATED", dated)
                        .replace("<", "%3C")
                        .replace(">", "%3E");
        Rest.Answer theirs = Rest.send("POST", kuboPort(), path);
        Rest.Answer own = Rest.send("POST", rpc, path);
        assertThat(own).isEqualTo(theirs);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-w",
                "--cid-version=1",
                "--raw-leaves",
                "--trickle",
                "--chunker=size-1000",
                "--chunker=rabin-16384-65536-131072",
                "--chunker=buzhash",
                "--hash=sha2-512",
                "--hash=blake2b-256",
                "--inline --inline-limit=100 --cid-version=1",
                "--only-hash",
                "--inline",
                "--cid-base=base36",
                "--empty-dirs=false",
                "--preserve-mode --preserve-mtime",
                "--mode=0600 --mtime=5 --mtime-nsecs=7",
                "--max-directory-links=2 --max-hamt-fanout=16",
                "--pin-name=x",
                "--pin=false",
                "--max-file-links=3 --chunker=size-1000"
            })
    void addMakesTheSameOfFoldersWithTheOption(String options) {
        Stream<String> arguments = Stream.concat(
                Stream.concat(Stream.of("add", "-r"), Stream.of(options.split(" "))),
                Stream.of(folder.resolve("d").toString()));
        String[] command = arguments.toArray(String[]::new);
        assertThat(ours(command)).isEqualTo(kubo.ipfs(command));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--mhtype=sha2-512 --mhlen=20",
                "--mhtype=blake2b-256 --mhlen=24",
                "--mhtype=identity --mhlen=3",
                "--mhtype=blake3 --mhlen=64",
                "--format=v0"
            })
    @MethodSource("blockOptionsOfNewerKubos")
    void blocksGetTheSameAddressesWithTheOption(String options) {
        List<String> command = new ArrayList<>(List.of("block", "put"));
        command.addAll(List.of(options.split(" ")));
        command.add(folder.resolve("d/a.txt").toString());
        String[] arguments = command.toArray(String[]::new);
        assertThat(ours(arguments)).isEqualTo(kubo.ipfs(arguments));
    }

    @Test
    void theListedCommandsAreKubos() throws IOException, InterruptedException {
        String request = "/api/v0/commands?encoding=text";
        List<String> theirs =
                Rest.send("POST", kuboPort(), request).body().lines().toList();
        // provide once is newer than some Kubos
        assertThat(Rest.send("POST", rpc, request).body().lines().filter(line -> !line.equals("ipfs provide once")))
                .contains("ipfs stats bw")
                .doesNotContain("ipfs shutdown")
                .isSubsetOf(theirs);
        assertThat(ours("stats", "bw")).startsWith("Bandwidth").contains("TotalIn", "RateOut");
    }

    @Test
    void pinsHaveNames() throws IOException, InterruptedException {
        String cid = kubo.add("named");
        assertThat(ours("add", "-Q", "--pin=false", "--raw-leaves", named()).strip())
                .isEqualTo(cid);
        for (String request : List.of(
                "pin/add?name=my+name&arg=" + cid,
                "pin/ls?names=true&arg=" + cid,
                "pin/ls?names=true&stream=true&arg=" + cid,
                "pin/ls?name=my+na&type=recursive",
                "pin/ls?name=other&type=recursive",
                "pin/ls?arg=" + cid,
                "pin/add?name=" + "x".repeat(256) + "&arg=" + cid,
                "pin/rm?arg=" + cid)) {
            assertThat(Rest.send("POST", rpc, "/api/v0/" + request))
                    .as(request)
                    .isEqualTo(Rest.send("POST", kuboPort(), "/api/v0/" + request));
        }
    }

    private static String named() throws IOException {
        return Files.writeString(folder.resolve("named.txt"), "named").toString();
    }

    @Test
    void kubosProgramGetsWholeTrees() throws IOException {
        Path out = folder.resolve("out");
        ours("get", "-o", out.toString(), tree);
        assertThat(out.resolve("big.bin")).hasSameBinaryContentAs(folder.resolve("d/big.bin"));
        assertThat(Files.readSymbolicLink(out.resolve("link"))).isEqualTo(Path.of("a.txt"));
        for (List<String> command : List.of(
                List.of("pin", "ls", "--type=recursive", "-q"),
                List.of("repo", "stat"),
                List.of("id"),
                List.of("repo", "verify"),
                List.of("pin", "verify"),
                List.of("swarm", "addrs", "local"))) {
            assertThat(ours(command.toArray(String[]::new))).isNotNull();
        }
    }

    @Test
    void blocksGoBothWays() {
        String theirs =
                kubo.ipfs("swarm", "addrs", "local", "--id").lines().findFirst().orElseThrow();
        Await.until(
                "the node is connected",
                Duration.ofSeconds(60),
                () -> Rest.send("POST", rpc, "/api/v0/swarm/connect?arg=" + theirs)
                                        .status()
                                == 200
                        ? ""
                        : "not connected",
                peer::log);
        String onlyTheirs = kubo.add("only theirs");
        assertThat(ours("cat", onlyTheirs)).isEqualTo("only theirs");
        assertThat(ours("swarm", "peers")).contains(kubo.peerId());
        Path mine = folder.resolve("d/big.bin");
        String onlyOurs =
                ours("add", "-Q", "--chunker=size-70000", mine.toString()).strip();
        assertThat(kubo.has(onlyOurs)).isFalse();
        Path back = folder.resolve("back.bin");
        kubo.ipfs("get", "-o", back.toString(), onlyOurs);
        assertThat(back).hasSameBinaryContentAs(mine);
    }
}
