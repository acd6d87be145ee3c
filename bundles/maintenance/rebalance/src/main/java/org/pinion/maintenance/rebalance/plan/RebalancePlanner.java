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
package org.pinion.maintenance.rebalance.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.Move;

/**
 * Plans a rebalance in bounded memory.
 *
 * <p>A survey finds each peer's target. Greedy passes are then added until the peers are near their targets or no move helps.
 * One or two are usually enough. A pass does not remember its moves: each later reading of the pins repeats the earlier passes.
 *
 * <p>Planning begins beyond the tolerance and ends within half of it. Because of this hysteresis a second plan is empty, even if
 * the capacities have changed a little.
 */
public final class RebalancePlanner {
    /** The most moves that a plan lists. */
    public static final int MAX_LISTED_MOVES = 1000;

    private static final int MAX_PASSES = 24;
    private static final int MAX_PASSES_TO_TARGETS = 8;

    private final PlanInput input;
    private final Supplier<Cursor<SizedPin>> pins;
    private final FillSurvey survey;
    private final List<BalancingPass> passes = new ArrayList<>();
    private double[] loads;
    private int scans = 1;
    private long moves;
    private double bytes;
    private final PriorityQueue<Move> largest = new PriorityQueue<>(Comparator.comparingLong(Move::bytes));

    private RebalancePlanner(PlanInput input, Supplier<Cursor<SizedPin>> pins) {
        this.input = input;
        this.pins = pins;
        try (Cursor<SizedPin> cursor = pins.get()) {
            survey = new FillSurvey(input, cursor);
        }
        loads = survey.allocated();
    }

    /**
     * Makes a plan. It fails as the cursors do.
     *
     * @param pins opens the pins in the order of their CIDs; called several times
     */
    public static MovePlan plan(PlanInput input, Supplier<Cursor<SizedPin>> pins) {
        return new RebalancePlanner(input, pins).plan();
    }

    private MovePlan plan() {
        if (survey.distanceFromTargets(loads) > input.tolerance() && hasWorthwhileMove()) {
            for (BalancingPass.Kind kind : BalancingPass.Kind.values()) {
                int limit = kind.followsTargets ? MAX_PASSES_TO_TARGETS : MAX_PASSES;
                boolean again = true;
                while (again && passes.size() < limit && survey.distanceFromTargets(loads) > input.tolerance() / 2) {
                    again = addPass(kind) && kind.revisits;
                }
            }
        }
        List<Move> listed = new ArrayList<>(largest);
        listed.sort(Comparator.comparingLong(Move::bytes).reversed().thenComparing(Move::cid));
        return new MovePlan(survey, passes, loads, new MovePlan.Work(moves, (long) bytes, listed, scans));
    }

    /** Ends at the first such move, so it reads all pins only if the plan is empty. */
    private boolean hasWorthwhileMove() {
        BalancingPass probe = new BalancingPass(survey, BalancingPass.Kind.PAIRWISE, input.tolerance(), null);
        MoveGenerator generator = new MoveGenerator(survey, List.of(probe));
        try (Cursor<SizedPin> cursor = pins.get()) {
            for (SizedPin pin = cursor.next(); pin != null; pin = cursor.next()) {
                if (!generator.movesOf(pin).isEmpty()) {
                    return true;
                }
            }
        }
        scans++;
        return false;
    }

    /** Tries one more pass after the earlier ones, and keeps it if it reassigned anything. */
    private boolean addPass(BalancingPass.Kind kind) {
        BalancingPass pass = new BalancingPass(
                survey, kind, input.tolerance() / 2, passes.isEmpty() ? null : passes.get(passes.size() - 1));
        List<BalancingPass> chain = new ArrayList<>();
        passes.forEach(earlier -> chain.add(earlier.restarted()));
        chain.add(pass);
        MoveGenerator generator = new MoveGenerator(survey, chain);
        scans++;
        moves = 0;
        bytes = 0;
        largest.clear();
        pins.get().forEach(pin -> generator.movesOf(pin).forEach(this::count));
        if (pass.reassigned() == 0) {
            return false;
        }
        passes.add(pass);
        loads = pass.loads();
        return true;
    }

    private void count(Move move) {
        moves++;
        bytes += (double) move.bytes();
        largest.add(move);
        if (largest.size() > MAX_LISTED_MOVES) {
            largest.remove();
        }
    }
}
