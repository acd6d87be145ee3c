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
package org.pinion.config.live;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.policy.PolicyAssignment;
import org.pinion.config.policy.PolicyCache;
import org.pinion.config.schema.AssignedValues;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.view.ClusterWideSettings;
import org.pinion.config.view.EffectiveSettings;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.ConfigFiles;
import org.pinion.spi.config.internal.OwnSettings;
import org.pinion.spi.config.internal.PolicyEntry;
import org.pinion.spi.config.internal.PolicySettings;

/** Applies the cluster policy through the running configuration, so that it is validated and rolled back like any change. Any thread. */
public final class RunningPolicy implements PolicySettings {
    private final RunningConfig config;
    private final ComponentWatch components;
    private volatile @Nullable Compared compared;

    /** Every ping and every round of health checks asks for the values. */
    private record Compared(LoadedConfig of, SortedMap<String, String> values) {}

    public RunningPolicy(RunningConfig config, RunningConfig.Targets targets) {
        this.config = config;
        components = targets.components();
    }

    @Override
    public Map<String, PolicyEntry> entries() {
        return config.current().loaded().policy().layer().entries();
    }

    @Override
    public Map<String, PolicyEntry> assign(Map<String, PolicyEntry> policy, String key, @Nullable String value) {
        ConfigRevision running = config.current();
        Map<String, PolicyEntry> changes = new TreeMap<>();
        if (value == null) {
            // This also finds the entries of bundles and releases that this peer does not have.
            policy.forEach((name, entry) -> {
                if ((name + ".").startsWith(key + ".") && (key + ".").startsWith(entry.section() + ".")) {
                    changes.put(name, new PolicyEntry(entry.section(), Map.of(), Map.of()));
                }
            });
        }
        if (!changes.isEmpty()) {
            return changes;
        }
        try {
            Section section = running.loaded()
                    .schema()
                    .find(AssignedValues.label(key))
                    .orElseThrow(() -> PolicyAssignment.notPolicy(key));
            PolicyAssignment assignment =
                    new PolicyAssignment(section, running.loaded().ownValues(section.label()), policy);
            if (value == null) {
                return assignment.unset(key);
            }
            changes.putAll(assignment.set(key, value));
            if (section.isWholePolicy() ? !components.pids().contains(section.pid()) : !running.runs(section.label())) {
                throw new IllegalArgumentException("this peer does not run " + section.label()
                        + ", so it cannot check the value; use a peer that does"
                        + running.selection()
                                .features()
                                .advice(section.label())
                                .map(". "::concat)
                                .orElse(""));
            }
            return changes;
        } catch (IllegalArgumentException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, LoadedConfig.text(e), e);
        }
    }

    @Override
    public void apply(String name, PolicyEntry entry) {
        if (!Objects.equals(entries().get(name), entry.isEmpty() ? null : entry)) {
            config.applyPolicy(name, entry);
        }
        // An entry that was invalid at the start is kept, because a bundle's schema may still arrive.
        String refusal = config.current().loaded().policy().refusals().get(name);
        if (refusal != null) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, refusal);
        }
    }

    @Override
    public synchronized void save() throws IOException {
        PolicyCache.write(config.current().loaded().folder(), entries());
    }

    @Override
    public List<ConfigFiles.Setting> settings() {
        return EffectiveSettings.ofPolicy(config.current(), config.file());
    }

    @Override
    public Map<String, String> deviations() {
        LoadedConfig loaded = config.current().loaded();
        Map<String, String> all = new TreeMap<>(loaded.policy().deviations());
        if (loaded.isPrivateByMark() && entries().containsKey(ClusterPolicy.PRIVATE_ROW)) {
            all.putIfAbsent(
                    ClusterPolicy.PRIVATE_ROW,
                    "cluster.private is false, but content was stored privately and stays so; run \"config set cluster.private true\" to confirm that, or set it to false at this peer to publish all content");
        }
        return all;
    }

    @Override
    public SortedMap<String, String> compared() {
        ConfigRevision running = config.current();
        Compared last = compared;
        if (last == null || !last.of.equals(running.loaded())) {
            last = new Compared(
                    running.loaded(),
                    Collections.unmodifiableSortedMap(ClusterWideSettings.values(running, SettingKey::policy)));
            compared = last;
        }
        return last.values;
    }

    @Override
    public OwnSettings own() {
        return new RunningOwnSettings(config);
    }
}
