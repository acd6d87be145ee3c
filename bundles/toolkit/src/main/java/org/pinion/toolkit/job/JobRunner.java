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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.jobs.JobState;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.JobAssignment;
import org.pinion.toolkit.internal.ManagedJob;
import org.pinion.toolkit.job.internal.RetryLaterException;

/** Runs the steps of one job. Any thread; the fields that are neither final nor volatile belong to the lane. */
final class JobRunner implements Job, JobRun, ManagedJob {

    private final JobBuilder options;
    private final AsyncStep step;
    private final Lane lane;
    private final JobHistory history;
    private final AtomicBoolean woken = new AtomicBoolean();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    private volatile Cancellable lifetime = () -> {};
    private volatile Runnable listener = () -> {};
    private volatile @Nullable JobAssignment assignment;
    private volatile @Nullable Throwable partialFailure;
    private volatile @Nullable Cancellable timer;
    private volatile String progress = "";
    private volatile boolean assigned;
    private volatile boolean started;
    private volatile boolean paused;
    private volatile boolean running;

    private Cancellable probation = () -> {};
    private Next requested = Next.IDLE;
    private boolean retryRequested;
    private long dueNanos;
    private long notBeforeNanos;

    JobRunner(JobBuilder options, AsyncStep step) {
        this.options = options;
        this.step = step;
        lane = options.lane == null ? options.executors.lane("job." + options.name, 1) : options.lane;
        history = new JobHistory(options.name, options.executors);
        assigned = options.scope == JobScope.EVERY_PEER;
        notBeforeNanos = now();
    }

    Job register() {
        options.needed.forEach(part -> part.listen(this::conditionsChanged));
        Cancellable service = options.parts.provide(ManagedJob.class, this);
        lifetime = options.parts.untilClosed(() -> {
            closed.complete(true);
            service.cancel();
            Optional.ofNullable(timer).ifPresent(Cancellable::cancel);
            if (options.lane == null) {
                lane.closeNow();
            }
        });
        return this;
    }

    private long now() {
        return options.executors.nanoTime();
    }

    @Override
    public void wake() {
        if (!woken.get() && woken.compareAndSet(false, true)) {
            start();
            lane.executeAlways(() -> {
                // A step that has begun since then has seen the change.
                if (woken.get()) {
                    plan(options.debounce);
                }
            });
        }
    }

    @Override
    public void wakeAfter(Duration delay) {
        start();
        lane.executeAlways(() -> plan(delay));
    }

    @Override
    public void retryNow() {
        started = true;
        listener.run();
        lane.executeAlways(() -> {
            notBeforeNanos = now();
            retryRequested = running;
            plan(Duration.ZERO);
        });
    }

    private void start() {
        if (!started) {
            started = true;
            listener.run();
        }
    }

    private void conditionsChanged() {
        if (started) {
            retryNow();
        }
    }

    /** Makes the next step due after a delay, unless it is due sooner. */
    private void plan(Duration delay) {
        if (running) {
            requested = requested.orSooner(Next.after(delay));
            return;
        }
        long wait = Math.max(Math.max(0, TimeUnit.NANOSECONDS.convert(delay)), notBeforeNanos - now());
        Cancellable planned = timer;
        if (closed.isDone() || (planned != null && dueNanos - now() <= wait)) {
            return;
        }
        if (planned != null) {
            planned.cancel();
        }
        dueNanos = now() + wait;
        if (wait > 0) {
            timer = lane.schedule(Duration.ofNanos(wait), this::run);
        } else {
            timer = () -> {};
            lane.executeAlways(this::run);
        }
    }

    private void run() {
        timer = null;
        if (isStopping() || absent().isPresent()) {
            // The change of that condition plans the next step.
            return;
        }
        woken.set(false);
        running = true;
        partialFailure = null;
        long began = now();
        CompletionStage<Next> result;
        try {
            result = step.run(this).thenApply(next -> Objects.requireNonNull(next, "the step returned null"));
        } catch (Throwable failure) {
            result = CompletableFuture.failedStage(failure);
        }
        result.whenComplete((next, failure) -> lane.executeAlways(() -> ended(now() - began, next, failure)));
    }

    private void ended(long tookNanos, Next next, @Nullable Throwable failure) {
        running = false;
        if (closed.isDone()) {
            return;
        }
        boolean wasFailing = problem().isPresent();
        history.ended(tookNanos, failure == null ? partialFailure : failure);
        long rest = Math.min(tookNanos * options.restFactor, options.longestRest.toNanos());
        notBeforeNanos = now()
                + (failure == null || retryRequested
                        ? rest
                        : Math.max(rest, backoff(failure).toNanos()));
        Next due = failure == null ? next.orSooner(requested) : Next.NOW;
        requested = Next.IDLE;
        retryRequested = false;
        due.delay().ifPresent(this::plan);
        if (wasFailing != problem().isPresent()) {
            listener.run();
        }
    }

    private Duration backoff(Throwable failure) {
        Duration usual = options.backoff.after(history.streak());
        return ClusterException.of(failure) instanceof RetryLaterException later
                        && later.delay().compareTo(usual) > 0
                ? later.delay()
                : usual;
    }

    private Optional<String> absent() {
        return options.needed.stream()
                .filter(part -> part.now() == null)
                .map(Part::name)
                .findFirst();
    }

    @Override
    public void assign(JobAssignment changed) {
        if (options.scope == JobScope.EVERY_PEER || changed.equals(assignment)) {
            return;
        }
        boolean wasAssigned = assigned;
        int rank = changed.candidates().indexOf(changed.self());
        assignment = changed;
        assigned = options.scope == JobScope.ONE_PEER ? rank == 0 : rank >= 0;
        if (wasAssigned != assigned) {
            lane.executeAlways(this::restartProbation);
        }
        if (started) {
            lane.executeAlways(options.onAssignment);
            wakeAfter(Duration.ZERO);
        }
    }

    private void restartProbation() {
        probation.cancel();
        if (!assigned && history.streak() > 0) {
            probation = lane.schedule(JobHistory.PROBATION, history::forgetFailures);
        }
    }

    @Override
    public void setPaused(boolean pause) {
        if (options.pausable && paused != pause) {
            paused = pause;
            conditionsChanged();
        }
    }

    @Override
    public JobState state() {
        Optional<String> absent = absent();
        return history.describe(
                options.scope,
                absent.isPresent() ? "waiting" : activity(),
                absent.map(part -> "waits for " + part).orElse(assigned ? progress : ""));
    }

    private String activity() {
        if (paused) {
            return "paused";
        } else if (problem().isPresent()) {
            return "failing";
        } else if (started && !assigned) {
            return "standby";
        } else if (running) {
            return "running";
        }
        return failure().isPresent() ? "retrying" : timer == null ? "idle" : "scheduled";
    }

    @Override
    public Optional<Sharing> sharing() {
        if (options.scope == JobScope.EVERY_PEER) {
            return Optional.empty();
        }
        boolean offered = started && absent().isEmpty() && options.offered.getAsBoolean();
        return Optional.of(new Sharing(offered, history.isOnProbation(), options.writes, options.preference));
    }

    @Override
    public String name() {
        return options.name;
    }

    @Override
    public boolean isPausable() {
        return options.pausable;
    }

    @Override
    public Optional<Problem> problem() {
        return history.problem();
    }

    @Override
    public void listen(Runnable changed) {
        listener = changed;
    }

    @Override
    public boolean isAssigned() {
        return assigned;
    }

    @Override
    public List<PeerId> candidates() {
        JobAssignment current = assignment;
        return current == null ? List.of() : current.candidates();
    }

    @Override
    public Optional<String> failure() {
        return history.failure();
    }

    @Override
    public boolean isStopping() {
        return closed.isDone() || paused || !assigned;
    }

    @Override
    public boolean pause(Duration time) {
        return (time.isZero() || Waits.pause(time, closed)) && !isStopping();
    }

    @Override
    public Executor executor() {
        return lane::executeAlways;
    }

    @Override
    public void progress(String text) {
        progress = text;
    }

    @Override
    public void partlyFailed(Throwable failure) {
        partialFailure = failure;
    }

    @Override
    public boolean isMine(byte[] key, Predicate<PeerId> able) {
        JobAssignment current = assignment;
        return assigned
                && (options.scope != JobScope.ONE_PEER_PER_KEY || (current != null && current.isClosest(key, able)));
    }

    @Override
    public void close() {
        lifetime.cancel();
    }
}
