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
package org.pinion.informer.numpin;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.config.TestSection;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.informer.Informer.Reading;
import org.pinion.spi.pintracker.internal.PinCount;

class NumPinInformerTest {
    @Test
    void itGivesTheTrackersCount() {
        TestServices services = new TestServices();
        NumPinInformer informer = new NumPinInformer(services.context(), TestSection.of("informer.numpin"));
        services.put(PinCount.class, () -> 2);
        assertThat(informer.measure().toCompletableFuture().join())
                .containsExactly(new Reading("numpin", "2", 0, false, true));
    }

    @Test
    void withoutATrackerTheReadingIsNotValid() {
        assertThat(new NumPinInformer(new TestServices().context(), TestSection.of("informer.numpin"))
                        .measure()
                        .toCompletableFuture()
                        .join())
                .containsExactly(new Reading("numpin", "0", 0, false, false));
    }

    @Test
    void theTimeToLiveIsThatOfItsSection() {
        NumPinInformer informer = new NumPinInformer(
                new TestServices().context(), TestSection.of("informer.numpin", Map.of("metric.ttl", "2s")));
        assertThat(informer.ttl()).isEqualTo(Duration.ofSeconds(2));
    }
}
