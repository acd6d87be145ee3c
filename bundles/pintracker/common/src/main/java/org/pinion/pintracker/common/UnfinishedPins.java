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
package org.pinion.pintracker.common;

import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.common.SortedMerge;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.UnfinishedIndex.Section;
import org.pinion.pintracker.common.queue.OperationTable;
import org.pinion.pintracker.common.share.PinAssignment;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.internal.PinFeed;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the CIDs that need an operation without reading the others. It replays the change log of the pin set into the
 * {@link UnfinishedIndex}, late enough that most pins are done by then and never get an entry; readers add the rest of the log. While
 * the index is being rebuilt, they walk the pin set. Runs in the tracker's lane, unless noted.
 */
final class UnfinishedPins {
    static final Duration LAG = Duration.ofSeconds(2);

    private static final Duration RETRY = Duration.ofSeconds(30);
    private static final int PAGE = 512;
    private static final int MAX_UNREPLAYED = 65_536;

    /** The identity and the share for which the index was built. */
    private static final SingleRow<byte[]> ASSIGNMENT = SingleRow.derived(
            Space.TRACKER,
            "a",
            ColumnCodec.BYTES,
            "the share of the pin set that the index of unfinished pins reflects");

    private static final SingleRow<byte[]> POSITION =
            PinFeed.declare("pintracker/position", "how far the index of unfinished pins has followed the pin set");

    private final Logger log;
    private final Lane lane;
    private final Part<PinState> state;
    private final Part<PinChanges> changes;
    private final StoredRows stored;
    private final TrackRows rows;
    private final PinAssignment assignment;
    private final OperationTable operations;
    private final PinFeed feed;
    private @Nullable CompletableFuture<Boolean> updated;
    private @Nullable Cancellable timer;
    private boolean stepping;

    /** The sequence number up to which the log is replayed now. */
    private long target;

    UnfinishedPins(Executors executors, Lane lane, OperationTable operations, TrackerEngine.Dependencies tracker) {
        log = LoggerFactory.getLogger("org.pinion." + tracker.name());
        this.lane = lane;
        this.operations = operations;
        state = tracker.state();
        changes = tracker.parts().of(PinChanges.class);
        stored = tracker.stored();
        rows = tracker.rows();
        assignment = tracker.assignment();
        feed = new PinFeed(
                tracker.parts(),
                executors,
                POSITION.name(),
                after -> tracker.stored().list(after).map(Tracked::cid));
    }

    /**
     * Lists at least the CIDs that have an operation or belong into one of the sections, in order. Any thread; writes nothing.
     */
    Cursor<Tracked> list(PinState pins, Section... sections) {
        SortedSet<Cid> recent = new TreeSet<>(operations.cids());
        // Rows are indexed with their write, so failures do not depend on the log.
        boolean complete = List.of(sections).equals(List.of(Section.FAILED)) || addUnreplayed(recent);
        if (complete && isIndexed()) {
            return lookUp(pins, recent, null, sections);
        }
        return new SortedMerge<>(Comparator.comparing(Tracked::cid))
                .add(() -> walk(pins, null))
                .add(() -> lookUp(pins, recent, null));
    }

    /** Lists at least the CIDs that needed an operation when {@link #update} completed with {@code current}. Any thread. */
    Cursor<Tracked> after(PinState pins, @Nullable Cid after, boolean current) {
        if (current && isIndexed()) {
            Cursor<Tracked> entries = lookUp(pins, new TreeSet<>(), after, Section.values());
            if (isIndexed()) {
                return entries;
            }
            entries.close(); // a rebuild may have cleared the index just before it was opened
        }
        return walk(pins, after);
    }

    /** All pins and rows behind a CID. Any thread. */
    Cursor<Tracked> walk(PinState pins, @Nullable Cid after) {
        return new TrackedCursor(pins.list(after), rows.list(after));
    }

    /** Whether reads use the index. Any thread. */
    boolean isIndexed() {
        return !feed.isRebuilding() && stored.isThere();
    }

    private boolean addUnreplayed(Set<Cid> cids) {
        PinChanges source = isIndexed() ? changes.now() : null;
        return source != null
                && feed.position()
                        .filter(at -> source.end().sequence() - at.sequence() < MAX_UNREPLAYED)
                        .flatMap(at -> source.after(at, MAX_UNREPLAYED))
                        .map(page -> cids.addAll(page.cids()))
                        .isPresent();
    }

    private Cursor<Tracked> lookUp(PinState pins, SortedSet<Cid> inMemory, @Nullable Cid after, Section... sections) {
        inMemory.addAll(stored.unwritten());
        SortedMerge<Cid> cids = new SortedMerge<Cid>(Comparator.naturalOrder())
                .add(() -> Cursor.of(inMemory).filter(cid -> after == null || cid.compareTo(after) > 0));
        for (Section section : sections) {
            cids.add(() -> stored.index().list(section, after));
        }
        return cids.map(cid -> new Tracked(cid, pins.get(cid).orElse(null), rows.get(cid)));
    }

    /** Plans to replay the changes so far. */
    void updateLater() {
        if (timer == null && !stepping) {
            plan(LAG);
        }
    }

    /** Replays all changes so far. Completes in the lane, with false if the index cannot be brought up to date now. */
    CompletableFuture<Boolean> update() {
        CompletableFuture<Boolean> done = updated == null ? new CompletableFuture<>() : updated;
        updated = done;
        replayUpTo(end());
        return done;
    }

    /** Builds the index anew. */
    void rebuild() {
        if (isIndexed()) {
            feed.rebuild();
            updateLater();
        }
    }

    private long end() {
        try {
            return hasLog() ? changes.get().end().sequence() : Long.MAX_VALUE;
        } catch (ClusterException unavailable) {
            return Long.MAX_VALUE;
        }
    }

    /** The pin set's own log may be bound a moment after the pin set, which is no reason for a walk. */
    private boolean hasLog() {
        PinState pins = state.now();
        return pins != null && stored.isThere() && (pins instanceof PinChanges || changes.now() != null);
    }

    private void plan(Duration delay) {
        long end = end();
        timer = lane.schedule(delay, () -> replayUpTo(end));
    }

    private void replayUpTo(long sequence) {
        target = sequence;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        if (!stepping) {
            step();
        }
    }

    private void step() {
        boolean current = false;
        Duration delay;
        try {
            boolean hasLog = hasLog();
            delay = hasLog ? replayPage() : null;
            current = hasLog && isIndexed();
            delay = stored.isThere() && stored.countMore() ? Duration.ZERO : delay;
        } catch (RuntimeException e) {
            log.debug("the index of unfinished pins is updated later: {}", e.getMessage());
            current = false;
            delay = RETRY;
        }
        stepping = Duration.ZERO.equals(delay) && lane.executeAlways(this::step);
        if (stepping) {
            return;
        }
        if (delay != null && !delay.isZero()) {
            plan(delay);
        }
        CompletableFuture<Boolean> done = updated;
        updated = null;
        if (done != null) {
            done.complete(current);
        }
    }

    /** Returns when the next page is due, or null at the end of the log. */
    private @Nullable Duration replayPage() {
        byte[] assigned = assignment.encode();
        if (!Arrays.equals(assigned, stored.derived(ASSIGNMENT))) {
            feed.rebuild();
        }
        PinFeed.Page page = feed.poll((int) Math.max(1, Math.min(PAGE, behindTarget())));
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        if (page.startsRebuild()) {
            stored.dropDerived(batch.put(ASSIGNMENT, assigned));
            target = end();
        }
        PinState pins = state.get();
        for (Cid cid : page.cids()) {
            try {
                stored.index().pinChanged(batch, new Tracked(cid, pins.get(cid).orElse(null), stored.written(cid)));
            } catch (CorruptDataException e) {
                log.warn("{} is not tracked until it is pinned again: {}", cid, e.getMessage());
            }
        }
        feed.commit(page, batch);
        if (operations.size() < PAGE) {
            stored.index().dropTombstones();
        }
        return feed.next()
                .delay()
                .map(delay -> behindTarget() > 0 ? delay : LAG)
                .orElse(null);
    }

    private long behindTarget() {
        return feed.position().map(at -> target - at.sequence()).orElse(Long.MAX_VALUE);
    }
}
