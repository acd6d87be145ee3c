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
package org.pinion.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.IpfsId;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.health.Problem;
import org.pinion.spi.ipfsconnector.IpfsSwarm;

class IpfsNodeDialerTest {
    private static final PeerId MEMBER = TrackerFakes.peer(2);
    private static final PeerId NODE = TrackerFakes.peer(9);
    private static final IpfsId TOLD = new IpfsId(NODE, List.of(Multiaddr.parse("/ip4/10.0.0.1/tcp/4001")), "");

    private final Fakes fakes = new Fakes();
    private final IpfsNodeDialer nodes = new IpfsNodeDialer(fakes.peer, Runnable::run);
    private final Swarm swarm = new Swarm();

    /** An IPFS node that reaches others only when the test says so. */
    private static final class Swarm implements IpfsSwarm {
        private final List<Multiaddr> dialled = new ArrayList<>();
        private final List<PeerId> connected = new ArrayList<>();

        @Override
        public CompletableFuture<List<PeerId>> swarmPeers() {
            return CompletableFuture.completedFuture(List.copyOf(connected));
        }

        @Override
        public CompletableFuture<Void> connect(List<Multiaddr> addresses) {
            dialled.addAll(addresses);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Cid> resolve(String path) {
            return CompletableFuture.failedFuture(new IllegalStateException(path));
        }
    }

    @BeforeEach
    void theNodeIsThere() {
        fakes.services.put(IpfsSwarm.class, swarm);
    }

    @Test
    void aNodeThatWasDialledInVainIsDialledAgainUntilItIsConnected() {
        nodes.learn(MEMBER, TOLD);
        assertThat(swarm.dialled).containsExactly(TOLD.addresses().get(0).withPeerId(NODE));

        nodes.redialDue();
        assertThat(swarm.dialled).hasSize(2);
        swarm.connected.add(NODE);
        rounds(10);
        assertThat(swarm.dialled).hasSize(3);
        rounds(100);
        assertThat(swarm.dialled).hasSize(3);
    }

    @Test
    void aNodeThatNobodyReachesIsDialledLessAndLessOften() {
        nodes.learn(MEMBER, TOLD);
        rounds(1000);

        assertThat(swarm.dialled).hasSizeBetween(30, 100);
    }

    @Test
    void whoLeftIsNotDialled() {
        nodes.learn(MEMBER, TOLD);
        nodes.forget(MEMBER);
        rounds(10);

        assertThat(swarm.dialled).hasSize(1);
    }

    @Test
    void anotherConnectorMeetsTheNodesToo() {
        nodes.learn(MEMBER, TOLD);
        swarm.connected.add(NODE);
        nodes.dialAll();

        assertThat(swarm.dialled).hasSize(2);
    }

    private void rounds(int count) {
        for (int i = 0; i < count; i++) {
            nodes.redialDue();
        }
    }

    @Test
    void aNodeThatStaysUnreachableIsReportedWithBothPeersAndItsPortUntilItConnects() {
        fakes.services.put(TrustPolicy.class, trusting(true));
        nodes.learn(MEMBER, TOLD);
        rounds(2);
        assertThat(nodes.problems()).isEmpty();

        rounds(4);
        assertThat(nodes.problems())
                .singleElement()
                .extracting(Problem::text)
                .asString()
                .contains(fakes.peer.id() + " and " + MEMBER, "TCP port 4001");
        assertThat(nodes.knows(MEMBER))
                .as("its addresses are taken for current")
                .isFalse();

        swarm.connected.add(NODE);
        rounds(1);
        assertThat(nodes.problems()).isEmpty();
    }

    @Test
    void neitherAVolunteersNodeNorOneThatHasStoppedIsReported() {
        fakes.services.put(TrustPolicy.class, trusting(false));
        nodes.learn(MEMBER, TOLD);
        rounds(10);
        assertThat(nodes.problems()).isEmpty();

        fakes.services.put(TrustPolicy.class, trusting(true));
        nodes.learn(MEMBER, new IpfsId(NODE, TOLD.addresses(), "connection refused"));
        rounds(10);
        assertThat(nodes.problems()).isEmpty();
    }

    @Test
    void aConnectionThatWasLostIsMadeAgain() {
        swarm.connected.add(NODE);
        nodes.learn(MEMBER, TOLD);
        swarm.connected.clear();

        rounds(30);

        assertThat(swarm.dialled).hasSizeGreaterThan(1);
    }

    private static TrustPolicy trusting(boolean everybody) {
        return stub(TrustPolicy.class, Map.of("isTrusted", arguments -> everybody));
    }
}
