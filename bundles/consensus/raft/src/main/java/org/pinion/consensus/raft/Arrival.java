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
package org.pinion.consensus.raft;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pinion.ipld.multiformats.PeerId;

/**
 * What {@code --bootstrap} means for a peer with a log. It is often left in a service's command line, and a member that puts its
 * log away can only be added again by a majority of the others: without one the cluster would never have a leader again.
 */
enum Arrival {
    /** It puts what it has away, and is added. */
    ANEW,

    /** The cluster needs it as the member that it is. */
    AS_MEMBER,

    /** Nobody who could tell has answered. */
    UNKNOWN;

    /**
     * Decides.
     *
     * @param joined the peers that it is to join, without itself
     * @param views of those of them, and of the members in its log, that have answered
     */
    static Arrival of(PeerId self, Set<PeerId> joined, Map<PeerId, PeerView> views) {
        List<PeerView> asked = views.entrySet().stream()
                .filter(one -> joined.contains(one.getKey()) && !one.getValue().waiting())
                .map(Map.Entry::getValue)
                .toList();
        if (asked.isEmpty()) {
            return UNKNOWN;
        }
        if (!asked.stream().allMatch(view -> counts(self, view))) {
            return ANEW;
        }
        boolean spare = asked.stream().map(PeerView::members).allMatch(members -> {
            long there = views.entrySet().stream()
                    .filter(one -> members.contains(one.getKey()) && counts(self, one.getValue()))
                    .count();
            return there > members.size() / 2;
        });
        return spare ? ANEW : AS_MEMBER;
    }

    /** Before the first election a peer only has names from {@code init_peerset}: no log is of that cluster. */
    private static boolean counts(PeerId self, PeerView view) {
        return view.term() > 0 && view.members().contains(self);
    }
}
