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
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

class ReplicaSurveyTest {
    private static final PeerId B = peer(2);
    private static final PeerId C = peer(3);
    private static final Instant CREATED = Instant.parse("2025-01-01T00:00:00Z");
    private static final Pin PIN =
            Fakes.pin(1, 2, 2).withAllocations(List.of(B, C)).withTimestamp(CREATED);

    private final Fakes fakes = new Fakes();
    private final ReplicaSurvey survey = new ReplicaSurvey(fakes.peer);

    private final Map<PeerId, MemberState.Role> roles = new HashMap<>();

    @BeforeEach
    void provideMembers() {
        MembershipSnapshot snapshot =
                stub(MembershipSnapshot.class, Map.of("of", arguments -> member((PeerId) arguments[0])));
        fakes.services.put(Members.class, stub(Members.class, Map.of("snapshot", none -> snapshot)));
    }

    private MemberState member(PeerId peer) {
        MemberState.Role role = roles.getOrDefault(peer, MemberState.Role.MEMBER);
        return new MemberState(
                peer, "", role, true, survey.isAlive(peer), role == MemberState.Role.REMOVED ? "was removed" : "");
    }

    private void reports(PeerId peer, Pin version, TrackerStatus status) {
        PinInfo info = PinInfo.of(version, peer, Fakes.info(peer, 1, status).status());
        fakes.monitor.give("ping", peer, 0);
        fakes.rpc.answers.put(peer, method -> info);
        if (peer.equals(SELF)) {
            fakes.tracker.rows.add(info);
        }
    }

    private boolean isReplicated(Pin pin) {
        return survey.isReplicated(pin).toCompletableFuture().getNow(null);
    }

    private CopySurvey ask() {
        return survey.ask(PIN, List.of(SELF, B, C)).toCompletableFuture().getNow(null);
    }

    @Test
    void aCopyMayGoOnlyIfTheMinimumOfOtherLiveHoldersIsComplete() {
        reports(SELF, PIN, TrackerStatus.PINNED);
        reports(B, PIN, TrackerStatus.PINNED);
        reports(C, PIN, TrackerStatus.PINNING);
        assertThat(isReplicated(PIN.withAllocations(List.of(SELF, B, C)))).isFalse();

        reports(C, PIN, TrackerStatus.PINNED);
        assertThat(isReplicated(PIN)).isTrue();

        fakes.executors.advance(Duration.ofHours(2));
        assertThat(isReplicated(PIN)).isFalse();
        assertThat(ask().states()).containsEntry(B, CopyState.UNKNOWN).containsEntry(SELF, CopyState.COMPLETE);
    }

    @Test
    void theCopyOfARemovedPeerLetsNoOtherGo() {
        reports(B, PIN, TrackerStatus.PINNED);
        reports(C, PIN, TrackerStatus.PINNED);
        roles.put(C, MemberState.Role.REMOVED);

        assertThat(isReplicated(PIN)).isFalse();
    }

    @Test
    void theCopyOfAFollowerReleasesOnlyThatOfAnotherFollower() {
        Pin single = Fakes.pin(1, 1, 2).withAllocations(List.of(B, C)).withTimestamp(CREATED);
        roles.put(C, MemberState.Role.FOLLOWER);
        reports(B, single, TrackerStatus.PINNING);
        reports(C, single, TrackerStatus.PINNED);

        assertThat(isReplicated(single)).isFalse();
        assertThat(isReplicated(single.withAllocations(List.of(C)))).isFalse();
        roles.put(Fakes.SELF, MemberState.Role.FOLLOWER);
        assertThat(isReplicated(single.withAllocations(List.of(C)))).isTrue();
    }

    @Test
    void noCopyGoesWhileAMemberMayKnowOfARemoval() {
        reports(B, PIN, TrackerStatus.PINNED);
        reports(C, PIN, TrackerStatus.PINNED);
        fakes.services.put(MemberAgreement.class, stub(MemberAgreement.class, Map.of("allowsDeletion", none -> false)));

        assertThat(isReplicated(PIN)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "-1, PINNED, UNKNOWN, true",
        "0, PINNED, COMPLETE, false",
        "1, PINNED, COMPLETE, true",
        "0, UNPINNED, UNKNOWN, true",
        "1, CLUSTER_ERROR, UNKNOWN, false"
    })
    void aReportAboutAnotherVersionDisputesThePinAndAnOlderOneIsNoCopy(
            int seconds, TrackerStatus status, CopyState copy, boolean disputed) {
        reports(SELF, PIN, TrackerStatus.PINNED);
        reports(B, PIN.withTimestamp(CREATED.plusSeconds(seconds)), status);

        assertThat(ask().state(B)).isEqualTo(copy);
        assertThat(ask().disputed()).isEqualTo(disputed);
    }

    @Test
    void onePeerWithTheSameHoldersEndsADisputeEvenIfItReportsNoTime() {
        reports(SELF, PIN, TrackerStatus.PINNED);
        reports(B, PIN.withAllocations(List.of(B)), TrackerStatus.PINNED);
        assertThat(ask().disputed()).isTrue();

        reports(C, Fakes.pin(1, 2, 2).withAllocations(List.of(C, B)), TrackerStatus.PINNED);
        assertThat(ask().disputed()).isFalse();
    }
}
