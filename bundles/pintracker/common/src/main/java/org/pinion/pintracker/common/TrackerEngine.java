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

import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.intake.PinThrottle;
import org.pinion.pintracker.common.intake.PinsetChangeQueue;
import org.pinion.pintracker.common.queue.OperationTable;
import org.pinion.pintracker.common.queue.TrackerOperation;
import org.pinion.pintracker.common.reporting.FailureLog;
import org.pinion.pintracker.common.reporting.OperationObserver;
import org.pinion.pintracker.common.retention.Retention;
import org.pinion.pintracker.common.retention.UnpinGate;
import org.pinion.pintracker.common.scheduling.PinScheduler;
import org.pinion.pintracker.common.scheduling.RetryScheduler;
import org.pinion.pintracker.common.share.PinAssignment;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.ReplicaCheck;
import org.pinion.spi.pintracker.internal.PinFailurePolicy;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.TrashAnchor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns changes of the pin set and retries into operations, and dispatches them to the IPFS node. One lane owns the
 * queues and writes the rows. Unless noted, the non-private methods are thread-safe and do not block.
 */
final class TrackerEngine {
    /** The capacity of the lane beyond the completions of operations. */
    private static final int MAX_OTHERS = 4_096;
    /** The catch-up continues while there are fewer operations than this. */
    private static final int CATCH_UP_LIMIT = 4_096;

    private static final int MAX_AWAITED = 4_096;

    private final Logger log;
    private final Lane lane;
    private final TrackRows rows;
    private final PinAssignment assignment;
    private final Part<PinState> state;
    private final Part<IpfsConnector> ipfs;

    /** The CIDs whose unfinished pins somebody is waiting for, and which therefore wait for no batch. It forgets the oldest. */
    private final Set<Cid> awaited = Collections.synchronizedSet(BoundedMap.newSet(MAX_AWAITED));

    private final Runnable changesMissed;
    private final PinsetChangeQueue intake;
    private final ResultRecorder results;
    private final OperationTable operations;
    private final PinScheduler pinning;
    private final PinRunner runner;
    private final CompletedPins completed;
    private final ReceivedPins received;
    private final Unpinner unpinning;
    private final RetryScheduler retries;
    private final Retention retention;
    private final UnpinGate gate;
    private final NodePinWriter nodePins;
    private final CopyReleases releases;
    private final UnrecordedCopies unrecorded;
    private final QueueRefill refill;
    private final UnfinishedPins unfinished;
    private volatile TrackerSettings settings;
    private volatile boolean closing;
    private final OperationObserver observer;

    private @Nullable Runnable waitsForRoom;

    /**
     * The collaborators of the engine.
     *
     * @param name the tracker's name in threads and logs, for example {@code pintracker.map}
     * @param follower whether {@code ipfs-cluster-follow} runs this peer
     * @param rows the tracker's rows
     * @param stored the same rows in the datastore
     * @param assignment decides which pins this peer must hold
     * @param state the pin set
     * @param ipfs the IPFS node
     * @param store the datastore
     * @param parts the optional services that decide about copies and failed pins
     * @param changesMissed called when changes of the pin set were dropped and must be looked up
     * @param workLeft called when operations did not fit into memory and must be queued later
     * @param listener notified of every status change
     */
    record Dependencies(
            String name,
            boolean follower,
            TrackRows rows,
            StoredRows stored,
            PinAssignment assignment,
            Part<PinState> state,
            Part<IpfsConnector> ipfs,
            Part<Datastore> store,
            Parts parts,
            Runnable changesMissed,
            Runnable workLeft,
            StatusListener listener) {}

    TrackerEngine(Executors executors, TrackerSettings settings, Dependencies dependencies) {
        log = LoggerFactory.getLogger("org.pinion." + dependencies.name);
        observer = new OperationObserver(executors, dependencies.name);
        lane = executors.lane(
                dependencies.name, MAX_OTHERS + TrackerSettings.MOST_CONCURRENT_PINS + Unpinner.CONCURRENT);
        InstantSource clock = executors.clock();
        Runnable workLeft = dependencies.workLeft;
        rows = dependencies.rows;
        assignment = dependencies.assignment;
        state = dependencies.state;
        ipfs = dependencies.ipfs;
        changesMissed = dependencies.changesMissed;
        PinThrottle throttle = new PinThrottle(() -> this.settings.pinThrottleRate(), executors.nanoTime());
        intake = new PinsetChangeQueue(
                log,
                lane,
                (pin, removed, receipt) -> {
                    throttle.changed(executors.nanoTime());
                    take(pin, removed, receipt);
                },
                this::pinReceived,
                () -> {
                    if (!closing) {
                        changesMissed.run();
                    }
                },
                () -> throttle.isBurst(executors.nanoTime()));
        results = new ResultRecorder(log, rows, dependencies.listener, intake::missed);
        this.settings = settings;
        operations = new OperationTable(() -> this.settings.queueLimits());
        unfinished = new UnfinishedPins(executors, lane, operations, dependencies);
        refill = new QueueRefill(lane, operations, unfinished, dependencies.stored.index(), this::offer, workLeft);
        FailureLog failures = new FailureLog(log, lane);
        retries = new RetryScheduler(lane, executors::nanoTime, this::tryAgain);
        retention = new Retention(new Retention.Dependencies(
                log,
                lane,
                executors::nanoTime,
                assignment.self(),
                state,
                dependencies.store,
                dependencies.parts.of(ReplicaCheck.class),
                intake::processed,
                this::release));
        gate = new UnpinGate(executors, lane, dependencies.parts, workLeft);
        nodePins = new NodePinWriter(
                lane, clock, rows, gate, dependencies.follower ? new FollowerPins(dependencies.store, rows) : null);
        releases = new CopyReleases(operations, rows, this::unpinIfDue);
        unrecorded = new UnrecordedCopies(lane, clock, dependencies);
        unpinning = new Unpinner(new Unpinner.Dependencies(
                clock,
                operations,
                results,
                rows,
                dependencies.store,
                retention,
                this::keepsUnpinned,
                nodePins,
                failures,
                this::failed,
                () -> this.settings.queueFull("unpin"),
                workLeft,
                this::run));
        runner = new PinRunner(new PinRunner.Dependencies(
                executors,
                operations,
                results,
                rows,
                failures,
                dependencies.parts.of(PinFailurePolicy.class),
                this::failed,
                () -> this.settings.queueFull("pin"),
                workLeft));
        pinning = new PinScheduler(new PinScheduler.Dependencies(
                lane,
                clock,
                assignment,
                operations,
                dependencies.listener,
                () -> this.settings.concurrentPins(),
                ipfs::now,
                waited -> throttle.tryAcquire(waited, executors.nanoTime()),
                this::pin,
                intake::missed,
                this::dispatch));
        received = new ReceivedPins(new ReceivedPins.Dependencies(
                lane, executors::nanoTime, ipfs, this::isAtRest, this::recordReceived, this::trackNow));
        completed = new CompletedPins(
                lane, awaited, operations::queuedPins, pinning::ended, this::pinsCompleted, this::dispatch);
    }

    /** All operations, for reading. */
    OperationTable operations() {
        return operations;
    }

    UnrecordedCopies unrecorded() {
        return unrecorded;
    }

    UnfinishedPins unfinished() {
        return unfinished;
    }

    /** The copies that are kept although they are allocated elsewhere. */
    Retention retention() {
        return retention;
    }

    /** Whether the copy of a CID that has left the pin set stays pinned for now. */
    boolean keepsUnpinned(Cid cid) {
        // A later pin ends the entry in the trash in its own batch, perhaps before the tracker has seen the removal.
        return gate.keeps(cid)
                || Optional.ofNullable(state.now())
                        .filter(pins -> pins.contains(cid))
                        .isPresent()
                || TrashAnchor.rootOf(cid).filter(this::awaitsRecursivePin).isPresent();
    }

    /** A restore ends the entry in the trash before the node has pinned the content again. */
    private boolean awaitsRecursivePin(Cid cid) {
        PinState pins = state.now();
        return pins == null
                || pins.get(cid)
                        .filter(pin -> pin.maxDepth() != 0
                                && TrackRules.todo(new Tracked(cid, pin, rows.get(cid)), assignment)
                                        == TrackRules.Todo.PIN)
                        .isPresent();
    }

    /** The problems of failed pins, a stuck queue and an absent trash. */
    List<Problem> problems() {
        return Stream.concat(runner.problems().stream(), gate.problems().stream())
                .toList();
    }

    /** The registry of operation listeners. */
    OperationObserver observer() {
        return observer;
    }

    /** The pin operations, for their counts. */
    PinRunner pins() {
        return runner;
    }

    /** The tracker's metrics. */
    List<Figure> figures() {
        return runner.figures(pinning.running(), retention.index().size());
    }

    /** Resets the count of deferred pins, in order with the changes that are queued. */
    void resetDeferred() {
        lane.execute(runner::resetDeferred);
    }

    /** Applies changed settings. */
    void settings(TrackerSettings changed) {
        settings = changed;
        wake();
    }

    /** Starts waiting operations after a missing service has become available. */
    void wake() {
        lane.execute(this::dispatch);
    }

    /** Retries failed operations soon, because new IPFS nodes are connected. */
    void expediteRetries() {
        lane.execute(retries::expedite);
    }

    /** The lane that owns the tracker's mutable state. */
    Lane lane() {
        return lane;
    }

    /** Runs a task in the lane. */
    void inLane(Runnable task) {
        lane.execute(task);
    }

    /** Runs a task in the lane after a delay. */
    void later(Duration delay, Runnable task) {
        lane.schedule(delay, task);
    }

    void track(Pin pin) {
        track(pin, 0);
    }

    /** Tracks a pin that was committed with the write of a receipt, which the node's pin then replaces. */
    void track(Pin pin, long receipt) {
        intake.offer(pin, false, receipt);
        if (awaited.contains(pin.cid())) {
            intake.flush();
        }
    }

    Set<Cid> awaited() {
        return awaited;
    }

    void untrack(Pin pin) {
        intake.offer(pin, true, 0);
    }

    /** Completes when all changes reported so far have been processed, or after a second. */
    CompletableFuture<Void> changesProcessed() {
        return intake.processed();
    }

    /** Stops starting operations. */
    void beginClose() {
        closing = true;
    }

    /** Cancels all operations and closes the lane. A successor looks up the changes that are still queued. */
    void close() {
        closing = true;
        try {
            lane.execute(operations::close);
            lane.execute(releases::close);
        } catch (RejectedExecutionException full) {
            log.debug("operations end with their queue: {}", full.getMessage());
        }
        lane.close();
    }

    private void take(Pin pin, boolean removed, long receipt) {
        unfinished.updateLater();
        if (closing || pin.type() == PinType.META) {
            return;
        }
        received.finish(pin.cid());
        retention.forget(pin.cid());
        if (removed) {
            unpinning.removed(pin.cid(), null);
        } else if (assignment.isElsewhere(pin) && isUnknown(pin.cid())) {
            results.report(pin.cid(), TrackerStatus.REMOTE, 0); // nothing to undo
            return;
        } else if (receipt != 0 && !assignment.isElsewhere(pin) && received.add(new DerivedPin(pin, false, receipt))) {
            return;
        } else {
            trackNow(pin);
        }
        dispatch();
    }

    /** After a failure, the catch-up finds the pins that have no row. */
    private void pinReceived() {
        if (closing) {
            return;
        }
        try {
            received.pinAll();
        } catch (ClusterException e) {
            log.debug("received pins wait for the next catch-up: {}", e.getMessage());
            changesMissed.run();
        }
        received.planRetry(this::pinReceived);
        dispatch();
    }

    private void recordReceived(List<Pin> pins) {
        pins.forEach(pin -> awaited.remove(pin.cid()));
        runner.recordReceived(pins, state.get()::get);
    }

    /** A copy in the trash has a row too. */
    private boolean isAtRest(Cid cid) {
        TrackRow row = rows.get(cid);
        return operations.get(cid) == null && (row == null || row.phase() == TrackRow.Phase.PINNED);
    }

    /** Whether a CID has neither a row nor an operation. */
    private boolean isUnknown(Cid cid) {
        return operations.get(cid) == null && rows.get(cid) == null;
    }

    private void trackNow(Pin pin) {
        if (assignment.isElsewhere(pin)) {
            unpinning.allocatedElsewhere(pin);
        } else {
            unpinning.interrupting(pin.cid());
            runner.cancelRecursiveFetch(pin);
            runner.queue(pin, rows.get(pin.cid()), true);
        }
    }

    private void release(Cid cid) {
        unpinning.released(cid);
        dispatch();
    }

    /** Unpins copies that were kept after an unpin; completes with their number. */
    CompletableFuture<Integer> releaseUnpinned(List<Cid> cids) {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        intake.processed().thenRun(() -> {
            if (!lane.executeAlways(() -> {
                releases.start(cids, done);
                dispatch();
            })) {
                done.completeExceptionally(new ClusterException(ErrorCode.UNAVAILABLE, AbstractTracker.BUSY));
            }
        });
        return done;
    }

    private boolean unpinIfDue(Cid cid) {
        return rows.get(cid) != null
                && !state.get().contains(cid)
                && (operations.get(cid) != null || retryNow(cid, false));
    }

    private void failed(Cid cid, TrackRow row) {
        results.put(cid, row);
        if (PinErrors.isPermanent(row.error())) {
            retries.cancel(cid);
        } else {
            retries.failed(cid, row.attempts());
        }
    }

    private void offer(Cid cid) {
        retryNow(cid, false);
        dispatch();
    }

    /** Retries a CID whose backoff has elapsed. */
    private void tryAgain(Cid cid) {
        try {
            offer(cid);
        } catch (ClusterException e) {
            log.debug("{} will be retried when the datastore is available: {}", cid, e.getMessage());
        }
    }

    /**
     * Queues the operation that a CID still needs; completes with whether there was one.
     *
     * @param requested whether a user requested it, which gives it precedence over automatic retries
     */
    CompletableFuture<Boolean> retry(Cid cid, boolean requested) {
        return CompletableFuture.supplyAsync(
                () -> {
                    boolean queued = retryNow(cid, requested);
                    dispatch();
                    return queued;
                },
                lane);
    }

    /** Queues the operations that the CIDs need once few operations are left, then calls {@code then} in the lane. */
    void retryAll(List<Cid> cids, Runnable then) {
        lane.execute(() -> {
            waitsForRoom = () -> {
                try {
                    for (Cid cid : cids) {
                        retryNow(cid, false);
                    }
                } catch (ClusterException e) {
                    log.warn("catching up with the pin set is interrupted: {}", e.getMessage());
                }
                dispatch();
                then.run();
            };
            dispatch();
        });
    }

    private boolean retryNow(Cid cid, boolean requested) {
        PinState pins = state.get();
        if (operations.get(cid) != null) {
            return false;
        }
        Pin pin = pins.get(cid).orElse(null);
        TrackRow row = rows.get(cid);
        return switch (TrackRules.todo(new Tracked(cid, pin, row), assignment)) {
            case NOTHING -> false;
            case PIN -> pin != null && runner.queueAgain(pin, row, requested);
            // a pin that cannot be decoded is still in the pin set
            case UNPIN -> !pins.contains(cid) && unpinning.removed(cid, row);
            case UNPIN_REMOTE -> pin != null && unpinning.allocatedElsewhere(pin);
        };
    }

    /** Applies corrections to the rows that are unchanged since they were compared. Runs in the lane. */
    void correct(List<Reconciler.Correction> corrections) {
        lane.assertInside();
        results.correct(
                operations,
                corrections.stream().filter(one -> !adoptsVolunteersPin(one)).toList());
    }

    /** The copy of a remote pin gets a row only in order to be unpinned, which never happens to the volunteer's. */
    private boolean adoptsVolunteersPin(Reconciler.Correction correction) {
        return nodePins.isVolunteers(correction.cid())
                && correction.expected() == null
                && state.get()
                        .get(correction.cid())
                        .filter(assignment::isElsewhere)
                        .isPresent();
    }

    private void dispatch() {
        lane.assertInside();
        IpfsConnector node = ipfs.now();
        PinState pins = state.now();
        if (closing) {
            return;
        }
        if (node != null && pins != null && rows.isThere()) {
            pinning.dispatch(node, pins);
            unpinning.dispatch(node);
            refill.check(pins);
            unfinished.updateLater();
        }
        releases.check();
        Runnable waiting = waitsForRoom;
        if (waiting != null && operations.sizeWithoutUsers() < CATCH_UP_LIMIT) {
            waitsForRoom = null;
            waiting.run();
        }
    }

    private void pin(IpfsConnector node, TrackerOperation operation, Pin pin) {
        runner.begun();
        operation.recursive(pin.maxDepth() != 0);
        CompletableFuture<Void> future = observer.begin(operation, () -> nodePins.pin(node, pin));
        operation.work(future);
        future.whenComplete((nothing, failure) -> {
            if (failure != null) {
                lane.execute(() -> {
                    pinning.ended(operation);
                    runner.recordFailure(operation, pin, failure);
                    dispatch();
                });
            } else {
                completed.offer(operation, pin);
            }
        });
    }

    private void pinsCompleted(List<CompletedPins.Completion> batch) {
        try {
            // Without the pin set they are indexed as surplus, where the next catch-up looks at them.
            PinState pins = state.now();
            runner.recordCompleted(batch, cid -> pins == null ? Optional.empty() : pins.get(cid))
                    .forEach(this::trackNow);
        } catch (ClusterException unreadable) {
            intake.missed();
        }
    }

    private void run(
            TrackerOperation operation, Supplier<CompletableFuture<Void>> work, Consumer<@Nullable Throwable> end) {
        CompletableFuture<Void> future = observer.begin(operation, work);
        operation.work(future);
        future.whenComplete((nothing, failure) -> lane.execute(() -> {
            end.accept(failure);
            dispatch();
        }));
    }
}
