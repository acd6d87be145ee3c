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
package org.pinion.consensus.crdt.replica;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;

/**
 * Visits the stored nodes of the DAG from the heads down, each after its descendants. It notes for each node which removed peers it was
 * accepted from: those whose removal names it or a descendant. Confined to the replica's thread.
 */
final class HistoryWalk {
    private final Datastore store;
    private final Map<PeerId, Set<Multihash>> acceptedHeads;
    private final PriorityQueue<Visit> next =
            new PriorityQueue<>((a, b) -> Long.compareUnsigned(b.height(), a.height()));
    private final Map<Multihash, Visit> queued = new HashMap<>();

    /** A node, and the peers whose removal came after it. */
    record Visit(DagNode node, Set<PeerId> acceptedFrom) {
        long height() {
            return node.delta().priority();
        }
    }

    HistoryWalk(Replica replica, Map<PeerId, Set<Multihash>> acceptedHeads) {
        store = replica.store();
        this.acceptedHeads = acceptedHeads;
        replica.heads().cids().forEach(head -> enqueue(head.multihash(), null));
    }

    /** Whether all remaining nodes came before all removals. */
    boolean isBeforeRemovals() {
        return next.stream().allMatch(visit -> visit.acceptedFrom().size() == acceptedHeads.size());
    }

    /** Returns null at the end. */
    @Nullable
    Visit next() {
        Visit visit = next.poll();
        if (visit != null) {
            queued.remove(visit.node().hash());
            visit.node().parents().forEach(parent -> enqueue(parent.multihash(), visit));
        }
        return visit;
    }

    private void enqueue(Multihash block, @Nullable Visit child) {
        Visit visit = queued.containsKey(block) ? queued.get(block) : load(block);
        // A node that is not below its child may have been visited already.
        if (visit == null || (child != null && Long.compareUnsigned(visit.height(), child.height()) >= 0)) {
            return;
        }
        if (child != null) {
            visit.acceptedFrom().addAll(child.acceptedFrom());
        }
        if (queued.put(block, visit) == null) {
            next.add(visit);
        }
    }

    private @Nullable Visit load(Multihash block) {
        byte[] node = store.get(Space.DAG, block.bytes());
        if (node == null) {
            return null;
        }
        Set<PeerId> accepted = new HashSet<>(acceptedHeads.keySet());
        accepted.removeIf(peer -> !acceptedHeads.getOrDefault(peer, Set.of()).contains(block));
        return new Visit(DagNode.parse(block, node), accepted);
    }
}
