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
package org.pinion.buckets;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.itests.simulator.SeedRange;
import org.pinion.itests.testkit.LongRun;

/** {@code -Dpinion.restore.seeds=N} runs more seeds, and {@code -Dpinion.restore.seed=N} starts at another one. */
class RandomRestoreTest {
    private static final long FIRST = Long.getLong("pinion.restore.seed", 0);
    private static final long END = FIRST + Long.getLong("pinion.restore.seeds", LongRun.isOn() ? 20 : 6);
    private static final long END_OF_QUICK = Math.min(FIRST + 2, END);

    @Test
    @Tag("slow")
    void aRestoreToAnyTimeEqualsAPlainMapAndCanBeUndone() {
        SeedRange.check(LongStream.range(FIRST, END_OF_QUICK), RandomRestoreRun::run);
    }

    @Test
    @Tag("slow")
    void theSameHoldsForTheRemainingSeeds() {
        SeedRange.check(LongStream.range(END_OF_QUICK, END), RandomRestoreRun::run);
    }
}
