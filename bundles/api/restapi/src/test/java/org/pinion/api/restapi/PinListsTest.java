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
package org.pinion.api.restapi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.cli.ctl.Ctl;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.DirectoryBuilder;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.dag.unixfs.PathResolver;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsSwarm;

/** Lists of CIDs through the real API and ctl. The formats themselves are tested in the bundle {@code lists}. */
class PinListsTest {
    private static final Cid A = MemoryCluster.cid("a");
    private static final Cid B = MemoryCluster.cid("b");
    private static final PinOptions NAMED = PinOptions.builder()
            .name("=kept")
            .replication(1, 2)
            .metadata(Map.of("k", "v"))
            .build();

    @TempDir
    Path folder;

    private RunningApi api;

    private record Run(int code, String out, String err) {}

    @BeforeEach
    void open() {
        api = new RunningApi(folder);
        api.services.put(PinMerger.class, new PinMerger() {
            @Override
            public CompletionStage<Result> merge(Pin pin, PinMerge merge) {
                Pin stored = api.cluster.pins.get(pin.cid());
                Pin merged = stored == null ? pin : Pin.of(pin.cid(), merge.apply(pin.options(), stored.options()));
                // A real pin set is written later too, which matters for a CID that is listed twice.
                return CompletableFuture.supplyAsync(() -> merged)
                        .thenCompose(api.cluster::pin)
                        .thenApply(written -> new Result(written, stored != null));
            }

            @Override
            public CompletionStage<Result> mergePath(String path, PinOptions options, PinMerge merge) {
                throw new AssertionError("lists resolve their paths first");
            }
        });
    }

    @AfterEach
    void close() {
        api.close();
    }

    private String send(String method, String target, String body) throws IOException {
        String response = api.raw(method + " " + target + " HTTP/1.0\r\nContent-Length: " + body.getBytes(UTF_8).length
                + "\r\n\r\n" + body);
        return response.substring(response.indexOf("\r\n\r\n") + 4);
    }

    private Run ctl(String list, String... words) throws IOException {
        return ctlAt(api.port(), list, words);
    }

    private Run ctlAt(int port, String list, String... words) throws IOException {
        List<String> all = new ArrayList<>(List.of("--host", "/ip4/127.0.0.1/tcp/" + port));
        all.addAll(List.of(words));
        all.addAll(List.of(
                "--file", Files.writeString(folder.resolve("list"), list).toString()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = new Ctl(
                        new PrintStream(out, false, UTF_8),
                        new PrintStream(err, false, UTF_8),
                        Map.of(),
                        Clock.systemUTC())
                .run(all.toArray(String[]::new));
        return new Run(code, out.toString(UTF_8), err.toString(UTF_8));
    }

    private PinOptions stored(Cid cid) {
        return api.cluster.pins.get(cid).options();
    }

    @Test
    void aBareCidKeepsAnExistingPinButAJsonLineReplacesIt() throws IOException {
        api.cluster.pins.put(A, Pin.of(A, NAMED));
        assertThat(send("POST", "/bulk/pin", A + "\n" + A + " direct"))
                .contains("\"change\":\"unchanged\"")
                .doesNotContain("error");
        send("POST", "/bulk/pin?merge=true", "\"" + A + "\"");
        assertThat(stored(A)).isEqualTo(NAMED);

        assertThat(send("POST", "/bulk/pin", "\"" + A + "\"")).doesNotContain("change");
        assertThat(stored(A)).isEqualTo(PinOptions.NONE);
    }

    @Test
    void aCidThatIsListedTwiceKeepsItsName() throws IOException {
        StringBuilder list = new StringBuilder();
        for (int i = 0; i < 200; i++) {
            Cid cid = MemoryCluster.cid("twice " + i);
            list.append(cid).append(" recursive named\n").append(cid).append('\n');
        }
        assertThat(ctl(list.toString(), "pin", "add").out)
                .isEqualTo("added: 200, changed: 0, unchanged: 200, failed: 0\n");
        assertThat(api.cluster.pins.values())
                .allMatch(pin -> pin.options().name().equals("named"));
    }

    @Test
    void flagsAreDefaultsBetweenTheLineAndTheExistingPin() throws IOException {
        api.cluster.pins.put(A, Pin.of(A, NAMED));
        Run run = ctl(
                "cid,replication_max\n" + A + ",\n" + B + ",4", "pin", "add", "--rmax", "3", "--metadata", "from=list");
        assertThat(run).isEqualTo(new Run(0, "added: 1, changed: 1, unchanged: 0, failed: 0\n", ""));
        assertThat(stored(A))
                .isEqualTo(NAMED.toBuilder()
                        .replication(1, 3)
                        .metadata(Map.of("k", "v", "from", "list"))
                        .build());
        assertThat(stored(B).replicationMax()).isEqualTo(4);
    }

    @Test
    void badLinesAreNamedAndTheCommandFailsAfterPinningTheOthers() throws IOException {
        Run run = ctl(A + "\noops\n" + B + " recursive refuse\n" + B + " indirect", "pin", "add");
        assertThat(run.code).isOne();
        assertThat(run.out).isEqualTo("added: 1, changed: 0, unchanged: 0, skipped (indirect): 1, failed: 2\n");
        assertThat(run.err)
                .startsWith("line 2: not a CID: \"oops\"")
                .contains("line 3: " + B + ": not enough peers", "2 of 3 items failed");
        assertThat(api.cluster.pins).containsOnlyKeys(A);
        assertThat(ctl("oops", "--enc", "json", "pin", "add").out.lines())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("{\"line\":1,\"error\":{\"code\":400,"),
                        line -> assertThat(line).startsWith("{\"summary\":").contains("\"failed\":1"));
    }

    @Test
    void aDryRunChangesNothing() throws IOException {
        api.cluster.pins.put(A, Pin.of(A, NAMED));
        assertThat(ctl(A + "\n" + B + " direct b", "pin", "add", "--dry-run").out)
                .isEqualTo("unchanged " + A + " recursive =kept\nadded " + B
                        + " direct b\nwould be added: 1, changed: 0, unchanged: 1, failed: 0\n");
        assertThat(ctl(A + "\n" + B, "pin", "rm", "--dry-run").out).endsWith("would be removed: 1, failed: 1\n");
        assertThat(send("POST", "/bulk/pin?dry-run=true", "\"" + A + "\"\n\"" + B + "\""))
                .contains("\"added\"");
        assertThat(api.cluster.pins).containsOnlyKeys(A);
        assertThat(stored(A)).isEqualTo(NAMED);
    }

    @Test
    void anExportCanBeUnpinnedAndPinnedAgain() throws IOException {
        api.cluster.pins.put(A, Pin.of(A, NAMED));
        String export = send("GET", "/bulk/export", "");
        assertThat(export)
                .startsWith("\"cid\",\"name\",")
                .contains(",\"'=kept\",")
                .endsWith("\r\n");
        assertThat(ctl(export, "pin", "rm")).isEqualTo(new Run(0, "removed: 1, failed: 0\n", ""));
        assertThat(api.cluster.pins).isEmpty();
        assertThat(ctl(export, "pin", "add").code).isZero();
        assertThat(stored(A)).isEqualTo(NAMED);
    }

    @Test
    void emptyAndBinaryListsAndContradictoryFlagsFail() throws IOException {
        assertThat(ctl("\n", "pin", "add").err).contains("it has no CIDs");
        assertThat(ctl("\0\1\2\3\4\5\6\7", "pin", "add").out).contains("binary file");
        assertThat(ctl(A.toString(), "pin", "add", "--wait").err).contains("cannot be combined with --file");
        assertThat(ctl(A.toString(), "pin", "add", B.toString()).err).contains("not both");
        assertThat(ctl(A.toString(), "pin", "add", "--charset", "runes").out).contains("charset invalid");
        assertThat(api.cluster.pins).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1.1.6,CIDs as arguments", "1.1.6+pinion.0.4.0,upgrade the peer"})
    void aPeerThatCannotReadListsGetsNoneOfTheList(String version, String advice) throws IOException {
        HttpServer old = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        AtomicInteger received = new AtomicInteger();
        old.createContext("/", exchange -> {
            received.addAndGet(exchange.getRequestBody().readAllBytes().length);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(("{\"version\":\"" + version + "\"}").getBytes(UTF_8));
            exchange.close();
        });
        old.start();
        try {
            Run run = ctlAt(old.getAddress().getPort(), "\"" + A + "\"", "pin", "rm", "--dry-run");
            assertThat(run.code).isNotZero();
            assertThat(run.out).contains(advice);
            assertThat(received).hasValue(0);
        } finally {
            old.stop(0);
        }
    }

    @Test
    void unknownColumnsFailTheCommandUntilTheyAreChosen() throws IOException {
        String list = "token,Image,\"Meta, old\"\n1," + A + "," + B;

        Run run = ctl(list, "pin", "add");
        assertThat(run.code).isOne();
        assertThat(run.out).isEqualTo("added: 0, changed: 0, unchanged: 0, left out: 2, failed: 0\n");
        assertThat(run.err)
                .contains("line 2: " + B, "2 CIDs were left out", "--field from \"Image\" (1), \"Meta, old\" (1)");
        assertThat(ctl(list, "pin", "add", "--all-fields").code).isZero();
        assertThat(ctl(list, "pin", "rm").out).isEqualTo("removed: 0, left out: 2, failed: 0\n");
        assertThat(ctl(list, "pin", "rm", "--field", "").code).isNotZero();
        assertThat(ctl(list, "pin", "rm", "--field", "Meta, old").code).isZero();
        assertThat(api.cluster.pins).containsOnlyKeys(A);
    }

    @Test
    void onePageOfAnExportFailsTheCommandUnlessItIsAccepted() throws IOException {
        String page = "{\"count\":2400,\"rows\":[\"" + A + "\"]}";

        Run run = ctl(page, "pin", "add");
        assertThat(run.code).isOne();
        assertThat(run.err).contains("1 of the 2,400", "--partial");
        assertThat(ctl(page, "pin", "add", "--partial").code).isZero();
    }

    @Test
    void aListedPathCanBeResolvedFromPinnedBlocksAlone() throws IOException {
        Node node = new Node(8000);
        String list = "ipfs://" + node.root + "/1.json\nipfs://" + node.root + "/2.json";

        String preview = ctl(list, "pin", "add", "--dry-run").out;
        assertThat(api.cluster.pins).isEmpty();
        assertThat(preview).endsWith(ctl(list, "pin", "add").out);
        assertThat(ctl(list, "pin", "add").out).isEqualTo("added: 0, changed: 0, unchanged: 2, failed: 0\n");
        assertThat(ctl(node.root + "/2.json", "pin", "rm").code).isZero();

        node.blocks.keySet().retainAll(api.cluster.pins.keySet());
        assertThat(node.blocks.keySet())
                .hasSizeBetween(2, 7)
                .allMatch(cid -> stored(cid).mode() == PinMode.DIRECT);
        assertThat(stored(node.resolve(node.root + "/1.json").join()).mode()).isEqualTo(PinMode.RECURSIVE);
    }

    @Test
    void aDirectoryLastsAsLongAsItsPathsAndCanStillBeListedItself() throws IOException {
        Cid root = new Node(3).root;

        ctl(root + "/0.json", "pin", "add", "--expire-in", "1h", "-r", "2");
        assertThat(stored(root).expireAt()).isNotNull();
        ctl(root + "/1.json", "pin", "add", "-r", "1");
        ctl(root + "/2.json", "pin", "add", "--expire-in", "1h", "-r", "1");
        assertThat(stored(root).expireAt()).isNull();
        assertThat(stored(root).replicationMin()).isEqualTo(2);

        send("POST", "/pins/" + root + "?edit=true&name=tokens", "");
        assertThat(stored(root).name()).isEqualTo("tokens");
        assertThat(stored(root).mode()).isEqualTo(PinMode.DIRECT);

        ctl(root.toString(), "pin", "add");
        assertThat(stored(root).mode()).isEqualTo(PinMode.RECURSIVE);
        assertThat(stored(root).metadata()).isEmpty();
    }

    @Test
    void aRecursivePinOnAPathIsNotChanged() throws IOException {
        Cid root = new Node(2).root;
        assertThat(ctl(root + "/1.json\n" + root + " all", "pin", "add").code).isZero();
        assertThat(stored(root)).isEqualTo(PinOptions.builder().name("all").build());

        PinOptions expiring = NAMED.toBuilder()
                .expireAt(Instant.parse("2100-01-01T00:00:00Z"))
                .build();
        api.cluster.pins.put(root, Pin.of(root, expiring));
        assertThat(ctl(root + "/1.json", "pin", "add").err).contains("expires earlier", "1 of 1 items failed");
        assertThat(stored(root)).isEqualTo(expiring);
    }

    /** The IPFS node of the API, with one directory of numbered files. */
    private final class Node implements IpfsSwarm, IpfsBlocks {
        final Map<Cid, byte[]> blocks = new HashMap<>();
        final Cid root;

        Node(int files) throws IOException {
            DirectoryBuilder directory = new DirectoryBuilder(ImportOptions.DEFAULT);
            for (int i = 0; i < files; i++) {
                directory.put(i + ".json", MemoryCluster.cid("file " + i), 1);
            }
            root = directory
                    .build((block, size) -> blocks.put(block.cid(), block.data()))
                    .cid();
            api.services.put(IpfsSwarm.class, this);
            api.services.put(IpfsBlocks.class, this);
        }

        @Override
        public CompletableFuture<Cid> resolve(String path) {
            try {
                return CompletableFuture.completedFuture(
                        new PathResolver(blocks::get).resolveLink(IpfsPath.parse(path)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public CompletableFuture<byte[]> getBlock(Cid cid) {
            return CompletableFuture.completedFuture(blocks.get(cid));
        }

        @Override
        public CompletableFuture<Void> putBlocks(Cursor<Block> more) {
            throw new AssertionError();
        }

        @Override
        public CompletableFuture<List<PeerId>> swarmPeers() {
            throw new AssertionError();
        }

        @Override
        public CompletableFuture<Void> connect(List<Multiaddr> addresses) {
            throw new AssertionError();
        }
    }
}
