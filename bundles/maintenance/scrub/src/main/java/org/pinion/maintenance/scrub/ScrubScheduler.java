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
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.maintenance.scrub.ScrubRows.Requests;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the scrub works: it starts passes, paces them, and obeys the operator's pauses. The work runs in short turns
 * on one worker, and a lane holds the timer between them. Thread-safe.
 */
final class ScrubScheduler implements AutoCloseable {
    static final Duration PAUSE = Duration.ofHours(24);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.scrub");

    /** Keeps the scrub out of the peer's start. */
    private static final Duration FIRST_DELAY = Duration.ofSeconds(5);

    private static final Duration TURN = Duration.ofMillis(100);
    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /** Timers do not follow the wall clock, which may be set or the machine suspended. */
    private static final Duration MAX_SLEEP = Duration.ofHours(1);

    private final ScrubServices services;
    private final ScrubRows rows;
    private final Lane lane;
    private final Workers worker;
    private volatile ScrubSettings settings;
    private volatile @Nullable ScrubPass pass;
    private volatile Requests requests = Requests.NONE;
    private volatile String error = "";
    private volatile boolean closed;

    // owned by the lane
    private Cancellable timer = () -> {};
    private boolean working;
    private boolean woken;

    // owned by the worker
    private boolean unsaved;
    private long savedNanos;

    ScrubScheduler(ScrubServices services, ScrubRows rows, ScrubSettings settings) {
        this.services = services;
        this.rows = rows;
        this.settings = settings;
        lane = services.executors().lane("maintenance.scrub.timer", 16);
        worker = services.executors().workers("maintenance.scrub", 1, 1);
        savedNanos = services.executors().nanoTime();
        lane.execute(() -> timer = lane.schedule(FIRST_DELAY, this::runTurn));
    }

    void configure(ScrubSettings changed) {
        settings = changed;
        wake();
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
        return error;
    }

    /** Ends a pause, starts a pass unless one is unfinished, and retries unrepaired damage. */
    void start() {
        services.node();
        synchronized (this) {
            ScrubPass current = load();
            request(new Requests(!current.progress().running, Instant.EPOCH));
            current.repair().retrySoon();
        }
        wake();
    }

    void pause() {
        synchronized (this) {
            load();
            request(new Requests(requests.start(), services.now().plus(PAUSE)));
        }
        wake();
    }

    private void request(Requests changed) {
        rows.putRequests(changed);
        requests = changed;
    }

    private void wake() {
        lane.executeAlways(this::runTurn);
    }

    private void runTurn() {
        timer.cancel();
        woken = working;
        if (working) {
            return;
        }
        working = true;
        worker.call("the scrub is stopping", this::turn)
                .whenComplete((delay, failure) -> lane.executeAlways(() -> turnEnded(delay, failure)));
    }

    private void turnEnded(@Nullable Duration delay, @Nullable Throwable failure) {
        working = false;
        if (closed) {
            return;
        }
        String text = failure == null ? "" : ClusterException.of(failure).getMessage();
        if (!text.isEmpty() && error.isEmpty()) {
            LOG.warn("the scrub is waiting: {}", text);
        }
        error = text;
        Duration next = woken ? Duration.ZERO : failure == null ? delay : RETRY_DELAY;
        if (next != null) {
            timer = lane.schedule(Collections.min(List.of(next, MAX_SLEEP)), this::runTurn);
        }
    }

    /** Returns the delay before the next turn; null if there is nothing to wait for. */
    private @Nullable Duration turn() {
        ScrubPass current = load();
        ScrubSettings now = settings;
        recordSchedule(current, now);
        if (requests.pausedUntil().isAfter(services.now())) {
            save(current);
            return until(requests.pausedUntil());
        }
        beginIfDue(current, now);
        long began = services.executors().nanoTime();
        long bytes = 0;
        while (!closed && now.timeFor(bytes).compareTo(TURN) < 0 && since(began).compareTo(TURN) < 0) {
            long cost = current.step();
            if (cost < 0) {
                save(current);
                return Stream.concat(current.repair().due().stream(), nextStart().stream())
                        .min(Comparator.naturalOrder())
                        .map(this::until)
                        .orElse(null);
            }
            unsaved = true;
            bytes += cost;
        }
        if (closed || since(savedNanos).compareTo(CHECKPOINT_INTERVAL) >= 0) {
            save(current);
        }
        return notNegative(now.timeFor(bytes).minus(since(began)));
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
        boolean due =
                now.automatic() && !now.nextStart(services.self(), progress).isAfter(services.now());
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
        return scheduled().map(progress -> now.nextStart(services.self(), progress));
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
        savedNanos = services.executors().nanoTime();
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(services.executors().nanoTime() - nanos);
    }

    private Duration until(Instant time) {
        return notNegative(Duration.between(services.now(), time));
    }

    private static Duration notNegative(Duration duration) {
        return duration.isNegative() ? Duration.ZERO : duration;
    }

    /** A successor resumes at the last checkpoint. */
    @Override
    public void close() {
        closed = true;
        lane.close();
        worker.close();
    }
}
