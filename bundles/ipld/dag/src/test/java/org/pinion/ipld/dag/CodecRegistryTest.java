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
package org.pinion.ipld.dag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;

/** The built-in codecs against Kubo's CIDs, their limits, and codecs that are added. */
class CodecRegistryTest {
    private static final long PRIVATE_USE = 0x300001;
    private static final Cid LEAF = Cid.parse("bafkqaaa");

    /** A codec whose blocks are one CID. */
    private record OneLink(long code, String name) implements BlockCodec {
        @Override
        public Object decode(byte[] block) {
            return Cid.ofBytes(block);
        }

        @Override
        public byte[] encode(Object value) {
            return ((Cid) value).bytes();
        }
    }

    static Stream<String> vectors() throws IOException {
        try (InputStream in = CodecRegistryTest.class.getResourceAsStream("dag-put-cids.tsv")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#"));
        }
    }

    private static BlockCodec codec(String name) {
        return CodecRegistry.find(name).orElseThrow();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] input(String[] vector) {
        return bytes(URLDecoder.decode(vector[4], StandardCharsets.ISO_8859_1));
    }

    @ParameterizedTest
    @MethodSource("vectors")
    void aConversionGivesKubosCidOrIsRefusedAsByKubo(String line) {
        String[] vector = line.split("\t", -1);
        BlockCodec store = codec(vector[1]);
        Supplier<byte[]> convert = () -> store.encode(codec(vector[0]).decode(input(vector)));
        if (vector[3].equals("refused")) {
            assertThatThrownBy(convert::get).isInstanceOf(IllegalArgumentException.class);
        } else {
            Multihash hash = Hashes.sum(Hashes.code(vector[2]).orElseThrow(), convert.get());
            assertThat(Cid.v1(store.code(), hash)).hasToString(vector[3]);
        }
    }

    @Test
    void aTruncatedBlockIsDecodedOrRefusedButCausesNoOtherException() throws IOException {
        int refused = 0;
        for (String line : vectors().toList()) {
            String[] vector = line.split("\t", -1);
            byte[] block = input(vector);
            for (int length = 0; length < block.length; length++) {
                try {
                    codec(vector[0]).decode(Arrays.copyOf(block, length));
                } catch (IllegalArgumentException expected) {
                    refused++;
                }
            }
        }
        assertThat(refused).isGreaterThan(1000);
    }

    @Property(tries = 300)
    void aFloatSurvivesDagJson(@ForAll long bits) {
        double value = Double.longBitsToDouble(bits * 0x9e3779b97f4a7c15L);
        if (Double.isFinite(value)) {
            String text = new String(codec("dag-json").encode(value), StandardCharsets.UTF_8);
            assertThat(Double.parseDouble(text)).isEqualTo(value);
        }
    }

    @Test
    void integersOf64BitsSurviveDagJsonAndDagCbor() {
        byte[] json = bytes("[18446744073709551615,-18446744073709551616,9223372036854775807]");
        byte[] cbor = codec("dag-cbor").encode(codec("dag-json").decode(json));
        assertThat(codec("dag-json").encode(codec("dag-cbor").decode(cbor))).isEqualTo(json);
    }

    @Test
    void absentFieldsOfDagPbStayAbsent() {
        byte[] block = HexFormat.of().parseHex("12060a0401550000");
        assertThat(codec("dag-pb").decode(block)).isEqualTo(Map.of("Links", List.of(Map.of("Hash", LEAF))));
    }

    @Test
    void everyCodecFindsItsLinksInTheOrderOfTheBlock() {
        Cid first = GitCodec.link(bytes("a".repeat(20)));
        Cid second = GitCodec.link(bytes("b".repeat(20)));
        String json = "{\"z\":[{\"/\":\"" + first + "\"}],\"a\":{\"/\":\"" + second + "\"}}";
        assertThat(codec("dag-json").links(bytes(json))).containsExactly(first, second);
        assertThat(codec("json").links(bytes(json))).isEmpty();
        byte[] jws = codec("dag-jose").encode(Map.of("payload", "AVUAAA", "signature", "AQ"));
        assertThat(codec("dag-jose").links(jws)).containsExactly(LEAF);
        assertThat(codec("dag-cbor").links(HexFormat.of().parseHex("82f97e00c1d82a450001550000")))
                .containsExactly(LEAF);

        BlockCodec git = codec("git-raw");
        String tree = "tree 57\0" + "100644 z\0" + "a".repeat(20) + "40000 a\0" + "b".repeat(20);
        assertThat(git.links(bytes(tree))).containsExactly(first, second);
        assertThat(git.links(bytes("tag 48\0object " + "61".repeat(20) + "\n"))).containsExactly(first);
        assertThat(git.links(bytes("blob 4\0tree"))).isEmpty();
    }

    @Test
    void aCommitWithAnSshSignatureKeepsItsBytesAndItsLinks() {
        String content = "tree " + "61".repeat(20) + "\nparent " + "62".repeat(20)
                + "\nauthor A <a> 1 +0000\ncommitter A <a> 1 +0000"
                + "\ngpgsig -----BEGIN SSH SIGNATURE-----\n abc\n -----END SSH SIGNATURE-----\n\nparent of all\n";
        byte[] block = bytes("commit " + content.length() + "\0" + content);
        BlockCodec git = codec("git-raw");
        assertThat(git.encode(git.decode(block))).isEqualTo(block);
        assertThat(git.links(block)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dag-pb", "dag-cbor", "dag-json", "cbor", "json", "dag-jose", "git-raw"})
    void aBlockAboveTheSizeLimitIsNotDecoded(String name) {
        assertThatThrownBy(() -> codec(name).decode(new byte[DataModel.MAX_BLOCK_BYTES + 1]))
                .hasMessageContaining("the limit is 4194304");
    }

    @Test
    void aCompressedGitObjectIsNotInflatedBeyondTheSizeLimit() throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(compressed)) {
            out.write(new byte[2 * DataModel.MAX_BLOCK_BYTES]);
        }
        assertThatThrownBy(() -> codec("0x300078").decode(compressed.toByteArray()))
                .hasMessageContaining("limit of 4194304");
    }

    @ParameterizedTest
    @CsvSource({"dag-json,5b", "json,7b2261223a", "dag-cbor,81", "dag-cbor,c1", "cbor,81", "dag-jose,81"})
    void deepNestingIsRefusedBeforeTheStackOverflows(String name, String opening) {
        byte[] block = HexFormat.of().parseHex(opening.repeat(200_000));
        assertThatThrownBy(() -> codec(name).decode(block)).hasMessageContaining("deeper than 256");
    }

    @Test
    void anAddedCodecIsUsedUntilItsLastRegistrationIsClosed() {
        Cid cid = Cid.v1(PRIVATE_USE, Multihash.sha256(LEAF.bytes()));
        CodecRegistry.Registration newer = replaceOnce();
        try (newer) {
            assertThat(DagLinks.of(cid, LEAF.bytes())).containsExactly(LEAF);
            assertThat(codec("newer").code()).isEqualTo(PRIVATE_USE);
            assertThat(CodecRegistry.isBuiltIn(PRIVATE_USE)).isFalse();
            assertThatThrownBy(() -> codec("newer").encode("no link"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("codec newer failed");
        }
        assertThatThrownBy(() -> DagLinks.of(cid, LEAF.bytes()))
                .isInstanceOf(UnknownCodecException.class)
                .hasMessage("unknown codec 0x300001");
    }

    /** As the update of a bundle may do it: the new version comes before the old one goes. */
    private static CodecRegistry.Registration replaceOnce() {
        CodecRegistry.Registration older = CodecRegistry.register(new OneLink(PRIVATE_USE, "older"));
        CodecRegistry.Registration newer = CodecRegistry.register(new OneLink(PRIVATE_USE, "newer"));
        assertThat(CodecRegistry.require(PRIVATE_USE).name()).isEqualTo("older");
        older.close();
        return newer;
    }

    @Test
    void aBuiltInCodecCannotBeReplaced() {
        for (BlockCodec rival : List.of(new OneLink(Cid.DAG_PB, "mine"), new OneLink(PRIVATE_USE, "dag-pb"))) {
            assertThatThrownBy(() -> CodecRegistry.register(rival)).hasMessageContaining("built-in codec dag-pb");
        }
    }
}
