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

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pinion.spi.placement.Move;

/**
 * Derives the moves of a plan pin by pin, so that they are never all in memory. Each pin goes through all passes of the plan,
 * and only the difference between its first and last holders is moved. No copy therefore moves twice, however often the passes
 * reassign it. Not thread-safe.
 */
public final class MoveGenerator {
    private final FillSurvey survey;
    private final List<BalancingPass> passes;
    private final Set<PinFamily> offered = new HashSet<>();

    MoveGenerator(FillSurvey survey, List<BalancingPass> passes) {
        this.survey = survey;
        this.passes = passes;
    }

    /** The moves of the next pin, or of its whole family if it is the first member. Offer every pin once, in the order of the CIDs. */
    public List<Move> movesOf(SizedPin sized) {
        PinFamily family = survey.familyOf(sized);
        if (sized.pin().isEverywhere() || (family.members().size() > 1 && !offered.add(family))) {
            return List.of();
        }
        FamilyCopies copies = new FamilyCopies(survey.input(), family);
        for (BalancingPass pass : passes) {
            pass.offer(copies);
        }
        return copies.moves();
    }
}
