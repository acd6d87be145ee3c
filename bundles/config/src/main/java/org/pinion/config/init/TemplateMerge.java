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
package org.pinion.config.init;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SectionReader;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;
import org.pinion.spi.config.internal.ConfigFiles;

/**
 * Puts the values of a {@link MemberTemplate} over the sections of a new service.json.
 *
 * @param options their environment has been applied to the sections already
 * @param sections the sections by label, which are changed
 * @param notes receives the lines for the user
 */
record TemplateMerge(
        Path folder,
        Schema schema,
        ConfigFiles.InitOptions options,
        Map<String, SettingValues> sections,
        List<String> notes) {
    private static final String TAGS = "informer.tags";
    private static final String TAG_METRIC = "tag:";

    /** Throws an {@link IllegalArgumentException} if this release does not accept a value. */
    void apply(MemberTemplate template) {
        sections.keySet()
                .removeIf(label ->
                        label.startsWith("informer.") && !template.sections().containsKey(label));
        template.sections()
                .forEach((label, given) -> schema.find(label)
                        .ifPresentOrElse(
                                section -> apply(section, given),
                                () -> notes.add("warning: the cluster uses " + label
                                        + ", which is not installed here; install its bundle and add its section.")));
        addMissingTags();
    }

    private void apply(Section section, Map<String, Object> given) {
        SettingValues present = sections.get(section.label());
        SettingValues own = present == null ? section.defaults() : present;
        SettingValues merged = merge(section, own, given);
        boolean changed = false;
        for (SettingKey key : section.keys()) {
            if (!Objects.equals(own.get(key.path()), merged.get(key.path()))) {
                changed = true;
                if (present != null && isInEnvironment(section, key)) {
                    notes.add(
                            "warning: " + key.variable(section.variablePrefix()) + " differs from the cluster's value"
                                    + " and was not saved. Unset it before you start the daemon, where it overrides service.json.");
                }
            }
        }
        // A maintenance section runs with its defaults if the file lacks it.
        if (present != null
                || section.type().equals("informer")
                || section.label().equals(MemberTemplate.OIDC)
                || (changed && Schema.runsByDefault(section.type(), section.name()))) {
            sections.put(section.label(), merged);
        }
    }

    private SettingValues merge(Section section, SettingValues own, Map<String, Object> given) {
        Map<String, @Nullable Object> json = section.toJson(own, true);
        given.forEach((path, value) -> {
            SettingKey key = section.key(path).orElse(null);
            if (key == null || !MemberTemplate.isCopied(section, key)) {
                notes.add("warning: the cluster sets " + section.label() + "." + path
                        + ", which this release does not take over.");
            } else if (MemberTemplate.mustAgree(section, key) || !isInEnvironment(section, key)) {
                Section.put(json, path, value);
            }
        });
        List<String> faults = new ArrayList<>();
        SettingValues merged = SectionReader.read(section, json, folder, path -> "the inviting peer", faults, notes);
        if (!faults.isEmpty()) {
            throw new IllegalArgumentException(String.join("\n", faults));
        }
        return merged;
    }

    private boolean isInEnvironment(Section section, SettingKey key) {
        return options.environment().containsKey(key.variable(section.variablePrefix()));
    }

    /** A peer that lacks a tag of {@code allocate_by} is allocated no pins. The inviter's values describe its own location. */
    private void addMissingTags() {
        SettingValues allocator = sections.get("allocator.balanced");
        SettingValues informer = sections.get(TAGS);
        if (allocator == null || informer == null) {
            return;
        }
        Map<Object, Object> tags = new LinkedHashMap<>();
        if (informer.get("tags") instanceof Map<?, ?> own) {
            tags.putAll(own);
        }
        for (String metric : allocator.texts("allocate_by")) {
            if (metric.startsWith(TAG_METRIC)
                    && tags.putIfAbsent(metric.substring(TAG_METRIC.length()), "default") == null) {
                notes.add("the cluster allocates by " + metric
                        + ", which is \"default\" here; set this peer's value in " + TAGS + ".tags.");
            }
        }
        informer.set("tags", tags);
    }
}
