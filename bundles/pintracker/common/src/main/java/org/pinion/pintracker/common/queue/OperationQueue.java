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

import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A FIFO queue of operations from which any element can be removed efficiently. Owned by the tracker's lane. */
final class OperationQueue {
    private final TreeMap<Long, TrackerOperation> waiting = new TreeMap<>();
    private long newest;
    private long seen;
    private final IntConsumer resized;

    /** {@code resized} is told 1 after an operation was added, and -1 after one was removed. */
    OperationQueue(IntConsumer resized) {
        this.resized = resized;
    }

    /** Appends an operation, which must not be in any queue. */
    void add(TrackerOperation operation) {
        operation.enqueuedIn(this, ++newest);
        waiting.put(newest, operation);
        resized.accept(1);
    }

    /** Removes the operation with the given sequence number. */
    void remove(long number) {
        waiting.remove(number);
        resized.accept(-1);
    }

    /** The oldest operation, or null if the queue is empty. */
    @Nullable
    TrackerOperation first() {
        Map.Entry<Long, TrackerOperation> first = waiting.firstEntry();
        return first == null ? null : first.getValue();
    }

    /** Whether {@link #unseen} would return an operation. */
    boolean hasUnseen() {
        return waiting.higherKey(seen) != null;
    }

    /** Returns the oldest operation that this method has not returned yet, or null. */
    @Nullable
    TrackerOperation unseen() {
        Map.Entry<Long, TrackerOperation> next = waiting.higherEntry(seen);
        if (next == null) {
            return null;
        }
        seen = next.getKey();
        return next.getValue();
    }

    int size() {
        return waiting.size();
    }
}
