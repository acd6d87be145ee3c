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
package org.pinion.plugins;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.InformerMetrics;

/** Tells what this peer's running or saved settings need of a plugin. Thread-safe; reads {@code service.json}. */
final class PluginReliance {
    /** The types of which a peer needs one implementation, each with its key in {@code service.json}. */
    private static final Map<String, String> REQUIRED_TYPES = Map.of(
            "allocator", "allocator",
            "consensus", "consensus",
            "datastore", "datastore",
            "ipfsconnector", "ipfs_connector",
            "monitor", "monitor",
            "pintracker", "pin_tracker");

    private final Path serviceJson;
    private final Part<Allocator> allocator;
    private final Part<InformerMetrics> informers;

    PluginReliance(PeerFolder peer, Parts parts) {
        serviceJson = peer.root().resolve("service.json");
        allocator = parts.of(Allocator.class);
        informers = parts.of(InformerMetrics.class);
    }

    /** Why one of a plugin's components has to stay; empty if none has to. */
    Optional<String> onComponents(List<Components.Row> components) {
        for (Components.Row row : components) {
            String key = REQUIRED_TYPES.get(row.type());
            if (key == null) {
                continue;
            }
            String component = "its " + row.type() + " " + row.implementation();
            String remedy = row.type().equals("consensus") || row.type().equals("datastore")
                    ? "; move the peer to another " + row.type() + " first"
                    : "; replace that with \"peers swap --save\" first";
            if (RollingSwap.isInUse(row)) {
                return Optional.of(component + " is in use" + remedy);
            }
            if (SavedSettings.read(serviceJson).namesOnly(key, row.implementation())) {
                return Optional.of("service.json names " + component + " for the next start" + remedy);
            }
        }
        return Optional.empty();
    }

    /** The metrics that allocation needs, and that only these bundles measure. */
    Set<String> metricsOf(List<Long> bundleIds) {
        Set<String> metrics = new TreeSet<>(informers.get().measuredBy(bundleIds::contains));
        metrics.removeAll(informers.get().measuredBy(id -> !bundleIds.contains(id)));
        if (!metrics.isEmpty()) {
            Set<String> needed = new TreeSet<>(SavedSettings.read(serviceJson).allocateBy());
            // The allocator that is missing may be this plugin's, whose update must remain possible.
            Optional.ofNullable(allocator.now()).ifPresent(one -> needed.addAll(one.metrics()));
            metrics.retainAll(needed);
        }
        return metrics;
    }

    /** Names the first of some metrics that no informer measures. */
    Optional<String> unmeasured(Set<String> metrics) {
        return metrics.stream()
                .filter(metric -> !informers.get().measuredBy(any -> true).contains(metric))
                .map(PluginReliance::needs)
                .findFirst()
                .map("this version does not measure a metric that the previous one did: "::concat);
    }

    static String needs(String metric) {
        return "the allocator needs its metric " + metric
                + "; first take that out of allocator.balanced.allocate_by, also in service.json, or out of the settings of the allocator in use";
    }
}
