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

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClusterBoundary;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.PingValue;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.part.Part;

/**
 * Divides work that one peer should do for each CID, such as unpinning an expired pin, among the peers that really do
 * it: the live, trusted members of this cluster that announce that they are not followers. The peer closest to the CID
 * is responsible.
 *
 * <p>Peers of the reference and of earlier releases do not announce whether they are followers, so no work is left to
 * them. Those that are not followers do their share as well, so the work must be safe to do twice. Any thread.
 */
public final class WorkSharing {
    private final PeerId self;
    private final Part<ClusterConfig> config;
    private final Part<TrustPolicy> trust;
    private final ClusterBoundary boundary;

    public WorkSharing(LocalPeer peer) {
        self = peer.id();
        config = peer.part(ClusterConfig.class);
        trust = peer.part(TrustPolicy.class);
        boundary = new ClusterBoundary(peer);
    }

    /**
     * The CIDs for which this peer is responsible, given the current members; none if it is a follower. May wait for a
     * component that is being replaced.
     *
     * @param excluded other peers to which no work is left
     */
    public Predicate<Cid> mine(Set<PeerId> excluded) {
        if (config.get().settings().followerMode()) {
            return cid -> false;
        }
        TrustPolicy trust = this.trust.get();
        List<PeerId> others = new ArrayList<>();
        for (Metric ping : boundary.otherLiveMembers()) {
            if (!excluded.contains(ping.peer()) && trust.isTrusted(ping.peer())) {
                MemberProfile profile = PingValue.parse(ping.value()).profile();
                if (profile.role() == MemberProfile.Role.WRITER) {
                    others.add(ping.peer());
                }
            }
        }
        return cid -> XorDistance.isClosest(cid, self, others);
    }
}
