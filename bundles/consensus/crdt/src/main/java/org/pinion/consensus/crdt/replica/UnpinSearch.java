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

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.SetView.StoredElement;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;

/**
 * Searches a complete DAG for proof that amendments have outlived an unpin. The tombstones of an unpin look like those
 * that compaction writes for superseded elements, but compaction leaves a live element among its node's ancestors, and
 * an unpin leaves none. A key is therefore unpinned if every source of its amendments has a tombstone, and no node with
 * a tombstone for the key descends from a live element, retractions aside. One instance runs once, on the replica's thread.
 */
final class UnpinSearch {
    /** These limits bound how long the search delays writes. Keys that are undecided by then keep their pins. */
    private static final int MAX_NODES = 100_000;

    private static final long MAX_BYTES = 128L << 20;

    private final Datastore store;
    /** The undecided keys, by their text. */
    private final Map<String, Candidate> open = new LinkedHashMap<>();

    private final Map<Multihash, List<Candidate>> byLiveNode = new HashMap<>();
    /** Highest first, so that a node is visited after all its descendants. */
    private final PriorityQueue<Visit> next =
            new PriorityQueue<>((a, b) -> Long.compareUnsigned(b.height(), a.height()));

    private final Map<Multihash, Visit> queued = new HashMap<>();
    private final List<SetKey> unpinned = new ArrayList<>();
    private long bytes;

    /** A key with the live nodes that are not visited yet, and the sources whose tombstones are not found yet. */
    private record Candidate(SetKey key, int index, Set<Multihash> live, Set<Long> sources) {}

    /** A node with the indexes of the keys for which it or a descendant has a tombstone. */
    private record Visit(DagNode node, BitSet tombstoned) {
        long height() {
            return node.delta().priority();
        }
    }

    UnpinSearch(Datastore store) {
        this.store = store;
    }

    /** Adds a key with its live elements and the fingerprints of the dead ones that they were derived from. */
    void add(SetKey key, List<StoredElement> live, Set<Long> sources) {
        Candidate candidate = new Candidate(key, open.size(), new HashSet<>(), new HashSet<>(sources));
        open.put(key.text(), candidate);
        for (StoredElement element : live) {
            candidate.live.add(element.block());
            byLiveNode
                    .computeIfAbsent(element.block(), any -> new ArrayList<>())
                    .add(candidate);
        }
    }

    /** Returns the keys that are proven to be unpinned. */
    List<SetKey> run(List<Cid> heads) {
        heads.forEach(head -> enqueue(head.multihash(), null));
        for (int i = 0; i < MAX_NODES && bytes < MAX_BYTES && !open.isEmpty() && !next.isEmpty(); i++) {
            visit(next.remove());
        }
        return unpinned;
    }

    private void visit(Visit visit) {
        Multihash block = visit.node.hash();
        queued.remove(block);
        for (Delta.Element tombstone : visit.node.delta().tombstones()) {
            Candidate candidate = open.get(tombstone.key());
            Multihash target = candidate == null ? null : tombstone.block();
            if (candidate != null && target != null) {
                if (!tombstone.isRetraction()) {
                    visit.tombstoned.set(candidate.index);
                }
                candidate.sources.remove(Lineage.fingerprint(target));
                acceptIfProven(candidate);
            }
        }
        for (Candidate candidate : byLiveNode.getOrDefault(block, List.of())) {
            if (visit.tombstoned.get(candidate.index)) {
                open.remove(candidate.key.text());
            } else {
                candidate.live.remove(block);
                acceptIfProven(candidate);
            }
        }
        visit.node.parents().forEach(parent -> enqueue(parent.multihash(), visit));
    }

    private void acceptIfProven(Candidate candidate) {
        if (candidate.live.isEmpty() && candidate.sources.isEmpty() && open.remove(candidate.key.text()) != null) {
            unpinned.add(candidate.key);
        }
    }

    private void enqueue(Multihash block, @Nullable Visit child) {
        Visit visit = queued.containsKey(block) ? queued.get(block) : load(block);
        if (visit == null || (child != null && Long.compareUnsigned(visit.height(), child.height()) >= 0)) {
            // A node that is pruned or out of order may hide a path to any live element that is not visited yet.
            open.values().removeIf(candidate -> !candidate.live.isEmpty());
            return;
        }
        if (child != null) {
            visit.tombstoned.or(child.tombstoned);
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
        bytes += node.length;
        return new Visit(DagNode.parse(block, node), new BitSet());
    }
}
