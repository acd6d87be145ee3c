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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.ClusterException;

/** The parts of the API that need no node. */
class PartsTest {
    private static final String HELLO = "QmZULkCELmmk5XNfCgTnCyFgAVxBRBXyDHGGMVoLFLiXEN";

    private static Cid raw(int number) {
        return Cid.v1(
                Cid.RAW, Multihash.sha256(new byte[] {(byte) number, (byte) (number >> 8), (byte) (number >> 16)}));
    }

    @Test
    void aWalkGoesOnBelowDagJson() {
        String json = "{\"b\":[1,{\"/\":\"" + HELLO + "\"}],\"a\":{\"x\":{\"/\":\"" + raw(1) + "\"}}}";
        byte[] block = json.getBytes(StandardCharsets.UTF_8);
        Cid cid = Cid.v1(CodecRegistry.DAG_JSON, Multihash.sha256(block));
        assertThat(DagWalk.links(cid, block)).containsExactly(Cid.parse(HELLO), raw(1));
    }

    @Test
    void codecsAreNamedOrNumberedAndFailAsKubosDo() {
        assertThat(List.of("dag-json", "0x129", "297")).allMatch(name -> BlockValues.code(name) == 0x129);
        assertThatThrownBy(() -> BlockValues.code("nope")).hasMessage("unknown multicodec: \"nope\"");
        assertThatThrownBy(() -> BlockValues.encode(Cid.RAW, "x")).isInstanceOf(KuboException.class);
        assertThatThrownBy(() -> BlockValues.decode(0x7777, new byte[0])).hasMessageContaining("no decoder");
    }

    @ParameterizedTest
    @CsvSource({
        "bytes=1-2,1,2",
        "bytes=1-,1,9",
        "bytes=-3,7,3",
        "bytes=-30,0,10",
        "bytes=8-100,8,2",
        "'bytes=0-1,3-4',0,2",
        "bytes=10-,10,0"
    })
    void rangesAreParts(String header, long from, long length) {
        assertThat(ByteRange.parse(header, 10)).isEqualTo(new ByteRange(from, length));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "bytes=-", "bytes=5-2", "items=1-2", "bytes=a-b", "bytes=99999999999999999999-"})
    void whatIsNoRangeMeansEverything(String header) {
        assertThat(ByteRange.parse(header, 10)).isNull();
    }

    @Test
    void pathsBeginWithACidOfAKnownNamespace() {
        assertThat(ContentPath.parse("/ipfs/" + HELLO + "/a//b/").names()).containsExactly("a", "b");
        assertThat(ContentPath.parse(HELLO).root()).isEqualTo(Cid.parse(HELLO));
        assertThatThrownBy(() -> ContentPath.parse("/ipns/x")).isInstanceOf(ClusterException.class);
        for (String bad : List.of("", "/", "/ipfs/", "bad", "/ipfs/bad", "/x/" + HELLO)) {
            assertThatThrownBy(() -> ContentPath.parse(bad)).isInstanceOf(KuboException.class);
        }
        assertThatThrownBy(() -> ContentPath.parse("x".repeat(20_000))).hasMessageContaining("characters");
    }

    @Test
    void aPathMayGoOnInsideADagCborBlock() throws IOException {
        Cid hello = Cid.parse(HELLO);
        byte[] cbor = BlockValues.encode(Cid.DAG_CBOR, Map.of("a", List.of(1, hello)));
        Cid root = Cid.v1(Cid.DAG_CBOR, Multihash.sha256(cbor));
        assertThat(ContentPath.parse(root + "/a/1").resolve(cid -> cbor)).isEqualTo(hello);
        assertThat(ContentPath.parse(root + "/a/0").end(cid -> cbor).rest()).containsExactly("a", "0");
        assertThatThrownBy(() -> ContentPath.parse(root + "/b").end(cid -> cbor))
                .hasMessage("key not found: \"b\"");
    }

    @Test
    void anIpldPathFollowsTheFieldsOfDagPbAndMayEndInsideIt() throws IOException {
        byte[] node = DagPb.encode(new PbNode(List.of(new PbLink(raw(1), "a", 3)), null));
        String root = "/ipld/" + Cid.v0(Multihash.sha256(node));
        assertThat(ContentPath.resolve(root + "/Links/0/Hash", cid -> node)).isEqualTo(raw(1));
        assertThat(ContentPath.parse(root + "/Links/0").end(cid -> node).rest()).containsExactly("Links", "0");
        assertThatThrownBy(() -> ContentPath.resolve(root + "/a", cid -> node))
                .hasMessageStartingWith("no link named \"a\"");
    }

    @Test
    void aWalkTellsTheCidsOfOneBlockApart() throws IOException {
        byte[] node = DagPb.encode(new PbNode(List.of(new PbLink(raw(1), "a", 3)), null));
        Multihash hash = Multihash.sha256(node);
        List<Cid> visited = new ArrayList<>();
        DagWalk walk = new DagWalk(cid -> node, new Seen(), false);
        List<Cid> roots = List.of(Cid.v1(Cid.RAW, hash), Cid.v0(hash), Cid.v1(Cid.DAG_PB, hash));
        for (Cid root : roots) {
            walk.run(root, (cid, data) -> visited.add(cid));
        }
        assertThat(visited).containsExactly(roots.get(0), roots.get(1), raw(1), roots.get(2));
    }

    @Test
    void theLeastDepthOfABlockIsKeptWhileTheTableGrows() {
        Seen seen = new Seen();
        for (int i = 0; i < 5000; i++) {
            assertThat(seen.add(raw(i)) && seen.isShallowest(raw(i), 3)).isTrue();
        }
        for (int i = 0; i < 5000; i++) {
            assertThat(seen.isShallowest(raw(i), 3)).isFalse();
            assertThat(seen.isShallowest(raw(i), 2)).isTrue();
        }
    }

    @Test
    void whatWasSeenIsKnown() {
        Seen seen = new Seen();
        for (int i = 0; i < 100_000; i++) {
            assertThat(seen.add(raw(i))).isTrue();
        }
        for (int i = 0; i < 100_000; i++) {
            assertThat(seen.add(raw(i))).isFalse();
        }
        assertThat(seen.contains(raw(100_001))).isFalse();
        assertThat(seen.size()).isEqualTo(100_000);
    }

    @Test
    void aWalkVisitsEachBlockOnceUnlessAskedOtherwise() throws IOException {
        byte[] leaf = {1};
        Cid leafCid = Cid.v1(Cid.RAW, Multihash.sha256(leaf));
        byte[] node = DagPb.encode(new PbNode(List.of(new PbLink(leafCid, "", 1), new PbLink(leafCid, "", 1)), null));
        Cid root = Cid.v1(Cid.DAG_PB, Multihash.sha256(node));
        Map<Cid, byte[]> blocks = Map.of(leafCid, leaf, root, node);
        Map<Cid, Integer> visits = new HashMap<>();
        new DagWalk(blocks::get, new Seen(), false).run(root, (cid, data) -> visits.merge(cid, 1, Integer::sum));
        assertThat(visits).containsOnly(Map.entry(root, 1), Map.entry(leafCid, 1));
        new DagWalk(blocks::get, new Seen(), true).run(root, (cid, data) -> visits.merge(cid, 1, Integer::sum));
        assertThat(visits).containsOnly(Map.entry(root, 2), Map.entry(leafCid, 3));
    }

    @Test
    void longNamesGetAPaxHeader() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Tar tar = new Tar(bytes, 1_700_000_000)) {
            tar.file("x".repeat(200), 1, new UnixFsStat(UnixFsType.FILE, 1, 1, 0, 0640, new UnixFsNode.Mtime(-5, 0)));
            tar.content().write('y');
            tar.endFile(1);
            tar.finish();
        }
        String text = bytes.toString(StandardCharsets.ISO_8859_1);
        assertThat(text)
                .contains("210 path=" + "x".repeat(200) + "\n")
                .contains("12 mtime=-5\n")
                .contains("0000640");
        assertThat(bytes.size()).isEqualTo(512 * 6);
    }

    @Test
    void aDownloadGetsItsPatienceAnewWithEachBlock() {
        ManualExecutors executors = new ManualExecutors();
        KuboCall.Deadline deadline = KuboCall.Deadline.each(Duration.ofSeconds(30), executors);
        for (int block = 0; block < 100; block++) {
            executors.advance(Duration.ofSeconds(29));
            assertThat(deadline.left()).isPositive();
            deadline.step();
        }
        executors.advance(Duration.ofSeconds(31));
        assertThatThrownBy(deadline::left).isInstanceOf(KuboException.class);
    }

    @Test
    void listingsEscapeNames() {
        assertThat(ListingPage.escaped("<a href=\"x\">'&")).isEqualTo("&lt;a href=&quot;x&quot;&gt;&#39;&amp;");
    }
}
