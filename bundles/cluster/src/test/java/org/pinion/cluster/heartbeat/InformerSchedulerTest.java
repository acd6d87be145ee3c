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
package org.pinion.cluster.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.spi.informer.Informer;

/** A third-party informer that misbehaves is named in the log, and the peer keeps running. */
class InformerSchedulerTest {
    private final Fakes fakes = new Fakes();
    private final InformerScheduler measuring = new InformerScheduler(fakes.peer, new MetricPublisher(fakes.peer));
    private final PrintStream console = System.err;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private Supplier<CompletionStage<List<Informer.Reading>>> answer = () -> null;

    @AfterEach
    void giveTheConsoleBack() {
        System.setErr(console);
    }

    @Test
    void informerThatFailsIsNamedOnceAndWhenTheReasonChangesAndWhenItWorks() {
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        fakes.informers.add(new Stranger());
        measuring.start();
        fakes.executors.advance(Duration.ofHours(1));
        assertThat(lines()).singleElement().asString().contains("informer weather (", "it returned null");

        answer = () -> {
            throw new IllegalStateException("no window");
        };
        fakes.executors.advance(Duration.ofHours(1));
        assertThat(lines()).hasSize(2).last().asString().contains("failed for a different reason after", "no window");

        answer = () -> CompletableFuture.completedFuture(null);
        fakes.executors.advance(Duration.ofHours(1));
        assertThat(lines()).hasSize(3).last().asString().contains("null instead of readings");
        answer = () -> CompletableFuture.completedFuture(Arrays.asList((Informer.Reading) null));
        fakes.executors.advance(Duration.ofHours(1));
        assertThat(lines()).hasSize(4).last().asString().contains("a reading that is null");

        answer = () -> CompletableFuture.completedFuture(List.of(new Informer.Reading("sun", "1", 1, false, true)));
        fakes.executors.advance(Duration.ofHours(1));
        assertThat(fakes.monitor.latest("sun")).hasSize(1);
        answer = () -> null;
        fakes.executors.advance(Duration.ofMinutes(1));
        assertThat(lines()).last().asString().contains("failed: it returned null");
    }

    @Test
    void informerThatHangsIsNamedAndNotAskedAgain() {
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        CompletableFuture<List<Informer.Reading>> never = new CompletableFuture<>();
        int[] asked = {0};
        answer = () -> {
            asked[0]++;
            return never;
        };
        fakes.informers.add(new Stranger());
        measuring.start();
        fakes.executors.advance(Duration.ofHours(1));
        measuring.measureSoon();
        assertThat(asked[0]).isEqualTo(1);
        assertThat(lines()).singleElement().asString().contains("weather", "no response within 30 s");
        assertThat(fakes.informers.problems()).singleElement().asString().contains("plugin-hangs", "Stranger");
        never.complete(List.of());
        assertThat(fakes.informers.problems()).isEmpty();
        assertThat(asked[0]).isEqualTo(2);
    }

    private List<String> lines() {
        return log.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.contains("informer") && line.contains(" failed"))
                .toList();
    }

    private final class Stranger implements Informer {
        @Override
        public String name() {
            return "weather";
        }

        @Override
        public Duration ttl() {
            return Duration.ofSeconds(2);
        }

        @Override
        public CompletionStage<List<Reading>> measure() {
            return answer.get();
        }
    }
}
