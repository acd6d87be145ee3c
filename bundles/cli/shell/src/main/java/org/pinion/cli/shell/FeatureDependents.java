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
package org.pinion.cli.shell;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds the features that would keep another feature installed. Pure.
 *
 * @param dependencies the names of the direct dependencies of every installed feature, by its name
 * @param requested the features that were installed by name, not only as a dependency
 */
record FeatureDependents(Map<String, List<String>> dependencies, Set<String> requested) {
    /** The features of a host Karaf keep that Karaf's behaviour. */
    private static final String PINION = "pinion";

    /**
     * Why features cannot be uninstalled together, one line for each of them that is still needed.
     *
     * @param patterns regular expressions for names, as {@code feature:uninstall} takes them
     */
    List<String> refusals(List<Pattern> patterns) {
        Set<String> leaving = new TreeSet<>(dependencies.keySet());
        leaving.removeIf(name ->
                patterns.stream().noneMatch(pattern -> pattern.matcher(name).matches()));
        List<String> refusals = new ArrayList<>();
        for (String feature : leaving) {
            List<String> dependents = requested.stream()
                    .filter(other -> !leaving.contains(other) && needs(other, feature))
                    .sorted()
                    .toList();
            if (feature.startsWith(PINION) && !dependents.isEmpty()) {
                refusals.add("cannot uninstall " + feature + ": it is needed by " + String.join(", ", dependents));
            }
        }
        return refusals;
    }

    private boolean needs(String dependent, String feature) {
        Set<String> reached = new HashSet<>();
        Deque<String> pending = new ArrayDeque<>(List.of(dependent));
        while (!pending.isEmpty()) {
            dependencies.getOrDefault(pending.pop(), List.of()).stream()
                    .filter(reached::add)
                    .forEach(pending::push);
        }
        return reached.contains(feature);
    }
}
