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

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.UnfinishedIndex.Section;
import org.pinion.pintracker.common.queue.TrackerOperation;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsconnector.internal.UnavailableCopies;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.state.internal.PinState;

/**
 * Computes the statuses of CIDs from the pin set, the rows and the operations, and checks them with the IPFS node on
 * request. Thread-safe; methods read the datastore.
 */
final class StatusReader {
    private static final String UNAVAILABLE =
            PinErrors.COPY_UNAVAILABLE + ": blocks are on a failed disk or in a missing file";

    private final InstantSource clock;
    private final TrackerEngine engine;
    private final PinsetCatchUp catchUp;
    private final TrackRows rows;
    private final LocalIdentity self;
    private final Supplier<PinState> pins;
    private final Supplier<@Nullable IpfsConnector> ipfs;

    /**
     * Takes the sources of a status.
     *
     * @param clock the wall clock
     * @param engine has the operations, and corrects rows
     * @param catchUp derives corrections
     * @param rows the tracker's rows
     * @param self this peer
     * @param pins the pin set; throws {@code UNAVAILABLE} while it is unavailable
     * @param ipfs the IPFS node, or null while it is unavailable
     */
    StatusReader(
            InstantSource clock,
            TrackerEngine engine,
            PinsetCatchUp catchUp,
            TrackRows rows,
            LocalIdentity self,
            Supplier<PinState> pins,
            Supplier<@Nullable IpfsConnector> ipfs) {
        this.clock = clock;
        this.engine = engine;
        this.catchUp = catchUp;
        this.rows = rows;
        this.self = self;
        this.pins = pins;
        this.ipfs = ipfs;
    }

    /** Returns the recorded status of one CID. */
    PinInfo known(Cid cid) {
        return info(tracked(cid, pins.get()));
    }

    /** Lists the statuses that match a filter. */
    Cursor<PinInfo> all(StatusFilter filter) {
        PinState set = pins.get();
        IpfsConnector node = ipfs.get();
        if (node != null && !self.knowsNode()) {
            self.ask(node);
        }
        return candidates(set, filter)
                .map(this::info)
                .filter(info -> filter.matches(info.status().status()));
    }

    private Cursor<Tracked> candidates(PinState set, StatusFilter filter) {
        UnfinishedPins unfinished = engine.unfinished();
        if (!filter.excludes(TrackerStatus.PINNED, TrackerStatus.SHARDED, TrackerStatus.REMOTE)) {
            return unfinished.walk(set, null).filter(tracked -> tracked.pin() != null);
        }
        Cursor<Tracked> found = filter.matches(TrackerStatus.PIN_QUEUED)
                ? unfinished.list(set, Section.WAITING, Section.FAILED)
                : unfinished.list(set, Section.FAILED);
        // A pin that was removed is listed only while its unpin is open.
        return found.filter(
                tracked -> tracked.pin() != null || info(tracked).status().status() != TrackerStatus.UNPINNED);
    }

    /** Lists the CIDs that still need an operation. */
    Cursor<Cid> open() {
        return engine.unfinished()
                .list(pins.get(), Section.values())
                .filter(tracked -> TrackRules.todo(tracked, self.assignment()) != TrackRules.Todo.NOTHING)
                .filter(tracked -> !isKeptAfterUnpin(tracked))
                .map(Tracked::cid);
    }

    private boolean isKeptAfterUnpin(Tracked tracked) {
        TrackRow row = tracked.row();
        return tracked.pin() == null && row != null && !row.phase().isFailure() && engine.keepsUnpinned(tracked.cid());
    }

    private Tracked tracked(Cid cid, PinState set) {
        return new Tracked(cid, set.get(cid).orElse(null), rows.get(cid));
    }

    private PinInfo info(Tracked tracked) {
        TrackerOperation operation = engine.operations().get(tracked.cid());
        Tracked current = tracked;
        if (operation == null && TrackRules.todo(tracked, self.assignment()) != TrackRules.Todo.NOTHING) {
            // an operation may have ended since the rows were listed
            current = new Tracked(tracked.cid(), tracked.pin(), rows.get(tracked.cid()));
        }
        TrackRules.Status status = TrackRules.status(current, operation, self.assignment());
        return self.info(current, status, clock.instant());
    }

    /** Returns the status of one CID after checking its row with the IPFS node and correcting it. */
    CompletionStage<PinInfo> check(Cid cid, boolean errorsToo, InlinePermit permit) {
        TrackerOperation operation = engine.operations().get(cid);
        Tracked tracked = tracked(cid, pins.get());
        TrackRules.Status known = TrackRules.status(tracked, operation, self.assignment());
        Pin pin = tracked.pin();
        // The node may already hold a pin that has no operation yet.
        boolean settled = known.status() == TrackerStatus.PINNED
                || known.status() == TrackerStatus.PIN_QUEUED
                || known.status() == TrackerStatus.UNEXPECTEDLY_UNPINNED
                || errorsToo && known.status() == TrackerStatus.PIN_ERROR;
        if (errorsToo && pin != null && isPinnedAgain(tracked, operation)) {
            return heldMeanwhile(tracked, pin);
        }
        if (pin == null || operation != null || !settled) {
            return CompletableFuture.completedFuture(self.info(tracked, known, clock.instant()));
        }
        IpfsConnector node = ipfs.get();
        if (node == null) {
            return CompletableFuture.completedFuture(unknown(tracked, "this peer has no IpfsConnector"));
        }
        if (!self.knowsNode()) {
            self.ask(node);
        }
        return node.pinStatus(pin, permit).handle((held, failure) -> {
            if (failure != null) {
                return unknown(
                        tracked, String.valueOf(ClusterException.of(failure).getMessage()));
            }
            return engine.operations().get(cid) == null ? answered(tracked, pin, held) : info(tracked);
        });
    }

    /** The status on which other peers base a move: as {@link #check}, but a copy on a failed disk is neither present nor absent. */
    CompletionStage<PinInfo> verify(Cid cid) {
        return check(cid, true, InlinePermit.NONE).thenCompose(info -> {
            CopyState state = CopyState.of(
                    info.status().status(), info.status().error(), info.status().attemptCount());
            IpfsConnector node = ipfs.get();
            if (!(node instanceof UnavailableCopies copies) || !(state.isFailed() || state.isInProgress())) {
                return CompletableFuture.completedFuture(info);
            }

            return copies.isUnavailable(cid).thenCompose(unavailable -> {
                if (unavailable) {
                    return CompletableFuture.completedFuture(unknown(tracked(cid, pins.get()), UNAVAILABLE));
                }
                return state.mayHaveContent() ? CompletableFuture.completedFuture(info) : unlessReturned(node, info);
            });
        });
    }

    /** A copy that has returned with its disk must not pass for a failed one while its retry waits. */
    private CompletableFuture<PinInfo> unlessReturned(IpfsConnector node, PinInfo failed) {
        Tracked tracked = tracked(failed.cid(), pins.get());
        Pin pin = tracked.pin();
        return pin == null
                ? CompletableFuture.completedFuture(failed)
                : node.pinStatus(pin)
                        .thenApply(held -> held.isPinned(pin.maxDepth())
                                ? unknown(tracked, "the copy has returned, and is being pinned again")
                                : failed);
    }

    /** Every change of a pin queues it again, also at the peers that hold it. */
    private static boolean isPinnedAgain(Tracked tracked, @Nullable TrackerOperation operation) {
        TrackRow row = tracked.row();
        return operation != null
                && operation.kind() == TrackerOperation.Kind.PIN
                && row != null
                && row.phase() == TrackRow.Phase.PINNED;
    }

    /** Reports a complete copy as pinned, however long its operation waits. */
    private CompletionStage<PinInfo> heldMeanwhile(Tracked tracked, Pin pin) {
        IpfsConnector node = ipfs.get();
        if (node == null) {
            return CompletableFuture.completedFuture(unknown(tracked, "this peer has no IpfsConnector"));
        }
        return node.pinStatus(pin).handle((held, failure) -> {
            if (failure != null) {
                return unknown(tracked, ClusterException.of(failure).getMessage());
            }
            return held.isPinned(pin.maxDepth())
                    ? self.info(tracked, TrackRules.status(tracked, null, self.assignment()), clock.instant())
                    : info(tracked);
        });
    }

    private PinInfo answered(Tracked tracked, Pin pin, IpfsPinStatus held) {
        Reconciler.Correction correction = catchUp.corrected(tracked, held);
        if (correction == null) {
            TrackRules.Status status = TrackRules.status(tracked, null, self.assignment());
            return self.info(tracked, status, clock.instant());
        }
        engine.inLane(() -> engine.correct(List.of(correction)));
        Tracked corrected = new Tracked(tracked.cid(), pin, correction.row());
        return self.info(corrected, TrackRules.status(corrected, null, self.assignment()), clock.instant());
    }

    private PinInfo unknown(Tracked tracked, String error) {
        return self.info(
                tracked,
                new TrackRules.Status(TrackerStatus.CLUSTER_ERROR, clock.instant(), error, 0, false),
                clock.instant());
    }
}
