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
package org.pinion.api.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.RunningNode.HELLO;
import static org.pinion.itests.testkit.RunningNode.JSON;
import static org.pinion.itests.testkit.RunningNode.header;
import static org.pinion.itests.testkit.RunningNode.link;
import static org.pinion.itests.testkit.RunningNode.text;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.RunningNode;

/** Unusual paths, names and queries at the gateway, and the blocks of each codec. */
class GatewayPathsTest {
    @RegisterExtension
    static final RunningNode node = RunningNode.withGateway();

    @ParameterizedTest
    @CsvSource({
        "/ipfs/CID//a.txt?x=%201,307,/ipfs/CID/a.txt?x=%201",
        "/ipfs/CID/sub/../a%20b,307,/ipfs/CID/a%20b",
        "/ipfs/CID/./sub/,307,/ipfs/CID/sub/",
        "/ipfs/CID/../..,307,/",
        "//ipfs/CID,307,/ipfs/CID",
        "/ipfs,307,/ipfs/",
        "/ipfs/ipfs/CID/a.txt?x=1,301,/ipfs/CID/a.txt?x=1",
        "/./\\example.org,307,/%5Cexample.org",
        "/.//example.org,307,/example.org"
    })
    void uncleanPathsAreRedirectedWithinTheGateway(String target, int status, String location) throws IOException {
        assertThat(node.getVerbatim(target.replace("CID", HELLO)))
                .startsWith("HTTP/1.1 " + status)
                .contains("\r\nLocation: " + location.replace("CID", HELLO) + "\r\n");
    }

    @Test
    void aBlockWithTooManyValuesIsServedButNotDecoded() throws IOException, InterruptedException {
        String json = "[" + "[],".repeat(500_000) + "1]";
        Cid cid = node.put(CodecRegistry.DAG_JSON, json.getBytes(UTF_8));
        assertThat(text(node.get("/ipfs/" + cid + "?format=raw"))).isEqualTo(json);
        for (HttpResponse<byte[]> refused :
                List.of(node.get("/ipfs/" + cid + "/500000"), node.get("/ipfs/" + cid + "/", "Accept", "text/html"))) {
            assertThat(text(refused)).contains("limit of 500000 values", "block get", "format=raw");
        }
    }

    @Test
    void listingsEscapeNames() {
        assertThat(ListingPage.escaped("<a href=\"x\">'&")).isEqualTo("&lt;a href=&quot;x&quot;&gt;&#39;&amp;");
    }

    @Test
    void encodedDotSegmentsAreResolvedButNeverReachAnotherRoot() throws IOException, InterruptedException {
        String cid = node.addFolder();
        assertThat(text(node.get("/ipfs/" + cid + "/sub/%2e%2e/a.txt"))).isEqualTo("hello\n");
        assertThat(text(node.get("/ipfs/" + cid + "/sub%2f..%2fa.txt"))).isEqualTo("hello\n");
        assertThat(node.get("/ipfs/" + cid + "/..%2f" + HELLO).statusCode()).isEqualTo(400);
        assertThat(node.get("/ipfs/" + cid + "%2fa.txt", "Service-Worker", "script")
                        .statusCode())
                .isEqualTo(400);
    }

    @Test
    void aNameMayHaveABackslash() throws IOException, InterruptedException {
        Cid directory = node.putDirectory(link("a\\b", node.putFile("content")));
        assertThat(text(node.get("/ipfs/" + directory + "/a%5Cb"))).isEqualTo("content");
        assertThat(node.getVerbatim("/ipfs/" + directory + "/a\\b")).endsWith("content");
        assertThat(text(node.get("/ipfs/" + directory + "?format=tar"))).contains(directory + "/a\\b\0");
    }

    @Test
    void anUnknownFormatIsIgnored() throws IOException, InterruptedException {
        String path = "/ipfs/" + node.putFile("picture") + "?format=webp";
        assertThat(text(node.get(path))).isEqualTo("picture");
        assertThat(header(node.get(path, "Accept", "application/vnd.ipld.raw"), "content-type"))
                .contains("application/vnd.ipld.raw");
    }

    @Test
    void anArchiveResolvesDotSegmentsInsideItsRoot() throws IOException, InterruptedException {
        Cid root = node.putDirectory(link("sub", node.putDirectory(link("../moved", node.putFile("content")))));
        for (String tar : List.of(text(node.get("/ipfs/" + root + "?format=tar")), node.call("get?arg=" + root))) {
            assertThat(tar).contains(root + "/moved\0").doesNotContain("..").endsWith("\0".repeat(1024));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"../x", "..", ".", "", "a/../../x", "..\\x", "link/x", "link"})
    void anArchiveThatWouldWriteOutsideItsRootIsRefused(String name) throws IOException, InterruptedException {
        Cid root = node.putDirectory(
                link("a", node.putDirectory(link("../link", node.putNode(UnixFsNode.symlink("/elsewhere"))))),
                link("b", node.putDirectory(link("../" + name, node.putFile("content")))));
        HttpResponse<byte[]> answer = node.get("/ipfs/" + root + "?format=tar");
        assertThat(answer.statusCode()).isEqualTo(422);
        assertThat(text(answer)).contains("\"../" + name + "\"", "CAR");
    }

    @ParameterizedTest
    @CsvSource({"providers/" + HELLO + ",Providers", "peers/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA,Peers"
    })
    void withoutRoutingNothingIsFound(String path, String field) throws IOException, InterruptedException {
        assertThat(text(node.get("/routing/v1/" + path)).strip()).isEqualTo("{\"" + field + "\":[]}");
        HttpResponse<byte[]> streamed = node.get("/routing/v1/" + path, "Accept", "application/x-ndjson");
        assertThat(streamed.statusCode()).isEqualTo(200);
        assertThat(streamed.body()).isEmpty();
        assertThat(node.get("/routing/v1/" + path + "!").statusCode()).isEqualTo(400);
    }

    @Test
    void downloadMakesAnAttachmentOfDagJson() throws IOException, InterruptedException {
        Cid cid = node.put(CodecRegistry.DAG_JSON, "{}".getBytes(UTF_8));
        assertThat(header(node.get("/ipfs/" + cid), "content-disposition").orElseThrow())
                .startsWith("inline");
        assertThat(header(node.get("/ipfs/" + cid + "?download=true", "Accept", "text/html"), "content-disposition")
                        .orElseThrow())
                .startsWith("attachment; filename=\"" + cid + ".json\"");
    }

    @Test
    void aBrowserGetsAPageForADagBlock() throws IOException, InterruptedException {
        Cid cid = node.put(CodecRegistry.DAG_JSON, ("{\"<b>\":[{\"/\":\"" + HELLO + "\"},\"<i>\"]}").getBytes(UTF_8));
        assertThat(header(node.get("/ipfs/" + cid, "Accept", "text/html"), "location"))
                .contains("/ipfs/" + cid + "/");
        HttpResponse<byte[]> page = node.get("/ipfs/" + cid + "/", "Accept", "text/html");
        assertThat(header(page, "content-type")).contains("text/html");
        assertThat(text(page)).contains("&lt;b&gt;", "&lt;i&gt;", "href=\"/ipfs/" + HELLO + "\">");
        assertThat(node.get("/ipfs/" + cid + "/").headers().allValues("vary")).contains("Accept");
    }

    @Test
    void pathsLeadThroughEveryCodecWithLinks() throws IOException, InterruptedException {
        Cid blob = node.put(CodecRegistry.GIT_RAW, "blob 2\0hi".getBytes(UTF_8));
        assertThat(text(node.get("/ipfs/" + blob))).isEqualTo("blob 2\0hi");
        Cid signed = node.putFile("signed");
        String jws = "{\"payload\":\"" + Base64.getUrlEncoder().withoutPadding().encodeToString(signed.bytes())
                + "\",\"signatures\":[{\"signature\":\"AAAA\"}]}";
        String jose = JSON.readTree(text(node.upload("dag/put?store-codec=dag-jose", jws.getBytes(UTF_8))))
                .at("/Cid/~1")
                .asText();
        assertThat(text(node.get("/ipfs/" + jose + "/link"))).isEqualTo("signed");
        assertThat(node.get("/ipfs/" + jose + "/none").statusCode()).isEqualTo(404);
    }

    @Test
    void plainJsonIsNotPassedOffAsDagJson() throws IOException, InterruptedException {
        Cid cid = node.put(CodecRegistry.JSON, "{\"a\":1}".getBytes(UTF_8));
        assertThat(header(node.get("/ipfs/" + cid), "content-type")).contains("application/json");
        assertThat(node.get("/ipfs/" + cid + "?format=dag-json").statusCode()).isEqualTo(406);
        assertThat(node.get("/ipfs/" + cid + "/a").statusCode()).isEqualTo(501);
        assertThat(text(node.get("/ipfs/" + cid + "/a?format=raw"))).isEqualTo("{\"a\":1}");
    }
}
