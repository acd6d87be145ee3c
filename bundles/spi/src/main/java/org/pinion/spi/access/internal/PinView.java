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
package org.pinion.spi.access.internal;

import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.events.Event;
import org.pinion.spi.stored.StorageStatus;

/**
 * The pin set for one user. Pins and adds are requests in the user's name, one for each CID, and an unpin ends all of the user's
 * requests for its CID. Reads return the user's own form of each requested pin, and treat all other pins as absent. A caller who
 * {@linkplain Caller#seesAllPins sees all pins} reads the shared pins instead, and from {@link Role#MANAGE} on changes and removes
 * them. Any thread that may block on the disk.
 */
public interface PinView {
    /**
     * The user's version of a service: {@code Pinset}, {@code PinMerger}, {@code PinStatuses}, {@code PinFinder},
     * {@code PinIndexes}, {@code Adder}, {@code MergingAdder} or {@code TargetedAdder}. Never blocks.
     *
     * @throws IllegalArgumentException for any other type
     */
    <T> T service(Class<T> type);

    /** Whether the user may know about the pin of a CID, including its size and progress. */
    boolean sees(Cid cid);

    /**
     * An event as the user may see it, or empty. A user who is limited to their own pins gets {@code pin_added} and
     * {@code pin_removed} with their own form of the pin when a request of theirs begins and ends, {@code status_changed} for the
     * CIDs that they have requested, and nothing else.
     */
    Optional<Event> visible(Event event);

    /**
     * The copies of a pin as they count for the user: it is not stored until the quota has admitted the user's request, and a refused request
     * has failed.
     *
     * @throws org.pinion.spi.ClusterException {@code NOT_FOUND} unless the user has requested the CID or sees all pins
     */
    StorageStatus visible(Cid cid, StorageStatus shared);
}
