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
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.TrustTables;
import org.pinion.toolkit.text.ReportTexts;

/**
 * Gives a removal under Raft the records that it has under CRDT. They precede the change of the configuration: a member stays trusted
 * until then, and could not record its own removal afterwards. Any thread; blocks.
 *
 * @spec bundles/cluster/README.md "Members under Raft"
 */
final class RaftRemovals implements ProblemSource {
    /** A removal that is under way is no problem. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final int MAX_NAMED = 2;

    private final LastingProblem problem;
    private final Part<Quorum> quorum;
    private final MemberList members;
    private final Part<Consensus> consensus;
    private final TrustTables tables;

    RaftRemovals(LocalPeer peer, MemberList members) {
        this.members = members;
        problem = new LastingProblem(ProblemCodes.TRUST_MISSING, PATIENCE, peer.executors());
        quorum = peer.part(Quorum.class);
        consensus = peer.part(Consensus.class);
        tables = new TrustTables(peer.parts());
    }

    /**
     * Records the removal of a member, or of a trusted peer that is none at present.
     *
     * @param distrust false for a peer that leaves on shutdown, and may return
     */
    void record(PeerId peer, boolean running, boolean distrust) {
        ClusterMembership now = members.snapshot();
        Optional<String> unwritable = members.unwritable();
        if (unwritable.isPresent() && distrust && !now.trustsEverybody()) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, peer + " was not removed: " + unwritable.get());
        }
        // Where everybody is trusted, a member is also removable while no record can be written.
        if (unwritable.isEmpty()
                && (consensus.get().peers().contains(peer)
                        || tables.of(peer)
                                .orElse(!now.trustsEverybody() && now.of(peer).trusted()))) {
            members.remove(peer, running, distrust);
        }
    }

    /** Reports members that the records distrust. A restore can bring such records, so they end no membership by themselves. */
    @Override
    public List<Problem> problems() {
        if (quorum.now() == null || members.distrusted().isEmpty()) {
            return problem.look(null);
        }
        ClusterMembership now = members.snapshot();
        List<PeerId> stayed =
                now.current().stream().filter(members.distrusted()::contains).toList();
        return problem.look(
                stayed.isEmpty() || now.trustsEverybody()
                        ? null
                        : "the cluster records distrust the Raft member " + ReportTexts.firstOf(stayed, MAX_NAMED)
                                + ", as after an interrupted removal; finish that with \"ipfs-cluster-ctl peers rm\", or keep the member with"
                                + " \"ipfs-cluster-ctl peers trust\"");
    }
}
