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
 * Encodes the rows that are derived from the node's pins. Earlier releases delete every row with their prefix at each start, so none
 * survives a release that would not update it.
 *
 * <pre>
 * m                            = built [CID]      the rows below are valid; 1 byte; the last pin that the build has passed
 * m c &lt;part&gt;                   = 3 x 8 bytes      a summand of the pins' totals
 * m e &lt;CID&gt;                    = id pages CIDs    a pin's block list: 8 bytes; 4 bytes; the blocks behind its full pages
 * m j &lt;id&gt; &lt;page&gt;              = CIDs             a full page of a list
 * m i &lt;multihash&gt; &lt;codec&gt; &lt;id&gt; = depth CID        a block of that list, and its pin
 * m u &lt;id&gt;                     =                  a list with pages but without a pin: unfinished, or being deleted
 * m y &lt;CID&gt;                    =                  a pin whose blocks could not be listed yet
 * </pre>
 */
final class NodeIndexRows {
    static final byte[] STATE = {NodeRows.INDEX};
    static final byte[] ORPHANS = {NodeRows.INDEX, 'u'};
    static final byte[] UNLISTED = {NodeRows.INDEX, 'y'};

    private static final int PREFIX_BYTES = 2;

    /** The head of a pin's block list. Every list has a new id, so deleting one never touches a later pin of the same CID. */
    record ListHead(long id, int pages, List<Cid> tail) {
        static ListHead decode(byte[] value) {
            ByteBuffer in = ByteBuffer.wrap(value);
            return new ListHead(in.getLong(), in.getInt(), readCids(in));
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

    static byte[] orphan(long id) {
        return key('u', Long.BYTES).putLong(id).array();
    }

    static long idOfOrphan(byte[] key) {
        return ByteBuffer.wrap(key).getLong(PREFIX_BYTES);
    }

    static byte[] unlisted(Cid root) {
        return key('y', root.size()).put(root.bytes()).array();
    }

    static Cid cidOfUnlisted(byte[] key) {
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

    static byte[] encodePage(Collection<Cid> blocks) {
        ByteBuffer out = ByteBuffer.allocate(blocks.stream().mapToInt(Cid::size).sum());
        blocks.forEach(block -> block.writeTo(out));
        return out.array();
    }

    static List<Cid> decodePage(byte[] value) {
        return readCids(ByteBuffer.wrap(value));
    }

    private static List<Cid> readCids(ByteBuffer in) {
        List<Cid> cids = new ArrayList<>();
        while (in.hasRemaining()) {
            cids.add(Cid.read(in));
        }
        return cids;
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
