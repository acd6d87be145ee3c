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
package org.pinion.consensus.crdt.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pinion.common.ByteArrays;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.SetView.StoredElement;
import org.pinion.consensus.crdt.store.SetView.Winner;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;

/**
 * The layout of the CRDT in the datastore. {@code DAG} has the nodes by multihash, each only once it is merged. A <em>set key</em> is stored as {@link
 * SetKey#packed}.
 *
 * <p>A stored node needs no "merged" marker, because it is written in the batch that merges it. The wanted nodes replace the reference's dirty bit: if
 * there are none, the DAG below the heads is complete.
 */
public final class CrdtRows {
    public static final byte[] NOTHING = {};
    /** Sorts after every key of {@code ELEMENTS} and {@code DAG}, which start with a letter or a multihash code. */
    public static final byte[] END = {(byte) 0xff};
    /** A peer ID as text. */
    public static final ColumnCodec<PeerId> PEER_ID =
            ColumnCodec.TEXT.describedAs("peer ID as text").map(PeerId::toString, PeerId::parse);

    static final ColumnCodec<SetKey> SET_KEY = ColumnCodec.of("set key", SetKey::packed, CrdtRows::readKey);
    static final ColumnCodec<SetKey> KEY_TEXT =
            ColumnCodec.TEXT.describedAs("the text of the set key").map(SetKey::text, SetKey::of);
    private static final ColumnCodec<ElementId> ELEMENT_ID = ColumnCodec.of(
            "set key, multihash of the node",
            id -> ByteArrays.concat(id.key.packed(), id.block.bytes()),
            in -> new ElementId(readKey(in), Multihash.read(in)));

    public static final Column<ElementId, byte[]> ELEMENTS = Column.source(
            Space.ELEMENTS,
            "s",
            ELEMENT_ID,
            ColumnCodec.BYTES.describedAs("varint priority, lineage"),
            "the live elements of the set");

    public static final Column<ElementId, byte[]> TOMBSTONES =
            Column.source(Space.ELEMENTS, "t", ELEMENT_ID, ColumnCodec.EMPTY, "removed elements");

    public static final Column<SetKey, Winner> WINNERS = Column.derived(
            Space.ELEMENTS,
            "k",
            SET_KEY,
            ColumnCodec.of("varint priority, varint index, multihash", CrdtRows::encode, CrdtRows::readWinner),
            "a key's winning element");

    public static final Column<ElementId, byte[]> RETAINED = Column.source(
            Space.ELEMENTS,
            "v",
            ELEMENT_ID,
            ColumnCodec.BYTES.describedAs("a delta of one key, to which indexes refer"),
            "the live elements of pruned nodes");

    public static final Column<byte[], byte[]> PRUNED = Column.source(
            Space.ELEMENTS,
            "f",
            ColumnCodec.BYTES.describedAs("2 bytes of a hash, or 1 for a shared row"),
            ColumnCodec.BYTES.describedAs("the next 6 bytes of each hash, sorted, or the next 7"),
            "pruned nodes");

    public static final Column<byte[], byte[]> PRUNED_REMOTELY = Column.derived(
            Space.ELEMENTS,
            "g",
            ColumnCodec.BYTES.describedAs("as for f"),
            ColumnCodec.BYTES.describedAs("as for f"),
            "another peer's pruned nodes, while its snapshot is merged");

    public static final Column<Multihash, Long> HEADS = Column.source(
            Space.META,
            "consensus/crdt/h/",
            ColumnCodec.MULTIHASH,
            ColumnCodec.of("varint height", Varint::encode, Varint::read),
            "the heads of the DAG");

    public static final Column<Multihash, byte[]> WANTED = Column.derived(
            Space.META,
            "consensus/crdt/w/",
            ColumnCodec.MULTIHASH,
            ColumnCodec.EMPTY,
            "nodes that are linked to, but not stored yet");

    static final Column<Long, byte[]> OPERATIONS = Column.source(
            Space.META,
            "consensus/crdt/o/",
            ColumnCodec.LONG.describedAs("u64 sequence number"),
            ColumnCodec.BYTES.describedAs("a delta of one key"),
            "operations that are acknowledged, but not in a node yet");

    public static final Column<SetKey, byte[]> REMOVALS = Column.source(
            Space.META,
            "consensus/crdt/r/",
            SET_KEY,
            ColumnCodec.BYTES.describedAs("u64 fingerprint of each"),
            "elements that this peer has removed");

    static final Column<byte[], byte[]> PACKED_REMOVALS = Column.source(
            Space.META,
            "consensus/crdt/p/",
            ColumnCodec.BYTES.describedAs("2 bytes of a hash, or 1 for a shared row"),
            ColumnCodec.BYTES.describedAs("8 bytes for each element, or 9"),
            "the same after a compaction");

    public static final Column<SetKey, SetKey> AMENDED = Column.source(
            Space.META, "consensus/crdt/a/", SET_KEY, KEY_TEXT, "a key's amendments may have outlived an unpin");

    public static final SingleRow<byte[]> ADOPTED = SingleRow.source(
            Space.META,
            "consensus/crdt/adopted",
            ColumnCodec.BYTES.describedAs("CID, or empty"),
            "imported pins up to this one are in the DAG, and others are not yet");

    public static final SingleRow<byte[]> DIRTY = SingleRow.source(
            Space.META,
            "consensus/crdt/dirty",
            ColumnCodec.BYTES.describedAs("multihash, or empty"),
            "nodes after this one may link to missing ones");

    public static final SingleRow<byte[]> ACKNOWLEDGED_REMOVALS = SingleRow.source(
            Space.META,
            "consensus/crdt/digest",
            ColumnCodec.BYTES.describedAs("text"),
            "the removals of peers that are carried out");

    public static final SingleRow<byte[]> LAST_RESTORATION = SingleRow.source(
            Space.META,
            "consensus/crdt/restored",
            ColumnCodec.BYTES.describedAs("CID"),
            "the last node that undid a removed peer's changes");

    public static final SingleRow<byte[]> VERSION = SingleRow.source(
            Space.META,
            "consensus/crdt/version",
            ColumnCodec.BYTES.describedAs("u8"),
            "the layout: 1 without pruned nodes, 3 with them, 0 during a repair");

    public static final byte[] BASE_VERSION = {1};
    /** The version after the first compaction. */
    public static final byte[] COMPACTED_VERSION = {3};

    /** The layout version while a repair rebuilds the elements. A peer that finds it refuses to start. */
    public static final byte[] REPAIRING_VERSION = {0};

    private CrdtRows() {}

    /** Returns true if a layout version is one with pruned nodes. */
    public static boolean isCompacted(byte @Nullable [] version) {
        return Arrays.equals(version, COMPACTED_VERSION);
    }

    /** The key and node that identify an element, a tombstone or a retained value. */
    public record ElementId(SetKey key, Multihash block) {
        /** Reads the stored key of any of the three. */
        public static ElementId of(byte[] row) {
            return ELEMENTS.keyOf(row);
        }
    }

    private static SetKey readKey(ByteBuffer in) {
        int form = in.get();
        byte[] body = new byte[(int) Varint.read(in)];
        in.get(body);
        return form == 1 ? SetKey.of(Cid.ofBytes(body)) : SetKey.of(new String(body, StandardCharsets.UTF_8));
    }

    public static byte[] encode(StoredElement element) {
        return ByteArrays.concat(
                Varint.encode(element.priority()), element.lineage().encode());
    }

    private static byte[] encode(Winner winner) {
        byte[] block = winner.block().bytes();
        ByteBuffer row =
                ByteBuffer.allocate(Varint.size(winner.priority()) + Varint.size(winner.index()) + block.length);
        Varint.write(winner.priority(), row);
        Varint.write(winner.index(), row);
        return row.put(block).array();
    }

    private static Winner readWinner(ByteBuffer in) {
        long priority = Varint.read(in);
        int index = (int) Varint.read(in);
        return new Winner(Multihash.read(in), priority, index);
    }
}
