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
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.FakeRecordSync;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.records.RecordSync;
import org.pinion.toolkit.internal.RemovalState;

class RemovalAgreementTest {
    private static final PeerId B = peer(2);
    private static final PeerId C = peer(3);
    private static final Duration TWO_PINGS = Duration.ofSeconds(30);

    private final Fakes fakes = new Fakes();
    private final FakeRecordSync sync = new FakeRecordSync();
    private final MemberList members = new MemberList(fakes.peer);
    private final AtomicInteger ownPings = new AtomicInteger();
    private final RemovalAgreement agreement = new RemovalAgreement(fakes.peer, members, ownPings::incrementAndGet);
    private String digest = "ours";

    @BeforeEach
    void provideServices() {
        Pings.underCrdt(fakes);
        fakes.consensus.distrust(Fakes.STRANGER);
        fakes.services.put(Datastore.class, new TrackerFakes.Store());
        fakes.services.put(RecordSync.class, sync);
        fakes.services.put(
                RemovalState.class,
                stub(
                        RemovalState.class,
                        Map.of("digest", none -> digest, "agreesWith", theirs -> digest.equals(theirs[0]))));
        new MemoryClusterRecords().registerIn(fakes.services);
    }

    private Metric ping(PeerId peer, MemberProfile profile) {
        Pings.give(fakes, peer, profile, TWO_PINGS.minusSeconds(1));
        Metric ping = fakes.monitor.latest("ping", peer).orElseThrow();
        members.received(ping);
        agreement.received(ping);
        return ping;
    }

    private Metric ping(PeerId peer, String removals) {
        return ping(peer, Pings.WRITER.withRemovals(removals));
    }

    @Test
    void deletionWaitsForEveryWriterThatAnnouncesOtherRemovals() {
        ping(B, "theirs");
        ping(C, "");
        ping(peer(4), Pings.FOLLOWER);
        ping(peer(5), MemberProfile.UNKNOWN);
        assertThat(agreement.awaited()).containsExactly(B);
        assertThat(agreement.offeredBy(B)).isEqualTo("theirs");
        assertThat(agreement.offeredBy(peer(5))).isEmpty();
        assertThat(agreement.allowsDeletion()).isFalse();

        ping(B, "ours");
        assertThat(agreement.allowsDeletion()).isTrue();
    }

    @Test
    void aPeerThatIsAloneMustHaveListenedAndHaveReadItsOwnRemovals() {
        assertThat(agreement.isComplete()).isFalse();
        fakes.executors.advance(TWO_PINGS);
        assertThat(agreement.isComplete()).isTrue();

        digest = RemovalState.PENDING;
        assertThat(agreement.isComplete()).isFalse();
        assertThat(agreement.allowsDeletion()).isFalse();
    }

    @Test
    void itIsCompleteOnlyWithTheRecordsAndWhileAllWritersAreOnlineAndAgree() {
        fakes.executors.advance(TWO_PINGS);
        ping(B, "ours");
        assertThat(agreement.isComplete()).isFalse();
        sync.received = true;
        assertThat(agreement.isComplete()).isTrue();

        fakes.executors.advance(TWO_PINGS);
        assertThat(agreement.isComplete()).isFalse();
        assertThat(agreement.offeredBy(B)).isEqualTo(RemovalState.PENDING);
        ping(B, "theirs");
        assertThat(agreement.isComplete()).isFalse();
    }

    @Test
    void oneSilentMemberDelaysNoDeletionButTheSilenceOfAllDoes() {
        Alert silence = new Alert(ping(B, "ours"), Instant.EPOCH);
        fakes.executors.advance(TWO_PINGS);
        ping(C, "ours");
        agreement.alert(silence);
        assertThat(agreement.awaited()).isEmpty();

        fakes.executors.advance(TWO_PINGS);
        agreement.alert(silence);
        assertThat(agreement.awaited()).containsExactly(B, C);
    }

    @Test
    void aRetiredMemberIsNotAwaitedAndADrainedOneOnlyWhileItRuns() {
        fakes.services.put(
                ReplicaController.class,
                stub(
                        ReplicaController.class,
                        Map.of("isRetired", peer -> B.equals(peer[0]), "isLeaving", peer -> true)));
        ping(B, "theirs");
        ping(C, "theirs");
        assertThat(agreement.awaited()).containsExactly(C);

        fakes.executors.advance(TWO_PINGS);
        assertThat(agreement.awaited()).isEmpty();
    }

    @Test
    void recordsAreExpectedOnlyAfterAStartAndUntilTheyArriveOrAreRefused() {
        sync.offering.add(B);
        assertThat(List.of(B, C)).filteredOn(agreement::expectsRecordsFrom).containsExactly(B);
        sync.refused = true;
        assertThat(agreement.expectsRecordsFrom(B)).isFalse();
        sync.refused = false;
        fakes.executors.advance(TWO_PINGS);
        assertThat(agreement.expectsRecordsFrom(B)).isFalse();
    }

    @Test
    void aFollowerWaitsForNobody() {
        ping(B, "theirs");
        fakes.settings(Fakes.settings(true, true));

        assertThat(agreement.isComplete()).isTrue();
        assertThat(agreement.allowsDeletion()).isTrue();
    }

    @Test
    void raftNeedsNoAgreementButAConsensusThatIsRestartingMay() {
        fakes.services.remove(RemovalState.class);
        assertThat(agreement.allowsDeletion()).isTrue();
        fakes.services.remove(Consensus.class);
        assertThat(agreement.allowsDeletion()).isFalse();
    }

    @Test
    void aNewDigestIsAnnouncedAtOnce() {
        agreement.digestChanged();
        assertThat(ownPings).hasValue(1);
    }

    @Test
    void anOfflineMemberIsNotAwaitedWhileAMajorityAgreesAndHasADigest() {
        sync.received = true;
        ping(C, "theirs");
        fakes.executors.advance(TWO_PINGS);

        ping(B, "");
        assertThat(agreement.awaited()).containsExactly(C);

        ping(B, "ours");
        assertThat(agreement.allowsDeletion()).isTrue();
        assertThat(agreement.unheard()).containsExactly(C);

        ping(C, "theirs");
        assertThat(agreement.awaited()).containsExactly(C);
    }
}
