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
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.queue.OperationTable;
import org.pinion.pintracker.common.queue.TrackerOperation;

/**
 * Decides which pin starts next. Pins that make progress occupy {@code concurrent_pins} slots. Stalled pins, which wait
 * for blocks, occupy a few extra slots. When those are full, a stalled pin is preempted by one that has had fewer
 * turns, and each of its turns is twice as long as the last. Unavailable content therefore delays other pins only
 * briefly, and content that is slow to find is still found.
 *
 * <p>Users share the slots: a free one goes to the user with the fewest running pins, and a user who has at least two more than
 * a waiting one gives one up at once. The blocks that a preempted pin has fetched stay.
 *
 * <p>Uses no clock, I/O or threads. Owned by the tracker's lane.
 */
public final class PinSlots {
    /** The extra slots for stalled pins, which bound the concurrent provider searches of the IPFS node. */
    public static final int STALLED_SLOTS = 20;
    /** A pin is stalled after this long without a block. It exceeds the interval at which nodes report progress. */
    public static final Duration STALL_TIME = Duration.ofSeconds(1);
    /** Replaces {@link #STALL_TIME} while a pin is queued whose content the node already has. */
    public static final Duration SHORT_STALL_TIME = Duration.ofMillis(100);

    private static final Duration FIRST_TURN = Duration.ofSeconds(2);
    private static final int LONGEST_TURNS = 20;

    private final Set<TrackerOperation> running = new LinkedHashSet<>();
    private final Set<TrackerOperation> stalled = new LinkedHashSet<>();
    private final Map<String, Integer> slotsByOwner = new HashMap<>();

    /**
     * A scheduling decision.
     *
     * @param begins the pin to start
     * @param preempted the running pin to preempt for it; null if a slot is free
     */
    record Turn(TrackerOperation begins, @Nullable TrackerOperation preempted) {}

    void begin(TrackerOperation pin) {
        if (running.add(pin)) {
            slotsByOwner.merge(pin.owner(), 1, Integer::sum);
        }
    }

    /** Frees the slot of a pin that ended or was preempted. Idempotent. */
    void end(TrackerOperation pin) {
        if (running.remove(pin)) {
            slotsByOwner.computeIfPresent(pin.owner(), (owner, slots) -> slots == 1 ? null : slots - 1);
        }
        stalled.remove(pin);
    }

    /** The number of running pins. */
    int size() {
        return running.size();
    }

    /**
     * Determines which running pins are stalled.
     *
     * @param waits returns how long the pin of a CID has waited for a block
     * @param stallTime the wait after which a pin counts as stalled
     */
    void findStalled(Function<Cid, Duration> waits, Duration stallTime) {
        stalled.clear();
        for (TrackerOperation pin : running) {
            if (waits.apply(pin.cid()).compareTo(stallTime) >= 0) {
                stalled.add(pin);
            }
        }
    }

    /** Whether a running pin is stalled. */
    boolean hasStalled() {
        return !stalled.isEmpty();
    }

    /** Returns the next decision, or null if no pin can start now. */
    @Nullable
    Turn next(OperationTable operations, int concurrentPins, long nowMillis) {
        if (running.size() - stalled.size() >= concurrentPins) {
            return shareSlots(operations, false);
        }
        if (running.size() < concurrentPins + STALLED_SLOTS) {
            TrackerOperation first = operations.firstPin(Integer.MAX_VALUE, this::slots);
            return first == null ? null : new Turn(first, null);
        }
        Turn shared = shareSlots(operations, true);
        if (shared != null) {
            return shared;
        }
        TrackerOperation last = lastTurn(operations.hasLocal(), nowMillis);
        TrackerOperation first = last == null ? null : operations.firstPin(last.turns(), this::slots);
        if (last == null || first == null) {
            return null;
        }
        boolean isFair = first.owner().equals(last.owner()) || slots(first.owner()) < slots(last.owner());
        return isFair ? new Turn(first, last) : null;
    }

    private int slots(String owner) {
        return slotsByOwner.getOrDefault(owner, 0);
    }

    /** Takes one of the stalled or of the other slots from the owner who has the most of them, for a waiting owner who has few. */
    private @Nullable Turn shareSlots(OperationTable operations, boolean ofStalled) {
        TrackerOperation first = operations.firstPin(Integer.MAX_VALUE, this::slots);
        if (first == null || slots(first.owner()) == running.size()) {
            return null;
        }
        Map<String, Integer> counts = new HashMap<>();
        TrackerOperation newestOfMost = null;
        int most = 0;
        for (TrackerOperation pin : running) {
            int count = stalled.contains(pin) == ofStalled ? counts.merge(pin.owner(), 1, Integer::sum) : 0;
            if (count > 0 && count >= most) {
                most = count;
                newestOfMost = pin;
            }
        }
        int own = ofStalled ? slots(first.owner()) : counts.getOrDefault(first.owner(), 0);
        return most - own >= 2 ? new Turn(first, newestOfMost) : null;
    }

    /** The stalled pin with the most turns of the owner with the most slots, among all or only among those whose turn is over. */
    private @Nullable TrackerOperation lastTurn(boolean ofAll, long nowMillis) {
        TrackerOperation last = null;
        for (TrackerOperation pin : stalled) {
            boolean over = ofAll || nowMillis - pin.sinceMillis() >= turnMillis(pin.turns());
            if (over && (last == null || yieldsBefore(pin, last))) {
                last = pin;
            }
        }
        return last;
    }

    private boolean yieldsBefore(TrackerOperation pin, TrackerOperation other) {
        int moreSlots = slots(pin.owner()) - slots(other.owner());
        return moreSlots == 0 ? pin.turns() > other.turns() : moreSlots > 0;
    }

    private static long turnMillis(int turns) {
        return FIRST_TURN.toMillis() << Math.min(turns - 1, LONGEST_TURNS);
    }
}
