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
package org.pinion.access.keyring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Peerstore;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterSecretStore;
import org.pinion.spi.config.internal.ClusterSecrets;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.events.EventLog;

/** The steps of a rotation, in a cluster whose last peer cannot take part. */
@Tag("slow")
class RotationTest {
    private static final ClusterSecrets OLD = new ClusterSecrets("ab".repeat(32), "", "");

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.RAFT, 1).start(3);

    private final SimulatedClient operator = cluster.peer(0).operator();
    private final Map<PeerId, ClusterSecrets> stored = new HashMap<>();

    private void install(SimulatedPeer peer) {
        stored.put(peer.id, OLD);
        TestServices services = peer.process().services;
        ClusterSecretStore store = stub(
                ClusterSecretStore.class,
                Map.of(
                        "read",
                        none -> stored.get(peer.id),
                        "obstacle",
                        none -> Optional.empty(),
                        "write",
                        secrets -> stored.put(peer.id, (ClusterSecrets) secrets[0])));
        Peerstore known = peer.get(Host.class).peerstore();
        Host host = stub(
                Host.class,
                Map.of("useSecrets", secrets -> null, "connections", none -> List.of(), "peerstore", none -> known));
        services.remove(Host.class);
        services.add(Host.class, () -> host, Map.of("pinion.host", "cluster"));
        peer.process()
                .parts
                .provide(
                        EndpointProvider.class,
                        new KeyringEndpoints(
                                services.context(),
                                peer.get(Secrets.class),
                                store,
                                peer.get(EventLog.class),
                                peer.process().executors()));
    }

    @Test
    void nothingChangesUntilThatPeerIsExcluded() {
        cluster.peers.subList(0, 2).forEach(this::install);
        assertThatThrownBy(() -> operator.call("SecretAdd")).hasMessageContaining("peer2: it cannot rotate");
        assertThat(stored.values()).containsOnly(OLD);

        operator.call("SecretAdd", "exclude=peer2");
        String secret = stored.get(cluster.peer(0).id).next();
        operator.call("SecretSwitch", "exclude=peer2");
        operator.call("SecretRemove", "exclude=peer2");

        assertThat(stored.values()).containsOnly(new ClusterSecrets(secret, "", ""));
        String fingerprint = KeyringState.fingerprint(secret);
        assertThat(operator.column("current", "SecretList")).containsExactly(fingerprint, fingerprint, "");
    }
}
