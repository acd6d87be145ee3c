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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.PinState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;

/**
 * Keeps one size for each pin of the pin set: saves measurements, pulls missing sizes from other peers, has the rest measured,
 * and deletes the sizes of removed pins. It works in batches, at most a twentieth of the time. Any thread.
 */
final class SizeSyncJob implements PinsetListener, FigureSource {
    /** Changes that come together are handled in one step. */
    static final Duration BATCH_DELAY = Duration.ofMillis(200);

    private static final Next WAIT_FOR_MEASUREMENTS = Next.after(Duration.ofSeconds(1));
    private static final int MAX_CHANGED = 16_384;
    private static final int BATCH = SizeExchange.MAX_CIDS;

    /** What the rest of the bundle contributes, and needs to know. */
    interface Surroundings {
        /** Whether this peer's tracker has queued the pin or is fetching it. */
        boolean isIncoming(Cid cid);

        /**
         * A pin that is allocated to this peer has changed, or has got a size.
         *
         * @param learned whether the size is new to this peer
         */
        void allocatedHere(Pin pin, long bytes, boolean learned);
    }

    private final PeerId self;
    private final Part<PinState> state;
    private final SizeStore store;
    private final SizeExchange exchange;
    private final Surroundings surroundings;
    private final PinsetSurvey survey;
    private final UnknownSizes unknown;
    private final MeasurementJob local;
    private final MeasurementJob roots;
    private final Job job;

    private final Set<Cid> changed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean missedChanges = new AtomicBoolean(true);
    private final AtomicLong version = new AtomicLong();
    private final AtomicLong measured = new AtomicLong();
    private final AtomicLong pulled = new AtomicLong();

    SizeSyncJob(PeerId self, Executors executors, Parts parts, Sources sources, Surroundings surroundings) {
        this.self = self;
        this.surroundings = surroundings;
        store = sources.store();
        exchange = sources.exchange();
        state = parts.of(PinState.class);
        survey = new PinsetSurvey(executors, parts, store);
        unknown = new UnknownSizes(executors);
        local = new MeasurementJob(
                "sizes.measurement",
                executors,
                parts,
                cid -> sources.methods().local(cid).ifPresent(size -> record(cid, size)));
        roots = new MeasurementJob(
                "sizes.estimation",
                executors,
                parts,
                cid -> sources.methods().fromRoot(cid).ifPresent(size -> record(cid, size)));
        job = Job.define("sizes.sync", JobScope.EVERY_PEER, parts, executors)
                .needs(state, parts.of(Datastore.class))
                .debounce(BATCH_DELAY)
                .paced(19, Duration.ofSeconds(3))
                .build(this::step);
        state.listen(this::resynchronize);
    }

    /** Where sizes come from, in the order in which they are tried. */
    record Sources(SizeStore store, SizeExchange exchange, Measurements methods) {}

    /** Compares the sizes with the whole pin set soon, because it may have changed unnoticed. */
    void resynchronize() {
        missedChanges.set(true);
        version.incrementAndGet();
        job.wake();
    }

    @Override
    public void pinned(Pin pin) {
        changed(pin.cid());
    }

    @Override
    public void unpinned(Pin pin) {
        changed(pin.cid());
    }

    /** Has a CID looked at soon. Never blocks. */
    void changed(Cid cid) {
        if (changed.size() < MAX_CHANGED) {
            changed.add(cid);
        } else {
            missedChanges.set(true);
        }
        version.incrementAndGet();
        job.wake();
    }

    /** Takes a size that this peer has measured. Never blocks. */
    void record(Cid cid, SizeRow row) {
        store.offer(cid, row);
        measured.incrementAndGet();
        version.incrementAndGet();
        job.wake();
    }

    /** A number that grows with every change of a pin or a size. */
    long version() {
        return version.get();
    }

    private Next step(JobRun run) {
        if (missedChanges.getAndSet(false)) {
            survey.changesMissed();
        }
        Set<Cid> batch = new LinkedHashSet<>(store.unsavedCids(BATCH / 2));
        for (Cid cid : batch) {
            // A measured pin has usually changed, too, and would be read again by a later step.
            if (changed.remove(cid)) {
                unknown.remove(cid);
            }
        }
        for (Iterator<Cid> cids = changed.iterator(); cids.hasNext() && batch.size() < BATCH; ) {
            Cid cid = cids.next();
            cids.remove();
            unknown.remove(cid);
            batch.add(cid);
        }
        Set<Cid> fresh = new HashSet<>(batch);
        boolean waits = local.isBusy() || roots.isBusy();
        try {
            if (!waits) {
                // Half of the rest, so that retries cannot starve the pass.
                batch.addAll(survey.next((BATCH - batch.size()) / 2));
            }
            batch.addAll(unknown.due(BATCH - batch.size()));
            update(batch, fresh);
        } catch (RuntimeException e) {
            survey.changesMissed();
            throw e;
        }
        run.progress(ReportTexts.pins(unknown.size()) + " without an exact size" + survey.progress());
        if (!changed.isEmpty() || !store.unsavedCids(1).isEmpty()) {
            return Next.NOW;
        }
        return unknown.next().orSooner(waits ? WAIT_FOR_MEASUREMENTS : survey.due());
    }

    /** One pin of a batch. */
    private record Item(
            Pin pin, @Nullable SizeRow saved, @Nullable SizeRow known) {}

    private void update(Set<Cid> batch, Set<Cid> fresh) {
        PinState pins = state.get();
        List<Item> items = new ArrayList<>();
        Map<Cid, SizeRow> taken = new HashMap<>();
        List<Cid> deleted = new ArrayList<>();
        for (Cid cid : batch) {
            SizeRow unsaved = store.unsaved(cid);
            if (unsaved != null) {
                taken.put(cid, unsaved);
            }
            SizeRow saved = store.saved(cid);
            Pin pin = pins.get(cid).orElse(null);
            if (saved != null && (pin == null || !saved.describes(pin))) {
                deleted.add(cid);
            }
            if (pin == null) {
                unknown.remove(cid);
            } else {
                items.add(new Item(pin, saved, knownSize(pin, saved, unsaved)));
            }
        }
        List<Item> completed = pull(items);
        Map<Cid, SizeRow> rows = new HashMap<>();
        for (Item item : completed) {
            SizeRow known = item.known();
            if (known != null && !known.equals(item.saved())) {
                rows.put(item.pin().cid(), known);
            }
        }
        store.write(rows, deleted);
        taken.forEach(store::forget);
        if (!rows.isEmpty()) {
            version.incrementAndGet();
        }
        completed.forEach(item -> followUp(item, fresh.contains(item.pin().cid())));
    }

    private static @Nullable SizeRow knownSize(Pin pin, @Nullable SizeRow saved, @Nullable SizeRow unsaved) {
        // Kubo pins everything below a shard, so only the size in its pin is the same on every peer.
        return pin.type() == PinType.SHARD && pin.options().shardSize() > 0
                ? SizeRow.exact(pin, pin.options().shardSize())
                : SizeRow.best(pin, saved, unsaved);
    }

    private List<Item> pull(List<Item> items) {
        Map<Cid, SizeRow> found = exchange.ask(items.stream()
                .filter(item -> !isExact(item.known()))
                .map(Item::pin)
                .toList());
        pulled.addAndGet(found.size());
        return items.stream()
                .map(item -> new Item(
                        item.pin(),
                        item.saved(),
                        SizeRow.best(
                                item.pin(), item.known(), found.get(item.pin().cid()))))
                .toList();
    }

    private static boolean isExact(@Nullable SizeRow row) {
        return row != null && !row.estimated();
    }

    private void followUp(Item item, boolean fresh) {
        Pin pin = item.pin();
        Cid cid = pin.cid();
        SizeRow known = item.known();
        boolean here = pin.type() != PinType.META && !pin.isRemote(self);
        boolean learned = known != null && !known.equals(item.saved());
        if (here && known != null && (fresh || learned)) {
            surroundings.allocatedHere(pin, known.bytes(), learned);
        }
        boolean needsEstimate = !here && !isExact(known) && exchange.hasOnlyHoldersThatDoNotMeasure(pin);
        if (isExact(known) || (needsEstimate && known != null)) {
            unknown.remove(cid);
            return;
        }
        if (needsEstimate) {
            roots.offer(cid);
        } else if (pin.type() == PinType.META || (here && !surroundings.isIncoming(cid))) {
            local.offer(cid);
        }
        if (!unknown.retryLater(cid)) {
            survey.pinForgotten();
        }
    }

    @Override
    public List<Figure> figures() {
        return List.of(
                Figure.counter("pinion_sizes_measured", "Pins whose size this peer has measured", measured.get()),
                Figure.counter("pinion_sizes_pulled", "Sizes of pins received from other peers", pulled.get()));
    }
}
