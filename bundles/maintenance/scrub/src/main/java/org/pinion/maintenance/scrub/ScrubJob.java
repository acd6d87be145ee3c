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
package org.pinion.maintenance.scrub;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.maintenance.scrub.ScrubRows.Requests;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;

/**
 * Starts passes, limits their read rate, and obeys {@code scrub pause}, which each peer stores for itself. After a restart it resumes at
 * the last checkpoint. Thread-safe.
 */
final class ScrubJob {
    static final Duration PAUSE = Duration.ofHours(24);

    /** Keeps the scrub out of the peer's start. */
    private static final Duration FIRST_DELAY = Duration.ofSeconds(5);

    private static final Duration TURN = Duration.ofMillis(100);
    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private final ScrubServices services;
    private final ScrubRows rows;
    private final Job job;
    private volatile ScrubSettings settings;
    private volatile @Nullable ScrubPass pass;
    private volatile Requests requests = Requests.NONE;

    // Only the step uses these.
    private boolean unsaved;
    private long savedNanos;

    ScrubJob(ScrubServices services, ScrubRows rows, ScrubSettings settings) {
        this.services = services;
        this.rows = rows;
        this.settings = settings;
        savedNanos = services.executors.nanoTime();
        job = services.job("scrub.pass", JobScope.EVERY_PEER)
                .backoff(new Backoff(RETRY_DELAY, RETRY_DELAY))
                .build(this::turn);
        job.wakeAfter(FIRST_DELAY);
    }

    void configure(ScrubSettings changed) {
        settings = changed;
        job.retryNow();
    }

    ScrubSettings settings() {
        return settings;
    }

    /** The stored state, which is loaded on first use; blocks on the disk. */
    synchronized ScrubPass load() {
        ScrubPass loaded = pass;
        if (loaded == null) {
            requests = rows.requests();
            loaded = new ScrubPass(services, rows);
            pass = loaded;
        }
        return loaded;
    }

    /** The state if it is loaded. Never blocks. */
    Optional<ScrubPass> loaded() {
        return Optional.ofNullable(pass);
    }

    Requests requests() {
        return requests;
    }

    /** Why the last turn failed; empty if it did not. */
    String error() {
        return job.failure().orElse("");
    }

    /** Ends a pause, starts a pass unless one is unfinished, and retries unrepaired damage. */
    void start() {
        services.node();
        synchronized (this) {
            ScrubPass current = load();
            request(new Requests(!current.progress().running, Instant.EPOCH));
            current.repair().retrySoon();
        }
        job.retryNow();
    }

    void pause() {
        synchronized (this) {
            load();
            request(new Requests(requests.start(), services.now().plus(PAUSE)));
        }
        job.retryNow();
    }

    private void request(Requests changed) {
        rows.putRequests(changed);
        requests = changed;
    }

    private Next turn(JobRun run) {
        ScrubPass current = load();
        ScrubSettings now = settings;
        recordSchedule(current, now);
        if (requests.pausedUntil().isAfter(services.now())) {
            save(current);
            run.progress("paused by \"scrub pause\"");
            return until(requests.pausedUntil());
        }
        beginIfDue(current, now);
        long began = services.executors.nanoTime();
        long bytes = 0;
        while (!run.isStopping()
                && now.timeFor(bytes).compareTo(TURN) < 0
                && since(began).compareTo(TURN) < 0) {
            long cost = current.step(run);
            if (cost < 0) {
                save(current);
                run.progress("");
                return Stream.concat(current.repair().due().stream(), nextStart().stream())
                        .min(Comparator.naturalOrder())
                        .map(this::until)
                        .orElse(Next.IDLE);
            }
            unsaved = true;
            bytes += cost;
        }
        if (run.isStopping() || since(savedNanos).compareTo(CHECKPOINT_INTERVAL) >= 0) {
            save(current);
        }
        run.progress(ReportTexts.pins(current.progress().pins.get()) + " and "
                + ReportTexts.size(current.progress().bytes.get()) + " read");
        return Next.after(now.timeFor(bytes).minus(since(began)));
    }

    private void recordSchedule(ScrubPass current, ScrubSettings now) {
        ScrubProgress progress = current.progress();
        if (now.automatic() == progress.scheduledSince.equals(Instant.EPOCH)) {
            progress.scheduledSince = now.automatic() ? services.now() : Instant.EPOCH;
            current.checkpoint();
        }
    }

    private synchronized void beginIfDue(ScrubPass current, ScrubSettings now) {
        ScrubProgress progress = current.progress();
        boolean due = now.automatic() && !now.nextStart(services.self, progress).isAfter(services.now());
        if (!progress.running && (due || requests.start())) {
            current.begin();
        }
        if (requests.start()) {
            request(new Requests(false, requests.pausedUntil()));
        }
    }

    /** When the next automatic pass starts; empty if none is planned. Never blocks. */
    Optional<Instant> nextStart() {
        ScrubSettings now = settings;
        return scheduled().map(progress -> now.nextStart(services.self, progress));
    }

    /** Since when the scrub is overdue; empty if it is not. Never blocks. */
    Optional<Instant> overdueSince() {
        return scheduled().map(settings::overdueAt).filter(services.now()::isAfter);
    }

    private Optional<ScrubProgress> scheduled() {
        return loaded().map(ScrubPass::progress)
                .filter(progress -> settings.automatic() && !progress.scheduledSince.equals(Instant.EPOCH));
    }

    private void save(ScrubPass current) {
        if (unsaved) {
            current.checkpoint();
            unsaved = false;
        }
        savedNanos = services.executors.nanoTime();
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(services.executors.nanoTime() - nanos);
    }

    private Next until(Instant time) {
        return Next.at(time, services.executors.clock());
    }
}
