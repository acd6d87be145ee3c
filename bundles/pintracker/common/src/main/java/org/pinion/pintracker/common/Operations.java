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
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;

/**
 * The queued and running operations, at most one for each CID. Pins wait in five queues, in this order: content that
 * the IPFS node already has; then priority pins, new before retried; then the other pins, new before retried.
 *
 * <p>Only the tracker's lane modifies the table. {@link #get}, {@link #cids}, {@link #size}, {@link #queuedPins} and
 * {@link #longestWait} are thread-safe.
 */
final class Operations {
    /**
     * The operations of one queue that are kept in memory, at about 350 bytes each; a pin set may have millions. Recent
     * pins have their own queue, so a backlog of old ones does not delay them.
     */
    static final int MOST_WAITING = 25_000;

    private final Map<Cid, Operation> byCid = new ConcurrentHashMap<>();
    private final Line here = new Line();
    private final Line young = new Line();
    private final Line youngAgain = new Line();
    private final Line old = new Line();
    private final Line oldAgain = new Line();
    private final List<Line> pins = List.of(here, young, youngAgain, old, oldAgain);
    private final Line unpins = new Line();
    private final Supplier<QueueLimits> settings;
    private volatile int queuedPins;
    /**
     * When the oldest queued pin was queued, in milliseconds since the epoch; {@link Long#MAX_VALUE} if there is none.
     */
    private volatile long waitingSinceMillis = Long.MAX_VALUE;

    /** The result of queueing an operation. */
    enum Outcome {
        /** The operation is queued, and an opposing one was cancelled. */
        QUEUED,
        /** The same operation is already queued or running. */
        KNOWN,
        /** The operation does not fit into memory; the catch-up will queue it later. */
        LEFT,
        /** The queue has reached {@code max_pin_queue_size}. */
        FULL
    }

    /** Creates an empty table. The limits are read for each operation, so a changed setting applies immediately. */
    Operations(Supplier<QueueLimits> settings) {
        this.settings = settings;
    }

    /**
     * Queues a pin.
     *
     * @param attempts the number of earlier attempts
     * @param asked whether it is a new request, which takes precedence over automatic retries
     */
    Outcome pin(Pin pin, int attempts, boolean asked, Instant now) {
        boolean priority = isPriority(pin, attempts, settings.get(), now);
        Line line = asked ? priority ? young : old : priority ? youngAgain : oldAgain;
        Operation operation = new Operation(pin.cid(), Operation.Kind.PIN, priority, attempts, now.toEpochMilli());
        Outcome outcome = add(operation, line);
        Operation known = byCid.get(pin.cid());
        if (outcome == Outcome.KNOWN && asked && known != null && (known.isIn(youngAgain) || known.isIn(oldAgain))) {
            known.leaveLine();
            line.add(known);
        }
        count();
        return outcome;
    }

    /** Queues an unpin. */
    Outcome unpin(Cid cid, Operation.Kind kind, int attempts, Instant now) {
        Outcome outcome = add(new Operation(cid, kind, false, attempts, now.toEpochMilli()), unpins);
        count();
        return outcome;
    }

    /** Whether a pin takes precedence over older and often retried ones. */
    static boolean isPriority(Pin pin, int attempts, QueueLimits settings, Instant now) {
        Instant created = pin.timestamp();
        return created != null
                && now.isBefore(created.plus(settings.priorityPinMaxAge()))
                && attempts <= settings.priorityPinMaxRetries();
    }

    private Outcome add(Operation operation, Line line) {
        Operation before = byCid.get(operation.cid());
        if (before != null && before.kind() == operation.kind()) {
            return Outcome.KNOWN;
        }
        // an operation that has started on the IPFS node leaves no row, so its replacement must not be deferred
        boolean mustWait = before != null && before.isRunning();
        if (before != null) {
            end(before);
            before.cancel();
        }
        if (line.size() >= settings.get().maxPinQueueSize()) {
            return Outcome.FULL;
        }
        if (line.size() >= MOST_WAITING && !mustWait) {
            return Outcome.LEFT;
        }
        line.add(operation);
        byCid.put(operation.cid(), operation);
        return Outcome.QUEUED;
    }

    /** Whether a pin is queued whose content the IPFS node already has. */
    boolean hasHere() {
        return here.size() > 0;
    }

    /** Moves a queued pin to the front because the IPFS node already has its content. */
    void isHere(Operation pin) {
        if (pin.equals(byCid.get(pin.cid())) && !pin.isRunning()) {
            pin.leaveLine();
            here.add(pin);
        }
    }

    /** Returns the next new pin that this method has not returned yet, or null. */
    @Nullable
    Operation unseenPin() {
        Operation first = young.unseen();
        return first == null ? old.unseen() : first;
    }

    boolean hasUnseenPin() {
        return young.hasUnseen() || old.hasUnseen();
    }

    /** Returns the next pin among the heads of the queues that was started fewer times than {@code turns}, or null. */
    @Nullable
    Operation firstPin(int turns) {
        for (Line line : pins) {
            Operation first = line.first();
            if (first != null && first.turns() < turns) {
                return first;
            }
        }
        return null;
    }

    /** Starts and returns the next unpin, or returns null if none is queued. */
    @Nullable
    Operation nextUnpin(Instant now) {
        Operation first = unpins.first();
        if (first != null) {
            start(first, now);
        }
        return first;
    }

    /** Marks a queued operation as running. */
    void start(Operation operation, Instant now) {
        operation.leaveLine();
        operation.start(now.toEpochMilli());
        count();
    }

    /** Cancels a running pin and requeues it behind the new pins of its priority. */
    void giveWay(Operation pin, Instant now) {
        Operation next = pin.again(now.toEpochMilli());
        byCid.put(pin.cid(), next);
        (pin.priority() ? youngAgain : oldAgain).add(next);
        count();
        pin.cancel();
    }

    /** Cancels the operation of a CID, if it has one; returns whether it was running. */
    boolean cancel(Cid cid) {
        Operation operation = byCid.get(cid);
        if (operation == null) {
            return false;
        }
        end(operation);
        operation.cancel();
        count();
        return operation.isRunning();
    }

    /** Removes an operation; returns false if it was replaced meanwhile and its result is obsolete. */
    boolean end(Operation operation) {
        operation.leaveLine();
        return byCid.remove(operation.cid(), operation);
    }

    /** Publishes the queue statistics for other threads. */
    private void count() {
        int count = 0;
        long since = Long.MAX_VALUE;
        for (Line line : pins) {
            count += line.size();
            Operation first = line.first();
            since = first == null ? since : Math.min(since, first.sinceMillis());
        }
        queuedPins = count;
        waitingSinceMillis = since;
    }

    /** The queued or running operation of a CID, or null. */
    @Nullable
    Operation get(Cid cid) {
        return byCid.get(cid);
    }

    /** The CIDs of all operations, sorted. */
    List<Cid> cids() {
        return byCid.keySet().stream().sorted().toList();
    }

    /** The number of queued pins. */
    int queuedPins() {
        return queuedPins;
    }

    /** How long the oldest pin has waited since it was queued or preempted; zero if none is queued. */
    Duration longestWait(Instant now) {
        return Duration.ofMillis(Math.max(now.toEpochMilli() - waitingSinceMillis, 0));
    }

    /** The number of queued and running operations of all kinds. */
    int size() {
        return byCid.size();
    }

    /** Cancels all operations. */
    void close() {
        byCid.values().forEach(Operation::cancel);
        byCid.clear();
        count();
    }
}
