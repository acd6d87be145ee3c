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
package org.pinion.cli.launcher;

import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pinion.common.features.FeatureCatalog;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * Makes Karaf run the features that the configuration chooses. The framework starts every bundle in its cache before Karaf could
 * uninstall one, so a cache with other features is discarded, and Karaf installs the chosen ones.
 *
 * @param dir the peer's folder
 * @param wanted the chosen features, each of which is installed by name so that it can be uninstalled by itself
 */
record BootFeatures(Path dir, Set<String> wanted) {
    private static final String SETTINGS = "org.apache.karaf.features.cfg";
    private static final String PLACEHOLDER = "${" + FeatureCatalog.BOOT_PROPERTY + "}";
    private static final String REQUIREMENT = "\"feature:";

    /** Whether a cache has the chosen features of Pinion and no others. Third parties' features do not count. */
    boolean fits(Path cache) {
        String state = state(cache);
        Set<String> requested = new HashSet<>();
        for (int at = state.indexOf(REQUIREMENT); at >= 0; at = state.indexOf(REQUIREMENT, at + 1)) {
            int start = at + REQUIREMENT.length();
            requested.add(state.substring(start, Math.max(start, state.indexOf('/', start))));
        }
        requested.retainAll(FeatureCatalog.all());
        return requested.equals(wanted);
    }

    /** Passes the features to Karaf. Settings that the operator has edited keep their third-party features. */
    void apply() throws IOException {
        System.setProperty(FeatureCatalog.BOOT_PROPERTY, String.join(",", new TreeSet<>(wanted)));
        String settings = settings();
        if (!settings.contains(PLACEHOLDER)) {
            List<String> names = new ArrayList<>(listed(settings));
            names.removeIf(name ->
                    name.startsWith("pinion") && !FeatureCatalog.members(name).isEmpty());
            names.add(0, PLACEHOLDER);
            String text = settings.replaceAll("(?m)^[ \\t]*featuresBoot\\b(.*\\\\\\R)*.*\\R?", "")
                            .stripTrailing() + "\nfeaturesBoot = " + String.join(", ", names) + "\n";
            DurableFiles.replace(settingsFile(), out -> out.write(text.getBytes(StandardCharsets.ISO_8859_1)));
        }
    }

    private Path settingsFile() {
        return PeerFolder.base(dir).resolve("etc").resolve(SETTINGS);
    }

    private String settings() throws IOException {
        return Files.exists(settingsFile()) ? Files.readString(settingsFile(), StandardCharsets.ISO_8859_1) : "";
    }

    private static List<String> listed(String settings) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(settings));
        return Stream.of(properties.getProperty("featuresBoot", "").split("[\\s,()]+", -1))
                .filter(name -> !name.isEmpty())
                .map(name -> name.startsWith("pinion") ? name.split("/", 2)[0] : name)
                .toList();
    }

    /** The state file of Karaf's features service, the only bundle that has a digraph.json; empty if there is none. */
    private static String state(Path cache) {
        File[] bundles = cache.toFile().listFiles();
        for (File bundle : bundles == null ? new File[0] : bundles) {
            if (new File(bundle, "data/digraph.json").exists()) {
                try {
                    return Files.readString(bundle.toPath().resolve("data/state.json"))
                            .strip();
                } catch (IOException damaged) {
                    return "";
                }
            }
        }
        return "";
    }
}
