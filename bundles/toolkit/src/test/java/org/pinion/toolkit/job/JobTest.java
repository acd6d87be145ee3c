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
package org.pinion.toolkit.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.json.model.jobs.JobState;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.ManagedJob;
import org.pinion.toolkit.internal.ScanBudget;
import org.pinion.toolkit.job.internal.KeyQueue;
import org.pinion.toolkit.job.internal.RetryLaterException;
import org.pinion.toolkit.job.internal.Scan;

class JobTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ManualExecutors executors = new ManualExecutors();
    private final TestServices services = new TestServices();
    private final Parts parts = new Parts(services.context());
    private final long start = executors.nanoTime();

    /** The second of each step. */
    private final List<Long> steps = new ArrayList<>();

    private JobBuilder define() {
        return Job.define("sample", JobScope.EVERY_PEER, parts, executors);
    }

    private Job start(JobBuilder builder, Job.Step step) {
        Job job = builder.build(run -> {
            steps.add(TimeUnit.NANOSECONDS.toSeconds(executors.nanoTime() - start));
            return step.run(run);
        });
        job.wake();
        return job;
    }

    private ManagedJob managed() {
        return services.part(ManagedJob.class).now();
    }

    @Test
    void wakesThatComeTogetherCauseOneStep() {
        Job job = start(define().debounce(SECOND), run -> Next.IDLE);
        job.wake();
        executors.advance(Duration.ofSeconds(10));
        job.wake();
        executors.advance(Duration.ofHours(1));

        assertThat(steps).containsExactly(1L, 11L);
    }

    @Test
    void aWakeDuringAStepCausesAnotherAfterIt() {
        List<CompletableFuture<Next>> running = new ArrayList<>();
        Job job = define().buildAsync(run -> {
            running.add(0, new CompletableFuture<>());
            return running.get(0);
        });
        job.wake();
        job.wake();
        assertThat(running).hasSize(1);

        running.get(0).complete(Next.IDLE);
        assertThat(running).hasSize(2);
    }

    @Test
    void failuresBackOffDespiteWakesAndBecomeAProblemUntilAStepSucceeds() {
        Job job = start(define(), run -> {
            if (steps.size() <= 6) {
                throw new IOException("no\npaper");
            }
            return Next.IDLE;
        });
        job.wake();
        executors.advance(Duration.ofSeconds(30));
        assertThat(managed().problem()).isEmpty();
        executors.advance(SECOND);
        assertThat(steps).containsExactly(0L, 1L, 3L, 7L, 15L, 31L);
        assertThat(managed().problem().orElseThrow().text()).contains("sample keeps failing: no paper");

        job.retryNow();
        assertThat(managed().problem()).isEmpty();
        assertThat(managed().state())
                .extracting(JobState::state, JobState::lastError, JobState::failures)
                .containsExactly("idle", "no paper", 6L);
    }

    @Test
    void aStepCanLengthenItsBackoff() {
        start(define(), run -> {
            throw new RetryLaterException("rate limit", Duration.ofMinutes(2));
        });
        executors.advance(Duration.ofMinutes(3));

        assertThat(steps).containsExactly(0L, 120L);
    }

    @Test
    void aPacedJobRestsInProportionToItsStep() {
        start(define().paced(3, Duration.ofMinutes(1)), run -> {
            executors.advance(steps.size() == 1 ? SECOND : Duration.ZERO);
            return steps.size() == 1 ? Next.NOW : Next.IDLE;
        });
        executors.advance(Duration.ofMinutes(1));

        assertThat(steps).containsExactly(0L, 4L);
    }

    @Test
    void aJobWaitsForItsComponentsAndEndsWithItsParts() {
        start(define().needs(parts.of(Runnable.class)), run -> Next.after(SECOND));
        executors.advance(Duration.ofSeconds(5));
        assertThat(managed().state().progress()).isEqualTo("waits for Runnable");

        services.put(Runnable.class, () -> {});
        executors.advance(SECOND);
        parts.close();
        executors.advance(Duration.ofMinutes(1));
        assertThat(steps).containsExactly(5L, 6L);
        assertThat(managed()).isNull();
    }

    @Test
    void aFailingKeyIsReportedAndDelaysNoOther() {
        KeyQueue<String> queue = new KeyQueue<>(executors, 2);
        List<Integer> parsed = new ArrayList<>();
        queue.add("bad", Duration.ZERO);
        queue.add("1", Duration.ofHours(1));
        queue.add("1", SECOND);
        assertThat(queue.add("2", SECOND)).isFalse();
        Job job = start(
                define(),
                run -> queue.process(run, key -> {
                    parsed.add(Integer.valueOf(key));
                    return Next.IDLE;
                }));
        executors.advance(Duration.ofSeconds(10));

        assertThat(steps).containsExactly(0L, 1L, 2L, 6L);
        assertThat(parsed).containsExactly(1);
        assertThat(job.failure().orElseThrow()).startsWith("bad: ");
    }

    @Test
    void scansResumeAndShareOneBudget() {
        services.put(ScanBudget.class, new ScanBudget());
        NavigableSet<Integer> rows = new TreeSet<>(List.of(1, 2, 3));
        Scan.Source<Integer, Integer> source = after -> Cursor.of(after == null ? rows : rows.tailSet(after, false));
        Scan<Integer, Integer> slow = new Scan<>(parts, executors, source, row -> row);
        Scan<Integer, Integer> other = new Scan<>(parts, executors, source, row -> row);
        List<Integer> seen = new ArrayList<>();
        slow.advance(row -> {
            executors.advance(Duration.ofSeconds(3));
            return false;
        });
        other.advance(row -> !seen.add(row));

        assertThat(other.advance(seen::add)).isFalse();
        assertThat(other.next().delay()).contains(SECOND);
        executors.advance(SECOND);
        assertThat(other.advance(seen::add)).isTrue();
        assertThat(seen).containsExactly(1, 2, 3);
    }
}
