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
package org.pinion.libp2p.api;

import java.util.HashMap;
import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;

/** Counts what each peer has open, such as streams of one protocol. A peer with none takes no memory. Thread-safe. */
public final class PeerCounts {
    private final int maxPerPeer;
    private final Map<PeerId, Integer> counts = new HashMap<>();

    /** Allows each peer {@code maxPerPeer} at a time. */
    public PeerCounts(int maxPerPeer) {
        this.maxPerPeer = maxPerPeer;
    }

    /** Counts one more for the peer; returns false and counts nothing if it is at the limit. */
    public synchronized boolean tryAcquire(PeerId peer) {
        if (counts.getOrDefault(peer, 0) >= maxPerPeer) {
            return false;
        }
        counts.merge(peer, 1, Integer::sum);
        return true;
    }

    /** Counts one less for the peer. */
    public synchronized void release(PeerId peer) {
        counts.computeIfPresent(peer, (key, count) -> count > 1 ? count - 1 : null);
    }
}
