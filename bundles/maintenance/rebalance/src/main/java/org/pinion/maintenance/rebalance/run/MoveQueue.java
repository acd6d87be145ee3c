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
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.rebalance.plan.RebalancePlan;
import org.pinion.spi.placement.Move;

/** The moves of one rebalance that wait for the controller or are in flight, and how the others ended. Any thread. */
final class MoveQueue {
    /** How many moves are derived ahead. */
    static final int BATCH = 1024;

    private static final int MAX_FAILED_PINS = 10_000;
    private static final int MAX_FAILURES_IN_A_ROW = 8;

    private final Deque<Move> waiting = new ArrayDeque<>();
    private final Map<Cid, Move> inFlight = new HashMap<>();
    private final Set<Cid> failedPins = new HashSet<>();
    private final Map<PeerId, Integer> failuresInARow = new HashMap<>();
    private final Set<PeerId> failingTargets = new HashSet<>();
    private RebalanceStatus.Progress progress;

    MoveQueue(RebalanceStatus.Progress progress) {
        this.progress = progress;
    }

    synchronized void add(List<Move> moves) {
        waiting.addAll(moves);
    }

    /** The next move of a pin that has none in flight. */
    synchronized Optional<Move> take() {
        for (Iterator<Move> moves = waiting.iterator(); moves.hasNext(); ) {
            Move move = moves.next();
            if (!inFlight.containsKey(move.cid())) {
                moves.remove();
                inFlight.put(move.cid(), move);
                return Optional.of(move);
            }
        }
        return Optional.empty();
    }

    synchronized void finished(Move move, boolean moved) {
        if (!inFlight.remove(move.cid(), move)) {
            return;
        }
        progress = progress.after(move, moved);
        if (moved) {
            failuresInARow.remove(move.target());
            return;
        }
        if (failedPins.size() < MAX_FAILED_PINS) {
            failedPins.add(move.cid());
        }
        if (failuresInARow.merge(move.target(), 1, Integer::sum) >= MAX_FAILURES_IN_A_ROW) {
            failingTargets.add(move.target());
        }
    }

    synchronized void planned(RebalancePlan.Work work) {
        progress = progress.planning(work);
    }

    synchronized void dropWaiting() {
        waiting.clear();
    }

    synchronized void forgetInFlight() {
        inFlight.clear();
    }

    /** Gives failed pins and targets another chance, because the peers have changed. */
    synchronized void forgetFailures() {
        failedPins.clear();
        failuresInARow.clear();
        failingTargets.clear();
    }

    synchronized int waiting() {
        return waiting.size();
    }

    synchronized int inFlight() {
        return inFlight.size();
    }

    synchronized RebalanceStatus.Progress progress() {
        return progress;
    }

    synchronized Set<Cid> failedPins() {
        return Set.copyOf(failedPins);
    }

    synchronized Set<PeerId> failingTargets() {
        return Set.copyOf(failingTargets);
    }
}
