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
package org.pinion.consensus.raft;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.contract.ConsensusContract;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.state.internal.PinState;

/** Raft does what every consensus does; the first peer of a test begins the cluster, others join it. */
@Tag("slow")
class RaftContractTest extends ConsensusContract {
    @TempDir
    Path folder;

    private TestCluster cluster;

    @Override
    protected Member start(String name, List<PinsetListener> listeners) {
        if (cluster == null) {
            cluster = new TestCluster(folder);
        }
        return new RaftMember(cluster.start(name, listeners));
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    private record RaftMember(TestPeer peer) implements Member {
        @Override
        public PeerId id() {
            return peer.id();
        }

        @Override
        public Consensus consensus() {
            return peer.consensus();
        }

        @Override
        public PinState pins() {
            return peer.pins();
        }

        @Override
        public void close() {
            peer.close();
        }
    }
}
