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
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;

/**
 * Visits the stored nodes of the DAG from the heads down, each after all its descendants. Confined to the replica's thread.
 *
 * @param <S> the mutable state that each node inherits from its descendants
 */
final class HistoryWalk<S> {
    private final Datastore store;
    private final Rules<S> rules;
    private final PriorityQueue<Visit<S>> next =
            new PriorityQueue<>((a, b) -> Long.compareUnsigned(b.height(), a.height()));
    private final Map<Multihash, Visit<S>> queued = new HashMap<>();
    private long bytesRead;

    /** How the state of a node comes about. */
    interface Rules<S> {
        S initialState(Multihash node);

        void inherit(S parent, S child);

        /** Called for a link that is not followed, because its node is pruned, missing or not below its child. */
        default void linkSkipped() {}
    }

    /** A node with its state. */
    record Visit<S>(DagNode node, S state) {
        long height() {
            return node.delta().priority();
        }
    }

    HistoryWalk(Datastore store, List<Cid> heads, Rules<S> rules) {
        this.store = store;
        this.rules = rules;
        heads.forEach(head -> enqueue(head.multihash(), null));
    }

    /** Returns the next node, or null at the end. */
    @Nullable
    Visit<S> next() {
        return next(visit -> {});
    }

    /** As {@link #next()}. The parents inherit the state as the visitor leaves it. */
    @Nullable
    Visit<S> next(Consumer<Visit<S>> visitor) {
        Visit<S> visit = next.poll();
        if (visit != null) {
            queued.remove(visit.node().hash());
            visitor.accept(visit);
            visit.node().parents().forEach(parent -> enqueue(parent.multihash(), visit));
        }
        return visit;
    }

    /** Whether the states of all queued nodes pass a test. Every other remaining node is an ancestor of one of them. */
    boolean allQueued(Predicate<S> test) {
        return next.stream().map(Visit::state).allMatch(test);
    }

    long bytesRead() {
        return bytesRead;
    }

    private void enqueue(Multihash block, @Nullable Visit<S> child) {
        Visit<S> visit = queued.containsKey(block) ? queued.get(block) : load(block);
        // A node that is not below its child may have been visited already.
        if (visit == null || (child != null && Long.compareUnsigned(visit.height(), child.height()) >= 0)) {
            rules.linkSkipped();
            return;
        }
        if (child != null) {
            rules.inherit(visit.state(), child.state());
        }
        if (queued.put(block, visit) == null) {
            next.add(visit);
        }
    }

    private @Nullable Visit<S> load(Multihash block) {
        byte[] node = store.get(Space.DAG, block.bytes());
        if (node == null) {
            return null;
        }
        bytesRead += node.length;
        return new Visit<>(DagNode.parse(block, node), rules.initialState(block));
    }
}
