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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.TrustTables;

/** Joins and removals under Raft, and the records that they leave for CRDT. */
class RaftMembersTest {
    private static final Duration A_WHILE = Duration.ofSeconds(30);

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.RAFT, 1);

    private void startAdmittingBySecret() {
        cluster.joining = true;
        cluster.start(3).run(A_WHILE);
    }

    private TrustTables tables() {
        return new TrustTables(cluster.peer(0).process().parts);
    }

    private List<SimulatedPeer> rows(String table) {
        return cluster.peer(0).get(ClusterRecords.class).scan(table, "").take(100).stream()
                .map(row -> cluster.peer(PeerId.parse(row.key().split(" ", 2)[0])))
                .toList();
    }

    private MemberState stateOf(SimulatedPeer peer) {
        return cluster.peer(0).get(Members.class).snapshot().of(peer.id);
    }

    private SimulatedPeer startOutsider() {
        SimulatedPeer peer = cluster.addOutsider();
        peer.bootstrap.add(cluster.peer(1));
        peer.start();
        cluster.run(A_WHILE);
        return peer;
    }

    private void askToJoin(SimulatedPeer peer) {
        SimulatedPeer member = cluster.peer(1);
        Waits.await(member.get(Peers.class).add(peer.id), A_WHILE, "the join");
        cluster.run(A_WHILE);
    }

    private void remove(int at, SimulatedPeer peer) {
        cluster.peer(at).operator().removePeer(peer.toString());
        cluster.run(A_WHILE);
    }

    @Test
    void everyMemberHasARowAndATrustRecord() {
        startAdmittingBySecret();

        assertThat(rows("members")).containsExactlyInAnyOrderElementsOf(cluster.peers);
        assertThat(cluster.peers).allMatch(peer -> tables().of(peer.id).orElse(false));
    }

    @Test
    void theSecretAdmitsAPeerWhenItAsksToJoin() {
        startAdmittingBySecret();
        SimulatedPeer peer = startOutsider();
        assertThat(stateOf(peer).trusted()).isFalse();

        askToJoin(peer);

        assertThat(stateOf(peer).role()).isEqualTo(MemberState.Role.MEMBER);
        assertThat(rows("members")).contains(peer);
        assertThat(cluster.peer(1).audited).extracting(AuditEntry::action).contains("PeerAdmitted");
    }

    @Test
    void theSecretAdmitsNoPeerThatIsNotConnected() {
        startAdmittingBySecret();
        SimulatedPeer absent = cluster.addOutsider();

        assertThatThrownBy(() -> askToJoin(absent)).hasMessageContaining("does not trust");
        assertThat(tables().of(absent.id)).isEmpty();
    }

    @Test
    void aMemberThatHasYetToApplyTheEndOfTheAdmissionAdmitsNobody() {
        startAdmittingBySecret();
        SimulatedPeer peer = startOutsider();
        cluster.pinLog.hold(cluster.peer(1));
        tables().endAdmission("a test");

        assertThatThrownBy(() -> askToJoin(peer)).hasMessageContaining("caught up");
        cluster.pinLog.release();
        assertThatThrownBy(() -> askToJoin(peer)).hasMessageContaining("consensus.raft.trusted_peers");
        assertThat(tables().of(peer.id)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aRemovedPeerIsDistrustedAndJoinsOnlyWhenThatIsLifted(int removedAt) {
        startAdmittingBySecret();
        SimulatedPeer peer = cluster.peer(2);

        remove(removedAt, peer);

        assertThat(stateOf(peer).role()).isEqualTo(MemberState.Role.REMOVED);
        assertThat(stateOf(peer).trusted()).isFalse();
        assertThat(rows(TrustRecord.REMOVALS_TABLE)).containsExactly(peer);
        assertThat(rows("removed-members")).containsExactly(peer);
        assertThat(rows("members")).doesNotContain(peer);

        peer.kill();
        peer.start();
        assertThatThrownBy(() -> askToJoin(peer)).hasMessageContaining("peers trust " + peer.id);
        tables().liftRemovals(peer.id);
        askToJoin(peer);
        assertThat(stateOf(peer).role()).isEqualTo(MemberState.Role.MEMBER);
        assertThat(rows("members")).contains(peer);
    }

    @Test
    void afterARemovalTheSecretAdmitsNoNewIdentityEvenIfTheRemovalIsLifted() {
        startAdmittingBySecret();
        remove(1, cluster.peer(2));
        SimulatedPeer peer = startOutsider();

        assertThatThrownBy(() -> askToJoin(peer)).hasMessageContaining("does not trust");
        tables().liftRemovals(cluster.peer(2).id);
        assertThatThrownBy(() -> askToJoin(peer)).hasMessageContaining("does not trust");

        tables().trust(peer.id);
        askToJoin(peer);
        assertThat(stateOf(peer).role()).isEqualTo(MemberState.Role.MEMBER);
    }

    @Test
    void whereEverybodyIsTrustedARemovedPeerThatJoinsAgainIsNoLongerRecordedAsRemoved() {
        cluster.start(3).peers.forEach(peer -> peer.trusts = anybody -> true);
        SimulatedPeer peer = cluster.peer(2);
        remove(1, peer);
        assertThat(rows("removed-members")).containsExactly(peer);

        peer.kill();
        peer.start();
        askToJoin(peer);

        assertThat(rows("removed-members")).isEmpty();
        assertThat(tables().notes()).isEmpty();
    }

    @Test
    void aMemberWhoseRemovalWasInterruptedIsReportedUntilItIsRepeated() {
        cluster.checksHealth = true;
        startAdmittingBySecret();
        SimulatedPeer peer = cluster.peer(2);
        tables().distrust(peer.id, "removed");
        cluster.run(A_WHILE);

        assertThat(stateOf(peer).role()).isEqualTo(MemberState.Role.MEMBER);
        assertThat(stateOf(peer).trusted()).isTrue();
        assertThat(cluster.peer(0).problems()).contains("trust-missing");

        remove(1, peer);
        assertThat(stateOf(peer).trusted()).isFalse();
        assertThat(cluster.peer(0).problems()).doesNotContain("trust-missing");
    }
}
