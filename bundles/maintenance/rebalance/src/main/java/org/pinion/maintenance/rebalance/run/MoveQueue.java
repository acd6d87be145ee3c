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
package org.pinion.maintenance.rebalance.run;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.rebalance.plan.MovePlan;
import org.pinion.spi.placement.Move;

/**
 * The moves of one rebalance that wait for the controller or are in flight, and how the others ended. The controller also gives
 * up sound moves, for example when a repair comes up, so a pin or a target is avoided only after failing in two plans. Any thread.
 */
final class MoveQueue {
    /** How many moves are derived ahead. */
    static final int BATCH = 1024;

    private static final int MAX_FAILED_PINS = 10_000;
    private static final int MAX_FAILURES_IN_A_ROW = 8;
    private static final int FAILED_PLANS = 2;

    /** A move, and the CID that stands for the pins with which it moves. */
    private record Waiting(Move move, Cid family) {}

    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final Map<Cid, Move> inFlight = new HashMap<>();
    private final Map<Cid, Integer> pinFailures = new HashMap<>();
    private final Map<PeerId, Integer> failuresInARow = new HashMap<>();
    private final Map<PeerId, Integer> abortedPlans = new HashMap<>();
    private boolean aborted;
    private Rebalance.Progress progress;

    MoveQueue(Rebalance.Progress progress) {
        this.progress = progress;
    }

    /** Adds the moves of one pin or family. They run one after the other, because each counts on the blocks of those before it. */
    synchronized void add(List<Move> moves) {
        if (!aborted) {
            moves.forEach(move -> waiting.add(new Waiting(move, moves.get(0).cid())));
        }
    }

    /** The next move that is not delayed, of a family that has none in flight. */
    synchronized Optional<Move> take(Predicate<Move> delayed) {
        Set<Cid> passed = new HashSet<>();
        for (Iterator<Waiting> moves = waiting.iterator(); moves.hasNext(); ) {
            Waiting next = moves.next();
            if (!inFlight.containsKey(next.family()) && passed.add(next.family()) && !delayed.test(next.move())) {
                moves.remove();
                inFlight.put(next.family(), next.move());
                return Optional.of(next.move());
            }
        }
        return Optional.empty();
    }

    synchronized void finished(Move move, boolean moved) {
        if (!inFlight.values().remove(move)) {
            return;
        }
        progress = progress.after(move, moved);
        if (moved) {
            failuresInARow.remove(move.target());
            abortedPlans.remove(move.target());
            return;
        }
        if (pinFailures.size() < MAX_FAILED_PINS || pinFailures.containsKey(move.cid())) {
            pinFailures.merge(move.cid(), 1, Integer::sum);
        }
        if (failuresInARow.merge(move.target(), 1, Integer::sum) == MAX_FAILURES_IN_A_ROW) {
            abortedPlans.merge(move.target(), 1, Integer::sum);
            aborted = true;
            waiting.clear();
        }
    }

    /** Whether so many moves to one target have failed that the rest of the plan is void. */
    synchronized boolean isAborted() {
        return aborted;
    }

    synchronized void planned(MovePlan.Work work) {
        aborted = false;
        failuresInARow.clear();
        progress = progress.planning(work);
    }

    synchronized void dropWaiting() {
        waiting.clear();
    }

    synchronized void forgetInFlight() {
        inFlight.clear();
    }

    /** Gives failed pins and targets another chance, because the circumstances have changed. */
    synchronized void forgetFailures() {
        pinFailures.clear();
        failuresInARow.clear();
        abortedPlans.clear();
    }

    synchronized int waiting() {
        return waiting.size();
    }

    synchronized int inFlight() {
        return inFlight.size();
    }

    synchronized Rebalance.Progress progress() {
        return progress;
    }

    synchronized Set<Cid> failedPins() {
        return failedRepeatedly(pinFailures);
    }

    synchronized Set<PeerId> failingTargets() {
        return failedRepeatedly(abortedPlans);
    }

    private static <T> Set<T> failedRepeatedly(Map<T, Integer> failures) {
        return failures.entrySet().stream()
                .filter(entry -> entry.getValue() >= FAILED_PLANS)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
