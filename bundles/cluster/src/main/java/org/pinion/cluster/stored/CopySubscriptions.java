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
package org.pinion.cluster.stored;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.pinion.cluster.common.Futures;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.VerifiedStatuses;
import org.pinion.cluster.receipts.ReceiptProofs;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.query.Queries;

/** The holder's side of a wait: reports this peer's copies, and notifies each caller once when one of them changes. Thread-safe. */
final class CopySubscriptions {
    /** Beyond this the callers are told to poll. */
    private static final int MAX_CIDS = 4 * StorageWatcher.MAX_WATCHES;

    private static final int MAX_CALLERS = 64;

    private final LocalPeer local;
    private final Lane lane;
    private final Part<PinState> state;
    private final Part<ReceiptProofs> proofs;
    private final VerifiedStatuses statuses;
    private final WatchedPinListener changes;
    private final PeerBatches notifications;
    private final Map<Cid, Subscribers> subscribers = new ConcurrentHashMap<>();
    private final AtomicBoolean expiryPlanned = new AtomicBoolean();

    private record Subscribers(List<PeerId> peers, long renewedNanos) {
        Subscribers plus(Subscribers later) {
            return new Subscribers(
                    Stream.concat(peers.stream(), later.peers.stream())
                            .distinct()
                            .limit(MAX_CALLERS)
                            .toList(),
                    later.renewedNanos);
        }
    }

    CopySubscriptions(LocalPeer local, Queries queries) {
        this.local = local;
        lane = local.executors().lane("cluster.stored.notify", MAX_CIDS);
        local.parts().untilClosed(lane::closeNow);
        state = local.part(PinState.class);
        proofs = local.part(ReceiptProofs.class);
        statuses = new VerifiedStatuses(local);
        notifications = new PeerBatches(
                lane,
                (peer, cids) -> queries.send(peer, WatchProtocol.CHANGED, new WatchProtocol.CidBatch(cids, null)));
        changes = new WatchedPinListener(local.parts(), () -> !subscribers.isEmpty(), this::changed);
    }

    /** Blocks while the tracker checks the copies. */
    WatchProtocol.ReportBatch answer(PeerId caller, WatchProtocol.CidBatch request) {
        List<Cid> roots = Objects.requireNonNullElse(request.roots(), List.of());
        List<CompletableFuture<HolderReport>> reports = request.cids().stream()
                .map(cid -> report(caller, cid, roots.contains(cid)))
                .toList();
        return new WatchProtocol.ReportBatch(
                Waits.await(Futures.all(reports), WatchProtocol.TIMEOUT, "checking copies"));
    }

    /** The subscription precedes the status, so that no change falls between them. */
    private CompletableFuture<HolderReport> report(PeerId caller, Cid cid, boolean rootSuffices) {
        boolean notifies = subscribe(caller, cid);
        Pin pin = state.get().get(cid).orElse(null);
        if (pin == null) {
            return CompletableFuture.completedFuture(HolderReport.of(CopyState.UNKNOWN, null, notifies));
        }
        ReceiptProofs receipts = proofs.now();

        CopyState root = receipts != null && rootSuffices && pin.maxDepth() != 0
                ? receipts.root(pin, () -> changed(cid))
                : CopyState.UNKNOWN;
        return statuses.of(local.id(), cid, WatchProtocol.TIMEOUT)
                .handle((info, failure) ->
                        HolderReport.of(info, pin.maxDepth() == 0, notifies).withRoot(root))
                .toCompletableFuture();
    }

    private boolean subscribe(PeerId caller, Cid cid) {
        if (subscribers.size() >= MAX_CIDS) {
            return false;
        }
        Subscribers all = subscribers.merge(
                cid, new Subscribers(List.of(caller), local.executors().nanoTime()), Subscribers::plus);
        changes.update();
        planExpiry();
        return all.peers.contains(caller);
    }

    private void changed(Cid cid) {
        Subscribers waiting = subscribers.remove(cid);
        if (waiting != null) {
            lane.executeAlways(() -> waiting.peers.forEach(peer -> notifications.offer(peer, cid)));
        }
    }

    private void planExpiry() {
        if (expiryPlanned.compareAndSet(false, true)) {
            lane.schedule(WatchProtocol.SUBSCRIPTION, this::expire);
        }
    }

    private void expire() {
        expiryPlanned.set(false);
        long now = local.executors().nanoTime();
        subscribers.values().removeIf(waiting -> now - waiting.renewedNanos >= WatchProtocol.SUBSCRIPTION.toNanos());
        changes.update();
        if (!subscribers.isEmpty()) {
            planExpiry();
        }
    }
}
