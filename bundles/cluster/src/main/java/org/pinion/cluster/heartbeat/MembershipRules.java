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
package org.pinion.cluster.heartbeat;

import org.pinion.cluster.heartbeat.MembershipInputs.Fact;
import org.pinion.cluster.heartbeat.MembershipInputs.Local;
import org.pinion.cluster.heartbeat.MembershipInputs.PeerFacts;
import org.pinion.cluster.heartbeat.MembershipInputs.TrustScope;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.MemberState.Role;

/**
 * Decides what a peer is to this cluster. Pure: no I/O, no clock, any thread.
 *
 * @spec bundles/cluster/README.md "The membership snapshot"
 */
final class MembershipRules {
    private final Local local;
    private final PeerId peer;
    private final PeerFacts facts;
    private final boolean isSelf;

    MembershipRules(Local local, PeerId peer, PeerFacts facts) {
        this.local = local;
        this.peer = peer;
        this.facts = facts;
        isSelf = peer.equals(local.self());
    }

    MemberState state() {
        String name = isSelf && !local.name().isEmpty()
                ? local.name()
                : facts.announced().name();
        Role role = role();
        return new MemberState(
                peer,
                name.isEmpty() ? peer.toString() : name,
                role,
                isTrusted(),
                isSelf || facts.has(Fact.PINGING),
                contentRefusal(role));
    }

    boolean isTrusted() {
        return isSelf || facts.has(Fact.TRUSTED);
    }

    private Role role() {
        if (local.isRaft() && facts.has(Fact.LISTED)) {
            return roleInCluster();
        }
        if (facts.has(Fact.REMOVED)) {
            return Role.REMOVED;
        }
        return local.isRaft() || runsAnotherCluster() ? Role.FOREIGN : roleInCluster();
    }

    private Role roleInCluster() {
        if (isSelf) {
            return local.follower() ? Role.FOLLOWER : Role.MEMBER;
        }
        KnownPeer announced = facts.announced();
        // Unknown trust demotes nobody, or this peer would take itself for the only member.
        if (announced.is(MemberProfile.Role.FOLLOWER) || (!isTrusted() && local.trust() != TrustScope.UNKNOWN)) {
            return Role.FOLLOWER;
        }
        return announced.is(MemberProfile.Role.WRITER) || local.isRaft() || local.trust() == TrustScope.LISTED
                ? Role.MEMBER
                : Role.UNDECLARED;
    }

    private String contentRefusal(Role role) {
        if (role == Role.REMOVED) {
            return "was removed";
        }
        if (role == Role.FOREIGN) {
            return "is not a member of this cluster";
        }
        if (facts.has(Fact.MAY_NEED_HISTORY) && !announcesRole()) {
            return "is not known to run Pinion, and IPFS Cluster cannot read the compacted history of the pin set";
        }
        if (!hasSwarmKey()) {
            return "lacks the cluster's swarm key (ipfs_connector.embedded.swarm_key)";
        }
        return local.isPrivate() && !keepsContentPrivate() ? "is not a trusted peer with cluster.private" : "";
    }

    /** Peers of IPFS Cluster announce none. */
    private boolean announcesRole() {
        KnownPeer announced = facts.announced();
        return announced.is(MemberProfile.Role.WRITER) || announced.is(MemberProfile.Role.FOLLOWER);
    }

    private boolean hasSwarmKey() {
        return local.swarm().isEmpty()
                || (isSelf
                        ? !local.knowsSwarm() || local.privacy().swarm().equals(local.swarm())
                        : facts.has(Fact.SAME_SWARM));
    }

    /** Trust is not enough: a member that has joined with other settings, or with Kubo, would publish what it gets. */
    boolean keepsContentPrivate() {
        return isSelf ? local.privacy().isPrivate() : isTrusted() && facts.has(Fact.PRIVATE);
    }

    /** All peers with the network secret exchange pings, so a peer belongs to this cluster until there is evidence to the contrary. */
    boolean runsAnotherCluster() {
        if (isSelf || facts.has(Fact.SAME_TOPIC)) {
            return false;
        }
        if (facts.lastPing().profile().cluster().isEmpty()) {
            return facts.has(Fact.OTHER_TOPIC);
        }
        return !local.cluster().isEmpty() && !facts.lastPing().namesCluster(local.cluster());
    }

    /** Whether the peer stays a member while it is offline, unless it is removed. A follower never learns of removals, so it keeps no members. */
    boolean isLasting() {
        return local.isCrdt() && !local.follower() && isTrusted() && roleInCluster() == Role.MEMBER;
    }
}
