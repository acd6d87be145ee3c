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

import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.Cid;

/**
 * The dag-pb codec in the data model: {@code {Links: [{Hash, Name?, Tsize?}], Data?}}. Unlike {@link PbLink}, this form
 * tells an absent name or size from an empty one, which the CID depends on.
 *
 * @spec https://ipld.io/specs/codecs/dag-pb/spec/ DAG-PB
 */
final class DagPbCodec implements BlockCodec {
    private static final int DATA = 1;
    private static final int LINK = 2;
    private static final int HASH = 1;
    private static final int NAME = 2;
    private static final int TSIZE = 3;

    @Override
    public long code() {
        return Cid.DAG_PB;
    }

    @Override
    public String name() {
        return "dag-pb";
    }

    @Override
    public List<Cid> links(byte[] block) {
        List<PbLink> links = DagPb.decode(block).links();
        List<Cid> targets = new ArrayList<>(links.size());
        for (PbLink link : links) {
            targets.add(link.cid());
        }
        return targets;
    }

    @Override
    public Object decode(byte[] block) {
        // DagPb validates the block; the second pass only has to see which fields are present.
        byte[] data = DagPb.decode(block).data();
        List<Map<String, Object>> links;
        try {
            links = ProtoMessage.of(block).messages(LINK, DagPbCodec::decodeLink);
        } catch (IOException e) {
            throw new IllegalArgumentException("bad dag-pb node: " + e.getMessage(), e);
        }
        Map<String, Object> node = new LinkedHashMap<>();
        node.put("Links", links);
        if (data != null) {
            node.put("Data", data);
        }
        return node;
    }

    private static Map<String, Object> decodeLink(ProtoMessage fields) throws IOException {
        Map<String, Object> link = new LinkedHashMap<>();
        link.put("Hash", Cid.ofBytes(fields.bytes(HASH)));
        if (fields.has(NAME)) {
            link.put("Name", LosslessUtf8.decode(fields.bytes(NAME)));
        }
        if (fields.hasNumber(TSIZE)) {
            long size = fields.number(TSIZE, 0);
            link.put("Tsize", size >= 0 ? (Object) size : new BigInteger(Long.toUnsignedString(size)));
        }
        return link;
    }

    /** Sorts the links by name, as Kubo does; links with equal names keep their order. */
    @Override
    public byte[] encode(@Nullable Object value) {
        Map<?, ?> node = DataModel.expect(Map.class, value, "a dag-pb node");
        DataModel.checkKeys(node, List.of("Links", "Data"), "a dag-pb node");
        List<Map<?, ?>> links = new ArrayList<>();
        for (Object link : DataModel.expect(List.class, node.get("Links"), "Links of a dag-pb node")) {
            links.add(DataModel.expect(Map.class, link, "a dag-pb link"));
        }
        links.sort(Comparator.comparing(DagPbCodec::nameOf, Arrays::compareUnsigned));
        return Proto.write(out -> {
            for (Map<?, ?> link : links) {
                out.writeByteArray(LINK, encodeLink(link));
            }
            if (node.containsKey("Data")) {
                out.writeByteArray(DATA, DataModel.expect(byte[].class, node.get("Data"), "Data of a dag-pb node"));
            }
        });
    }

    private static byte[] encodeLink(Map<?, ?> link) {
        DataModel.checkKeys(link, List.of("Hash", "Name", "Tsize"), "a dag-pb link");
        Cid target = DataModel.expect(Cid.class, link.get("Hash"), "Hash of a dag-pb link");
        return Proto.write(out -> {
            out.writeByteArray(HASH, target.bytes());
            if (link.containsKey("Name")) {
                out.writeByteArray(NAME, nameOf(link));
            }
            if (link.containsKey("Tsize")) {
                out.writeUInt64(TSIZE, unsigned(link.get("Tsize")));
            }
        });
    }

    private static byte[] nameOf(Map<?, ?> link) {
        return link.containsKey("Name")
                ? LosslessUtf8.encode(DataModel.expect(String.class, link.get("Name"), "Name of a dag-pb link"))
                : new byte[0];
    }

    private static long unsigned(@Nullable Object size) {
        if (size instanceof BigInteger big && big.signum() >= 0 && big.bitLength() <= Long.SIZE) {
            return big.longValue();
        }
        if ((size instanceof Long || size instanceof Integer) && ((Number) size).longValue() >= 0) {
            return ((Number) size).longValue();
        }
        throw new IllegalArgumentException("Tsize of a dag-pb link must be an integer from 0 to 2^64-1: " + size);
    }
}
