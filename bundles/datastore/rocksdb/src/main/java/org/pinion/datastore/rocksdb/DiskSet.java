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
package org.pinion.datastore.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.BlockDisk.Health;
import org.pinion.datastore.rocksdb.BlockDisk.Role;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.DiskSetting;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Matches the configured folders, the disks that the store knows and the identity files that it finds. Thread-safe; queries
 * never wait for a probe. A caller that needs the catalogue's lock takes it first.
 */
final class DiskSet {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.rocksdb");
    /** The system may serve the identity file of a dead disk from its cache, so failing reads count as well. */
    private static final int MAX_READ_ERRORS = 8;

    private final SegmentCatalog catalog;
    private final Path store;
    private final FreeSpace homeSpace;
    private final Object homeFileSystem;
    private final Object indexFileSystem;
    private final Map<Long, Path> known;
    private final Map<Long, BlockDisk> disks = new ConcurrentHashMap<>();
    private final Map<Long, Integer> readErrors = new ConcurrentHashMap<>();
    private final AtomicLong faults = new AtomicLong();
    private final AtomicLong changes = new AtomicLong();
    private volatile Map<Path, DiskSetting> settings = Map.of();
    private volatile Map<DiskSetting, String> rejected = Map.of();
    private volatile boolean usesDataDisks;
    private boolean closed;

    DiskSet(SegmentCatalog catalog, List<DiskSetting> configured) throws IOException {
        this.catalog = catalog;
        store = normalized(catalog.rows().folder());
        PackFiles files = new PackFiles(store);
        homeSpace = files.isApartFrom(store)
                ? new FreeSpace(files.folder())
                : catalog.rows().freeSpace();
        homeFileSystem = PackFiles.fileSystemOf(homeSpace.folder());
        indexFileSystem = PackFiles.fileSystemOf(store);
        known = SegmentRows.disks(catalog.rows());
        apply(configured);
        if (lacksSegments()) {
            faults.incrementAndGet();
        }
    }

    static Path normalized(Path folder) {
        return folder.toAbsolutePath().normalize();
    }

    /** Returns null for a disk that was forgotten. */
    @Nullable
    BlockDisk get(long id) {
        return disks.get(id);
    }

    BlockDisk home() {
        return Objects.requireNonNull(disks.get(BlockDisk.HOME));
    }

    Collection<BlockDisk> all() {
        return disks.values();
    }

    /** The configured folders that could not become disks, with the reasons. */
    Map<DiskSetting, String> rejected() {
        return rejected;
    }

    /** The folder of a disk as the settings spell it. */
    Path nameOf(BlockDisk disk) {
        DiskSetting setting = settings.get(disk.folder());
        return setting == null ? disk.folder() : setting.folder();
    }

    /** Whether no disk is configured, so that all new blocks go to the store's own folder. */
    boolean isDefault() {
        return settings.isEmpty();
    }

    /** Whether a data disk is configured to take blocks. */
    boolean usesDataDisks() {
        return usesDataDisks;
    }

    /** Whether a segment is on a disk that cannot be read or was forgotten. */
    boolean lacksSegments() {
        for (long id : catalog.disks()) {
            BlockDisk disk = disks.get(id);
            if ((disk == null || !disk.isReadable()) && catalog.totals(id).segments() > 0) {
                return true;
            }
        }
        return false;
    }

    boolean isBesideIndex(BlockDisk disk) {
        return disk.fileSystem().equals(indexFileSystem);
    }

    boolean needsProbes() {
        return disks.size() > 1 || !rejected.isEmpty();
    }

    /** Counts how often a disk has become unreadable or readable. */
    long faults() {
        return faults.get();
    }

    /** Counts the changes of the settings and of any disk's health. */
    long changes() {
        return changes.get();
    }

    /** Applies all settings, or none if a new folder cannot be used. Called under the catalogue's lock. */
    synchronized void configure(List<DiskSetting> configured) {
        for (DiskSetting setting : configured) {
            Path folder = folderOf(setting);
            if (folder.equals(store) || settings.containsKey(folder) || known.containsValue(folder)) {
                continue;
            }
            try {
                DiskIdentity identity = DiskIdentity.read(folder);
                BlockDisk same = identity == null ? null : disks.get(identity.id());
                if (identity == null || !isOurs(identity) || (same != null && isAt(same.id(), same.folder()))) {
                    requireUnused(folder);
                }
            } catch (IOException e) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST, folder + " cannot be used as a disk: " + e.getMessage(), e);
            }
        }
        apply(configured);
    }

    private Path folderOf(DiskSetting setting) {
        Path folder = normalized(setting.folder());
        return folder.equals(store.getParent()) ? store : folder;
    }

    private void apply(List<DiskSetting> configured) {
        Map<Path, DiskSetting> byFolder = new LinkedHashMap<>();
        boolean storing = false;
        for (DiskSetting setting : configured) {
            byFolder.put(folderOf(setting), setting);
            storing |= !setting.drain() && !folderOf(setting).equals(store);
        }
        settings = byFolder;
        usesDataDisks = storing;
        Role role = storing ? roleOf(store) : Role.STORING;
        disks.put(
                BlockDisk.HOME,
                new BlockDisk(
                        BlockDisk.HOME, store, role, capacityOf(store), homeSpace, homeFileSystem, Health.GOOD, ""));
        probe();
        changes.incrementAndGet();
    }

    private Role roleOf(Path folder) {
        DiskSetting setting = settings.get(folder);
        if (setting == null) {
            return Role.UNLISTED;
        }
        return setting.drain() ? Role.DRAINING : Role.STORING;
    }

    private long capacityOf(Path folder) {
        DiskSetting setting = settings.get(folder);
        return setting == null ? 0 : setting.capacityBytes();
    }

    /** Finds the disks that have vanished, returned or moved to another configured folder, and initializes new ones. */
    synchronized void probe() {
        if (closed) {
            return;
        }
        Map<DiskSetting, String> unusable = new LinkedHashMap<>();
        for (Map.Entry<Path, DiskSetting> setting : settings.entrySet()) {
            try {
                if (!setting.getKey().equals(store)) {
                    attach(setting.getKey());
                }
            } catch (IOException | ClusterException e) {
                if (!known.containsValue(setting.getKey())) {
                    unusable.put(setting.getValue(), String.valueOf(e.getMessage()));
                }
            }
        }
        rejected = unusable;
        for (long id : known.keySet()) {
            probe(id);
        }
    }

    /** Probes one data disk. */
    synchronized void probe(long id) {
        Path folder = known.get(id);
        if (folder != null && !closed) {
            publish(examine(id, folder));
        }
    }

    private void attach(Path folder) throws IOException {
        DiskIdentity identity = DiskIdentity.read(folder);
        if (identity != null && isOurs(identity)) {
            Path before = known.get(identity.id());
            if (before == null || (!before.equals(folder) && !isAt(identity.id(), before))) {
                register(identity.id(), folder);
            }
        }
        if (!known.containsValue(folder)) {
            requireUnused(folder);
            DiskIdentity created = DiskIdentity.create(store);
            created.write(folder);
            register(created.id(), folder);
        }
    }

    private boolean isOurs(DiskIdentity identity) {
        return known.containsKey(identity.id()) || catalog.totals(identity.id()).segments() > 0;
    }

    private static boolean isAt(long id, Path folder) {
        try {
            DiskIdentity identity = DiskIdentity.read(folder);
            return identity != null && identity.id() == id;
        } catch (IOException e) {
            return false;
        }
    }

    private void requireUnused(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            throw new IOException("the folder does not exist; mount the disk and create it");
        }
        DiskIdentity identity = DiskIdentity.read(folder);
        if (identity != null && isOurs(identity)) {
            throw new IOException(
                    "it is the same disk as " + known.get(identity.id()) + ", or a copy; use only one of them");
        }
        if (identity != null && !identity.names(store)) {
            throw new IOException("it belongs to the datastore in " + identity.store() + "; use an empty folder");
        }
        if (Files.exists(folder.resolve("CURRENT")) || !new PackFiles(folder).isEmpty()) {
            throw new IOException("it has files of another or an earlier datastore; use an empty folder");
        }
        if (!Files.isWritable(folder)) {
            throw new IOException("the folder is not writable; check its owner and how it is mounted");
        }
    }

    private void register(long id, Path folder) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        SegmentRows.putDisk(batch, id, folder);
        catalog.rows().write(batch, Durability.SYNC);
        known.put(id, folder);
    }

    private BlockDisk examine(long id, Path folder) {
        BlockDisk before = disks.get(id);
        boolean readsFail = readErrors.getOrDefault(id, 0) >= MAX_READ_ERRORS;
        Object fileSystem = folder;
        Health health = Health.UNREADABLE;
        String failure = "";
        try {
            DiskIdentity identity = requireIdentity(id, folder);
            fileSystem = PackFiles.fileSystemOf(folder);
            health = readsFail ? Health.UNREADABLE : Health.UNWRITABLE;
            if (readsFail || !identity.names(store) || (before != null && !before.isWritable())) {
                testWrite(id, folder);
            }
            health = Health.GOOD;
        } catch (IOException e) {
            if (before != null && RocksFailures.isOutOfFiles(e)) {
                fileSystem = before.fileSystem();
                health = before.health();
                failure = before.failure();
            } else {
                failure = health == Health.UNWRITABLE ? unwritable(e) : String.valueOf(e.getMessage());
            }
        }
        return new BlockDisk(
                id, folder, roleOf(folder), capacityOf(folder), new FreeSpace(folder), fileSystem, health, failure);
    }

    private DiskIdentity requireIdentity(long id, Path folder) throws IOException {
        DiskIdentity identity = DiskIdentity.read(folder);
        if (identity == null) {
            throw new IOException("the file " + DiskIdentity.FILE + " is missing"
                    + (new PackFiles(folder).isEmpty()
                            ? ", so the disk is not mounted or was emptied"
                            : "; if this is the right disk, create the file with the line " + id));
        }
        if (identity.id() != id) {
            throw new IOException("another disk is mounted there");
        }
        if (identity.isUsedByOtherThan(store)) {
            throw new IOException("it belongs to the datastore in " + identity.store()
                    + "; if that is an obsolete copy of this one, rename it");
        }
        return identity;
    }

    private void testWrite(long id, Path folder) throws IOException {
        try {
            new DiskIdentity(id, store.toString()).write(folder);
        } catch (IOException e) {
            // A full disk must stay in use, or nothing could be deleted from it.
            if (!RocksFailures.isDiskFull(e)) {
                throw e;
            }
        }
        readErrors.remove(id);
    }

    private static String unwritable(IOException failure) {
        return "it can be read but not written (" + failure.getMessage() + ")";
    }

    private void publish(BlockDisk disk) {
        BlockDisk before = disks.put(disk.id(), disk);
        boolean wasReadable = before == null || before.isReadable();
        // A forgotten disk that returns has no earlier state. The constructor's probe precedes the first change.
        boolean reappeared =
                before == null && changes.get() > 0 && catalog.totals(disk.id()).segments() > 0;
        if (wasReadable != disk.isReadable() || reappeared) {
            faults.incrementAndGet();
        }
        if (before == null ? changes.get() > 0 : before.health() != disk.health()) {
            changes.incrementAndGet();
        }
        if (disk.health() == (before == null ? Health.GOOD : before.health())) {
            return;
        }
        if (disk.isWritable()) {
            LOG.info("the disk {} has returned", disk.folder());
        } else {
            LOG.error("the disk {} has failed: {}", disk.folder(), disk.failure());
        }
    }

    /** Takes a data disk out of use until a probe can write to it. */
    synchronized void writeFailed(long id, IOException failure) {
        probe(id);
        BlockDisk disk = disks.get(id);
        if (disk != null && !disk.isHome() && disk.isWritable()) {
            publish(disk.with(Health.UNWRITABLE, unwritable(failure)));
        }
    }

    void readFailed(long id) {
        readErrors.merge(id, 1, Integer::sum);
    }

    void readSucceeded(long id) {
        readErrors.remove(id);
    }

    /** Gives up the failed disk in a folder. Its blocks stay unavailable. Called under the catalogue's lock. */
    synchronized void forget(Path folder) {
        probe();
        List<BlockDisk> lost = disks.values().stream()
                .filter(disk -> disk.folder().equals(normalized(folder)) && !disk.isReadable())
                .toList();
        if (lost.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    folder + " is not a failed disk with unavailable blocks; drain a disk that can still be read");
        }
        lost.forEach(this::unregister);
        probe();
    }

    /** Forgets the disks that have left the settings and have no segment. Called under the catalogue's lock. */
    synchronized void releaseEmptyDisks() throws IOException {
        for (BlockDisk disk : disks.values()) {
            if (!disk.isHome()
                    && disk.role() == Role.UNLISTED
                    && catalog.totals(disk.id()).segments() == 0) {
                unregister(disk);
                if (disk.isWritable()
                        && isAt(disk.id(), disk.folder())
                        && disk.files().isEmpty()) {
                    Files.delete(disk.folder().resolve(DiskIdentity.FILE));
                }
            }
        }
    }

    private void unregister(BlockDisk disk) {
        catalog.rows().write(new WriteBatch().delete(Space.META, SegmentRows.disk(disk.id())), Durability.SYNC);
        known.remove(disk.id());
        disks.remove(disk.id());
        readErrors.remove(disk.id());
        changes.incrementAndGet();
    }

    synchronized void close() {
        closed = true;
    }
}
