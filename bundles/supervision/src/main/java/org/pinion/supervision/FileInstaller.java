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
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.Version;
import org.osgi.framework.wiring.FrameworkWiring;
import org.pinion.common.Waits;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs and uninstalls the content of files in {@code deploy/}. It keeps a copy of each installed file, and a receipt with the IDs of
 * its bundles. The receipt is in the bundle cache, so a rebuilt cache causes a new installation. One thread at a time for each name.
 */
final class FileInstaller {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.supervision");
    private static final Duration REFRESH_LIMIT = Duration.ofSeconds(30);

    private final BundleContext context;
    private final FeatureProvisioner features;
    private final Runnable hangCheck;
    private final Executor workers;
    private final Path copies;
    private final Path receipts;

    FileInstaller(BundleContext context, FeatureProvisioner features, Runnable hangCheck, Executor workers) {
        this.context = context;
        this.features = features;
        this.hangCheck = hangCheck;
        this.workers = workers;
        copies = new DroppedFiles(context).copies();
        receipts = context.getDataFile("receipts").toPath();
    }

    /** Whether a file is not the one that was last installed under its name. */
    boolean differs(Path file) throws IOException {
        Path copy = copies.resolve(file.getFileName());
        return Files.notExists(file) || Files.notExists(copy) || Files.mismatch(file, copy) >= 0;
    }

    /**
     * Makes the framework match a file, which may have been deleted, and returns the bundles to start, in order.
     *
     * @param force whether to install even the same content again
     */
    List<Bundle> apply(Path file, boolean force) throws Exception {
        String name = String.valueOf(file.getFileName());
        List<Bundle> old = new ArrayList<>(bundlesOf(name));
        if (!differs(file)
                && !force
                && Files.exists(receipts.resolve(name))
                && old.size() == receipt(name).size()) {
            return old;
        }
        Bundle jar = context.getBundle(location(file));
        if (jar != null && !old.contains(jar)) {
            old.add(jar);
        }
        old.removeAll(bundlesOfOthers(name));
        List<Bundle> stopped = new ArrayList<>();
        try {
            uninstall(name, old, stopped);
            return Files.notExists(file) ? List.of() : install(file, name);
        } finally {
            stopped.forEach(bundle -> workers.execute(() -> restart(bundle)));
        }
    }

    private List<Bundle> install(Path file, String name) throws Exception {
        DroppedFiles.check(file);
        Path copy = Files.createDirectories(copies).resolve(name);
        Files.copy(file, copy);
        List<Bundle> bundles;
        if (name.endsWith(".jar")) {
            bundles = List.of(installJar(file, copy));
        } else {
            bundles = features.withFiles(karaf -> karaf.install(copy, bundlesOfOthers(name)));
        }
        String ids = bundles.stream().map(bundle -> bundle.getBundleId() + "\n").collect(Collectors.joining());
        DurableFiles.replace(
                Files.createDirectories(receipts).resolve(name),
                out -> out.write(ids.getBytes(StandardCharsets.UTF_8)));
        LOG.info("installed deploy/{}", name);
        return bundles;
    }

    private Bundle installJar(Path file, Path copy) throws IOException, BundleException {
        try (InputStream in = Files.newInputStream(copy)) {
            return context.installBundle(location(file), in);
        } catch (BundleException e) {
            if (e.getType() == BundleException.DUPLICATE_BUNDLE_ERROR) {
                requireNoTwin(copy);
            }
            throw e;
        }
    }

    /** Throws if another deployed file has the same version of this bundle. */
    private void requireNoTwin(Path jar) throws IOException {
        Attributes manifest;
        try (JarFile archive = new JarFile(jar.toFile())) {
            manifest = archive.getManifest().getMainAttributes();
        }
        String name = manifest.getValue(Constants.BUNDLE_SYMBOLICNAME)
                .split(";", -1)[0]
                .strip();
        Version version = Version.parseVersion(manifest.getValue(Constants.BUNDLE_VERSION));
        for (String other : DroppedFiles.names(receipts)) {
            if (bundlesOf(other).stream()
                    .anyMatch(one -> name.equals(one.getSymbolicName()) && version.equals(one.getVersion()))) {
                throw new IOException("deploy/" + other + " has bundle " + name + " " + version
                        + " too: delete one of the two files");
            }
        }
    }

    /** The bundles and their importers are stopped on this thread first, so that none can hang in Karaf or in a refresh. */
    private void uninstall(String name, List<Bundle> old, List<Bundle> stopped) throws Exception {
        FrameworkWiring wiring = context.getBundle(0).adapt(FrameworkWiring.class);
        Set<Bundle> affected = new LinkedHashSet<>(old);
        Collection<Bundle> importers = wiring.getDependencyClosure(old);
        boolean refreshes = importers.stream().allMatch(one -> old.contains(one) || !Plugins.isBuiltIn(one));
        if (refreshes) {
            affected.addAll(importers);
        }
        // An activation that has only just begun must not block the stop either.
        hangCheck.run();
        List<Bundle> order = new ArrayList<>(affected);
        Collections.reverse(order);
        for (Bundle bundle : order) {
            if (bundle.getState() > Bundle.RESOLVED) {
                stopped.add(bundle);
                stop(bundle);
            }
        }
        Path copy = copies.resolve(name);
        if (name.endsWith(".jar")) {
            for (Bundle bundle : old) {
                bundle.uninstall();
            }
        } else if (Files.exists(copy)) {
            features.withFiles(karaf -> karaf.uninstall(copy));
        }
        Files.deleteIfExists(receipts.resolve(name));
        Files.deleteIfExists(copy);
        if (refreshes && !old.isEmpty()) {
            CompletableFuture<FrameworkEvent> refreshed = new CompletableFuture<>();
            wiring.refreshBundles(old, refreshed::complete);
            Waits.await(refreshed, REFRESH_LIMIT, "the refresh of its former bundles");
        }
    }

    private static void stop(Bundle bundle) {
        try {
            bundle.stop(Bundle.STOP_TRANSIENT);
        } catch (BundleException e) {
            LOG.warn("bundle {} failed while it stopped", bundle.getSymbolicName(), e);
        }
    }

    private static void restart(Bundle bundle) {
        try {
            if (bundle.getState() != Bundle.UNINSTALLED) {
                start(bundle);
            }
        } catch (BundleException e) {
            LOG.warn("bundle {} cannot start again: {}", bundle.getSymbolicName(), ComponentReason.ofInstallation(e));
        }
    }

    /** The start is transient, so that the framework's one start-level thread does not run the plugin when the peer next starts. */
    static void start(Bundle bundle) throws BundleException {
        if (!isFragment(bundle)) {
            bundle.start(Bundle.START_TRANSIENT);
        }
    }

    static boolean isFragment(Bundle bundle) {
        return bundle.getHeaders("").get(Constants.FRAGMENT_HOST) != null;
    }

    String whyUnresolved(Bundle bundle) {
        return new BrokenBundles(context, any -> Optional.empty()).reason(bundle);
    }

    /** The bundles that were installed for a name and still are. */
    List<Bundle> bundlesOf(String name) throws IOException {
        return receipt(name).stream()
                .filter(line -> line.matches("\\d{1,18}"))
                .map(id -> context.getBundle(Long.parseLong(id)))
                .filter(Objects::nonNull)
                .toList();
    }

    private Set<Bundle> bundlesOfOthers(String name) throws IOException {
        Set<Bundle> bundles = new HashSet<>();
        for (String other : DroppedFiles.names(receipts)) {
            if (!other.equals(name) && DroppedFiles.isDeployable(other)) {
                bundles.addAll(bundlesOf(other));
            }
        }
        return bundles;
    }

    private List<String> receipt(String name) throws IOException {
        try {
            return Files.readAllLines(receipts.resolve(name), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }

    /** The location that Felix FileInstall gives a jar, and the prefix of those in a folder. */
    static String location(Path file) {
        return file.toFile().toURI().toString();
    }
}
