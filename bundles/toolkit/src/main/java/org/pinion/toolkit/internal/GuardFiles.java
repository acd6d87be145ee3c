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
package org.pinion.toolkit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.toolkit.guard.Guard;

/**
 * Stores {@link GuardMemory#remembered} as the files {@code guard.ASPECT.NAME} and {@code guard.off.NAME}. They are empty, so they need
 * no free block on a full disk. Blocks on the disk; one writer at a time.
 */
public final class GuardFiles {
    /** The peer's copy of the cluster's rules, in {@link PeerFolder#own}. */
    public static final String CLUSTER_RULES = "cluster.deny";

    /** The folder of the peer's denylists, in {@link PeerFolder#root}. */
    public static final String DENYLISTS = "denylists";

    private static final String PREFIX = "guard.";
    private static final String OFF = "off";

    private final PeerFolder folder;

    /** Reads nothing yet. */
    public GuardFiles(PeerFolder folder) {
        this.folder = folder;
    }

    /**
     * What is stored.
     *
     * @throws ClusterException {@code UNAVAILABLE} if the folder cannot be listed
     */
    public Map<String, Set<Guard.Aspect>> read() {
        Map<String, Set<Guard.Aspect>> guards = new TreeMap<>();
        try {
            for (String marker : markers()) {
                String[] words = marker.split("\\.", 3);
                Set<Guard.Aspect> aspects = guards.computeIfAbsent(
                        URLDecoder.decode(words[2], StandardCharsets.UTF_8),
                        name -> EnumSet.noneOf(Guard.Aspect.class));
                Stream.of(Guard.Aspect.values())
                        .filter(aspect -> aspect.text().equals(words[1]))
                        .forEach(aspects::add);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the guards in use are unknown, because " + folder.own() + " cannot be listed: " + e,
                    e);
        }
        if (!guards.containsKey(GuardMemory.DENYLIST) && hasDenylist()) {
            guards.put(GuardMemory.DENYLIST, Set.of(Guard.Aspect.CONTENT));
        }
        return guards;
    }

    /** Rules count even before their bundle has stored a marker. */
    private boolean hasDenylist() {
        try {
            return Files.exists(folder.own().resolve(CLUSTER_RULES))
                    || names(folder.root().resolve(DENYLISTS)).stream()
                            .anyMatch(name -> name.endsWith(".deny") && !name.startsWith("."));
        } catch (IOException | UncheckedIOException unreadable) {
            return true;
        }
    }

    /** Replaces what is stored. New markers come first, so a crash in between leaves a guard in use. */
    public void write(Map<String, Set<Guard.Aspect>> guards) throws IOException {
        Set<String> wanted = new TreeSet<>();
        guards.forEach((name, aspects) -> {
            Stream<String> kinds =
                    aspects.isEmpty() ? Stream.of(OFF) : aspects.stream().map(Guard.Aspect::text);
            kinds.forEach(kind -> wanted.add(PREFIX + kind + "." + URLEncoder.encode(name, StandardCharsets.UTF_8)));
        });
        DurableFiles.createDirectories(folder.own());
        for (String marker : wanted) {
            Files.write(folder.own().resolve(marker), new byte[0]);
        }
        for (String marker : markers()) {
            if (!wanted.contains(marker)) {
                Files.deleteIfExists(folder.own().resolve(marker));
            }
        }
        DurableFiles.sync(folder.own());
    }

    private List<String> markers() throws IOException {
        return names(folder.own()).stream()
                .filter(name -> name.startsWith(PREFIX) && name.indexOf('.', PREFIX.length()) > 0)
                .toList();
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        } catch (NoSuchFileException | NotDirectoryException none) {
            return List.of();
        }
    }
}
