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
package org.pinion.api.kuborpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.RunningNode.CLIENT;
import static org.pinion.itests.testkit.RunningNode.HELLO;
import static org.pinion.itests.testkit.RunningNode.NOBODY_HAS;
import static org.pinion.itests.testkit.RunningNode.lines;
import static org.pinion.itests.testkit.RunningNode.text;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.dag.BlockCodec;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.spi.pintracker.internal.UnpinRetention;

/** The commands of Kubo's RPC API over HTTP. */
class RpcCommandsTest {
    @RegisterExtension
    static final RunningNode node = RunningNode.withRpcApi();

    @Test
    void whatIsAddedIsPinnedAndCanBeRead() throws IOException, InterruptedException {
        byte[] content = new byte[3_000_000];
        new Random(7).nextBytes(content);
        HttpResponse<byte[]> added = node.upload("add?progress=true", content);
        List<JsonNode> rows = lines(text(added));
        assertThat(added.headers().firstValue("x-chunked-output")).contains("1");
        assertThat(rows.get(0).path("Bytes").asLong()).isPositive();
        String cid = rows.get(rows.size() - 1).path("Hash").asText();
        assertThat(node.call("pin/ls?arg=" + cid)).contains("recursive");
        assertThat(node.post("cat?arg=" + cid, new byte[0]).body()).isEqualTo(content);
        assertThat(node.post("cat?arg=" + cid + "&offset=2999990", new byte[0]).body())
                .hasSize(10);
        assertThat(node.call("refs?arg=" + cid).lines()).hasSize(12);
        assertThat(node.call("dag/stat?progress=false&arg=" + cid)).contains("\"NumBlocks\":13");
        assertThat(node.call("repo/stat")).contains("NumObjects");
    }

    @Test
    void foldersAreListedPackedAndMovedAsCar() throws IOException, InterruptedException {
        String cid = node.addFolder();
        assertThat(node.call("ls?arg=" + cid))
                .contains("\"Name\":\"a.txt\",\"Hash\":\"" + HELLO + "\",\"Size\":6,\"Type\":2");
        assertThat(text(node.post("get?arg=" + cid, new byte[0])))
                .contains("ustar")
                .contains("hello");
        assertThat(node.call("resolve?arg=/ipfs/" + cid + "/a.txt").strip())
                .isEqualTo("{\"Path\":\"/ipfs/" + HELLO + "\"}");
        byte[] car = node.post("dag/export?arg=" + cid, new byte[0]).body();
        node.call("pin/rm?arg=" + cid);
        assertThat(node.call("repo/gc")).contains("Key");
        assertThat(text(node.post("cat?offline=true&arg=" + cid + "/a.txt", new byte[0])))
                .contains("offline");
        HttpResponse<byte[]> loaded = node.upload("dag/import?stats=true", car);
        assertThat(text(loaded)).contains("\"PinErrorMsg\":\"\"").contains("\"BlockCount\":4");
        assertThat(node.call("cat?arg=" + cid + "/a.txt")).isEqualTo("hello\n");
    }

    @Test
    @Tag("slow")
    void severalCidsInOneCallAreAllTakenOrNoneIs() throws IOException, InterruptedException {
        List<String> cids = new ArrayList<>();
        for (String content : List.of("one of two", "two of two")) {
            cids.add(lines(text(node.upload("add?pin=false", content.getBytes(StandardCharsets.UTF_8))))
                    .get(0)
                    .path("Hash")
                    .asText());
        }
        String both = "?arg=" + cids.get(0) + "&arg=" + cids.get(1);
        byte[] typed = (cids.get(0) + "\r\n" + cids.get(1) + "\n\n").getBytes(StandardCharsets.UTF_8);
        for (String bad : List.of("bad", NOBODY_HAS)) {
            assertThat(node.post("pin/add?arg=" + cids.get(0) + "&arg=" + bad, new byte[0])
                            .statusCode())
                    .isEqualTo(500);
            assertThat(node.call("pin/ls")).doesNotContain(cids.get(0));
        }
        assertThat(text(node.upload("pin/add", typed))).contains(cids);
        assertThat(node.post("pin/rm?arg=" + cids.get(0) + "&arg=" + NOBODY_HAS, new byte[0])
                        .statusCode())
                .isEqualTo(500);
        assertThat(node.call("pin/ls" + both)).contains(cids);
        assertThat(node.call("pin/rm" + both)).contains(cids);
        assertThat(node.call("pin/ls")).doesNotContain(cids);
        assertThat(text(node.upload("cat", typed))).isEqualTo("one of twotwo of two");
        assertThat(node.post("block/rm?arg=" + cids.get(0) + "&arg=bad", new byte[0])
                        .statusCode())
                .isEqualTo(500);
        assertThat(node.call("block/rm" + both)).contains(cids).doesNotContain("Error");
    }

    @Test
    void modesAndTimesComeBackWithGet() throws IOException, InterruptedException {
        String part =
                "--b\r\nContent-Disposition: form-data; name=\"file?mode=0750&mtime=1700000000\"; filename=\"a\"\r\n"
                        + "Content-Type: application/octet-stream\r\n\r\nx\r\n--b--\r\n";
        HttpResponse<byte[]> added = node.post(
                "add?preserve-mode=true&preserve-mtime=true",
                part.getBytes(StandardCharsets.UTF_8),
                "Content-Type",
                "multipart/form-data; boundary=b");
        assertThat(text(added)).contains("\"Mode\":\"0750\",\"Mtime\":1700000000");
        String cid = lines(text(added)).get(0).path("Hash").asText();
        assertThat(text(node.post("get?arg=" + cid, new byte[0])))
                .contains("0000750")
                .contains("14524770400");
        assertThat(node.call("files/stat?arg=/ipfs/" + cid)).contains("\"Mode\":\"0750\"");
    }

    @Test
    void largeBodiesDoNotHideWhatIsWrong() throws IOException, InterruptedException {
        assertThat(text(node.upload("add?hash=nope", new byte[5_000_000]))).contains("unrecognized hash function");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cat|400|ipfs-path",
                "cat?arg=bad|500|path does not have enough components",
                "cat?arg=/ipfs/bad|500|invalid cid",
                "cat?arg=/nope/x|500|unknown namespace",
                "cat?arg=/ipns/example.org|500|could not resolve name",
                "cat?arg=" + NOBODY_HAS + "&timeout=100ms|500|context deadline exceeded",
                "cat?arg=" + NOBODY_HAS + "|500|could not be fetched",
                "cat?arg=" + HELLO + "&offset=x|400|could not convert",
                "cat?arg=" + HELLO + "&offset=-1|500|negative offset",
                "id?timeout=zz|400|timeout",
                "add|400|file argument",
                "block/put|400|file argument",
                "dag/import|400|file argument",
                "pin/ls?type=bad|500|must be one of",
                "pin/rm?arg=" + NOBODY_HAS + "|500|not pinned or pinned indirectly",
                "swarm/connect?arg=foo|500|must begin with /",
                "config?arg=Identity.PrivKey|500|private key",
                "files/write?arg=/x|501|no mutable file system",
                "files/stat?arg=/|501|no mutable file system",
                "add?nocopy=true|501|no filestore",
                "key/rotate|501|key/gen",
                "ping?arg=x|501|blocks and nothing else",
                "nope|404|page not found"
            })
    @Tag("slow")
    void badInputIsAnsweredClearly(String path, int status, String message) throws IOException, InterruptedException {
        HttpResponse<byte[]> answer = node.post(path, new byte[0]);
        assertThat(answer.statusCode()).as(text(answer)).isEqualTo(status);
        assertThat(text(answer)).contains(message);
    }

    @Test
    void badBodiesAreRefusedAndLeaveTheNodeWorking() throws IOException, InterruptedException {
        assertThat(text(node.upload("dag/import", "no car".getBytes(StandardCharsets.UTF_8))))
                .contains("CAR");
        assertThat(text(node.upload("dag/put", "{".getBytes(StandardCharsets.UTF_8))))
                .contains("dag-json");
        assertThat(text(node.upload("block/put", new byte[(2 << 20) + 1]))).contains("big blocks");
        assertThat(text(node.upload("block/put?cid-codec=nope", new byte[1]))).contains("unknown multicodec");
        assertThat(text(node.upload("add?chunker=size-0", new byte[1]))).contains("\"Type\":\"error\"");
        assertThat(node.post(
                                "add",
                                "junk".getBytes(StandardCharsets.UTF_8),
                                "Content-Type",
                                "multipart/form-data; boundary=b")
                        .statusCode())
                .isGreaterThanOrEqualTo(400);
        assertThat(node.call("version")).contains("Version");
    }

    @Test
    void aLocalExportThatMayGoOnlineIsRefused() throws IOException, InterruptedException {
        String export = "dag/export?local-only=true&arg=" + node.addFolder();
        assertThat(node.post(export, new byte[0]).statusCode()).isEqualTo(200);
        HttpResponse<byte[]> refused = node.post(export + "&offline=false", new byte[0]);
        assertThat(refused.statusCode()).isEqualTo(500);
        assertThat(text(refused)).contains("--local-only implies --offline");
    }

    @Test
    void blockPutTakesTheNameOfAnAddedCodec() throws IOException, InterruptedException {
        String put = "block/put?cid-codec=mine";
        assertThat(text(node.upload(put, new byte[1]))).contains("unknown multicodec");
        CodecRegistry.Registration added = CodecRegistry.register(new AddedCodec());
        try (added) {
            String key = lines(text(node.upload(put, new byte[1])))
                    .get(0)
                    .path("Key")
                    .asText();
            assertThat(Cid.parse(key).codec()).isEqualTo(AddedCodec.CODE);
        }
    }

    private static final class AddedCodec implements BlockCodec {
        static final long CODE = 0x300001;

        @Override
        public long code() {
            return CODE;
        }

        @Override
        public String name() {
            return "mine";
        }

        @Override
        public Object decode(byte[] block) {
            return block;
        }

        @Override
        public byte[] encode(@Nullable Object value) {
            throw new IllegalArgumentException("this codec only decodes");
        }
    }

    @Test
    void pagesInBrowsersMayNotSendCommands() throws IOException, InterruptedException {
        assertThat(node.post("id", new byte[0], "Origin", "http://evil.example").statusCode())
                .isEqualTo(403);
        assertThat(node.post("id", new byte[0], "Referer", "http://evil.example/x")
                        .statusCode())
                .isEqualTo(403);
        assertThat(node.post("id", new byte[0], "User-Agent", "Mozilla/5.0").statusCode())
                .isEqualTo(403);
        assertThat(node.post("id", new byte[0], "Origin", "http://127.0.0.1:" + node.rpcPort())
                        .statusCode())
                .isEqualTo(200);
        String companion = "chrome-extension://nibjojkomfdiaoajekhjakgkdhaomnch";
        HttpResponse<byte[]> allowed = node.post("id", new byte[0], "Origin", companion, "User-Agent", "Mozilla/5.0");
        assertThat(allowed.statusCode()).isEqualTo(200);
        assertThat(allowed.headers().firstValue("access-control-allow-origin")).contains(companion);
        HttpResponse<byte[]> get = CLIENT.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.rpcPort() + "/api/v0/id"))
                        .build(),
                HttpResponse.BodyHandlers.ofByteArray());
        assertThat(get.statusCode()).isEqualTo(405);
        assertThat(get.headers().firstValue("allow")).contains("OPTIONS, POST");
    }

    @Test
    void unpinningALocalPinLeavesTheCopyOfTheTrash() throws Exception {
        String cid = node.putFile("also in the trash").toString();
        node.call("pin/add?arg=" + cid);
        node.services().put(UnpinRetention.class, kept -> kept.toString().equals(cid));

        node.call("pin/rm?arg=" + cid);
        assertThat(node.call("pin/ls?type=recursive")).contains(cid);
        node.call("pin/rm?arg=" + cid);
        assertThat(node.call("pin/ls?type=recursive")).doesNotContain(cid);
    }
}
