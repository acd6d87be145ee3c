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
package org.pinion.itests.simulator;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.LongRun;

/** {@code -Dpinion.seeds=N} runs more seeds, and {@code -Dpinion.seed=N} starts at another one. */
class RandomRunsTest {
    private static final long FIRST = Long.getLong("pinion.seed", 0);
    private static final long END = FIRST + Long.getLong("pinion.seeds", LongRun.isOn() ? 200 : 64);
    private static final long END_OF_QUICK = Math.min(FIRST + 8, END);

    @Test
    void everyAcknowledgedOwnerKeepsItsContentAndNothingElseRemains() {
        SeedRange.check(LongStream.range(FIRST, END_OF_QUICK));
    }

    @Test
    @Tag("slow")
    void aRemovalByAPeerThatOnlyTheRemovedOneHasAdmittedIsNotRevertedAgainAndAgain() {
        SeedRange.check(LongStream.of(2246));
    }

    @Test
    @Tag("slow")
    void theSameHoldsForTheRemainingSeeds() {
        SeedRange.check(LongStream.range(END_OF_QUICK, END).parallel());
    }
}
