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

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.load.ComponentSelection;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.load.PeerMarks;
import org.pinion.config.policy.AppliedPolicy;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;
import org.pinion.config.schema.ValueType;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.ConfigFiles.Setting;
import org.pinion.spi.config.internal.OwnSettings;

/** Lists the effective value of every setting with its source: the default, a file, the policy or an environment variable. */
public final class EffectiveSettings {
    private static final String DEFAULT = "default";

    private final LoadedConfig loaded;
    private final ConfigDocument document;
    private final ConfigDocument file;
    private final List<Setting> settings = new ArrayList<>();

    private EffectiveSettings(LoadedConfig loaded, Map<String, @Nullable Object> saved) {
        document = ConfigDocument.copyOf(loaded.json());
        this.loaded = loaded;
        file = ConfigDocument.copyOf(saved);
    }

    /** Returns the settings of the sections that a start with this selection uses, ordered by type. */
    public static List<Setting> of(LoadedConfig loaded, ComponentSelection selection) {
        EffectiveSettings all = new EffectiveSettings(loaded, loaded.json());
        if (!loaded.isRead()) {
            return List.of();
        }
        for (Section section : loaded.schema().sections()) {
            // Several datastore sections share one PID.
            ActiveSection active = selection.active().get(section.pid());
            if (section.label().equals("cluster")
                    || (active != null && active.label().equals(section.label()))) {
                all.add(section);
            }
        }
        selection.active().values().stream()
                .filter(section -> loaded.unknown().containsKey(section.label()))
                .forEach(section -> all.settings.add(new Setting(
                        section.label(),
                        JsonTree.compact(RedactedConfig.masked(loaded.unknown().get(section.label()))),
                        loaded.origin())));
        return List.copyOf(all.settings);
    }

    /** Returns the keys that the policy can set in a running peer. {@code saved} is service.json without unsaved changes. */
    public static List<Setting> ofPolicy(ConfigRevision running, Map<String, @Nullable Object> saved) {
        EffectiveSettings all = new EffectiveSettings(running.loaded(), saved);
        for (Section section : running.loaded().schema().sections()) {
            if (running.runs(section.label()) || section.isWholePolicy()) {
                section.keys().stream().filter(SettingKey::policy).forEach(key -> all.add(section, key));
            }
        }
        return List.copyOf(all.settings);
    }

    /** Returns every key of the running sections. {@code saved} is service.json without unsaved changes. */
    public static List<OwnSettings.Entry> ofRunning(ConfigRevision running, Map<String, @Nullable Object> saved) {
        LoadedConfig loaded = running.loaded();
        EffectiveSettings all = new EffectiveSettings(loaded, saved);
        List<OwnSettings.Entry> entries = new ArrayList<>();
        for (Section section : loaded.schema().sections()) {
            String label = section.label();
            for (SettingKey key : running.runs(label) ? section.keys() : List.<SettingKey>of()) {
                entries.add(new OwnSettings.Entry(
                        all.setting(section, key, RedactedConfig::masked),
                        running.awaitsRestart(label, key)
                                ? shown(key, running.wanted(label), RedactedConfig::masked)
                                : ""));
            }
        }
        // Without a schema, nothing says which values are secrets.
        loaded.unknown().keySet().stream()
                .filter(running::runs)
                .forEach(label -> entries.add(
                        new OwnSettings.Entry(new Setting(label, RedactedConfig.HIDDEN, loaded.origin()), "")));
        return entries;
    }

    /** Returns a line for each key that differs between two versions of service.json while the policy sets it. */
    public static List<String> shadowedEdits(
            LoadedConfig loaded, Map<String, @Nullable Object> before, Map<String, @Nullable Object> after) {
        ConfigDocument old = ConfigDocument.copyOf(before);
        ConfigDocument edited = ConfigDocument.copyOf(after);
        List<String> lines = new ArrayList<>();
        for (Section section : loaded.schema().sections()) {
            for (SettingKey key : section.keys()) {
                String name = section.label() + "." + key.path();
                if (loaded.policy().source(name).isPresent() && differs(section, key, old, edited)) {
                    lines.add(name + ": the edit has no effect while the cluster policy sets this key");
                }
            }
        }
        return lines;
    }

    private static boolean differs(Section section, SettingKey key, ConfigDocument one, ConfigDocument other) {
        return !JsonTree.compact(key.find(one.section(section.label())))
                .equals(JsonTree.compact(key.find(other.section(section.label()))));
    }

    private void add(Section section) {
        SettingValues values = loaded.values(section.label());
        for (SettingKey key : section.keys()) {
            Object value = key.kind().toJson(values.get(key.path()));
            if (value == null || (key.written() == SettingKey.Written.NEVER && ValueType.isZero(value))) {
                continue;
            }
            add(section, key);
        }
    }

    private void add(Section section, SettingKey key) {
        settings.add(setting(section, key, value -> value));
    }

    private static String shown(SettingKey key, SettingValues values, UnaryOperator<@Nullable Object> mask) {
        Object value = key.kind().toJson(values.get(key.path()));
        return key.secret() && !ValueType.isZero(value) ? RedactedConfig.HIDDEN : JsonTree.compact(mask.apply(value));
    }

    private Setting setting(Section section, SettingKey key, UnaryOperator<@Nullable Object> mask) {
        String name = section.label() + "." + key.path();
        return new Setting(
                name,
                shown(key, loaded.values(section.label()), mask),
                name.equals(ClusterPolicy.PRIVATE_ROW) && loaded.isPrivateByMark()
                        ? PeerMarks.SOURCE
                        : loaded.policy().source(name).orElseGet(() -> from(section, key)));
    }

    private String from(Section section, SettingKey key) {
        String variable = loaded.variable(section, key);
        if (!variable.isEmpty()) {
            return variable;
        }
        if (differs(section, key, document, file)) {
            return AppliedPolicy.LOCAL;
        }
        return key.find(file.section(section.label())) != null ? loaded.origin() : DEFAULT;
    }
}
