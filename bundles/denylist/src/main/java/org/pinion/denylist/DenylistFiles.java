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
package org.pinion.denylist;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.internal.GuardFiles;

/** Finds the denylist files in and below some folders, and reads those that have changed. Only {@link #hasChanged} is thread-safe. */
final class DenylistFiles {
    private static final String EXTENSION = ".deny";
    /** Requests list the folders several times a second. */
    private static final int MAX_FOLDERS = 1000;

    private final List<Path> folders;
    private final DenylistCopies copies;
    private final Set<Version> saved = new HashSet<>();
    private Map<Path, RuleList> lists = Map.of();
    private volatile List<Version> versions = List.of();

    /** A file as it is now; {@code failure} says why a file or a folder cannot be examined. */
    private record Version(Path file, long size, @Nullable FileTime modified, String inode, String failure) {}

    /** Of two files with the same name, the one in the later folder is applied later. */
    DenylistFiles(List<Path> folders, DenylistCopies copies) {
        this.copies = copies;
        this.folders = List.copyOf(folders);
    }

    /** The folders that the specification names, which Kubo reads too, and the peer's own. */
    static List<Path> usualFolders(Path peerFolder) {
        String configured = System.getenv("XDG_CONFIG_HOME");
        Path config = configured == null || configured.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".config")
                : Path.of(configured);
        return List.of(
                Path.of("/etc/ipfs/denylists"),
                config.resolve("ipfs/denylists"),
                peerFolder.resolve(GuardFiles.DENYLISTS));
    }

    /** Whether a file was added, changed or removed since the last {@link #read}. */
    boolean hasChanged() {
        return !list().equals(versions);
    }

    /** Returns the lists in the order in which they apply. */
    List<RuleList> read() {
        List<Version> now = list();
        Map<Path, RuleList> next = new LinkedHashMap<>();
        for (Version version : now) {
            RuleList earlier = lists.get(version.file());
            next.put(version.file(), earlier != null && versions.contains(version) ? earlier : read(version, earlier));
        }
        lists = next;
        versions = now;
        return List.copyOf(next.values());
    }

    private RuleList read(Version version, @Nullable RuleList earlier) {
        Path file = version.file();
        Supplier<RuleTable> kept =
                () -> earlier != null && earlier.rules().size() > 0 ? earlier.rules() : copies.rules(file);
        if (!version.failure().isEmpty()) {
            return RuleList.unreadable(file.toString(), kept.get(), file + " cannot be read: " + version.failure());
        }
        return file.toString().endsWith(EXTENSION)
                ? DenylistParser.read(file, kept)
                : RuleList.unreadable(file.toString(), new RuleTable(), file + " must have the extension " + EXTENSION);
    }

    /** Saves the usable files of the last {@link #read}, or fails with {@code STORAGE}. */
    void writeCopies() {
        saved.retainAll(new HashSet<>(versions));
        try {
            if (versions.stream().allMatch(version -> version.failure().isEmpty())) {
                copies.retain(lists.keySet());
            }
            for (Version version : versions) {
                RuleList list = lists.get(version.file());
                // A download truncates the file before it writes its error page.
                if (list != null && !list.isFallback() && version.size() > 0 && !saved.contains(version)) {
                    copies.save(version.file(), () -> examine(version.file()).equals(version));
                    saved.add(version);
                }
            }
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "cannot copy the denylists, so one that is broken at the next start would lose rules: " + e,
                    e);
        }
    }

    private List<Version> list() {
        Map<String, List<Version>> byPath = new TreeMap<>();
        for (Path folder : folders) {
            for (Version version : isFolder(folder) ? list(folder, new HashSet<>()) : List.<Version>of()) {
                // A subfolder's files take the place of its name.
                String order = folder.relativize(version.file()).toString().replace('/', '\0');
                byPath.computeIfAbsent(order, first -> new ArrayList<>()).add(version);
            }
        }
        return byPath.values().stream().flatMap(List::stream).toList();
    }

    private List<Version> list(Path folder, Set<Path> visited) {
        List<Version> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, entry -> !isHidden(entry))) {
            if (!visited.add(folder.toRealPath())) {
                return found;
            }
            if (visited.size() > MAX_FOLDERS) {
                return unlisted(folder, "there are more than " + MAX_FOLDERS + " folders; use fewer");
            }
            for (Path entry : entries) {
                List<Version> below = isFolder(entry) ? list(entry, visited) : List.of();
                found.addAll(below.isEmpty() && isMeant(entry) ? List.of(examine(entry)) : below);
            }
            return found;
        } catch (IOException | DirectoryIteratorException e) {
            return unlisted(folder, e.toString());
        }
    }

    /** A passing failure, such as too many open files, must not lift the rules. */
    private List<Version> unlisted(Path folder, String failure) {
        List<Version> found = new ArrayList<>(knownBelow(folder));
        found.add(new Version(folder, 0, null, "", failure));
        return found;
    }

    private List<Version> knownBelow(Path folder) {
        return versions.stream()
                .filter(version ->
                        version.file().startsWith(folder) && !version.file().equals(folder))
                .toList();
    }

    /** Includes a folder that had lists and can no longer be examined. */
    private boolean isFolder(Path path) {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).isDirectory();
        } catch (IOException e) {
            return !(e instanceof NoSuchFileException) && !knownBelow(path).isEmpty();
        }
    }

    /** Git and the volumes of Kubernetes keep their own data in such folders. */
    private static boolean isHidden(Path entry) {
        String name = String.valueOf(entry.getFileName());
        return name.startsWith(".") || name.equals("lost+found");
    }

    /** Includes the names that editors give a list by mistake, so that they are reported. */
    private static boolean isMeant(Path file) {
        String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
        return name.endsWith(EXTENSION) || name.endsWith(EXTENSION + ".txt");
    }

    private static Version examine(Path file) {
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
            String failure =
                    !found.isRegularFile() ? "it is not a file" : Files.isReadable(file) ? "" : "permission denied";
            return new Version(file, found.size(), found.lastModifiedTime(), String.valueOf(found.fileKey()), failure);
        } catch (IOException e) {
            return new Version(file, 0, null, "", e.toString());
        }
    }
}
