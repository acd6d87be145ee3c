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
package org.pinion.supervision;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.service.component.ComponentConstants;

/** Finds plugins that several files in {@code deploy/} bring in different versions. Versions of a mere library may run side by side. */
final class DuplicatePlugins {
    private DuplicatePlugins() {}

    /** One sentence for each such plugin, given the bundles of each file. */
    static List<String> describe(Map<String, List<Bundle>> files) {
        Map<String, Map<Bundle, Set<String>>> byName = new TreeMap<>();
        files.forEach((file, bundles) -> bundles.stream()
                .filter(DuplicatePlugins::isPlugin)
                .forEach(bundle -> byName.computeIfAbsent(bundle.getSymbolicName(), any -> new TreeMap<>())
                        .computeIfAbsent(bundle, any -> new TreeSet<>())
                        .add("deploy/" + file)));
        List<String> texts = new ArrayList<>();
        byName.forEach((name, versions) -> {
            if (new HashSet<>(versions.values()).size() > 1) {
                texts.add("bundle " + name + " is installed "
                        + versions.entrySet().stream()
                                .map(one -> "in version " + one.getKey().getVersion() + " by "
                                        + String.join(", ", one.getValue()))
                                .collect(Collectors.joining(" and "))
                        + "; delete all but one of these files");
            }
        });
        return texts;
    }

    private static boolean isPlugin(Bundle bundle) {
        return bundle.getState() != Bundle.UNINSTALLED
                && bundle.getSymbolicName() != null
                && (Plugins.usesPinion(bundle)
                        || bundle.getHeaders("").get(ComponentConstants.SERVICE_COMPONENT) != null);
    }
}
