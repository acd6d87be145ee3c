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

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.json.model.jobs.JobState;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the results of a job's steps, and decides when it counts as failing. Thread-safe. */
final class JobHistory {
    /** Other peers are preferred for this long after a job was failing. Otherwise it would return as soon as it had no work left to fail on. */
    static final Duration PROBATION = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.toolkit");
    private static final int FAILURES_UNTIL_FAILING = 3;
    private static final Duration TIME_UNTIL_FAILING = Duration.ofSeconds(30);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(10);
    private static final int MAX_ERROR_LENGTH = 400;

    private final String name;
    private final Executors executors;
    private long runs;
    private long failures;
    private long busyNanos;
    private long streak;
    private long streakNanos;
    private long warnAgainNanos;
    private long probationEndNanos;
    private String lastError = "";
    private @Nullable Instant lastRun;
    private @Nullable Instant lastErrorAt;
    private @Nullable Instant failingSince;

    JobHistory(String name, Executors executors) {
        this.name = name;
        this.executors = executors;
        warnAgainNanos = executors.nanoTime();
        probationEndNanos = warnAgainNanos;
    }

    synchronized void ended(long tookNanos, @Nullable Throwable failure) {
        runs++;
        busyNanos += tookNanos;
        lastRun = executors.clock().instant();
        if (failure == null) {
            forgetFailures();
        } else {
            failed(ClusterException.of(failure));
        }
    }

    private void failed(ClusterException failure) {
        long now = executors.nanoTime();
        failures++;
        streakNanos = streak++ == 0 ? now : streakNanos;
        // A message may quote another server.
        String text = failure.getMessage().replaceAll("\\p{Cntrl}", " ");
        lastError = text.length() > MAX_ERROR_LENGTH ? text.substring(0, MAX_ERROR_LENGTH) + "…" : text;
        lastErrorAt = lastRun;
        if (failingSince == null
                && streak >= FAILURES_UNTIL_FAILING
                && now - streakNanos >= TIME_UNTIL_FAILING.toNanos()) {
            failingSince = lastRun;
        }
        if (failingSince != null) {
            probationEndNanos = now + PROBATION.toNanos();
        }
        // A component that is being replaced or a peer that restarts is no reason for a warning unless it lasts.
        if ((failure.code().retryable() && failingSince == null) || now - warnAgainNanos < 0) {
            LOG.debug("the job {} failed and is retried: {}", name, lastError);
        } else {
            warnAgainNanos = now + WARNING_INTERVAL.toNanos();
            LOG.warn(
                    "the job {} failed and is retried: {}",
                    name,
                    lastError,
                    failure.code() == ErrorCode.INTERNAL ? failure.getCause() : null);
        }
    }

    synchronized void forgetFailures() {
        streak = 0;
        failingSince = null;
    }

    synchronized boolean isOnProbation() {
        return failingSince != null || executors.nanoTime() - probationEndNanos < 0;
    }

    /** The failures since the last success. */
    synchronized long streak() {
        return streak;
    }

    synchronized Optional<String> failure() {
        return streak == 0 ? Optional.empty() : Optional.of(lastError);
    }

    synchronized Optional<Problem> problem() {
        return Optional.ofNullable(failingSince)
                .map(since -> new Problem(
                        "job-failing",
                        "the job " + name + " keeps failing: " + lastError
                                + "; it is retried, and \"ipfs-cluster-ctl jobs ls\" shows where",
                        since));
    }

    synchronized JobState describe(JobScope scope, String state, String progress) {
        String scopeText = scope.name().toLowerCase(Locale.ROOT).replace('_', '-');
        return new JobState(
                name,
                scopeText,
                state,
                progress,
                inSeconds(lastRun),
                lastError,
                inSeconds(lastErrorAt),
                runs,
                failures,
                busyNanos / 1e9);
    }

    private static @Nullable Instant inSeconds(@Nullable Instant time) {
        return time == null ? null : time.truncatedTo(ChronoUnit.SECONDS);
    }
}
