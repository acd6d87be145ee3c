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
package org.pinion.access.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.simulator.SimulatedCluster.drain;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.internal.PinRequest;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.internal.ManagedJob;

/** Records and the pin set are not atomic; whatever arrives first, a wanted pin stays and a removed one does not return. */
@Tag("slow")
class ConvergenceTest extends RequestsFixture {
    private void partition() {
        cluster.pinLog.hold();
        cluster.recordLog.hold();
    }

    private void heal(boolean recordsFirst) {
        (recordsFirst ? cluster.recordLog : cluster.pinLog).release();
        cluster.settle();
        (recordsFirst ? cluster.pinLog : cluster.recordLog).release();
        cluster.settle();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void twoUsersOnTwoPeersAtOnce(boolean recordsFirst) {
        partition();
        now(a.as(ALICE).pin(pin(1)));
        now(b.as(BOB).pin(pin(1, o -> o.expireAt(cluster.in(Duration.ofHours(1))))));
        heal(recordsFirst);

        assertThat(a.shared(1).expireAt()).isNull();
        assertThat(a.shared(1)).isEqualTo(b.shared(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneSideEndsTheLastRequestThatItKnowsWhileTheOtherAddsOne(boolean recordsFirst) {
        now(a.as(ALICE).pin(pin(1)));
        partition();
        now(a.as(ALICE).unpin(cid(1)));
        now(b.as(BOB).pin(pin(1)));
        cluster.settle();
        heal(recordsFirst);

        assertThat(a.has(1)).isTrue();
        assertThat(a.as(BOB).get(cid(1))).isPresent();
        assertThat(b.as(ALICE).get(cid(1))).isEmpty();
        now(a.as(BOB).unpin(cid(1)));
        cluster.settle();
        assertThat(b.has(1)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachSideEndsOneOfTwoRequests(boolean recordsFirst) {
        now(a.as(ALICE).pin(pin(1)));
        now(a.as(BOB).pin(pin(1)));
        partition();
        now(a.as(ALICE).unpin(cid(1)));
        now(b.as(BOB).unpin(cid(1)));
        heal(recordsFirst);

        assertThat(a.has(1) || b.has(1)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatAnAdministratorRemovedStaysRemoved(boolean recordsFirst) {
        now(a.as(ALICE).pin(pin(1)));
        partition();
        now(b.operator().unpin(cid(1)));
        cluster.settle();
        heal(recordsFirst);

        assertThat(a.has(1) || b.has(1)).isFalse();
        assertThat(a.as(ALICE).get(cid(1))).isEmpty();
    }

    @Test
    void aPinStaysWhileARequestThatItListsHasNotArrived() {
        now(a.as(ALICE).pin(pin(1)));
        cluster.recordLog.hold();
        now(b.as(BOB).pin(pin(1)));
        now(b.as(BOB).pin(pin(2)));

        now(a.as(ALICE).unpin(cid(1)));
        cluster.settle();

        assertThat(a.has(1) && a.has(2)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequestThatArrivesJustBeforeTheUnpinOfTheLastOneKeepsThePin(boolean raft) {
        if (raft) {
            useRaft();
        }
        now(a.as(ALICE).pin(pin(1)));
        a.machine().beforePinWrite.add(() -> now(b.as(BOB).pin(pin(1))));

        now(a.as(ALICE).unpin(cid(1)));
        assertThat(a.has(1)).isTrue();
        if (raft) {
            a.stopBundle();
        }
        cluster.settle();

        assertThat(b.has(1)).isTrue();
        assertThat(b.as(BOB).get(cid(1))).isPresent();
    }

    @Test
    void aCrashBetweenRequestAndPinIsCompletedAtTheRestart() {
        crash(a.machine(), a.machine().beforePinWrite, () -> a.as(ALICE).pin(pin(1)));
        cluster.settle();
        assertThat(b.has(1)).isFalse();

        a.machine().start();
        cluster.settle();
        assertThat(b.has(1)).isTrue();
    }

    @Test
    void aCrashBetweenTheEndOfARequestAndItsDeletionLeavesNothingInTheUsersList() {
        now(a.as(ALICE).pin(pin(1)));
        cluster.settle();
        crash(a.machine(), a.machine().afterRecordWrite, () -> a.as(ALICE).unpin(cid(1)));

        cluster.settle();

        assertThat(b.has(1)).isFalse();
        assertThat(b.usage("alice")).isEqualTo(Usage.NONE);
    }

    @Test
    void aCrashBetweenTheEndOfTheLastRequestAndTheUnpinIsCompletedByAnotherPeer() {
        now(a.as(ALICE).pin(pin(1)));
        crash(a.machine(), a.machine().beforePinWrite, () -> a.as(ALICE).unpin(cid(1)));
        cluster.settle();

        assertThat(b.has(1)).isFalse();
    }

    @Test
    void aRequestWhoseWriteFailedButArrivesLaterDoesNotCount() {
        cluster.settle();
        // The write of the request fails, and so does that of its end.
        a.machine().beforeRecordWrite.addAll(Collections.nCopies(2, () -> {
            throw new ClusterException(ErrorCode.TIMEOUT, "no quorum");
        }));
        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(1)))).hasMessageContaining("no quorum");
        long version = Request.versionOf(
                new RequestRows(a.machine().process().parts).openWrites().get(0));
        Request late = new Request("alice", version, version, Request.Kind.PIN, pin(1), Request.UNKNOWN, "");
        cluster.settle();

        new RequestRecords(b.machine().process().parts, cluster::now).put(late);
        cluster.settle();

        assertThat(a.usage("alice")).isEqualTo(Usage.NONE);
    }

    @Test
    void aRequestThatArrivesDuringTheFirstWriteOfAPinIsNotOverlooked() {
        cluster.recordLog.hold();
        cluster.pinLog.hold();
        now(b.as(BOB).pin(pin(1)));
        b.stopBundle();
        a.machine().beforePinWrite.add(this::releaseRecords);
        now(a.as(ALICE).pin(pin(1, o -> o.expireAt(cluster.in(Duration.ofHours(1))))));
        assertThat(a.shared(1).expireAt()).isNotNull();

        cluster.settle();

        assertThat(a.shared(1).expireAt()).isNull();
    }

    @Test
    void anUnpinByAGoPeerEndsAllRequests() {
        now(a.as(ALICE).pin(pin(1)));
        now(a.as(BOB).pin(pin(1)));

        now(b.machine().get(Consensus.class).logUnpin(pin(1)));
        cluster.settle();

        assertThat(a.has(1)).isFalse();
        assertThat(a.usage("alice").plus(b.usage("bob"))).isEqualTo(Usage.NONE);
    }

    @Test
    void aPinByAGoPeerGetsTheUsersTermsBackAndOutlivesThem() {
        Instant inAnHour = cluster.in(Duration.ofHours(1));
        now(a.as(ALICE).pin(pin(1)));

        now(b.machine()
                .get(Consensus.class)
                .logPin(pin(1, o -> o.replication(-1, -1).expireAt(inAnHour))));
        cluster.settle();
        assertThat(a.shared(1).expireAt()).isNull();

        now(a.as(ALICE).unpin(cid(1)));
        cluster.settle();
        assertThat(a.shared(1).expireAt()).isEqualTo(inAnHour);
    }

    private void restore(Pin saved) {
        a.machine().operator().importPins(List.of(saved), false);
        cluster.settle();
    }

    @Test
    void restoringWhatAnAdministratorRemovedBringsTheRequestsBack() {
        PinRequest hers = now(a.requests().create(ALICE, pin(1, o -> o.name("hers"))));
        Pin saved = a.machine().pin(cid(1)).orElseThrow();
        for (int round = 0; round < 2; round++) {
            now(a.operator().unpin(cid(1)));
            cluster.settle();
            restore(saved);
            assertThat(drain(b.requests().list(ALICE, null)))
                    .extracting(PinRequest::id)
                    .containsExactly(hers.id());
        }
        now(b.as(ALICE).unpin(cid(1)));
        cluster.settle();
        assertThat(a.has(1)).isFalse();
    }

    @Test
    void restoringWhatItsUserRemovedGivesItBackToTheUser() {
        now(a.as(ALICE).pin(pin(1, o -> o.name("hers"))));
        Pin saved = a.machine().pin(cid(1)).orElseThrow();
        now(a.as(ALICE).unpin(cid(1)));
        cluster.settle();

        restore(saved);

        assertThat(b.shared(1).name()).isEqualTo("hers");
        now(b.as(ALICE).unpin(cid(1)));
        assertThat(a.has(1)).isFalse();
    }

    @Test
    void theEndOfARequestIsDeletedAfterThirtyDaysAndThenNoJobHasATimer() {
        now(a.as(ALICE).pin(pin(1)));
        now(a.as(ALICE).unpin(cid(1)));
        cluster.settle();
        assertThat(a.machine().get(ClusterRecords.class).tables()).contains(ClaimTable.ENDS);

        cluster.skip(Duration.ofDays(31));
        cluster.run(Duration.ofMinutes(125));
        assertThat(a.machine().get(ClusterRecords.class).tables()).doesNotContain(ClaimTable.ENDS);
        assertThat(a.machine().process().all(ManagedJob.class))
                .filteredOn(job -> job.name().matches("(requests|names)\\..*"))
                .extracting(job -> job.state().state())
                .containsOnly("idle");
    }
}
