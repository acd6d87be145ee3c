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
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterSecretStore;
import org.pinion.spi.config.internal.ClusterSecrets;
import org.pinion.spi.config.internal.SecretErasure;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.events.EventLog;
import org.pinion.toolkit.internal.TrustTables;

/** What a removal does about the secrets on the machine of the third of three or four members. */
@Tag("slow")
class RemovedSecretsTest {
    private static final ClusterSecrets OLD = new ClusterSecrets("ab".repeat(32), "", "");
    private static final Duration A_WHILE = Duration.ofSeconds(30);

    @AutoClose
    private SimulatedCluster cluster;

    private final Map<SimulatedPeer, ClusterSecrets> stored = new HashMap<>();
    private final Set<SimulatedPeer> readOnly = new HashSet<>();
    private final Set<SimulatedPeer> erased = new HashSet<>();
    private SecretErasure.Remains remains = new SecretErasure.Remains(List.of(), false);
    private SimulatedPeer leaving;
    private String recovery;

    private void start(Mode mode, int peers) {
        cluster = new SimulatedCluster(mode, 1);
        cluster.joining = true;
        cluster.start(peers).peers.forEach(this::install);
        cluster.run(A_WHILE);
        leaving = cluster.peer(2);
        recovery = recoverySecret();
    }

    private void install(SimulatedPeer peer) {
        stored.putIfAbsent(peer, OLD);
        TestServices services = peer.process().services;
        services.put(SecretErasure.class, () -> {
            if (readOnly.contains(peer)) {
                throw new IOException("read-only file system");
            }
            erased.add(peer);
            return remains;
        });
        services.remove(Secrets.class);
        Secrets secrets = stub(
                Secrets.class,
                Map.of(
                        "peerId", none -> peer.id,
                        "value", key -> Optional.empty(),
                        "clusterSecret",
                                none -> Optional.of(
                                        HexFormat.of().parseHex(stored.get(peer).current())),
                        "otherClusterSecrets", none -> List.of()));
        services.put(Secrets.class, secrets);
        ClusterSecretStore store = stub(
                ClusterSecretStore.class,
                Map.of(
                        "read", none -> stored.get(peer),
                        "obstacle",
                                none -> Optional.of("its file is read-only").filter(text -> readOnly.contains(peer)),
                        "write", given -> stored.put(peer, (ClusterSecrets) given[0])));
        Host real = peer.get(Host.class);
        Host host = stub(
                Host.class,
                Map.of(
                        "useSecrets",
                        given -> null,
                        "id",
                        none -> peer.id,
                        "listen",
                        listener -> real.listen((HostListener) listener[0]),
                        "connections",
                        none -> real.connections(),
                        "peerstore",
                        none -> real.peerstore(),
                        "disconnect",
                        other -> null));
        services.remove(Host.class);
        services.add(Host.class, () -> host, Map.of("pinion.host", "cluster"));
        peer.process()
                .parts
                .provide(
                        EndpointProvider.class,
                        new KeyringEndpoints(
                                services.context(),
                                secrets,
                                store,
                                peer.get(EventLog.class),
                                peer.process().executors()));
    }

    private String recoverySecret() {
        return cluster.peer(0).operator().column("secret", "SecretRecovery").get(0);
    }

    private String remove(boolean force) {
        SimulatedClient operator = cluster.peer(0).operator();
        String id = leaving.id.toString();
        String notice = (force ? operator.forceRemoval(id) : operator.removePeer(id)).notice();
        cluster.run(A_WHILE);
        return notice;
    }

    private void assertReplaced() {
        List<ClusterSecrets> ofMembers = cluster.peers.stream()
                .filter(peer -> peer != leaving)
                .map(stored::get)
                .distinct()
                .toList();
        assertThat(ofMembers)
                .singleElement()
                .matches(secrets -> secrets.others().isEmpty());
        assertThat(ofMembers.get(0).current())
                .isNotIn(stored.get(leaving).current(), stored.get(leaving).next());
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aPeerThatErasesItsSecretsStopsAndNothingIsReplacedAlsoByARepetition(Mode mode) {
        start(mode, 3);

        assertThat(remove(false)).contains("has erased");
        assertThat(erased).containsExactly(leaving);
        assertThat(leaving.isUp()).isFalse();
        assertThat(remove(false)).contains("peers rm --force " + leaving.id);

        assertThat(stored.values()).containsOnly(OLD);
        assertThat(recoverySecret()).isEqualTo(recovery);
    }

    @ParameterizedTest
    @CsvSource({"CRDT, forced", "RAFT, forced", "CRDT, dead", "RAFT, dead", "CRDT, read-only"})
    void withoutAnErasureTheMembersReplaceTheSecretsAndAskForTheNewRecoverySecretToBeSaved(Mode mode, String how) {
        start(mode, 3);
        if (how.equals("dead")) {
            leaving.kill();
        } else if (how.equals("read-only")) {
            readOnly.add(leaving);
        }

        assertThat(remove(how.equals("forced")))
                .contains("Replaced: the cluster secret", "Replaced: the recovery secret");

        assertThat(erased).isEmpty();
        assertReplaced();
        assertThat(cluster.peer(1).problems()).contains("recovery-secret-unsaved");
        String replaced = recoverySecret();
        assertThat(replaced).isNotEqualTo(recovery);
        assertThat(leaving.folder().resolve("pinion/name-secrets")).content().doesNotContain(replaced);
        cluster.run(A_WHILE);
        assertThat(cluster.peer(1).problems()).noneMatch(code -> code.contains("secret"));
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void anOfflineMemberIsNotLockedOutAndHealthAsksForARepetition(Mode mode) {
        start(mode, 4);
        SimulatedPeer offline = cluster.peer(3);
        offline.kill();
        cluster.run(A_WHILE);

        assertThat(remove(true))
                .contains("Not replaced: the cluster secret", "Not replaced: the recovery secret", "peer3");
        assertThat(stored.values()).containsOnly(OLD);
        assertThat(recoverySecret()).isEqualTo(recovery);
        assertThat(cluster.peer(1).problems()).contains("cluster-secret-exposed", "recovery-secret-exposed");

        leaving.kill();
        offline.start();
        install(offline);
        cluster.run(A_WHILE);
        assertThat(remove(true)).contains("Replaced: the cluster secret", "Replaced: the recovery secret");
        assertReplaced();
        assertThat(cluster.peer(1).problems()).noneMatch(code -> code.endsWith("-exposed"));
    }

    @Test
    void aMemberThatCannotWriteItsSecretKeepsAllFromChangingIt() {
        start(Mode.CRDT, 3);
        readOnly.add(cluster.peer(1));

        assertThat(remove(true))
                .contains(
                        "Not replaced: the cluster secret",
                        "peer1: its file is read-only",
                        "Replaced: the recovery secret");
        assertThat(stored.values()).containsOnly(OLD);
    }

    @Test
    void anInvitedPeerThatHasYetToStartIsNotLockedOut() {
        start(Mode.CRDT, 3);
        PeerId invited = TrackerFakes.peer(9);
        new TrustTables(cluster.peer(0).process().parts).trust(invited);

        assertThat(remove(true)).contains("would lock out " + invited);
        assertThat(stored.values()).containsOnly(OLD);
    }

    @Test
    void theSecretOfFollowersStays() {
        start(Mode.CRDT, 3);
        new TrustTables(cluster.peer(0).process().parts).endAdmission("a follower template was issued");

        assertThat(remove(true)).contains("followers have it too");
        assertThat(stored.values()).containsOnly(OLD);
        assertThat(cluster.peer(1).problems()).doesNotContain("cluster-secret-exposed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSecretOfARotationThatThePeerTookPartInIsReplacedToo(boolean switched) {
        start(Mode.CRDT, 3);
        cluster.peer(0).operator().call("SecretAdd");
        if (switched) {
            cluster.peer(0).operator().call("SecretSwitch");
        }

        remove(true);
        assertReplaced();
    }

    @Test
    void aSecretInAVariableIsNamedAndOnlyThatIsReplaced() {
        start(Mode.CRDT, 3);
        remains = new SecretErasure.Remains(List.of("the variable CLUSTER_SECRET"), true);

        assertThat(remove(false)).contains("the variable CLUSTER_SECRET", "Replaced: the cluster secret");
        assertReplaced();
        assertThat(recoverySecret()).isEqualTo(recovery);
    }

    @Test
    void theKeysThatItCouldReadAreNamed() {
        start(Mode.CRDT, 3);
        cluster.peer(0).operator().lines("NamePublish", "name=site", "cid=" + TrackerFakes.cid(1));

        assertThat(remove(true))
                .contains("Not replaced: the keys of published sites")
                .doesNotContain("S3");
    }

    @ParameterizedTest
    @CsvSource({"CRDT, forced", "RAFT, dead", "CRDT, variable"})
    void theOperatorWhoVouchesForTheDisksKeepsAllSecrets(Mode mode, String how) {
        start(mode, 3);
        remains = new SecretErasure.Remains(List.of("the variable CLUSTER_SECRET"), true);
        if (how.equals("dead")) {
            leaving.kill();
        }

        String notice = cluster.peer(0)
                .operator()
                .removeKeepingSecrets(leaving.id.toString(), how.equals("forced"))
                .notice();
        cluster.run(A_WHILE);

        assertThat(notice).doesNotContain("Replaced", "Not replaced");
        assertThat(erased).hasSize(how.equals("variable") ? 1 : 0);
        assertThat(stored.values()).containsOnly(OLD);
        assertThat(cluster.peer(1).problems()).noneMatch(code -> code.contains("secret"));
        assertThat(recoverySecret()).isEqualTo(recovery);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aPeerThatRemovesItselfErasesItsSecrets(Mode mode) {
        start(mode, 3);

        assertThat(leaving.operator().removePeer(leaving.id.toString()).notice())
                .contains("has erased");
        assertThat(erased).containsExactly(leaving);
    }

    @Test
    void theRemovalOfAnIdThatNeverWasAMemberReplacesNothing() {
        start(Mode.RAFT, 3);

        assertThat(cluster.peer(0)
                        .operator()
                        .forceRemoval(cluster.addOutsider().id.toString())
                        .notice())
                .isEmpty();
        assertThat(stored.values()).containsOnly(OLD);
    }
}
