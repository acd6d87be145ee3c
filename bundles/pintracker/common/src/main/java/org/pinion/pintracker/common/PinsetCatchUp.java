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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the rows with the IPFS node and queues the operations that were missed. It reads the unfinished pins in batches
 * and waits between them until few operations are left, so memory does not grow with a backlog. Thread-safe.
 */
final class PinsetCatchUp {
    private static final int STEP = 1024;
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final Logger log;
    private final InstantSource clock;
    private final Workers workers;
    private final TrackerEngine engine;
    private final NodeSync node;
    private final LocalIdentity self;
    private final AbstractTracker.LostRow missing;
    private final Runnable retry;
    private boolean running;
    private boolean again;
    private boolean unnotifiedAgain;
    private boolean caughtUp;

    /**
     * The collaborators of the catch-up.
     *
     * @param name the tracker's name in logs
     * @param clock the wall clock
     * @param workers run blocking work
     * @param engine queues the missing operations
     * @param rows the tracker's rows
     * @param stored the same rows in the datastore
     * @param parts the services of the peer
     * @param self this peer
     * @param missing creates the row of a pin that the node has lost
     * @param retry requests another run with the services that are available then
     */
    record Dependencies(
            String name,
            InstantSource clock,
            Workers workers,
            TrackerEngine engine,
            TrackRows rows,
            StoredRows stored,
            Parts parts,
            LocalIdentity self,
            AbstractTracker.LostRow missing,
            Runnable retry) {}

    PinsetCatchUp(Dependencies dependencies) {
        log = LoggerFactory.getLogger("org.pinion." + dependencies.name);
        clock = dependencies.clock;
        workers = dependencies.workers;
        engine = dependencies.engine;
        node = new NodeSync(dependencies);
        self = dependencies.self;
        missing = dependencies.missing;
        retry = dependencies.retry;
    }

    NodeSync node() {
        return node;
    }

    /** Queues all missing operations, now or after the current run. */
    synchronized void request(PinState pins, IpfsConnector ipfs) {
        if (running) {
            again = true;
            return;
        }
        running = true;

        updateIndex()
                .thenCompose(current -> node.reconcile(pins, ipfs, NodeSync.Listing.IF_DIFFERENT))
                .whenComplete((nothing, failure) -> {
                    if (failure == null) {
                        begin(pins, ipfs, tracked -> true);
                        return;
                    }
                    log.info(
                            "waiting for the IPFS node to list its pins: {}",
                            ClusterException.of(failure).getMessage());
                    stop();
                    engine.later(RETRY, retry);
                });
    }

    /**
     * Queues the changes of which the tracker was not notified, now or after the current run. It neither reconciles nor
     * retries failures. It does nothing before the first run, which covers everything.
     */
    synchronized void requestUnnotified(PinState pins, IpfsConnector ipfs) {
        if (running) {
            unnotifiedAgain = true;
        } else if (caughtUp) {
            running = true;

            begin(pins, ipfs, this::isUnnotified);
        }
    }

    private boolean isUnnotified(Tracked tracked) {
        TrackRow row = tracked.row();
        Pin pin = tracked.pin();
        return row == null
                || row.phase() == TrackRow.Phase.PINNED
                || (pin == null || self.assignment().isElsewhere(pin)) && row.phase() != TrackRow.Phase.UNPIN_ERROR;
    }

    private synchronized void stop() {
        running = false;
        again = false;
        unnotifiedAgain = false;
    }

    private CompletableFuture<Boolean> updateIndex() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        engine.lane().executeAlways(() -> engine.unfinished().update().thenAccept(done::complete));
        return done;
    }

    private void begin(PinState pins, IpfsConnector ipfs, Predicate<Tracked> wanted) {
        updateIndex().thenAccept(indexed -> submit(() -> step(pins, ipfs, null, wanted, indexed)));
    }

    private void step(
            PinState pins, IpfsConnector ipfs, @Nullable Cid after, Predicate<Tracked> wanted, boolean indexed) {
        List<Cid> open = new ArrayList<>();
        Cid last = after;
        boolean more = false;
        try (Cursor<Tracked> all = engine.unfinished().after(pins, after, indexed)) {
            Tracked tracked = all.next();
            while (tracked != null && open.size() < STEP) {
                last = tracked.cid();
                if (wanted.test(tracked) && TrackRules.todo(tracked, self.assignment()) != TrackRules.Todo.NOTHING) {
                    open.add(last);
                }
                tracked = all.next();
            }
            more = tracked != null;
        } catch (ClusterException e) {
            log.warn("catching up with the pin set is interrupted: {}", e.getMessage());
            if (indexed && e instanceof CorruptDataException) {
                engine.inLane(engine.unfinished()::rebuild);
                submit(() -> step(pins, ipfs, after, wanted, false));
                return;
            }
        }
        Cid next = last;
        Runnable then = more ? () -> submit(() -> step(pins, ipfs, next, wanted, indexed)) : () -> ended(pins, ipfs);
        if (open.isEmpty()) {
            then.run();
        } else {
            engine.retryAll(open, then);
        }
    }

    private synchronized void ended(PinState pins, IpfsConnector ipfs) {
        running = false;
        caughtUp = true;
        if (again) {
            again = false;
            unnotifiedAgain = false;
            request(pins, ipfs);
        } else if (unnotifiedAgain) {
            unnotifiedAgain = false;
            requestUnnotified(pins, ipfs);
        } else {

            engine.resetDeferred();
        }
    }

    private void submit(Runnable task) {
        try {
            workers.execute(task);
        } catch (RejectedExecutionException full) {
            stop();
            log.debug("catching up ends: {}", full.getMessage());
        }
    }

    /** Returns the correction that the node's status of one CID implies, or null if the row is right. */
    Reconciler.@Nullable Correction corrected(Tracked tracked, IpfsPinStatus held) {
        return Reconciler.correct(tracked, held, self.assignment(), missing, clock.millis());
    }
}
