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

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.allocator.AllocationRequest;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.placement.PlacementConstraint;
import org.pinion.spi.placement.PlacementView;
import org.pinion.toolkit.internal.CopyCosts;

/** Implements {@link PlacementView} over the candidates and tags of one moment. Not thread-safe. */
final class SnapshotPlacementView implements PlacementView {
    private final Candidates candidates;
    private final List<PeerId> sorted;
    private final Function<Pin, PlacementConstraint> rules;
    private final Allocator allocator;
    private final @Nullable CopyCosts costs;

    SnapshotPlacementView(
            Candidates candidates,
            Function<Pin, PlacementConstraint> rules,
            Allocator allocator,
            @Nullable CopyCosts costs) {
        this.costs = costs;
        this.candidates = candidates;
        this.rules = rules;
        this.allocator = allocator;
        sorted = candidates.metrics().keySet().stream().sorted().toList();
    }

    @Override
    public List<PeerId> candidates() {
        return sorted;
    }

    @Override
    public Optional<String> refusal(PeerId peer, long bytes) {
        Optional<String> refusal = candidates.refusal(peer, bytes);
        return refusal.isEmpty() && candidates.full().contains(peer) ? Optional.of("has no free space") : refusal;
    }

    @Override
    public boolean permits(Pin pin, PeerId peer) {
        return !rules.apply(pin).verdict(peer).violated();
    }

    @Override
    public boolean permitsMove(Pin pin, PeerId source, PeerId target) {
        PlacementConstraint constraint = rules.apply(pin);
        return constraint.verdict(target).refusal() == null
                && candidates.keepsMinimumOnMembers(pin, source, target)
                && GroupSpread.survivesMove(constraint, pin.allocations(), source, target);
    }

    @Override
    public List<PeerId> choose(Pin pin, List<PeerId> holders, Set<PeerId> avoid, int count, long bytes) {
        PlacementConstraint constraint = rules.apply(pin);
        Map<PeerId, Map<String, Metric>> open = new LinkedHashMap<>(candidates.metrics());
        open.keySet()
                .removeIf(peer -> holders.contains(peer)
                        || avoid.contains(peer)
                        || constraint.verdict(peer).refusal() != null
                        || refusal(peer, costs == null ? bytes : costs.bytes(pin, peer, bytes))
                                .isPresent());
        if (count <= 0 || open.isEmpty()) {
            return List.of();
        }
        Map<PeerId, Map<String, Metric>> preferred = new TreeMap<>();
        for (PeerId peer : costs == null ? Set.<PeerId>of() : costs.preferred(pin)) {
            Map<String, Metric> metrics = open.remove(peer);
            if (metrics != null) {
                preferred.put(peer, metrics);
            }
        }
        List<PeerId> ranked = allocator.allocate(
                new AllocationRequest(pin.cid(), preferred, open, holders), candidates.metricsOf(holders));
        List<PeerId> ordered =
                candidates.membersFirst(ranked, holders, Set.of(), pin.options().replicationMin());
        return List.copyOf(GroupSpread.pick(constraint, holders, ordered, count));
    }
}
