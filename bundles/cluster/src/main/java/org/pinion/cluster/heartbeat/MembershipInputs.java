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

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.privacy.Privacy;

/**
 * Everything from which a {@link ClusterMembership} is derived. It has no times, so a ping that only renews the previous one leaves it equal.
 *
 * @param peers the facts about each peer, including this one
 */
record MembershipInputs(Local local, Map<PeerId, PeerFacts> peers) {
    MembershipInputs {
        peers = Map.copyOf(peers);
    }

    /** Whom the trust policy trusts. It is {@code UNKNOWN} while the consensus component starts or is replaced. */
    enum TrustScope {
        EVERYBODY,
        LISTED,
        UNKNOWN
    }

    /**
     * The settings of this peer.
     *
     * @param cluster as {@link MemberProfile} names it; empty unless CRDT or Raft runs
     * @param privacy who gets its content; private while the settings are unavailable
     * @param required what the cluster's privacy marks require of every member
     * @param knowsSwarm false beside Kubo, whose swarm key this peer cannot see
     */
    record Local(
            PeerId self,
            String name,
            String cluster,
            TrustScope trust,
            boolean follower,
            Privacy privacy,
            Privacy required,
            boolean knowsSwarm) {
        /** Whether only private members may get content from this peer. */
        boolean isPrivate() {
            return privacy.isPrivate() || required.isPrivate();
        }

        /** The fingerprint of the swarm key that a holder needs; empty if it needs none. */
        String swarm() {
            return required.swarm().isEmpty() ? privacy.swarm() : required.swarm();
        }

        boolean isCrdt() {
            return cluster.startsWith(MemberProfile.CRDT);
        }

        boolean isRaft() {
            return cluster.equals(MemberProfile.RAFT);
        }
    }

    /** One observation about a peer. */
    enum Fact {
        /** The trust in force includes it. */
        TRUSTED,
        /** The consensus component lists it. */
        LISTED,
        /** The records have a removal of it that is in force. */
        REMOVED,
        /** Its last ping is valid. */
        PINGING,
        /** That ping is the empty one that this peer records for a peer which it has just reached. */
        ASSUMED_ALIVE,
        /** It subscribes to the CRDT topic of this cluster. */
        SAME_TOPIC,
        /** It subscribes to the CRDT topic of another cluster. */
        OTHER_TOPIC,
        /** The CRDT history is compacted, and its connection does not show it to run Pinion, which can do without that. */
        MAY_NEED_HISTORY,
        /** It announces {@link MemberSnapshots#PRIVATE_PROTOCOL}. */
        PRIVATE,
        /** It announces the swarm key that a holder needs, or its IPFS node has shown it by connecting to this peer's. */
        SAME_SWARM
    }

    /**
     * What this peer knows about one peer.
     *
     * @param remembered its entry in the {@link MemberList}, if it has one
     * @param ping its last ping, if there was one, even if that has expired
     */
    record PeerFacts(
            Set<Fact> facts,
            @Nullable KnownPeer remembered,
            @Nullable PingValue ping) {
        PeerFacts {
            facts = Set.copyOf(facts);
        }

        boolean has(Fact fact) {
            return facts.contains(fact);
        }

        PingValue lastPing() {
            return ping == null ? PingValue.UNKNOWN : ping;
        }

        /** The name and the role that the peer has announced. A valid ping is newer than the entry in the list. */
        KnownPeer announced() {
            if (remembered == null) {
                return KnownPeer.UNKNOWN.heard(lastPing());
            }
            return has(Fact.PINGING) ? remembered.heard(lastPing()) : remembered;
        }
    }
}
