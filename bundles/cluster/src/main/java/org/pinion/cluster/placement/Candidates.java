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

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.placement.AllocationFilter;

/**
 * The peers that may hold pins at one moment.
 *
 * @param metrics the candidates, each with exactly one metric for every name that the allocator needs
 * @param full the peers without free space
 * @param filters the current filters for new copies
 * @param exclusion why a peer is no candidate, as words that follow its name
 * @param counts whether a peer's copy counts when a caller waits until a pin is stored
 */
record Candidates(
        Map<PeerId, Map<String, Metric>> metrics,
        Set<PeerId> full,
        Supplier<List<AllocationFilter>> filters,
        Function<PeerId, String> exclusion,
        Predicate<PeerId> counts) {

    /** Why a peer is no candidate, or why a filter refuses it. */
    Optional<String> refusal(PeerId peer, long bytes) {
        if (!metrics.containsKey(peer)) {
            return Optional.of(exclusion.apply(peer));
        }
        for (AllocationFilter filter : filters.get()) {
            Optional<String> refusal = filter.refusal(peer, bytes);
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    /** The metrics of those of the peers that are candidates. */
    Map<PeerId, Map<String, Metric>> metricsOf(List<PeerId> peers) {
        Map<PeerId, Map<String, Metric>> known = new HashMap<>();
        for (PeerId peer : peers) {
            Map<String, Metric> ofPeer = metrics.get(peer);
            if (ofPeer != null) {
                known.put(peer, ofPeer);
            }
        }
        return known;
    }

    /**
     * Moves as many members to the front of a ranking as the holders lack for the minimum, so that no wait depends on a follower.
     *
     * @param preferred the peers that the user asked for, which stay in front
     */
    List<PeerId> membersFirst(List<PeerId> ranked, List<PeerId> holders, Set<PeerId> preferred, int minimum) {
        if (ranked.stream().allMatch(counts)) {
            return ranked;
        }
        List<PeerId> first = ranked.stream().filter(preferred::contains).toList();
        long lacking = minimum
                - Stream.concat(holders.stream(), first.stream()).filter(counts).count();
        List<PeerId> members = ranked.stream()
                .filter(peer -> counts.test(peer) && !first.contains(peer) && !full.contains(peer))
                .limit(Math.max(0, lacking))
                .toList();
        return Stream.of(first, members, ranked)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** False if a move would hand a part of the minimum from a member to a follower. */
    boolean keepsMinimumOnMembers(Pin pin, PeerId source, PeerId target) {
        return counts.test(target)
                || !counts.test(source)
                || pin.allocations().stream().filter(counts).count()
                        > pin.options().replicationMin();
    }
}
