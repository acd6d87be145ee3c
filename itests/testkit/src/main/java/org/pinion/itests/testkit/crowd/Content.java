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
package org.pinion.itests.testkit.crowd;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/**
 * A DAG that a crowd peer can serve.
 *
 * @param root the CID to pin
 * @param blocks all blocks by their CIDs
 */
public record Content(Cid root, Map<Cid, byte[]> blocks) {
    /** A CBOR array of one link, up to the bytes of its CID. */
    private static final byte[] ONE_LINK = HexFormat.of().parseHex("81d82a582500");

    public Content {
        blocks = Map.copyOf(blocks);
    }

    /** One raw block that holds a text. */
    public static Content of(String text) {
        byte[] data = text.getBytes(StandardCharsets.UTF_8);
        Cid cid = Cid.v1(Cid.RAW, Multihash.sha256(data));
        return new Content(cid, Map.of(cid, data));
    }

    /** A chain of dag-cbor blocks above a text. Fetching it takes one round trip for each link. */
    public static Content chain(String text, int links) {
        Content end = of(text);
        Map<Cid, byte[]> blocks = new HashMap<>(end.blocks());
        Cid root = end.root();
        for (int i = 0; i < links; i++) {
            byte[] data = ByteBuffer.allocate(ONE_LINK.length + root.size())
                    .put(ONE_LINK)
                    .put(root.bytes())
                    .array();
            root = Cid.v1(Cid.DAG_CBOR, Multihash.sha256(data));
            blocks.put(root, data);
        }
        return new Content(root, blocks);
    }
}
