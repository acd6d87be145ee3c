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
package org.pinion.cluster.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Peerstore;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.consensus.TrustPolicy;

class ContentRecipientServiceTest {
    private static final PeerId MEMBER = TrackerFakes.peer(2);
    private static final PeerId PUBLIC_MEMBER = TrackerFakes.peer(3);
    private static final PeerId UNTRUSTED = TrackerFakes.peer(4);

    @Test
    void aPrivateClusterGivesContentOnlyToTrustedPeersThatArePrivateToo() {
        Fakes fakes = new Fakes();
        Peerstore peers = stub(
                Peerstore.class,
                Map.of(
                        "protocols",
                        of -> of[0].equals(PUBLIC_MEMBER)
                                ? Set.of()
                                : Set.of(ContentRecipientService.PRIVATE_PROTOCOL)));
        fakes.host(stub(Host.class, Map.of("peerstore", none -> peers)));
        fakes.services.put(
                TrustPolicy.class, stub(TrustPolicy.class, Map.of("isTrusted", of -> !of[0].equals(UNTRUSTED))));
        ContentRecipientService recipients = new ContentRecipientService(fakes.peer);
        List<PeerId> all = List.of(fakes.peer.id(), MEMBER, PUBLIC_MEMBER, UNTRUSTED);
        assertThat(all).allMatch(recipients::contains);

        fakes.services.put(ClusterConfig.class, stub(ClusterConfig.class, Map.of("isPrivate", none -> true)));

        assertThat(all).filteredOn(recipients::contains).containsExactly(fakes.peer.id(), MEMBER);
    }
}
