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
package org.pinion.cluster.placement;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pinion.cluster.common.Futures;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.VerifiedStatuses;
import org.pinion.common.BoundedMap;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/**
 * Asks peers about their copies in batches. A peer has one request in flight, and the CIDs that come up meanwhile share the next
 * one, so no report is older than its question. Any thread; completions may run on an event loop.
 */
final class CopyRequests {
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final Query<Request, Response> QUERY =
            new Query<>("pins.copies", Request.class, Response.class, TIMEOUT);
    private static final int MAX_BATCH = 256;
    private static final int MAX_QUEUED = 4096;
    private static final int MAX_PEERS = 10_000;
    /**
     * How long a peer is asked for each CID separately after a request has failed. It may lack the query or not trust this peer,
     * and if it is silent, its timeouts must not add up.
     */
    private static final Duration UNBATCHED = Duration.ofSeconds(30);

    private record Request(List<Cid> cids) {}

    /** The reports are in the order of the CIDs. */
    private record Response(List<CopyReport> copies) {}

    private record Waiter(Cid cid, CompletableFuture<CopyReport> report) {}

    private final PeerId self;
    private final Executors executors;
    private final Queries queries;
    private final VerifiedStatuses statuses;
    private final Part<PinState> pins;
    private final Map<PeerId, Queue<Waiter>> queued = new HashMap<>();
    private final Set<PeerId> inFlight = new HashSet<>();
    private final Map<PeerId, Long> failedNanos = new BoundedMap<>(MAX_PEERS, false);

    CopyRequests(LocalPeer peer) {
        self = peer.id();
        executors = peer.executors();
        queries = new Queries(peer.parts());
        statuses = new VerifiedStatuses(peer);
        pins = peer.part(PinState.class);
    }

    /** Answers the other peers from now on. */
    void serve() {
        queries.answer(QUERY, (caller, request) -> answer(request.cids));
    }

    private Response answer(List<Cid> cids) {
        if (cids.size() > MAX_BATCH) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    QUERY.name() + " names " + cids.size() + " CIDs, and the limit is " + MAX_BATCH);
        }
        List<CompletableFuture<CopyReport>> reports =
                cids.stream().map(cid -> askOne(self, cid, isDirect(cid))).toList();
        return new Response(Waits.await(Futures.all(reports), TIMEOUT, "checking copies"));
    }

    /** It is read before the status, which is then about that version or a later one. */
    private boolean isDirect(Cid cid) {
        return pins.get().get(cid).filter(pin -> pin.maxDepth() == 0).isPresent();
    }

    /** Adds a question, which may wait for the next {@link #flush}. The future never fails. */
    CompletableFuture<CopyReport> add(PeerId peer, Cid cid) {
        Waiter waiter = new Waiter(cid, new CompletableFuture<>());
        return !peer.equals(self) && queries.isAvailable() && offer(peer, waiter)
                ? waiter.report
                : askOne(peer, cid, false);
    }

    private synchronized boolean offer(PeerId peer, Waiter waiter) {
        Long failed = failedNanos.get(peer);
        if (failed != null && executors.nanoTime() - failed < UNBATCHED.toNanos()) {
            return false;
        }
        Queue<Waiter> queue = queued.computeIfAbsent(peer, key -> new ArrayDeque<>());
        return queue.size() < MAX_QUEUED && queue.add(waiter);
    }

    /** Sends the queued questions to a peer, unless the end of a request in flight will. */
    void flush(PeerId peer) {
        List<Waiter> batch = take(peer);
        if (!batch.isEmpty()) {
            var unused = queries.send(
                            peer,
                            QUERY,
                            new Request(batch.stream().map(Waiter::cid).toList()))
                    .thenAccept(outcome -> answered(
                            peer,
                            batch,
                            outcome.response().map(Response::copies).orElse(List.of())));
        }
    }

    private synchronized List<Waiter> take(PeerId peer) {
        Queue<Waiter> queue = queued.get(peer);
        if (queue == null || !inFlight.add(peer)) {
            return List.of();
        }
        List<Waiter> batch = new ArrayList<>();
        while (!queue.isEmpty() && batch.size() < MAX_BATCH) {
            batch.add(queue.remove());
        }
        if (queue.isEmpty()) {
            queued.remove(peer);
        }
        return batch;
    }

    private void answered(PeerId peer, List<Waiter> batch, List<CopyReport> reports) {
        boolean valid = reports.size() == batch.size();
        ended(peer, valid);
        if (!valid) {
            askEach(peer, batch);
            return;
        }
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).report.complete(reports.get(i));
        }
    }

    private void ended(PeerId peer, boolean succeeded) {
        Collection<Waiter> unbatched = List.of();
        synchronized (this) {
            inFlight.remove(peer);
            if (!succeeded) {
                failedNanos.put(peer, executors.nanoTime());
                unbatched = Objects.requireNonNullElse(queued.remove(peer), List.of());
            }
        }
        askEach(peer, unbatched);
        flush(peer);
    }

    private void askEach(PeerId peer, Collection<Waiter> waiters) {
        for (Waiter waiter : waiters) {
            var unused = askOne(peer, waiter.cid, false).thenAccept(waiter.report::complete);
        }
    }

    private CompletableFuture<CopyReport> askOne(PeerId peer, Cid cid, boolean direct) {
        return statuses.of(peer, cid, TIMEOUT)
                .handle((info, failure) -> CopyReport.of(info, direct))
                .toCompletableFuture();
    }
}
