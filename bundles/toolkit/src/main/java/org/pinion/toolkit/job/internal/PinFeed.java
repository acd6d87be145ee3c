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
package org.pinion.toolkit.job.internal;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.ScanBudget;
import org.pinion.toolkit.job.Next;

/**
 * Tells a job which pins to look at, so that rows derived from the pin set follow it across restarts. It replays {@link PinChanges}
 * from a stored position. If that position is unusable it rebuilds: it passes the whole pin set, paced like a {@link Scan} and resumably,
 * together with the changes that happen meanwhile. A CID can come more than once, so the job reads its current pin and is idempotent.
 *
 * <p>The feed has no timer; a {@code PinsetListener} wakes the job. For one thread unless stated otherwise; blocks on the disk.
 *
 * <pre>{@code
 * PinFeed.Page page = feed.poll(1000);
 * WriteBatch batch = new WriteBatch();
 * page.cids().forEach(cid -> update(batch, cid));
 * feed.commit(page, batch);
 * return feed.next();
 * }</pre>
 */
public final class PinFeed {
    /** At most this many changes that needed no write are replayed after a restart. */
    private static final int MAX_UNSAVED = 1024;

    private final Executors executors;
    private final Part<Datastore> store;
    private final Part<PinState> state;
    private final Part<PinChanges> changes;
    private final Part<ScanBudget> sharedBudget;
    private final ScanBudget ownBudget = new ScanBudget();
    private final Scan.Source<Cid, Cid> known;
    private final byte[] row;
    private volatile @Nullable FeedPosition position;
    private @Nullable Datastore loadedFrom;
    private @Nullable FeedPosition saved;
    private long notBeforeNanos;

    /**
     * A feed for a job that drops its rows when a rebuild starts, or has none.
     *
     * @param row the key in {@link Space#META} that stores the position
     */
    public PinFeed(Parts parts, Executors executors, String row) {
        this(parts, executors, row, after -> Cursor.empty());
    }

    /**
     * A feed for a job that keeps its rows during a rebuild.
     *
     * @param known the CIDs that the job has rows for, in order. A rebuild also passes those that are not in the pin set.
     */
    public PinFeed(Parts parts, Executors executors, String row, Scan.Source<Cid, Cid> known) {
        this.executors = executors;
        this.known = known;
        this.row = row.getBytes(StandardCharsets.UTF_8);
        store = parts.of(Datastore.class);
        state = parts.of(PinState.class);
        changes = parts.of(PinChanges.class);
        sharedBudget = parts.of(ScanBudget.class);
        notBeforeNanos = executors.nanoTime();
    }

    /** Declares the row that stores the position of a feed. The constructors take its {@linkplain SingleRow#name name}. */
    public static SingleRow<byte[]> declare(String name, String meaning) {
        return SingleRow.derived(
                Space.META,
                name,
                ColumnCodec.BYTES.describedAs(
                        "u64 epoch, u64 sequence number, u8 whether it rebuilds, the last CID that a rebuild has passed"),
                meaning);
    }

    /** Reads up to {@code limit} CIDs, at least 1, without moving on. A rebuild gets the room that the changes leave. */
    public Page poll(int limit) {
        long began = executors.nanoTime();
        FeedPosition from = load();
        PinChanges.Page changed =
                from == null ? null : changes.get().after(from.log(), limit).orElse(null);
        if (from == null || changed == null) {
            position = null;
            return new Page(List.of(), new FeedPosition(changes.get().end(), true, null), Kind.START, began);
        }
        Set<Cid> cids = new LinkedHashSet<>(changed.cids());
        int room = limit - cids.size();
        if (!from.rebuilding() || room <= 0 || notBeforeNanos - began > 0) {
            return new Page(
                    cids, new FeedPosition(changed.next(), from.rebuilding(), from.scanned()), Kind.CHANGES, began);
        }
        List<Cid> scanned = scan(from.scanned(), room);
        cids.addAll(scanned);
        boolean more = scanned.size() == room;
        return new Page(
                cids, new FeedPosition(changed.next(), more, more ? scanned.get(room - 1) : null), Kind.SCAN, began);
    }

    private List<Cid> scan(@Nullable Cid after, int limit) {
        List<Cid> both = new ArrayList<>(state.get().list(after).map(Pin::cid).take(limit));
        both.addAll(known.after(after).take(limit));
        return both.stream().sorted().distinct().limit(limit).toList();
    }

    private @Nullable FeedPosition load() {
        Datastore current = store.get();
        if (!current.equals(loadedFrom)) {
            saved = FeedPosition.read(current, row);
            position = saved;
            loadedFrom = current;
        }
        return position;
    }

    /** Writes the job's rows with the position, without an fsync, and moves behind the page. An empty batch is rarely written. */
    public void commit(Page page, WriteBatch batch) {
        if (!batch.isEmpty()
                || page.kind != Kind.CHANGES
                || saved == null
                || page.end.log().sequence() - saved.log().sequence() >= MAX_UNSAVED) {
            page.stage(batch);
            store.get().write(batch, Datastore.Durability.LATER);
            saved = page.end;
        }
        advance(page);
    }

    /** Moves behind a page in memory only. The job calls {@link Page#stage} once the page's work is stored. */
    public void advance(Page page) {
        position = page.end;
        if (page.kind == Kind.SCAN) {
            notBeforeNanos = Objects.requireNonNullElse(sharedBudget.now(), ownBudget)
                    .charge(page.beganNanos, executors.nanoTime());
        }
    }

    /** When there is another page. */
    public Next next() {
        FeedPosition at = position;
        if (at == null || !at.log().equals(changes.get().end())) {
            return Next.NOW;
        }
        return at.rebuilding() ? Next.after(Duration.ofNanos(notBeforeNanos - executors.nanoTime())) : Next.IDLE;
    }

    /** Makes the next page start a rebuild. */
    public void rebuild() {
        load();
        position = null;
    }

    /** Whether the job's rows may be incomplete; also true before the first poll. Any thread. */
    public boolean isRebuilding() {
        FeedPosition at = position;
        return at == null || at.rebuilding();
    }

    /** The place in the log up to which the job has moved; empty while {@link #isRebuilding}. Any thread. */
    public Optional<PinChanges.Position> position() {
        return Optional.ofNullable(position).filter(at -> !at.rebuilding()).map(FeedPosition::log);
    }

    private enum Kind {
        START,
        SCAN,
        CHANGES
    }

    /** The CIDs of one step. Immutable. */
    public final class Page {
        private final List<Cid> cids;
        private final FeedPosition end;
        private final Kind kind;
        private final long beganNanos;

        private Page(Collection<Cid> cids, FeedPosition end, Kind kind, long beganNanos) {
            this.cids = List.copyOf(cids);
            this.end = end;
            this.kind = kind;
            this.beganNanos = beganNanos;
        }

        /** Distinct CIDs whose pins may have been added, changed or removed. */
        public List<Cid> cids() {
            return cids;
        }

        /** Whether a rebuild starts here, so that whatever the job has derived may be stale. Such a page has no CIDs. */
        public boolean startsRebuild() {
            return kind == Kind.START;
        }

        /** Adds the position behind this page to a batch. A restart resumes there. */
        public void stage(WriteBatch batch) {
            batch.put(Space.META, row, end.encode());
        }
    }
}
