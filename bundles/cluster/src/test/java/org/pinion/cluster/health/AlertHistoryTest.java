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
package org.pinion.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.cluster.common.Fakes.peer;

import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;

class AlertHistoryTest {
    private final Fakes fakes = new Fakes();
    private final AlertHistory history = new AlertHistory(fakes.peer);

    @Test
    void theLatestAlertsAreKeptNewestFirst() {
        for (int i = 0; i < AlertHistory.MAX_ALERTS + 5; i++) {
            history.alert(alert("freespace", 3));
        }
        history.alert(alert("ping", 3));
        assertThat(history.latest())
                .hasSize(AlertHistory.MAX_ALERTS)
                .extracting(alert -> alert.metric().name())
                .startsWith("ping", "freespace");
    }

    @Test
    void aFollowerKeepsOnlyAlertsAboutItself() {
        fakes.settings(Fakes.settings(true, false));
        history.alert(alert("ping", 3));
        history.alert(alert("freespace", 1));
        assertThat(history.latest()).extracting(alert -> alert.metric().peer()).containsExactly(SELF);
    }

    private Alert alert(String name, int number) {
        return new Alert(
                new Metric(name, peer(number), "", 1, true, 0, false, 0),
                fakes.executors.clock().instant());
    }
}
