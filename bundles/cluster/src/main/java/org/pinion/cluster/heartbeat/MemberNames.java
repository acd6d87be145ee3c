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

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.MemberState;

/** The view of the {@link ClusterMembership} that third-party bundles can use too. Any thread. */
final class MemberNames implements PeerNames {
    private static final int MAX_CANDIDATES = 10;

    private final PeerId self;
    private final Part<ReplicaController> controller;
    private final MemberSnapshots snapshots;
    private final MemberList list;
    private final Liveness liveness;
    private final FullPeers fullPeers;

    MemberNames(LocalPeer peer, MemberList list) {
        self = peer.id();
        controller = peer.part(ReplicaController.class);
        snapshots = MemberSnapshots.of(peer);
        this.list = list;
        liveness = new Liveness(peer);
        fullPeers = new FullPeers(peer);
    }

    @Override
    public List<PeerId> members() {
        ClusterMembership now = snapshots.snapshot();
        return known(now)
                .filter(peer -> now.of(peer).online() || !isLeaving(peer))
                .toList();
    }

    @Override
    public List<PeerId> offline() {
        ClusterMembership now = snapshots.snapshot();
        return now.current().stream()
                .filter(peer -> !now.of(peer).online() && !isLeaving(peer))
                .toList();
    }

    /** Such a peer is not missed, or every command that needs all members would fail once a drained peer is switched off. */
    private boolean isLeaving(PeerId peer) {
        ReplicaController states = controller.now();
        return states != null && states.isLeaving(peer);
    }

    /** The other trusted members, online or not, unless they are retired. */
    List<PeerId> otherWriters() {
        ReplicaController states = controller.now();
        ClusterMembership now = snapshots.withTrust(Set.of());
        return known(now)
                .filter(peer -> !peer.equals(self) && (states == null || !states.isRetired(peer)))
                .filter(peer -> now.of(peer).trusted() && now.of(peer).isInCluster())
                .toList();
    }

    private static Stream<PeerId> known(ClusterMembership now) {
        return Stream.concat(now.current().stream(), now.possibleWriters().stream())
                .distinct()
                .sorted(Comparator.comparing(PeerId::toString));
    }

    /** This peer is judged by its ping too, so that all peers see the same. */
    @Override
    public List<Member> live() {
        ClusterMembership now = snapshots.snapshot();
        if (!now.knowsTrust()) {
            return List.of();
        }
        Set<PeerId> full = fullPeers.full();
        return now.peers().stream()
                .filter(state -> state.isInCluster() && now.isPinging(state.peer()))
                .map(state -> member(state, now.lastPing(state.peer()), full.contains(state.peer())))
                .toList();
    }

    private static Member member(MemberState state, PingValue value, boolean full) {
        return new Member(
                state.peer(),
                state.writes(),
                value.profile().repins(),
                full,
                !value.problems().containsKey(ProblemCodes.IPFS_AWAY));
    }

    @Override
    public boolean isAlive(PeerId peer) {
        return snapshots.snapshot().of(peer).online();
    }

    @Override
    public Optional<Instant> offlineSince(PeerId peer) {
        return list.offlineSince(peer);
    }

    @Override
    public boolean wasRemoved(PeerId peer) {
        return snapshots.snapshot().wasRemoved(peer);
    }

    @Override
    public String name(PeerId peer) {
        // The monitor still has the last ping of a peer that has left the snapshot.
        String pinged = peer.equals(self) ? "" : liveness.lastPing(peer).peername();
        return pinged.isEmpty() ? snapshots.snapshot().of(peer).name() : pinged;
    }

    /** An ID is tried first, because a peer chooses its own name and could take the ID of another. */
    @Override
    public PeerId resolve(String idOrName) {
        try {
            return PeerId.parse(idOrName);
        } catch (IllegalArgumentException notAnId) {
            return named(idOrName);
        }
    }

    private PeerId named(String name) {
        ClusterMembership now = snapshots.snapshot();
        List<PeerId> found = known(now).filter(peer -> name(peer).equals(name)).toList();
        if (found.isEmpty()) {
            // Former members come second, because a new machine often takes the name of the one that it replaces.
            found = now.peers().stream()
                    .filter(state -> state.name().equals(name))
                    .map(MemberState::peer)
                    .toList();
        }
        if (found.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "no member is named \"" + name
                            + "\", and it is not a peer ID; \"ipfs-cluster-ctl peers ls\" lists them");
        }
        if (found.size() > 1) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    found.size() + " members are named \"" + name + "\"; give the ID of one: "
                            + found.stream()
                                    .limit(MAX_CANDIDATES)
                                    .map(peer -> peer + (isAlive(peer) ? " (online)" : " (offline)"))
                                    .collect(Collectors.joining(", ")));
        }
        return found.get(0);
    }
}
