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
package org.pinion.pintracker.common.queue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.owner.OwnerMarks;

/**
 * The queued and running operations, at most one for each CID. Users take turns; see {@link FairPinQueue}.
 *
 * <p>Only the tracker's lane modifies the table. {@link #get}, {@link #cids}, {@link #size}, {@link #queuedPins} and
 * {@link #longestWait} are thread-safe.
 */
public final class OperationTable {
    /**
     * The operations of one queue that are kept in memory, at about 350 bytes each; a pin set may have millions. Recent
     * pins have their own queue, so a backlog of old ones does not delay them.
     */
    public static final int MAX_IN_MEMORY = 25_000;

    private final Map<Cid, TrackerOperation> byCid = new ConcurrentHashMap<>();
    private final FairPinQueue pins = new FairPinQueue();
    private final OperationQueue unpins = new OperationQueue(change -> {});
    private final Supplier<QueueLimits> settings;
    private volatile int queuedPins;
    /**
     * When the oldest queued pin was queued, in milliseconds since the epoch; {@link Long#MAX_VALUE} if there is none.
     */
    private volatile long waitingSinceMillis = Long.MAX_VALUE;

    /** The result of queueing an operation. */
    public enum Outcome {
        /** The operation is queued, and an opposing one was cancelled. */
        QUEUED,
        /** The same operation is already queued or running. */
        DUPLICATE,
        /** The operation does not fit into memory; the catch-up will queue it later. */
        DEFERRED,
        /** The queue has reached {@code max_pin_queue_size}. */
        FULL
    }

    /** Creates an empty table. The limits are read for each operation, so a changed setting applies immediately. */
    public OperationTable(Supplier<QueueLimits> settings) {
        this.settings = settings;
    }

    /**
     * Queues a pin.
     *
     * @param attempts the number of earlier attempts
     * @param requested whether it is a new request, which takes precedence over automatic retries
     */
    public Outcome pin(Pin pin, int attempts, boolean requested, Instant now) {
        boolean priority = isPriority(pin, attempts, settings.get(), now);
        TrackerOperation operation =
                new TrackerOperation(pin.cid(), TrackerOperation.Kind.PIN, priority, attempts, now.toEpochMilli());
        String owner = OwnerMarks.queueOf(pin);
        operation.owner(owner);
        OwnerQueues queues = pins.of(owner);
        OperationQueue queue = queues.queue(priority, requested);
        Outcome outcome =
                add(operation, queue, () -> owner.isEmpty() ? queue.size() < MAX_IN_MEMORY : pins.admits(queues));
        TrackerOperation known = outcome == Outcome.DUPLICATE && requested ? byCid.get(pin.cid()) : null;
        if (known != null && !known.isRunning()) {
            OwnerQueues current = pins.of(known.owner());
            // A pin that several users want waits in the shortest of their queues.
            if (owner.equals(known.owner()) ? current.isRetried(known) : queues.size() < current.size()) {
                known.dequeue();
                known.owner(owner);
                pins.of(owner).queue(priority, true).add(known);
            }
        }
        count();
        return outcome;
    }

    /** Whether a pin belongs to a user whose queue is full. It is then offered again after {@link #needsRefill}. */
    public boolean defersUser(Pin pin) {
        return defersUser(OwnerMarks.queueOf(pin));
    }

    /** The same for any further pin of an owner. */
    public boolean defersUser(String owner) {
        return !owner.isEmpty() && !pins.admits(pins.of(owner));
    }

    /** Whether some user's pins did not fit into memory. Thread-safe. */
    public boolean hasDeferredUsers() {
        return pins.hasDeferred();
    }

    /** Whether a user whose pins did not fit into memory has room for them now. */
    public boolean needsRefill() {
        return pins.needsRefill();
    }

    /** Returns those users. The caller has to offer their deferred pins again. */
    public List<String> takeUsersWithRoom() {
        return pins.takeUsersWithRoom();
    }

    /** Queues an unpin. */
    public Outcome unpin(Cid cid, TrackerOperation.Kind kind, int attempts, Instant now) {
        Outcome outcome = add(
                new TrackerOperation(cid, kind, false, attempts, now.toEpochMilli()),
                unpins,
                () -> unpins.size() < MAX_IN_MEMORY);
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

    private Outcome add(TrackerOperation operation, OperationQueue queue, BooleanSupplier fits) {
        TrackerOperation before = byCid.get(operation.cid());
        if (before != null && before.kind() == operation.kind()) {
            return Outcome.DUPLICATE;
        }
        // an operation that has started on the IPFS node leaves no row, so its replacement must not be deferred
        boolean mustWait = before != null && before.isRunning();
        if (before != null) {
            end(before);
            before.cancel();
        }
        if (queue.size() >= settings.get().maxPinQueueSize()) {
            return Outcome.FULL;
        }
        if (!mustWait && !fits.getAsBoolean()) {
            return Outcome.DEFERRED;
        }
        queue.add(operation);
        byCid.put(operation.cid(), operation);
        return Outcome.QUEUED;
    }

    /** Whether a pin is queued whose content the IPFS node already has. */
    public boolean hasLocal() {
        return pins.hasLocal();
    }

    /** Moves a queued pin to the front because the IPFS node already has its content. */
    public void promoteLocal(TrackerOperation pin) {
        if (pin.equals(byCid.get(pin.cid())) && !pin.isRunning()) {
            pin.dequeue();
            pins.of(pin.owner()).local.add(pin);
        }
    }

    /** Returns the next new pin that this method has not returned yet, or null. */
    public @Nullable TrackerOperation unseenPin() {
        return pins.unseen();
    }

    public boolean hasUnseenPin() {
        return pins.hasUnseen();
    }

    /** Returns the next pin among the heads of the queues that was started fewer times than {@code turns}, of the owner that has the fewest {@code running} pins; or null. */
    public @Nullable TrackerOperation firstPin(int turns, ToIntFunction<String> running) {
        return pins.first(turns, running);
    }

    /** Starts and returns the next unpin, or returns null if none is queued. */
    public @Nullable TrackerOperation nextUnpin(Instant now) {
        TrackerOperation first = unpins.first();
        if (first != null) {
            start(first, now);
        }
        return first;
    }

    /** Marks a queued operation as running. */
    public void start(TrackerOperation operation, Instant now) {
        operation.dequeue();
        if (operation.kind() == TrackerOperation.Kind.PIN) {
            pins.tookTurn(operation.owner());
        }
        operation.start(now.toEpochMilli());
        count();
    }

    /** Cancels a running pin and requeues it behind the new pins of its priority. */
    public void preempt(TrackerOperation pin, Instant now) {
        TrackerOperation next = pin.preempted(now.toEpochMilli());
        byCid.put(pin.cid(), next);
        pins.of(pin.owner()).queue(pin.priority(), false).add(next);
        count();
        pin.cancel();
    }

    /** Cancels the operation of a CID, if it has one; returns whether it was running. */
    public boolean cancel(Cid cid) {
        TrackerOperation operation = byCid.get(cid);
        if (operation == null) {
            return false;
        }
        end(operation);
        operation.cancel();
        count();
        return operation.isRunning();
    }

    /** Removes an operation; returns false if it was replaced meanwhile and its result is obsolete. */
    public boolean end(TrackerOperation operation) {
        operation.dequeue();
        return byCid.remove(operation.cid(), operation);
    }

    /** Publishes the queue statistics for other threads. */
    private void count() {
        queuedPins = pins.size();
        waitingSinceMillis = pins.waitingSinceMillis();
    }

    /** The queued or running operation of a CID, or null. */
    public @Nullable TrackerOperation get(Cid cid) {
        return byCid.get(cid);
    }

    /** The CIDs of all operations, sorted. */
    public List<Cid> cids() {
        return byCid.keySet().stream().sorted().toList();
    }

    /** The CIDs of the operations that have started. */
    public List<Cid> running() {
        return byCid.values().stream()
                .filter(TrackerOperation::isRunning)
                .map(TrackerOperation::cid)
                .toList();
    }

    /** The number of queued pins. */
    public int queuedPins() {
        return queuedPins;
    }

    /** How long the oldest pin has waited since it was queued or preempted; zero if none is queued. */
    public Duration longestWait(Instant now) {
        return Duration.ofMillis(Math.max(now.toEpochMilli() - waitingSinceMillis, 0));
    }

    /** The number of queued and running operations of all kinds. */
    public int size() {
        return byCid.size();
    }

    /** The number of operations without the queued pins of users, whose queues have their own limits. */
    public int sizeWithoutUsers() {
        return byCid.size() - pins.sizeOfUsers();
    }

    /** Cancels all operations. */
    public void close() {
        byCid.values().forEach(TrackerOperation::cancel);
        byCid.clear();
        count();
    }
}
