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
package org.pinion.consensus.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;

/** A peer that has a log is started with {@code --bootstrap A}. */
class JoinDecisionTest {
    private static final long PINS = 100;
    private static final PeerId SELF = peer(0);
    private static final PeerId A = peer(1);
    private static final PeerId B = peer(2);
    private static final MemberStatus OF_THREE = view(4, SELF, A, B);
    private static final MemberStatus WITHOUT_LOG = new MemberStatus(0, "", -1, -1, -1, -1, -1, List.of(), true);

    @Test
    void aMemberThatTheOthersCanAddAgainBeginsAnew() {
        assertThat(arrival(Map.of(A, OF_THREE, B, OF_THREE))).isEqualTo(JoinDecision.AS_NEW_MEMBER);
    }

    @Test
    void aMemberWithoutWhichThereIsNoMajorityStaysOne() {
        assertThat(arrival(Map.of(A, view(4, SELF, A)))).isEqualTo(JoinDecision.AS_MEMBER);
        assertThat(arrival(Map.of(A, OF_THREE))).isEqualTo(JoinDecision.AS_MEMBER);
        assertThat(arrival(Map.of(A, OF_THREE, B, WITHOUT_LOG))).isEqualTo(JoinDecision.AS_MEMBER);
    }

    @Test
    void whoWasRemovedMakesNoMajority() {
        assertThat(arrival(Map.of(A, view(4, SELF, A), B, OF_THREE))).isEqualTo(JoinDecision.AS_MEMBER);
    }

    @Test
    void aClusterThatWasBegunAgainGetsNoOldLogWhateverOldMembersSay() {
        assertThat(arrival(Map.of(A, view(1, A), B, OF_THREE))).isEqualTo(JoinDecision.AS_NEW_MEMBER);
        assertThat(arrival(Map.of(A, view(0, SELF, A, B)))).isEqualTo(JoinDecision.AS_NEW_MEMBER);
    }

    @Test
    void aClusterThatWasBegunAgainWithoutMostOfThePinsIsNotJoined() {
        assertThat(arrival(Map.of(A, view(1, A).withPins(0), B, OF_THREE))).isEqualTo(JoinDecision.REFUSED);
        assertThat(arrival(Map.of(A, view(0, SELF, A, B).withPins(0)))).isEqualTo(JoinDecision.REFUSED);
        assertThat(arrival(Map.of(A, view(1, A, B).withPins(49)))).isEqualTo(JoinDecision.REFUSED);
        assertThat(arrival(Map.of(A, view(1, A, B).withPins(50)))).isEqualTo(JoinDecision.AS_NEW_MEMBER);
    }

    @Test
    void nothingIsDecidedWithoutThePeerThatIsJoined() {
        assertThat(arrival(Map.of(B, OF_THREE))).isEqualTo(JoinDecision.UNKNOWN);
        assertThat(arrival(Map.of(A, WITHOUT_LOG, B, OF_THREE))).isEqualTo(JoinDecision.UNKNOWN);
    }

    private static JoinDecision arrival(Map<PeerId, MemberStatus> views) {
        return JoinDecision.of(SELF, Set.of(A), views, PINS);
    }

    private static MemberStatus view(long term, PeerId... members) {
        return new MemberStatus(term, "", 9, 9, 9, -1, 0, List.of(members), false, PINS);
    }

    private static PeerId peer(int number) {
        return PeerId.ofBytes(Multihash.identity(new byte[] {(byte) number}).bytes());
    }
}
