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

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.Pin;

/** A follower's report of a copy releases no member's copy. */
class FollowersWordTest extends RepairFixture {
    private SimulatedPeer follower;

    @BeforeEach
    void startTwoMembersAndAFollower() {
        start(2);
        follower = cluster.addPeer();
        follower.follower = true;
        follower.start();
        cluster.settle();
    }

    private Pin onFollower(Cid cid) {
        return cluster.peer(0).pin(cid).orElseThrow().withAllocations(List.of(follower.id));
    }

    @Test
    void aMemberStaysAllocatedBesideTheFollowerThatItsPinMovesTo() {
        Cid cid = pin(1, 1, 1);
        cluster.settle();

        cluster.peer(0).operator().pin(onFollower(cid));
        cluster.run(MINUTE);

        assertThat(allocations(cid)).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void aMemberThatHasLostItsAllocationRetainsItsCopy() {
        Cid cid = pin(1, 1, 1);
        cluster.settle();

        cluster.peer(0).write(onFollower(cid));
        cluster.run(MINUTE);

        assertThat(cluster.content.holders(cid)).containsExactly(1, 2);
    }

    @Test
    void aDrainHandsTheCopyToAnotherMember() {
        Cid cid = pin(1, 2, 1, 2);
        cluster.settle();

        assertThat(cluster.peer(0).operator().removePeer("peer1").done()).isTrue();

        assertThat(node(0).copies).contains(cid);
    }

    @Test
    void aMemberWhoseContentOnlyAFollowerHasIsNotRemoved() {
        node(0).failure = "unplugged";
        Cid cid = pin(-1, -1, 1, 2);
        cluster.settle();

        assertThatThrownBy(() -> cluster.peer(0).operator().removePeer("peer1")).hasMessageContaining(cid.toString());
        cluster.peer(1).kill();
        assertThatThrownBy(() -> cluster.peer(0).operator().removePeer("peer1")).hasMessageContaining("only copy");
    }
}
