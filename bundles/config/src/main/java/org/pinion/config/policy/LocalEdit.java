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
package org.pinion.config.policy;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.PolicyEntry;

/** A local change of one section, divided into what belongs to service.json and what overrides the policy. */
public record LocalEdit(ConfigDocument document, PolicyLayer layer) {
    /** Returns a copy of the document in which a section has the policy's values, to be edited and passed to {@link #of}. */
    public static ConfigDocument editable(String label, ConfigDocument document, AppliedPolicy policy, Schema schema) {
        ConfigDocument copy = document.copy();
        for (PolicyEntry entry : policy.inForce(label).values()) {
            if (schema.get(label).isWholePolicy()) {
                copy.remove(label);
            }
            PolicyLayer.valuesOf(entry).forEach((path, value) -> copy.set(label, path, value));
        }
        return copy;
    }

    /** Divides the change; throws {@code BAD_REQUEST} if it removes a section that the policy sets. */
    public static LocalEdit of(
            String label, ConfigDocument before, ConfigDocument edited, AppliedPolicy policy, Schema schema) {
        PolicyLayer layer = policy.layer();
        Map<String, PolicyEntry> entries = policy.inForce(label);
        if (entries.isEmpty()) {
            return new LocalEdit(edited, layer);
        }
        if (edited.section(label) == null) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    label + " cannot be removed while the cluster policy sets it; run \"config unset " + label
                            + "\" first");
        }
        Section section = schema.get(label);
        ConfigDocument document = edited.copy();
        for (Map.Entry<String, PolicyEntry> entry : entries.entrySet()) {
            Map<String, @Nullable Object> local = new HashMap<>();
            for (SettingKey key : AppliedPolicy.keysOf(section, entry.getValue())) {
                local.put(key.path(), key.find(edited.section(label)));
                document.set(label, key.path(), key.find(before.section(label)));
            }
            layer = layer.withOverride(entry.getKey(), PolicyLayer.entryOf(section, local));
        }
        boolean onlyPolicy = section.keys().stream()
                .allMatch(key -> Objects.equals(key.find(before.section(label)), key.find(document.section(label))));
        return new LocalEdit(onlyPolicy ? before : document, layer);
    }
}
