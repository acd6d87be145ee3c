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
 * What waits and runs, at most one operation for each CID. Pins wait in five lines: first goes what the IPFS node has
 * already, then what nobody tried yet, then what is tried again; of the last two young pins before old ones. Changed by
 * the tracker's lane only; {@link #get}, {@link #cids}, {@link #size}, {@link #queuedPins} and
 * {@link #longestWait} are for any thread.
 *
 * @see org.pinion.spi.pintracker.PinTracker
 */
final class Operations {
    /**
     * Operations of one line that are in memory, some 350 bytes each, while a pin set may have millions. New pins have
     * another line than old ones, so that they need not wait for these.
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
    private final Supplier<TrackerSettings> settings;
    private volatile int queuedPins;
    /** Since when the pin waits that waits longest, in milliseconds since 1970; {@link Long#MAX_VALUE} = none does. */
    private volatile long waitingSinceMillis = Long.MAX_VALUE;

    /** What became of a request. */
    enum Outcome {
        /** It waits its turn; an opposing operation was cancelled. */
        QUEUED,
        /** The same thing is already waiting or running. */
        KNOWN,
        /** So many wait that it is left to the {@link CatchUp}, which brings it when there is room. */
        LEFT,
        /** Its queue is full. */
        FULL
    }

    /** Nothing is to be done yet. */
    Operations(Supplier<TrackerSettings> settings) {
        this.settings = settings;
    }

    /**
     * Asks for a pin.
     *
     * @param attempts that were made before
     * @param asked whether somebody wants it now; what the tracker tries by itself comes behind such pins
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

    /** Asks for an unpin. */
    Outcome unpin(Cid cid, Operation.Kind kind, int attempts, Instant now) {
        Outcome outcome = add(new Operation(cid, kind, false, attempts, now.toEpochMilli()), unpins);
        count();
        return outcome;
    }

    /** Whether a pin goes before older and often tried ones. */
    static boolean isPriority(Pin pin, int attempts, TrackerSettings settings, Instant now) {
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
        // what has begun on the IPFS node leaves no trace but this operation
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

    /** Whether a pin waits whose content the IPFS node has. */
    boolean hasHere() {
        return here.size() > 0;
    }

    /** The IPFS node has what a waiting pin is about: it goes first. */
    void isHere(Operation pin) {
        if (pin.equals(byCid.get(pin.cid())) && !pin.isRunning()) {
            pin.leaveLine();
            here.add(pin);
        }
    }

    /** A pin that nobody tried yet and that this did not give yet; null = there is none. */
    @Nullable
    Operation unseenPin() {
        Operation first = young.unseen();
        return first == null ? old.unseen() : first;
    }

    boolean hasUnseenPin() {
        return young.hasUnseen() || old.hasUnseen();
    }

    /** The pin whose turn it is of those that had fewer turns than that; null = none waits. */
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

    /** The next unpin to run, started; null = none waits. */
    @Nullable
    Operation nextUnpin(Instant now) {
        Operation first = unpins.first();
        if (first != null) {
            start(first, now);
        }
        return first;
    }

    /** One that waited runs now. */
    void start(Operation operation, Instant now) {
        operation.leaveLine();
        operation.start(now.toEpochMilli());
        count();
    }

    /** A running pin gives way and waits again, behind those that nobody tried yet. */
    void giveWay(Operation pin, Instant now) {
        Operation next = pin.again(now.toEpochMilli());
        byCid.put(pin.cid(), next);
        (pin.priority() ? youngAgain : oldAgain).add(next);
        count();
        pin.cancel();
    }

    /** Cancels the operation of a CID, if it has one; returns whether that had begun on the IPFS node. */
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

    /** Ends an operation; false if it was replaced meanwhile and its result means nothing. */
    boolean end(Operation operation) {
        operation.leaveLine();
        return byCid.remove(operation.cid(), operation);
    }

    /** Only the lane writes. */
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

    /** What waits or runs for a CID. */
    @Nullable
    Operation get(Cid cid) {
        return byCid.get(cid);
    }

    /** The CIDs of all operations, sorted. */
    List<Cid> cids() {
        return byCid.keySet().stream().sorted().toList();
    }

    /** How many pins wait. */
    int queuedPins() {
        return queuedPins;
    }

    /** How long the pin has waited that waits longest, since it came or last had to give way; zero when none waits. */
    Duration longestWait(Instant now) {
        return Duration.ofMillis(Math.max(now.toEpochMilli() - waitingSinceMillis, 0));
    }

    /** How many operations of any kind wait or run. */
    int size() {
        return byCid.size();
    }

    /** Cancels everything. */
    void close() {
        byCid.values().forEach(Operation::cancel);
        byCid.clear();
        count();
    }
}
