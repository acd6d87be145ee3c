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
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Space;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store's background work, in short steps: checking files, moving rows, draining and compacting.
 * {@link MaintenanceScheduler} schedules it. Thread-safe.
 */
final class StoreMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.rocksdb");

    private static final int TICKS_PER_TEST_WRITE = 3;
    /** Every file is looked at within four minutes. A check that has failed is repeated as often. */
    private static final int TICKS_PER_PATROL = 48;

    private final BlockFiles files;
    private final StampedLock leavingRows;
    private final SegmentCatalog catalog;
    private final DiskSet disks;
    private final SegmentWriter writer;
    private final BlockMover mover;
    private final RowMigration migration;
    /** The mover's lock, taken before the catalogue's. It is fair, so that a requested compaction takes turns with the rest. */
    private final Lock moving = new ReentrantLock(true);

    private final AtomicBoolean garbageGrew = new AtomicBoolean();
    private final AtomicBoolean garbageWaits = new AtomicBoolean();
    private final AtomicBoolean roundIsDue = new AtomicBoolean();
    private final AtomicBoolean checkIsDue = new AtomicBoolean();
    private final AtomicBoolean checkIsIncomplete = new AtomicBoolean();
    private final AtomicLong ticks = new AtomicLong();
    private final Map<Task, String> failures = new ConcurrentHashMap<>();
    /** The tasks that have failed since the last tick. */
    private final Set<Task> paused = ConcurrentHashMap.newKeySet();

    private volatile @Nullable SegmentCheck check;
    private volatile @Nullable CompactionRound round;
    private volatile long diskChanges = -1;
    private volatile long lastExamined;
    private volatile boolean closed;

    private enum Task {
        CHECK,
        ROWS,
        SEGMENTS
    }

    /** {@code writer} is the one for new blocks. */
    StoreMaintenance(BlockFiles files, SegmentWriter writer, StampedLock leavingRows) {
        this.files = files;
        this.writer = writer;
        this.leavingRows = leavingRows;
        catalog = files.catalog();
        disks = files.diskSet();
        mover = new BlockMover(files, leavingRows);
        migration = new RowMigration(files, mover);
    }

    void garbageGrew() {
        garbageGrew.set(true);
    }

    /** A file that is found missing is seldom the only one. */
    void checkAgain() {
        checkIsDue.set(true);
    }

    /** Whether anything can become due without a call of the store. */
    boolean needsTicks() {
        return disks.needsProbes()
                || diskChanges != disks.changes()
                || garbageGrew.get()
                || garbageWaits.get()
                || roundIsDue.get()
                || checkIsDue.get()
                || check != null
                || round != null
                || !paused.isEmpty()
                || migration.isRunning()
                || checkIsIncomplete.get()
                || !catalog.all().isEmpty();
    }

    /** Whether writers are ahead of the mover, so that it should not pause between steps. */
    boolean isBehind() {
        return disks.usesDataDisks() && files.usage().backlog() >= RowMigration.URGENT_BYTES;
    }

    /** Why blocks cannot be moved; null if nothing has failed. */
    @Nullable
    String failure() {
        return failures.values().stream()
                .sorted()
                .findFirst()
                .orElse(files.usage().describeOverflow());
    }

    /** Probes the disks and some files, and lets waiting work go on. Called every few seconds; waits for no step. */
    void tick(Executor prober) {
        files.readAhead().clear();
        long tick = ticks.incrementAndGet();
        disks.watch(prober, tick % TICKS_PER_TEST_WRITE == 0);

        long before = files.faultRevision();
        patrol();
        if (files.faultRevision() != before || (tick % TICKS_PER_PATROL == 0 && checkIsIncomplete.getAndSet(false))) {
            checkAgain();
        }

        // A compaction during a garbage collection would copy blocks that are about to be removed.
        if (garbageGrew.getAndSet(false)) {
            garbageWaits.set(true);
        } else if (garbageWaits.getAndSet(false)) {
            roundIsDue.set(true);
        }
        if (!files.usage().crowded().isEmpty()) {
            roundIsDue.set(true);
        }
        migration.tick();
        paused.clear();
    }

    /** Finds the files that vanish or return while nobody reads them. */
    private void patrol() {
        long count = Math.max(
                SegmentCheck.SEGMENTS_PER_STEP, catalog.sum(SegmentCatalog.Totals::segments) / TICKS_PER_PATROL + 1);
        Segment next = catalog.after(lastExamined);
        for (; next != null && count > 0; count--) {
            files.examine(next.number());
            next = catalog.after(next.number());
        }
        lastExamined = next == null ? 0 : next.number() - 1;
        files.damagedSegments().removeIf(number -> catalog.get(number) == null);
    }

    /** Does one step of each task, and returns whether more can be done at once. */
    boolean step() {
        boolean more = false;
        moving.lock();
        try {
            for (Task task : Task.values()) {
                more |= !closed && !paused.contains(task) && attempt(task);
            }
        } finally {
            moving.unlock();
        }
        if (migration.takeCompaction()) {
            catalog.rows().compact(Space.BLOCKS);
        }
        return more;
    }

    private boolean attempt(Task task) {
        try {
            boolean more = switch (task) {
                case CHECK -> checkFiles();
                case ROWS -> migration.step();
                case SEGMENTS -> compactSegments();
            };
            if (task != Task.SEGMENTS) {
                report(task, null);
            }
            return more;
        } catch (IOException | ClusterException e) {
            paused.add(task);
            report(task, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void report(Task task, @Nullable String failure) {
        if (failure == null) {
            failures.remove(task);
        } else if (failures.put(task, failure) == null) {
            LOG.warn("moving or checking blocks failed and will be retried: {}", failure);
        }
    }

    private boolean checkFiles() {
        SegmentCheck running = check;
        if (running == null) {
            long changes = disks.changes();
            if (!checkIsDue.getAndSet(false) && changes == diskChanges) {
                return false;
            }
            running = new SegmentCheck(files, leavingRows);
            check = running;
            diskChanges = changes;
        }
        if (!advance(running)) {
            roundIsDue.set(true);
            check = null;
        }
        return true;
    }

    private boolean advance(SegmentCheck running) {
        try {
            return running.step();
        } catch (IOException | ClusterException e) {
            if (!checkIsIncomplete.getAndSet(true)) {
                LOG.warn("checking the segments failed and will be retried: {}", e.getMessage());
            }
            return true;
        }
    }

    private boolean compactSegments() throws IOException {
        // A disk does not count as drained before its unknown files are found.
        if (check != null || diskChanges != disks.changes()) {
            round = null;
            return false;
        }
        CompactionRound running = round;
        if (running == null) {
            if (!roundIsDue.get()) {
                return false;
            }
            seal(segment -> {
                BlockDisk disk = disks.get(segment.disk());
                return disk == null
                        || !disk.isActive()
                        || segment.live() == 0
                        || files.usage().overflowCanMove(disk, 0);
            });
            running = new CompactionRound(files, mover, false);
            round = running;
            roundIsDue.set(false);
        }
        boolean more = running.step();
        report(Task.SEGMENTS, running.failure());
        if (more) {
            return true;
        }
        if (running.needsRetry()) {
            paused.add(Task.SEGMENTS);
            roundIsDue.set(true);
        }
        round = null;
        checkIsIncomplete.compareAndSet(false, running.metUnindexed());
        disks.releaseEmptyDisks();
        return false;
    }

    private void seal(Predicate<Segment> condition) throws IOException {
        mover.writer().sealIf(condition);
        writer.sealIf(condition);
    }

    /** Frees the space of removed blocks before it returns, as far as the disks allow. */
    void compact() throws IOException {
        compact(new CompactionRound(files, mover, true));
    }

    /** Empties every segment that has any garbage now. Returns why removed blocks are still in a file; null if they are in none. */
    @Nullable
    String purge() throws IOException {
        Set<Long> dirty = catalog.all().stream()
                .filter(segment -> segment.garbage() > 0)
                .map(Segment::number)
                .collect(Collectors.toSet());
        CompactionRound requested = new CompactionRound(files, mover, true).alsoEmptying(dirty);
        compact(requested);
        return dirty.stream()
                .map(catalog::get)
                .filter(Objects::nonNull)
                .filter(segment -> segment.garbage() > 0)
                .findFirst()
                .map(segment -> "the segment " + segment.number() + " could not be rewritten: "
                        + Objects.requireNonNullElse(
                                requested.failure(), "it is being read, or \"disks ls\" shows a problem of its disk"))
                .orElse(null);
    }

    private void compact(CompactionRound requested) throws IOException {
        boolean more = true;
        for (boolean first = true; more; first = false) {
            moving.lock();
            try {
                if (closed) {
                    return;
                }
                if (first) {
                    seal(requested.selection());
                }
                more = requested.step();
            } finally {
                moving.unlock();
            }
        }
        checkIsDue.compareAndSet(false, requested.metUnindexed());
        if (requested.failure() != null) {
            LOG.warn("some segments were not compacted: {}", requested.failure());
        }
    }

    /** Turns the bytes that are set aside into garbage, and returns their number. */
    long discardSetAside() {
        moving.lock();
        try {
            long bytes = files.usage().setAsideBytes();
            for (Segment segment : catalog.all()) {
                if (segment.setAside() > 0) {
                    catalog.update(segment.number(), entry -> entry.withSetAside(0));
                }
            }

            roundIsDue.set(true);
            return bytes;
        } finally {
            moving.unlock();
        }
    }

    /** Waits for the running step, and brings the newest blocks to the data disks. No step follows. */
    void close() {
        closed = true;
        moving.lock();
        try {
            migration.moveBacklog();
            mover.writer().seal();
        } catch (IOException | ClusterException e) {
            LOG.debug("the next start seals the mover's segment: {}", e.toString());
        } finally {
            moving.unlock();
        }
    }
}
