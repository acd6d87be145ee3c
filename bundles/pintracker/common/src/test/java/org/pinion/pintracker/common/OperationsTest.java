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
import static org.pinion.itests.testkit.fakes.TrackerFakes.CREATED;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;
import static org.pinion.itests.testkit.fakes.TrackerFakes.number;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pinion.pintracker.common.Operation.Kind;
import org.pinion.pintracker.common.Operations.Outcome;

class OperationsTest {
    private static final QueueLimits SETTINGS = new QueueLimits(3, Duration.ofHours(24), 1);
    private static final Instant NOW = CREATED.plusSeconds(60);

    private final Operations operations = new Operations(() -> SETTINGS);

    @Test
    void sameOperationIsNotQueuedTwice() {
        assertThat(pin(1)).isEqualTo(Outcome.QUEUED);
        assertThat(pin(1)).isEqualTo(Outcome.KNOWN);
        begin();
        assertThat(pin(1)).isEqualTo(Outcome.KNOWN);
    }

    @Test
    void opposingOperationCancelsTheRunningOne() {
        pin(1);
        Operation running = begin();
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
        assertThat(operations.firstPin(1)).isNull();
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
    void whatIsTriedAgainByItselfComesBehindWhatNobodyTriedUntilSomebodyAsksForIt() {
        operations.pin(everywhere(1), 1, false, NOW);
        operations.pin(everywhere(2), 1, false, NOW);
        operations.pin(everywhere(3), 0, true, NOW);
        assertThat(operations.pin(everywhere(2), 1, true, NOW)).isEqualTo(Outcome.KNOWN);

        assertThat(next()).isEqualTo(3);
        assertThat(next()).isEqualTo(2);
        assertThat(next()).isEqualTo(1);
    }

    @Test
    void whatTheNodeHasGoesFirst() {
        pin(1);
        pin(2);
        assertThat(operations.unseenPin().cid()).isEqualTo(cid(1));
        Operation second = operations.unseenPin();
        assertThat(operations.unseenPin()).isNull();

        operations.isHere(second);

        assertThat(operations.queuedPins()).isEqualTo(2);
        assertThat(next()).isEqualTo(2);
        operations.isHere(second); // it runs already
        assertThat(operations.hasHere()).isFalse();
    }

    @Test
    void whoGivesWayWaitsAgainWithoutAnAttemptMore() {
        pin(1);
        Operation first = begin();
        CompletableFuture<Void> work = new CompletableFuture<>();
        first.work(work);

        operations.giveWay(first, NOW);

        assertThat(work).isCancelled();
        assertThat(operations.end(first)).isFalse();
        assertThat(operations.firstPin(1)).isNull();
        Operation again = begin();
        assertThat(again.attempts()).isEqualTo(1);
        assertThat(again.turns()).isEqualTo(2);
    }

    @Test
    void whatIsCancelledWhileItWaitsLeavesNoTraceInItsQueue() {
        for (int i = 0; i < 10; i++) {
            assertThat(pin(1)).isEqualTo(Outcome.QUEUED);
            assertThat(unpin(1)).isEqualTo(Outcome.QUEUED);
        }
        assertThat(operations.size()).isEqualTo(1);
    }

    @Test
    void theAgeOfTheQueueIsThatOfWhoWaitsLongest() {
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
    void whatDoesNotFitIntoMemoryIsLeftExceptWhatUndoesARunningOne() {
        Operations many = new Operations(() -> new QueueLimits(1_000_000, Duration.ofHours(24), 5));
        for (int i = 0; i <= Operations.MOST_WAITING; i++) {
            many.unpin(cid(i), Kind.UNPIN, 0, NOW);
        }
        assertThat(many.size()).isEqualTo(Operations.MOST_WAITING);
        int next = Operations.MOST_WAITING + 1;
        many.pin(everywhere(next), 0, true, NOW);
        many.start(many.get(cid(next)), NOW);
        assertThat(many.unpin(cid(next), Kind.UNPIN, 0, NOW)).isEqualTo(Outcome.QUEUED);
        assertThat(many.unpin(cid(next + 1), Kind.UNPIN, 0, NOW)).isEqualTo(Outcome.LEFT);
    }

    @Test
    void attemptsAreCountedFromThoseBefore() {
        operations.pin(everywhere(1), 4, true, NOW);
        assertThat(begin().attempts()).isEqualTo(5);
    }

    private Operation begin() {
        Operation first = operations.firstPin(Integer.MAX_VALUE);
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
