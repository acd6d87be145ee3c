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
package org.pinion.pintracker.common.reporting;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.health.Problem;

class QueueProblemsTest {
    private final ManualExecutors executors = new ManualExecutors();
    private final QueueProblems problems = new QueueProblems(executors);

    @Test
    void aQueueIsStuckWhenNothingGetsDoneForLong() {
        assertThat(problems.check(5, 0, 0)).isEmpty();
        executors.advance(QueueProblems.STUCK_GRACE.minusSeconds(1));
        assertThat(problems.check(5, 0, 0)).isEmpty();
        executors.advance(Duration.ofSeconds(1));
        assertThat(problems.check(5, 0, 0)).extracting(Problem::code).containsExactly("queue-stuck");
        assertThat(problems.check(4, 0, 1)).as("one was done").isEmpty();
        executors.advance(QueueProblems.STUCK_GRACE);
        assertThat(problems.check(4, 0, 1)).as("counted from then on").isEmpty();
    }

    @Test
    void pinsThatFailedAreAProblemUntilNoneIsLeft() {
        assertThat(problems.check(0, 2, 2)).isEmpty();
        executors.advance(QueueProblems.FAILED_GRACE);
        assertThat(problems.check(0, 2, 2)).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("pins-failed");
            assertThat(problem.text()).startsWith("2 pins could not");
        });
        assertThat(problems.check(0, 0, 4)).isEmpty();
    }
}
