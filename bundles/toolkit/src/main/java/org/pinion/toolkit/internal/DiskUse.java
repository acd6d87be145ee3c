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

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;

/** What pins take on the disks of their holders. Any thread that may block. */
public interface DiskUse {
    /**
     * The sum of the known sizes of a peer's pins, from counters that follow the pin set within seconds. Never blocks.
     *
     * @param everywhere whether the pins on every peer are included
     * @return empty while the counters are being built
     */
    OptionalLong allocatedBytes(PeerId peer, boolean everywhere);

    /** Asks peers how many bytes their IPFS nodes store now, including garbage. Those that do not respond are missing. */
    Map<PeerId, Long> storedBytes(Collection<PeerId> peers);

    /** Asks holders for samples of pins, the first ones first, for a bounded time. Pins that no holder has sampled are missing. */
    Map<Cid, BlockSample> samples(List<Pin> pins);
}
