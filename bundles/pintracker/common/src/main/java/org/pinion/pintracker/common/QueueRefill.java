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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.queue.OperationTable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.state.internal.PinState;

/** Queues the deferred pins of a user who has room again, from that user's part of the index. Owned by the tracker's lane. */
final class QueueRefill {
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** Without the index a refill reads the whole pin set, so the pause grows with it. */
    private static final Duration PAUSE_PER_PIN = Duration.ofNanos(30_000);

    private static final int PAGE = 256;

    private final Lane lane;
    private final OperationTable operations;
    private final UnfinishedPins unfinished;
    private final UnfinishedIndex index;
    private final Consumer<Cid> offer;
    private final Runnable catchUp;

    /** For each user with deferred pins, the last CID that was offered. */
    private final Map<String, Cid> positions = new HashMap<>();

    private final Deque<String> users = new ArrayDeque<>();
    private boolean busy;

    /** Whether the first user's entries are being read from their start, so that none is left at their end. */
    private boolean fromStart;

    /** {@code offer} queues one pin; {@code catchUp} offers all that have neither a row nor an operation. */
    QueueRefill(
            Lane lane,
            OperationTable operations,
            UnfinishedPins unfinished,
            UnfinishedIndex index,
            Consumer<Cid> offer,
            Runnable catchUp) {
        this.lane = lane;
        this.operations = operations;
        this.unfinished = unfinished;
        this.index = index;
        this.offer = offer;
        this.catchUp = catchUp;
    }

    /** Schedules a refill if one is needed. */
    void check(PinState pins) {
        if (!busy && operations.needsRefill()) {
            Duration pause = unfinished.isIndexed() ? PAUSE : PAUSE_PER_PIN.multipliedBy(pins.size());
            busy = true;
            lane.schedule(pause, this::begin);
        }
    }

    private void begin() {
        users.addAll(operations.takeUsersWithRoom());
        unfinished.update().thenAccept(this::step);
    }

    private void step(boolean indexIsCurrent) {
        if (!users.isEmpty() && indexIsCurrent && unfinished.isIndexed() && offerPage(users.element())) {
            lane.executeAlways(() -> step(true));
            return;
        }
        // The catch-up takes over after a failure, and corrects the count of deferred pins after the last refill.
        if (!users.isEmpty() || !operations.hasDeferredUsers()) {
            users.clear();
            positions.clear();
            fromStart = false;
            catchUp.run();
        }
        busy = operations.needsRefill();
        if (busy) {
            lane.schedule(PAUSE, this::begin);
        }
    }

    /** Returns false if the datastore has failed. */
    private boolean offerPage(String user) {
        fromStart |= !positions.containsKey(user);
        try {
            List<Cid> page = index.waitingFor(user, positions.get(user)).take(PAGE);
            for (Cid cid : page) {
                if (operations.defersUser(user)) {
                    nextUser();
                    return true;
                }
                offer.accept(cid);
                positions.put(user, cid);
            }
            if (page.size() < PAGE) {
                positions.remove(user);
                if (fromStart) {
                    nextUser();
                }
            }
            return true;
        } catch (ClusterException unreadable) {
            return false;
        }
    }

    private void nextUser() {
        users.remove();
        fromStart = false;
    }
}
