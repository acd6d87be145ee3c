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
package org.pinion.pintracker.common.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.CREATED;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;
import static org.pinion.itests.testkit.fakes.TrackerFakes.number;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pinion.pintracker.common.queue.OperationTable.Outcome;
import org.pinion.pintracker.common.queue.TrackerOperation.Kind;

class OperationTableTest {
    private static final QueueLimits SETTINGS = new QueueLimits(3, Duration.ofHours(24), 1);
    private static final Instant NOW = CREATED.plusSeconds(60);

    private final OperationTable operations = new OperationTable(() -> SETTINGS);

    @Test
    void sameOperationIsNotQueuedTwice() {
        assertThat(pin(1)).isEqualTo(Outcome.QUEUED);
        assertThat(pin(1)).isEqualTo(Outcome.DUPLICATE);
        begin();
        assertThat(pin(1)).isEqualTo(Outcome.DUPLICATE);
    }

    @Test
    void opposingOperationCancelsTheRunningOne() {
        pin(1);
        TrackerOperation running = begin();
        CompletableFuture<Void> work = new CompletableFuture<>();
        running.work(work);

        assertThat(unpin(1)).isEqualTo(Outcome.QUEUED);

        assertThat(work).isCancelled();
        assertThat(operations.end(running)).isFalse();
        assertThat(operations.get(cid(1)).kind()).isEqualTo(Kind.UNPIN);
    }

    @Test
    void cancelledWaitingOperationNeverRuns() {
        pin(1);
        unpin(1);
        assertThat(operations.firstPin(1, owner -> 0)).isNull();
        assertThat(operations.queuedPins()).isZero();
        assertThat(operations.nextUnpin(NOW).cid()).isEqualTo(cid(1));
    }

    @Test
    void youngPinsGoBeforeOldAndOftenTriedOnesAndKeepTheirOrder() {
        operations.pin(everywhere(1).withTimestamp(NOW.minus(Duration.ofDays(2))), 0, true, NOW);
        operations.pin(everywhere(2), 2, true, NOW);
        operations.pin(everywhere(3), 1, true, NOW);
        operations.pin(everywhere(4), 0, true, NOW);

        assertThat(operations.queuedPins()).isEqualTo(4);
        assertThat(next()).isEqualTo(3);
        assertThat(next()).isEqualTo(4);
        assertThat(next()).isEqualTo(1);
        assertThat(next()).isEqualTo(2);
        assertThat(operations.queuedPins()).isZero();
    }

    @Test
    void automaticRetriesFollowNewPinsUntilTheyAreRequested() {
        operations.pin(everywhere(1), 1, false, NOW);
        operations.pin(everywhere(2), 1, false, NOW);
        operations.pin(everywhere(3), 0, true, NOW);
        assertThat(operations.pin(everywhere(2), 1, true, NOW)).isEqualTo(Outcome.DUPLICATE);

        assertThat(next()).isEqualTo(3);
        assertThat(next()).isEqualTo(2);
        assertThat(next()).isEqualTo(1);
    }

    @Test
    void localContentGoesFirst() {
        pin(1);
        pin(2);
        assertThat(operations.unseenPin().cid()).isEqualTo(cid(1));
        TrackerOperation second = operations.unseenPin();
        assertThat(operations.unseenPin()).isNull();

        operations.promoteLocal(second);

        assertThat(operations.queuedPins()).isEqualTo(2);
        assertThat(next()).isEqualTo(2);
        operations.promoteLocal(second); // it runs already
        assertThat(operations.hasLocal()).isFalse();
    }

    @Test
    void aPreemptedPinIsRequeuedWithoutCountingAnAttempt() {
        pin(1);
        TrackerOperation first = begin();
        CompletableFuture<Void> work = new CompletableFuture<>();
        first.work(work);

        operations.preempt(first, NOW);

        assertThat(work).isCancelled();
        assertThat(operations.end(first)).isFalse();
        assertThat(operations.firstPin(1, owner -> 0)).isNull();
        TrackerOperation again = begin();
        assertThat(again.attempts()).isEqualTo(1);
        assertThat(again.turns()).isEqualTo(2);
    }

    @Test
    void aCancelledOperationLeavesItsQueue() {
        for (int i = 0; i < 10; i++) {
            assertThat(pin(1)).isEqualTo(Outcome.QUEUED);
            assertThat(unpin(1)).isEqualTo(Outcome.QUEUED);
        }
        assertThat(operations.size()).isEqualTo(1);
    }

    @Test
    void theAgeOfTheQueueIsThatOfItsOldestPin() {
        assertThat(operations.longestWait(NOW)).isZero();
        operations.pin(everywhere(1), 0, true, NOW);
        operations.pin(everywhere(2), 0, true, NOW.plusSeconds(20));
        assertThat(operations.longestWait(NOW.plusSeconds(30))).isEqualTo(Duration.ofSeconds(30));

        begin();
        assertThat(operations.longestWait(NOW.plusSeconds(30))).isEqualTo(Duration.ofSeconds(10));
        begin();
        assertThat(operations.longestWait(NOW.plusSeconds(30))).isZero();
    }

    @Test
    void fullQueueRefusesAndForgets() {
        for (int i = 0; i < 3; i++) {
            assertThat(pin(i)).isEqualTo(Outcome.QUEUED);
        }
        assertThat(pin(9)).isEqualTo(Outcome.FULL);
        assertThat(operations.get(cid(9))).isNull();
        assertThat(unpin(9)).isEqualTo(Outcome.QUEUED);
    }

    @Test
    void excessOperationsAreDeferredUnlessTheyUndoARunningOne() {
        OperationTable many = new OperationTable(() -> new QueueLimits(1_000_000, Duration.ofHours(24), 5));
        for (int i = 0; i <= OperationTable.MAX_IN_MEMORY; i++) {
            many.unpin(cid(i), Kind.UNPIN, 0, NOW);
        }
        assertThat(many.size()).isEqualTo(OperationTable.MAX_IN_MEMORY);
        int next = OperationTable.MAX_IN_MEMORY + 1;
        many.pin(everywhere(next), 0, true, NOW);
        many.start(many.get(cid(next)), NOW);
        assertThat(many.unpin(cid(next), Kind.UNPIN, 0, NOW)).isEqualTo(Outcome.QUEUED);
        assertThat(many.unpin(cid(next + 1), Kind.UNPIN, 0, NOW)).isEqualTo(Outcome.DEFERRED);
    }

    @Test
    void attemptsAreCountedFromThoseBefore() {
        operations.pin(everywhere(1), 4, true, NOW);
        assertThat(begin().attempts()).isEqualTo(5);
    }

    private TrackerOperation begin() {
        TrackerOperation first = operations.firstPin(Integer.MAX_VALUE, owner -> 0);
        operations.start(first, NOW);
        return first;
    }

    private int next() {
        return number(begin().cid());
    }

    private Outcome pin(int number) {
        return operations.pin(everywhere(number), 0, true, NOW);
    }

    private Outcome unpin(int number) {
        return operations.unpin(cid(number), Kind.UNPIN, 0, NOW);
    }
}
