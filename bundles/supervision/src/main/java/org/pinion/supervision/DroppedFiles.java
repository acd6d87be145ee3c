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
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/** What the user put into the peer's {@code deploy/}. Any thread. */
final class DroppedFiles {
    /** A file that changed just now may still be copied, or read. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    private static final int MAX_FILES = 1000;

    /** Framework property with the peer's folder. */
    private static final String FOLDER = "pinion.dir";
    /** Framework property that is there when our own launcher runs the peer. */
    private static final String DAEMON = "pinion.daemon";

    private static final String NOT_INSTALLED = "it could not be installed: the log has the reason";

    private final BundleContext context;

    DroppedFiles(BundleContext context) {
        this.context = context;
    }

    /**
     * A file that does nothing.
     *
     * @param file it
     * @param reason what is wrong with it, and what to do
     */
    record Useless(Path file, String reason) {}

    /** Files that no bundle came of, by name: the watch of the folder passes them over. None where Karaf's own folder is watched and not the peer's. */
    List<Useless> find(Instant now) {
        return notInstalled(file -> isSettled(file, now)).stream()
                .map(file -> new Useless(file, reason(file)))
                .toList();
    }

    /** The bundles in the folder that are not installed yet. */
    List<Path> newBundles() {
        return notInstalled(file ->
                !file.getFileName().toString().startsWith(".") && reason(file).equals(NOT_INSTALLED));
    }

    private List<Path> notInstalled(DirectoryStream.Filter<Path> wanted) {
        String folder = context.getProperty(FOLDER);
        if (folder == null || context.getProperty(DAEMON) == null) {
            return List.of();
        }
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of(folder, "deploy"))) {
            for (Path file : all) {
                if (files.size() < MAX_FILES && !isInstalled(file) && wanted.accept(file)) {
                    files.add(file);
                }
            }
        } catch (IOException e) {
            return List.of(); // there is no such folder, or it goes
        }
        return files.stream().sorted().toList();
    }

    /** Whether there are bundles: they start in their own time. */
    boolean hasBundles() {
        String folder = context.getProperty(FOLDER);
        if (folder == null) {
            return false;
        }
        try (DirectoryStream<Path> bundles = Files.newDirectoryStream(Path.of(folder, "deploy"), "*.{jar,kar}")) {
            return bundles.iterator().hasNext();
        } catch (IOException e) {
            return false; // there is no such folder
        }
    }

    private static boolean isSettled(Path file, Instant now) throws IOException {
        String name = file.getFileName().toString();
        return !name.startsWith(".")
                && !name.endsWith(".cfg")
                && Files.getLastModifiedTime(file).toInstant().plus(SETTLING).isBefore(now);
    }

    private boolean isInstalled(Path file) {
        return Stream.of(context.getBundles()).anyMatch(installedFrom(file));
    }

    /** Whether a bundle was installed from a file of the folder. The location is a URL, in which the name may be escaped. */
    static Predicate<Bundle> installedFrom(Path file) {
        String url = file.toFile().toURI().toString();
        List<String> names = List.of("/" + file.getFileName(), url.substring(url.lastIndexOf('/', url.length() - 2)));
        return bundle -> {
            String location = bundle.getLocation();
            return names.stream().anyMatch(name -> location.endsWith(name) || location.contains(name + "$"));
        };
    }

    private static String reason(Path file) {
        if (Files.isDirectory(file)) {
            return "it is a folder: put the jar itself into deploy/";
        }
        if (!file.toString().endsWith(".jar")) {
            return "only files whose names end in .jar are installed";
        }
        try (JarFile jar = new JarFile(file.toFile())) {
            Manifest manifest = jar.getManifest();
            boolean bundle =
                    manifest != null && manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME) != null;
            return bundle ? NOT_INSTALLED : "it is a jar but not a bundle: its manifest has no Bundle-SymbolicName";
        } catch (IOException e) {
            return "it is not a jar, or is incomplete (" + e.getMessage() + "): copy it again";
        }
    }
}
