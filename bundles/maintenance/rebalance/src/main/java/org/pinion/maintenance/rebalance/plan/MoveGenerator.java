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
import java.util.List;
import org.pinion.spi.placement.Move;

/**
 * Derives the moves of a plan pin by pin, so that they are never all in memory. Each pin goes through all passes of the plan,
 * and only the difference between its first and last holders is moved. No copy therefore moves twice, however often the passes
 * reassign it. Not thread-safe.
 */
public final class MoveGenerator {
    private final PlanInput input;
    private final List<BalancingPass> passes;

    MoveGenerator(PlanInput input, List<BalancingPass> passes) {
        this.input = input;
        this.passes = passes;
    }

    /** The moves of the next pin, to be made one after the other. Offer every pin once, in the order of the CIDs. */
    public List<Move> movesOf(SizedPin sized) {
        Participants peers = input.participants();
        int[] before = peers.holders(sized.pin());
        if (!input.isMovable(sized, before)) {
            return List.of();
        }
        int[] after = before.clone();
        boolean changed = false;
        for (BalancingPass pass : passes) {
            changed |= pass.offer(sized, after, changed);
        }
        if (!changed) {
            return List.of();
        }
        List<Move> moves = new ArrayList<>(1);
        for (int slot = 0; slot < before.length; slot++) {
            if (BalancingPass.indexOf(after, before[slot]) < 0) {
                // If a former holder took this place, it keeps its copy, and its own replacement takes this one.
                int target = after[slot];
                for (int i = 0; i < before.length && BalancingPass.indexOf(before, target) >= 0; i++) {
                    target = after[BalancingPass.indexOf(before, target)];
                }
                moves.add(new Move(
                        sized.pin().cid(),
                        peers.get(before[slot]).id(),
                        peers.get(target).id(),
                        sized.bytes()));
            }
        }
        return moves;
    }
}
