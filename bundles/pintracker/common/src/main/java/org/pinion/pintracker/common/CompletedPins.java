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

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.intake.PinsetChangeQueue;
import org.pinion.pintracker.common.queue.TrackerOperation;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Lane;

/**
 * Passes the pins that the IPFS node has completed into the tracker's lane, in batches that share the write of their rows. Their slots
 * are always freed at once. Behind a long queue, where every pin has waited anyway, batches are an interval apart, unless somebody waits for one of their pins.
 */
final class CompletedPins {
    private static final int LONG_QUEUE = 100;
    private static final int MAX_BATCH = 256;

    private final Lane lane;
    private final Set<Cid> awaited;
    private final IntSupplier queuedPins;
    private final Consumer<TrackerOperation> freeSlot;
    private final Consumer<List<Completion>> record;
    private final Runnable dispatch;

    /** Bounded by the number of running pins. */
    private final Queue<Completion> arrived = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean planned = new AtomicBoolean();

    private List<Completion> batch = new ArrayList<>();
    private boolean collecting;

    record Completion(TrackerOperation operation, Pin pin) {}

    CompletedPins(
            Lane lane,
            Set<Cid> awaited,
            IntSupplier queuedPins,
            Consumer<TrackerOperation> freeSlot,
            Consumer<List<Completion>> record,
            Runnable dispatch) {
        this.lane = lane;
        this.awaited = awaited;
        this.queuedPins = queuedPins;
        this.freeSlot = freeSlot;
        this.record = record;
        this.dispatch = dispatch;
    }

    /** Any thread; never blocks. */
    void offer(TrackerOperation operation, Pin pin) {
        arrived.add(new Completion(operation, pin));
        if (!planned.getAndSet(true)) {
            lane.executeAlways(this::take);
        }
    }

    private void take() {
        planned.set(false);
        boolean isAwaited = false;
        for (Completion next = arrived.poll(); next != null; next = arrived.poll()) {
            freeSlot.accept(next.operation);
            batch.add(next);
            isAwaited |= awaited.remove(next.pin.cid());
        }
        if (batch.isEmpty()) {
            return;
        }
        boolean longQueue = queuedPins.getAsInt() >= LONG_QUEUE;
        boolean waits = longQueue && collecting && !isAwaited && batch.size() < MAX_BATCH;
        if (longQueue && !collecting) {
            collecting = true;
            lane.schedule(PinsetChangeQueue.BATCH_INTERVAL, () -> {
                collecting = false;
                take();
            });
        }
        try {
            if (!waits) {
                List<Completion> full = batch;
                batch = new ArrayList<>();
                record.accept(full);
            }
        } finally {
            dispatch.run();
        }
    }
}
