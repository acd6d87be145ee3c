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

import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.contract.TrustListContract;
import org.pinion.spi.consensus.internal.TrustSource;

class SimulatedCrdtTrustTest extends TrustListContract {
    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    @Override
    protected TrustSource start(Optional<PeerId> listed) {
        SimulatedPeer peer = cluster.addPeer();
        cluster.addPeer();
        cluster.addPeer();
        peer.trusts = other -> listed.map(other::equals).orElse(true);
        peer.start();
        return peer.process().consensus;
    }
}
