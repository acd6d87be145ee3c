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
package org.pinion.maintenance.rebalance.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Function;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.toolkit.internal.BlockSample;
import org.pinion.toolkit.internal.VersionedName;

/** Finds the {@linkplain PinFamily families} among the versions of names and the largest other pins, in bounded memory. Not thread-safe. */
final class FamilyFinder {
    private static final int MAX_VERSIONS = 16_384;
    private static final int MAX_SAMPLED = 4096;
    private static final int MAX_MEMBERS = 128;
    private static final int COMPARED_KEYS = 8;

    /** Two pins are similar if they share half of their mean size. */
    private static final double MAX_DISTINCT_FRACTION = 0.75;

    private final List<SizedPin> versions = new ArrayList<>();
    private final PriorityQueue<SizedPin> largest = new PriorityQueue<>(Comparator.comparingLong(SizedPin::bytes));
    private final Map<Cid, List<SizedPin>> groups = new LinkedHashMap<>();

    private Set<Cid> sampled = Set.of();

    void offer(SizedPin sized) {
        if (sized.bytes() <= 0 || !BlockSample.appliesTo(sized.pin())) {
            return;
        }
        if (versions.size() < MAX_VERSIONS && !VersionedName.of(sized.pin()).isEmpty()) {
            versions.add(sized);
        }
        if (largest.size() < MAX_SAMPLED) {
            largest.add(sized);
        } else if (sized.bytes() > largest.element().bytes()) {
            largest.remove();
            largest.add(sized);
        }
    }

    /** The families with several members, by the CID of each member. */
    Map<Cid, PinFamily> find(Function<List<Pin>, Map<Cid, BlockSample>> sampler) {
        Map<String, SizedPin> firstByName = new HashMap<>();
        for (SizedPin version : versions) {
            join(version, firstByName.computeIfAbsent(VersionedName.of(version.pin()), any -> version));
        }
        // The time for samples may run out, and versions are the most likely to share blocks.
        List<SizedPin> wanted = largest.stream()
                .sorted(Comparator.comparing((SizedPin sized) ->
                                !groups.containsKey(sized.pin().cid()))
                        .thenComparingLong(sized -> -sized.bytes()))
                .toList();
        Map<Cid, BlockSample> samples =
                new HashMap<>(sampler.apply(wanted.stream().map(SizedPin::pin).toList()));
        sampled = Set.copyOf(samples.keySet());
        joinSimilar(wanted, samples);
        groups.values().removeIf(members -> members.size() < 2);
        samples.keySet().retainAll(groups.keySet());
        Map<Cid, PinFamily> families = new LinkedHashMap<>();
        groups.forEach((cid, members) -> {
            if (!families.containsKey(cid)) {
                PinFamily family = new PinFamily(members, samples);
                members.forEach(member -> families.put(member.pin().cid(), family));
            }
        });
        return families;
    }

    /** The pins that {@link #find} has compared. */
    Set<Cid> sampled() {
        return sampled;
    }

    private void joinSimilar(List<SizedPin> pins, Map<Cid, BlockSample> samples) {
        Map<Long, SizedPin> lastByKey = new HashMap<>();
        for (SizedPin sized : pins) {
            BlockSample sample = samples.get(sized.pin().cid());
            if (sample == null) {
                continue;
            }
            for (long key : sample.firstKeys(COMPARED_KEYS)) {
                SizedPin other = lastByKey.put(key, sized);
                BlockSample its = other == null ? null : samples.get(other.pin().cid());
                if (other != null
                        && its != null
                        && BlockSample.distinctFraction(List.of(sample, its)) <= MAX_DISTINCT_FRACTION) {
                    join(sized, other);
                }
            }
        }
    }

    private void join(SizedPin one, SizedPin other) {
        List<SizedPin> from = groupOf(one);
        List<SizedPin> into = groupOf(other);
        if (!from.equals(into) && from.size() + into.size() <= MAX_MEMBERS) {
            into.addAll(from);
            from.forEach(member -> groups.put(member.pin().cid(), into));
        }
    }

    private List<SizedPin> groupOf(SizedPin sized) {
        return groups.computeIfAbsent(sized.pin().cid(), any -> new ArrayList<>(List.of(sized)));
    }
}
