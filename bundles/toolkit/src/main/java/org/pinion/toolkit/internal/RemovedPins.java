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
package org.pinion.toolkit.internal;

import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.state.PinStateWriter;

/**
 * Implemented by a pin state that keeps a trash. A removal and its entry in the trash are one write, so no unpin is missed,
 * whatever crashes or is stopped. Any thread; may block on the disk.
 */
public interface RemovedPins {
    /** Decides whether removed pins get entries. The choice is durable, and leaves the existing entries alone. */
    void recordRemovals(boolean on);

    /** Whether removed pins get entries. */
    boolean recordsRemovals();

    /** The entries in the current datastore. */
    TrashStore trash();

    /** As {@link PinStateWriter#remove}, but the pin gets no entry. */
    void removeWithoutEntry(WriteBatch batch, Cid cid);

    /** Stages the removal of a pin that nobody has unpinned, and that therefore is no trash. */
    static void removeWithoutEntry(PinStateWriter writer, WriteBatch batch, Cid cid) {
        if (writer instanceof RemovedPins pins) {
            pins.removeWithoutEntry(batch, cid);
        } else {
            writer.remove(batch, cid);
        }
    }
}
