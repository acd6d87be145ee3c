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
package org.pinion.itests.testkit.fakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.pinion.spi.exec.Lane;

class ManualExecutorsTest {
    private final ManualExecutors executors = new ManualExecutors();
    private final Lane one = executors.lane("one", 1);
    private final Lane other = executors.lane("other", 1);
    private final List<String> ran = new ArrayList<>();

    @Test
    void closingALaneCancelsOnlyItsOwnTimers() {
        one.schedule(Duration.ofSeconds(1), () -> ran.add("one"));
        other.schedule(Duration.ofSeconds(1), () -> ran.add("other"));
        one.close();
        executors.advance(Duration.ofSeconds(1));
        assertThat(ran).containsExactly("other");
        assertThatThrownBy(() -> one.execute(() -> {})).hasMessage("one is closed");
    }

    @Test
    void aFullLaneTakesOnlyWhatMustNotBeLost() {
        executors.pause();
        one.execute(() -> ran.add("first"));
        assertThatThrownBy(() -> one.execute(() -> ran.add("refused"))).isInstanceOf(RejectedExecutionException.class);
        one.executeAlways(() -> ran.add("always"));
        executors.run();
        assertThat(ran).containsExactly("first", "always");
    }

    @Test
    void aLaneRecognizesOnlyItsOwnTasks() {
        one.execute(one::assertInside);
        assertThatThrownBy(one::assertInside).hasMessage("must run in lane one");
        assertThatThrownBy(() -> other.execute(one::assertInside)).hasMessage("must run in lane one");
    }
}
