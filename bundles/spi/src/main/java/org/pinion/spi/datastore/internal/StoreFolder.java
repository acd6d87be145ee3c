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
package org.pinion.spi.datastore.internal;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Operations on the folder of a store that no other process uses meanwhile. All of them block on the disk. */
public final class StoreFolder {
    private static final String BUILDING = "salvage.building";
    private static final String BUILT = "salvage.built";
    private static final String INSTALLING = "salvage.installing";
    private static final String OLD = "salvage.old";

    private StoreFolder() {}

    /** Writes a new store. */
    @FunctionalInterface
    public interface Builder {
        /** Writes its files, durably, into {@code target}. */
        void build(Path target) throws IOException;
    }

    /** Creates a folder and its parents so that they survive a power loss. */
    public static void create(Path folder) throws IOException {
        Path parent = folder.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(folder)) {
            create(parent);
            Files.createDirectories(folder);
            sync(parent);
        }
    }

    /** Makes the list of a folder's files durable. */
    public static void sync(Path folder) throws IOException {
        // Other systems cannot open a folder, and need no such fsync.
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            // An interrupt does not close this kind of channel.
            try (AsynchronousFileChannel names = AsynchronousFileChannel.open(folder, StandardOpenOption.READ)) {
                names.force(true);
            }
        }
    }

    /** The entries of a folder whose names match a regular expression, sorted; empty if the folder does not exist. */
    public static List<Path> list(Path folder, String name) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        Pattern pattern = Pattern.compile(name);
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(entry ->
                            pattern.matcher(String.valueOf(entry.getFileName())).matches())
                    .sorted()
                    .toList();
        }
    }

    /** The first of {@code prefix1}, {@code prefix2} and so on that does not exist in a folder. */
    public static Path unusedName(Path folder, String prefix) {
        int number = 1;
        while (Files.exists(folder.resolve(prefix + number))) {
            number++;
        }
        return folder.resolve(prefix + number);
    }

    /**
     * The failure with which a damaged store is refused; its code is {@code STORAGE}.
     *
     * @param fault names the file and what is wrong with it
     */
    public static ClusterException refusal(Path folder, String fault) {
        return new ClusterException(
                ErrorCode.STORAGE,
                "the datastore in " + folder + " is damaged: " + fault + ". Nothing was changed. If the disk is not"
                        + " mounted or a copy is incomplete, correct that. Otherwise run \"" + Salvageable.COMMAND
                        + "\", which keeps what is readable and deletes nothing");
    }

    /** Whether {@link #replace} was interrupted while it exchanged the files; {@link #finishReplacing} completes it. */
    public static boolean isHalfReplaced(Path folder) {
        return Files.exists(folder.resolve(BUILT)) || Files.exists(folder.resolve(INSTALLING));
    }

    /**
     * Replaces the files of a store, but not its subfolders, by those of a new one. Everything happens inside the folder,
     * which may be a mount point.
     *
     * @return the new subfolder with the old files
     */
    public static Path replace(Path folder, Builder builder) throws IOException {
        Path building = folder.resolve(BUILDING);
        discard(building);
        try {
            builder.build(building);
            rename(building, folder.resolve(BUILT));
        } finally {
            discard(building);
        }
        return finishReplacing(folder);
    }

    /** The second half of {@link #replace}, which can be repeated after an interruption at any point. */
    public static Path finishReplacing(Path folder) throws IOException {
        Path old = folder.resolve(OLD);
        Path installing = folder.resolve(INSTALLING);
        create(old);
        if (Files.exists(folder.resolve(BUILT))) {
            moveFiles(folder, old);
            rename(folder.resolve(BUILT), installing);
        }
        moveFiles(installing, folder);
        Path kept = unusedName(folder, "damaged-");
        rename(old, kept);
        Files.delete(installing);
        sync(folder);
        return kept;
    }

    private static void moveFiles(Path from, Path to) throws IOException {
        for (Path file : list(from, ".*")) {
            if (Files.isRegularFile(file)) {
                Files.move(file, to.resolve(String.valueOf(file.getFileName())));
            }
        }
        sync(to);
        sync(from);
    }

    private static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        sync(to.resolve(".."));
    }

    private static void discard(Path building) throws IOException {
        for (Path file : list(building, ".*")) {
            Files.delete(file);
        }
        Files.deleteIfExists(building);
    }
}
