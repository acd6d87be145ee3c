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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * Copies the files below {@code resources/} of a KAR into Karaf's folder, and takes them out again, which Karaf's KAR service never
 * does. A journal beside the KAR has each file and the one that it has replaced. It is written first, so it also covers a crash.
 */
final class KarResources {
    static final String PREFIX = "resources/";

    private final Path kar;
    private final Path base;
    private final Path journal;
    private final Path brought;
    private final Path replaced;

    KarResources(Path kar, Path base) {
        this.kar = kar;
        this.base = base.toAbsolutePath().normalize();
        journal = kar.resolveSibling("." + kar.getFileName() + ".resources");
        brought = journal.resolve("brought");
        replaced = journal.resolve("replaced");
    }

    /** Whether a file becomes live configuration as soon as it exists. */
    static boolean isConfiguration(String name) {
        return name.endsWith(".cfg");
    }

    /** Installs the resources with some names. */
    void install(Predicate<String> names) throws IOException {
        try (JarFile archive = new JarFile(kar.toFile(), false)) {
            for (JarEntry entry : Collections.list(archive.entries())) {
                if (entry.getName().startsWith(PREFIX) && !entry.isDirectory() && names.test(entry.getName())) {
                    try (InputStream in = archive.getInputStream(entry)) {
                        install(relativePath(entry), in);
                    }
                }
            }
        }
    }

    private Path relativePath(JarEntry entry) throws IOException {
        Path target = base.resolve(entry.getName().substring(PREFIX.length())).normalize();
        if (!target.startsWith(base) || target.equals(base)) {
            throw new IOException("its entry " + entry.getName() + " leads out of " + base + ": build the KAR again");
        }
        return base.relativize(target);
    }

    private void install(Path name, InputStream content) throws IOException {
        Path target = base.resolve(name);
        if (Files.exists(target)) {
            copy(target, replaced.resolve(name));
        }
        write(brought.resolve(name), content::transferTo);
        copy(brought.resolve(name), target);
    }

    /** Removes the resources, and restores what they have replaced. A file that somebody has changed since stays. */
    void uninstall() throws IOException {
        for (Path name : installed()) {
            Path target = base.resolve(name);
            if (!Files.isRegularFile(target) || Files.mismatch(target, brought.resolve(name)) >= 0) {
                continue;
            }
            if (Files.exists(replaced.resolve(name))) {
                copy(replaced.resolve(name), target);
            } else {
                Files.delete(target);
                DurableFiles.syncParent(target);
            }
        }
        // First, because without the replaced files a second attempt would delete those that it has restored.
        KarArchive.delete(brought);
        KarArchive.delete(journal);
    }

    private List<Path> installed() throws IOException {
        if (Files.notExists(brought)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(brought)) {
            return files.filter(Files::isRegularFile).map(brought::relativize).toList();
        }
    }

    private void copy(Path from, Path to) throws IOException {
        write(to, out -> Files.copy(from, out));
    }

    /** The journal may hold the peer's own configuration, so only the owner can read the files in it. */
    private void write(Path file, DurableFiles.Content content) throws IOException {
        DurableFiles.createDirectories(Objects.requireNonNull(file.getParent()));
        if (file.startsWith(journal)) {
            DurableFiles.replacePrivately(file, content);
        } else {
            DurableFiles.replace(file, content);
        }
    }
}
