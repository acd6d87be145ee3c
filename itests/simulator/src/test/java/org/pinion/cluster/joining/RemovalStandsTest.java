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

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.TrustTables;

/** A peer joins a CRDT cluster and is removed while one member is away. */
class RemovalStandsTest {
    private static final Cid CID = TrackerFakes.cid(1);

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    private SimulatedPeer remover;
    private SimulatedPeer away;
    private SimulatedPeer removed;

    @BeforeEach
    void startTwoMembers() {
        cluster.joining = true;
        cluster.section("maintenance.trash").put("retention", "0s");
        cluster.start(2).settle();
        remover = cluster.peer(0);
        away = cluster.peer(1);
        remover.operator()
                .pin(Pin.of(CID, PinOptions.builder().replication(-1, -1).build()));
        cluster.settle();
    }

    private void joinAndRemove() {
        removed = join(remover);
        remover.operator().removePeer(removed.id.toString());
    }

    private SimulatedPeer join(SimulatedPeer contact) {
        SimulatedPeer peer = cluster.addPeer();
        peer.bootstrap.add(contact);
        peer.start();
        cluster.settle();
        return peer;
    }

    private static boolean trusts(SimulatedPeer member, SimulatedPeer other) {
        return member.get(TrustPolicy.class).isTrusted(other.id);
    }

    private static TrustTables tables(SimulatedPeer peer) {
        return new TrustTables(peer.process().parts);
    }

    @Test
    void aMemberThatWasOffDoesNotAdmitItAndKeepsItsContent() {
        away.kill();
        joinAndRemove();
        cluster.peers.forEach(SimulatedPeer::kill);
        away.start();
        removed.start();
        cluster.run(Duration.ofMinutes(5));

        removed.operator().unpin(CID);
        cluster.settle();
        remover.start();
        cluster.settle();

        assertThat(List.of(remover, away))
                .noneMatch(member -> trusts(member, removed))
                .allMatch(member -> member.pin(CID).isPresent());
        assertThat(cluster.content.holders(CID)).contains(remover.index, away.index);
    }

    @Test
    void aLaterAdmissionOnTheOtherSideOfAPartitionDoesNotLiftTheRemoval() {
        cluster.partition(away.index);
        joinAndRemove();
        cluster.partition(remover.index);
        cluster.settle();
        assertThat(trusts(away, removed)).as("admitted by the secret").isTrue();

        cluster.partition();
        cluster.settle();

        for (SimulatedPeer member : List.of(remover, away)) {
            assertThat(trusts(member, removed)).isFalse();
            assertThat(member.get(PeerNames.class).members()).containsOnly(remover.id, away.id);
        }
    }

    @Test
    void anOperatorLiftsARemovalButNotOneThatItHasNotSeen() {
        joinAndRemove();
        cluster.settle();
        tables(away).liftRemovals(removed.id);
        cluster.settle();
        assertThat(List.of(remover, away)).allMatch(member -> trusts(member, removed));

        cluster.partition(away.index);
        tables(remover).distrust(removed.id);
        away.clockOffset = Duration.ofDays(1);
        tables(away).liftRemovals(removed.id);
        cluster.partition();
        cluster.settle();

        assertThat(List.of(remover, away)).noneMatch(member -> trusts(member, removed));
    }

    @Test
    void aRestartedSurvivorAdmitsAgainOnceTheLostMemberIsRemoved() {
        remover.kill();
        away.start();
        SimulatedPeer replacement = join(away);
        assertThat(replacement.process().hasJoined()).isFalse();

        away.operator().removePeer(remover.id.toString());
        cluster.settle();

        assertThat(replacement.process().hasJoined()).isTrue();
        assertThat(replacement.node.copies).contains(CID);
    }
}
