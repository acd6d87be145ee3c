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

import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/** The storage of each peer, from its metrics and this peer's reservations. Any thread; never blocks. */
public interface PeerSpaces {
    /** The storage of a live peer; empty if it reports none. */
    Optional<PeerSpace> of(PeerId peer);

    /**
     * Reserves space for a copy that was just allocated. The reservation ends by itself when the peer's metrics can include
     * the copy.
     *
     * @param bytes the size of the copy; not negative
     */
    void reserve(PeerId peer, Cid cid, long bytes);
}
