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
package org.pinion.pintracker.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.OTHER;
import static org.pinion.itests.testkit.fakes.TrackerFakes.SELF;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.on;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.pintracker.common.intake.PinsetChangeQueue;
import org.pinion.pintracker.common.retention.Retention;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.pintracker.ReplicaCheck;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.spi.state.internal.UnpinHolds;

/** A peer that loses an allocation keeps its copy until the new holders have theirs. */
class RetentionTest {
    private final TrackerWorld world = new TrackerWorld();
    private final Set<Cid> replicated = new HashSet<>();
    private TestTracker tracker = new TestTracker(world);

    @BeforeEach
    void holdsOnePin() {
        world.replicas = pin -> CompletableFuture.completedFuture(replicated.contains(pin.cid()));
        world.ipfs.holds = false;
        world.serve();
        add(on(1, SELF));
    }

    private void add(Pin pin) {
        world.state.add(pin);
        tracker.track(pin);
    }

    private double retained() {
        return tracker.figures().stream()
                .filter(figure -> figure.name().equals("pinion_pins_retained"))
                .mapToDouble(Figure::value)
                .sum();
    }

    @Test
    void theCopyStaysUntilThePinIsReplicated() {
        add(on(1, OTHER));
        world.executors.advance(Duration.ofHours(1));
        assertThat(tracker.recoverAll().next()).isNull();
        assertThat(world.ipfs.held).containsKey(cid(1));
        assertThat(tracker.retained().next()).isEqualTo(cid(1));
        assertThat(retained()).isEqualTo(1);

        replicated.add(cid(1));
        world.executors.advance(Retention.BACKOFF.max());
        assertThat(world.ipfs.held).isEmpty();
        assertThat(retained()).isZero();
    }

    @Test
    void aSuccessorKeepsTheCopyAndReleasesItLater() {
        add(on(1, OTHER));
        tracker.stop();
        tracker = new TestTracker(world);
        world.executors.advance(Duration.ofMinutes(5));
        assertThat(world.ipfs.held).containsKey(cid(1));
        assertThat(retained()).isEqualTo(1);

        replicated.add(cid(1));
        world.executors.advance(Retention.BACKOFF.max());
        assertThat(world.ipfs.held).isEmpty();
    }

    @Test
    void aPinThatMovedWhileThePeerWasDownIsKept() {
        tracker.stop();
        world.state.add(on(1, OTHER));
        tracker = new TestTracker(world);
        world.executors.advance(Duration.ofMinutes(5));
        assertThat(world.ipfs.held).containsKey(cid(1));
        assertThat(retained()).isEqualTo(1);
    }

    @Test
    void nothingIsReleasedWhileTheCheckIsMissingOrFails() {
        world.replicas = pin -> CompletableFuture.failedFuture(new IllegalStateException("no network"));
        add(on(1, OTHER));
        world.executors.advance(Duration.ofMinutes(5));
        world.services.remove(ReplicaCheck.class);
        world.executors.advance(Duration.ofMinutes(5));
        assertThat(world.ipfs.held).containsKey(cid(1));
    }

    @Test
    void anUnpinRemovesARetainedCopyAtOnce() {
        add(on(1, OTHER));
        tracker.untrack(world.state.pins.remove(cid(1)));
        assertThat(world.ipfs.held).isEmpty();
        assertThat(retained()).isZero();
    }

    @Test
    void anAnswerFromBeforeThePinCameBackAndLeftAgainIsVoid() {
        List<CompletableFuture<Boolean>> answers = new ArrayList<>();
        world.replicas = pin -> {
            answers.add(new CompletableFuture<>());
            return answers.get(answers.size() - 1);
        };
        add(on(1, OTHER));
        add(on(1, SELF));
        add(on(1, OTHER));

        answers.get(0).complete(true);
        assertThat(world.ipfs.held).containsKey(cid(1));
        answers.get(1).complete(true);
        assertThat(world.ipfs.held).isEmpty();
    }

    @Test
    void aHolderConfirmsItsCopyWhileAChangeOfThePinIsStillQueued() {
        world.ipfs.holds = true;
        add(on(1, OTHER, SELF));
        assertThat(verified()).isEqualTo(TrackerStatus.PINNED);
    }

    @Test
    void aCopyWhoseUnpinWasInterruptedIsNotConfirmed() {
        world.ipfs.holds = true;
        replicated.add(cid(1));
        add(on(1, OTHER));
        add(on(1, SELF));
        assertThat(verified()).isEqualTo(TrackerStatus.PINNING);
    }

    private TrackerStatus verified() {
        return tracker.reconcile(cid(1)).toCompletableFuture().join().status().status();
    }

    @Test
    void stuckPinsDoNotStarveTheOthers() {
        IntStream.rangeClosed(2, 200).forEach(number -> add(on(number, SELF)));
        world.executors.advance(PinsetChangeQueue.BATCH_INTERVAL);
        IntStream.rangeClosed(1, 200).forEach(number -> add(on(number, OTHER)));
        replicated.add(cid(200));
        world.executors.advance(Retention.BACKOFF.max());
        assertThat(world.ipfs.held).hasSize(199).doesNotContainKey(cid(200));
    }

    private List<TrackerStatus> statuses() {
        List<TrackerStatus> reported = new ArrayList<>();
        tracker.addListener((cid, status, error, attempts) -> reported.add(status));
        return reported;
    }

    private void remove(int number) {
        tracker.untrack(world.state.pins.remove(cid(number)));
    }

    @Test
    void aCopyIsReportedAsRemoteWhenItIsRetainedAndWhenItIsReleased() {
        List<TrackerStatus> reported = statuses();
        add(on(1, OTHER));
        replicated.add(cid(1));
        world.executors.advance(Retention.BACKOFF.max());

        assertThat(reported).containsExactly(TrackerStatus.REMOTE, TrackerStatus.REMOTE);
    }

    @Test
    void aCopyWhoseUnpinAMoveInterruptedIsNotConfirmedWhenThePinReturns() {
        world.ipfs.holds = true;
        remove(1);
        add(on(1, OTHER));
        add(on(1, SELF));

        assertThat(verified()).isNotEqualTo(TrackerStatus.PINNED);
    }

    @Test
    void theTrashKeepsACompleteCopyButNotAnUnfinishedOne() {
        world.services.put(UnpinRetention.class, cid -> true);
        world.ipfs.holds = true;
        add(on(2, SELF));
        List<TrackerStatus> reported = statuses();

        remove(1);
        assertThat(reported).containsExactly(TrackerStatus.UNPINNED);
        remove(2);

        assertThat(world.ipfs.unpinning).containsOnlyKeys(cid(2));
        assertThat(tracker.release(List.of(cid(1)))).isCompletedWithValue(0);
    }

    @Test
    void aReplacedPinSetLeavesTheCopyAndEndsItsTracking() {
        WriteBatch hold = new WriteBatch();
        UnpinHolds.keep(hold, cid(1));
        world.store.write(hold, Datastore.Durability.SYNC);
        List<TrackerStatus> reported = statuses();

        remove(1);

        assertThat(reported).containsExactly(TrackerStatus.UNPINNED);
        assertThat(world.ipfs.held).containsKey(cid(1));
    }

    @Test
    void fourUnpinsRunAtOnce() {
        IntStream.rangeClosed(2, 6).forEach(number -> add(on(number, SELF)));
        world.executors.advance(PinsetChangeQueue.BATCH_INTERVAL);
        world.ipfs.holds = true;

        IntStream.rangeClosed(1, 6).forEach(this::remove);
        world.executors.advance(PinsetChangeQueue.BATCH_INTERVAL);

        assertThat(world.ipfs.unpinning).hasSize(4);
    }

    @Test
    void theChecksBackOffUntilAnotherCopyIsRetained() {
        List<Cid> checked = new ArrayList<>();
        world.replicas = pin -> {
            checked.add(pin.cid());
            return CompletableFuture.completedFuture(false);
        };
        add(on(2, SELF));
        add(on(1, OTHER));
        world.executors.advance(Duration.ofSeconds(8));
        assertThat(checked).as("at once, and after 1, 3 and 7 seconds").hasSize(4);
        checked.clear();

        add(on(2, OTHER));
        world.executors.advance(Duration.ofSeconds(8));

        assertThat(checked).filteredOn(cid(1)::equals).hasSize(3);
    }

    @Test
    void anUnpinThatFindsTheQueueFullIsRetried() {
        IntStream.rangeClosed(2, 7).forEach(number -> add(on(number, SELF)));
        world.executors.advance(PinsetChangeQueue.BATCH_INTERVAL);
        tracker.reconfigure(new TrackerSettings(1, 1, Duration.ofHours(1), 1));
        world.ipfs.holds = true;
        List<TrackerStatus> reported = statuses();
        IntStream.rangeClosed(1, 7).forEach(this::remove);
        world.executors.advance(PinsetChangeQueue.BATCH_INTERVAL);
        assertThat(reported).contains(TrackerStatus.UNPIN_ERROR);

        world.ipfs.holds = false;
        List.copyOf(world.ipfs.unpinning.values()).forEach(unpin -> unpin.complete(null));
        world.executors.advance(Duration.ofMinutes(30));
        assertThat(world.ipfs.held).isEmpty();
    }

    @Test
    void aPinThatMovesAwayDuringItsFetchIsUnpinnedOnceItIsReplicatedAlsoAfterARestart() {
        world.ipfs.holds = true;
        add(on(2, SELF));
        add(on(2, OTHER));
        world.ipfs.held.put(cid(2), IpfsPinStatus.RECURSIVE);
        tracker.stop();
        world.ipfs.holds = false;
        replicated.add(cid(2));

        tracker = new TestTracker(world);
        world.executors.advance(Retention.BACKOFF.max());

        assertThat(world.ipfs.held).containsOnlyKeys(cid(1));
    }

    @Test
    void theAttemptsOfAFailingUnpinAreCounted() {
        List<Integer> failures = new ArrayList<>();
        tracker.addListener((cid, status, error, attempts) -> {
            if (status == TrackerStatus.UNPIN_ERROR) {
                failures.add(attempts);
            }
        });
        world.ipfs.holds = true;
        remove(1);

        for (int attempt = 0; attempt < 2; attempt++) {
            world.ipfs.unpinning.get(cid(1)).completeExceptionally(new IllegalStateException("input/output error"));
            tracker.recover(cid(1));
        }

        assertThat(failures).containsExactly(1, 2);
    }
}
