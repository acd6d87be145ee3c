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
package org.pinion.consensus.raft.membership;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.ipld.multiformats.PeerId;

/** Decides from the statuses of the members when the {@link VoteGate} opens. Confined to the lane, except for {@link #received}. */
final class VoteEligibility {
    private final PeerId self;
    private final boolean formerMember;

    /** The last response of each other member. All of them are newer than whatever this peer has lost. */
    private final Map<PeerId, MemberStatus> others = new ConcurrentHashMap<>();

    /** The first status of the current leader; later ones would be a moving target. */
    private @Nullable MemberStatus target;

    VoteEligibility(PeerId self, boolean formerMember) {
        this.self = self;
        this.formerMember = formerMember;
    }

    void received(PeerId member, MemberStatus status) {
        others.put(member, status);
    }

    boolean mayVote(MemberStatus own) {
        return isNewCluster(own) || hasCaughtUp(own);
    }

    /**
     * All members have responded, and none has an entry. Before the first term, an index stands for an imported pin set. A former member
     * needs such an import, because the survivor may have joined later and be missing from {@code init_peerset}.
     */
    private boolean isNewCluster(MemberStatus own) {
        List<MemberStatus> responses = own.members().stream()
                .map(member -> member.equals(self) ? own : others.get(member))
                .filter(status -> status != null && status.members().contains(self))
                .toList();
        return !responses.isEmpty()
                && responses.size() == own.members().size()
                && responses.stream().noneMatch(status -> status.term() > 0 && status.last() >= 0)
                && (!formerMember || responses.stream().anyMatch(status -> status.pins() > 0));
    }

    /** The leader's commit index would not do, because it may still count a lost acknowledgement of a later entry. */
    private boolean hasCaughtUp(MemberStatus own) {
        MemberStatus leader = own.leader().isEmpty() ? null : others.get(PeerId.parse(own.leader()));
        if (leader == null || leader.term() != own.term() || !leader.leader().equals(own.leader())) {
            return false;
        }
        if (target == null || target.term() != leader.term()) {
            target = leader;
        }
        boolean deposed = others.values().stream()
                .anyMatch(other -> other.members().contains(self) && other.term() > leader.term());
        return !deposed && own.applied() >= target.last();
    }
}
