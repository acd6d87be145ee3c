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

import java.util.function.IntSupplier;
import org.pinion.spi.pintracker.StatusListener;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.state.PinState;

/** Starts and preempts pins on the IPFS node as {@link Places} decides. Owned by the tracker's lane. */
final class Pinning {
    private final Means means;
    private final Operations operations;
    private final Places places = new Places();
    private final Scout scout;
    private Duration planned = Duration.ZERO;
    private Cancellable nextLook = () -> {};
    private volatile int running;

    /**
     * The collaborators of the scheduler.
     *
     * @param lane the tracker's lane
     * @param clock the wall clock
     * @param duty decides which pins this peer must hold
     * @param operations the queued operations
     * @param listener notified of status changes
     * @param concurrentPins the current value of {@code concurrent_pins}
     * @param ipfs the IPFS node, or null while it is unavailable
     * @param admits whether a pin may start, given the longest wait in the queue; see {@link PinThrottle}
     * @param begin runs a pin on the node
     * @param unread called when the pin set could not be read for a pin that was about to start
     * @param dispatch starts all operations that may start
     */
    record Means(
            Lane lane,
            InstantSource clock,
            Duty duty,
            Operations operations,
            StatusListener listener, IntSupplier concurrentPins,
            Supplier<@Nullable IpfsConnector> ipfs,
            Predicate<Duration> admits,
            Begin begin,
            Runnable unread,
            Runnable dispatch) {}

    /** Runs a pin and handles its completion. */
    @FunctionalInterface
    interface Begin {
        void pin(IpfsConnector node, Operation operation, Pin pin);
    }

    Pinning(Means means) {
        this.means = means;
        operations = means.operations;
        scout = new Scout(means.lane, means.clock, operations, means.ipfs, means.dispatch, this::isAdmitted);
    }

    /** Starts as many pins as the slots and the throttle allow. */
    void dispatch(IpfsConnector node, PinState pins) {
        Instant now = means.clock.instant();
        if (operations.hasHere()) {
            places.sort(cid -> Scout.waits(node, cid), Places.SHORT_PATIENCE);
        }
        int most = means.concurrentPins.getAsInt();
        for (Places.Turn turn = places.next(operations, most, now.toEpochMilli());
                turn != null;
                turn = places.next(operations, most, now.toEpochMilli())) {
            if (!isAdmitted()) {
                plan(PinThrottle.INTERVAL);
                break;
            }
            Operation last = turn.givesWay();
            if (last != null) {
                places.end(last);
                operations.giveWay(last, now);
                means.listener.statusChanged(last.cid(), TrackerStatus.PIN_QUEUED, "", last.attempts() - 1);
            }
            operations.start(turn.begins(), now);
            begin(node, pins, turn.begins());
        }
        if (places.areSomeWaiting()) {
            scout.look();
        }
        if (operations.queuedPins() > 0) {
            plan(operations.hasHere() ? Places.SHORT_PATIENCE : Places.PATIENCE);
        }
    }

    private boolean isAdmitted() {
        return means.admits.test(operations.longestWait(means.clock.instant()));
    }

    /** Schedules a check for stalled pins, at the latest after the delay. */
    private void plan(Duration delay) {
        if (planned.isZero() || delay.compareTo(planned) < 0) {
            nextLook.cancel();
            planned = delay;
            nextLook = means.lane.schedule(delay, this::look);
        }
    }

    private void look() {
        planned = Duration.ZERO;
        IpfsConnector node = means.ipfs.get();
        if (node != null) {
            places.sort(cid -> Scout.waits(node, cid), Places.PATIENCE);
        }
        means.dispatch.run();
    }

    private void begin(IpfsConnector node, PinState pins, Operation operation) {
        Pin pin;
        try {
            pin = pins.get(operation.cid()).orElse(null);
        } catch (ClusterException e) {
            operations.end(operation); // the catch-up queues it again when the pin set is available
            means.unread.run();
            return;
        }
        if (pin == null || means.duty.isElsewhere(pin)) {
            operations.end(operation); // it was removed or reallocated while it was queued
            return;
        }
        places.begin(operation);
        running = places.size();
        means.listener.statusChanged(operation.cid(), TrackerStatus.PINNING, "", operation.attempts());
        means.begin.pin(node, operation, pin);
    }

    /** The number of running pins. Thread-safe. */
    int running() {
        return running;
    }

    /** Frees the slot of a pin that has ended for any reason. */
    void ended(Operation operation) {
        places.end(operation);
        running = places.size();
    }
}
