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
package org.pinion.maintenance.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.maintenance.placement.TaggedCluster.peer;
import static org.pinion.maintenance.placement.TaggedCluster.pin;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.spi.Pin;
import org.pinion.spi.health.Problem;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.placement.Move;

class ViolationJobTest {
    private final TaggedCluster cluster = new TaggedCluster();
    private final ViolationJob monitor = new ViolationJob(cluster.parts, cluster.engine, cluster.directory);

    @Test
    void violationsAreCountedByKindAndBecomeAProblemUntilTheyAreMended() {
        store(pin(1, "require region=us", 1));
        store(pin(2, "spread region", 1, 2));
        store(pin(3, "require eu", 1));
        store(pin(4, "spread region", 1, 2, 3));
        store(pin(5, "", 1, 2));

        assertThat(problemsLater())
                .singleElement()
                .satisfies(problem -> assertThat(problem.text())
                        .startsWith("3 pins break their placement rules")
                        .contains("p1 has region=eu instead of the required region=us"));
        assertThat(monitor.figures()).extracting(Figure::value).containsExactly(4.0, 1.0, 1.0, 1.0);

        IntStream.rangeClosed(1, 3).forEach(number -> store(pin(number, "", 1)));
        assertThat(problemsLater()).isEmpty();
    }

    @Test
    void theGroupsAreReadOnlyAfterARelevantChange() {
        problemsLater();
        store(pin(1, "", 1));
        cluster.tag(1, "region=ap", "disk=ssd");
        problemsLater();
        assertThat(cluster.scans).isEqualTo(1);

        store(pin(2, "require region=ap", 1));
        assertThat(problemsLater()).isEmpty();
        problemsLater();
        assertThat(cluster.scans).isEqualTo(2);

        cluster.tag(1, "region=eu", "disk=ssd");
        assertThat(problemsLater()).extracting(Problem::code).containsExactly("placement-violated");
    }

    @Test
    void aCrowdedCopyIsMovedOnceAnotherGroupCanTakeIt() {
        cluster.defaults("", "", "region");
        cluster.draining.add(peer(3));
        store(pin(1, "", 1, 2));
        assertThat(problemsLater()).isEmpty();
        assertThat(monitor.next()).isEmpty();

        cluster.draining.clear();
        problemsLater();
        assertThat(monitor.next()).contains(new Move(pin(1, "").cid(), peer(2), peer(3), 0));
        assertThat(monitor.next()).isEmpty();
    }

    @Test
    void aDefaultRuleWithATagThatNobodyReportsIsAProblem() {
        cluster.defaults("", "", "regoin");

        assertThat(problemsLater()).extracting(Problem::code).containsExactly("placement-tag-unknown");
    }

    private void store(Pin pin) {
        cluster.pins.put(pin.cid(), pin);
        monitor.pinned(pin);
    }

    private List<Problem> problemsLater() {
        for (int i = 0; i < 3; i++) {
            monitor.problems();
            cluster.executors.advance(Duration.ofMinutes(1));
        }
        return monitor.problems();
    }
}
