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
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.state.internal.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when and how the rows are reconciled with the IPFS node: by digest if that shows no difference, else by a listing. Thread-safe. */
final class NodeSync {
    private static final String LISTING = "listing the pins of the IPFS node";

    /** Pin sets up to this size are reconciled before each status listing, as in the reference. */
    private static final long SMALL = 2_000;

    private static final Duration SMALL_WAIT = Duration.ofSeconds(2);

    /** Larger pin sets are reconciled in the background, at most once in this interval. */
    private static final Duration REFRESH = Duration.ofMinutes(1);

    /** The pause after a listing is this multiple of the time that it took beyond {@link #NEGLIGIBLE}. */
    private static final int PAUSE_FACTOR = 50;

    private static final Duration NEGLIGIBLE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofDays(1);

    private final Logger log;
    private final PinsetCatchUp.Dependencies tracker;
    private final TrackerEngine engine;
    private final NodeDigestCheck digests;
    private CompletableFuture<Boolean> checking = CompletableFuture.completedFuture(false);
    private CompletableFuture<Void> listing = CompletableFuture.completedFuture(null);
    private volatile Instant reconciled = Instant.EPOCH;
    private volatile Instant pausedUntil = Instant.EPOCH;

    /** When a reconciliation lists the node's pins. */
    enum Listing {
        /** An operator has asked for it. */
        ALWAYS,
        /** Unless the digests agree. */
        IF_DIFFERENT,
        /** Unless the digests agree or a long listing has just ended. */
        PACED
    }

    NodeSync(PinsetCatchUp.Dependencies tracker) {
        log = LoggerFactory.getLogger("org.pinion." + tracker.name());
        this.tracker = tracker;
        engine = tracker.engine();
        digests = new NodeDigestCheck(tracker);
    }

    /** Prepares a status listing. A large pin set is reconciled in the background, and only for a request that reads all of it anyway. */
    void refresh(PinState pins, IpfsConnector ipfs, StatusFilter filter) {
        if (pins.size() <= SMALL) {
            try {
                reconcileNow(pins, ipfs, Listing.IF_DIFFERENT, SMALL_WAIT);
            } catch (ClusterException e) {
                log.debug("reporting the recorded statuses without reconciling: {}", e.getMessage());
            }
        } else if (filter.matches(TrackerStatus.PINNED)
                && tracker.clock().instant().isAfter(reconciled.plus(REFRESH))) {
            reconcile(pins, ipfs, Listing.PACED);
        }
    }

    /** Reconciles and waits for the result. */
    void reconcileNow(PinState pins, IpfsConnector ipfs, Listing when, Duration atMost) {
        try {
            Waits.await(reconcile(pins, ipfs, when), atMost, LISTING);
        } catch (ClusterException e) {
            throw new ClusterException(e.code(), "could not get pinset from IPFS: " + e.getMessage(), e);
        }
    }

    /** Starts a reconciliation, or joins the running one. */
    synchronized CompletableFuture<Void> reconcile(PinState pins, IpfsConnector ipfs, Listing when) {
        reconciled = tracker.clock().instant();
        tracker.self().ask(ipfs);
        if (when == Listing.ALWAYS || !listing.isDone()) {
            return list(pins, ipfs);
        }
        if (checking.isDone()) {
            checking = digests.agrees(pins);
        }
        return checking.thenCompose(agrees -> agrees || (when == Listing.PACED && isPaused(pins))
                ? CompletableFuture.completedFuture(null)
                : list(pins, ipfs));
    }

    private boolean isPaused(PinState pins) {
        return pins.size() > SMALL && tracker.clock().instant().isBefore(pausedUntil);
    }

    private synchronized CompletableFuture<Void> list(PinState pins, IpfsConnector ipfs) {
        if (listing.isDone()) {
            Instant start = tracker.clock().instant();
            Reconciler reconciler =
                    new Reconciler(pins, tracker.rows(), ipfs, tracker.self().assignment(), tracker.missing(), start);
            CompletableFuture<Void> compared = new CompletableFuture<>();
            tracker.stored().refreshTimes(true);
            listing = compared.whenComplete((nothing, failure) -> {
                tracker.stored().refreshTimes(false);
                reconciler.close();
                if (failure == null) {
                    listed(start, reconciler.foreign());
                }
            });

            compare(reconciler, compared);
        }
        return listing;
    }

    /** Applies each batch of corrections before the next, because those of a whole pin set could exhaust memory. */
    private void compare(Reconciler reconciler, CompletableFuture<Void> done) {
        tracker.workers()
                .call(AbstractTracker.BUSY, reconciler::nextBatch)
                .thenAcceptAsync(engine::correct, engine::inLane)
                .whenComplete((nothing, failure) -> {
                    if (failure != null) {
                        done.completeExceptionally(failure);
                    } else if (reconciler.hasMore()) {
                        compare(reconciler, done);
                    } else {
                        done.complete(null);
                    }
                });
    }

    private void listed(Instant start, long foreign) {
        Instant now = tracker.clock().instant();
        Duration pause = Duration.between(start, now).minus(NEGLIGIBLE).multipliedBy(PAUSE_FACTOR);
        pausedUntil = now.plus(pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE);
        engine.inLane(() -> {
            try {
                digests.listed(foreign);
            } catch (ClusterException e) {
                log.debug("the node's pins will be listed again: {}", e.getMessage());
            }
        });
    }
}
