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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.sizes.SizeLedger.Item;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.PinFeed;
import org.pinion.toolkit.text.ReportTexts;

/**
 * Keeps one size for each pin of the pin set: saves measurements, pulls missing sizes from other peers, has the rest measured,
 * and deletes the sizes of removed pins. It works in batches, at most a twentieth of the time. Any thread.
 */
final class SizeSyncJob implements PinsetListener, FigureSource {
    /** Changes that come together are handled in one step. */
    static final Duration BATCH_DELAY = Duration.ofMillis(200);

    private static final Next WAIT_FOR_MEASUREMENTS = Next.after(Duration.ofSeconds(1));
    private static final int MAX_COMPLETED = 16_384;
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
    private final SizeLedger ledger;
    private final SizeStore store;
    private final SizeExchange exchange;
    private final Surroundings surroundings;
    private final UnknownSizeSurvey survey;
    private final UnknownSizes unknown;
    private final MeasurementJob local;
    private final MeasurementJob roots;

    private final Job job;

    private final Set<Cid> completed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean surveyWanted = new AtomicBoolean(true);

    private final AtomicLong measured = new AtomicLong();
    private final AtomicLong pulled = new AtomicLong();

    SizeSyncJob(PeerId self, Executors executors, Parts parts, Sources sources, Surroundings surroundings) {
        this.self = self;
        this.surroundings = surroundings;
        store = sources.store();
        exchange = sources.exchange();
        ledger = sources.ledger();

        Part<PinChanges> changes = parts.of(PinChanges.class);
        survey = new UnknownSizeSurvey(executors, parts, store);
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
                .needs(changes, parts.of(PinState.class), parts.of(Datastore.class))
                .debounce(BATCH_DELAY)
                .paced(19, Duration.ofSeconds(3))
                .build(this::step);
        changes.listen(this::resynchronize);
    }

    /** Where sizes come from, in the order in which they are tried. */
    record Sources(SizeStore store, SizeLedger ledger, SizeExchange exchange, Measurements methods) {}

    /** Resumes at the stored position, and soon retries the pins that had no exact size. */
    void resynchronize() {
        surveyWanted.set(true);
        job.wake();
    }

    @Override
    public void pinned(Pin pin) {
        job.wake();
    }

    @Override
    public void unpinned(Pin pin) {
        job.wake();
    }

    /** Notes that this peer has completed a copy, which can be measured now. Never blocks. */
    void completed(Cid cid) {
        if (completed.size() < MAX_COMPLETED) {
            completed.add(cid);
        }
        job.wake();
    }

    /** Takes a size that this peer has measured. Never blocks. */
    void record(Cid cid, SizeRow row) {
        store.offer(cid, row);
        measured.incrementAndGet();
        job.wake();
    }

    private Next step(JobRun run) {
        if (surveyWanted.getAndSet(false)) {
            survey.planSoon();
        }
        PinFeed.Page page = ledger.poll(BATCH * 3 / 4);
        Set<Cid> batch = new LinkedHashSet<>(page.cids());
        // The measured and the completed pins are usually among the changed ones.
        batch.addAll(store.unsavedCids(BATCH - batch.size()));
        batch.forEach(completed::remove);
        for (Iterator<Cid> cids = completed.iterator(); cids.hasNext() && batch.size() < BATCH; ) {
            batch.add(cids.next());
            cids.remove();
        }
        batch.forEach(unknown::remove);
        Set<Cid> fresh = new HashSet<>(batch);
        boolean waits = local.isBusy() || roots.isBusy();
        try {
            if (!waits) {
                // Half of the rest, so that retries cannot starve the pass.
                batch.addAll(survey.next((BATCH - batch.size()) / 2));
            }
            batch.addAll(unknown.due(BATCH - batch.size()));
            update(page, batch, fresh);
        } catch (RuntimeException e) {
            survey.planSoon();
            throw e;
        }
        run.progress(ReportTexts.pins(unknown.size()) + " without an exact size" + survey.progress());
        if (!completed.isEmpty() || !store.unsavedCids(1).isEmpty()) {
            return Next.NOW;
        }
        return ledger.next().orSooner(unknown.next()).orSooner(waits ? WAIT_FOR_MEASUREMENTS : survey.due());
    }

    private void update(PinFeed.Page page, Set<Cid> batch, Set<Cid> fresh) {
        Map<Cid, SizeRow> taken = new HashMap<>();
        for (Cid cid : batch) {
            SizeRow unsaved = store.unsaved(cid);
            if (unsaved != null) {
                taken.put(cid, unsaved);
            }
        }
        List<Item> items = pull(batch.stream().map(ledger::read).toList());

        ledger.write(page, items);
        taken.forEach(store::forget);
        items.forEach(item -> followUp(item, fresh.contains(item.cid())));
    }

    private List<Item> pull(List<Item> items) {
        Map<Cid, SizeRow> found = exchange.ask(items.stream()
                .filter(item -> !isExact(item.size()))
                .flatMap(item -> Stream.ofNullable(item.pin()))
                .toList());
        pulled.addAndGet(found.size());
        return items.stream()
                .map(item -> {
                    Pin pin = item.pin();
                    return pin == null
                            ? item
                            : new Item(
                                    item.cid(),
                                    item.saved(),
                                    pin,
                                    SizeRow.best(pin, item.size(), found.get(item.cid())));
                })
                .toList();
    }

    private static boolean isExact(@Nullable SizeRow row) {
        return row != null && !row.estimated();
    }

    private void followUp(Item item, boolean fresh) {
        Pin pin = item.pin();
        Cid cid = item.cid();
        if (pin == null) {
            unknown.remove(cid);
            return;
        }
        SizeRow known = item.size();
        boolean here = pin.type() != PinType.META && !pin.isRemote(self);
        boolean learned = known != null && !known.equals(item.saved().size());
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
