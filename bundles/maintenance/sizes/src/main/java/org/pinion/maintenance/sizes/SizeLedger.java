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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.PinFeed;

/**
 * Keeps the rows of {@link SizeStore} and their {@link UsageTotals} in step with the pin set. Rows, totals and the position in the log of
 * changes share one write without an fsync, so a crash only makes it replay some changes. For the thread of {@link SizeSyncJob}, except
 * for reading the totals.
 */
final class SizeLedger {
    private static final SingleRow<byte[]> TOTALS = SingleRow.derived(
            Space.META,
            "sizes-totals",
            ColumnCodec.BYTES.describedAs("as in UsageTotals"),
            "the counters of usage, written with the sizes");

    private static final SingleRow<byte[]> POSITION =
            PinFeed.declare("sizes-position", "how far the sizes have followed the pin set");

    /** Most new pins get their size within this time, and then cost one write instead of two. */
    private static final long DEFER_NANOS = Duration.ofSeconds(5).toNanos();

    private static final int MAX_DEFERRED = 8192;

    /** The most changes that a reader adds to the totals, and that a restart replays because they needed no write. */
    private static final int MAX_REPLAYED = 4096;

    /**
     * What is stored for a CID, and what is true now.
     *
     * @param pin null if it has been removed
     * @param size null if it is unknown
     */
    record Item(
            Cid cid,
            SizeStore.Saved saved,
            @Nullable Pin pin,
            @Nullable SizeRow size) {}

    /** A page whose position must not be stored before the rows of these CIDs. */
    private record Held(PinFeed.Page page, List<Cid> cids, long dueNanos) {}

    private final Executors executors;
    private final SizeStore store;
    private final Part<Datastore> datastore;
    private final Part<PinState> state;
    private final Part<PinChanges> changes;
    private final PinFeed feed;
    private final Set<Cid> deferred = ConcurrentHashMap.newKeySet();
    private final Deque<Held> held = new ArrayDeque<>();

    /** Replaced, together with the write of its rows, under the lock. */
    private volatile UsageTotals totals = new UsageTotals(0);

    private @Nullable Datastore loadedFrom;
    private int unstaged;

    SizeLedger(Executors executors, Parts parts, SizeStore store) {
        this.executors = executors;
        this.store = store;
        datastore = parts.of(Datastore.class);
        state = parts.of(PinState.class);
        changes = parts.of(PinChanges.class);
        feed = new PinFeed(
                parts, executors, POSITION.name(), after -> store.scan(after).map(SizeStore.Stored::cid));
    }

    /** The next changes, which come again until they are {@linkplain #write written}. */
    PinFeed.Page poll(int limit) {
        load();
        PinFeed.Page page = feed.poll(limit);
        while (page.startsRebuild()) {
            UsageTotals empty = new UsageTotals(executors.random().nextInt());
            WriteBatch batch = new WriteBatch(Purpose.RECORDS).put(TOTALS, empty.encode());
            store.clearInexact(batch);
            feed.commit(page, batch);
            reset(empty);
            page = feed.poll(limit);
        }
        return page;
    }

    private void load() {
        Datastore current = datastore.get();
        if (current.equals(loadedFrom)) {
            return;
        }
        UsageTotals stored;
        try {
            stored = UsageTotals.decode(TOTALS.get(current));
        } catch (CorruptDataException corrupt) {
            stored = null;
        }
        if (stored == null) {
            feed.rebuild();
        } else {
            reset(stored);
        }
        loadedFrom = current;
    }

    private synchronized void reset(UsageTotals stored) {
        totals = stored;
        held.clear();
        deferred.clear();
    }

    /** Reads a CID, with the best size that this peer has. Any thread. */
    Item read(Cid cid) {
        SizeRow unsaved = store.unsaved(cid);
        SizeStore.Saved saved = store.read(cid);
        Pin pin = state.get().get(cid).orElse(null);
        if (pin == null) {
            return new Item(cid, saved, null, null);
        }
        // Kubo pins everything below a shard, so only the size in its pin is the same on every peer.
        boolean shard = pin.type() == PinType.SHARD && pin.options().shardSize() > 0;
        return new Item(
                cid,
                saved,
                pin,
                shard ? SizeRow.exact(pin, pin.options().shardSize()) : SizeRow.best(pin, saved.size(), unsaved));
    }

    /** Stores items, which include all CIDs of the page, and moves behind the page. */
    void write(PinFeed.Page page, List<Item> items) {
        boolean rebuilding = feed.isRebuilding();
        long now = executors.nanoTime();
        Map<Cid, Item> ready = new LinkedHashMap<>();
        List<Cid> waiting = new ArrayList<>();
        for (Item item : items) {
            boolean isNew =
                    item.pin() != null && item.size() == null && item.saved().isAbsent();
            if (isNew && !rebuilding && deferred.size() + waiting.size() < MAX_DEFERRED) {
                waiting.add(item.cid());
            } else {
                ready.put(item.cid(), item);
            }
        }
        waiting.removeIf(deferred::contains);
        Held newest = new Held(page, waiting, now + DEFER_NANOS);
        List<Held> ended = new ArrayList<>();
        for (Held earlier : Stream.concat(held.stream(), Stream.of(newest)).toList()) {
            List<Cid> open = earlier.cids().stream()
                    .filter(cid -> deferred.contains(cid) && !ready.containsKey(cid))
                    .toList();
            boolean waits = earlier.equals(newest) ? !waiting.isEmpty() : !open.isEmpty();
            if (waits && earlier.dueNanos() - now > 0) {
                break;
            }
            open.forEach(cid -> ready.put(cid, read(cid)));
            ended.add(earlier);
        }
        unstaged += page.cids().size();
        boolean consistent = save(ready.values(), ended, rebuilding || unstaged >= MAX_REPLAYED);
        held.add(newest);
        ended.forEach(any -> held.remove());
        deferred.addAll(waiting);
        ready.keySet().forEach(deferred::remove);
        feed.advance(page);
        if (!consistent && !rebuilding) {
            feed.rebuild();
        }
    }

    /** Returns false if a row was corrupt, so that its pin could not be subtracted. */
    private synchronized boolean save(Collection<Item> items, List<Held> ended, boolean evenIfUnchanged) {
        UsageTotals next = totals.copy();
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        boolean consistent = true;
        for (Item item : items) {
            SizeStore.Saved saved = item.saved();
            consistent &= next.subtract(saved.receipt(), saved.size()) && !saved.corrupt();
            Pin pin = item.pin();
            store.stage(
                    batch,
                    item.cid(),
                    saved,
                    pin == null
                            ? SizeStore.Saved.ABSENT
                            : new SizeStore.Saved(item.size(), next.add(pin, item.size()), false));
        }
        if (!batch.isEmpty() || evenIfUnchanged) {
            if (!ended.isEmpty()) {
                ended.get(ended.size() - 1).page().stage(batch);
                unstaged = 0;
            }
            datastore.get().write(batch.put(TOTALS, next.encode()), Datastore.Durability.LATER);
            totals = next;
        }
        return consistent;
    }

    /** When there are more changes, or deferred rows are due. */
    Next next() {
        Held oldest = held.peek();
        return oldest == null
                ? feed.next()
                : feed.next().orSooner(Next.after(Duration.ofNanos(oldest.dueNanos() - executors.nanoTime())));
    }

    /** The totals as they are stored, which must not be changed; empty during a rebuild. Never blocks. */
    Optional<UsageTotals> storedTotals() {
        return feed.isRebuilding() ? Optional.empty() : Optional.of(totals);
    }

    /** The totals with the latest changes, unless there are more than a few thousand; empty during a rebuild. Writes nothing. */
    Optional<UsageTotals> currentTotals() {
        return feed.position()
                .flatMap(position -> changes.get().after(position, MAX_REPLAYED))
                .map(page -> totalsWith(page.cids()))
                .filter(any -> !feed.isRebuilding());
    }

    private synchronized UsageTotals totalsWith(List<Cid> changed) {
        Set<Cid> cids = new HashSet<>(changed);
        cids.addAll(deferred);
        cids.addAll(store.unsavedCids(MAX_REPLAYED));
        UsageTotals current = totals.copy();
        for (Cid cid : cids) {
            Item item = read(cid);
            Pin pin = item.pin();
            current.subtract(item.saved().receipt(), item.saved().size());
            if (pin != null) {
                current.add(pin, item.size());
            }
        }
        return current;
    }
}
