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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.karaf.features.BundleInfo;
import org.apache.karaf.features.Dependency;
import org.apache.karaf.features.Feature;
import org.apache.karaf.features.FeaturesService;
import org.apache.karaf.features.FeaturesService.Option;
import org.apache.karaf.features.Repository;
import org.apache.karaf.kar.KarService;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * Installs the features of a KAR or a features XML with Karaf's services. Karaf starts none of their bundles, because it has one
 * thread for all features. The caller holds the lock of {@link FeatureProvisioner}.
 */
final class FeatureFiles {
    private final BundleContext context;
    private final FeaturesService features;
    private final KarService kars;
    private final Path storage;

    FeatureFiles(BundleContext context, KarafServices services) {
        this.context = context;
        features = services.await(FeaturesService.class);
        kars = services.await(KarService.class);
        storage = Path.of(context.getProperty("karaf.data"), "kar");
    }

    /**
     * Installs all of a file's automatic features or none, and returns the bundles to start, in order.
     *
     * @param shared the bundles of other deployed files, which this one may use too
     */
    List<Bundle> install(Path file, Set<Bundle> shared) throws Exception {
        Set<Bundle> before = Set.of(context.getBundles());
        boolean starts = true;
        try {
            if (isKar(file)) {
                starts = unpack(file);
                // The features may refer to these.
                resources(file).install(name -> !KarResources.isConfiguration(name));
            } else {
                features.addRepository(file.toUri());
            }
            Set<String> ids = new TreeSet<>();
            Map<String, BundleInfo> declared = new HashMap<>();
            for (URI uri : repositories(file)) {
                for (Feature feature : features.getRepository(uri).getFeatures()) {
                    requireUnique(feature, file);
                    if (starts
                            && (feature.getInstall() == null
                                    || feature.getInstall().equals(Feature.DEFAULT_INSTALL_MODE))) {
                        ids.add(feature.getId());
                        collect(feature, declared, new HashSet<>());
                    }
                }
            }
            for (String url : declared.keySet()) {
                KarafDownloads.discard(context, url);
            }
            if (!ids.isEmpty()) {
                features.installFeatures(ids, options());
            }
            if (isKar(file)) {
                resources(file).install(KarResources::isConfiguration);
            }
            return toStart(
                    declared,
                    one -> !before.contains(one) || (shared.contains(one) && declared.containsKey(one.getLocation())));
        } catch (Exception e) {
            // Even if Karaf then fails to uninstall the rest.
            resources(file).uninstall();
            uninstall(file);
            throw e;
        }
    }

    private List<Bundle> toStart(Map<String, BundleInfo> declared, Predicate<Bundle> isBrought) {
        String jars = FileInstaller.location(new DroppedFiles(context).folder());
        return Stream.of(context.getBundles())
                .filter(isBrought)
                .filter(one -> !one.getLocation().startsWith(jars))
                .filter(one -> Optional.ofNullable(declared.get(one.getLocation()))
                        .map(BundleInfo::isStart)
                        .orElse(true))
                .sorted(Comparator.comparingInt(
                        one -> one.adapt(BundleStartLevel.class).getStartLevel()))
                .toList();
    }

    private void collect(Feature feature, Map<String, BundleInfo> bundles, Set<String> visited) throws Exception {
        if (visited.add(feature.getId())) {
            feature.getBundles().forEach(bundle -> bundles.put(bundle.getLocation(), bundle));
            for (Dependency dependency : feature.getDependencies()) {
                for (Feature other : features.getFeatures(dependency.getName(), dependency.getVersion())) {
                    collect(other, bundles, visited);
                }
            }
        }
    }

    private void requireUnique(Feature feature, Path file) throws Exception {
        Optional<URI> other = otherRepository(feature, repositories(file));
        if (other.isPresent()) {
            throw new IOException("its feature " + feature.getId() + " is already defined by " + other.get()
                    + ": remove one of them");
        }
    }

    private Optional<URI> otherRepository(Feature feature, List<URI> own) throws Exception {
        return Stream.of(features.listRepositories())
                .filter(other -> Stream.of(other.getFeatures())
                        .anyMatch(one -> one.getId().equals(feature.getId())))
                .map(Repository::getURI)
                .filter(uri -> !own.contains(uri))
                .findFirst();
    }

    /** Returns whether the archive wants its features installed. */
    private boolean unpack(Path file) throws Exception {
        if (kars.list().contains(karName(file))) {
            throw new IOException("a KAR of this name is installed already: run kar:uninstall " + karName(file));
        }
        Path passive =
                Files.createDirectories(file.resolveSibling(".unpacking")).resolve(file.getFileName());
        try {
            boolean starts = KarArchive.copyWithoutStart(file, passive, storage);
            Set<URI> before = requiredRepositories();
            DurableFiles.replace(repositoryList(file), out -> {});
            kars.install(passive.toUri(), true, true);
            DurableFiles.syncTree(storage);
            String added = requiredRepositories().stream()
                    .filter(uri -> !before.contains(uri))
                    .map(uri -> uri + "\n")
                    .collect(Collectors.joining());
            if (added.isEmpty()) {
                throw new IOException("it has no new, valid features XML below repository/: see the log");
            }
            DurableFiles.replace(repositoryList(file), out -> out.write(added.getBytes(StandardCharsets.UTF_8)));
            return starts;
        } finally {
            Files.deleteIfExists(passive);
        }
    }

    private Set<URI> requiredRepositories() throws Exception {
        return Stream.of(features.listRequiredRepositories())
                .map(Repository::getURI)
                .collect(Collectors.toSet());
    }

    /** Uninstalls whatever is installed of a file, and returns the IDs of those features. */
    Set<String> uninstall(Path file) throws Exception {
        List<URI> repositories = repositories(file);
        List<Feature> own = new ArrayList<>();
        for (URI uri : repositories) {
            Repository repository = features.getRepository(uri);
            for (Feature feature : repository == null ? new Feature[0] : repository.getFeatures()) {
                if (otherRepository(feature, repositories).isEmpty()) {
                    own.add(feature);
                }
            }
        }
        Set<String> ids =
                own.stream().filter(features::isRequired).map(Feature::getId).collect(Collectors.toSet());
        if (!ids.isEmpty()) {
            features.uninstallFeatures(ids, options());
        }
        for (Feature feature : own) {
            if (features.isInstalled(feature)) {
                throw new IOException("another feature depends on its installed feature " + feature.getId()
                        + ": remove that one first");
            }
        }
        for (URI uri : repositories) {
            features.removeRepository(uri);
        }
        resources(file).uninstall();
        if (Files.exists(repositoryList(file))) {
            deleteUnpacked(karName(file));
            Files.delete(repositoryList(file));
        }
        return ids;
    }

    private KarResources resources(Path file) {
        return new KarResources(file, Path.of(context.getProperty("karaf.base")));
    }

    private void deleteUnpacked(String name) throws Exception {
        try {
            kars.uninstall(name, true);
        } catch (RuntimeException incomplete) {
            // The KAR service cannot remove what a crash has left half unpacked.
            KarArchive.delete(storage.resolve(name));
        }
    }

    private static List<URI> repositories(Path file) throws IOException {
        if (!isKar(file)) {
            return List.of(file.toUri());
        }
        Path list = repositoryList(file);
        return Files.exists(list)
                ? Files.readAllLines(list).stream().map(URI::create).toList()
                : List.of();
    }

    /** It exists while the unpacked KAR of that name is this file's, and not one from {@code kar:install}. */
    private static Path repositoryList(Path kar) {
        return kar.resolveSibling("." + kar.getFileName() + ".repositories");
    }

    private static boolean isKar(Path file) {
        return file.toString().endsWith(".kar");
    }

    /** Karaf takes the name from the URL, with its escapes. */
    private static String karName(Path file) {
        String path = file.toUri().getRawPath();
        return path.substring(path.lastIndexOf('/') + 1, path.lastIndexOf('.'));
    }

    private static EnumSet<Option> options() {
        return EnumSet.of(Option.NoAutoStartBundles, Option.NoAutoRefreshBundles, Option.NoAutoManageBundles);
    }
}
