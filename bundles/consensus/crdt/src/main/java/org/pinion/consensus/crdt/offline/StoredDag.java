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
package org.pinion.consensus.crdt.offline;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.DagHeads;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.consensus.internal.OfflineDag;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/** Inspects and marks the DAG in the datastore of a stopped peer. */
public final class StoredDag implements OfflineDag {
    /** For {@code ServiceLoader}. */
    public StoredDag() {}

    @Override
    public Summary summary(Datastore store) {
        DagHeads heads = DagHeads.load(store);
        return new Summary(heads.cids(), heads.maxHeight(), isDirty(store));
    }

    private static boolean isDirty(Datastore store) {
        return CrdtRows.DIRTY.exists(store) || !CrdtRows.WANTED.isEmpty(store);
    }

    @Override
    public void mark(Datastore store, boolean dirty) {
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        if (dirty) {
            batch.mark(CrdtRows.DIRTY);
        } else {
            batch.delete(CrdtRows.DIRTY);
            batch.deleteAll(CrdtRows.WANTED);
        }
        store.write(batch, Durability.SYNC);
    }

    /** Draws depth first like the reference. Each node appears once, and missing nodes appear only as link targets. */
    @Override
    public void draw(Datastore store, Appendable out) throws IOException {
        List<Cid> heads = DagHeads.load(store).cids();
        out.append("digraph CRDTDAG {\nsubgraph heads {\n");
        for (Cid head : heads) {
            out.append(head.toString()).append('\n');
        }
        out.append("}\n");
        Deque<Cid> next = new ArrayDeque<>(heads);
        Set<Multihash> drawn = new HashSet<>();
        for (Cid cid = next.poll(); cid != null; cid = next.poll()) {
            byte[] bytes = drawn.add(cid.multihash())
                    ? store.get(Space.DAG, cid.multihash().bytes())
                    : null;
            if (bytes != null) {
                DagNode node = DagNode.parse(cid.multihash(), bytes);
                draw(node, out);
                List<Cid> below = new ArrayList<>(node.parents());
                for (int i = below.size() - 1; i >= 0; i--) {
                    next.push(below.get(i));
                }
            }
        }
        out.append("}\n");
    }

    private static void draw(DagNode node, Appendable out) throws IOException {
        String cid = node.cid().toString();
        Delta delta = node.delta();
        out.append(cid).append(" [label=\"").append(Long.toUnsignedString(delta.priority()));
        out.append(" | ").append(cid.substring(cid.length() - 4));
        out.append(": +").append(Integer.toString(delta.elements().size()));
        out.append(" -").append(Integer.toString(delta.tombstones().size())).append("\"]\n");
        out.append(cid).append(" -> {");
        for (Cid parent : node.parents()) {
            out.append(parent.toString()).append(' ');
        }
        out.append("}\nsubgraph sg_").append(cid).append(" {\n");
        for (Cid parent : node.parents()) {
            out.append(parent.toString()).append('\n');
        }
        out.append("}\n");
    }
}
