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
package org.pinion.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.cluster.common.Fakes.peer;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.Pings;
import org.pinion.ipld.multiformats.Cid;

class WorkSharingTest {
    private static final List<Cid> CIDS =
            IntStream.range(0, 60).mapToObj(Fakes::cid).toList();

    private final Fakes fakes = new Fakes();
    private final WorkSharing sharing = new WorkSharing(fakes.peer);

    @Test
    void liveWritersDivideTheWorkWithoutGapsOrOverlap() {
        Pings.underCrdt(fakes);
        Pings.give(fakes, peer(2), Pings.WRITER);
        List<Cid> theirs = CIDS.stream()
                .filter(cid -> XorDistance.isClosest(cid, peer(2), List.of(SELF)))
                .toList();
        assertThat(theirs).isNotEmpty();
        assertThat(CIDS.stream().filter(sharing.mine(Set.of()).negate())).isEqualTo(theirs);
        assertThat(CIDS).allMatch(sharing.mine(Set.of(peer(2))));
    }

    @Test
    void noWorkIsLeftToPeersThatDoNotDoIt() {
        Pings.underCrdt(fakes);
        Pings.give(fakes, peer(2), Pings.FOLLOWER);
        Pings.give(fakes, peer(3), MemberProfile.UNKNOWN);
        Pings.give(fakes, peer(4), Pings.WRITER);
        fakes.consensus.distrust(peer(4));
        Pings.give(fakes, peer(5), new MemberProfile("crdt:theirs", MemberProfile.Role.WRITER, true));
        fakes.consensus.peers.addAll(List.of(peer(2), peer(3), peer(4), peer(5)));
        assertThat(CIDS).allMatch(sharing.mine(Set.of()));
    }

    @Test
    void noWorkIsLeftToADeadOrRemovedRaftMember() {
        MemberProfile writer = new MemberProfile("raft", MemberProfile.Role.WRITER, true);
        Pings.underRaft(fakes, peer(2));
        Pings.give(fakes, peer(2), writer, Duration.ofSeconds(30));
        Pings.give(fakes, peer(3), writer);
        assertThat(CIDS).anyMatch(sharing.mine(Set.of()).negate());
        fakes.executors.advance(Duration.ofSeconds(31));
        assertThat(CIDS).allMatch(sharing.mine(Set.of()));
    }

    @Test
    void aFollowerIsResponsibleForNothing() {
        fakes.settings(Fakes.settings(true, true));
        assertThat(CIDS).noneMatch(sharing.mine(Set.of()));
    }
}
