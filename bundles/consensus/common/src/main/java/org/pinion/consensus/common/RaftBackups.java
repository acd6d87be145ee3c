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
package org.pinion.consensus.common;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinCodec;

/**
 * Raft's data folder and the numbered folders beside it: {@code raft.old.N} holds an earlier pin set, and {@code raft.orphan.N}
 * a log that did not belong to the datastore. Number 0 is the newest. Used by the daemon and by the offline commands, by one
 * thread and while Raft is not running. Every change is durable when its method returns.
 */
public final class RaftBackups {

    /** The file that ties the log to a datastore and lists the first members. */
    public static final String FOUNDERS_FILE = "founders";

    private static final String PINS_FILE = "pins";
    private static final String REFERENCE_FILE = "raft.db";

    /** The names of what Pinion and Ratis create in the data folder; Ratis names a group's directory by its UUID. */
    private static final String OWN_FILES = "{founders,founders.part,removed,????????-????-????-????-????????????}";

    private final Path folder;
    private final int kept;

    /**
     * Touches no file.
     *
     * @param folder the data folder, which need not exist
     * @param kept how many numbered folders of each kind are kept; at least 1
     */
    public RaftBackups(Path folder, int kept) {
        this.folder = folder.toAbsolutePath();
        this.kept = kept;
    }

    /** Whether the data folder was written by the Go implementation. */
    public boolean isOfReference() {
        return Files.exists(folder.resolve(REFERENCE_FILE));
    }

    /** The {@link PinsetFile} in the data folder, which exists if a backup was moved there. */
    public Path restoredPins() {
        return folder.resolve(PINS_FILE);
    }

    /** Saves the pins and records of a datastore as {@code raft.old.0} and returns that folder; empty if there is only what a cleanup leaves. */
    public Optional<Path> savePins(Datastore store, PinCodec codec) throws IOException {
        try (Cursor<Row> pins = store.scan(Space.PINS, new byte[0], null)) {
            if (pins.next() == null && new RecordPolicies(store).isClean()) {
                return Optional.empty();
            }
        }
        // written first, so that a full disk costs none of the older backups
        Path draft = sibling(".old.part");
        delete(draft);
        try {
            DurableFiles.createDirectories(draft);
            DurableFiles.Content content = out -> PinsetFile.write(store, codec, out);
            if (RecordRows.isEmpty(store)) {
                DurableFiles.replace(draft.resolve(PINS_FILE), content);
            } else {
                DurableFiles.replacePrivately(draft.resolve(PINS_FILE), content);
            }
            return Optional.of(rotateIn(draft, ".old."));
        } finally {
            delete(draft);
        }
    }

    /** Renames the data folder to {@code raft.old.0} and returns that. */
    public Path saveFolder() throws IOException {
        return rotateIn(folder, ".old.");
    }

    /** Renames the data folder to {@code raft.orphan.0} and returns that. */
    public Path setAside() throws IOException {
        return rotateIn(folder, ".orphan.");
    }

    /** Deletes the log, and the data folder unless it holds other files or is a mount point or a link. */
    public void deleteLog() throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        try (DirectoryStream<Path> own = Files.newDirectoryStream(folder, OWN_FILES)) {
            for (Path path : own) {
                delete(path);
            }
        }
        boolean deleted = !Files.isSymbolicLink(folder) && folder.toFile().delete();
        if (deleted) {
            DurableFiles.syncParent(folder);
        } else {
            DurableFiles.sync(folder);
        }
    }

    /** Shifts only up to the first free number, so that no backup is deleted while fewer than {@link #kept} exist. */
    private Path rotateIn(Path newest, String kind) throws IOException {
        int free = 0;
        while (free < kept - 1 && Files.exists(sibling(kind + free))) {
            free++;
        }
        delete(sibling(kind + free));
        for (int i = free; i > 0; i--) {
            Files.move(sibling(kind + (i - 1)), sibling(kind + i), StandardCopyOption.ATOMIC_MOVE);
        }
        Path first = sibling(kind + 0);
        DurableFiles.rename(newest, first);
        return first;
    }

    private Path sibling(String suffix) {
        return folder.resolveSibling(folder.getFileName() + suffix);
    }

    private static void delete(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
