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
package org.pinion.cluster.placement;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;

/** The peers that this peer is draining, and how many pins were allocated to each meanwhile. Any thread. */
final class DrainingPeers implements PinsetListener {
    private final Map<PeerId, Entry> peers = new ConcurrentHashMap<>();

    /** Two clients can drain one peer at the same time. */
    private record Entry(int drains, long arrivals) {}

    void begin(PeerId peer) {
        peers.merge(peer, new Entry(1, 0), (entry, first) -> new Entry(entry.drains + 1, entry.arrivals));
    }

    void end(PeerId peer) {
        peers.computeIfPresent(
                peer, (key, entry) -> entry.drains == 1 ? null : new Entry(entry.drains - 1, entry.arrivals));
    }

    boolean contains(PeerId peer) {
        return peers.containsKey(peer);
    }

    /** How many writes have allocated a pin to the peer since its drain began. */
    long arrivals(PeerId peer) {
        Entry entry = peers.get(peer);
        return entry == null ? 0 : entry.arrivals;
    }

    @Override
    public void pinned(Pin pin) {
        if (!peers.isEmpty()) {
            for (PeerId peer : pin.allocations()) {
                peers.computeIfPresent(peer, (key, entry) -> new Entry(entry.drains, entry.arrivals + 1));
            }
        }
    }

    @Override
    public void unpinned(Pin pin) {}
}
