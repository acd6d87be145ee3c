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
import java.util.Set;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.ipld.multiformats.PeerId;

/**
 * What {@code --bootstrap} does to a peer that already has a log. The flag is often left in a service's command line. A
 * member that discards its log can only be added again by a quorum of the others; without that quorum the cluster could
 * never elect a leader again.
 */
public enum JoinDecision {
    /** The peer moves its state to a backup and joins as a new member. */
    AS_NEW_MEMBER,

    /** The peer keeps its log, because the others would lose quorum without it. */
    AS_MEMBER,

    /** The peer stays out and keeps its state, because a former member has begun another cluster without most of the pins. */
    REFUSED,
    /** No peer that could decide it has responded. */
    UNKNOWN;

    /**
     * Decides from the status of other peers.
     *
     * @param joined the peers named by {@code --bootstrap}, without this one
     * @param views the status of those peers and of the members in the local log, as far as they responded
     * @param pins the size of this peer's pin set
     */
    static JoinDecision of(PeerId self, Set<PeerId> joined, Map<PeerId, MemberStatus> views, long pins) {
        List<MemberStatus> asked = views.entrySet().stream()
                .filter(one -> joined.contains(one.getKey()) && !one.getValue().waiting())
                .map(Map.Entry::getValue)
                .toList();
        if (asked.isEmpty()) {
            return UNKNOWN;
        }
        if (!asked.stream().allMatch(view -> listsAsMember(self, view))) {
            // A recovery imports the pins, and a member that has lost its disk has only those that were added since.
            return asked.stream().anyMatch(view -> 2 * view.pins() < pins) ? REFUSED : AS_NEW_MEMBER;
        }
        boolean spare = asked.stream().map(MemberStatus::members).allMatch(members -> {
            long there = views.entrySet().stream()
                    .filter(one -> members.contains(one.getKey()) && listsAsMember(self, one.getValue()))
                    .count();
            return there > members.size() / 2;
        });
        return spare ? AS_NEW_MEMBER : AS_MEMBER;
    }

    /**
     * Before its first election a peer knows only the names from {@code init_peerset}, and no log belongs to that
     * cluster.
     */
    private static boolean listsAsMember(PeerId self, MemberStatus view) {
        return view.term() > 0 && view.members().contains(self);
    }
}
