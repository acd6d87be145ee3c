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

import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;

/** Finds the owners of a pin without asking another peer. Any thread that may block on the disk. */
public interface OwnerLookup {
    /** The owners of a CID; there are none if it is not pinned. */
    Owners ownersOf(Cid cid);

    /** The copies that a pin needs, and at least 1. If one owner wants it on every peer, the minimum of the others still holds. */
    int minimumCopies(Pin pin);

    /**
     * Everybody who wants a pin.
     *
     * @param operator whether the operator is an owner
     * @param others the other owners whose records are on this peer
     * @param unknown the owners whose records or bundles are missing
     */
    record Owners(boolean operator, List<PinOwner> others, List<OwnerId> unknown) {}
}
