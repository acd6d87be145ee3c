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
import org.pinion.spi.Pin;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.flow.Cursor;

/** What {@link PinNames} needs of the users' requests. Those of the pinning service are left alone. Any thread; blocks. */
public interface UserPins {
    /** A user's own form of each request that has a name. */
    Cursor<Pin> named(String user, String name);

    /** Ends a user's request for a CID if it has that name. */
    void release(String user, Cid cid, String name);

    /** Makes a request that takes the place of a version, and therefore needs no quota. */
    void adopt(String user, Pin pin);

    /** Makes a request for a version that returns from the trash, within the user's quota if {@code isLimited}. */
    void restore(String user, Pin pin, boolean isLimited);

    /** Throws {@link QuotaExceededException} unless the user may have one more pin with that content, whose size is negative if unknown. */
    void checkRoomFor(String user, Cid cid, long bytes);

    /** Throws {@link QuotaExceededException} unless the user may have one more pin. */
    void checkOneMore(String user);
}
