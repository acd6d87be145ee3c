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
import java.util.Set;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.SetView.StoredElement;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore;

/**
 * Searches a complete DAG for proof that amendments have outlived an unpin. The tombstones of an unpin look like those
 * that compaction writes for superseded elements, but compaction leaves a live element among its node's ancestors, and
 * an unpin leaves none. A key is therefore unpinned if every source of its amendments has a tombstone, and no node with
 * a tombstone for the key descends from a live element, retractions aside. One instance runs once, on the replica's thread.
 */
final class UnpinSearch implements HistoryWalk.Rules<BitSet> {
    /** These limits bound how long the search delays writes. Keys that are undecided by then keep their pins. */
    private static final int MAX_NODES = 100_000;

    private static final long MAX_BYTES = 128L << 20;

    private final Datastore store;
    /** The undecided keys, by their text. */
    private final Map<String, Candidate> open = new LinkedHashMap<>();

    private final Map<Multihash, List<Candidate>> byLiveNode = new HashMap<>();
    private final List<SetKey> unpinned = new ArrayList<>();

    /** A key with the live nodes that are not visited yet, and the sources whose tombstones are not found yet. */
    private record Candidate(SetKey key, int index, Set<Multihash> live, Set<Long> sources) {}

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
        HistoryWalk<BitSet> walk = new HistoryWalk<>(store, heads, this);
        int nodes = 0;
        while (nodes < MAX_NODES
                && walk.bytesRead() < MAX_BYTES
                && !open.isEmpty()
                && walk.next(visit -> visit(visit.node(), visit.state())) != null) {
            nodes++;
        }
        return unpinned;
    }

    /** {@code tombstoned} has the indexes of the keys for which the node or a descendant has a tombstone. */
    private void visit(DagNode node, BitSet tombstoned) {
        Multihash block = node.hash();
        for (Delta.Element tombstone : node.delta().tombstones()) {
            Candidate candidate = open.get(tombstone.key());
            Multihash target = candidate == null ? null : tombstone.block();
            if (candidate != null && target != null) {
                if (!tombstone.isRetraction()) {
                    tombstoned.set(candidate.index);
                }
                candidate.sources.remove(Lineage.fingerprint(target));
                acceptIfProven(candidate);
            }
        }
        for (Candidate candidate : byLiveNode.getOrDefault(block, List.of())) {
            if (tombstoned.get(candidate.index)) {
                open.remove(candidate.key.text());
            } else {
                candidate.live.remove(block);
                acceptIfProven(candidate);
            }
        }
    }

    private void acceptIfProven(Candidate candidate) {
        if (candidate.live.isEmpty() && candidate.sources.isEmpty() && open.remove(candidate.key.text()) != null) {
            unpinned.add(candidate.key);
        }
    }

    @Override
    public BitSet initialState(Multihash node) {
        return new BitSet();
    }

    @Override
    public void inherit(BitSet parent, BitSet child) {
        parent.or(child);
    }

    /** The link may hide a path to any live element that is not visited yet. */
    @Override
    public void linkSkipped() {
        open.values().removeIf(candidate -> !candidate.live.isEmpty());
    }
}
