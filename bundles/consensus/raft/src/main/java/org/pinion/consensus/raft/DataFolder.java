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
package org.pinion.consensus.raft;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder with the log. It counts as long as a row of the datastore names it: log and pin set belong together. Old ones are
 * kept beside it, as {@code raft.old.0} and so on, with nothing but their pins: put back in its place, such a folder is the
 * beginning of a new cluster.
 */
final class DataFolder {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final String NAME_ROW = "folder";
    private static final String FOUNDERS_FILE = "founders";
    private static final String PINS_FILE = "pins";
    private static final String REFERENCE_FILE = "raft.db";

    private final Path folder;
    private final int backups;

    /**
     * What to start with.
     *
     * @param fresh whether there is no log
     * @param founders the first members; empty = this peer waits until it is added
     */
    record Start(boolean fresh, List<PeerId> founders) {}

    DataFolder(Path folder, int backups) {
        this.folder = folder.toAbsolutePath();
        this.backups = backups;
    }

    /** Where the log is. */
    Path path() {
        return folder;
    }

    /** Finds what was there, or begins anew with {@code founders}. */
    Start open(Storage storage, List<PeerId> founders, PinFile.Listener listener) throws IOException {
        Start known = known(storage);
        if (known != null) {
            return known;
        }
        if (Files.exists(folder.resolve(REFERENCE_FILE))) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    folder
                            + " is of the Go version and is left alone: take its pins along with its \"state export\""
                            + " and our \"state import\", after moving the folder away, or join others with"
                            + " --bootstrap");
        }
        Path restored = folder.resolve(PINS_FILE);
        if (Files.exists(restored)) {
            PinFile.apply(storage, restored, TermIndex.valueOf(0, 0), listener);
            LOG.info("{} pins of {} are the beginning", storage.pins().size(), restored);
            Files.delete(restored);
        } else {
            delete(folder);
        }
        return begin(storage, founders);
    }

    /** Null unless there is a log that belongs to these pins. */
    private @Nullable Start known(Storage storage) throws IOException {
        byte[] name = storage.row(NAME_ROW);
        Path file = folder.resolve(FOUNDERS_FILE);
        if (name == null || !Files.exists(file)) {
            return null;
        }
        List<String> lines = Files.readAllLines(file);
        return !lines.isEmpty() && lines.get(0).equals(new String(name, StandardCharsets.US_ASCII))
                ? new Start(false, lines.stream().skip(1).map(PeerId::parse).toList())
                : null;
    }

    /** The last members that were agreed on, while no engine runs; empty if there is no log, or none that can be read. */
    List<PeerId> members(Storage storage) {
        try {
            return known(storage) == null ? List.of() : Engine.membersIn(folder);
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("no members can be read in {}: {}", folder, e.toString());
            return List.of();
        }
    }

    /** Puts away all that was agreed, with the pins as they are, and waits to be added to a cluster. */
    Start join(Storage storage) throws IOException {
        clean(storage);
        return begin(storage, List.of());
    }

    private Start begin(Storage storage, List<PeerId> founders) throws IOException {
        String name = UUID.randomUUID().toString();
        Files.createDirectories(folder);
        Files.write(
                folder.resolve(FOUNDERS_FILE),
                Stream.concat(Stream.of(name), founders.stream().map(PeerId::toString))
                        .toList());
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        Storage.forget(batch);
        Storage.row(batch, NAME_ROW, name.getBytes(StandardCharsets.US_ASCII));
        storage.store().write(batch, Durability.SYNC);
        return new Start(true, founders);
    }

    /** Turns the folder into a numbered backup, if there are pins. The pins in the datastore stay. */
    void clean(Storage storage) throws IOException {
        boolean ofReference = Files.exists(folder.resolve(REFERENCE_FILE));
        if (storage.pins().size() > 0 || ofReference) {
            rotate();
            Path newest = old(0);
            if (ofReference) {
                Files.move(folder, newest);
            } else {
                PinFile.write(storage, newest.resolve(PINS_FILE));
            }
            LOG.info("the old pin set is kept in {}", newest);
        }
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        Storage.forget(batch);
        storage.store().write(batch, Durability.SYNC);
        delete(folder);
    }

    private void rotate() throws IOException {
        delete(old(backups - 1));
        for (int i = backups - 2; i >= 0; i--) {
            if (Files.exists(old(i))) {
                Files.move(old(i), old(i + 1));
            }
        }
    }

    private Path old(int number) {
        return folder.resolveSibling(folder.getFileName() + ".old." + number);
    }

    private static void delete(Path old) throws IOException {
        if (!Files.exists(old)) {
            return;
        }
        try (Stream<Path> files = Files.walk(old)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
