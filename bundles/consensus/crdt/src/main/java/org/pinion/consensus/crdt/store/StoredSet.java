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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Delta.Element;
import org.pinion.consensus.crdt.dag.DeltaCodec;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.CrdtRows.ElementId;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/** The set as stored in the datastore, in the layout of {@link CrdtRows}. Only {@link #winner}, {@link #elements} and {@link #liveElements} are thread-safe. */
public final class StoredSet implements SetView {
    private static final int CACHED_DELTAS = 4;

    private final Datastore store;
    private final Map<Multihash, Delta> deltas = new BoundedMap<>(CACHED_DELTAS, true);

    private final PrunedNodes pruned;
    private boolean anyTombstones;
    private boolean anyRetained;

    public StoredSet(Datastore store) {
        this(store, new PrunedNodes(store, CrdtRows.PRUNED));
    }

    /**
     * Opens the set in a datastore.
     *
     * @param compacted the pruned nodes
     */
    public StoredSet(Datastore store, PrunedNodes compacted) {
        this.store = store;
        this.pruned = compacted;
        anyTombstones = !CrdtRows.TOMBSTONES.isEmpty(store);
        anyRetained = !CrdtRows.RETAINED.isEmpty(store);
    }

    @Override
    public @Nullable Winner winner(SetKey key) {
        return CrdtRows.WINNERS.get(store, key);
    }

    @Override
    public List<StoredElement> elements(SetKey key) {

        List<StoredElement> elements = new ArrayList<>();
        CrdtRows.ELEMENTS
                .within(key.packed(), ColumnCodec.MULTIHASH)
                .scan(store)
                .forEach(row -> {
                    ByteBuffer value = ByteBuffer.wrap(row.value());
                    elements.add(new StoredElement(row.key(), Varint.read(value), Lineage.decode(value)));
                });
        return elements;
    }

    @Override
    public boolean isTombstoned(SetKey key, Multihash block) {
        return anyTombstones && CrdtRows.TOMBSTONES.contains(store, new ElementId(key, block));
    }

    @Override
    public Delta delta(SetKey key, Multihash block) {
        byte[] kept = anyRetained ? CrdtRows.RETAINED.get(store, new ElementId(key, block)) : null;
        return kept == null ? delta(block) : DeltaCodec.decode(kept);
    }

    private Delta delta(Multihash block) {
        Delta delta = deltas.get(block);
        if (delta == null) {
            byte[] bytes = store.get(Space.DAG, block.bytes());
            if (bytes == null) {
                throw new ClusterException(
                        ErrorCode.STORAGE,
                        "node " + DagNode.cidOf(block) + " of the CRDT is not in the datastore, though it was merged");
            }
            delta = DagNode.parse(block, bytes).delta();
            deltas.put(block, delta);
        }
        return delta;
    }

    /** Returns the value of a key's winning element. */
    public byte[] value(SetKey key, Winner winner) {
        return delta(key, winner.block()).elements().get(winner.index()).value();
    }

    /** Returns true if a node's elements for a key are retained separately from the node. */
    public boolean isRetained(SetKey key, Multihash block) {
        return anyRetained && CrdtRows.RETAINED.contains(store, new ElementId(key, block));
    }

    /** Returns a delta with only a node's elements for a key, or null if they have been removed meanwhile. */
    public @Nullable Delta liveElements(SetKey key, Multihash block) {
        byte[] kept = CrdtRows.RETAINED.get(store, new ElementId(key, block));
        byte[] node = kept == null ? store.get(Space.DAG, block.bytes()) : null;
        if (node != null) {
            Delta delta = DagNode.parse(block, node).delta();
            List<Element> elements = delta.elements().stream()
                    .filter(element -> key.isText(element.key()))
                    .toList();
            return new Delta(elements, List.of(), delta.priority());
        }
        // The node may have been pruned between the two reads.
        byte[] now = kept == null ? CrdtRows.RETAINED.get(store, new ElementId(key, block)) : kept;
        return now == null ? null : DeltaCodec.decode(now);
    }

    /** Stages a copy of a node's elements for a key, so that the node can be pruned. {@code delta} holds only those. */
    public void retain(WriteBatch batch, SetKey key, Multihash block, Delta delta) {
        batch.put(CrdtRows.RETAINED, new ElementId(key, block), DeltaCodec.encode(delta));
        anyRetained = true;
    }

    /** Evicts a pruned node from the cache. */
    public void forget(Multihash block) {
        deltas.remove(block);
    }

    /**
     * Stages the removal of an element. A tombstone is stored as long as the element could reappear, that is, while its
     * node is either not merged yet or still stored.
     */
    public void removeElement(WriteBatch batch, SetKey key, Multihash block) {
        if (!pruned.contains(block) || store.contains(Space.DAG, block.bytes())) {
            batch.mark(CrdtRows.TOMBSTONES, new ElementId(key, block));
            anyTombstones = true;
        }
        batch.delete(CrdtRows.ELEMENTS, new ElementId(key, block));
        if (anyRetained) {
            batch.delete(CrdtRows.RETAINED, new ElementId(key, block));
        }
    }

    /** Stages the new winning elements of some keys. */
    public static void stage(WriteBatch batch, Map<SetKey, Optional<Winner>> winners) {
        winners.forEach((key, winner) -> winner.ifPresentOrElse(
                some -> batch.put(CrdtRows.WINNERS, key, some), () -> batch.delete(CrdtRows.WINNERS, key)));
    }

    /** Returns tombstones for all live elements of a key, oldest first. */
    public List<Element> tombstones(SetKey key) {
        return elements(key).stream()
                .sorted(Comparator.comparing(StoredElement::priority, Long::compareUnsigned)
                        .thenComparing(StoredElement::block))
                .map(element -> Element.tombstone(key, element.block()))
                .toList();
    }

    /** Stages a node together with its changes to the set. */
    public DeltaMerge.Outcome stage(WriteBatch batch, DagNode node) {
        batch.put(Space.DAG, node.hash().bytes(), node.bytes());
        deltas.put(node.hash(), node.delta());
        return merge(batch, node.delta(), node.hash());
    }

    /** Stages a delta's changes to the set. */
    public DeltaMerge.Outcome merge(WriteBatch batch, Delta delta, Multihash block) {
        DeltaMerge.Outcome outcome = DeltaMerge.merge(delta, block, this);
        outcome.tombstones().forEach((key, blocks) -> blocks.forEach(ended -> removeElement(batch, key, ended)));
        outcome.elements()
                .forEach((key, element) ->
                        batch.put(CrdtRows.ELEMENTS, new ElementId(key, block), CrdtRows.encode(element)));
        stage(batch, outcome.winners());
        return outcome;
    }
}
