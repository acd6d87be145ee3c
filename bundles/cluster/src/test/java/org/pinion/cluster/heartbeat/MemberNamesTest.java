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
package org.pinion.cluster.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.peer;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.PeerId;

class MemberNamesTest {
    private final Fakes fakes = new Fakes();
    private final MemberNames names = new MemberNames(fakes.peer);

    @Test
    void aPeerIsAMemberBetweenTheExpiryOfItsPingAndTheAlertAlthoughNobodyHasListedIt() {
        Pings.underCrdt(fakes);
        ping(peer(2), Pings.WRITER);

        fakes.executors.advance(Duration.ofMinutes(1));

        assertThat(names.isAlive(peer(2))).isFalse();
        assertThat(names.members()).containsExactlyInAnyOrder(Fakes.SELF, peer(2));
        assertThat(names.resolve("name")).isEqualTo(peer(2));
    }

    @Test
    void aPeerOfAnotherClusterIsNoMember() {
        Pings.underCrdt(fakes);
        ping(peer(2), new MemberProfile("crdt:theirs", MemberProfile.Role.WRITER, true));

        assertThat(names.members()).containsExactly(Fakes.SELF);
    }

    private void ping(PeerId peer, MemberProfile profile) {
        Pings.give(fakes, peer, profile, Duration.ofSeconds(30));
        names.received(fakes.monitor.latest("ping", peer).orElseThrow());
    }
}
