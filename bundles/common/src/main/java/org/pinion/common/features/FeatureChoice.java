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
package org.pinion.common.features;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a peer's settings say about its features.
 *
 * @param profile the value of {@code cluster.profile}
 * @param components the features of the components that the configuration selects, which every profile includes
 * @param entries the value of {@code cluster.features}: names to add and, after a minus sign, names to remove
 */
public record FeatureChoice(String profile, Set<String> components, List<String> entries) {
    /** The full profile. */
    public static final FeatureChoice ALL = new FeatureChoice(FeatureCatalog.FULL, Set.of(), List.of());

    /** Copies the collections. */
    public FeatureChoice {
        components = Set.copyOf(components);
        entries = List.copyOf(entries);
    }

    /** The entries that name nothing, and that {@link #features} ignores. */
    public List<String> unknown() {
        return entries.stream().filter(entry -> members(entry).isEmpty()).toList();
    }

    /**
     * The features to install, with their dependencies. The entries apply in their order. A removed group leaves behind what other
     * features need, whereas a removed single feature takes its dependents with it.
     */
    public Set<String> features() {
        Set<String> chosen = new TreeSet<>(FeatureCatalog.profile(profile));
        chosen.addAll(components);
        for (String entry : entries) {
            List<String> members = members(entry);
            if (!entry.startsWith("-")) {
                chosen.addAll(members);
                continue;
            }
            members.forEach(chosen::remove);
            if (FeatureCatalog.isSingle(entry.substring(1))) {
                chosen.removeIf(other -> FeatureCatalog.dependencies(other).containsAll(members));
            }
        }
        for (String feature : List.copyOf(chosen)) {
            chosen.addAll(FeatureCatalog.dependencies(feature));
        }
        return chosen;
    }

    /** Appends entries. Those for the same features that then have no effect are dropped, so undoing a change leaves no trace. */
    public FeatureChoice with(List<String> changes) {
        List<String> all = new ArrayList<>(entries);
        all.addAll(changes);
        Set<String> wanted = new FeatureChoice(profile, components, all).features();
        List<String> touched =
                changes.stream().flatMap(change -> members(change).stream()).toList();
        int index = 0;
        while (index < all.size()) {
            List<String> fewer = new ArrayList<>(all);
            if (!Collections.disjoint(touched, members(fewer.remove(index)))
                    && new FeatureChoice(profile, components, fewer).features().equals(wanted)) {
                all = fewer;
            } else {
                index++;
            }
        }
        return new FeatureChoice(profile, components, all);
    }

    private static List<String> members(String entry) {
        return FeatureCatalog.members(entry.startsWith("-") ? entry.substring(1) : entry);
    }
}
