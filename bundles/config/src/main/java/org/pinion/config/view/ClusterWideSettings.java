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
package org.pinion.config.view;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pinion.config.file.JsonTree;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;

/** The keys that should have one value on all peers of a cluster. */
public final class ClusterWideSettings {
    /** By section. */
    private static final Map<String, List<String>> KEYS = Map.of(
            "cluster",
            List.of(
                    "replication_factor_min",
                    "replication_factor_max",
                    "monitor_ping_interval",
                    "state_sync_interval",
                    "pin_only_on_trusted_peers",
                    "pin_only_on_untrusted_peers",
                    "disable_repinning"),
            "consensus.crdt",
            List.of("cluster_name", "trusted_peers", "peerset_metric"),
            "consensus.raft",
            List.of("heartbeat_timeout", "election_timeout", "network_timeout"),
            "allocator.balanced",
            List.of("allocate_by"),
            "informer.disk",
            List.of("metric_type"),
            "informer.pinqueue",
            List.of("weight_bucket_size"));

    private ClusterWideSettings() {}

    /** How they are in a configuration that runs: as JSON, and which components of those types there are. */
    public static SortedMap<String, String> of(ConfigRevision running) {
        SortedMap<String, String> shared = new TreeMap<>();
        TreeSet<String> informers = new TreeSet<>();
        for (Section section : Schema.sections()) {
            if (!running.runs(section.label())) {
                continue;
            }
            if (section.type().equals("consensus")) {
                shared.put("consensus", JsonTree.compact(section.name()));
            }
            if (section.type().equals("informer")) {
                informers.add(section.name());
            }
            SettingValues values = running.loaded().values(section.label());
            for (String path : KEYS.getOrDefault(section.label(), List.of())) {
                SettingKey key = section.key(path).orElseThrow();
                shared.put(
                        section.label() + "." + path,
                        JsonTree.compact(key.kind().toJson(values.get(path))));
            }
        }
        shared.put("informer", JsonTree.compact(List.copyOf(informers)));
        return shared;
    }
}
