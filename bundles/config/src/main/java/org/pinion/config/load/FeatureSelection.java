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
package org.pinion.config.load;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pinion.common.features.FeatureCatalog;
import org.pinion.common.features.FeatureChoice;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.SettingValues;

/** Relates a choice of features to the sections of service.json. Immutable. */
public final class FeatureSelection {
    private final FeatureChoice choice;
    private final Set<String> installed;

    public FeatureSelection(FeatureChoice choice) {
        this.choice = choice;
        installed = Set.copyOf(choice.features());
    }

    /**
     * Reads the choice from the section {@code cluster}.
     *
     * @param sections the labels of the sections in use
     * @param faults receives a line for each unknown name
     */
    public static FeatureChoice read(
            SettingValues cluster, Collection<String> sections, String origin, List<String> faults) {
        Set<String> components = new HashSet<>();
        for (String label : sections) {
            String type = label.split("\\.", 2)[0];
            // A peer that lacks one of the cluster's informers is allocated no pins.
            if (!Schema.MANY.contains(type) || type.equals("informer")) {
                featureOf(label).ifPresent(components::add);
            }
        }
        FeatureChoice choice = new FeatureChoice(cluster.text("profile"), components, cluster.texts("features"));
        for (String entry : choice.unknown()) {
            faults.add(
                    origin + ": cluster.features has \"" + entry + "\": must be a group ("
                            + String.join(", ", FeatureCatalog.groups())
                            + ") or a component's feature, such as pinion-api-ipfsproxy; a minus sign before the name removes it");
        }
        return choice;
    }

    /** The feature that a section belongs to, if it is one of Pinion's components. */
    public static Optional<String> featureOf(String label) {
        String[] parts = label.split("\\.", 2);
        return parts.length < 2 ? Optional.empty() : FeatureCatalog.ofBundle(Schema.pid(parts[0], parts[1]));
    }

    public FeatureChoice choice() {
        return choice;
    }

    public Set<String> installed() {
        return installed;
    }

    /** Whether a section belongs to a feature that is left out. */
    public boolean lacks(String label) {
        return absent(label).isPresent();
    }

    /** Says which feature a section lacks and how to install it; empty if it lacks none. */
    public Optional<String> advice(String label) {
        return absent(label).map(feature -> FeatureCatalog.needs(label, feature));
    }

    private Optional<String> absent(String label) {
        return featureOf(label).filter(feature -> !installed.contains(feature));
    }
}
