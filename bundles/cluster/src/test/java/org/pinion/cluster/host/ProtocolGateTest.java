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
package org.pinion.cluster.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.peer;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.spi.cluster.internal.Versions;

class ProtocolGateTest {
    private static final PeerId OTHER = peer(9);

    private final ManualExecutors executors = new ManualExecutors();
    private final FakeHost host = new FakeHost();
    private final ProtocolGate gate = new ProtocolGate(host, executors);

    private boolean staysConnected(String agent, String version, String protocol) {
        host.reachable.add(OTHER);
        host.connect(OTHER, List.of());
        gate.peerConnected(OTHER);
        if (host.connections.containsKey(OTHER)) {
            gate.peerIdentified(new PeerInfo(OTHER, Set.of(protocol), List.of(), agent, version));
        }
        return host.connections.containsKey(OTHER);
    }

    @ParameterizedTest
    @CsvSource({"pinion/0.4.0, ''", "pinion/9.0.0, pinion/99"})
    void aPeerWithAnotherVersionIsDisconnectedAndReportedWhileItKeepsComing(String agent, String version) {
        assertThat(staysConnected(agent, version, Versions.RPC_PROTOCOL)).isFalse();
        assertThat(gate.mismatches().get(OTHER).text()).contains(agent, "stop all peers");

        executors.advance(ProtocolGate.MEMORY);
        assertThat(gate.mismatches()).isEmpty();
    }

    @Test
    void anUpgradedPeerIsAcceptedAfterThePause() {
        staysConnected("pinion/0.4.0", "", Versions.RPC_PROTOCOL);
        assertThat(staysConnected(Versions.AGENT, ProtocolGate.VERSION, Versions.RPC_PROTOCOL))
                .isFalse();

        executors.advance(ProtocolGate.PAUSE);

        assertThat(staysConnected(Versions.AGENT, ProtocolGate.VERSION, Versions.RPC_PROTOCOL))
                .isTrue();
        assertThat(gate.mismatches()).isEmpty();
    }

    @Test
    void anotherReleaseWithTheSameVersionAGoPeerAndAnIpfsNodePass() {
        assertThat(staysConnected("pinion/9.0.0", ProtocolGate.VERSION, Versions.RPC_PROTOCOL))
                .isTrue();
        assertThat(staysConnected("ipfs-cluster/1.1.6", "", Versions.RPC_PROTOCOL))
                .isTrue();
        assertThat(staysConnected(Versions.AGENT, "ipfs/0.1.0", "/ipfs/bitswap/1.2.0"))
                .isTrue();
    }
}
