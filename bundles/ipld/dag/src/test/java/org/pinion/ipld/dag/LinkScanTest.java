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

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.car.CarReader;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** Finding links agrees with decoding, except that it has no limit on the number of values. */
class LinkScanTest {
    private static final BlockCodec JSON = CodecRegistry.require(CodecRegistry.DAG_JSON);
    private static final BlockCodec JOSE = CodecRegistry.require(CodecRegistry.DAG_JOSE);
    private static final String LINK = "{\"/\":\"" + cid(0) + "\"}";

    private static Cid cid(int number) {
        return Cid.v1(Cid.RAW, Multihash.sha256(new byte[number]));
    }

    @Test
    void tooManyValuesAreScannedButNotDecoded() {
        List<Object> many = Collections.nCopies(ValueLimit.MAX_VALUES, Map.of());
        byte[] cbor = DagCbor.encode(Map.of("ciphertext", new byte[1], "recipients", many, "unprotected", cid(0)));
        byte[] json = ("[" + "{},".repeat(many.size()) + LINK + "]").getBytes(UTF_8);
        Map.of(JSON, json, JOSE, cbor, CodecRegistry.require(Cid.DAG_CBOR), cbor)
                .forEach((codec, block) -> {
                    assertThat(codec.links(block)).containsExactly(cid(0));
                    assertThatThrownBy(() -> codec.decode(block)).hasMessageContaining("limit of 500000 values");
                });
        assertThat(DataModel.links(DagCbor.decode(cbor))).containsExactly(cid(0));
        assertThat(JSON.decode(JSON.encode(many.subList(1, many.size())))).isInstanceOf(List.class);
    }

    @Test
    void aCarHeaderHasTheSameLimit() throws IOException {
        byte[] header = DagCbor.encode(Collections.nCopies(ValueLimit.MAX_VALUES, Map.of()));
        ByteArrayOutputStream car = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(car);
        out.writeByteArrayNoTag(header);
        out.flush();
        assertThatThrownBy(() -> new CarReader(new ByteArrayInputStream(car.toByteArray())).roots())
                .hasMessageContaining("limit of 500000 values");
    }

    @Test
    void aJsonScanHasTheVerdictOfDecoding() {
        String bytes = "{\"/\":{\"bytes\":\"AAE\"}}";
        agreesWhenDamaged(
                JSON,
                ("{\"a\":[" + LINK + ",1.5," + bytes + "],\"b\":{\"/\":" + LINK
                                + "},\"c\":{\"/\":\"x\",\"d\":{\"/\":{\"bytes\":\"!\",\"e\":null}}}}")
                        .getBytes(UTF_8));
        for (int depth = DataModel.MAX_DEPTH - 2; depth <= DataModel.MAX_DEPTH + 3; depth++) {
            for (String inner : List.of(LINK, bytes, "[]", "[1]", "{\"/\":1}", "[[1]]," + LINK)) {
                agrees(JSON, ("[".repeat(depth) + inner + "]".repeat(depth)).getBytes(UTF_8));
            }
        }
    }

    @Test
    void aJoseScanHasTheVerdictOfDecoding() {
        List<Object> parties = List.of(
                Map.of("header", Map.of("a", cid(1), "b", List.of(cid(2))), "signature", new byte[2], "x", cid(3)),
                Map.of("header", cid(4), "encrypted_key", "AAE"));
        byte[] payload = HexFormat.of().parseHex("0155000100");
        agreesWhenDamaged(JOSE, DagCbor.encode(Map.of("payload", payload, "signatures", parties, "x", cid(5))));
        agreesWhenDamaged(JOSE, DagCbor.encode(Map.of("payload", payload, "link", cid(6))));
        agreesWhenDamaged(
                JOSE,
                DagCbor.encode(Map.of(
                        "ciphertext", payload, "recipients", parties, "unprotected", List.of(cid(5)), "iv", "AA")));
    }

    private static void agreesWhenDamaged(BlockCodec codec, byte[] block) {
        assertThat(codec.links(block)).isNotEmpty().isEqualTo(DataModel.links(codec.decode(block)));
        for (int i = 0; i < block.length; i++) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] damaged = block.clone();
                damaged[i] = (byte) (block[i] ^ (1 << bit));
                agrees(codec, damaged);
            }
            byte[] repeatedKey = block.clone();
            repeatedKey[i] = 'a';
            agrees(codec, repeatedKey);
        }
    }

    private static void agrees(BlockCodec codec, byte[] block) {
        assertThat(verdict(() -> codec.links(block)))
                .as(HexFormat.of().formatHex(block))
                .isEqualTo(verdict(() -> DataModel.links(codec.decode(block))));
    }

    private static Object verdict(Supplier<List<Cid>> links) {
        try {
            return links.get();
        } catch (IllegalArgumentException malformed) {
            return "malformed";
        }
    }
}
