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

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.karaf.features.Feature;
import org.apache.karaf.features.FeaturesService;
import org.apache.karaf.features.Repository;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * The third-party features and repositories that were added in the shell. Karaf records them only in its bundle cache. Each line of the
 * file is an entry, {@code repository URL} or {@code feature NAME/VERSION}. The caller holds the lock of {@link FeatureProvisioner}.
 */
record SavedFeatures(Path file, FeaturesService features) {
    private static final String REPOSITORY = "repository ";
    private static final String FEATURE = "feature ";
    private static final String OWN_REPOSITORY = "mvn:org.pinion/pinion-features/";

    /** Runs a command, saves what it has changed even if it fails, and returns the entries that Karaf has then. */
    Set<String> record(Callable<?> command) throws Exception {
        Set<String> before = present();
        try {
            command.call();
        } finally {
            Set<String> after = present();
            save(without(after, before), without(before, after));
        }
        return present();
    }

    private static List<String> without(Set<String> entries, Set<String> others) {
        return entries.stream().filter(entry -> !others.contains(entry)).toList();
    }

    private Set<String> present() throws Exception {
        Set<String> entries = new LinkedHashSet<>();
        for (Repository repository : features.listRequiredRepositories()) {
            if (!repository.getURI().toString().startsWith(OWN_REPOSITORY)) {
                entries.add(REPOSITORY + repository.getURI());
            }
        }
        for (Feature feature : features.listRequiredFeatures()) {
            if (isThirdParty(feature)) {
                entries.add(FEATURE + feature.getId());
            }
        }
        return entries;
    }

    static boolean isThirdParty(Feature feature) {
        return !String.valueOf(feature.getRepositoryUrl()).startsWith(OWN_REPOSITORY);
    }

    /** Adds and removes entries. Only the owner can read the file, because a URL may contain a password. */
    void save(List<String> added, List<String> removed) throws IOException {
        if (added.isEmpty() && removed.isEmpty()) {
            return;
        }
        Set<String> entries = read();
        entries.addAll(added);
        removed.forEach(entries::remove);
        if (entries.isEmpty()) {
            Files.deleteIfExists(file);
            DurableFiles.syncParent(file);
        } else {
            DurableFiles.replacePrivately(
                    file, out -> out.write((String.join("\n", entries) + "\n").getBytes(StandardCharsets.UTF_8)));
        }
    }

    private Set<String> read() throws IOException {
        return new LinkedHashSet<>(Files.notExists(file) ? List.of() : Files.readAllLines(file));
    }

    /** Installs each missing entry by itself, and returns a sentence for each that fails. */
    Map<String, String> restore() throws Exception {
        Map<String, String> failures = new HashMap<>();
        List<String> missing = without(read(), present());
        for (String kind : List.of(REPOSITORY, FEATURE)) {
            for (String entry : missing) {
                if (entry.startsWith(kind)) {
                    restore(kind, entry.substring(kind.length())).ifPresent(text -> failures.put(entry, text));
                }
            }
        }
        return failures;
    }

    private Optional<String> restore(String kind, String name) {
        try {
            if (kind.equals(REPOSITORY)) {
                features.addRepository(URI.create(name));
            } else {
                features.installFeature(name, EnumSet.of(FeaturesService.Option.NoAutoRefreshBundles));
            }
            return Optional.empty();
        } catch (Exception e) {
            String command = kind.equals(REPOSITORY) ? "feature:repo-remove" : "feature:uninstall";
            return Optional.of("the " + kind + ComponentReason.withoutPasswords(name) + " cannot be installed again: "
                    + ComponentReason.ofInstallation(e) + "; provide what it lacks and restart, or remove it with "
                    + command);
        }
    }

    /** Whether an entry is the repository with that URL, or the feature with that name or ID. */
    static boolean isNamed(String entry, String name) {
        return entry.equals(REPOSITORY + name)
                || entry.equals(FEATURE + name)
                || entry.startsWith(FEATURE + name + "/");
    }
}
