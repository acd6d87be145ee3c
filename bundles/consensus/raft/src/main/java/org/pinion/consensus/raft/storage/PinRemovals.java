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
package org.pinion.consensus.raft.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.pinion.consensus.common.PinChange;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.toolkit.internal.RemovedPins;

/** Stages removals from the pin set together with what they mean for the IPFS node; see {@link UnpinHolds}. */
public record PinRemovals(PinStorage storage, UnpinHolds.Hold hold) {

    private static final int PAGE = 2000;

    /** For a pin set that is replaced by another cluster's or by a backup. */
    public static PinRemovals keepingContent(PinStorage storage) {
        return new PinRemovals(storage, UnpinHolds.Hold.KEPT);
    }

    /** Stages the removal of a pin, and adds it to {@code changes} if listeners are to be notified now. */
    public void stage(WriteBatch batch, Pin pin, List<PinChange> changes) {
        if (hold == UnpinHolds.Hold.KEPT) {
            RemovedPins.removeWithoutEntry(storage.writer(), batch, pin.cid());
            UnpinHolds.keep(batch, pin.cid());
        } else {
            storage.writer().remove(batch, pin.cid());
        }
        if (hold == UnpinHolds.Hold.DEFERRED) {
            UnpinHolds.defer(batch, pin, storage.codec());
        } else {
            changes.add(new PinChange(pin, false));
        }
    }

    /** Removes all pins, page by page; {@code write} writes each batch and reports that to the pin set's writer. */
    public void removeAll(BiConsumer<WriteBatch, List<PinChange>> write) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        List<PinChange> changes = new ArrayList<>();
        try (Cursor<Pin> pins = storage.pins().list(null)) {
            int count = 0;
            for (Pin pin = pins.next(); pin != null; pin = pins.next()) {
                stage(batch, pin, changes);
                if (++count % PAGE == 0) {
                    write.accept(batch, changes);
                    batch = new WriteBatch(Purpose.MAKING_ROOM);
                    changes = new ArrayList<>();
                }
            }
        }
        storage.writer().clear(batch); // Also deletes rows that cannot be decoded.
        write.accept(batch, changes);
    }
}
