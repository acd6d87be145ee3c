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

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.contract.ContractPeer;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.state.internal.PinState;

/** Simulated peers without optional bundles, for the contract tests that the real components pass too. */
final class ContractCluster implements AutoCloseable {
    final SimulatedCluster cluster;
    private final Map<String, SimulatedPeer> peers = new HashMap<>();

    ContractCluster(SimulatedCluster.Mode mode) {
        cluster = new SimulatedCluster(mode, 1);
    }

    /** Adds a peer, or starts the one of that name again. */
    Running start(String name, List<PinsetListener> listeners) {
        SimulatedPeer peer = peers.computeIfAbsent(name, unknown -> cluster.addPeer());
        peer.features.clear();
        peer.start();
        listeners.forEach(listener -> peer.process().services.add(PinsetListener.class, () -> listener, Map.of()));
        cluster.run(SimulatedCluster.PING.multipliedBy(3));
        return new Running(peer, peer.process().consensus);
    }

    List<ContractPeer> startTwo() {
        return List.of(start("a", List.of()), start("b", List.of()));
    }

    @Override
    public void close() {
        cluster.close();
    }

    record Running(SimulatedPeer peer, SimulatedConsensus consensus) implements ContractPeer {
        @Override
        public PeerId id() {
            return peer.id;
        }

        @Override
        public ClusterRecords records() {
            return consensus;
        }

        PinState pins() {
            return consensus.state;
        }

        @Override
        public void setFull(boolean full) {
            peer.diskFull = full;
        }
    }
}
