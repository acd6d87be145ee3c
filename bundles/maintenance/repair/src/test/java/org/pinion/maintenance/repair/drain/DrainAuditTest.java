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
package org.pinion.maintenance.repair.drain;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.spi.placement.CopyState.COMPLETE;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.maintenance.repair.common.ControllerFixture;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.query.PeerQueries;

class DrainAuditTest extends ControllerFixture {
    private static final DrainAudit.Scope ALL = new DrainAudit.Scope(Set.of(), true, Set.of());

    private final List<Cid> retained = new ArrayList<>();

    @BeforeEach
    void drainOnePeer() {
        drain(E);
        // No peer has a trash.
        services.put(
                PeerQueries.class,
                stub(
                        PeerQueries.class,
                        Map.of(
                                "call",
                                query -> CompletableFuture.failedFuture(
                                        new ClusterException(ErrorCode.NOT_SUPPORTED, "unknown query")))));
        services.put(
                ReplicaMover.class,
                stub(
                        ReplicaMover.class,
                        Map.of(
                                "survey",
                                call -> completedFuture(survey((Collection<?>) call[1])),
                                "retainedCopies",
                                peer -> Cursor.of(retained))));
    }

    private DrainAudit begin(DrainAudit.Scope scope) {
        return new DrainAudit(parts, E, cluster(), scope);
    }

    private DrainAudit finish(DrainAudit audit) {
        try (audit) {
            for (int batches = 0; audit.advance(); batches++) {
                assertThat(batches).isLessThan(100);
                executors.advance(audit.delay());
            }
            return audit;
        }
    }

    private void assertOnly(DrainAudit.Outcome outcome) {
        DrainAudit audit = finish(begin(ALL));
        assertThat(DrainAudit.Outcome.values()).allMatch(one -> audit.count(one) == (one == outcome ? 1 : 0));
        assertThat(audit.remaining())
                .isEqualTo(outcome == DrainAudit.Outcome.COPYING || outcome == DrainAudit.Outcome.BLOCKED ? 1 : 0);
        assertThat(audit.example()).isEqualTo(outcome == DrainAudit.Outcome.BLOCKED ? cid(0).toString() : "");
        assertThat(audit.progress()).startsWith("1 pin checked");
    }

    @ParameterizedTest
    @CsvSource({
        "COMPLETE, COMPLETE, BLOCKED",
        "COMPLETE, FETCHING, COPYING",
        "COMPLETE, FAILED, BLOCKED",
        "UNKNOWN, FAILED, BLOCKED",
        "FETCHING, FAILED, COPYING",
        "FAILED, FETCHING, UNDER_REPLICATED"
    })
    void aPinThatIsStillAllocatedIsNeverSafe(CopyState own, CopyState other, DrainAudit.Outcome outcome) {
        copies.putAll(Map.of(E, own, B, other));
        pin(0, 1, 1, B, E);
        pin(1, 1, 1, C);
        retained.add(cid(0));
        assertOnly(outcome);
    }

    @ParameterizedTest
    @CsvSource({"COMPLETE, SAFE", "QUEUED, COPYING", "UNKNOWN, BLOCKED"})
    void aRetainedCopyIsNeededUntilTheHoldersReachTheMinimum(CopyState second, DrainAudit.Outcome outcome) {
        copies.put(C, second);
        retained.addAll(List.of(pin(0, 2, 2, B, C).cid(), cid(1)));
        assertOnly(outcome);
    }

    @ParameterizedTest
    @CsvSource({
        "FAILED, COMPLETE, SAFE",
        "COMPLETE, FETCHING, COPYING",
        "COMPLETE, FAILED, BLOCKED",
        "FAILED, FAILED, UNDER_REPLICATED"
    })
    void aPinOnEveryPeerNeedsACopyOnOneThatStays(CopyState own, CopyState other, DrainAudit.Outcome outcome) {
        drain(D);
        copies.putAll(Map.of(E, own, D, COMPLETE, C, other));
        pin(0, -1, -1);
        assertOnly(outcome);
        assertThat(finish(begin(ALL)).unsafeEverywhere()).hasSize(outcome == DrainAudit.Outcome.SAFE ? 0 : 1);
    }

    @Test
    void thisPeerIsAskedFirstAndAFollowerOnlyForAnotherFollower() {
        followers.add(B);
        assertThat(DrainAudit.witnesses(parts, C, cluster())).containsExactly(A, D);
        followers.add(C);
        assertThat(DrainAudit.witnesses(parts, C, cluster())).containsExactly(A, D, B);
    }

    @Test
    void aLaterAuditCoversTheListedPinsInBatchesAndDoesNotAskForMovingOnes() {
        copies.put(A, COMPLETE);
        IntStream.range(0, 100).forEach(number -> pin(number, -1, -1));
        Set<Cid> listed = IntStream.range(30, 103).mapToObj(TrackerFakes::cid).collect(Collectors.toSet());
        DrainAudit audit = begin(new DrainAudit.Scope(Set.of(pin(100, 1, 1, E).cid()), false, listed));
        audit.advance();
        audit.advance();
        assertThat(surveys).hasSize(64);

        assertThat(finish(audit).remaining()).isOne();
        assertThat(surveys).hasSize(70).containsOnly(List.of(A));
    }

    @Test
    void retainedCopiesAreReadInBatches() {
        IntStream.range(0, 70)
                .forEach(number -> retained.add(pin(number, 1, 1, B).cid()));
        DrainAudit audit = begin(ALL);
        audit.advance();
        assertThat(surveys).hasSize(64);

        assertThat(finish(audit).count(DrainAudit.Outcome.SAFE)).isEqualTo(70);
    }

    private DrainAudit afterItsScans() {
        DrainAudit audit = begin(ALL);
        IntStream.range(0, 3).forEach(phase -> audit.advance());
        return audit;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPinThatIsAllocatedDuringTheAuditIsFoundBehindOtherChanges(boolean toTheLeavingPeer) {
        DrainAudit audit = afterItsScans();
        IntStream.range(0, 1100).forEach(change -> state.logChange(cid(1)));
        pin(0, 1, 1, toTheLeavingPeer ? E : D);

        assertThat(finish(audit).remaining()).isEqualTo(toTheLeavingPeer ? 1 : 0);
    }

    @Test
    void anImportDuringTheAuditLeavesThePeerUnsafe() {
        DrainAudit audit = afterItsScans();
        state.newEpoch();

        assertThat(audit.advance()).isFalse();
        assertThat(audit.remaining()).isOne();
    }
}
