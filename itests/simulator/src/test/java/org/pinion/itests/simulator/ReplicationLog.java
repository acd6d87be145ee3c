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
package org.pinion.itests.simulator;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/** Raft's log, or the nodes of the CRDT's DAG, in causal order. Under CRDT a peer gets a node from any trusted peer that has it. */
public final class ReplicationLog extends Replication {
    private final List<Consumer<SimulatedConsensus>> changes = new ArrayList<>();

    ReplicationLog(SimulatedCluster cluster) {
        super(cluster);
    }

    public int size() {
        return changes.size();
    }

    /** {@code author} has applied the change already; it is null under Raft, where every peer applies the log. */
    void append(SimulatedPeer author, Consumer<SimulatedConsensus> change) {
        if (author != null) {
            author.applied.set(changes.size());
        }
        changes.add(change);
        deliver();
    }

    @Override
    boolean isDelivered() {
        List<SimulatedPeer> members = cluster.members();
        return members.stream()
                .allMatch(peer -> cluster.mode == SimulatedCluster.Mode.RAFT
                        ? peer.applied.cardinality() == size()
                        : peer.applied.equals(members.get(0).applied));
    }

    @Override
    boolean canReceive(SimulatedPeer peer) {
        return next(peer) >= 0;
    }

    @Override
    void receive(SimulatedPeer peer) {
        int next = next(peer);
        changes.get(next).accept(peer.process().consensus);
        peer.applied.set(next);
    }

    /** The first change that a peer lacks and can get, or -1. */
    private int next(SimulatedPeer peer) {
        int first = peer.applied.nextClearBit(0);
        if (first == size()) {
            return -1;
        }
        if (cluster.mode == SimulatedCluster.Mode.RAFT) {
            return cluster.hasQuorum(peer) ? first : -1;
        }
        BitSet offered = new BitSet();
        cluster.peers.stream()
                .filter(other -> cluster.connected(peer, other)
                        && peer.process().consensus.isTrusted(other.id))
                .forEach(other -> offered.or(other.applied));
        offered.andNot(peer.applied);
        return offered.nextSetBit(first);
    }
}
