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

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;

/**
 * The part of the DAG that came before the removals of some peers. The state of a node in its walk has the peers whose removal names that
 * node or a descendant.
 *
 * @param heads the heads that the removal of each peer names
 */
record AcceptedHistory(Map<PeerId, Set<Multihash>> heads) implements HistoryWalk.Rules<Set<PeerId>> {
    HistoryWalk<Set<PeerId>> walk(Replica replica) {
        return new HistoryWalk<>(replica.store(), replica.heads().cids(), this);
    }

    Set<PeerId> peers() {
        return heads.keySet();
    }

    /** Whether a node with this state came before all removals. */
    boolean precedesAll(Set<PeerId> state) {
        return state.size() == heads.size();
    }

    @Override
    public Set<PeerId> initialState(Multihash node) {
        Set<PeerId> naming = new HashSet<>(peers());
        naming.removeIf(peer -> !heads.getOrDefault(peer, Set.of()).contains(node));
        return naming;
    }

    @Override
    public void inherit(Set<PeerId> parent, Set<PeerId> child) {
        parent.addAll(child);
    }
}
