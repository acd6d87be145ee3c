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
package org.pinion.maintenance.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.simulator.SimulatedCluster.await;
import static org.pinion.itests.simulator.SimulatedCluster.drain;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.internal.TrustTables;

/** Under CRDT a member is listed from its first ping until its removal. */
class MembersTest extends RepairFixture {
    private PeerNames names(int index) {
        return cluster.peer(index).get(PeerNames.class);
    }

    private List<String> members(int index) {
        return names(index).members().stream().map(names(index)::name).sorted().toList();
    }

    private PeerRemoval.Progress remove(int at, String name) {
        return cluster.peer(at).operator().removePeer(name);
    }

    private List<Cid> errors() {
        return drain(cluster.peer(0)
                .get(PinStatuses.class)
                .statusAll(StatusFilter.parse("error"))
                .map(GlobalPinInfo::cid));
    }

    private String overview() {
        cluster.peer(0)
                .process()
                .services
                .put(ClusterHealth.class, stub(ClusterHealth.class, Map.of("problems", none -> List.of())));
        return cluster.peer(0).operator().column("message", "Overview").get(0);
    }

    @Test
    void aDeadMemberIsKnownAfterARestartAndToALaterPeerButADeadFollowerIsNot() {
        start(2);
        await(cluster.peer(0).get(ClusterRecords.class).put("members", "no peer ID", new byte[0]));
        SimulatedPeer follower = cluster.addPeer();
        follower.follower = true;
        follower.start();
        cluster.settle();
        assertThat(members(0)).contains("peer2");

        follower.kill();
        cluster.peer(1).kill();
        cluster.peer(0).start();
        assertThat(members(0)).containsExactly("peer0", "peer1");

        start(1);
        assertThat(members(3)).containsExactly("peer0", "peer1", "peer3");
    }

    @Test
    void statusAndOverviewShowTheCopiesOfASilentMemberWithoutWaitingForIt() {
        start(3);
        Cid everywhere = pin(-1, -1, 0, 1, 2);
        Cid held = pin(2, 2, 1, 2);
        pin(2, 2, 0, 1);
        cluster.settle();
        assertThat(overview()).contains("3 of 3 online", "Pins: 3, none short");

        cluster.partition(2);
        cluster.peer(0).start();
        cluster.settle();
        Instant began = cluster.now();

        assertThat(errors()).containsExactlyInAnyOrder(everywhere, held);
        assertThat(await(cluster.peer(0).get(PinStatuses.class).status(everywhere))
                        .peers()
                        .values())
                .filteredOn(PeerPinStatus::isOffline)
                .extracting(PeerPinStatus::peername)
                .containsExactly("peer2");
        assertThat(overview()).contains("2 of 3 online", "offline since", "2 short of copies, 1 of them below");
        assertThat(cluster.now()).isBefore(began.plusSeconds(1));

        assertThat(remove(1, "peer2").done()).isTrue();
        cluster.settle();
        assertThat(errors()).isEmpty();
        assertThat(overview()).contains("2 of 2 online", "none short");
    }

    @Test
    void theSurvivorOfTwoRollsBackButPublishesNothingWithOneCopy() {
        start(2);
        SimulatedClient client = cluster.peer(0).operator();
        client.lines("NamePublish", "name=site", "cid=" + TrackerFakes.cid(1));
        client.lines("NamePublish", "name=site", "cid=" + TrackerFakes.cid(2));
        cluster.peer(1).kill();
        cluster.peer(0).start();
        cluster.settle();
        Instant began = cluster.now();

        assertThatThrownBy(() -> client.lines("NamePublish", "name=site", "cid=" + TrackerFakes.cid(3)))
                .hasMessageContainingAll("was not changed", "peer1 (offline)", "--min-copies 1");
        assertThat(cluster.now()).isBefore(began.plusSeconds(10));

        assertThat(client.column("message", "NameRollback", "name=site"))
                .last()
                .asString()
                .contains("points to /ipfs/" + TrackerFakes.cid(1), "1 of 2 copies (offline: peer1)");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRemovedMemberIsDrainedForgottenAndDistrustedUntilItIsTrustedAgain(int at) {
        start(3);
        PeerId removed = cluster.peer(0).id;
        List<Cid> pins = pins(3, 0);
        cluster.settle();

        PeerRemoval.Progress last = remove(at, "peer0");
        assertThat(last).isEqualTo(new PeerRemoval.Progress(3, 0, 0, true, last.notice()));
        assertThat(last.notice()).startsWith("removed and distrusted. Stop its daemon now. ");
        assertThat(node(1).copies).containsAll(pins);
        assertThatThrownBy(() -> cluster.peer(0).operator().unpin(pins.get(0))).hasMessageContaining("was removed");
        cluster.peers.forEach(SimulatedPeer::start);
        cluster.settle();
        assertThat(members(2)).containsExactly("peer1", "peer2");
        assertThat(cluster.peer(2).get(TrustPolicy.class).isTrusted(removed)).isFalse();
        assertThat(cluster.peer(2).get(Placement.class).view().candidates()).doesNotContain(removed);
        assertThat(remove(2, "peer0").done()).as("a repeated removal").isTrue();
        // A peer lifts only the removals that it has received.
        cluster.settle();

        new TrustTables(cluster.peer(1).process().parts).liftRemovals(removed);
        cluster.settle();
        assertThat(cluster.peer(2).get(Placement.class).view().refusal(removed, 0))
                .isEmpty();
    }

    @Test
    void whereEverybodyIsTrustedARemovedPeerIsAMemberAgainOnlyWhenItRestarts() {
        start(2);
        cluster.peers.forEach(peer -> peer.trusts = anybody -> true);

        assertThat(remove(0, "peer1").notice()).contains("can still write");
        cluster.peer(0).start();
        cluster.settle();
        assertThat(members(0)).containsExactly("peer0");

        cluster.peer(1).start();
        cluster.settle();
        assertThat(members(0)).containsExactly("peer0", "peer1");
    }

    @Test
    void aMemberIsNotDistrustedBeforeItsAcknowledgedWritesHaveArrived() {
        start(2);
        cluster.pinLog.hold();
        cluster.peer(1).operator().pin(Pin.of(TrackerFakes.cid(0), PinOptions.NONE));

        assertThatThrownBy(() -> remove(0, "peer1")).hasMessageContaining("latest writes");
        assertThat(members(0)).contains("peer1");

        cluster.pinLog.release();
        assertThat(remove(0, "peer1").done()).isTrue();
    }

    @Test
    void aPeerThatRecordsAMemberLateDoesNotUndoItsRemoval() {
        start(2);
        cluster.recordLog.hold();
        cluster.partition(0);
        cluster.settle();
        remove(0, "peer1");
        start(1);

        cluster.partition();
        cluster.recordLog.release();
        cluster.settle();
        assertThat(members(2)).containsExactly("peer0", "peer2");
    }

    @Test
    void aMemberThatHasJustStoppedIsOfflineInTheOverview() {
        start(3);
        cluster.peer(2).kill();

        assertThat(overview()).contains("2 of 3 online", "peer-away on peer2").doesNotContain("unknown on");
    }
}
