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
package org.pinion.config.discovery;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.SchemaBuilder;
import org.pinion.config.schema.SchemaSource;

/**
 * Reads schemas from jars without a framework and without loading their classes. Of the distribution, only Pinion's own jars
 * are opened.
 */
public final class JarSchemas {
    /** The system property with the folder of the distribution. */
    private static final String HOME = "pinion.home";

    /** The system property with the source tree, which stands in for the distribution while that is not yet built. */
    private static final String SOURCES = "pinion.root";

    private static final int DEPLOY_DEPTH = 8;

    private final Consumer<SchemaSource> found;
    private final BiConsumer<String, Exception> unreadable;

    JarSchemas(Consumer<SchemaSource> found, BiConsumer<String, Exception> unreadable) {
        this.found = found;
        this.unreadable = unreadable;
    }

    /** Returns the schema of the distribution and of the jars in {@code deploy/} of a peer's folder, which need not exist. */
    public static Schema of(Path folder) {
        SchemaBuilder builder = new SchemaBuilder();
        JarSchemas jars = new JarSchemas(builder::add, builder::unreadable);
        jars.distribution(Set.of());
        jars.deployed(folder);
        return builder.build();
    }

    /** Passes the schema resources of the distribution to {@code found}, and skips those that cannot be read. */
    public static void ofDistribution(Consumer<SchemaSource> found) {
        new JarSchemas(found, (origin, cause) -> {}).distribution(Set.of());
    }

    /** Reads the bundles of the distribution, except those with the given symbolic names. */
    void distribution(Set<String> skipped) {
        String home = System.getProperty(HOME);
        String sources = System.getProperty(SOURCES);
        if (home != null) {
            // Maven layout: the artifact's folder is named like the bundle, and has a folder for each version.
            for (File artifact : children(new File(home, "system/org/pinion"))) {
                if (!skipped.contains(artifact.getName())) {
                    jars(artifact, 2, artifact.getName());
                }
            }
        } else if (sources != null) {
            modules(new File(sources, "bundles"), "org.pinion", skipped);
        }
    }

    void deployed(Path folder) {
        jars(folder.resolve("deploy").toFile(), DEPLOY_DEPTH, "");
        // The KAR files that the peer has unpacked, each a Maven repository.
        jars(folder.resolve("pinion/karaf/data/kar").toFile(), 2 * DEPLOY_DEPTH, "");
    }

    private void jars(File folder, int depth, String bundle) {
        for (File file : children(folder)) {
            if (file.getName().endsWith(".jar") && file.isFile()) {
                read(file, bundle);
            } else if (depth > 1) {
                jars(file, depth - 1, bundle);
            }
        }
    }

    /** Reads one jar; the symbolic name is taken from its manifest if {@code bundle} is empty. */
    private void read(File file, String bundle) {
        try (ZipFile jar = new ZipFile(file)) {
            ZipEntry entry = jar.getEntry(SchemaSource.RESOURCE);
            if (entry != null) {
                String name = bundle.isEmpty() ? symbolicName(jar) : bundle;
                found.accept(SchemaSource.read(name, file.toString(), () -> jar.getInputStream(entry)));
            }
        } catch (IOException | IllegalArgumentException e) {
            unreadable.accept(file.toString(), e);
        }
    }

    private static String symbolicName(ZipFile jar) throws IOException {
        ZipEntry entry = jar.getEntry("META-INF/MANIFEST.MF");
        String header = entry == null
                ? null
                : new Manifest(jar.getInputStream(entry)).getMainAttributes().getValue("Bundle-SymbolicName");
        return header == null ? jar.getName() : header.split(";", 2)[0].strip();
    }

    private void modules(File folder, String bundle, Set<String> skipped) {
        if (!new File(folder, "pom.xml").exists()) {
            children(folder).forEach(child -> modules(child, bundle + "." + child.getName(), skipped));
            return;
        }
        Path file = folder.toPath().resolve("src/main/resources").resolve(SchemaSource.RESOURCE);
        try {
            if (!skipped.contains(bundle) && Files.exists(file)) {
                found.accept(SchemaSource.read(bundle, file.toString(), () -> Files.newInputStream(file)));
            }
        } catch (IOException e) {
            unreadable.accept(file.toString(), e);
        }
    }

    /** Skips names that begin with a dot, as the peer does: they are files that are still being copied. */
    private static List<File> children(File folder) {
        File[] files = folder.listFiles((parent, name) -> !name.startsWith("."));
        if (files == null) {
            return List.of();
        }
        Arrays.sort(files);
        return Arrays.asList(files);
    }
}
