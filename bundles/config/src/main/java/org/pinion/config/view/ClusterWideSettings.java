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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pinion.config.file.JsonTree;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;

/** Collects the settings that should be the same on all peers of a cluster: the keys that a schema marks as shared. */
public final class ClusterWideSettings {
    private ClusterWideSettings() {}

    /** Returns their running values as JSON, with the names of the consensus and of the informers that have a schema. */
    public static SortedMap<String, String> of(ConfigRevision running) {
        SortedMap<String, String> shared = new TreeMap<>();
        TreeSet<String> informers = new TreeSet<>();
        for (Section section : running.loaded().schema().sections()) {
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
            for (SettingKey key : section.keys()) {
                if (key.shared()) {
                    shared.put(
                            section.label() + "." + key.path(),
                            JsonTree.compact(key.kind().toJson(values.get(key.path()))));
                }
            }
        }
        shared.put("informer", JsonTree.compact(List.copyOf(informers)));
        return shared;
    }
}
