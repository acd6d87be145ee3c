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

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.DeltaBuilder;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.CrdtRows.ElementId;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/**
 * Builds the DAG with which the CRDT takes over from Raft: a node for each page of the pin set, and a tree of nodes that link to them. It
 * depends on nothing but the pages, so all members have the same head without exchanging a node. For one thread; blocks on the disk.
 */
public final class BaseDag {
    private static final int LINKS_PER_NODE = 256;
    private static final long PAGE_PRIORITY = 1;

    private final Datastore store;
    private final StoredSet set;

    /** The nodes of each page, by the CID that precedes it. */
    private final NavigableMap<byte[], List<Multihash>> pages = new TreeMap<>(Arrays::compareUnsigned);

    /** The datastore must have no DAG. */
    public BaseDag(Datastore store) {
        this.store = store;
        set = new StoredSet(store);
    }

    /** As {@link org.pinion.consensus.common.SwapTarget.Staging#replacePage}. */
    public void replacePage(byte[] after, byte @Nullable [] through, List<Row> pins) {
        Map<byte[], List<Multihash>> replaced =
                through == null ? pages.tailMap(after, true) : pages.subMap(after, through);
        if (!replaced.isEmpty()) {
            WriteBatch removal = new WriteBatch(Purpose.RECORDS);
            replaced.values().forEach(nodes -> nodes.forEach(node -> stageRemoval(removal, node)));
            store.write(removal, Datastore.Durability.LATER);
            replaced.clear();
        }
        DeltaBuilder draft = new DeltaBuilder();
        pins.forEach(pin -> draft.put(Delta.Element.put(SetKey.of(Cid.ofBytes(pin.key())), pin.value())));
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        List<Multihash> nodes = new ArrayList<>();
        for (Delta part : draft.deltas(PAGE_PRIORITY)) {
            DagNode node = DagNode.create(List.of(), new Delta(part.elements(), List.of(), PAGE_PRIORITY));
            set.stage(batch, node);
            nodes.add(node.hash());
        }
        if (!nodes.isEmpty()) {
            store.write(batch, Datastore.Durability.LATER);
            pages.put(after, List.copyOf(nodes));
        }
    }

    private void stageRemoval(WriteBatch batch, Multihash node) {
        byte[] bytes = Objects.requireNonNull(store.get(Space.DAG, node.bytes()), "a staged node is missing");
        for (Delta.Element element : DagNode.parse(node, bytes).delta().elements()) {
            SetKey key = SetKey.of(element.key());
            batch.delete(CrdtRows.ELEMENTS, new ElementId(key, node)).delete(CrdtRows.WINNERS, key);
        }
        batch.delete(Space.DAG, node.bytes());
    }

    /** Stages the linking nodes, the head and the layout version. */
    public void seal(WriteBatch batch) {
        List<Multihash> level = pages.values().stream().flatMap(List::stream).toList();
        long height = PAGE_PRIORITY;
        while (level.size() > 1) {
            height++;
            List<Multihash> above = new ArrayList<>();
            for (int from = 0; from < level.size(); from += LINKS_PER_NODE) {
                List<Cid> links = level.subList(from, Math.min(level.size(), from + LINKS_PER_NODE)).stream()
                        .sorted()
                        .map(DagNode::cidOf)
                        .toList();
                DagNode node = DagNode.create(links, new Delta(List.of(), List.of(), height));
                set.stage(batch, node);
                above.add(node.hash());
            }
            level = above;
        }
        if (!level.isEmpty()) {
            DagHeads.load(store).add(batch, level.get(0), height);
        }
        batch.put(CrdtRows.VERSION, CrdtRows.BASE_VERSION);
    }
}
