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

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.pinion.spi.ClusterException;

/** Carries changes to the peers, late and in causal order. Any peer that has a change passes it on. */
public final class ReplicationLog {
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final SimulatedCluster cluster;
    private final List<Consumer<SimulatedConsensus>> changes = new ArrayList<>();
    private final Map<SimulatedPeer, BitSet> applied = new HashMap<>();
    private final Set<SimulatedPeer> held = new HashSet<>();
    private final Set<SimulatedPeer> scheduled = new HashSet<>();

    ReplicationLog(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Keeps changes from these peers, or from all if none is named, while their other traffic flows. */
    public void hold(SimulatedPeer... peers) {
        held.addAll(peers.length == 0 ? cluster.peers : List.of(peers));
    }

    public void release() {
        held.clear();
        deliver();
    }

    public int size() {
        return changes.size();
    }

    /** {@code author} has applied the change already; it is null under Raft, where every peer applies the log. */
    void append(SimulatedPeer author, Consumer<SimulatedConsensus> change) {
        if (author != null) {
            applied(author).set(changes.size());
        }
        changes.add(change);
        deliver();
    }

    private BitSet applied(SimulatedPeer peer) {
        return applied.computeIfAbsent(peer, none -> new BitSet());
    }

    int appliedBy(SimulatedPeer peer) {
        return applied(peer).cardinality();
    }

    private boolean lacksChanges(SimulatedPeer peer) {
        return appliedBy(peer) < changes.size();
    }

    boolean isDelivered() {
        return cluster.peers.stream().noneMatch(this::lacksChanges);
    }

    void deliver() {
        cluster.peers.forEach(peer -> deliverAfter(cluster.latency(), peer));
    }

    private void deliverAfter(Duration delay, SimulatedPeer peer) {
        if (lacksChanges(peer) && scheduled.add(peer)) {
            cluster.loop.schedule(delay, () -> {
                scheduled.remove(peer);
                try {
                    catchUp(peer);
                } catch (ClusterException diskFull) {
                    deliverAfter(RETRY, peer);
                }
            });
        }
    }

    private void catchUp(SimulatedPeer peer) {
        BitSet own = applied(peer);
        for (int next = own.nextClearBit(0);
                next < changes.size() && !held.contains(peer);
                next = own.nextClearBit(next + 1)) {
            if (canFetch(peer, next)) {
                changes.get(next).accept(peer.process().consensus);
                own.set(next);
            }
        }
    }

    private boolean canFetch(SimulatedPeer peer, int change) {
        return cluster.mode == SimulatedCluster.Mode.RAFT
                ? cluster.hasQuorum(peer)
                : cluster.peers.stream()
                        .anyMatch(other -> applied(other).get(change) && cluster.connected(peer, other));
    }
}
