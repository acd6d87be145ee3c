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
package org.pinion.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PaceTest {
    private static final long REST = Pace.REST.toNanos();

    private final Pace pace = new Pace();
    private final Pace.Follower first = pace.add(0);
    private final Pace.Follower second = pace.add(0);

    private void deliver(Pace.Follower follower, long entry, long sent) {
        pace.delivered(follower, new Pace.Delivery(sent, entry, entry));
    }

    @Test
    void whoWasNotNeededForTheMajorityRests() {
        deliver(first, 1, 0);
        deliver(second, 1, 0);

        assertThat(pace.rest(first, 1)).isZero();
        assertThat(pace.rest(second, 1)).isEqualTo(REST - 1);
        assertThat(pace.rest(second, REST)).isZero();
    }

    @Test
    void itTakesThePlaceOfOneThatAnswersNoMore() {
        deliver(first, 1, 0);
        deliver(second, 1, 0);
        deliver(second, 2, REST);

        assertThat(pace.rest(second, REST)).isZero();
    }

    @Test
    void whoseClientsWaitDoesNotRest() {
        deliver(first, 2, 0);
        deliver(second, 1, 0);
        pace.writes(second, 1);
        assertThat(pace.rest(second, 1)).isZero();

        deliver(second, 2, 2);
        assertThat(pace.rest(second, 3)).isZero();
    }

    @Test
    void newsComeOnceInARestUnlessItsClientsWait() {
        assertThat(pace.isNewsDue(first, 0)).isTrue();
        pace.told(first, 0);
        pace.told(second, 0);
        pace.writes(second, 1);
        assertThat(pace.isNewsDue(first, REST - 1)).isFalse();
        assertThat(pace.isNewsDue(first, REST)).isTrue();
        assertThat(pace.isNewsDue(second, 2)).isTrue();
    }

    @Test
    void whoCatchesUpDoesNotRest() {
        deliver(first, 1000, 0);
        pace.delivered(second, new Pace.Delivery(0, 64, 1000));

        assertThat(pace.rest(second, 1)).isZero();
    }

    @Test
    void enoughForAMajorityAreAwakeWhateverTheOrderOfAnswers() {
        Random random = new Random(1);
        List<Pace.Follower> all = new ArrayList<>(List.of(first, second));
        for (int members = 3; members <= 7; members++) {
            for (int step = 0; step < 1000; step++) {
                deliver(all.get(random.nextInt(all.size())), members * 1000L + step / 10, 0);

                assertThat(all).filteredOn(one -> pace.rest(one, 1) == 0).hasSizeGreaterThanOrEqualTo(members / 2);
            }
            all.add(pace.add(0));
        }
    }
}
