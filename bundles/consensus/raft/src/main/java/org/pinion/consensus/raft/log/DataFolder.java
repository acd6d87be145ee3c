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
package org.pinion.consensus.raft.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RaftBackups;
import org.pinion.consensus.common.RaftMemberMark;
import org.pinion.consensus.common.RecordFeed;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.raft.snapshot.SnapshotFile;
import org.pinion.consensus.raft.storage.PinRemovals;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder that holds the log. A log is valid only together with its pin set, so a row in the datastore names the
 * folder that it belongs to. Backups are kept beside it as {@code raft.old.0} and so on and hold only pins and records. If a backup
 * is moved into the folder's place, its pins become the initial state of a new cluster.
 */
public final class DataFolder {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final SingleRow<byte[]> NAME_ROW = SingleRow.source(
            Space.META,
            "consensus/raft/folder",
            ColumnCodec.BYTES.describedAs("text"),
            "the random name of the log that belongs to this pin set");
    private static final SingleRow<byte[]> TAKEN_OVER_ROW = SingleRow.source(
            Space.META, "consensus/raft/taken-over", ColumnCodec.EMPTY, "the log began with a swap of the consensus");
    private static final Pattern NAME = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final Path folder;
    private final RaftBackups backups;

    /**
     * How to start the engine.
     *
     * @param fresh whether there is no log
     * @param founders the initial members; empty if this peer waits to be added
     */
    public record Start(boolean fresh, List<PeerId> founders) {}

    public DataFolder(Path folder, int backups) {
        this.folder = folder.toAbsolutePath();
        this.backups = new RaftBackups(folder, backups);
    }

    /** Returns the folder's path. */
    public Path path() {
        return folder;
    }

    /** Throws if the datastore remembers a log of which the folder has no trace. */
    public void requirePresent(PinStorage storage) throws IOException {
        if (NAME_ROW.get(storage.store()) != null
                && Files.notExists(folder.resolve(RaftBackups.FOUNDERS_FILE))
                && Files.notExists(backups.restoredPins())
                && !LogRecovery.hasLog(folder)) {
            throw new IOException("this peer had a raft log, but there is none in " + folder
                    + ". If its disk is not mounted, mount it. If the log is lost for good, start the peer once"
                    + " with --new-store or PINION_NEW_STORE=true");
        }
    }

    /**
     * Whether a former member has lost its log, and has to be added again by the others. One that {@code init_peerset} lists among three or more
     * takes its place again from there, unless it still has its old pin set.
     */
    public boolean needsRejoin(PinStorage storage, int founders) throws IOException {
        return known(storage) == null
                && !backups.isOfReference()
                && Files.notExists(backups.restoredPins())
                && (founders <= 2 || NAME_ROW.get(storage.store()) != null);
    }

    /**
     * Recovers the existing log, or starts a new cluster with {@code founders} as its members.
     *
     * @throws IOException if a former member would begin a cluster alone, other than from a restored backup
     */
    public Start open(
            PinStorage storage,
            List<PeerId> founders,
            RaftMemberMark member,
            SnapshotFile.Listener listener,
            RecordFeed feed)
            throws IOException {
        Start known = known(storage);
        if (known != null) {
            LogRecovery.run(folder, storage);
            return known;
        }
        if (backups.isOfReference()) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    folder
                            + " was written by the Go version and is left untouched: migrate its pins with its \"state export\""
                            + " and our \"state import\", after moving the folder away, or join others with"
                            + " --bootstrap");
        }
        Path restored = backups.restoredPins();
        if (Files.exists(restored)) {
            RecordPolicies policies = new RecordPolicies(storage.store());
            SnapshotFile.check(restored, storage.codec(), policies::learn);
            savePins(storage);
            SnapshotFile.apply(
                    new RecordStorage(storage, feed, policies::restored),
                    restored,
                    TermIndex.valueOf(0, 0),
                    PinRemovals.keepingContent(storage),
                    listener);
            LOG.info("restored {} pins from {}", storage.pins().size(), restored);
            member.delete();
            Files.delete(restored);
        } else if (storage.pins().size() == 0 && RecordRows.isEmpty(storage.store()) && LogRecovery.hasLog(folder)) {
            throw new IOException(
                    "there is a log, but the datastore is empty; if its disk is not mounted, mount it and restart;"
                            + " to start with an empty pin set, run \"state cleanup\"");
        } else if (founders.size() > 1 && NAME_ROW.get(storage.store()) != null) {
            // Its pins would pass for the initial state of a new cluster, to which no leader could append.
            throw new IOException("this peer has lost its log in " + folder
                    + ", and cannot start again from init_peerset with its old"
                    + " pin set; add --bootstrap with the address of a member, or run \"state cleanup\" first");
        } else if (founders.size() == 1 && member.exists()) {
            throw new IOException(
                    "this peer was a member of a cluster and has no log any more, so it would found a second one."
                            + " Start it with --bootstrap and the address of a member. If no member has the pins, found a new cluster with"
                            + " \"state import\" of an export, or of /dev/null for an empty one");
        }
        if (LogRecovery.hasLog(folder)) {
            LOG.warn("the log in {} does not belong to this datastore and was moved to {}", folder, backups.setAside());
        } else {
            backups.deleteLog();
        }
        return begin(storage, founders);
    }

    /**
     * Returns null unless there is a log that belongs to this datastore.
     *
     * @throws IOException if the log was started with another datastore
     */
    private @Nullable Start known(PinStorage storage) throws IOException {
        byte[] name = NAME_ROW.get(storage.store());
        if (name == null) {
            return null;
        }
        Path file = folder.resolve(RaftBackups.FOUNDERS_FILE);
        List<String> lines = Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
        String first = lines.isEmpty() ? "" : lines.get(0);
        boolean hasLog = LogRecovery.hasLog(folder);
        if (first.equals(new String(name, StandardCharsets.US_ASCII))) {
            List<PeerId> founders = parse(lines.subList(1, lines.size()));
            if (founders != null) {
                return new Start(false, founders);
            }
        } else if (hasLog && NAME.matcher(first).matches()) {
            throw new IOException(file + " names another datastore than this peer's; put the matching folder back");
        }
        if (!hasLog) {
            return null;
        }
        // The founders matter only until the log has its first entry, which lists the members.
        LOG.warn("{} is missing or damaged; the members are taken from the log", file);
        return new Start(false, List.of());
    }

    private static @Nullable List<PeerId> parse(List<String> ids) {
        try {
            return ids.stream().map(PeerId::parse).toList();
        } catch (IllegalArgumentException damaged) {
            return null;
        }
    }

    /** Reads the last recorded members while the engine is stopped; empty if there is no readable log. */
    public List<PeerId> members(PinStorage storage) {
        try {
            return known(storage) == null ? List.of() : RatisFiles.membersIn(folder);
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("cannot read the members in {}: {}", folder, e.toString());
            return List.of();
        }
    }

    /** Moves the Raft state to a backup, leaves the pins in place, and prepares to be added to a cluster. */
    public Start join(PinStorage storage) throws IOException {
        clean(storage);
        return begin(storage, List.of());
    }

    /** Stops waiting to be added, unless a leader has sent something already. */
    public void abandonJoin(PinStorage storage) throws IOException {
        Start known = known(storage);
        if (known != null && known.founders().isEmpty() && storage.applied() == null) {
            clean(storage);
        }
    }

    private Start begin(PinStorage storage, List<PeerId> founders) throws IOException {
        WriteBatch batch = create(founders);
        PinStorage.installed(batch, 0);
        PinStorage.abstaining(batch, founders.size() > 1);
        storage.store().write(batch, Durability.SYNC);
        return new Start(true, founders);
    }

    /**
     * Prepares an empty log that follows the pins and records of the datastore, which all founders have. They vote at once, because the swap
     * of the consensus has shown that none of them has acknowledged an entry.
     */
    public void takeOver(Datastore store, List<PeerId> founders, TermIndex origin) throws IOException {
        if (backups.isOfReference() || Files.exists(backups.restoredPins()) || LogRecovery.hasLog(folder)) {
            LOG.warn("the old data in {} was moved to {}", folder, backups.setAside());
        }
        backups.deleteLog();
        WriteBatch batch = create(founders);
        PinStorage.applied(batch, origin);
        PinStorage.installed(batch, origin.getIndex());
        batch.mark(TAKEN_OVER_ROW);
        store.write(batch, Durability.SYNC);
    }

    /** Whether this peer has become a founder by {@link #takeOver}, and has not applied an entry since. */
    public boolean awaitsFirstEntry(PinStorage storage) {
        TermIndex applied = storage.applied();
        return TAKEN_OVER_ROW.get(storage.store()) != null
                && applied != null
                && applied.getIndex() == storage.installed();
    }

    /** Deletes the log without a backup, if the datastore knows it. */
    public void deleteOwnLog(Datastore store) throws IOException {
        if (NAME_ROW.get(store) != null) {
            backups.deleteLog();
        }
    }

    /** Writes the file of the founders, and returns the batch that ties the datastore to it. */
    private WriteBatch create(List<PeerId> founders) throws IOException {
        String name = UUID.randomUUID().toString();
        DurableFiles.createDirectories(folder);
        String lines =
                founders.stream().map(founder -> founder + "\n").collect(Collectors.joining("", name + "\n", ""));
        DurableFiles.replace(
                folder.resolve(RaftBackups.FOUNDERS_FILE), out -> out.write(lines.getBytes(StandardCharsets.US_ASCII)));
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        PinStorage.forget(batch);
        batch.put(NAME_ROW, name.getBytes(StandardCharsets.US_ASCII));
        return batch;
    }

    /** Turns the folder into a numbered backup, if there are pins. The pins in the datastore stay. */
    public void clean(PinStorage storage) throws IOException {
        if (backups.isOfReference() || Files.exists(backups.restoredPins())) {
            LOG.info("the old data folder is kept in {}", backups.saveFolder());
        }
        savePins(storage);
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        PinStorage.forget(batch);
        storage.store().write(batch, Durability.SYNC);
        backups.deleteLog();
    }

    private void savePins(PinStorage storage) throws IOException {
        backups.savePins(storage.store(), storage.codec())
                .ifPresent(saved -> LOG.info("the old pin set is kept in {}", saved));
    }
}
