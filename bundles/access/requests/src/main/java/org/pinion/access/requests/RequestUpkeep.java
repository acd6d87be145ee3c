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
package org.pinion.access.requests;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.StatusListener;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.state.PinCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Indexes requests, checks their sizes, completes interrupted writes, and notifies the cluster of changed records. It has no timer while
 * the cluster has no requests. The listeners never block.
 */
final class RequestUpkeep implements RecordListener, StatusListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.requests");
    private static final Duration TICK = Duration.ofSeconds(1);

    /** A change is left alone this long, because the peer that made it is normally about to complete it. */
    private static final Duration SETTLE = Duration.ofSeconds(2);

    private static final Duration RETRY = Duration.ofSeconds(30);

    private static final int MAX_DUE = 50_000;

    private final RequestServices services;
    private final RequestRecords records;
    private final RequestIndexer indexer;
    private final SharedPins pins;

    private final Executors executors;
    private final Lane lane;
    private final Lane indexing;
    private final UpkeepTurns turns;
    private final SizeChecks sizes;
    private final Part<PinOwners> owners;
    private final List<Part<?>> needed;
    private final AtomicBoolean indexQueued = new AtomicBoolean();
    private final AtomicBoolean ticking = new AtomicBoolean();
    private final Map<Cid, Long> due = new ConcurrentHashMap<>();

    private final RequestSweep sweep;
    private volatile boolean closed;

    RequestUpkeep(PeerId self, RequestServices services, RequestChanges changes) {
        this.services = services;
        records = services.records();
        indexer = services.indexer();
        pins = services.pins();

        executors = services.executors();
        lane = executors.lane("access.requests.upkeep", 16);
        indexing = executors.lane("access.requests.index", 16);
        turns = new UpkeepTurns(self, services);
        sizes = new SizeChecks(services, changes, turns);
        sweep = new RequestSweep(services, this::check, () -> closed);
        Parts parts = services.parts();
        owners = parts.of(PinOwners.class);
        needed = List.of(parts.of(Datastore.class), parts.of(ClusterRecords.class), parts.of(PinCodec.class));
    }

    /** Indexes the records, now and whenever a service that holds them is replaced. */
    void start() {
        owners.listen(sweep::request);
        needed.forEach(part -> part.listen(() -> {
            indexer.missedChanges();
            indexSoon();
        }));
        indexSoon();
    }

    @Override
    public void changed(String table, String key) {
        if (table.equals(RequestRecords.TABLE)) {
            indexer.changed(key);
            indexSoon();
            startTicking();
            if (!services.ownWrites().includes(key)) {
                checkLater(Request.cidOf(key), SETTLE);
                notifyOwners(Request.cidOf(key));
            }
        } else if (table.equals(RequestRecords.ENDS)) {
            // The peer that wrote the end may crash before it deletes the request.
            checkLater(RequestRecords.cidOfEnd(key), SETTLE);
            notifyOwners(RequestRecords.cidOfEnd(key));
        }
    }

    private void notifyOwners(Cid cid) {
        PinOwners cluster = owners.now();
        if (cluster == null || !cluster.changed(cid)) {
            sweep.request();
        }
    }

    @Override
    public void installingSnapshot() {
        indexer.orderLost();
    }

    @Override
    public void statusChanged(Cid cid, TrackerStatus status, String error, int attempts) {
        if (status == TrackerStatus.PINNED && indexer.hasRequests()) {
            checkLater(cid, SETTLE);
        }
    }

    private void checkLater(Cid cid, Duration delay) {
        if (due.size() < MAX_DUE) {
            due.merge(
                    cid,
                    executors.nanoTime() + delay.toNanos(),
                    (earlier, later) -> earlier - later < 0 ? earlier : later);
        } else {
            sweep.request();
        }
        startTicking();
    }

    private void indexSoon() {
        if (indexQueued.compareAndSet(false, true)) {
            indexing.executeAlways(this::index);
        }
    }

    private void index() {
        indexQueued.set(false);
        if (closed || needed.stream().anyMatch(part -> part.now() == null)) {
            return; // its arrival starts this again
        }
        try {
            if (indexer.compareIfNeeded(() -> closed) && (indexer.hasRequests() || records.hasEnds())) {
                sweep.request();
                startTicking();
            }
            indexer.applyPending();
        } catch (RuntimeException e) {
            LOG.warn(
                    "cannot index the pin requests, retrying: {}",
                    ClusterException.of(e).getMessage());
            indexing.schedule(UpkeepTurns.PATIENCE, this::indexSoon);
        }
    }

    private void startTicking() {
        if (!ticking.get() && ticking.compareAndSet(false, true)) {
            lane.executeAlways(() -> lane.schedule(TICK, this::tick));
        }
    }

    private void tick() {
        if (closed) {
            return;
        }
        lane.schedule(TICK, this::tick);
        if (!indexer.isCompared()) {
            indexSoon();
        }
        if (!records.isWritable() || owners.now() == null) {
            return;
        }
        turns.refresh();
        attempt("check changed requests", this::checkDue);
        if (indexer.isCompared()) {
            attempt("complete interrupted requests", this::completeInterruptedWrites);

            attempt("check the sizes of requests", sizes::step);
            attempt("compare requests and pins", sweep::step);
        }
    }

    private void attempt(String what, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.debug("cannot {} now", what, e);
        }
    }

    /** Completes the writes that a crash or a lost quorum has interrupted on this peer. */
    private void completeInterruptedWrites() {
        for (String key : services.rows().openWrites()) {
            Cid cid = Request.cidOf(key);
            if (!pins.isLocked(cid)) {
                pins.locked(cid, () -> services.rows().isWriteOpen(key) && complete(cid, key));
            }
        }
    }

    /** Pins a request that was written, unless it turns out to exceed the quota. */
    private boolean complete(Cid cid, String key) {
        Pin stored = pins.stored(cid);
        Request request = records.of(cid).stream()
                .filter(one -> one.key().equals(key))
                .findFirst()
                .orElse(null);
        if (request == null) {
            records.cancel(cid, Request.versionOf(key));
        } else if (stored == null || !OwnerMarks.of(stored).listed().contains(request.ownerId())) {
            indexer.applyPending();
            try {
                services.quotas().checkIndexed(request);
                pins.claim(request, request.pin(), List.of(), List.of());
            } catch (ClusterException e) {
                LOG.debug("the interrupted request {} ends", key, e);
                records.end(List.of(request));
            }
        }
        services.rows().endWrite(key);
        return true;
    }

    private void checkDue() {
        long start = executors.nanoTime();
        for (Map.Entry<Cid, Long> entry : due.entrySet()) {
            // The other duties of a tick must not wait for a long backlog.
            if (closed || executors.nanoTime() - start > TICK.toNanos() / 2) {
                return;
            }
            if (entry.getValue() - start <= 0 && due.remove(entry.getKey(), entry.getValue())) {
                check(entry.getKey());
            }
        }
    }

    private void check(Cid cid) {
        if (pins.isLocked(cid)) {
            // The running write may not know of the change that this check is for.
            checkLater(cid, SETTLE);
            return;
        }
        try {
            List<Request> requests = records.tidy(cid);
            if (indexer.isCompared()) {
                sizes.check(requests);
            }

        } catch (ClusterException e) {
            LOG.warn("cannot check the requests for {}, retrying: {}", cid, e.getMessage());
            checkLater(cid, RETRY);
        }
    }

    @Override
    public void close() {
        closed = true;
        indexing.close();
        lane.close();
    }
}
