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
package org.pinion.api.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.ManualExecutors;

/** Timeouts of requests. */
class RequestDeadlineTest {
    @Test
    void aPerBlockTimeoutRestartsWithEachBlock() {
        ManualExecutors executors = new ManualExecutors();
        RequestDeadline deadline = RequestDeadline.perBlock(Duration.ofSeconds(30), executors);
        for (int block = 0; block < 100; block++) {
            executors.advance(Duration.ofSeconds(29));
            assertThat(deadline.left()).isPositive();
            deadline.step();
        }
        executors.advance(Duration.ofSeconds(31));
        assertThatThrownBy(deadline::left).isInstanceOf(KuboApiException.class);
    }
}
