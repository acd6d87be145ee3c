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
package org.pinion.libp2p.bitswap;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.libp2p.api.ProtocolException;
import org.pinion.libp2p.bitswap.BitswapMessage.Block;
import org.pinion.libp2p.bitswap.BitswapMessage.Presence;
import org.pinion.libp2p.bitswap.BitswapMessage.Want;

/**
 * Messages of bitswap. Unknown fields are skipped. The caller bounds the size of a message; here the number of elements
 * and the size of a block are bounded.
 */
final class BitswapCodec {
    /** Elements of all lists of a message together. */
    static final int MAX_ELEMENTS = 65_536;
    /** Longer CIDs are not looked for: the reference ignores them too. */
    static final int MAX_CID_BYTES = 168;

    private static final int BYTES = 2;

    private BitswapCodec() {}

    // ---- writing ----

    /** A message in the form of a version, with its length before it. Older versions have no presences. */
    static ByteBuffer frame(BitswapMessage message, Dialect dialect) {
        byte[] wants = wantList(message);
        List<byte[]> presences = dialect.presences()
                ? message.presences().stream().map(BitswapCodec::presence).toList()
                : List.of();
        int size = fieldSize(wants.length);
        for (Block block : message.blocks()) {
            size += fieldSize(dialect.prefixes() ? blockSize(block) : block.data().length);
        }
        for (byte[] presence : presences) {
            size += fieldSize(presence.length);
        }
        ByteBuffer frame = ByteBuffer.allocate(Varint.size(size) + size);
        Varint.write(size, frame);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(frame.array(), frame.position(), size);
            out.writeByteArray(1, wants);
            for (Block block : message.blocks()) {
                writeBlock(out, block, dialect);
            }
            for (byte[] presence : presences) {
                out.writeByteArray(4, presence);
            }
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return frame.rewind();
    }

    private static void writeBlock(CodedOutputStream out, Block block, Dialect dialect) throws IOException {
        if (dialect.prefixes()) {
            out.writeTag(3, BYTES);
            out.writeUInt32NoTag(blockSize(block));
            out.writeByteArray(1, block.prefix().bytes());
            out.writeByteArray(2, block.data());
        } else {
            out.writeByteArray(2, block.data());
        }
    }

    /** Bytes that a block takes in a message. */
    static int blockSize(Block block) {
        return fieldSize(block.prefix().bytes().length) + fieldSize(block.data().length);
    }

    private static int fieldSize(int bytes) {
        return 1 + Varint.size(bytes) + bytes;
    }

    private static byte[] wantList(BitswapMessage message) {
        return Proto.write(out -> {
            for (Want want : message.wants()) {
                out.writeByteArray(1, want(want));
            }
            if (message.full()) {
                out.writeBool(2, true);
            }
        });
    }

    private static byte[] want(Want want) {
        return Proto.write(out -> {
            out.writeByteArray(1, want.cid().bytes());
            if (want.priority() != 0) {
                out.writeInt32(2, want.priority());
            }
            if (want.cancel()) {
                out.writeBool(3, true);
            }
            if (want.haveOnly()) {
                out.writeEnum(4, 1);
            }
            if (want.sendDontHave()) {
                out.writeBool(5, true);
            }
        });
    }

    private static byte[] presence(Presence presence) {
        return Proto.write(out -> {
            out.writeByteArray(1, presence.cid().bytes());
            if (!presence.have()) {
                out.writeEnum(2, 1);
            }
        });
    }

    // ---- reading ----

    /**
     * Reads a message.
     *
     * @param maxBlockBytes largest block that is taken
     * @throws ProtocolException if it is malformed or over a limit; the stream must be reset
     */
    static BitswapMessage decode(byte[] message, int maxBlockBytes) {
        try {
            ProtoMessage fields = ProtoMessage.bounded(message, MAX_ELEMENTS);
            List<Want> wants = new ArrayList<>();
            List<Boolean> full = fields.messages(1, list -> {
                wants.addAll(list.messages(1, BitswapCodec::readWant));
                return list.flag(2);
            });
            List<Block> blocks = fields.list(2, data -> block(CidPrefix.V0, data, maxBlockBytes));
            blocks.addAll(fields.messages(3, block -> block(readPrefix(block), block.bytes(2), maxBlockBytes)));
            return new BitswapMessage(
                    wants, full.contains(true), blocks, fields.messages(4, BitswapCodec::readPresence));
        } catch (IOException | IllegalArgumentException e) {
            throw ProtocolException.resetStream(
                    "malformed bitswap message of " + message.length + " bytes: " + e.getMessage());
        }
    }

    private static @Nullable Want readWant(ProtoMessage fields) throws IOException {
        Cid cid = cid(fields.bytes(1));
        boolean haveOnly = fields.number(4, 0) == 1;
        return cid == null ? null : new Want(cid, (int) fields.number(2, 0), fields.flag(3), haveOnly, fields.flag(5));
    }

    private static CidPrefix readPrefix(ProtoMessage block) throws IOException {
        if (!block.has(1)) {
            throw new IllegalArgumentException("a block has no prefix");
        }
        return CidPrefix.parse(block.bytes(1));
    }

    private static Block block(CidPrefix prefix, byte[] data, int maxBlockBytes) {
        if (data.length > maxBlockBytes) {
            throw new IllegalArgumentException("block of " + data.length + " bytes, limit " + maxBlockBytes);
        }
        return new Block(prefix, data);
    }

    private static @Nullable Presence readPresence(ProtoMessage fields) throws IOException {
        Cid cid = cid(fields.bytes(1));
        return cid == null ? null : new Presence(cid, fields.number(2, 0) == 0);
    }

    /** A CID, or null for one that nobody needs to ask for. */
    private static @Nullable Cid cid(byte[] bytes) {
        Cid cid = Cid.ofBytes(bytes);
        boolean ignored = bytes.length > MAX_CID_BYTES || cid.multihash().code() == Multihash.IDENTITY;
        return ignored ? null : cid;
    }
}
