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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.BlockDisk.Health;
import org.pinion.datastore.rocksdb.BlockDisk.Role;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Matches the configured folders, the disks that the store knows and the identity files that it finds. Thread-safe; queries
 * never wait for a probe, and no disk is accessed under this object's monitor, which is taken after the catalogue's lock.
 */
final class DiskSet {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.rocksdb");

    private final SegmentCatalog catalog;
    private final Path store;
    private final Function<Path, FileLayer> layers;
    private final Object indexFileSystem;
    private final Map<Long, Path> known;
    private final Map<Long, BlockDisk> disks = new ConcurrentHashMap<>();
    private final Map<Path, DiskProbe> probes = new ConcurrentHashMap<>();
    private final Set<Long> beingWatched = ConcurrentHashMap.newKeySet();
    /** Held while disks are added or forgotten, which no reader or writer waits for. It is taken first. */
    private final Object membership = new Object();

    private final AtomicLong faults = new AtomicLong();
    private final AtomicLong changes = new AtomicLong();
    private volatile Map<Path, DiskSetting> settings = Map.of();
    private volatile Map<DiskSetting, String> rejected = Map.of();
    private volatile boolean usesDataDisks;
    private volatile boolean closed;

    DiskSet(SegmentCatalog catalog, List<DiskSetting> configured, Function<Path, FileLayer> layers) throws IOException {
        this.layers = layers;
        this.catalog = catalog;
        store = normalized(catalog.rows().folder());
        PackFiles files = new PackFiles(store);
        FreeSpace homeSpace = files.isApartFrom(store)
                ? new FreeSpace(files.folder())
                : catalog.rows().freeSpace();
        disks.put(
                BlockDisk.HOME,
                new BlockDisk(
                        BlockDisk.HOME,
                        store,
                        new DiskIo(store, FileLayer.DIRECT),
                        Role.STORING,
                        0,
                        homeSpace,
                        PackFiles.fileSystemOf(homeSpace.folder()),
                        Health.GOOD,
                        ""));
        indexFileSystem = PackFiles.fileSystemOf(store);
        known = new ConcurrentHashMap<>(SegmentRows.disks(catalog.rows()));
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

    /**
     * Whether a disk is the index disk, and has blocks only while no data disk has room for them. The first {@code disks add} lists the
     * store's folder without being asked to, so only a capacity or another spelling shows that the operator has chosen it for content.
     */
    boolean isOverflow(BlockDisk disk) {
        return disk.isHome()
                && usesDataDisks
                && isBesideIndex(disk)
                && new DiskSetting(store, 0, false).equals(settings.get(store));
    }

    Set<String> unadoptedMarks() {
        return probes.values().stream()
                .flatMap(probe -> probe.unadoptedMarks().stream())
                .collect(Collectors.toSet());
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

    /** Applies all settings, or none if a new folder cannot be used. */
    void configure(List<DiskSetting> configured) {
        synchronized (membership) {
            try {
                configured.forEach(setting -> requireUsable(folderOf(setting)));
                apply(configured);
            } finally {
                closeProbes(folder -> !settings.containsKey(folder) && !known.containsValue(folder));
            }
        }
    }

    private void requireUsable(Path folder) {
        if (folder.equals(store) || settings.containsKey(folder) || known.containsValue(folder)) {
            return;
        }

        try {
            DiskIdentity identity = probeOf(folder).io().identity();
            if (identity == null || !hasMovedTo(folder, identity)) {
                requireUnused(folder, identity);
            }
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, folder + " cannot be used as a disk: " + e.getMessage(), e);
        }
    }

    private DiskProbe probeOf(Path folder) {
        if (closed) {
            throw catalog.rows().gone();
        }
        return probes.computeIfAbsent(folder, key -> new DiskProbe(store, key, layers.apply(key)));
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

        // A new disk is ready before the old ones stop taking blocks.
        attach(byFolder, folder -> true);
        for (long id : known.keySet()) {
            probe(id);
        }
        catalog.lock();
        try {
            switchTo(byFolder, storing);
        } finally {
            catalog.unlock();
        }
        changes.incrementAndGet();
    }

    private synchronized void switchTo(Map<Path, DiskSetting> byFolder, boolean storing) {
        settings = byFolder;
        usesDataDisks = storing;
        // Writers look for room without a lock, and must find some in between.
        List<BlockDisk> changed = new ArrayList<>();
        for (BlockDisk disk : disks.values()) {
            BlockDisk next = withSettings(disk);
            changed.add(next.role() == Role.STORING ? 0 : changed.size(), next);
        }
        for (BlockDisk disk : changed) {
            disks.put(disk.id(), disk);
        }
    }

    private BlockDisk withSettings(BlockDisk disk) {
        DiskSetting setting = settings.get(disk.folder());
        boolean isLastResort = disk.isHome() && !usesDataDisks;
        if (setting == null) {
            return disk.with(isLastResort ? Role.STORING : Role.UNLISTED, 0);
        }
        return disk.with(setting.drain() && !isLastResort ? Role.DRAINING : Role.STORING, setting.capacityBytes());
    }

    /**
     * Finds the disks that have failed, returned or moved to another configured folder, and initializes new ones.
     *
     * @param prober runs the probes side by side, so that the timeouts of several disks do not add up
     * @param testsWrites whether healthy disks are written to as well, because the system answers the rest from its cache
     */
    void watch(Executor prober, boolean testsWrites) {
        for (long id : known.keySet()) {
            if (beingWatched.add(id)) {
                prober.execute(() -> {
                    try {
                        probe(id, testsWrites);
                    } finally {
                        beingWatched.remove(id);
                    }
                });
            }
        }

        synchronized (membership) {
            attach(
                    settings,
                    folder -> disks.values().stream()
                            .noneMatch(disk -> disk.folder().equals(folder) && disk.isReadable()));
        }
    }

    /** Probes one data disk. */
    void probe(long id) {
        probe(id, false);
    }

    private void probe(long id, boolean testsWrite) {
        Path folder = known.get(id);
        if (folder != null && !closed) {
            DiskProbe probe = probeOf(folder);
            synchronized (probe) {
                publish(probe.examine(id, disks.get(id), testsWrite));
            }
        }
    }

    /** Probes a disk before its files are changed, because the disk of another store may have been mounted in its place. */
    BlockDisk requireWritable(long id) throws IOException {
        probe(id);
        BlockDisk disk = disks.get(id);
        if (disk == null || !disk.isWritable()) {
            throw new IOException(disk == null ? "the disk was removed" : "the disk " + disk.folder() + " has failed");
        }
        return disk;
    }

    /** Updates the free space of a data disk between its probes. */
    void measure(long id) {
        BlockDisk disk = disks.get(id);
        try {
            if (disk != null && !disk.isHome() && disk.isWritable()) {
                disk.io().measure();
            }
        } catch (IOException e) {
            probe(id);
        }
    }

    private void attach(Map<Path, DiskSetting> configured, Predicate<Path> isInDoubt) {
        Map<DiskSetting, String> unusable = new LinkedHashMap<>();
        for (Map.Entry<Path, DiskSetting> setting : configured.entrySet()) {
            try {
                if (!setting.getKey().equals(store) && isInDoubt.test(setting.getKey())) {
                    attach(setting.getKey());
                }
            } catch (IOException | ClusterException e) {
                if (!known.containsValue(setting.getKey())) {
                    unusable.put(setting.getValue(), String.valueOf(e.getMessage()));
                }
            }
        }
        rejected = unusable;
    }

    private void attach(Path folder) throws IOException {
        DiskIdentity identity = probeOf(folder).io().identity();
        if (identity != null && hasMovedTo(folder, identity)) {
            register(identity.id(), folder);
        } else if (!known.containsValue(folder)) {
            requireUnused(folder, identity);
            // An empty disk keeps its ID, which a copy of the index or of the disk may have.
            DiskIdentity claimed = identity == null ? DiskIdentity.create(store) : identity;
            probeOf(folder).claim(claimed);
            register(claimed.id(), folder);
        }
    }

    private boolean isOurs(DiskIdentity identity) {
        return known.containsKey(identity.id()) || catalog.totals(identity.id()).segments() > 0;
    }

    private boolean hasMovedTo(Path folder, DiskIdentity identity) {
        Path before = known.get(identity.id());
        return isOurs(identity)
                && (before == null
                        || (!before.equals(folder) && !probeOf(before).has(identity.id())));
    }

    private void requireUnused(Path folder, @Nullable DiskIdentity identity) throws IOException {
        if (identity != null && isOurs(identity)) {
            throw new IOException(
                    "it is the same disk as " + known.get(identity.id()) + ", or a copy; use only one of them");
        }
        probeOf(folder).requireUnused();
    }

    /** Takes over disks whose rows were lost, by their IDs. */
    void adopt(Map<Long, Path> found) {
        synchronized (membership) {
            found.forEach((id, folder) -> {
                if (!known.containsKey(id)) {
                    register(id, folder);
                }
            });
            attach(settings, folder -> true);
        }
    }

    private void register(long id, Path folder) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        SegmentRows.putDisk(batch, id, folder);
        catalog.rows().write(batch, Durability.SYNC);
        known.put(id, folder);
        probe(id);
    }

    private synchronized void publish(BlockDisk disk) {
        if (closed || !disk.folder().equals(known.get(disk.id()))) {
            return;
        }

        BlockDisk before = disks.put(disk.id(), withSettings(disk));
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

    /** Takes a data disk out of use until a probe can write to it, unless it is only full or the fault is the process's. */
    void writeFailed(long id, IOException failure) {
        probe(id);
        BlockDisk disk = disks.get(id);
        if (disk != null
                && !disk.isHome()
                && disk.isWritable()
                && !(failure instanceof OverloadException)
                && !disk.io().ranOutOfSpace(failure)) {
            publish(disk.with(Health.UNWRITABLE, DiskProbe.unwritable(failure)));
        }
    }

    void readEnded(BlockDisk disk, boolean failed) {
        DiskProbe probe = probes.get(disk.folder());
        if (probe != null) {
            probe.readEnded(failed);
        }
    }

    /** Gives up the failed disk in a folder. Its blocks stay unavailable. */
    void forget(Path folder) {
        synchronized (membership) {
            watch(Runnable::run, false);
            if (unregister(disk -> disk.folder().equals(normalized(folder)) && !disk.isReadable())
                    .isEmpty()) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        folder + " is not a failed disk with unavailable blocks; drain a disk that can still be read");
            }
            // Calls to a dead disk may never return, and must not count against its successor.
            closeProbes(other -> other.equals(normalized(folder)) && !known.containsValue(other));
            watch(Runnable::run, false);
        }
    }

    /** Forgets the disks that have left the settings and have no segment. */
    void releaseEmptyDisks() throws IOException {
        synchronized (membership) {
            for (BlockDisk disk : unregister(one ->
                    one.role() == Role.UNLISTED && catalog.totals(one.id()).segments() == 0)) {
                if (disk.isWritable()) {
                    probeOf(disk.folder()).disclaim(disk.id());
                }
            }
            closeProbes(folder -> !settings.containsKey(folder) && !known.containsValue(folder));
        }
    }

    private List<BlockDisk> unregister(Predicate<BlockDisk> condition) {
        catalog.lock();
        try {
            List<BlockDisk> chosen = disks.values().stream()
                    .filter(disk -> !disk.isHome() && condition.test(disk))
                    .toList();
            for (BlockDisk disk : chosen) {
                catalog.rows().write(new WriteBatch().delete(SegmentRows.DISKS, disk.id()), Durability.SYNC);
                synchronized (this) {
                    known.remove(disk.id());
                    disks.remove(disk.id());
                }
                changes.incrementAndGet();
            }
            return chosen;
        } finally {
            catalog.unlock();
        }
    }

    private void closeProbes(Predicate<Path> condition) {
        probes.forEach((folder, probe) -> {
            if (condition.test(folder) && probes.remove(folder, probe)) {
                probe.io().close();
            }
        });
    }

    void close() {
        closed = true;
        closeProbes(folder -> true);
    }
}
