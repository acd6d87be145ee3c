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
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.queue.OperationTable;
import org.pinion.pintracker.common.queue.TrackerOperation;
import org.pinion.pintracker.common.reporting.FailureLog;
import org.pinion.pintracker.common.retention.Retention;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.state.internal.UnpinHolds;

/** Decides whether a CID may be unpinned now, and runs the unpins on the IPFS node. In the tracker's lane. */
final class Unpinner {
    /** The reference has one worker for unpins; more keep unpins of remote pins from holding up the others. */
    static final int CONCURRENT = 4;

    private final Dependencies dependencies;
    private final OperationTable operations;
    private final ResultRecorder results;
    private final TrackRows rows;
    private int running;

    /**
     * The collaborators of the unpinner.
     *
     * @param clock the wall clock
     * @param operations the queued operations
     * @param results records and reports statuses
     * @param rows the tracker's rows
     * @param store has the holds of pins that left the pin set
     * @param retention keeps copies that are allocated elsewhere
     * @param keeps whether the copy of a CID that left the pin set stays
     * @param nodePins removes pins from the IPFS node
     * @param failures logs failed unpins
     * @param failed records a failure and schedules the retry
     * @param queueFull the error of an unpin that does not fit into the queue
     * @param workLeft called when an unpin did not fit into memory and must be queued later
     * @param runner runs an operation
     */
    record Dependencies(
            InstantSource clock,
            OperationTable operations,
            ResultRecorder results,
            TrackRows rows,
            Part<Datastore> store,
            Retention retention,
            Predicate<Cid> keeps,
            NodePinWriter nodePins,
            FailureLog failures,
            BiConsumer<Cid, TrackRow> failed,
            Supplier<String> queueFull,
            Runnable workLeft,
            Runner runner) {}

    /** Runs an operation on the IPFS node. */
    @FunctionalInterface
    interface Runner {
        /** Calls {@code end} in the lane, with the failure or null. */
        void run(TrackerOperation operation, Supplier<CompletableFuture<Void>> work, Consumer<@Nullable Throwable> end);
    }

    Unpinner(Dependencies dependencies) {
        this.dependencies = dependencies;
        operations = dependencies.operations;
        results = dependencies.results;
        rows = dependencies.rows;
    }

    /** Handles a CID that is not in the pin set. Returns whether an unpin was queued. */
    boolean removed(Cid cid, @Nullable TrackRow row) {
        Datastore store = dependencies.store.now();
        // Without a datastore the next catch-up decides.
        UnpinHolds.Hold hold = store == null ? UnpinHolds.Hold.DEFERRED : UnpinHolds.of(store, cid);
        if (hold == UnpinHolds.Hold.KEPT) {
            operations.cancel(cid);
            results.forget(cid, TrackerStatus.UNPINNED);
        }
        if (hold != UnpinHolds.Hold.NONE) {
            return false;
        }
        if (isKept(cid)) {
            // The row stays, so that every catch-up asks again and no copy is forgotten.
            operations.cancel(cid);
            if (row == null) {
                results.report(cid, TrackerStatus.UNPINNED, 0); // a catch-up passes the row, and changes no status
            }
            return false;
        }
        return queue(cid, TrackerOperation.Kind.UNPIN, row);
    }

    /** A pin that failed or never ended has no copy to keep but that of an earlier pin, and an unpin that has begun is not undone. */
    private boolean isKept(Cid cid) {
        TrackerOperation operation = operations.get(cid);
        if ((operation != null && operation.kind() != TrackerOperation.Kind.PIN) || !dependencies.keeps.test(cid)) {
            return false;
        }
        TrackRow row = rows.get(cid);
        return row != null
                && (!row.phase().isFailure() || (row.phase() == TrackRow.Phase.PIN_ERROR && row.recursive()));
    }

    /** Handles a pin that is assigned to other peers. Returns whether an unpin was queued immediately. */
    boolean allocatedElsewhere(Pin pin) {
        Cid cid = pin.cid();
        if (pin.isEverywhere()) {
            return queue(cid, TrackerOperation.Kind.REMOTE, rows.get(cid)); // beyond a follower's share
        }
        interrupting(cid);
        TrackRow row = rows.get(cid);
        boolean interrupted = operations.cancel(cid);
        // An interrupted operation may have left a pin on the node; a failed pin is no longer this peer's error.
        if (row == null ? interrupted : row.phase() == TrackRow.Phase.PIN_ERROR) {
            row = TrackRow.lost(dependencies.clock.millis()).after(row);
            rows.put(cid, row);
        }
        if (row == null || dependencies.retention.retain(cid)) {
            results.report(cid, TrackerStatus.REMOTE, 0);
        }
        return false;
    }

    /** Prepares for cancelling a CID's operation. A running unpin may still take effect, so the copy counts as lost. */
    void interrupting(Cid cid) {
        TrackerOperation operation = operations.get(cid);
        if (operation != null && operation.kind() != TrackerOperation.Kind.PIN && operation.isRunning()) {
            rows.put(cid, TrackRow.lost(dependencies.clock.millis()).after(rows.get(cid)));
        }
    }

    /** Unpins a retained copy that is now replicated. */
    void released(Cid cid) {
        queue(cid, TrackerOperation.Kind.REMOTE, rows.get(cid));
    }

    private boolean queue(Cid cid, TrackerOperation.Kind kind, @Nullable TrackRow row) {
        int attempts = row != null && row.phase() == TrackRow.Phase.UNPIN_ERROR ? row.attempts() : 0;
        OperationTable.Outcome outcome = operations.unpin(cid, kind, attempts, dependencies.clock.instant());
        if (outcome == OperationTable.Outcome.FULL) {
            failed(cid, attempts, dependencies.queueFull.get());
        } else if (outcome == OperationTable.Outcome.QUEUED && kind == TrackerOperation.Kind.UNPIN) {
            results.report(cid, TrackerStatus.UNPIN_QUEUED, attempts);
        } else if (outcome == OperationTable.Outcome.DEFERRED && rows.get(cid) != null) {
            dependencies.workLeft.run(); // the catch-up finds it by its row
        }
        return outcome == OperationTable.Outcome.QUEUED || outcome == OperationTable.Outcome.DEFERRED;
    }

    /** Starts as many queued unpins as may run. */
    void dispatch(IpfsConnector node) {
        while (running < CONCURRENT) {
            TrackerOperation operation = operations.nextUnpin(dependencies.clock.instant());
            if (operation == null) {
                return;
            }
            running++;
            if (operation.kind() == TrackerOperation.Kind.UNPIN) {
                results.report(operation.cid(), TrackerStatus.UNPINNING, operation.attempts());
            }
            dependencies.runner.run(
                    operation,
                    () -> operation.kind() == TrackerOperation.Kind.REMOTE
                            ? dependencies.nodePins.unpinRemote(node, operation.cid())
                            : dependencies.nodePins.unpin(node, operation.cid()),
                    failure -> ended(operation, failure));
        }
    }

    private void ended(TrackerOperation operation, @Nullable Throwable failure) {
        running--;
        Cid cid = operation.cid();
        if (!operation.equals(operations.get(cid))) {
            return;
        }
        if (failure == null) {
            boolean remote = operation.kind() == TrackerOperation.Kind.REMOTE;
            results.forget(cid, remote ? TrackerStatus.REMOTE : TrackerStatus.UNPINNED);
        } else {
            String text = PinErrors.text(failure);
            dependencies.failures.failed("unpinning", cid, operation.attempts(), text);
            failed(cid, operation.attempts(), text);
        }
        operations.end(operation);
    }

    private void failed(Cid cid, int attempts, String error) {
        dependencies.failed.accept(
                cid, new TrackRow(TrackRow.Phase.UNPIN_ERROR, attempts, false, dependencies.clock.millis(), error));
    }
}
