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
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.ReadableRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;

/**
 * Encodes the rows that are derived from the node's pins. An earlier release that lacks its own state row deletes them all at its start,
 * so none survives a release that would misread it or would not update it.
 *
 * <pre>
 * m                            = as m 0           the state row of 0.2.0, whose lists have no subtrees
 * m 0                          = built [CID]      the rows below are valid; 1 byte; the last pin that the build has passed
 * m c &lt;part&gt;                   = 3 x 8 bytes      a summand of the pins' totals
 * m e &lt;CID&gt;                    = id pages CIDs    a pin's block list: 8 bytes; 4 bytes; the blocks behind its full pages
 * m t &lt;CIDv1&gt;                  = levels size list the list of a subtree: 1 byte; 8 bytes; as in m e
 * m j &lt;id&gt; &lt;page&gt;              = CIDs             a full page of a list
 * m i &lt;multihash&gt; &lt;codec&gt; &lt;id&gt; = depth CID        a block of that list, and its pin or, with depth -2, its subtree
 * m u &lt;id&gt;                     =                  a list with pages but without a pin: unfinished, or being deleted
 * m u &lt;id&gt;                     = 1                the list of a subtree whose head a full disk has deleted before its other rows
 * m y &lt;CID&gt;                    =                  a pin whose blocks could not be listed yet
 * </pre>
 */
final class NodeIndexRows {
    static final byte[] FLAT_STATE = {NodeRows.INDEX};
    static final byte[] STATE = {NodeRows.INDEX, 0};
    static final byte[] SUBTREES = {NodeRows.INDEX, 't'};
    static final byte[] MEMBERS = {NodeRows.INDEX, 'i'};
    static final byte[] ORPHANS = {NodeRows.INDEX, 'u'};
    static final byte[] UNLISTED = {NodeRows.INDEX, 'y'};

    /** The value of an orphan's row if its pages do not name all its blocks. */
    static final byte[] HEAD_DELETED = {1};

    /** The depth that marks the owner of a list as a subtree instead of a pin. */
    static final int SUBTREE_DEPTH = -2;

    private static final int PREFIX_BYTES = 2;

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

    private static ByteBuffer key(char kind, int bytes) {
        return ByteBuffer.allocate(PREFIX_BYTES + bytes).put(NodeRows.INDEX).put((byte) kind);
    }

    static byte[] totals(int part) {
        return key('c', 1).put((byte) part).array();
    }

    static byte[] head(Cid root) {
        return key('e', root.size()).put(root.bytes()).array();
    }

    static byte[] subtree(Cid root) {
        byte[] v1 = root.toV1().bytes();
        return key('t', v1.length).put(v1).array();
    }

    static byte[] pages(long id) {
        return key('j', Long.BYTES).putLong(id).array();
    }

    static byte[] page(long id, int number) {
        return key('j', Long.BYTES + Integer.BYTES).putLong(id).putInt(number).array();
    }

    /** The prefix of the rows of a block. A raw CID selects them under every codec. */
    static byte[] members(Cid block) {
        byte[] codec = block.codec() == Cid.RAW ? NodeRows.NOTHING : Varint.encode(block.codec());
        return key('i', block.multihash().size() + codec.length)
                .put(block.multihash().bytes())
                .put(codec)
                .array();
    }

    static byte[] member(Cid block, long id) {
        ByteBuffer out = key('i', block.multihash().size() + Varint.size(block.codec()) + Long.BYTES);
        block.multihash().writeTo(out);
        Varint.write(block.codec(), out);
        return out.putLong(id).array();
    }

    static Multihash hashOfMember(byte[] key) {
        return Multihash.read(ByteBuffer.wrap(key).position(PREFIX_BYTES));
    }

    static long idOfMember(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    static byte[] orphan(long id) {
        return key('u', Long.BYTES).putLong(id).array();
    }

    static long idOfOrphan(byte[] key) {
        return ByteBuffer.wrap(key).getLong(PREFIX_BYTES);
    }

    static byte[] unlisted(Cid root) {
        return key('y', root.size()).put(root.bytes()).array();
    }

    /** The CID in a key from {@link #unlisted} or {@link #subtree}. */
    static Cid cidOf(byte[] key) {
        return Cid.ofBytes(Arrays.copyOfRange(key, PREFIX_BYTES, key.length));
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
        int length = prefix.length;
        while (prefix[length - 1] == -1) {
            length--;
        }
        byte[] end = Arrays.copyOf(prefix, length);
        end[length - 1]++;
        return new ReadableRows<>(datastore.scan(Space.NODE, prefix, end), row -> row, onSkip);
    }
}
