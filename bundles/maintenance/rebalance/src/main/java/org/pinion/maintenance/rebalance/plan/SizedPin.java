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
package org.pinion.maintenance.rebalance.plan;

import org.pinion.common.Cursors;
import org.pinion.common.SortedLookup;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.flow.Cursor;

/**
 * A pin with its size.
 *
 * @param pin the pin
 * @param bytes the size of one copy, or {@link #UNKNOWN}
 */
public record SizedPin(Pin pin, long bytes) {
    /** The size of a pin that has not been measured. */
    public static final long UNKNOWN = -1;

    /** Joins two lists that are in the order of their CIDs. Closing the result closes both. */
    public static Cursor<SizedPin> merge(Cursor<Pin> pins, Cursor<PinSizes.Entry> sizes) {
        SortedLookup<Cid, PinSizes.Entry> known = new SortedLookup<>(sizes, PinSizes.Entry::cid);
        Cursor<SizedPin> sized = pins.map(pin -> new SizedPin(
                pin, known.find(pin.cid()).map(PinSizes.Entry::bytes).orElse(UNKNOWN)));
        return Cursors.generate(sized::next, () -> {
            try (known) {
                sized.close();
            }
        });
    }
}
