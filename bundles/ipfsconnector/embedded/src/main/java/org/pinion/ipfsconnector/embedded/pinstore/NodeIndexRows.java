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
package org.pinion.ipfsconnector.embedded.pinstore;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.pinion.common.ByteArrays;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.ReadableRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;

/** Encodes the rows that are derived from the node's pins. Without the state row, the node deletes them all and builds them again. */
final class NodeIndexRows {
    static final SingleRow<byte[]> STATE = SingleRow.derived(
            Space.NODE,
            "m\0",
            ColumnCodec.BYTES.describedAs("u8 whether it is built, the last pin that the build has passed"),
            "the index of the node's pins is valid");

    static final Column<Integer, byte[]> TOTALS = Column.derived(
            Space.NODE,
            "mc",
            ColumnCodec.of("u8 part", part -> new byte[] {part.byteValue()}, in -> Byte.toUnsignedInt(in.get())),
            ColumnCodec.BYTES.describedAs("3 u64"),
            "a summand of the count and digest of the node's pins");

    static final Column<Cid, byte[]> HEADS = Column.derived(
            Space.NODE,
            "me",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("u64 list, u32 pages, the blocks behind its full pages"),
            "the list of a pin's blocks");

    static final Column<Cid, byte[]> SUBTREES = Column.derived(
            Space.NODE,
            "mt",
            ColumnCodec.CID.describedAs("CIDv1").map(Cid::toV1, v1 -> v1),
            ColumnCodec.BYTES.describedAs("u8 levels, u64 size, then as for me"),
            "the list of a shared subtree");

    static final Column<Map.Entry<Long, Integer>, byte[]> PAGES = Column.derived(
            Space.NODE,
            "mj",
            ColumnCodec.pair(ColumnCodec.LONG.describedAs("u64 list"), ColumnCodec.INT.describedAs("u32 page")),
            ColumnCodec.BYTES.describedAs("blocks"),
            "a full page of a list");

    static final Column<byte[], byte[]> MEMBERS = Column.derived(
            Space.NODE,
            "mi",
            ColumnCodec.BYTES.describedAs("multihash, varint codec, u64 list"),
            ColumnCodec.BYTES.describedAs("i32 depth or -2 for a subtree, CID"),
            "a block of a list, and its pin or subtree");

    static final Column<Long, byte[]> ORPHANS = Column.derived(
            Space.NODE,
            "mu",
            ColumnCodec.LONG.describedAs("u64 list"),
            ColumnCodec.BYTES.describedAs("empty, or 1 if a full disk has deleted its head first"),
            "a list without a pin: unfinished, or being deleted");

    static final Column<Cid, byte[]> UNLISTED = Column.derived(
            Space.NODE, "my", ColumnCodec.CID, ColumnCodec.EMPTY, "a pin whose blocks could not be listed yet");

    /** The value of an orphan's row if its pages do not name all its blocks. */
    static final byte[] HEAD_DELETED = {1};

    /** The depth that marks the owner of a list as a subtree instead of a pin. */
    static final int SUBTREE_DEPTH = -2;

    /** The head of a block list. Every list has a new id, so deleting one never touches a later pin of the same CID. */
    record ListHead(long id, int pages, List<ListedBlock> tail) {
        static ListHead read(ByteBuffer in) {
            return new ListHead(in.getLong(), in.getInt(), readBlocks(in));
        }

        byte[] encode() {
            byte[] blocks = encodePage(tail);
            return ByteBuffer.allocate(Long.BYTES + Integer.BYTES + blocks.length)
                    .putLong(id)
                    .putInt(pages)
                    .put(blocks)
                    .array();
        }
    }

    /**
     * The head of a subtree's list, which omits the root.
     *
     * @param levels the length of the longest path below the root
     * @param declaredBytes the cumulative size of a dag-pb root; otherwise 0
     */
    record SubtreeHead(int levels, long declaredBytes, ListHead list) {
        static SubtreeHead decode(byte[] value) {
            ByteBuffer in = ByteBuffer.wrap(value);
            return new SubtreeHead(in.get(), in.getLong(), ListHead.read(in));
        }

        byte[] encode() {
            byte[] rest = list.encode();
            return ByteBuffer.allocate(1 + Long.BYTES + rest.length)
                    .put((byte) levels)
                    .putLong(declaredBytes)
                    .put(rest)
                    .array();
        }
    }

    private NodeIndexRows() {}

    static byte[] pages(long id) {
        return ByteArrays.concat(PAGES.prefix(), ColumnCodec.LONG.encode(id));
    }

    /** The prefix of the rows of a block. A raw CID selects them under every codec. */
    static byte[] members(Cid block) {
        byte[] codec = block.codec() == Cid.RAW ? NodeRows.NOTHING : Varint.encode(block.codec());
        return MEMBERS.key(ByteArrays.concat(block.multihash().bytes(), codec));
    }

    static byte[] member(Cid block, long id) {
        ByteBuffer out = ByteBuffer.allocate(block.multihash().size() + Varint.size(block.codec()) + Long.BYTES);
        block.multihash().writeTo(out);
        Varint.write(block.codec(), out);
        return MEMBERS.key(out.putLong(id).array());
    }

    static Multihash hashOfMember(byte[] key) {
        return ColumnCodec.MULTIHASH.decode(MEMBERS.keyOf(key));
    }

    static long idOfMember(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    static byte[] encodeRoot(Root root) {
        return ByteBuffer.allocate(Integer.BYTES + root.cid().size())
                .putInt(root.depth())
                .put(root.cid().bytes())
                .array();
    }

    static Root decodeRoot(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        int depth = in.getInt();
        return new Root(Cid.read(in), depth);
    }

    static byte[] encodePage(Collection<ListedBlock> blocks) {
        ByteBuffer out = ByteBuffer.allocate(
                blocks.stream().mapToInt(ListedBlock::encodedBytes).sum());
        blocks.forEach(block -> block.writeTo(out));
        return out.array();
    }

    static List<ListedBlock> decodePage(byte[] value) {
        return readBlocks(ByteBuffer.wrap(value));
    }

    private static List<ListedBlock> readBlocks(ByteBuffer in) {
        List<ListedBlock> blocks = new ArrayList<>();
        while (in.hasRemaining()) {
            blocks.add(ListedBlock.read(in));
        }
        return blocks;
    }

    /** The readable rows with a prefix; {@code onSkip} runs for the others. */
    static Cursor<Row> scan(Datastore datastore, byte[] prefix, Runnable onSkip) {
        return new ReadableRows<>(datastore.scan(Space.NODE, prefix, KeySearch.endOf(prefix)), row -> row, onSkip);
    }
}
