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
package org.pinion.cluster.status;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pinion.cluster.heartbeat.PeerDirectory;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.PinStatusJoin;

/** The statuses of the peers that one request does not ask, because they are offline. For one thread. */
final class AbsentPeers {
    private final PeerDirectory directory;
    private final Set<PeerId> asked;
    private final List<PeerId> members;
    private final Instant now;
    private final Map<PeerId, PeerPinStatus> offline = new HashMap<>();

    /** {@code members} are the peers that should have the pins which are allocated everywhere. */
    AbsentPeers(PeerDirectory directory, Collection<PeerId> asked, Collection<PeerId> members, Instant now) {
        this.directory = directory;
        this.asked = Set.copyOf(asked);
        this.members =
                members.stream().filter(peer -> !this.asked.contains(peer)).toList();
        this.now = now;
    }

    /** An error for each absent peer that should have a copy of the pin. A meta pin has no content of its own. */
    SortedMap<PeerId, PeerPinStatus> holders(Pin pin) {
        SortedMap<PeerId, PeerPinStatus> statuses = new TreeMap<>();
        for (PeerId peer : pin.isEverywhere() ? members : pin.allocations()) {
            if (pin.type() != PinType.META && !asked.contains(peer)) {
                statuses.put(peer, offline.computeIfAbsent(peer, this::status));
            }
        }
        return statuses;
    }

    private PeerPinStatus status(PeerId peer) {
        return directory.status(
                peer,
                TrackerStatus.CLUSTER_ERROR,
                directory.offlineSince(peer).orElse(now),
                directory.wasRemoved(peer) ? PeerPinStatus.OFFLINE + "its removal" : directory.describeOffline(peer));
    }

    /** Adds the absent holders of the pins to the statuses of the other peers. Takes ownership of the cursor, which is sorted by CID. */
    Cursor<GlobalPinInfo> addTo(Cursor<GlobalPinInfo> statuses, PinsByHolder byHolder) {
        Cursor<Pin> pins =
                byHolder.list(group -> !asked.containsAll(group.isEverywhere() ? members : group.holders()), null);
        return new PinStatusJoin(pins, statuses)
                .map(row -> {
                    Pin pin = row.pin();
                    if (pin == null) {
                        return Objects.requireNonNull(row.status());
                    }
                    SortedMap<PeerId, PeerPinStatus> peers = holders(pin);
                    peers.putAll(row.peers());
                    return StatusService.info(pin, peers);
                })
                .filter(info -> !info.peers().isEmpty());
    }
}
