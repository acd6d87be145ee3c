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
import static org.pinion.spi.placement.CopyState.KEEPS_FAILING;
import static org.pinion.spi.placement.CopyState.NO_SPACE;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.ControllerFixture;
import org.pinion.spi.placement.CopyState;

class PinNeedTest extends ControllerFixture {
    private final Map<PeerId, CopyState> reported = new HashMap<>();

    private PinNeed need(int min, int max, PeerId... holders) {
        return PinNeed.of(pin(0, min, max, holders), cluster(), view, reported);
    }

    @Test
    void theFewerCopiesAreLeftTheMoreUrgentIsTheRepair() {
        lose(E);
        assertThat(need(1, 1, E)).isEqualTo(PinNeed.NO_COPY);
        assertThat(need(2, 2, D, E)).isEqualTo(PinNeed.REPAIR_ONE_COPY);
        assertThat(need(3, 3, C, D, E)).isEqualTo(PinNeed.REPAIR_TWO_COPIES);
        assertThat(need(4, 4, B, C, D, E)).isEqualTo(PinNeed.REPAIR_MORE_COPIES);
        assertThat(need(-1, -1)).isNull();
        repairOn = false;
        assertThat(need(2, 2, D, E)).isNull();
    }

    @Test
    void aPinIsBroughtToItsMaximumIfThatIsSetAndAPeerCanTakeIt() {
        lose(E);
        assertThat(need(1, 2, D, E)).isNull();
        replaceAboveMin = true;
        assertThat(need(1, 2, D, E)).isEqualTo(PinNeed.REPAIR_ONE_COPY);
        assertThat(need(1, 2, D)).isEqualTo(PinNeed.REPAIR_ONE_COPY);
        assertThat(need(1, 9, A, B, C, D)).isNull();
        assertThat(need(1, 2, C, D, E)).isEqualTo(PinNeed.SURPLUS);
    }

    @Test
    void aFailingCopyNeedsASourceButOneWithoutSpaceDoesNot() {
        reported.put(E, KEEPS_FAILING);
        assertThat(need(1, 1, E)).isNull();
        assertThat(need(2, 2, D, E)).isEqualTo(PinNeed.REPAIR_ONE_COPY);
        reported.put(E, NO_SPACE);
        assertThat(need(1, 1, E)).isEqualTo(PinNeed.REPAIR_ONE_COPY);
    }

    @Test
    void aLeavingHolderIsDrainedWhileOnlineAndReplacedOtherwise() {
        drain(E);
        assertThat(need(1, 1, E)).isEqualTo(PinNeed.DRAIN_ONE_COPY);
        assertThat(need(2, 2, D, E)).isEqualTo(PinNeed.DRAIN);
        online.remove(E);
        assertThat(need(2, 2, D, E)).isEqualTo(PinNeed.REPAIR_ONE_COPY);
    }

    @Test
    void aPinWithoutAMaximumHasNoSurplusButFollowsItsRules() {
        assertThat(need(0, 0, C, D)).isNull();
        forbidden.add(C);
        assertThat(need(0, 0, C, D)).isEqualTo(PinNeed.MISPLACED);
    }
}
