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

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;

/**
 * The segments in a closed store's own folder that lack blocks. A start looks at a bounded sample, which is all of a
 * small store and finds an unmounted or half-copied folder of a large one; {@link SegmentCheck} finds
 * the rest. Data disks never keep a store from opening.
 */
final class MissingFiles {
    /** This many of the oldest and of the newest segments. */
    static final int SAMPLE_FILES = 512;

    private final Datastore rows;
    private final Path store;
    private final PackFiles files;
    private final Map<Long, Segment> segments = new TreeMap<>();

    /** Looks at the sample, or with {@code all} at every file. */
    MissingFiles(Datastore rows, Path store, boolean all) {
        this.rows = rows;
        this.store = store;
        files = new PackFiles(store);
        long last = SegmentRows.lastNumber(rows);
        checkSegments(0, all ? Integer.MAX_VALUE : SAMPLE_FILES);
        if (!all && last > SAMPLE_FILES) {
            checkSegments(last - SAMPLE_FILES + 1, SAMPLE_FILES);
        }
    }

    private void checkSegments(long from, int count) {
        for (Segment segment : SegmentRows.segments(rows, from).take(count)) {
            if (segment.disk() == BlockDisk.HOME && segment.state() != Segment.State.LOSS_ACCEPTED) {
                long size = files.segment(segment.number()).toFile().length();
                if (size < segment.durable()
                        && !CorruptDataException.skipIn(
                                        SegmentRows.members(rows, segment.number(), size, segment.durable()))
                                .take(1)
                                .isEmpty()) {
                    segments.put(segment.number(), segment);
                }
            }
        }
    }

    int count() {
        return segments.size();
    }

    /** The paths of the files within the store's folder. */
    List<String> names() {
        return segments.keySet().stream()
                .map(files::segment)
                .map(file -> store.relativize(file).toString())
                .toList();
    }

    /** Records the loss, so that the store opens. The rows of the blocks stay, because the files may be put back. */
    void accept(Datastore target) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        for (Segment segment : segments.values()) {
            SegmentRows.put(batch, segment.withState(Segment.State.LOSS_ACCEPTED));
        }
        target.write(batch, Durability.LATER);
        target.sync();
    }
}
