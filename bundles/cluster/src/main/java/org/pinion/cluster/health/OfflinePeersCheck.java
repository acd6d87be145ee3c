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
package org.pinion.cluster.health;

import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.state.internal.PinGroups;

/** Finds the peers that health reports as away: offline members, and other peers whose pings have stopped since the start. Any thread; may block on the disk. */
final class OfflinePeersCheck {
    private final Part<MemberList> members;
    private final Part<ClusterConfig> config;
    private final Part<Quorum> quorum;
    private final Part<PinGroups> groups;
    private final Part<ReplicaController> controller;

    OfflinePeersCheck(LocalPeer peer) {
        members = peer.part(MemberList.class);
        config = peer.part(ClusterConfig.class);
        quorum = peer.part(Quorum.class);
        groups = peer.part(PinGroups.class);
        controller = peer.part(ReplicaController.class);
    }

    /** The text of the problem for a peer that became unreachable at {@code when}. */
    String text(Instant when) {
        return "unreachable since " + when
                + "; start it, check the network between the peers, or remove it with ipfs-cluster-ctl peers rm. "
                + RepinningAdvice.of(config.now());
    }

    /** The peers that are unreachable now, each with the time when it became so. */
    Map<PeerId, Instant> current() {
        Map<PeerId, Instant> since = new TreeMap<>();
        MemberList list = members.now();
        if (list != null) {
            ClusterMembership now = list.snapshot();
            Stream.concat(now.current().stream(), now.remembered().stream().filter(list::wasHeard))
                    .forEach(peer -> list.offlineSince(peer)
                            .filter(when -> !hasLeft(peer))
                            .ifPresent(when -> since.put(peer, when)));
        }
        return since;
    }

    /** A peer that is draining or retired is expected to stop, unless a quorum or a pin still counts on it. */
    private boolean hasLeft(PeerId peer) {
        ReplicaController present = controller.now();
        return quorum.now() == null && present != null && present.isLeaving(peer) && !mayHoldPins(peer);
    }

    private boolean mayHoldPins(PeerId peer) {
        PinGroups index = groups.now();
        return index == null
                || !index.groups(null)
                        .filter(group -> group.key().holders().contains(peer))
                        .take(1)
                        .isEmpty();
    }
}
