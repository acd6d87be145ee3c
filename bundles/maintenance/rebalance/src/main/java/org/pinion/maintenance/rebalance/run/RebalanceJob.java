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
import org.jspecify.annotations.Nullable;
import org.pinion.maintenance.rebalance.run.Rebalance.State;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.MoveSource;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the cluster records on every peer, and drives the requested rebalance while this peer controls repairs. It has no timer unless
 * a rebalance is active or automatic rebalancing is on. Any thread.
 */
public final class RebalanceJob implements MoveSource {
    private static final Logger LOG = LoggerFactory.getLogger(RebalanceJob.class);
    private static final Duration TICK = Duration.ofSeconds(1);

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

    private final RebalanceParts parts;
    private final AutomaticRebalance automatic;
    private final Job job;
    private volatile @Nullable RebalanceRun run;
    private volatile @Nullable Rebalance recorded;
    private volatile Instant recordedSince;

    // Only the step uses this.
    private long reportedNanos;

    /** Follows the records from now on. */
    public RebalanceJob(RebalanceParts parts) {
        this.parts = parts;
        automatic = new AutomaticRebalance(parts);
        recordedSince = parts.now();
        // An election of its own could choose another peer than the one that makes the moves.
        job = parts.job("rebalance.planning", JobScope.EVERY_PEER)
                .needs(parts.records.rows.storage())
                .build(this::follow);
        parts.records.rows.listen(key -> job.wake());
        job.wake();
    }

    /** Looks at the records, the settings and the controller soon. Never blocks. */
    public void refresh() {
        job.wake();
    }

    private Next follow(JobRun step) {
        Rebalance status = parts.records.read();
        observe(status);
        boolean driving = status.state().isActive() && parts.isControlling();
        RebalanceRun current = run;
        if (current != null && !(driving && current.status().id().equals(status.id()))) {
            run = null;
            step.progress("");
            if (status.state() == State.STOPPED && current.status().id().equals(status.id())) {
                parts.records.report(current.status().with(State.STOPPED, ""));
            }
            current = null;
        }
        if (driving) {
            if (current == null) {
                current = new RebalanceRun(parts, status);
                run = current;
                reportedNanos = parts.executors.nanoTime();
            }
            current.step(step);
            Rebalance.Progress progress = current.status().progress();
            step.progress(progress.moves() + " of " + ReportTexts.count(progress.plannedMoves(), "move"));
            report(current.status(), status);
        }
        if (status.state().isActive()) {
            automatic.postpone();
            return Next.after(TICK);
        }
        RebalanceSettings now = parts.settings.get();
        return now.automatic() ? Next.after(automatic.check(now, step)) : Next.IDLE;
    }

    /** Every write is replicated, so only the end is written at once. */
    private void report(Rebalance status, Rebalance stored) {
        boolean due = parts.executors.nanoTime() - reportedNanos >= REPORT_INTERVAL.toNanos();
        if (!status.equals(stored) && (due || !status.state().isActive())) {
            parts.records.report(status);
            reportedNanos = parts.executors.nanoTime();
        }
    }

    private void observe(Rebalance status) {
        Rebalance before = recorded;
        boolean other = before == null || !before.id().equals(status.id());
        if (before == null || other || before.state() != status.state()) {
            recordedSince = parts.now();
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

    private void announce(String type, Rebalance status, String message) {
        LOG.info("{}", message);
        parts.publish(type, message, Map.of("state", status.state().text()));
    }

    /** This peer's own view, which on the controlling peer is ahead of the records. Reads the disk. */
    public Rebalance localStatus() {
        // The run is read first: it is dropped only after its end has been recorded.
        RebalanceRun current = run;
        return withRun(parts.records.read(), current);
    }

    /** As {@link #localStatus}, from memory; empty unless this peer controls. Never blocks. */
    public Optional<Rebalance> controlledStatus() {
        Rebalance status = recorded;
        return status == null || !parts.isControlling() ? Optional.empty() : Optional.of(withRun(status, run));
    }

    /** When this peer saw the recorded state begin. */
    public Instant stateSince() {
        return recordedSince;
    }

    private static Rebalance withRun(Rebalance stored, @Nullable RebalanceRun current) {
        if (current == null || !current.status().id().equals(stored.id())) {
            return stored;
        }
        Rebalance live = current.status();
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
        // The job may be busy with a long scan, and no move may begin after a stop.
        Rebalance stored = parts.records.read();
        if (!stored.state().isActive() || !stored.id().equals(current.status().id())) {
            return Optional.empty();
        }
        Optional<Move> move = current.take();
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
}
