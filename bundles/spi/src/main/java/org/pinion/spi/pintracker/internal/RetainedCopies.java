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
package org.pinion.spi.pintracker.internal;

import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.ReplicaCheck;

/**
 * Implemented by a tracker that keeps copies of pins allocated elsewhere until {@link ReplicaCheck} releases them. Their
 * status is {@code remote}, so this is the only way to find them. Any thread.
 */
@FunctionalInterface
public interface RetainedCopies {
    /** The CIDs of which this peer retains a complete copy, in the order of their bytes; may block. */
    Cursor<Cid> retained();

    /** The retained copies of any tracker; empty for one that retains none. */
    static Cursor<Cid> of(PinTracker tracker) {
        return tracker instanceof RetainedCopies copies ? copies.retained() : Cursor.empty();
    }
}
