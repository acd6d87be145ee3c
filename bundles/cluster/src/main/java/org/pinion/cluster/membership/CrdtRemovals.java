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
package org.pinion.cluster.membership;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.PeerEvacuation;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Ends memberships under CRDT, whose consensus component has none, through the {@link MemberList}. Any thread; blocks. */
final class CrdtRemovals {
    private static final Query<Query.Empty, Ability> CAN_REMOVE =
            new Query<>("members.can-remove", Query.Empty.class, Ability.class, Duration.ofSeconds(5));
    private static final Query<Leave, PeerRemoval.Progress> LEAVE =
            new Query<>("members.leave", Leave.class, PeerRemoval.Progress.class, Duration.ofMinutes(2));

    private final PeerId self;
    private final MemberList members;
    private final MemberSnapshots snapshots;
    private final RemovalNotices notices;
    private final Part<NamedCluster> crdt;
    private final Part<PeerNames> names;
    private final Part<PeerEvacuation> evacuation;
    private final Queries queries;

    private record Ability(boolean able) {}

    /** The request of a member to be removed. */
    record Leave(
            boolean force, @DocumentField(optional = true) boolean keepSecrets) {}

    CrdtRemovals(LocalPeer peer, MemberList members, RemovalNotices notices) {
        self = peer.id();
        this.members = members;
        snapshots = MemberSnapshots.of(peer);
        this.notices = notices;
        crdt = peer.part(NamedCluster.class);
        names = peer.part(PeerNames.class);
        evacuation = peer.part(PeerEvacuation.class);
        queries = new Queries(peer.parts());
    }

    /** From now on, removes the members that ask for it. */
    void answer(BiFunction<PeerId, Leave, Cursor<PeerRemoval.Progress>> removal) {
        queries.answer(
                CAN_REMOVE,
                (caller, request) -> new Ability(covers(caller) && canRecord() && evacuation.now() != null));
        queries.answerWithStream(LEAVE, removal::apply);
    }

    /**
     * Hands the removal of this peer to another member, because the others stop listening to this one when it is distrusted.
     *
     * @return empty if the consensus is not CRDT, or no member that is online can do it
     */
    Optional<Cursor<PeerRemoval.Progress>> delegate(Leave request) {
        if (crdt.now() == null) {
            return Optional.empty();
        }
        List<PeerId> others = names.get().live().stream()
                .filter(member -> member.writes() && !member.peer().equals(self))
                .map(PeerNames.Member::peer)
                .toList();
        return queries.askUntil(others, CAN_REMOVE, Query.EMPTY, Ability::able).stream()
                .filter(outcome -> outcome.response().filter(Ability::able).isPresent())
                .findFirst()
                .map(outcome -> queries.stream(outcome.peer(), LEAVE, request));
    }

    /** Whether {@link #remove} applies: the peer is another Pinion peer that writes to this CRDT cluster. */
    boolean covers(PeerId peer) {
        return crdt.now() != null && snapshots.snapshot().isAnnouncedWriter(peer);
    }

    /** Whether a removal would end this peer's acceptance of another one's writes. */
    boolean endsWritesOf(PeerId peer) {
        return covers(peer) && snapshots.withTrust(Set.of(peer)).of(peer).trusted();
    }

    boolean wasRemoved(PeerId peer) {
        return snapshots.snapshot().wasRemoved(peer);
    }

    private boolean canRecord() {
        return crdt.now() != null && members.unwritable().isEmpty();
    }

    /** Fails before a drain if {@link #remove} would fail after it, or would leave the cluster to a peer that is no member. */
    void checkRemovable(PeerId peer) {
        if (snapshots.snapshot().wasRemoved(self)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    peer + " was not removed: this peer is no member any more; run the removal at a member");
        }
        members.unwritable().ifPresent(reason -> {
            throw new ClusterException(ErrorCode.UNAVAILABLE, peer + " was not removed: " + reason);
        });
    }

    /** Forgets and distrusts a member. */
    void remove(PeerId peer, boolean running) {
        checkRemovable(peer);
        members.remove(peer, running, true);
        notices.send();
    }

    /** What the operator has to know after {@link #remove}. */
    String notice(boolean running) {
        return (snapshots.snapshot().trustsEverybody()
                        ? "removed, but consensus.crdt.trusted_peers is \"*\", so whoever has the cluster secret can still write"
                        : "removed and distrusted")
                + (running ? "" : "; it was unreachable, so changes that only it has are given up");
    }

    /** Takes an unreachable peer of IPFS Cluster or a follower off the list until its next ping. Its trust stays. */
    void forget(PeerId peer) {
        if (canRecord() && snapshots.snapshot().remembered().contains(peer)) {
            members.remove(peer, false, false);
        }
    }

    /** Takes this peer, which is shutting down, off the list until its next start. */
    void leave() {
        if (canRecord()
                && !snapshots.snapshot().remembered().isEmpty()
                && !snapshots.snapshot().wasRemoved(self)) {
            members.remove(self, true, false);
        }
    }
}
