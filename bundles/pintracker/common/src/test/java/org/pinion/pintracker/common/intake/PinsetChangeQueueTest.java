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
package org.pinion.pintracker.common.intake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;
import static org.pinion.itests.testkit.fakes.TrackerFakes.number;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.slf4j.LoggerFactory;

class PinsetChangeQueueTest {
    private final ManualExecutors executors = new ManualExecutors();
    private final List<String> seen = new ArrayList<>();
    private boolean inBurst;
    private final PinsetChangeQueue intake = new PinsetChangeQueue(
            LoggerFactory.getLogger("test"),
            executors.lane("test", 2),
            (pin, removed, receipt) -> take(pin, removed),
            () -> {},
            () -> seen.add("missed"),
            () -> inBurst);

    private void take(Pin pin, boolean gone) {
        int number = number(pin.cid());
        if (number == 13) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "a change that fails on purpose");
        }
        if (number == 14) {
            throw new IllegalStateException("a change that fails on purpose, too");
        }
        seen.add(number + (gone ? "-" : "+"));
        if (number == 7) {
            intake.offer(everywhere(8), false, 0);
        }
    }

    @Test
    void oneTaskProcessesAllQueuedChangesInOrder() {
        executors.pause();
        intake.offer(everywhere(1), false, 0);
        intake.offer(everywhere(2), true, 0);
        intake.offer(everywhere(1), true, 0);
        executors.runOne();
        assertThat(seen).containsExactly("1+", "2-", "1-");
    }

    @Test
    void aChangeDuringARunGetsTheNextRun() {
        executors.pause();
        intake.offer(everywhere(7), false, 0);
        executors.runOne();
        assertThat(seen).containsExactly("7+");
        executors.runOne();
        assertThat(seen).containsExactly("7+", "8+");
    }

    @Test
    void aFailedChangeRequestsACatchUpAndBlocksNoOther() {
        executors.pause();
        IntStream.rangeClosed(12, 15).forEach(number -> intake.offer(everywhere(number), false, 0));
        executors.run();
        assertThat(seen).containsExactly("12+", "15+", "missed");
    }

    @Test
    void anOverflowRequestsOneCatchUpAfterTheQueueIsDrained() {
        executors.pause();
        IntStream.range(0, PinsetChangeQueue.MAX + 5)
                .forEach(number -> intake.offer(everywhere(20 + number), false, 0));
        assertThat(seen).isEmpty();
        executors.run();
        assertThat(seen).hasSize(PinsetChangeQueue.MAX + 1).endsWith(20 + PinsetChangeQueue.MAX - 1 + "+", "missed");
        seen.clear();
        intake.offer(everywhere(1), false, 0);
        assertThat(seen).containsExactly("1+");
    }

    @Test
    void duringABurstChangesWaitForTheNextBatchOrForAReader() {
        inBurst = true;
        intake.offer(everywhere(1), false, 0);
        intake.offer(everywhere(2), false, 0);
        assertThat(seen).containsExactly("1+");

        executors.advance(PinsetChangeQueue.BATCH_INTERVAL);
        intake.offer(everywhere(3), false, 0);
        assertThat(seen).containsExactly("1+", "2+");

        assertThat(intake.processed()).isCompleted();
        assertThat(seen).containsExactly("1+", "2+", "3+");
    }
}
