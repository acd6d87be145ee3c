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
package org.pinion.pintracker.common;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.queue.OperationTable;
import org.pinion.pintracker.common.queue.TrackerOperation;
import org.pinion.pintracker.common.reporting.FailureLog;
import org.pinion.pintracker.common.reporting.QueueProblems;
import org.pinion.pintracker.common.reporting.TrackerMetrics;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.internal.PinFailurePolicy;

/** Queues pin operations, records their results, and counts them. Runs in the tracker's lane, unless noted. */
final class PinRunner {
    private final Dependencies dependencies;
    private final InstantSource clock;
    private final OperationTable operations;
    private final ResultRecorder results;
    private final TrackerMetrics figures = new TrackerMetrics();
    private final QueueProblems problems;

    /** An estimate of the pins that did not fit into memory and that the catch-up still has to queue. */
    private final AtomicInteger deferred = new AtomicInteger();

    /**
     * The collaborators of the runner.
     *
     * @param executors the source of time
     * @param operations the queued and running operations
     * @param results writes rows and reports statuses
     * @param rows the tracker's rows
     * @param failures logs failures
     * @param failurePolicy may turn a failure into a permanent one
     * @param failed records a failure and schedules its retry
     * @param queueFull the error of a pin that does not fit into the queue
     * @param workLeft called when a pin is left to the catch-up
     */
    record Dependencies(
            Executors executors,
            OperationTable operations,
            ResultRecorder results,
            TrackRows rows,
            FailureLog failures,
            Part<PinFailurePolicy> failurePolicy,
            BiConsumer<Cid, TrackRow> failed,
            Supplier<String> queueFull,
            Runnable workLeft) {}

    PinRunner(Dependencies dependencies) {
        this.dependencies = dependencies;
        clock = dependencies.executors.clock();
        operations = dependencies.operations;
        results = dependencies.results;
        problems = new QueueProblems(dependencies.executors);
    }

    /** Queues a pin. With {@code requested} it has precedence over automatic retries. */
    OperationTable.Outcome queue(Pin pin, @Nullable TrackRow row, boolean requested) {
        int attempts = row != null && row.phase() == TrackRow.Phase.PIN_ERROR ? row.attempts() : 0;
        OperationTable.Outcome outcome = operations.pin(pin, attempts, requested, clock.instant());
        if (outcome == OperationTable.Outcome.FULL) {
            failed(pin.cid(), attempts, false, dependencies.queueFull.get());
        } else if (outcome == OperationTable.Outcome.QUEUED) {
            results.report(pin.cid(), TrackerStatus.PIN_QUEUED, attempts);
        } else if (outcome == OperationTable.Outcome.DEFERRED) {
            defer(pin, row);
        }
        return outcome;
    }

    /** Cancels the running recursive fetch of a pin that has become direct. */
    void cancelRecursiveFetch(Pin pin) {
        TrackerOperation operation = pin.maxDepth() == 0 ? operations.get(pin.cid()) : null;
        if (operation != null && operation.isRecursive()) {
            // The node may complete the pin before the cancellation arrives.
            dependencies.rows.put(pin.cid(), TrackRow.lost(clock.millis()).withRecursive(true));
            operations.cancel(pin.cid());
        }
    }

    /** Queues a pin that was deferred, has failed or is lost; returns whether it is queued now. */
    boolean queueAgain(Pin pin, @Nullable TrackRow row, boolean requested) {
        if (row == null && operations.defersUser(pin)) {
            return true; // it stays deferred, and has been reported as queued before
        }
        boolean first = row == null || row.phase() == TrackRow.Phase.LOST;
        OperationTable.Outcome outcome = queue(pin, row, requested || first);
        if (outcome == OperationTable.Outcome.QUEUED && row == null) {
            deferred.updateAndGet(number -> Math.max(number - 1, 0));
        }
        return outcome == OperationTable.Outcome.QUEUED || outcome == OperationTable.Outcome.DEFERRED;
    }

    /** Defers a pin to the catch-up, which finds every CID of the pin set that has no row. */
    private void defer(Pin pin, @Nullable TrackRow row) {
        Cid cid = pin.cid();
        if (row != null && row.satisfies(pin)) {
            return; // pinning it again would only have confirmed the copy
        }
        // Only its row permits a downgrade, and leads to the unpin of a copy.
        if (row == null || row.needsDowngradeTo(pin) || row.phase() == TrackRow.Phase.PINNED) {
            results.report(cid, TrackerStatus.PIN_QUEUED, 0);
        } else {
            results.forget(cid, TrackerStatus.PIN_QUEUED);
        }
        deferred.incrementAndGet();
        if (!operations.defersUser(pin)) {
            dependencies.workLeft.run();
        }
    }

    /** Resets the count of deferred pins, because the catch-up has ended or everything is queued again. */
    void resetDeferred() {
        if (!operations.hasDeferredUsers()) {
            deferred.set(0);
        }
    }

    void begun() {
        figures.begun();
    }

    /**
     * Ends the operations of completed pins with one write, and returns the pins whose depth has changed while they ran.
     *
     * @param current reads a pin from the pin set
     */
    List<Pin> recordCompleted(List<CompletedPins.Completion> completions, Function<Cid, Optional<Pin>> current) {
        List<CompletedPins.Completion> ended =
                completions.stream().filter(next -> isCurrent(next.operation())).toList();
        List<Pin> changed = new ArrayList<>();
        List<Tracked> rows = new ArrayList<>();
        try {
            for (CompletedPins.Completion next : ended) {
                figures.succeeded();
                Pin now = current.apply(next.pin().cid()).orElse(null);
                rows.add(new Tracked(next.pin().cid(), now, TrackRow.pinned(next.pin(), clock.millis())));
                if (now != null && now.maxDepth() != next.pin().maxDepth()) {
                    changed.add(now);
                }
            }
            if (!rows.isEmpty()) {
                results.pinned(rows);
            }
        } finally {
            ended.forEach(next -> operations.end(next.operation()));
        }
        return changed;
    }

    /** Records pins that the node has made without an operation, with one write. {@code current} reads a pin from the pin set. */
    void recordReceived(List<Pin> pins, Function<Cid, Optional<Pin>> current) {
        List<Tracked> rows = new ArrayList<>();
        for (Pin pin : pins) {
            figures.begun();
            figures.succeeded();
            rows.add(new Tracked(
                    pin.cid(), current.apply(pin.cid()).orElse(null), TrackRow.pinned(pin, clock.millis())));
        }
        results.pinned(rows);
    }

    /** False if an opposing operation has replaced this one. */
    private boolean isCurrent(TrackerOperation operation) {
        return operation.equals(operations.get(operation.cid()));
    }

    /** Ends an operation that has failed. */
    void recordFailure(TrackerOperation operation, Pin pin, Throwable failure) {
        if (!isCurrent(operation)) {
            return;
        }
        figures.failed();
        String text = PinErrors.text(failure);
        PinFailurePolicy policy = dependencies.failurePolicy.now();
        text = policy == null ? text : policy.review(pin, text, operation.attempts());
        dependencies.failures.failed("pinning", operation.cid(), operation.attempts(), text);
        failed(operation.cid(), operation.attempts(), operation.priority(), text);
        operations.end(operation);
    }

    private void failed(Cid cid, int attempts, boolean priority, String error) {
        dependencies.failed.accept(
                cid, new TrackRow(TrackRow.Phase.PIN_ERROR, attempts, priority, clock.millis(), error));
    }

    /** The number of queued pins, including those that are not in memory. Any thread. */
    int queued() {
        return operations.queuedPins() + deferred.get();
    }

    /** The tracker's metrics, with the given numbers of running pins and retained copies. Any thread. */
    List<Figure> figures(int running, long retained) {
        return figures.now(queued(), operations.longestWait(clock.instant()), running, errors(), retained);
    }

    /** The problems of failed pins and of a stuck queue. Any thread. */
    List<Problem> problems() {
        return problems.check(queued(), errors(), figures.done());
    }

    private long errors() {
        return dependencies.rows.count(TrackRow.Phase.PIN_ERROR);
    }
}
