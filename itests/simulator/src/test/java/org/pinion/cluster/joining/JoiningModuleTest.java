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
package org.pinion.cluster.joining;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.toolkit.internal.TrustTables;

/** Who is admitted, and when a peer has joined. */
class JoiningModuleTest {
    private SimulatedCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    private SimulatedPeer start(SimulatedPeer peer, boolean founder) {
        cluster.joining = true;
        (founder ? peer.allowFounding() : peer).start();
        return peer;
    }

    private SimulatedPeer other(boolean follower) {
        SimulatedPeer peer = cluster.addPeer();
        peer.follower = follower;
        peer.bootstrap.addAll(cluster.peers.subList(0, peer.index));
        peer.start();
        cluster.settle();
        return peer;
    }

    private static TrustTables tables(SimulatedPeer peer) {
        return new TrustTables(peer.process().parts);
    }

    private boolean hasJoined(SimulatedPeer peer) {
        cluster.settle();
        return peer.get(JoinState.class).waiting().isEmpty();
    }

    @Test
    void writersAreAdmittedUntilAFollowerShowsUpAndARemovedOneStaysOut() {
        cluster = new SimulatedCluster(Mode.CRDT, 1);
        SimulatedPeer founder = start(cluster.addPeer(), true);
        SimulatedPeer removed = other(false);
        SimulatedPeer replacement = other(false);
        other(true).kill();
        cluster.settle();
        other(false);
        tables(founder).distrust(removed.id);
        other(false);

        assertThat(tables(replacement).peers())
                .isEqualTo(Map.of(founder.id, true, removed.id, false, replacement.id, true));
        assertThat(founder.audited).extracting(AuditEntry::action).startsWith("PeerAdmitted", "PeerAdmitted");
        // Either member, or both at once, may see the follower.
        assertThat(Stream.concat(founder.audited.stream().skip(2), replacement.audited.stream()))
                .extracting(AuditEntry::action)
                .containsOnly("AdmissionEnded");
    }

    @Test
    void aRestartedMemberWaitsForTheNewsThatTheAdmissionHasEnded() {
        cluster = new SimulatedCluster(Mode.CRDT, 1);
        SimulatedPeer founder = start(cluster.addPeer(), true);
        SimulatedPeer member = other(false);
        founder.kill();
        tables(member).endAdmission("a template");
        SimulatedPeer stranger = other(false);

        cluster.recordLog.hold(founder);
        start(founder, false);
        cluster.run(SimulatedCluster.PING.plusSeconds(2));
        cluster.recordLog.release();

        assertThat(hasJoined(founder)).isTrue();
        assertThat(tables(founder).peers()).doesNotContainKey(stranger.id);
    }

    @Test
    void aJoiningPeerAdmitsNobodyAndAnImportEndsItsWait() {
        cluster = new SimulatedCluster(Mode.CRDT, 1);
        SimulatedPeer empty = start(cluster.addPeer(), false);
        other(false);
        assertThat(hasJoined(empty)).isFalse();
        assertThat(tables(empty).peers()).isEmpty();

        cluster.importOffline(List.of());

        assertThat(hasJoined(start(empty, false))).isTrue();
    }

    @Test
    void emptyRaftPeersDoNotOpenEachOtherUntilOneMayFoundTheCluster() {
        cluster = new SimulatedCluster(Mode.RAFT, 1);
        SimulatedPeer a = start(cluster.addPeer(), false);
        SimulatedPeer b = start(cluster.addPeer(), false);
        assertThat(List.of(a, b)).noneMatch(this::hasJoined);

        start(a, true);

        assertThat(List.of(a, b)).allMatch(this::hasJoined);
        assertThat(a.folder().resolve("pinion/founder")).doesNotExist();
    }
}
