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
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.share.ShareLimiter;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.PinMode;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.internal.DerivedPinListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.internal.SpaceRefusals;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.PeriodicRecovery;
import org.pinion.spi.pintracker.internal.PinCount;
import org.pinion.spi.pintracker.internal.PinReconciler;
import org.pinion.spi.pintracker.internal.PinRetries;
import org.pinion.spi.pintracker.internal.RetainedCopies;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.pinion.spi.pintracker.internal.UnpinnedCopies;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.TrashAnchor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class of pin trackers. A subclass decides where rows are kept and when the IPFS node is consulted.
 *
 * <p>The service is available immediately. The queue is rebuilt in the background from the index of unfinished pins and the
 * change log of the pin set, as soon as the datastore, the pin set and the node are available and whenever one of them is replaced.
 */
public abstract class AbstractTracker
        implements PinTracker,
                PinsetListener,
                DerivedPinListener,
                PinCount,
                PinReconciler,
                PinRetries,
                PeriodicRecovery,
                RetainedCopies,
                UnpinnedCopies,
                FigureSource,
                ProblemSource {
    /** Threads that serve reads and reconcile with the IPFS node. */
    private static final int WORKERS = 4;

    private static final int MAX_CALLS = 1024;
    /** The error of a task that a full or closed worker pool rejects. */
    static final String BUSY = "the pin tracker is busy or stopping";

    private static final Duration RETRY_WAIT = Duration.ofMinutes(1);
    private static final Duration RECOVER_WAIT = Duration.ofMinutes(5);
    /** After this delay the notifier of pin set changes has bound this tracker. */
    private static final Duration SETTLED = Duration.ofSeconds(1);

    private final Logger log;
    private final TrackRows rows;
    private final LocalIdentity self;
    private final Workers workers;
    private final TrackerEngine engine;
    private final PinsetCatchUp catchUp;
    private final StatusReader statuses;
    private final ShareLimiter share;
    private final List<StatusListener> listeners = new CopyOnWriteArrayList<>();
    private final Parts parts;
    private final Part<ClusterConfig> config;
    private final Part<IpfsConnector> ipfs;
    private final Part<PinState> state;
    private final Part<Datastore> store;
    /** The datastore whose rows were loaded last; owned by the lane. */
    private @Nullable Datastore known;

    /**
     * The properties in which trackers differ.
     *
     * @param name the name in threads and logs, for example {@code pintracker.map}
     * @param rows creates the row store on top of the stored rows
     * @param settings the tracker's section
     * @param missing creates the row of a pin that the node has lost
     */
    public record Kind(String name, Function<StoredRows, TrackRows> rows, TrackerSettings settings, LostRow missing) {}

    /** Creates the row of a pin that the node held and has lost. */
    @FunctionalInterface
    public interface LostRow {
        /** Returns the row; {@code nowMillis} is in milliseconds since the epoch. */
        TrackRow at(long nowMillis);
    }

    /** Starts the tracker. The services that it uses need not be available yet. */
    protected AbstractTracker(Kind kind, BundleContext context, Executors executors, Secrets secrets) {
        log = LoggerFactory.getLogger("org.pinion." + kind.name);
        parts = new Parts(context);
        config = parts.of(ClusterConfig.class);
        ipfs = parts.of(IpfsConnector.class);
        state = parts.of(PinState.class);
        store = parts.of(Datastore.class);
        InstantSource clock = executors.clock();
        self = new LocalIdentity(secrets.peerId(), this::peername);
        StoredRows stored = new StoredRows(store, state, self.assignment());
        rows = kind.rows.apply(stored);
        workers = executors.workers(kind.name, WORKERS, MAX_CALLS);
        engine = new TrackerEngine(
                executors,
                kind.settings,
                new TrackerEngine.Dependencies(
                        kind.name,
                        Boolean.parseBoolean(context.getProperty("pinion.follow")),
                        rows,
                        stored,
                        self.assignment(),
                        state,
                        ipfs,
                        store,
                        parts,
                        this::missedChanges,
                        this::unnotifiedChanges,
                        this::notifyListeners));
        catchUp = new PinsetCatchUp(new PinsetCatchUp.Dependencies(
                kind.name, clock, workers, engine, rows, stored, parts, self, kind.missing, this::missedChanges));
        statuses = new StatusReader(clock, engine, catchUp, rows, self, state::get, ipfs::now);
        share = new ShareLimiter(new ShareLimiter.Dependencies(
                log,
                engine.lane(),
                self.assignment(),
                this::pinnedAfter,
                store,
                parts.of(IpfsBlocks.class),
                this::pins,
                () -> engine.operations().queuedPins() == 0,
                this::assignmentChanged));
        ipfs.listen(this::nodeChanged);
        config.listen(this::shareChanged);
        state.listen(this::serviceChanged);
        store.listen(this::storeChanged);
        storeChanged();
        nodeChanged();
        engine.later(SETTLED, this::unnotifiedChanges);
    }

    /** Applies changed settings without a restart. */
    protected final void settings(TrackerSettings changed) {
        engine.settings(changed);
    }

    /** Cancels all operations. A successor resumes them from the pin set and the rows. */
    public final void stop() {
        engine.beginClose();
        workers.close();
        engine.close();
        parts.close();
    }

    /** Binds a listener for status changes. */
    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE,
            unbind = "removeListener")
    public final void addListener(StatusListener listener) {
        listeners.add(listener);
    }

    /** Binds a listener for operations on the IPFS node. */
    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE,
            unbind = "removeOperationListener")
    public final void addOperationListener(OperationListener listener) {
        engine.observer().add(listener);
    }

    /** Unbinds a listener for operations on the IPFS node. */
    public final void removeOperationListener(OperationListener listener) {
        engine.observer().remove(listener);
    }

    /** Unbinds a listener for status changes. */
    public final void removeListener(StatusListener listener) {
        listeners.remove(listener);
    }

    private void nodeChanged() {
        IpfsConnector node = ipfs.now();
        if (node != null) {
            self.ask(node);
        }
        serviceChanged();
    }

    /** Loads the rows that a predecessor stored. */
    private void storeChanged() {
        engine.inLane(() -> {
            Datastore current = store.now();
            if (!Objects.equals(current, known)) {
                known = current;
                if (current != null) {
                    load(current, null);
                    engine.retention().load();
                }
            }
        });
        shareChanged();
        serviceChanged();
    }

    private void shareChanged() {
        ClusterConfig current = config.now();
        if (current != null) {
            engine.inLane(() -> share.use(current.share(), store.now()));
        }
    }

    private void assignmentChanged() {
        engine.unfinished().rebuild();
        unnotifiedChanges();
    }

    private Cursor<Cid> pinnedAfter(@Nullable Cid after) {
        return rows.list(after).filter(tracked -> isPinned(tracked.row())).map(Tracked::cid);
    }

    private static boolean isPinned(@Nullable TrackRow row) {
        return row != null && row.phase() == TrackRow.Phase.PINNED;
    }

    private long pins() {
        PinState pins = state.now();
        return pins == null ? 0 : pins.size();
    }

    /** Loads in batches, so that changes of the pin set are not delayed. */
    private void load(Datastore from, @Nullable Cid after) {
        if (!from.equals(known)) {
            return;
        }
        try {
            Cid last = rows.load(after);
            if (last != null) {
                engine.inLane(() -> load(from, last));
            }
        } catch (ClusterException e) {
            log.warn("cannot load the tracker's rows, reading them from the datastore instead: {}", e.getMessage());
        }
    }

    private void serviceChanged() {
        missedChanges();
        engine.wake();
    }

    private void missedChanges() {
        PinState pins = state.now();
        IpfsConnector node = ipfs.now();
        if (pins != null && node != null && rows.isThere()) {
            catchUp.request(pins, node);
        }
    }

    private void unnotifiedChanges() {
        PinState pins = state.now();
        IpfsConnector node = ipfs.now();
        if (pins != null && node != null && rows.isThere()) {
            catchUp.requestUnnotified(pins, node);
        }
    }

    private String peername() {
        ClusterConfig current = config.now();
        return current == null ? "" : current.settings().peername();
    }

    @Override
    public final void track(Pin pin) {
        engine.track(pin);
    }

    @Override
    public final void untrack(Pin pin) {
        engine.untrack(pin);
    }

    @Override
    public final void pinned(Pin pin) {
        engine.track(pin);
    }

    @Override
    public final void unpinned(Pin pin) {
        engine.untrack(pin);
    }

    @Override
    public final void derived(DerivedPin change) {
        if (change.isRemoved()) {
            engine.untrack(change.pin());
        } else {
            engine.track(change.pin(), change.receipt());
        }
    }

    @Override
    public final void nodeCame() {
        engine.expediteRetries();
    }

    @Override
    public final long pinned() {
        return rows.count(TrackRow.Phase.PINNED);
    }

    @Override
    public final Cursor<Cid> retained() {
        ThreadClock.current().join(engine.changesProcessed());
        return engine.retention().index().list(null).filter(cid -> isPinned(rows.get(cid)));
    }

    @Override
    public final CompletionStage<Integer> release(List<Cid> cids) {
        return engine.releaseUnpinned(cids);
    }

    @Override
    public final CompletionStage<Integer> releasePins(List<Pin> released) {
        List<Pin> removed = released.stream()
                .flatMap(pin -> Stream.of(
                        pin,
                        TrashAnchor.of(pin.cid())
                                .withOptions(pin.options().toBuilder()
                                        .mode(PinMode.RECURSIVE)
                                        .build())
                                .withAllocations(pin.allocations())))
                .toList();
        CompletableFuture<?> recorded = engine.unrecorded().record(removed);
        // The copies that have rows are released even if the node cannot be asked about the others.
        return recorded.handle((all, failure) -> removed.stream().map(Pin::cid).toList())
                .thenCompose(this::release)
                .thenCombine(recorded, (count, all) -> count);
    }

    @Override
    public final List<Figure> figures() {
        return engine.figures();
    }

    @Override
    public final List<Problem> problems() {
        return engine.problems();
    }

    @Override
    public final long pinQueueSize() {
        return engine.pins().queued();
    }

    /** Returns the recorded status of one CID, without consulting the IPFS node. */
    protected final CompletionStage<PinInfo> known(Cid cid) {
        return known(cid, InlinePermit.NONE);
    }

    /** As {@link #known(Cid)}, but may read inline. */
    protected final CompletionStage<PinInfo> known(Cid cid, InlinePermit permit) {
        return read(() -> permit.call(workers, BUSY, () -> statuses.known(cid)));
    }

    /** Returns the status of one CID after checking it with the IPFS node; {@code cluster_error} if the check fails. */
    protected final CompletionStage<PinInfo> checked(Cid cid) {
        return checked(cid, InlinePermit.NONE);
    }

    /** As {@link #checked(Cid)}, but may check inline. */
    protected final CompletionStage<PinInfo> checked(Cid cid, InlinePermit permit) {
        return read(() -> permit.call(workers, BUSY, () -> statuses.check(cid, false, permit))
                .thenCompose(found -> found));
    }

    /** Waits for the pin set and the rows without occupying one of the few workers. */
    private <T> CompletionStage<T> read(Supplier<CompletionStage<T>> task) {
        return engine.changesProcessed()
                .thenCompose(
                        told -> state.call(pins -> rows.isReadable() ? task.get() : store.call(current -> task.get())));
    }

    @Override
    public final CompletionStage<PinInfo> recover(Cid cid) {
        return checked(cid).thenCompose(info -> {
            TrackerStatus status = info.status().status();
            // A pin is reported as queued before it has an operation; a retry leaves an existing one alone.
            boolean open = status == TrackerStatus.PIN_ERROR
                    || status == TrackerStatus.PIN_QUEUED
                    || status == TrackerStatus.UNPIN_ERROR
                    || status == TrackerStatus.UNEXPECTEDLY_UNPINNED;
            if (!open) {
                return CompletableFuture.completedFuture(info);
            }
            reconsiderRefused(cid::equals);
            return engine.retry(cid, true).thenCompose(queued -> known(cid));
        });
    }

    /** Reconciles the rows with the IPFS node before a listing, if the pin set is small or the rows are stale. */
    protected final void refresh(StatusFilter filter) {
        IpfsConnector node = ipfs.now();
        if (node != null) {
            catchUp.node().refresh(state.get(), node, filter);
        }
    }

    @Override
    public Cursor<PinInfo> statusAll(StatusFilter filter) {
        ThreadClock.current().join(engine.changesProcessed());
        return statuses.all(filter);
    }

    @Override
    public final void reconcile() {
        catchUp.node().reconcileNow(state.get(), ipfs.get(), NodeSync.Listing.ALWAYS, RECOVER_WAIT);
    }

    @Override
    public final CompletionStage<PinInfo> reconcile(Cid cid) {
        // Before the status is read, so that the pin cannot slip into a batch in between.
        engine.awaited().add(cid);
        return read(() -> workers.call(BUSY, () -> statuses.verify(cid)).thenCompose(found -> found))
                .whenComplete((info, failure) -> {
                    TrackerStatus status = info == null
                            ? TrackerStatus.UNDEFINED
                            : info.status().status();
                    if (status != TrackerStatus.PIN_QUEUED && status != TrackerStatus.PINNING) {
                        engine.awaited().remove(cid);
                    }
                });
    }

    @Override
    public final Cursor<PinInfo> recoverAll() {
        reconcile();
        reconsiderRefused(cid -> true);
        return recoverThose(cid -> true);
    }

    private void reconsiderRefused(Predicate<Cid> roots) {
        if (ipfs.now() instanceof SpaceRefusals node) {
            node.reconsider(roots);
        }
    }

    @Override
    public final Cursor<PinInfo> recoverRetryable() {
        catchUp.node().reconcileNow(state.get(), ipfs.get(), NodeSync.Listing.PACED, RECOVER_WAIT);
        return recoverThose(cid -> !failedPermanently(cid));
    }

    private Cursor<PinInfo> recoverThose(Predicate<Cid> wanted) {
        engine.resetDeferred();
        return statuses.open().filter(cid -> wanted.test(cid) && retried(cid)).map(statuses::known);
    }

    private boolean failedPermanently(Cid cid) {
        var known = statuses.known(cid).status();
        return known.status() == TrackerStatus.PIN_ERROR && PinErrors.isPermanent(known.error());
    }

    private void notifyListeners(Cid cid, TrackerStatus status, String error, int attempts) {
        share.changed(cid, status);
        for (StatusListener listener : listeners) {
            listener.statusChanged(cid, status, error, attempts);
        }
    }

    private boolean retried(Cid cid) {
        return Waits.await(engine.retry(cid, false), RETRY_WAIT, "queueing a pin again");
    }
}
