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

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.internal.RecoveredBlocks;
import org.pinion.spi.datastore.internal.StoreDisks.Disk;
import org.pinion.spi.datastore.internal.StoreDisks.State;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.observations.Figure;

/** The problems and metrics of the disks. Thread-safe. */
final class DiskReport {
    /** A move that failed once is retried, and garbage collection may free the space for it. */
    private static final Duration STALL_GRACE = Duration.ofMinutes(1);

    private static final int MAX_NAMED = 3;

    private final PackingStore store;
    private final LastingProblem failed;
    private final LastingProblem missing;
    private final LastingProblem stalled;
    private final LastingProblem recovered;
    private final LastingProblem unlisted;

    DiskReport(PackingStore store, Executors executors) {
        this.store = store;
        failed = new LastingProblem("disk-failed", Duration.ZERO, executors);
        missing = new LastingProblem("disk-files-missing", Duration.ZERO, executors);
        recovered = new LastingProblem(RecoveredBlocks.PROBLEM, Duration.ZERO, executors);
        unlisted = new LastingProblem("disk-unlisted", Duration.ZERO, executors);
        stalled = new LastingProblem("disk-move-stalled", STALL_GRACE, executors);
    }

    List<Problem> problems() {
        List<String> named = new ArrayList<>();
        for (Disk disk : store.disks().disks()) {
            if (disk.state() == State.FAILED && named.size() < MAX_NAMED) {
                named.add("the disk " + disk.folder() + " has failed: " + disk.failure());
            }
        }
        String failures = String.join("; ", named);
        String files = store.disks().describeDamage();
        String move = store.moveFailure();
        List<Problem> all = new ArrayList<>(
                failed.look(
                        failures.isEmpty()
                                ? null
                                : failures
                                        + "; lost blocks are fetched from other holders. Mount the disk again, or run \"ipfs-cluster-ctl disks rm\""));
        all.addAll(
                missing.look(
                        files == null
                                ? null
                                : files
                                        + "; put the files back, or wait until their blocks are fetched from other holders and run \"ipfs gc\""));
        all.addAll(stalled.look(
                move == null ? null : "blocks cannot be moved: " + move + "; see \"ipfs-cluster-ctl disks ls\""));
        all.addAll(unlisted.look(describeUnlisted()));
        all.addAll(recovered.look(describeRecovered()));
        return all;
    }

    private @Nullable String describeUnlisted() {
        for (BlockDisk disk : store.disks().diskSet().all()) {
            if (disk.isUnlistedDataDisk()
                    && disk.isWritable()
                    && store.disks().catalog().totals(disk.id()).segments() > 0) {
                return "the disk " + disk.folder()
                        + " has blocks, but is missing from the setting disks, so it gets no new ones; run \"ipfs-cluster-ctl disks add\" to use it, or \"disks drain\" to empty it";
            }
        }
        return null;
    }

    private @Nullable String describeRecovered() {
        long blocks = store.recovered().count();
        long setAside = store.disks().usage().setAsideBytes();
        if (blocks == 0 && setAside == 0) {
            return null;
        }

        return "data was salvaged, or found on the disks: " + blocks + " blocks are kept without a pin"
                + (setAside == 0 ? "" : ", and " + setAside + " unidentified bytes are set aside")
                + ". Restore the missing pins, then give up the rest with \"ipfs-cluster-ctl disks release\"";
    }

    List<Figure> figures() {
        List<Figure> all = new ArrayList<>();
        for (Disk disk : store.disks().disks()) {
            List.of(
                            Figure.gauge(
                                    "pinion_disk_capacity_bytes",
                                    "Bytes that blocks may take on a disk, by folder",
                                    disk.capacityBytes()),
                            Figure.gauge(
                                    "pinion_disk_used_bytes",
                                    "Bytes that blocks take on a disk, by folder",
                                    disk.usedBytes()),
                            Figure.gauge(
                                    "pinion_disk_free_bytes",
                                    "Bytes of blocks that still fit on a disk, by folder",
                                    disk.freeBytes()),
                            Figure.gauge(
                                    "pinion_disk_failed",
                                    "1 while a disk is failed, by folder",
                                    disk.state() == State.FAILED ? 1 : 0))
                    .forEach(figure ->
                            all.add(figure.with("folder", disk.folder().toString())));
        }
        all.add(Figure.gauge(
                "pinion_datastore_unconverted_bytes",
                "Bytes of blocks in segments without descriptions, which a compaction has yet to add",
                store.disks().catalog().sum(SegmentCatalog.Totals::undescribed)));
        return all;
    }
}
