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
package org.pinion.consensus.crdt.writes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.common.Answers;
import org.pinion.consensus.common.ChangeFeed;
import org.pinion.consensus.crdt.TestPeer;
import org.pinion.consensus.crdt.TestReplica;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.replica.ReplicaTest;
import org.pinion.consensus.crdt.support.CrdtSettings;
import org.pinion.consensus.crdt.support.FaultLog;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.Pin;

/** Checks which operations share an fsync. */
class LocalWritesTest {
    private static final int MANY = 8;

    private final ManualExecutors time = new ManualExecutors();
    private final TestReplica here = new TestReplica();
    private final List<Integer> groups = new ArrayList<>();
    private final CrdtSettings settings = TestPeer.settings(Map.of());
    private final LocalWrites writes = new LocalWrites(
            time.lane("writes", 100),
            () -> here.replica,
            () -> settings,
            new ChangeFeed(List::of),
            // Submitted together, as by a thread that is faster than the lane.
            new Answers(new ManualExecutors(), "answers"),
            written -> groups.add(written.changes().size()),
            new FaultLog(time::nanoTime));
    private int last;

    @Test
    void afterALargeGroupItsCallersAreWaitedFor() {
        writeTogether(2 * MANY);

        write(MANY - 1);
        assertThat(groups).containsExactly(2 * MANY);

        write(1);
        assertThat(groups).containsExactly(2 * MANY, MANY);
    }

    @Test
    void whoIsLeftAloneWaitsOnceAndForTwoMillisecondsAtMost() {
        writeTogether(2 * MANY);

        write(1);
        time.advance(Duration.ofMillis(2));
        write(1);

        assertThat(groups).containsExactly(2 * MANY, 1, 1);
    }

    @Test
    void fewCallersAreNotHeldUpThoughTheyAreBackAtOnce() {
        time.pause();
        for (int i = 0; i < MANY - 1; i++) {
            write().thenRun(this::write);
        }
        time.run();

        assertThat(groups).containsExactly(MANY - 1, MANY - 1);
    }

    private void writeTogether(int count) {
        time.pause();
        write(count);
        time.run();
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            write();
        }
    }

    private CompletionStage<Void> write() {
        Pin pin = ReplicaTest.pin(last++, "");
        return writes.submit(SetKey.of(pin.cid()), here.codec.encode(pin));
    }
}
