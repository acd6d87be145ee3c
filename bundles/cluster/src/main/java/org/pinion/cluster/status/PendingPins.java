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
package org.pinion.cluster.status;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.OwnerLookup;

/** Recognizes the writes that were acknowledged before their pins have arrived, so that no status calls them unpinned. Any thread; never blocks. */
final class PendingPins {
    /** Without a majority, a status is still wanted, and comes from this peer's records. */
    private static final Duration BARRIER_WAIT = Duration.ofSeconds(1);

    /** How long a pin may take to reach a holder. */
    private static final Duration ARRIVAL = Duration.ofSeconds(90);

    /** A pin that follows a stored write is normally tracked by all holders within this time. */
    private static final Duration TRACKING = Duration.ofSeconds(3);

    private static final Duration POLL = Duration.ofMillis(100);
    private static final int MAX_POLLS = 10;

    private final Executors executors;
    private final Workers workers;
    private final Part<RecordCommits> commits;
    private final Part<ClusterConfig> config;
    private final Part<OwnerLookup> owners;
    private final Part<PinState> state;

    PendingPins(LocalPeer peer) {
        executors = peer.executors();
        workers = peer.workers();
        commits = peer.part(RecordCommits.class);
        config = peer.part(ClusterConfig.class);
        owners = peer.part(OwnerLookup.class);
        state = peer.part(PinState.class);
    }

    /** Repeats a status for about a second while it says of a write that was just acknowledged that its content is still to be pinned. */
    CompletionStage<GlobalPinInfo> afterArrival(Cid cid, Supplier<CompletionStage<GlobalPinInfo>> status) {
        return poll(cid, status, MAX_POLLS);
    }

    private CompletionStage<GlobalPinInfo> poll(Cid cid, Supplier<CompletionStage<GlobalPinInfo>> status, int left) {
        return status.get().thenCompose(info -> {
            boolean isUnfinished = info.peers().values().stream()
                    .anyMatch(peer ->
                            peer.status() == TrackerStatus.PIN_QUEUED || peer.status() == TrackerStatus.PINNING);
            CompletionStage<Boolean> waits = left > 0 && isUnfinished
                    ? workers.call("too many concurrent calls", () -> followsAWrite(cid))
                    : CompletableFuture.completedFuture(false);
            return waits.thenCompose(again -> again
                    ? ThreadClock.current()
                            .completeOnTimeout(new CompletableFuture<>(), POLL)
                            .thenCompose(over -> poll(cid, status, left - 1))
                    : CompletableFuture.completedFuture(info));
        });
    }

    /** The content of a user's request is still to be fetched, so waiting would not change its status. */
    private boolean followsAWrite(Cid cid) {
        return state.get()
                .get(cid)
                .map(pin -> hasNewOwner(TRACKING, pin) && !OwnerMarks.isOwnedOnlyBy(pin, OwnerMarks.REQUEST))
                .orElse(true);
    }

    /** Whether an owner wants a CID for which this peer had no pin. The stage completes on a thread that may block. */
    CompletionStage<Boolean> isWanted(Cid cid) {
        RecordCommits records = commits.now();
        OwnerLookup lookup = owners.now();
        ClusterConfig current = config.now();
        if (records == null
                || lookup == null
                || current == null
                || current.settings().followerMode()) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Void> caughtUp = new CompletableFuture<>();
        var unused = records.barrier().whenComplete((reader, failure) -> caughtUp.complete(null));
        return ThreadClock.current()
                .completeOnTimeout(caughtUp, BARRIER_WAIT)
                .thenCompose(over -> workers.call("too many concurrent calls", () -> hasLiveOwner(lookup, cid)));
    }

    private boolean hasLiveOwner(OwnerLookup lookup, Cid cid) {
        Instant now = executors.clock().instant();
        return lookup.ownersOf(cid).others().stream()
                .anyMatch(owner -> !Pin.of(cid, owner.terms()).isExpired(now));
    }

    /** Whether a holder that lacks a pin is about to get it. Only the pins of owners with records are acknowledged before their holders have them. */
    boolean isOnItsWay(Pin pin) {
        return hasNewOwner(ARRIVAL, pin);
    }

    private boolean hasNewOwner(Duration age, Pin pin) {
        Instant created = pin.timestamp();
        return OwnerMarks.isMarked(pin)
                && created != null
                && executors.clock().instant().isBefore(created.plus(age));
    }

    /** A status that says {@code pin_queued} in place of {@code unpinned}. */
    static PeerPinStatus queued(PeerPinStatus status) {
        return status.status() == TrackerStatus.UNPINNED ? shownAs(TrackerStatus.PIN_QUEUED, status) : status;
    }

    /** The row of the same peer with another state, and without an error or attempts. */
    static PeerPinStatus shownAs(TrackerStatus state, PeerPinStatus status) {
        return new PeerPinStatus(
                status.peername(),
                status.ipfsPeerId(),
                status.ipfsAddresses(),
                state,
                status.timestamp(),
                "",
                0,
                false);
    }
}
