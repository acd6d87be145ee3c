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
package org.pinion.spi.state;

import org.pinion.ipld.multiformats.Cid;

/**
 * The order of a list of pins. Pins with equal values are in the ascending order of their CIDs' bytes, also in a reversed list.
 *
 * @param key what is compared
 * @param reverse whether the greatest value comes first; it has no effect with {@link Key#CID}
 */
public record PinOrder(Key key, boolean reverse) {
    /** The order in which the pin set is stored. */
    public static final PinOrder BY_CID = new PinOrder(Key.CID, false);

    /** The latest creation time first. */
    public static final PinOrder NEWEST_FIRST = new PinOrder(Key.CREATED, true);

    /** What pins are sorted by. A pin that lacks the value has the smallest one. */
    public enum Key {
        /** Only the CID. */
        CID,
        /** The creation time, in whole seconds. */
        CREATED,
        /** The first 256 characters of the name, in any case. */
        NAME,
        /** The size that this peer knows. */
        SIZE
    }

    /**
     * The place of a pin in a list. It stays valid when the pin is changed or removed.
     *
     * @param cid the pin
     * @param number the creation time in seconds since 1970, or 0; or the size in bytes, or -1; unused for other keys
     * @param name the name; unused for other keys
     */
    public record Position(Cid cid, long number, String name) {}
}
