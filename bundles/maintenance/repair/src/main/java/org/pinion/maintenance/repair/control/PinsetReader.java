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
package org.pinion.maintenance.repair.control;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;

/** A position in the pin set. It holds no cursor between batches, because a repair can take days. Not thread-safe. */
final class PinsetReader {
    /** Small enough not to delay the moves that share the lane. */
    private static final int BATCH = 2048;

    private final RepairParts parts;
    private @Nullable Cid after;

    PinsetReader(RepairParts parts) {
        this.parts = parts;
    }

    /** Passes the movable pins of the next batch to a sink until that returns false; returns false at the end of the pin set. */
    boolean read(Predicate<Pin> sink) {

        try (Cursor<Pin> pins = parts.state.get().list(after)) {
            for (int i = 0; i < BATCH; i++) {
                Pin pin = pins.next();
                if (pin == null) {
                    return false;
                }
                after = pin.cid();
                if (PinNeed.isMovable(pin) && !sink.test(pin)) {
                    break;
                }
            }
        }
        return true;
    }
}
