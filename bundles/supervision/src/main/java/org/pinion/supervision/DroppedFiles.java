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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.internal.DurableFiles;

/** The files in the peer's {@code deploy/}, and the places where the peer keeps track of its plugins. Any thread. */
final class DroppedFiles {
    static final int MAX_FILES = 1000;

    private final Path peer;
    private final Path data;

    DroppedFiles(BundleContext context) {
        peer = Path.of(Objects.requireNonNullElse(context.getProperty("pinion.dir"), ""))
                .toAbsolutePath();
        data = peer.resolve(Objects.requireNonNullElse(context.getProperty("karaf.data"), ""));
    }

    Path folder() {
        return peer.resolve("deploy");
    }

    /** The folder with a copy of each file as it was installed. */
    Path copies() {
        return data.resolve("deployed");
    }

    /** The file of {@link SavedFeatures}. */
    Path savedFeatures() {
        return peer.resolve("pinion/third-party-features");
    }

    /** The file of {@link LeftOutBundles}. */
    Path leftOut() {
        return data.resolve("left-out.properties");
    }

    /** The names in a folder, without hidden files and the configurations that Felix FileInstall reads; none if it cannot be read. */
    static List<String> names(Path folder) {
        List<String> names = new ArrayList<>();
        for (String name : Objects.requireNonNullElse(folder.toFile().list(), new String[0])) {
            if (names.size() < MAX_FILES && !name.startsWith(".") && !name.endsWith(".cfg")) {
                names.add(name);
            }
        }
        return names;
    }

    /** Whether there are plugins that start after Karaf's boot. */
    boolean hasBundles() {
        for (String name : names(folder())) {
            if (isDeployable(name)) {
                return true;
            }
        }
        return Files.exists(savedFeatures());
    }

    static boolean isDeployable(String name) {
        return name.endsWith(".jar") || name.endsWith(".kar") || name.endsWith(".xml");
    }

    /** Copies a file durably into the folder, where it appears at once. */
    void put(String name, Path source) {
        Path file = resolve(name);
        Path hidden = file.resolveSibling("." + name);
        try {
            DurableFiles.createDirectories(folder());
            DurableFiles.replace(hidden, out -> Files.copy(source, out));
            DurableFiles.rename(hidden, file);
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.STORAGE, "cannot copy " + source + " to " + file + ": " + e, e);
        }
    }

    /** Deletes a file durably, if it exists. */
    void delete(String name) {
        Path file = resolve(name);
        try {
            if (Files.deleteIfExists(file)) {
                DurableFiles.syncParent(file);
            }
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.STORAGE, "cannot delete " + file + ": " + e, e);
        }
    }

    private Path resolve(String name) {
        if (!isDeployable(name) || !name.matches("[^./\\\\][^/\\\\]*")) {
            throw new IllegalArgumentException("not the plain name of a jar, KAR or XML file: " + name);
        }
        return folder().resolve(name);
    }

    /** Throws, with what to do, if a file is of no kind that can be installed. */
    static void check(Path file) throws IOException {
        String name = file.toString();
        if (Files.isDirectory(file)) {
            throw new IOException("it is a folder: put the jar itself into deploy/");
        }
        if (!isDeployable(name)) {
            throw new IOException("only files whose names end in .jar, .kar or .xml are installed");
        }
        if (name.endsWith(".xml")) {
            return;
        }
        boolean isJar = name.endsWith(".jar");
        Manifest manifest;
        try (JarFile jar = new JarFile(file.toFile())) {
            manifest = jar.getManifest();
        } catch (IOException e) {
            throw new IOException("it is not a " + (isJar ? "jar" : "KAR") + ", or is incomplete (" + e.getMessage()
                    + "): copy it again");
        }
        if (isJar
                && (manifest == null || manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME) == null)) {
            throw new IOException("it is a jar but not a bundle: its manifest has no Bundle-SymbolicName");
        }
    }
}
