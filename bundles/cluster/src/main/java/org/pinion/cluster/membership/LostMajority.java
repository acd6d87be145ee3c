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
import java.util.function.Function;
import java.util.stream.Collectors;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.consensus.internal.QuorumRecovery;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;

/**
 * Removes the lost majority of a Raft cluster. It replaces no secret, because a lost member that returns learns of its removal only from a
 * survivor, which a new cluster secret would hide from it. Any thread; blocks.
 */
final class LostMajority {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Part<QuorumRecovery> recovery;
    private final Part<MemberList> members;

    LostMajority(LocalPeer peer) {
        recovery = peer.part(QuorumRecovery.class);
        members = peer.part(MemberList.class);
    }

    /** See {@link PeerRemoval#recover}. {@code removal} allocates a peer's pins to others. */
    String recover(boolean isConfirmed, Function<PeerId, Cursor<PeerRemoval.Progress>> removal) {
        QuorumRecovery raft = recovery.now();
        if (raft == null) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "this peer does not run raft; remove lost members with \"peers rm --force\"");
        }
        ClusterMembership before = members.get().snapshot();
        List<PeerId> lost =
                Waits.await(isConfirmed ? raft.recover() : raft.lostMembers(), TIMEOUT, "asking the members");
        String names = lost.isEmpty()
                ? "no member"
                : lost.stream().map(peer -> before.of(peer).name()).collect(Collectors.joining(", "));
        if (!isConfirmed) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "nothing was changed. The recovery removes " + names
                            + ", and gives up the writes that only the lost members have. If they are gone for good and not just cut off, add --force");
        }
        try {
            lost.forEach(peer -> members.get().remove(peer, false, true));
            lost.forEach(peer -> removal.apply(peer).forEach(progress -> {}));
        } catch (ClusterException e) {
            throw new ClusterException(
                    e.code(),
                    "the cluster has a leader again, but the removal of " + names + " is unfinished: " + e.getMessage()
                            + ". Finish it with \"peers rm --force --keep-secrets\"",
                    e);
        }
        return "The cluster has a leader again, and has removed " + names
                + ". \"status --filter error\" lists the pins that have no copy left."
                + " No secret was replaced; if somebody else gets the disks of a lost member, run \"peers rm --force\" for it.";
    }
}
