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
package org.pinion.pintracker.common.scheduling;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.pintracker.common.intake.PinThrottle;
import org.pinion.pintracker.common.queue.OperationTable;
import org.pinion.pintracker.common.queue.TrackerOperation;
import org.pinion.pintracker.common.share.PinAssignment;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.pinion.spi.state.internal.PinState;

/** Starts and preempts pins on the IPFS node as {@link PinSlots} decides. Owned by the tracker's lane. */
public final class PinScheduler {
    private final Dependencies dependencies;
    private final OperationTable operations;
    private final PinSlots slots = new PinSlots();
    private final LocalContentProbe probe;
    private Duration planned = Duration.ZERO;
    private Cancellable nextCheck = () -> {};
    private volatile int running;

    /**
     * The collaborators of the scheduler.
     *
     * @param lane the tracker's lane
     * @param clock the wall clock
     * @param assignment decides which pins this peer must hold
     * @param operations the queued operations
     * @param listener notified of status changes
     * @param concurrentPins the current value of {@code concurrent_pins}
     * @param ipfs the IPFS node, or null while it is unavailable
     * @param admits whether a pin may start, given the longest wait in the queue; see {@link org.pinion.pintracker.common.intake.PinThrottle}
     * @param begin runs a pin on the node
     * @param unread called when the pin set could not be read for a pin that was about to start
     * @param dispatch starts all operations that may start
     */
    public record Dependencies(
            Lane lane,
            InstantSource clock,
            PinAssignment assignment,
            OperationTable operations,
            StatusListener listener,
            IntSupplier concurrentPins,
            Supplier<@Nullable IpfsConnector> ipfs,
            Predicate<Duration> admits,
            Begin begin,
            Runnable unread,
            Runnable dispatch) {}

    /** Runs a pin and handles its completion. */
    @FunctionalInterface
    public interface Begin {
        void pin(IpfsConnector node, TrackerOperation operation, Pin pin);
    }

    public PinScheduler(Dependencies dependencies) {
        this.dependencies = dependencies;
        operations = dependencies.operations;
        probe = new LocalContentProbe(
                dependencies.lane,
                dependencies.clock,
                operations,
                dependencies.ipfs,
                dependencies.dispatch,
                this::isAdmitted);
    }

    /** Starts as many pins as the slots and the throttle allow. */
    public void dispatch(IpfsConnector node, PinState pins) {
        Instant now = dependencies.clock.instant();
        if (operations.hasLocal()) {
            slots.findStalled(cid -> LocalContentProbe.waits(node, cid), PinSlots.SHORT_STALL_TIME);
        }
        int most = dependencies.concurrentPins.getAsInt();
        for (PinSlots.Turn turn = slots.next(operations, most, now.toEpochMilli());
                turn != null;
                turn = slots.next(operations, most, now.toEpochMilli())) {
            if (!isAdmitted()) {
                plan(PinThrottle.INTERVAL);
                break;
            }
            TrackerOperation last = turn.preempted();
            if (last != null) {
                slots.end(last);
                operations.preempt(last, now);
                dependencies.listener.statusChanged(last.cid(), TrackerStatus.PIN_QUEUED, "", last.attempts() - 1);
            }
            operations.start(turn.begins(), now);
            begin(node, pins, turn.begins());
        }
        if (slots.hasStalled()) {
            probe.probeQueued();
        }
        if (operations.queuedPins() > 0) {
            plan(operations.hasLocal() ? PinSlots.SHORT_STALL_TIME : PinSlots.STALL_TIME);
        }
    }

    private boolean isAdmitted() {
        return dependencies.admits.test(operations.longestWait(dependencies.clock.instant()));
    }

    /** Schedules a check for stalled pins, at the latest after the delay. */
    private void plan(Duration delay) {
        if (planned.isZero() || delay.compareTo(planned) < 0) {
            nextCheck.cancel();
            planned = delay;
            nextCheck = dependencies.lane.schedule(delay, this::checkStalled);
        }
    }

    private void checkStalled() {
        planned = Duration.ZERO;
        IpfsConnector node = dependencies.ipfs.get();
        if (node != null) {
            slots.findStalled(cid -> LocalContentProbe.waits(node, cid), PinSlots.STALL_TIME);
        }
        dependencies.dispatch.run();
    }

    private void begin(IpfsConnector node, PinState pins, TrackerOperation operation) {
        Pin pin;
        try {
            pin = pins.get(operation.cid()).orElse(null);
        } catch (ClusterException e) {
            operations.end(operation); // the catch-up queues it again when the pin set is available
            dependencies.unread.run();
            return;
        }
        if (pin == null || dependencies.assignment.isElsewhere(pin)) {
            operations.end(operation); // it was removed or reallocated while it was queued
            return;
        }
        slots.begin(operation);
        running = slots.size();
        dependencies.listener.statusChanged(operation.cid(), TrackerStatus.PINNING, "", operation.attempts());
        dependencies.begin.pin(node, operation, pin);
    }

    /** The number of running pins. Thread-safe. */
    public int running() {
        return running;
    }

    /** Frees the slot of a pin that has ended for any reason. */
    public void ended(TrackerOperation operation) {
        slots.end(operation);
        running = slots.size();
    }
}
