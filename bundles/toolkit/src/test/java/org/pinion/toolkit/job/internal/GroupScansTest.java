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
package org.pinion.toolkit.job.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.ScannedPinIndexes;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinGroups;

class GroupScansTest {
    private static final PeerId HOLDER = TrackerFakes.peer(0);

    private final Random random = new Random(1);
    private final Map<Cid, Pin> pins = new TreeMap<>();
    private final TestServices services = new TestServices();
    private final GroupScans scans = new GroupScans(new Parts(services.context()), new ManualExecutors());
    private final List<Pin> passed = new ArrayList<>();

    @BeforeEach
    void pinsOnRandomPeers() {
        services.put(PinGroups.class, new ScannedPinIndexes(pins));
        for (int i = 0; i < 80; i++) {
            Pin pin = Pin.of(
                    TrackerFakes.cid(i), PinOptions.builder().replication(2, 2).build());
            pins.put(
                    pin.cid(),
                    pin.withAllocations(
                            random.ints(2, 0, 5).mapToObj(TrackerFakes::peer).toList()));
        }
    }

    private List<Pin> held() {
        return pins.values().stream().filter(pin -> !pin.isRemote(HOLDER)).toList();
    }

    @Test
    void aScanResumesInGroupsThatItsReaderEmpties() {
        List<Pin> expected = held();
        GroupScan scan = scans.pins(group -> group.key().isHeldBy(HOLDER));
        while (!scan.advance(pin -> passed.add(pin) && random.nextBoolean())) {
            passed.forEach(pin -> pins.remove(pin.cid()));
        }
        assertThat(passed).isNotEmpty().containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void theRemainingRowsBeginBehindThePositionAndFailIfAPauseIsCutShort() {
        List<Pin> expected = held();
        Scan<Cid, Pin> scan = scans.pinsByCid(group -> group.isHeldBy(HOLDER));
        scan.seek(expected.get(0).cid());
        assertThatThrownBy(scan.remaining(time -> false)::next).isInstanceOf(CancellationException.class);
        assertThat(scan.remaining(time -> true).take(100)).isEqualTo(expected.subList(1, expected.size()));
    }

    @Test
    void inTheOrderOfCidsAPinThatChangesItsGroupIsPassedOnce() {
        List<Pin> expected = held();
        Scan<Cid, Pin> scan = scans.pinsByCid(group -> group.isHeldBy(HOLDER));
        while (!scan.advance(pin -> passed.add(pin) && random.nextBoolean())) {
            passed.forEach(pin -> pins.put(pin.cid(), pin.withAllocations(List.of(HOLDER, TrackerFakes.peer(9)))));
        }
        assertThat(passed).isNotEmpty().isEqualTo(expected);
    }
}
