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
package org.pinion.maintenance.trash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.UnpinnedCopies;
import org.pinion.toolkit.internal.TrashProtocol.Released;
import org.pinion.toolkit.table.internal.PolicyGate;

/** Releases that the tracker confirms when the test says so. */
class TrashReleaseJobTest {
    private final TrashPeer peer = new TrashPeer();
    private final ManualExecutors time = peer.world.executors;
    private final List<CompletableFuture<Integer>> batches = new ArrayList<>();
    private LocalTrash trash;
    private TrashReleaseJob job;

    private interface ReleasingTracker extends PinTracker, UnpinnedCopies {}

    @BeforeEach
    void start() {
        peer.trash.close();
        peer.stopTracker();
        peer.world.services.put(PinTracker.class, stub(ReleasingTracker.class, Map.of("releasePins", pins -> {
            batches.add(new CompletableFuture<>());
            return batches.get(batches.size() - 1);
        })));
        Parts parts = new Parts(peer.world.services.context());
        trash = new LocalTrash(TrackerFakes.peer(0), time, parts, new PolicyGate("maintenance.trash", parts));
        trash.retention(TrashPeer.RETENTION);
        trash.applySetting();
        job = new TrashReleaseJob(time, parts, trash, new NodeCopies(parts));
    }

    private void unpin(int number) {
        peer.write(batch -> peer.state.put(batch, TrackerFakes.everywhere(number)));
        peer.write(batch -> peer.state.remove(batch, cid(number)));
    }

    @Test
    void emptyingSparesWhatIsUnpinnedMeanwhile() {
        unpin(1);
        CompletableFuture<Released> emptied = job.empty();
        time.advance(Duration.ofSeconds(1));
        unpin(2);

        batches.get(0).complete(1);

        assertThat(emptied).isCompletedWithValue(new Released(1, 1));
        assertThat(trash.size()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"INTERNAL, 0", "UNAVAILABLE, 1"})
    void aFailedBatchFailsTheReleaseWhichGoesOnUnlessTheNodeIsUnavailable(ErrorCode code, int left) {
        IntStream.rangeClosed(0, LocalTrash.BATCH).forEach(this::unpin);
        CompletableFuture<Released> emptied = job.empty();

        batches.get(0).completeExceptionally(new ClusterException(code, "no node"));
        batches.forEach(batch -> batch.complete(1));

        assertThatThrownBy(() -> emptied.getNow(null)).hasMessageContaining("no node");
        assertThat(trash.size()).isEqualTo(left);
    }

    @Test
    void aStopFailsTheReleaseInProgress() {
        unpin(1);
        CompletableFuture<Released> emptied = job.empty(List.of(cid(1)));

        job.close();

        assertThatThrownBy(() -> emptied.getNow(null)).hasMessageContaining("is stopping");
    }
}
