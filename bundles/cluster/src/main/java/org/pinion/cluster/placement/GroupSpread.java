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
package org.pinion.cluster.placement;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.placement.PlacementConstraint;

/** Spreads copies over the groups of a placement rule as evenly as possible. Pure. */
final class GroupSpread {
    private GroupSpread() {}

    /**
     * Picks peers one by one, each from a group with the fewest copies. Among such groups the peers without the tag come last,
     * since they could be anywhere; otherwise the ranking decides.
     *
     * @param holders the peers whose copies count already
     * @param ranked the peers to pick from, best first
     * @return at most {@code count} peers
     */
    static List<PeerId> pick(PlacementConstraint rules, List<PeerId> holders, List<PeerId> ranked, int count) {
        if (ranked.stream().allMatch(peer -> rules.verdict(peer).group().isEmpty())) {
            return ranked.subList(0, Math.min(count, ranked.size()));
        }
        Map<String, Integer> copies = new HashMap<>();
        holders.forEach(peer -> copies.merge(rules.verdict(peer).group(), 1, Integer::sum));
        List<PeerId> left = new ArrayList<>(ranked);
        List<PeerId> picked = new ArrayList<>();
        while (picked.size() < count && !left.isEmpty()) {
            int best = 0;
            int lowest = Integer.MAX_VALUE;
            for (int i = 0; i < left.size(); i++) {
                String group = rules.verdict(left.get(i)).group();
                int cost = 2 * copies.getOrDefault(group, 0) + (group.isEmpty() ? 1 : 0);
                if (cost < lowest) {
                    lowest = cost;
                    best = i;
                }
            }
            PeerId peer = left.remove(best);
            picked.add(peer);
            copies.merge(rules.verdict(peer).group(), 1, Integer::sum);
        }
        return picked;
    }

    /** Whether the copies are spread at least as well after the source's copy has moved to the target. */
    static boolean survivesMove(PlacementConstraint rules, List<PeerId> holders, PeerId source, PeerId target) {
        String from = rules.verdict(source).group();
        String to = rules.verdict(target).group();
        if (from.equals(to)) {
            return true;
        }
        int surplus = 0;
        for (PeerId holder : holders) {
            if (!holder.equals(source) && !holder.equals(target)) {
                String group = rules.verdict(holder).group();
                surplus += group.equals(from) ? 1 : group.equals(to) ? -1 : 0;
            }
        }
        return surplus > 0 || (surplus == 0 && !to.isEmpty());
    }
}
