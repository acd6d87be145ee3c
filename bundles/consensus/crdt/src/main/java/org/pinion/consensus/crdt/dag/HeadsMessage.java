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
package org.pinion.consensus.crdt.dag;

import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The message in which a peer announces its heads on the topic.
 *
 * <pre>
 * message = 1 { 1 cid bytes }*
 * </pre>
 *
 * Very old peers send only the bytes of a single CID.
 *
 * @spec bundles/consensus/crdt/README.md "Node, delta, broadcast"
 */
public final class HeadsMessage {
    /**
     * The maximum number of heads in a sent message. Received messages are limited only by the size that gossip allows.
     */
    public static final int MAX_HEADS = 1024;

    private static final int HEAD = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private HeadsMessage() {}

    /** Encodes the first {@link #MAX_HEADS} of {@code heads}. */
    public static byte[] encode(Collection<Cid> heads) {
        return Proto.write(out -> {
            for (Cid head : heads.stream().limit(MAX_HEADS).toList()) {
                out.writeByteArray(1, Proto.write(fields -> fields.writeByteArray(1, head.bytes())));
            }
        });
    }

    /**
     * Decodes a message, skipping CIDs that are not CIDv1, dag-pb and SHA2-256.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static List<Cid> decode(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] != HEAD) {
            return canBeHead(Cid.ofBytes(bytes)) ? List.of(Cid.ofBytes(bytes)) : List.of();
        }
        try {
            return ProtoMessage.of(bytes).messages(1, head -> head.list(1, Cid::ofBytes)).stream()
                    .flatMap(List::stream)
                    .filter(HeadsMessage::canBeHead)
                    .toList();
        } catch (IOException e) {
            throw new IllegalArgumentException("bad heads message: " + e.getMessage(), e);
        }
    }

    /** Heads are stored as multihashes and their CIDs are rebuilt from those, so only one kind of CID is valid. */
    static boolean canBeHead(Cid cid) {
        return cid.version() == 1
                && cid.codec() == Cid.DAG_PB
                && cid.multihash().code() == Multihash.SHA2_256;
    }
}
