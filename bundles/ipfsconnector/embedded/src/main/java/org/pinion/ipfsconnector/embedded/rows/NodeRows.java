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
package org.pinion.ipfsconnector.embedded.rows;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.pinion.common.ByteArrays;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.toolkit.internal.CopyStore.Receipt;

/** The node's rows. The blocks themselves are in their own space, by multihash, and {@code NodeIndexRows} has the index of the pins. */
public final class NodeRows {
    /** The start of the keys of all rows that are deleted when the index of the pins is rebuilt. */
    public static final String INDEX = "m";

    private static final ColumnCodec<byte[]> DHT_KEY = ColumnCodec.BYTES.describedAs("the SHA-256 of the multihash");
    public static final Column<Multihash, byte[]> BLOCK = Column.source(
            Space.NODE,
            "b",
            ColumnCodec.MULTIHASH,
            ColumnCodec.BYTES.describedAs(
                    "varint of twice its size, plus 1 for a leaf; from 4 KiB on usually its CRC-32C"),
            "a stored block");

    public static final Column<Multihash, byte[]> UNSYNCED = Column.source(
            Space.NODE,
            "w",
            ColumnCodec.MULTIHASH,
            ColumnCodec.BYTES.describedAs("as for b"),
            "a stored block that is not synced yet");

    public static final Column<Cid, byte[]> PIN = Column.source(
            Space.NODE, "p", ColumnCodec.CID, ColumnCodec.BYTES.describedAs("i32 depth, name"), "the node's pins");

    public static final Column<Cid, byte[]> LOCAL_PIN = Column.source(
            Space.NODE,
            "l",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("i32 depth"),
            "the pins that applications have made through the Kubo RPC API");

    public static final Column<Map.Entry<Long, Cid>, byte[]> KEPT = Column.derived(
            Space.NODE,
            "k",
            ColumnCodec.pair(ColumnCodec.LONG.describedAs("u64 hold"), ColumnCodec.CID),
            ColumnCodec.EMPTY,
            "the blocks that a running operation holds");

    public static final Column<Multihash, Long> AWAITED = Column.source(
            Space.NODE,
            "a",
            ColumnCodec.MULTIHASH,
            ColumnCodec.LONG.describedAs("u64 add"),
            "a block is held until the pin of that add, or of a later one, arrives");

    public static final Column<Receipt, byte[]> RECEIPT = Column.source(
            Space.NODE,
            "e",
            ColumnCodec.pair(ColumnCodec.LONG.describedAs("u64 ID"), ColumnCodec.CID)
                    .map(
                            receipt -> Map.entry(receipt.id(), receipt.root()),
                            key -> new Receipt(key.getKey(), key.getValue())),
            ColumnCodec.BYTES.describedAs("u8 state, u64 add, u64 size, the CIDs below the root"),
            "the receipts of small writes, which keep their blocks");

    public static final Column<Multihash, byte[]> DAMAGED_BLOCK = Column.source(
            Space.NODE,
            "d",
            ColumnCodec.MULTIHASH,
            ColumnCodec.EMPTY,
            "a block that is corrupt, or whose bytes are missing");

    public static final Column<Cid, byte[]> DAMAGED_PIN =
            Column.source(Space.NODE, "x", ColumnCodec.CID, ColumnCodec.EMPTY, "a pin with such a block");

    public static final Column<byte[], byte[]> NEW_KEY = Column.derived(
            Space.NODE, "n", DHT_KEY, ColumnCodec.BYTES.describedAs("0, multihash"), "new keys to provide");

    public static final Column<byte[], byte[]> REPROVIDE = Column.derived(
            Space.NODE,
            "r",
            DHT_KEY,
            ColumnCodec.BYTES.describedAs("0, multihash"),
            "the keys to provide again in this round");

    public static final Column<byte[], byte[]> DHT_RECORD = Column.derived(
            Space.NODE,
            "h",
            ColumnCodec.BYTES.describedAs("as in RecordTable"),
            ColumnCodec.BYTES.describedAs("as in RecordTable"),
            "what the DHT server keeps for other peers");

    public static final SingleRow<byte[]> STAT = SingleRow.derived(
            Space.NODE, "s", ColumnCodec.BYTES.describedAs("u64 bytes, u64 blocks"), "the totals of all blocks");

    public static final SingleRow<byte[]> ROUND = SingleRow.derived(
            Space.NODE,
            "t",
            ColumnCodec.BYTES.describedAs("u64 second, u8 whether it is paced, strategy"),
            "when the round of providing began");

    public static final SingleRow<Long> ADD_BOUND =
            SingleRow.derived(Space.NODE, "ma", ColumnCodec.LONG, "no held block has a higher add");

    public static final SingleRow<byte[]> ADD_AGES = SingleRow.derived(
            Space.NODE,
            "mag",
            ColumnCodec.BYTES.describedAs("pairs of u64 add and u64 nanoseconds"),
            "the age in uptime of the holds up to each add");
    public static final byte[] NOTHING = {};

    /** Hashing a smaller block costs no more than reading its checksum would. */
    public static final int MIN_CHECKSUMMED_BYTES = 4096;

    private NodeRows() {}

    /** The row that queues a key in {@link #NEW_KEY} or {@link #REPROVIDE}. */
    public static Datastore.Row provideRow(Column<byte[], byte[]> queue, Multihash hash) {
        return new Datastore.Row(
                queue.key(Multihash.sha256(hash.bytes()).digest()), ByteArrays.concat(new byte[1], hash.bytes()));
    }

    public static byte[] hashToProvide(byte[] value) {
        return Arrays.copyOfRange(value, 1, value.length);
    }

    public static byte[] pinned(int depth, String name) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Integer.BYTES + text.length)
                .putInt(depth)
                .put(text)
                .array();
    }

    public static String name(byte[] value) {
        return new String(value, Integer.BYTES, value.length - Integer.BYTES, StandardCharsets.UTF_8);
    }

    public static int depth(byte[] value) {
        return ByteBuffer.wrap(value).getInt();
    }

    public static byte[] entry(Cid cid, byte[] data) {
        byte[] head = Varint.encode(data.length * 2L + (DagPbLeaf.is(cid, data) ? 1 : 0));
        if (data.length < MIN_CHECKSUMMED_BYTES) {
            return head;
        }
        return ByteBuffer.allocate(head.length + Integer.BYTES)
                .put(head)
                .putInt(checksum(data))
                .array();
    }

    public static Entry entry(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        long number = Varint.read(in);
        Integer checksum = in.remaining() >= Integer.BYTES ? in.getInt() : null;
        return new Entry((int) (number >> 1), (number & 1) == 1, checksum);
    }

    public static int checksum(byte[] data) {
        CRC32C crc = new CRC32C();
        crc.update(data);
        return (int) crc.getValue();
    }

    public static byte[] stat(long bytes, long blocks) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(bytes)
                .putLong(blocks)
                .array();
    }

    /**
     * The metadata of a stored block.
     *
     * @param bytes its size
     * @param leaf whether it is known to have no links when read as dag-pb
     * @param checksum its CRC-32C; null if it is small or its row has none
     */
    public record Entry(int bytes, boolean leaf, @Nullable Integer checksum) {
        /** Whether the block must be read to find its links. */
        public boolean mayLink(Cid cid) {
            return cid.codec() != Cid.RAW && !(leaf && cid.codec() == Cid.DAG_PB);
        }
    }
}
