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

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.contract.ConsensusContract;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.state.internal.PinState;

/** Runs the {@link ConsensusContract} on simulated peers. */
abstract class SimulatedPinsetContract extends ConsensusContract {
    @AutoClose
    private final ContractCluster peers;

    SimulatedPinsetContract(SimulatedCluster.Mode mode) {
        peers = new ContractCluster(mode);
    }

    @Override
    protected ConsensusContract.Member start(String name, List<PinsetListener> listeners) {
        ContractCluster.Running running = peers.start(name, listeners);
        return new SimulatedMember(running.peer(), running.id(), running.consensus(), running.pins());
    }

    @Override
    protected CompletionStage<?> inThread(Runnable task) {
        return peers.cluster.peer(0).process().call(() -> {
            task.run();
            return true;
        });
    }

    /** No test here: a simulated process ends only by a kill, which leaves no caller to refuse. */
    @Override
    protected void whatCannotBeWrittenAnyMoreIsRefused() {}

    private record SimulatedMember(SimulatedPeer peer, PeerId id, Consensus consensus, PinState pins)
            implements ConsensusContract.Member {
        @Override
        public void close() {
            peer.kill();
        }
    }
}
