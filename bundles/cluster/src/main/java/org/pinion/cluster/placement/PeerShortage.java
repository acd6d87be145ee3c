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
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import org.pinion.ipld.multiformats.PeerId;

/** Describes what the peers lack for a pin, in a text of bounded length. Pure. */
final class PeerShortage {
    private static final int MAX_ENTRIES = 10;

    private PeerShortage() {}

    /**
     * Names every peer of a small cluster, and otherwise one peer for each reason.
     *
     * @param reasons why each peer can take no copy, as words that follow its name
     */
    static String describe(Map<PeerId, String> reasons, Function<PeerId, String> names) {
        if (reasons.isEmpty()) {
            return "No other peer is known; add peers or lower the replication factor.";
        }
        Map<Object, List<PeerId>> alike = new LinkedHashMap<>();
        reasons.forEach((peer, reason) -> alike.computeIfAbsent(
                        reasons.size() <= MAX_ENTRIES ? peer : reason, key -> new ArrayList<>())
                .add(peer));
        StringJoiner text = new StringJoiner("; ", "Not available: ", ".");
        int unnamed = reasons.size();
        for (List<PeerId> peers : alike.values().stream()
                .sorted(Comparator.comparingInt(peers -> -peers.size()))
                .limit(MAX_ENTRIES)
                .toList()) {
            PeerId first = peers.get(0);
            text.add(names.apply(first) + " " + reasons.get(first)
                    + (peers.size() > 1 ? " (likewise " + (peers.size() - 1) + " more)" : ""));
            unnamed -= peers.size();
        }
        if (unnamed > 0) {
            text.add(unnamed + " more for other reasons, which ipfs-cluster-ctl explain lists");
        }
        return text.toString();
    }
}
