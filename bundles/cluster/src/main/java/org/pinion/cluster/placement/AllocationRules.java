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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.allocator.AllocationRequest;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.placement.PlacementConstraint;

/** The rules that decide which peers get a pin. Pure. */
final class AllocationRules {
    private AllocationRules() {}

    /**
     * The input of an allocation.
     *
     * @param cid the content
     * @param min the minimum replication factor, or -1
     * @param max the maximum replication factor, or -1
     * @param current the peers that hold the pin, in the order of the stored pin
     * @param preferred the peers that the user asked for
     * @param bytes the space that a copy needs on a peer; 0 if it is unknown
     * @param rules the pin's placement rules
     * @param rulesChanged whether the holders were chosen under other rules, and may be replaced for a better spread
     */
    record Request(
            Cid cid,
            int min,
            int max,
            List<PeerId> current,
            Set<PeerId> preferred,
            ToLongFunction<PeerId> bytes,
            PlacementConstraint rules,
            boolean rulesChanged) {}

    /**
     * Returns the allowed peers that have a metric for every name, with those metrics.
     *
     * @param names the metrics that the allocator needs
     * @param latest the latest usable metrics by name
     * @param allowed which peers may hold the pin
     */
    static Map<PeerId, Map<String, Metric>> withAllMetrics(
            List<String> names, Function<String, List<Metric>> latest, Predicate<PeerId> allowed) {
        Map<PeerId, Map<String, Metric>> byPeer = new LinkedHashMap<>();
        for (String name : names) {
            for (Metric metric : latest.apply(name)) {
                if (allowed.test(metric.peer())) {
                    byPeer.computeIfAbsent(metric.peer(), peer -> new LinkedHashMap<>())
                            .put(name, metric);
                }
            }
        }
        long needed = names.stream().distinct().count();
        byPeer.values().removeIf(metrics -> metrics.size() != needed);
        return byPeer;
    }

    /**
     * Returns the allocations of a pin; an empty list means everywhere. Rules and filters take precedence over the user's
     * preference. A full peer is chosen only if the others are too few or the user asked for it.
     *
     * @param shortage says what the peers lack; called only for a failure
     * @throws ClusterException NOT_ENOUGH_PEERS, starting with the reference's text
     */
    static List<PeerId> allocate(Request request, Candidates peers, Allocator allocator, Supplier<String> shortage) {
        if (request.min + request.max == 0) {
            throw new ClusterException(
                    ErrorCode.INTERNAL, "bad replication factors: " + request.min + "/" + request.max);
        }
        if (request.min < 0 && request.max < 0) {
            return List.of();
        }
        List<PeerId> permitted = request.current.stream()
                .filter(peer -> !request.rules.verdict(peer).violated())
                .toList();
        List<PeerId> valid =
                permitted.stream().filter(peers.metrics()::containsKey).toList();
        int needed = request.min - valid.size();
        int wanted = request.max - valid.size();
        if (!request.rulesChanged) {
            if (wanted < 0) {
                List<PeerId> kept = peers.membersFirst(valid, List.of(), request.preferred, request.min);
                return List.copyOf(GroupSpread.pick(request.rules, List.of(), kept, request.max));
            }
            if (needed <= 0 && permitted.size() == request.current.size()) {
                return request.current;
            }
        }
        List<PeerId> ranked =
                peers.membersFirst(rank(request, peers, allocator, valid), valid, request.preferred, request.min);
        if (ranked.size() < needed) {
            throw new ClusterException(
                    ErrorCode.NOT_ENOUGH_PEERS,
                    "not enough peers to allocate CID. Needed at least: " + needed + ". Wanted at most: " + wanted
                            + ". Available candidates: " + ranked.size() + ". " + shortage.get());
        }
        List<PeerId> result = new ArrayList<>(valid);
        if (request.rulesChanged) {
            result.addAll(ranked);
            return List.copyOf(GroupSpread.pick(request.rules, List.of(), result, request.max));
        }
        result.addAll(GroupSpread.pick(request.rules, valid, ranked, wanted));
        return List.copyOf(result);
    }

    /** The peers that may get a new copy, best first. */
    private static List<PeerId> rank(Request request, Candidates peers, Allocator allocator, List<PeerId> holders) {
        Map<PeerId, Map<String, Metric>> preferred = new LinkedHashMap<>();
        Map<PeerId, Map<String, Metric>> others = new LinkedHashMap<>();
        peers.metrics().forEach((peer, metrics) -> {
            if (!request.current.contains(peer) && refusal(request, peers, peer).isEmpty()) {
                (request.preferred.contains(peer) ? preferred : others).put(peer, metrics);
            }
        });
        long withSpace = others.keySet().stream()
                .filter(peer -> !peers.full().contains(peer))
                .count();
        if (holders.size() + preferred.size() + withSpace >= request.min) {
            others.keySet().removeAll(peers.full());
        }
        return preferred.isEmpty() && others.isEmpty()
                ? List.of()
                : allocator.allocate(
                        new AllocationRequest(request.cid, preferred, others, holders), peers.metricsOf(holders));
    }

    /** Why a peer gets no new copy of the pin, as words that follow its name. */
    static Optional<String> refusal(Request request, Candidates peers, PeerId peer) {
        Optional<String> refusal = peers.refusal(peer, request.bytes.applyAsLong(peer));
        return refusal.isPresent()
                ? refusal
                : Optional.ofNullable(request.rules.verdict(peer).refusal());
    }
}
