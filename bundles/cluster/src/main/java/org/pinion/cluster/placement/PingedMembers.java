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

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.heartbeat.ClusterBoundary;
import org.pinion.cluster.heartbeat.FullPeers;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.PingValue;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.LiveMembers;

/** Describes the live members from their pings. This peer is judged by its ping too, so that all peers see the same. */
final class PingedMembers implements LiveMembers {
    private final Part<Monitor> monitor;
    private final Part<TrustPolicy> trust;
    private final ClusterBoundary boundary;
    private final FullPeers fullPeers;

    PingedMembers(LocalPeer peer) {
        monitor = peer.part(Monitor.class);
        trust = peer.part(TrustPolicy.class);
        boundary = new ClusterBoundary(peer);
        fullPeers = new FullPeers(peer);
    }

    @Override
    public List<Member> list() {
        Monitor metrics = monitor.now();
        TrustPolicy policy = trust.now();
        if (metrics == null || policy == null) {
            return List.of();
        }
        Predicate<PeerId> members = boundary.members();
        Set<PeerId> full = fullPeers.full();
        return metrics.latest("ping").stream()
                .filter(ping -> members.test(ping.peer()))
                .map(ping -> member(ping, policy.isTrusted(ping.peer()), full.contains(ping.peer())))
                .toList();
    }

    private static Member member(Metric ping, boolean trusted, boolean full) {
        PingValue value = PingValue.parse(ping.value());
        MemberProfile profile = value.profile();
        boolean writes = trusted && profile.role() != MemberProfile.Role.FOLLOWER;
        return new Member(
                ping.peer(),
                writes,
                writes && profile.controls(),
                profile.repins(),
                full,
                !value.problems().containsKey(ProblemCodes.IPFS_AWAY));
    }
}
