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

import java.util.Map;
import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/** Sizes and progress for lists and statuses. Any thread that may block. */
public interface SizeReports {
    /** The size of a pin as this peer knows it. Never asks the network. */
    Optional<PinSize> sizeOf(Cid cid);

    /** The pins that a peer is fetching now. Waits a few seconds at most; empty if the peer cannot report them. */
    Map<Cid, FetchProgress> fetching(PeerId peer);
}
