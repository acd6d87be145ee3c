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
package org.pinion.consensus.crdt.compaction;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Delta.Element;
import org.pinion.consensus.crdt.dag.DeltaCodec;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.CrdtRows.ElementId;
import org.pinion.consensus.crdt.store.DagHeads;
import org.pinion.consensus.crdt.store.PrunedNodes;
import org.pinion.consensus.crdt.store.RemovedElements;
import org.pinion.consensus.crdt.store.SetView.Winner;
import org.pinion.consensus.crdt.store.StoredSet;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;

/**
 * Prunes the DAG so that the stored data is proportional to the pin set instead of its history. The newest nodes are
 * kept. An older node is reduced to 8 bytes of its hash, which record that it was merged, and to its live elements,
 * which are stored by key. Its dead elements and their tombstones are deleted.
 *
 * <p>No pin is lost or resurrected, regardless of which peers connect later. The set is a function of which nodes were
 * merged, which of their elements are live, and which tombstones refer to nodes that were not merged. Compaction
 * changes none of the three. An element could only reappear with its node, and a node is never merged twice.
 *
 * <p>Each step is one batch that changes only the representation, so compaction can be interrupted after any step.
 * Confined to the replica's thread.
 */
public final class DagCompaction {
    private static final long KEPT_BYTES = 4L << 20;
    private static final int NODES_AT_ONCE = 256;
    private static final long BYTES_AT_ONCE = 1L << 20;
    private static final int TOMBSTONES_AT_ONCE = 2048;
    private static final byte[] START = {};

    private final Datastore store;
    private final StoredSet set;
    private final PrunedNodes pruned;
    private final boolean dryRun;
    private final DagHeads heads;
    private final Set<Multihash> kept = new HashSet<>();
    /** Nodes above this height are kept, including those that arrive during the compaction. */
    private long highest;

    private byte @Nullable [] nextNode = START;
    private byte @Nullable [] nextTombstone = CrdtRows.TOMBSTONES.start();
    private byte @Nullable [] nextRemoval = CrdtRows.REMOVALS.start();
    private long nodes;
    private long tombstones;
    private long bytes;

    /**
     * Prepares a compaction of a replica; {@link #step} does the work.
     *
     * @param keep how many recent nodes are kept for peers that were briefly offline; heads are always kept
     * @param dryRun whether to count only
     */
    DagCompaction(Replica replica, int keep, boolean dryRun) {
        store = replica.store();
        set = replica.set();
        pruned = replica.pruned();
        heads = replica.heads();
        this.dryRun = dryRun;
        keepNewest(keep);
    }

    /** Also keeps the nodes above a height. Returns false if that leaves nothing to prune. */
    boolean keepAbove(long height) {
        highest = Math.min(highest, height);
        return highest > 0;
    }

    boolean prunes(DagNode node) {
        return !kept.contains(node.hash())
                && !heads.contains(node.hash())
                && Long.compareUnsigned(node.delta().priority(), highest) <= 0;
    }

    /** Excludes from the totals what was written only to tombstone superseded elements. */
    void discount(long writtenNodes, SupersededElements replaced) {
        nodes -= writtenNodes;
        tombstones -= replaced.found();
        bytes -= replaced.writtenBytes();
    }

    /** Returns the number of pruned nodes. */
    public long nodes() {
        return Math.max(0, nodes);
    }

    /** Returns the number of pruned tombstones. */
    public long tombstones() {
        return Math.max(0, tombstones);
    }

    /** Returns the bytes freed by pruning, net of the retained values and before the datastore's compression. */
    public long bytes() {
        return Math.max(0, bytes);
    }

    /** Selects the nodes to keep: all heads and the highest nodes below them. */
    private void keepNewest(int most) {
        PriorityQueue<DagNode> next = new PriorityQueue<>(
                (a, b) -> Long.compareUnsigned(b.delta().priority(), a.delta().priority()));
        for (Cid head : heads.cids()) {
            kept.add(head.multihash());
            offer(next, head.multihash());
        }
        long size = 0;
        for (DagNode node = next.poll(); node != null; node = next.poll()) {
            kept.add(node.hash());
            size += node.bytes().length;
            if (kept.size() >= most || size >= KEPT_BYTES) {
                highest = node.delta().priority();
                return;
            }
            for (Cid parent : node.parents()) {
                if (!kept.contains(parent.multihash())) {
                    offer(next, parent.multihash());
                }
            }
        }
    }

    private void offer(PriorityQueue<DagNode> next, Multihash block) {
        byte[] node = store.get(Space.DAG, block.bytes());
        if (node != null) {
            next.add(DagNode.parse(block, node));
        }
    }

    /** Performs the next step; returns false when the compaction is complete. */
    boolean step() {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        List<Multihash> gone = new ArrayList<>();
        if (nextNode != null) {
            nextNode = nodes(nextNode, batch, gone);
        } else if (nextTombstone != null) {
            nextTombstone = tombstones(nextTombstone, batch);
        } else if (nextRemoval != null && !dryRun) {
            nextRemoval = new RemovedElements(store).pack(nextRemoval, batch);
            store.write(batch, Durability.LATER);
            return true;
        } else {
            return false;
        }
        if (!dryRun && !batch.isEmpty()) {
            pruned.add(batch, gone);
            store.write(batch, Durability.LATER);
            gone.forEach(set::forget);
        }
        return true;
    }

    /** Prunes one page of nodes and returns the key to resume at, or null after the last page. */
    private byte @Nullable [] nodes(byte[] from, WriteBatch batch, List<Multihash> gone) {
        long size = 0;
        try (Cursor<Row> rows = store.scan(Space.DAG, from, null)) {
            for (int i = 0; i < NODES_AT_ONCE && size < BYTES_AT_ONCE; i++) {
                Row row = rows.next();
                if (row == null) {
                    return null;
                }
                from = KeySearch.successor(row.key());
                Multihash block = Multihash.ofBytes(row.key());
                DagNode node = DagNode.parse(block, row.value());
                size += row.value().length;
                if (prunes(node)) {
                    prune(batch, node);
                    gone.add(block);
                }
            }
        }
        return from;
    }

    private void prune(WriteBatch batch, DagNode node) {
        Multihash block = node.hash();
        Map<SetKey, List<Element>> keys = new LinkedHashMap<>();
        for (Element element : node.delta().elements()) {
            keys.computeIfAbsent(SetKey.of(element.key()), key -> new ArrayList<>())
                    .add(element);
        }
        keys.forEach((key, elements) -> {
            if (CrdtRows.ELEMENTS.contains(store, new ElementId(key, block)) && !set.isRetained(key, block)) {
                retainElement(batch, key, node, elements);
            }
        });
        batch.delete(Space.DAG, block.bytes());
        nodes++;
        bytes += node.bytes().length;
    }

    private void retainElement(WriteBatch batch, SetKey key, DagNode node, List<Element> elements) {
        Winner winner = set.winner(key);
        boolean isValue = winner != null && winner.block().equals(node.hash());
        if (!dryRun) {
            set.retain(
                    batch,
                    key,
                    node.hash(),
                    new Delta(elements, List.of(), node.delta().priority()));
        }
        if (isValue || !dryRun) {
            // A dry run counts only winners: a real run tombstones the superseded elements first.
            bytes -= elements.stream().mapToInt(DeltaCodec::sizeIn).sum();
        }
        if (winner != null && isValue) {
            int index = elements.size() == 1
                    ? 0
                    : (int) node.delta().elements().subList(0, winner.index()).stream()
                            .filter(other -> key.isText(other.key()))
                            .count();
            batch.put(CrdtRows.WINNERS, key, new Winner(node.hash(), winner.priority(), index));
        }
    }

    /** Deletes one page of tombstones whose nodes were pruned, because their elements can no longer reappear. */
    private byte @Nullable [] tombstones(byte[] from, WriteBatch batch) {
        try (Cursor<Row> rows = store.scan(Space.ELEMENTS, from, CrdtRows.TOMBSTONES.end())) {
            for (int i = 0; i < TOMBSTONES_AT_ONCE; i++) {
                Row row = rows.next();
                if (row == null) {
                    return null;
                }
                from = KeySearch.successor(row.key());
                Multihash block = ElementId.of(row.key()).block();
                boolean here = store.contains(Space.DAG, block.bytes());
                if (dryRun ? here && !kept.contains(block) : !here && pruned.contains(block)) {
                    batch.delete(Space.ELEMENTS, row.key());
                    tombstones++;
                    bytes += row.key().length;
                }
            }
        }
        return from;
    }
}
