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
package org.pinion.webhooks;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.pinion.spi.Pin;

/** The changes of the pin set that are not in the stored queues yet. Any thread. */
final class PinChanges {
    static final int CAPACITY = 100_000;

    private final Queue<Entry> waiting = new ArrayDeque<>();
    private long overflow;

    record Entry(Pin pin, boolean removed) {}

    /**
     * The first changes.
     *
     * @param overflow how many changes did not fit
     */
    record Batch(List<Entry> entries, long overflow) {}

    /** Returns whether it is the only one that waits. */
    synchronized boolean add(Pin pin, boolean removed) {
        if (waiting.size() < CAPACITY) {
            waiting.add(new Entry(pin, removed));
        } else {
            overflow++;
        }
        return waiting.size() == 1;
    }

    synchronized boolean isEmpty() {
        return waiting.isEmpty() && overflow == 0;
    }

    synchronized Batch peek(int limit) {
        return new Batch(waiting.stream().limit(limit).toList(), overflow);
    }

    /** Removes a batch that is stored. */
    synchronized void remove(Batch batch) {
        batch.entries.forEach(entry -> waiting.remove());
        overflow -= batch.overflow;
    }
}
