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

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Operations that wait, in the order they came. Any of them can be taken out at once. Of the tracker's lane. */
final class Line {
    private final TreeMap<Long, Operation> waiting = new TreeMap<>();
    private long newest;
    private long seen;

    /** Puts one at the end; it must not wait anywhere. */
    void add(Operation operation) {
        operation.waitIn(this, ++newest);
        waiting.put(newest, operation);
    }

    /** Takes the one with that number out. */
    void remove(long number) {
        waiting.remove(number);
    }

    /** The one that has waited longest. */
    @Nullable
    Operation first() {
        Map.Entry<Long, Operation> first = waiting.firstEntry();
        return first == null ? null : first.getValue();
    }

    /** Whether {@link #unseen} has one. */
    boolean hasUnseen() {
        return waiting.higherKey(seen) != null;
    }

    /** The next one that this did not give yet. */
    @Nullable
    Operation unseen() {
        Map.Entry<Long, Operation> next = waiting.higherEntry(seen);
        if (next == null) {
            return null;
        }
        seen = next.getKey();
        return next.getValue();
    }

    int size() {
        return waiting.size();
    }

    void clear() {
        waiting.clear();
    }
}
