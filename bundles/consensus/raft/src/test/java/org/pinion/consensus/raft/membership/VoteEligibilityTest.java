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
import static org.pinion.itests.testkit.fakes.TrackerFakes.peer;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.ipld.multiformats.PeerId;

class VoteEligibilityTest {
    private static final PeerId SELF = peer(1);
    private static final PeerId B = peer(2);
    private static final PeerId C = peer(3);
    private static final MemberStatus EMPTY = status(0, null, -1);

    private final VoteEligibility eligibility = new VoteEligibility(SELF, false);

    private static MemberStatus status(long term, PeerId leader, long index) {
        return new MemberStatus(
                term, leader == null ? "" : leader.toString(), index, index, index, -1, 0, List.of(SELF, B, C), false);
    }

    @ParameterizedTest
    @CsvSource({"0, -1, true", "3, -1, true", "0, 5, true", "1, 0, false"})
    void aClusterIsNewIfNoMemberHasAnEntryOfATerm(long term, long index, boolean isNew) {
        eligibility.received(B, EMPTY);
        eligibility.received(C, status(term, null, index));

        assertThat(eligibility.mayVote(EMPTY)).isEqualTo(isNew);
    }

    @Test
    void anEmptyMajorityWaitsUntilEveryMemberOfThisClusterHasResponded() {
        eligibility.received(B, EMPTY);
        assertThat(eligibility.mayVote(EMPTY)).isFalse();
        eligibility.received(C, new MemberStatus(0, "", -1, -1, -1, -1, 0, List.of(C), false));
        assertThat(eligibility.mayVote(EMPTY)).isFalse();
        eligibility.received(C, EMPTY);
        assertThat(eligibility.mayVote(EMPTY)).isTrue();
    }

    @Test
    void aFormerMemberTakesAClusterForNewOnlyIfPinsWereImportedIntoIt() {
        VoteEligibility former = new VoteEligibility(SELF, true);
        former.received(B, EMPTY.withPins(0));
        former.received(C, EMPTY.withPins(0));
        assertThat(former.mayVote(EMPTY)).isFalse();
        former.received(C, status(0, null, 5).withPins(1));
        assertThat(former.mayVote(EMPTY)).isTrue();
    }

    @Test
    void aMemberVotesOnceItHasWhatTheLeaderFirstReported() {
        assertThat(eligibility.mayVote(status(2, B, 10))).isFalse();
        eligibility.received(B, status(2, B, 10));
        assertThat(eligibility.mayVote(status(2, B, 9))).isFalse();

        eligibility.received(B, status(2, B, 20));
        assertThat(eligibility.mayVote(status(2, B, 10))).isTrue();
    }

    @Test
    void catchingUpWithADeposedLeaderIsNotEnough() {
        eligibility.received(B, status(2, B, 10));
        eligibility.received(C, status(3, C, 12));

        assertThat(eligibility.mayVote(status(2, B, 10))).isFalse();
        assertThat(eligibility.mayVote(status(3, C, 10))).isFalse();
        assertThat(eligibility.mayVote(status(3, C, 12))).isTrue();
    }
}
