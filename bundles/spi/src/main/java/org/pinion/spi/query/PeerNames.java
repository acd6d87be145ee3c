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
package org.pinion.spi.query;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;

/** The members of the cluster, with their names and what their latest pings announce. Any thread; never asks the network. */
public interface PeerNames {
    /**
     * This peer, the peers that the consensus lists, and the members that are offline; sorted. It survives restarts. A follower is listed
     * while it pings, a peer that cannot be told from one for a day longer, and a draining or retired peer while it is online.
     */
    List<PeerId> members();

    /** Those of {@link #members} that have no valid ping and are known not to be followers. */
    default List<PeerId> offline() {
        return members().stream().filter(peer -> !isAlive(peer)).toList();
    }

    /** Since when a known peer has been offline at least; empty if it is alive, or this peer has not listened long enough to know. */
    default Optional<Instant> offlineSince(PeerId peer) {
        return Optional.empty();
    }

    /** Whether a peer was removed from a CRDT cluster and has not returned. It may still be running. */
    default boolean wasRemoved(PeerId peer) {
        return false;
    }

    /** The members whose ping is valid, sorted by ID. This peer is among them once it is ready. */
    List<Member> live();

    /** Whether a peer is this one, or its latest ping is still valid. */
    boolean isAlive(PeerId peer);

    /** The last known {@code peername} of a peer, or its ID as text. */
    String name(PeerId peer);

    /**
     * The peer with an ID or a name. A valid ID need not belong to a member.
     *
     * @throws ClusterException if no member has that name, or several do
     */
    PeerId resolve(String idOrName);

    /**
     * One live member.
     *
     * @param peer its ID
     * @param writes whether this peer trusts it and it has not announced that it is a follower
     * @param repairs whether it announces that {@code disable_repinning} is off
     * @param full whether it has no free space
     * @param ipfsUp false if it reports that its IPFS node does not respond
     */
    record Member(PeerId peer, boolean writes, boolean repairs, boolean full, boolean ipfsUp) {}
}
