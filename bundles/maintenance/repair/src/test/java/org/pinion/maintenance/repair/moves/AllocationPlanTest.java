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
package org.pinion.maintenance.repair.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.spi.placement.CopyState.FAILED;
import static org.pinion.spi.placement.CopyState.FETCHING;
import static org.pinion.spi.placement.CopyState.KEEPS_FAILING;
import static org.pinion.spi.placement.CopyState.NO_SPACE;
import static org.pinion.spi.placement.CopyState.UNKNOWN;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.ControllerFixture;
import org.pinion.spi.Pin;
import org.pinion.spi.placement.Move;

class AllocationPlanTest extends ControllerFixture {
    private final Set<PeerId> abandoned = new HashSet<>();

    private AllocationPlan plan(int min, int max, PeerId... holders) {
        Pin pin = pin(0, min, max, holders);
        return AllocationPlan.of(pin, survey(pin.allocations()), cluster(), view, abandoned, (staying, count) -> {
            assertThat(count).isPositive();
            return view.choose(pin, staying, Set.of(holders), count, 0);
        });
    }

    @Test
    void aHealthyPinStaysBelowItsMaximumAndLosesItsLastHoldersAboveIt() {
        assertThat(plan(1, 3, C, B)).isEqualTo(new AllocationPlan(List.of(C, B), List.of(), true));
        copies.put(D, FETCHING);
        assertThat(plan(1, 2, D, C, B).targets()).containsExactly(D, C);
        online.remove(D);
        assertThat(plan(1, 2, D, C, B).targets()).containsExactly(C, B);
    }

    @Test
    void aLeavingHolderIsReplacedAndCompleteCopiesAreKeptFirst() {
        drain(E);
        assertThat(plan(1, 2, E, D)).isEqualTo(new AllocationPlan(List.of(D, A), List.of(A), false));
        copies.put(C, FETCHING);
        assertThat(plan(1, 1, C, D, E).targets()).containsExactly(D);
    }

    @Test
    void anOfflineHolderDoesNotStandInForALeavingOne() {
        drain(E);
        online.remove(D);
        assertThat(plan(2, 2, C, D, E).targets()).containsExactly(C, D, A);
    }

    @Test
    void aLostHolderIsReplacedOnlyIfRepairIsOnAndAnotherPeerHasRoom() {
        lose(E);
        assertThat(plan(2, 2, D, E)).isEqualTo(new AllocationPlan(List.of(D, A), List.of(A), true));
        repairOn = false;
        assertThat(plan(2, 2, D, E).targets()).containsExactly(D, E);
        repairOn = true;
        full.addAll(online);
        assertThat(plan(2, 2, D, E).targets()).containsExactly(D, E);
    }

    @Test
    void aLostHolderIsKeptRatherThanOneWithoutSpace() {
        lose(E);
        full.addAll(online);
        copies.put(C, NO_SPACE);
        assertThat(plan(2, 2, C, D, E).targets()).containsExactly(D, E);
    }

    @Test
    void aFailingHolderIsReplacedOnlyIfAnotherOneHasACopy() {
        copies.put(C, KEEPS_FAILING);
        assertThat(plan(2, 2, C, D)).isEqualTo(new AllocationPlan(List.of(D, A), List.of(A), true));
        assertThat(plan(1, 1, C).targets()).containsExactly(C);
    }

    @Test
    void withRepairOffAFailingHolderGoesOnlyDuringAMove() {
        repairOn = false;
        copies.put(C, KEEPS_FAILING);
        assertThat(plan(2, 2, C, D).targets()).containsExactly(C, D);
        assertThat(plan(1, 1, C, D).targets()).containsExactly(D);
        drain(D);
        assertThat(plan(2, 2, C, D).targets()).containsExactly(A, B);
    }

    @Test
    void anAbandonedTargetStaysIfItHasCompletedAfterAll() {
        abandoned.addAll(List.of(C, D));
        copies.put(C, FETCHING);
        assertThat(plan(2, 2, C, D).targets()).containsExactly(D, A);
    }

    @Test
    void rulesMoveOnlyTheCopiesOfOnlineHolders() {
        forbidden.addAll(List.of(C, D));
        online.remove(D);
        assertThat(plan(2, 2, C, D).targets()).containsExactly(D, A);
        copies.put(C, FAILED);
        assertThat(plan(2, 2, C, D).targets()).containsExactly(C, D);
    }

    @Test
    void damagedCopiesStayWhileNoCompleteOneExists() {
        copies.putAll(Map.of(B, FAILED, C, FAILED, D, UNKNOWN));
        assertThat(plan(1, 1, B, C, D).targets()).containsExactly(B, C);
    }

    @Test
    void theLastHolderStaysIfNoPeerHasRoom() {
        drain(E);
        full.addAll(online);
        assertThat(plan(1, 1, E).targets()).containsExactly(E);
    }

    @Test
    void anotherTargetTakesThePlaceOfTheAddedOne() {
        AllocationPlan plan = AllocationPlan.of(pin(0, 2, 2, B, C), new Move(cid(0), B, D, 0), false);

        assertThat(plan.staying()).containsExactly(C);
        assertThat(plan.withAdded(E)).isEqualTo(new AllocationPlan(List.of(C, E), List.of(E), true));
    }
}
