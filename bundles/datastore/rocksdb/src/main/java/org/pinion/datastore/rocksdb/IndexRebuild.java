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
import java.util.List;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Consumer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.internal.StoreDisks;
import org.pinion.spi.privacy.PrivacyMarks;

/** Indexes all blocks on the disks of a closed store that it does not know. A run that is interrupted keeps its progress. */
final class IndexRebuild {
    private static final long REPORT_EVERY_BYTES = 1L << 30;
    private static final long MEGABYTE = 1_000_000;
    private static final int MAX_NAMED = 5;

    private IndexRebuild() {}

    /**
     * Returns a line for people about each finding.
     *
     * @throws ClusterException {@code STORAGE} if the index cannot be written
     */
    static List<String> run(Path folder, Settings settings, Consumer<String> progress) {
        try (PackingStore store = PackingStore.open(folder, settings, Runnable::run)) {
            BlockFiles files = store.disks();
            files.diskSet().adopt(DiskIdentity.disksOf(folder, settings, true));
            adoptMarks(folder, files.diskSet());
            for (Segment segment : files.catalog().all()) {
                if (segment.setAside() > 0 && segment.isDescribed()) {
                    // The read errors may have passed.
                    files.catalog()
                            .update(
                                    segment.number(),
                                    entry -> entry.withIndexed(0).withSetAside(0));
                }
            }

            List<String> report = new ArrayList<>();
            if (check(files, progress, report) > 0) {
                report.add(
                        store.recovered().count()
                                + " blocks were recovered; no garbage collection removes them before they are pinned again or released");
            }
            if (files.usage().setAsideBytes() > 0) {
                report.add(
                        files.usage().setAsideBytes() + " bytes are damaged or describe no block, and were set aside");
            }
            files.disks().stream()
                    .filter(disk -> disk.state() == StoreDisks.State.FAILED)
                    .forEach(disk -> report.add("the disk " + disk.folder() + " has failed: " + disk.failure()
                            + "; run this command again if it returns"));
            store.sync();
            return report;
        }
    }

    /** The peer reads the store's marks before it starts, so it is private before the first recovered block can be served. */
    private static void adoptMarks(Path folder, DiskSet disks) {
        if (disks.unadoptedMarks().isEmpty()) {
            return;
        }
        try {
            PrivacyMarks.read(folder).adopting(disks.unadoptedMarks()).write(folder);
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "the disks hold private content, and " + folder + " cannot record that: " + e.getMessage(),
                    e);
        }
        disks.watch(Runnable::run, false);
    }

    /** Returns the number of bytes that were read. */
    private static long check(BlockFiles files, Consumer<String> progress, List<String> failures) {
        SegmentCheck check = new SegmentCheck(files, new StampedLock());
        long nextReport = 1;
        boolean more = true;
        while (more) {
            try {
                more = check.step();
            } catch (IOException e) {
                if (failures.size() < MAX_NAMED) {
                    failures.add("a segment was not indexed: " + e.getMessage());
                }
            }

            long read = check.recoveredBytes();
            if (read >= nextReport) {
                long left = files.catalog().all().stream()
                        .mapToLong(segment -> segment.length() - segment.indexed())
                        .sum();
                progress.accept("indexing blocks: " + read / MEGABYTE + " of " + (read + left) / MEGABYTE + " MB");
                nextReport = read + REPORT_EVERY_BYTES;
            }
        }
        return check.recoveredBytes();
    }
}
