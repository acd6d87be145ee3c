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
package org.pinion.consensus.crdt.records;

import java.time.Duration;
import java.util.List;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.crdt.records.LogBatch.Version;
import org.pinion.consensus.crdt.records.RecordLogRows.Logged;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Purpose;

/**
 * Removes what the log no longer needs: the tombstones and superseded entries that every member has, and the records whose deletion this peer has
 * missed. Each method writes one batch at most, and may use the reserve of a full disk. Confined to the lane of the {@link RecordLog}.
 */
final class LogCompaction {
    /** New records get a clock above those of all collected tombstones, so one from a badly wrong clock has to stay. */
    private static final Duration MAX_CLOCK_LEAD = Duration.ofDays(1);

    /** A slice is read on the lane, and the names in it have to fit into a query. */
    private static final int SLICE_BYTES = 256 * 1024;

    private final LogStorage storage;
    private final CollectionHistory history;

    private LogCompaction(LogStorage storage) {
        this.storage = storage;
        history = storage.history();
    }

    /** For a step of work that began with the log {@code expected}. Throws {@code UNAVAILABLE} if another one is open by now. */
    static LogCompaction of(RecordLog expected, RecordLog current) {
        if (!current.equals(expected)) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the datastore has been reopened");
        }
        return new LogCompaction(current.storage());
    }

    /** Records that this peer has merged all changes in a vector, and that every member has this log up to a sequence number. */
    void begin(VersionVector stable, long through) {
        LogBatch batch = storage.newBatch();
        history.stageStable(batch, stable, through, 0);
        batch.write(Purpose.MAKING_ROOM);
    }

    /** Compacts the next slice up to the sequence number that {@link #begin} got, and returns whether another one follows. */
    boolean compact(long through, long nowMillis) {
        RecordLogRows.Slice slice = storage.read(history.compactedThrough(), through, SLICE_BYTES);
        LogBatch batch = storage.newBatch();
        long highestClock = 0;
        for (Logged logged : slice.logged()) {
            RecordChange change = logged.entry().change();
            Version tombstone = change.value() == null ? batch.current(change) : null;
            if (logged.entry().superseded()) {
                batch.removeEntry(logged.sequence());
            } else if (tombstone != null && change.clock() - nowMillis > MAX_CLOCK_LEAD.toMillis()) {
                batch.postpone(tombstone);
            } else if (tombstone != null) {
                batch.erase(tombstone);
                highestClock = Math.max(highestClock, change.clock());
            }
        }
        history.stageCompacted(batch, slice.through(), highestClock);
        batch.write(Purpose.MAKING_ROOM);
        return slice.through() < through;
    }

    /** The next records behind a sequence number that another peer may have deleted, because their dots are stable there. */
    RecordLogRows.Slice candidates(long after, VersionVector stableThere) {
        RecordLogRows.Slice slice = storage.read(after, storage.rows().lastSequence(), SLICE_BYTES);
        return new RecordLogRows.Slice(
                slice.logged().stream()
                        .filter(logged -> !logged.entry().superseded()
                                && logged.entry().change().value() != null
                                && stableThere.covers(logged.entry().dot()))
                        .toList(),
                slice.through());
    }

    /** Erases records that another peer has found obsolete, unless they have changed meanwhile. Returns their deletions. */
    List<RecordChange> erase(List<Logged> obsolete) {
        LogBatch batch = storage.newBatch();
        for (Logged logged : obsolete) {
            Version current = batch.current(logged.entry().change());
            if (current != null && !current.change().supersedes(logged.entry().change())) {
                batch.erase(current);
            }
        }
        return batch.write(Purpose.MAKING_ROOM);
    }

    /** Takes over the history of a peer whose log this one has merged. Its own readers then have to check their records too. */
    void adopt(VersionVector stable, long highestClock) {
        if (!stable.beyond(history.stable()).isEmpty() || highestClock > history.highestClock()) {
            LogBatch batch = storage.newBatch();
            history.stageStable(batch, stable, storage.rows().lastSequence(), highestClock);
            batch.write(Purpose.MAKING_ROOM);
        }
    }

    /** See {@link CatchUpState#stageResynced}. */
    void endResync(PeerId source, long requests) {
        LogBatch batch = storage.newBatch();
        storage.catchUp().stageResynced(batch, source, requests);
        batch.write(Purpose.MAKING_ROOM);
    }
}
