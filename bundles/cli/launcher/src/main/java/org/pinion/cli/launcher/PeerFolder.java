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

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * Karaf's writable half inside a peer's folder: {@code DIR/pinion/karaf/{etc,data}} and {@code DIR/deploy}.
 *
 * <p>{@code etc} is a copy of what the distribution ships. {@code installed.properties} beside it remembers the
 * distribution's stamp and a digest of every file as shipped. With another stamp, files that nobody touched are
 * replaced, and files that a user changed or added stay.
 *
 * <p>The cache of bundles is kept only if {@code data/booted} says that it was made whole, from this distribution at this
 * place: a process killed in its first start leaves half of one, and another distribution has other bundles. A new peer
 * gets the cache that the training run made from the same distribution, if it is to boot what is shipped; else Karaf
 * installs the bundles itself. The rest of {@code data/booted} is a {@link CacheManifest}, and a cache that does not match it is
 * replaced in the same way.
 */
final class PeerFolder {
    private static final String STAMP = "lib/programs/stamp";
    private static final String INSTALLED = "installed.properties";
    private static final String STAMP_KEY = "distribution";
    private static final String BOOTED = "data/booted";
    private static final String STOPPED = "data/stopped";
    static final String CACHE = "data/cache";
    /** What decides which bundles are there after the first start: as shipped, and no more of it. */
    private static final List<String> DECIDING = List.of(
            "startup.properties",
            "org.apache.karaf.features.cfg",
            "org.apache.karaf.features.xml",
            "versions.properties",
            "overrides.properties",
            "blacklisted.properties");

    private final Path home;
    private final Path dir;
    private final Path base;
    private Optional<String> cacheDamage = Optional.empty();
    private boolean featuresChanged;

    private PeerFolder(Path home, Path dir) {
        this.home = home;
        this.dir = dir;
        this.base = base(dir);
    }

    /** Karaf's folder in that of a peer. */
    static Path base(Path dir) {
        return dir.resolve("pinion").resolve("karaf");
    }

    /**
     * Makes the folders, or brings them up to the distribution.
     *
     * @param template the data folder of a peer that started from this distribution, or whatever else is there: it is
     *     used only if it fits
     * @param hasFeatures whether a cache has the features that the peer is to run
     * @throws IOException if something cannot be written; the message names the file
     */
    static PeerFolder prepare(Path home, Path dir, @Nullable Path template, Predicate<Path> hasFeatures)
            throws IOException {
        PeerFolder folder = new PeerFolder(home, dir);
        DurableFiles.createDirectories(folder.base); // its parent also holds the datastore
        for (String name : List.of("etc", "data/log", "data/tmp")) {
            Files.createDirectories(folder.base.resolve(name));
        }
        Files.createDirectories(dir.resolve("deploy"));
        folder.refresh();
        folder.checkCache(template, hasFeatures);
        return folder;
    }

    /** Notes that the cache of bundles is complete, and what it contains; see {@link CacheManifest#update}. */
    void recordCache(Set<Long> changedBundles) throws IOException {
        Optional<String> old = readIfOurs(base.resolve(BOOTED));
        String manifest = new CacheManifest(base.resolve(CACHE), old.orElse("")).update(changedBundles);
        if (!old.equals(Optional.of(manifest))) {
            DurableFiles.replace(
                    base.resolve(BOOTED), out -> out.write((cacheKey() + manifest).getBytes(StandardCharsets.UTF_8)));
        }
    }

    /** Spares the next start the reading of the cache. The mark is not fsynced, so that it is lost with any earlier writes. */
    void stoppedCleanly() throws IOException {
        Files.writeString(base.resolve(STOPPED), cacheKey());
    }

    /** The damaged file for which the cache of bundles was discarded, if it was. */
    Optional<String> cacheDamage() {
        return cacheDamage;
    }

    /** Whether the cache of bundles was discarded because it had other features. */
    boolean featuresChanged() {
        return featuresChanged;
    }

    private void checkCache(@Nullable Path template, Predicate<Path> hasFeatures) throws IOException {
        Path cache = base.resolve(CACHE);
        boolean stoppedCleanly = readIfOurs(base.resolve(STOPPED)).isPresent();
        Files.deleteIfExists(base.resolve(STOPPED));
        Optional<String> manifest = readIfOurs(base.resolve(BOOTED));
        if (manifest.isPresent()) {
            cacheDamage = new CacheManifest(cache, manifest.get()).verify(!stoppedCleanly);
            featuresChanged = cacheDamage.isEmpty() && !hasFeatures.test(cache);
            if (cacheDamage.isEmpty() && !featuresChanged) {
                return;
            }
        }
        Files.deleteIfExists(base.resolve(BOOTED));
        Folders.delete(cache);
        if (template != null
                && bootsWhatIsShipped()
                && hasFeatures.test(template.resolve("cache"))
                && !copyCache(template)) {
            // Karaf installs the bundles itself, which takes longer
            Files.deleteIfExists(base.resolve(BOOTED));
            Folders.delete(cache);
        }
    }

    private boolean copyCache(Path template) {
        try {
            Optional<String> manifest = readIfOurs(template.resolve("booted"));
            if (manifest.isEmpty()) {
                return false;
            }
            BundleCache.copy(template.resolve("cache"), base.resolve(CACHE));
            Files.writeString(base.resolve(BOOTED), cacheKey() + manifest.get());
            // Through hard links, the template can share the damage of the cache that it replaces.
            return new CacheManifest(base.resolve(CACHE), manifest.get())
                    .verify(cacheDamage.isPresent())
                    .isEmpty();
        } catch (IOException incomplete) {
            return false;
        }
    }

    /** What follows the key of this distribution in a file; empty if it does not begin with that key. */
    private Optional<String> readIfOurs(Path file) throws IOException {
        String text = Files.isReadable(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        String key = cacheKey();
        return text.startsWith(key) ? Optional.of(text.substring(key.length())) : Optional.empty();
    }

    private boolean bootsWhatIsShipped() throws IOException {
        for (String name : DECIDING) {
            Path shipped = home.resolve("etc").resolve(name);
            Path present = base.resolve("etc").resolve(name);
            boolean same = Files.exists(shipped)
                    ? Files.exists(present) && Files.mismatch(shipped, present) < 0
                    : !Files.exists(present);
            if (!same) {
                return false;
            }
        }
        return true;
    }

    /** A peer does not start from a cache that another Java release has resolved. */
    private String cacheKey() throws IOException {
        return stamp() + " java " + Runtime.version().feature() + "\n" + home + "\n";
    }

    private String stamp() throws IOException {
        return Files.readString(home.resolve(STAMP)).strip();
    }

    /** The properties by which Karaf finds its folders and stays headless. */
    Map<String, String> systemProperties() {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("karaf.home", home.toString());
        properties.put("karaf.base", base.toString());
        properties.put("karaf.etc", base.resolve("etc").toString());
        properties.put("karaf.data", base.resolve("data").toString());
        properties.put("karaf.log", base.resolve("data/log").toString());
        properties.put("karaf.instances", base.resolve("data/instances").toString());
        properties.put("java.io.tmpdir", base.resolve("data/tmp").toString());
        properties.put("karaf.startLocalConsole", "false");
        properties.put("karaf.startRemoteShell", "false");
        properties.put("karaf.handle.sigterm", "false");
        properties.put("karaf.history", dir.resolve("pinion/shell.history").toString());
        properties.put("pinion.dir", dir.toString());
        properties.put("pinion.home", home.toString());
        return properties;
    }

    private void refresh() throws IOException {
        String stamp = stamp();
        Path record = base.resolve(INSTALLED);
        Properties old = readRecord(record);
        if (stamp.equals(old.getProperty(STAMP_KEY))) {
            return;
        }
        Map<String, String> shipped = copyUnchanged(old);
        removeUnshipped(old, shipped);
        try (Stream<Path> paths = Files.walk(base.resolve("etc"))) {
            for (Path directory : paths.filter(Files::isDirectory).toList()) {
                DurableFiles.sync(directory);
            }
        }
        write(record, stamp, shipped);
    }

    private static Properties readRecord(Path record) throws IOException {
        Properties digests = new Properties();
        if (Files.exists(record)) {
            try (var in = Files.newBufferedReader(record)) {
                digests.load(in);
            }
        }
        return digests;
    }

    private Map<String, String> copyUnchanged(Properties old) throws IOException {
        Map<String, String> shipped = new TreeMap<>();
        Path source = home.resolve("etc");
        for (Path file : Folders.files(source)) {
            String name = source.relativize(file).toString();
            shipped.put(name, digest(file));
            Path target = base.resolve("etc").resolve(name);
            if (!Files.exists(target) || digest(target).equals(old.getProperty(name))) {
                Files.createDirectories(target.resolveSibling("."));
                Path fresh = target.resolveSibling("." + target.getFileName() + ".new");
                Files.write(fresh, Files.readAllBytes(file));
                // a file that a power loss emptied would pass for one that the user changed, and never be replaced
                DurableFiles.sync(fresh);
                Files.move(fresh, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return shipped;
    }

    private void removeUnshipped(Properties old, Map<String, String> shipped) throws IOException {
        for (String name : old.stringPropertyNames()) {
            Path target = base.resolve("etc").resolve(name);
            if (!name.equals(STAMP_KEY)
                    && !shipped.containsKey(name)
                    && Files.exists(target)
                    && digest(target).equals(old.getProperty(name))) {
                Files.delete(target);
            }
        }
    }

    private static void write(Path record, String stamp, Map<String, String> shipped) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add(STAMP_KEY + "=" + stamp);
        shipped.forEach((name, digest) -> lines.add(name + "=" + digest));
        DurableFiles.replace(
                record, out -> out.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8)));
    }

    private static String digest(Path file) throws IOException {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
            return HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
