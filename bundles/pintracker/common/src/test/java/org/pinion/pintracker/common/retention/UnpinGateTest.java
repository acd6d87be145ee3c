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
package org.pinion.pintracker.common.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.FollowerShare;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.RemovedPins;

class UnpinGateTest {
    private final ManualExecutors executors = new ManualExecutors();
    private final TestServices services = new TestServices();
    private final AtomicInteger reviews = new AtomicInteger();
    private final UnpinGate gate = new UnpinGate(
            executors, executors.lane("tracker", 16), new Parts(services.context()), reviews::incrementAndGet);

    private interface JournaledPins extends PinState, RemovedPins {}

    private void openPinSet() {
        services.put(PinState.class, stub(JournaledPins.class, Map.of("recordsRemovals", none -> true)));
    }

    @Test
    void aTrashThatReturnsDecidesAboutTheCopiesThatWaitedForIt() {
        openPinSet();
        assertThat(gate.keeps(cid(1))).isTrue();

        executors.advance(Duration.ofDays(400));
        assertThat(gate.keeps(cid(1))).isTrue();

        services.put(UnpinRetention.class, cid -> false);
        assertThat(reviews).hasValue(1);
        assertThat(gate.keeps(cid(1))).isFalse();
    }

    @Test
    void aFollowerWithAShareKeepsNoTrash() {
        services.put(UnpinRetention.class, cid -> true);
        services.put(
                ClusterConfig.class, stub(ClusterConfig.class, Map.of("share", none -> new FollowerShare(10, false))));

        assertThat(gate.keeps(cid(1))).isFalse();
    }
}
