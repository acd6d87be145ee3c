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
package org.pinion.allocator.balanced;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Modified;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.allocator.AllocationRequest;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.config.SectionValues;

/**
 * Splits peers into groups by the values of the first metric, each group by the second, and so on, and then takes one
 * peer of each group in turn, the heaviest groups first. Holders and preferred peers have had their group's turn.
 * Peers without free space come behind all that have some.
 */
@Component(
        service = Allocator.class,
        configurationPid = "org.pinion.allocator.balanced",
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class BalancedAllocator implements Allocator {
    private static final String FREE_SPACE = "freespace";

    private volatile List<String> allocateBy;

    /** Takes its section of service.json. */
    @Activate
    public BalancedAllocator(Map<String, Object> properties) {
        allocateBy = SectionValues.of(properties).texts("allocate_by");
    }

    /** Takes changed settings without a restart. */
    @Modified
    void modified(Map<String, Object> properties) {
        allocateBy = SectionValues.of(properties).texts("allocate_by");
    }

    @Override
    public List<String> metrics() {
        return allocateBy;
    }

    @Override
    public List<PeerId> allocate(AllocationRequest request) {
        return allocate(request, Map.of());
    }

    @Override
    public List<PeerId> allocate(AllocationRequest request, Map<PeerId, Map<String, Metric>> holders) {
        List<String> names = allocateBy;
        List<Map<String, Metric>> placed = new ArrayList<>(holders.values());
        List<PeerId> order = ranked(request.cid(), request.preferred(), placed, names);
        placed.addAll(request.preferred().values());
        order.addAll(ranked(request.cid(), request.candidates(), placed, names));
        return order;
    }

    /** Full peers come last: their groups must not get them a turn that others have room for. */
    private static List<PeerId> ranked(
            Cid cid, Map<PeerId, Map<String, Metric>> peers, List<Map<String, Metric>> placed, List<String> names) {
        List<PeerId> order = new ArrayList<>(peers.size());
        Partitions.order(cid, peers, placed, names, order);
        order.sort(Comparator.comparing(peer -> isFull(peers.getOrDefault(peer, Map.of()))));
        return order;
    }

    private static boolean isFull(Map<String, Metric> metrics) {
        Metric free = metrics.get(FREE_SPACE);
        return free != null && free.weight() <= 0;
    }
}
