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
package org.pinion.spi.capacity;

import java.util.OptionalLong;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;

/**
 * The sizes of pins as this peer knows them. A size is the bytes of one copy. It is measured by a holder and is not part of
 * the pin set, so it can be unknown for a while. Any thread; may block on the disk; never asks the network.
 */
public interface PinSizes {
    /** The size of a pin in bytes. */
    OptionalLong size(Cid cid);

    /** The size of a pin at its depth. Unlike {@link #size(Cid)}, it is empty while only a size from before a change of depth is known. */
    default OptionalLong sizeAtDepth(Pin pin) {
        return size(pin.cid());
    }

    /** All known sizes in the order of the CIDs' bytes, as the pin set is listed. It may include pins that were just removed. */
    Cursor<Entry> list();

    /**
     * The size of one pin.
     *
     * @param cid the pin
     * @param bytes the size of one copy
     */
    record Entry(Cid cid, long bytes) {}
}
