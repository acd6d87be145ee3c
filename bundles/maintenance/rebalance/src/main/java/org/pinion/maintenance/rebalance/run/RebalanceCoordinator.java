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
package org.pinion.maintenance.rebalance.run;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.maintenance.rebalance.run.RebalanceStatus.State;
import org.pinion.spi.ClusterException;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.MoveSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the cluster records on every peer, and drives the requested rebalance while this peer controls. It has no timer unless
 * a rebalance is active or automatic rebalancing is on. Any thread.
 */
public final class RebalanceCoordinator implements MoveSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RebalanceCoordinator.class);
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

    private final RebalanceParts parts;
    private final Executors executors;
    private final Supplier<RebalanceSettings> settings;
    private final RebalanceRecords records;
    private final ClusterPlanner planner;
    private final AutomaticRebalance automatic;
    private final Lane timers;
    private final Workers worker;
    private final AtomicBoolean stepQueued = new AtomicBoolean();
    private volatile @Nullable RebalanceRun run;
    private volatile @Nullable RebalanceStatus recorded;
    private volatile Instant recordedSince;
    private volatile boolean closed;

    // Only the worker uses these.
    private @Nullable Cancellable timer;
    private long reportedNanos;

    /** Does nothing until {@link #refresh} is called. */
    public RebalanceCoordinator(RebalanceParts parts, Executors executors, Supplier<RebalanceSettings> settings) {
        this.parts = parts;
        this.executors = executors;
        this.settings = settings;
        records = new RebalanceRecords(parts.records());
        planner = new ClusterPlanner(parts, settings);
        automatic = new AutomaticRebalance(parts, planner, records, executors);
        timers = executors.lane("maintenance.rebalance.timer", 4);
        worker = executors.workers("maintenance.rebalance", 1, 2);
        recordedSince = executors.clock().instant();
    }

    /** Looks at the records, the settings and the controller soon. Never blocks. */
    public void refresh() {
        if (!closed && stepQueued.compareAndSet(false, true)) {
            try {
                worker.execute(this::step);
            } catch (RejectedExecutionException closing) {
                stepQueued.set(false);
            }
        }
    }

    private void step() {
        stepQueued.set(false);
        Optional<Duration> delay;
        try {
            delay = follow();
        } catch (CancellationException cancelled) {
            delay = Optional.of(TICK);
        } catch (ClusterException e) {
            LOG.debug("rebalance step failed, retrying: {}", e.getMessage());
            delay = Optional.of(RETRY);
        } catch (RuntimeException e) {
            LOG.warn("rebalance step failed, retrying", e);
            delay = Optional.of(RETRY);
        }
        if (timer != null) {
            timer.cancel();
        }
        timer = closed || delay.isEmpty() ? null : timers.schedule(delay.get(), this::refresh);
    }

    /** Returns when to look again. */
    private Optional<Duration> follow() {
        if (parts.records().now() == null) {
            // The arrival of the records causes the next step. Until then, next() hands out nothing.
            return Optional.empty();
        }
        RebalanceStatus status = records.read();
        observe(status);
        boolean driving = status.state().isActive() && parts.isControlling();
        RebalanceRun current = run;
        if (current != null && !(driving && current.status().id().equals(status.id()))) {
            current.cancel();
            run = null;
            if (status.state() == State.STOPPED && current.status().id().equals(status.id())) {
                records.report(current.status().with(State.STOPPED, ""));
            }
            current = null;
        }
        if (driving) {
            if (current == null) {
                current = new RebalanceRun(parts, planner, executors::nanoTime, status, records.expectedPeers());
                run = current;
                reportedNanos = executors.nanoTime();
            }
            current.step();
            report(current.status(), status);
        }
        if (status.state().isActive()) {
            automatic.postpone();
            return Optional.of(TICK);
        }
        RebalanceSettings now = settings.get();
        return now.automatic() ? Optional.of(automatic.check(now, () -> closed)) : Optional.empty();
    }

    /** Every write is replicated, so only the end is written at once. */
    private void report(RebalanceStatus status, RebalanceStatus stored) {
        boolean due = executors.nanoTime() - reportedNanos >= REPORT_INTERVAL.toNanos();
        if (!status.equals(stored) && (due || !status.state().isActive())) {
            records.report(status);
            reportedNanos = executors.nanoTime();
        }
    }

    private void observe(RebalanceStatus status) {
        RebalanceStatus before = recorded;
        boolean other = before == null || !before.id().equals(status.id());
        if (before == null || other || before.state() != status.state()) {
            recordedSince = executors.clock().instant();
        }
        recorded = status;
        // What a peer finds at its start is not news.
        if (before == null) {
            return;
        }
        if (other && status.state().isActive()) {
            announce(
                    "rebalance.started",
                    status,
                    status.automatic() ? "automatic rebalance started" : "rebalance started");
        } else if (!status.state().isActive()
                && status.state() != State.IDLE
                && (other || before.state().isActive())) {
            announce(
                    "rebalance.ended",
                    status,
                    "rebalance " + status.state().text() + " after "
                            + status.progress().moves() + " moves"
                            + (status.reason().isEmpty() ? "" : ": " + status.reason()));
        }
    }

    private void announce(String type, RebalanceStatus status, String message) {
        LOG.info("{}", message);
        EventLog events = parts.events().now();
        if (events != null) {
            events.publish(new Event(
                    type, Map.of("message", message, "state", status.state().text())));
        }
    }

    /** This peer's own view, which on the controlling peer is ahead of the records. Reads the disk. */
    public RebalanceStatus localStatus() {
        // The run is read first: it is dropped only after its end has been recorded.
        RebalanceRun current = run;
        return withRun(records.read(), current);
    }

    /** As {@link #localStatus}, from memory; empty unless this peer controls. Never blocks. */
    public Optional<RebalanceStatus> controlledStatus() {
        RebalanceStatus status = recorded;
        return status == null || !parts.isControlling() ? Optional.empty() : Optional.of(withRun(status, run));
    }

    /** When this peer saw the recorded state begin. */
    public Instant stateSince() {
        return recordedSince;
    }

    private static RebalanceStatus withRun(RebalanceStatus stored, @Nullable RebalanceRun current) {
        if (current == null || !current.status().id().equals(stored.id())) {
            return stored;
        }
        RebalanceStatus live = current.status();
        // An end is shown only once it is recorded, because until then a restart would resume the rebalance.
        if (stored.state().isActive()) {
            return live.state().isActive() ? live : live.with(State.RUNNING, "recording the result");
        }
        return stored.with(live.progress());
    }

    @Override
    public String reason() {
        return "rebalance";
    }

    @Override
    public Optional<Move> next() {
        RebalanceRun current = run;
        if (current == null) {
            return Optional.empty();
        }
        // The worker may be busy with a long scan, and no move may begin after a stop.
        RebalanceStatus stored = records.read();
        if (!stored.state().isActive() || !stored.id().equals(current.status().id())) {
            return Optional.empty();
        }
        Optional<Move> move = current.queue().take();
        if (move.isPresent() && current.queue().waiting() == MoveQueue.BATCH / 4) {
            refresh();
        }
        return move;
    }

    @Override
    public void finished(Move move, boolean moved) {
        RebalanceRun current = run;
        if (current != null) {
            current.queue().finished(move, moved);
            if (!moved || current.queue().inFlight() == 0) {
                refresh();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        RebalanceRun current = run;
        if (current != null) {
            current.cancel();
        }
        worker.close();
        timers.close();
    }
}
