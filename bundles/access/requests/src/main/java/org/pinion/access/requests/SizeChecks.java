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

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;

/** Counts the sizes of requests as they become known, and refuses content that turns out to exceed a quota. Blocks; for one thread. */
final class SizeChecks {
    private static final int PAGE = 1_000;

    private final RequestServices services;
    private final RequestChanges changes;
    private final UpkeepTurns turns;
    private final Part<IpfsConnector> ipfs;
    private String unfinishedPosition = "";
    private String undecidedPosition = "";

    SizeChecks(RequestServices services, RequestChanges changes, UpkeepTurns turns) {
        this.services = services;
        this.changes = changes;
        this.turns = turns;
        ipfs = services.parts().of(IpfsConnector.class);
    }

    /** Checks the running fetches, and the next page of the requests that wait for a size. */
    void step() {
        List<RequestRows.Listed> unfinished = services.rows().page(RequestRows.UNFINISHED, unfinishedPosition, PAGE);
        unfinishedPosition = next(unfinished);
        unfinished.forEach(listed -> services.quotas().learnSize(listed.request()));
        List<RequestRows.Listed> undecided = services.rows().page(RequestRows.UNDECIDED, undecidedPosition, PAGE);
        undecidedPosition = next(undecided);
        if (!undecided.isEmpty() || !undecidedPosition.isEmpty()) {
            checkFetches();
        }
        undecided.stream()
                .map(RequestRows.Listed::request)
                .sorted(Comparator.comparingLong(Request::created))
                .forEach(this::decide);
    }

    private static String next(List<RequestRows.Listed> page) {
        return page.size() < PAGE ? "" : page.get(PAGE - 1).position();
    }

    /** Checks the requests for a CID ahead of their turn, because its pin has probably just been completed. */
    void check(List<Request> requests) {
        for (Request request : requests) {
            if (request.size() == Request.UNCHECKED) {
                decide(request);
            } else if (request.isUnfinished()) {
                services.quotas().learnSize(request);
            }
        }
    }

    private void decide(Request request) {
        Cid successor = request.pin().options().pinUpdate();
        if (!request.isVisible()) {
            boolean isNeeded = successor != null
                    && services.pins().size(successor) < 0
                    && !services.records().of(successor, request.user()).isEmpty();
            if (!isNeeded && turns.isDue(request.user(), request.key())) {
                changes.end(request.cid(), () -> List.of(request));
            }
            return;
        }
        long size = services.pins().measured(request);
        // One peer decides for a user, so that two requests do not both get the last free bytes.
        if (size >= 0 && turns.isDue(request.user(), request.key())) {
            String refusal = refusal(request.user(), 0, size);
            if (!refusal.isEmpty()) {
                refuse(request, refusal);
            } else if (fitsBesideReservations(request.user(), size, 0)) {
                accept(request, size);
            }
        }
    }

    /** Stops content that is far too large long before it is complete. */
    private void checkFetches() {
        if (!(ipfs.now() instanceof PinMeter meter)) {
            return;
        }
        Map<Request, Long> fetching =
                new TreeMap<>(Comparator.comparingLong(Request::created).thenComparing(Request::key));
        meter.fetchedBytes()
                .forEach((cid, bytes) -> services.records().of(cid).stream()
                        .filter(request -> request.size() == Request.UNCHECKED)
                        .forEach(request -> fetching.put(request, bytes)));
        Map<String, Long> accepted = new HashMap<>();
        fetching.forEach((request, bytes) -> {
            String refusal = refusal(request.user(), accepted.getOrDefault(request.user(), 0L), bytes);
            if (refusal.isEmpty()) {
                accepted.merge(request.user(), bytes, Long::sum);
            } else {
                refuse(request, refusal);
            }
        });
    }

    /** Why the bytes do not fit, or empty. Replaced requests do not count, because they end when their successors are complete. */
    private String refusal(String user, long otherBytes, long bytes) {
        services.indexer().applyPending();
        long used = services.rows().usage(user).bytes() + services.quotas().publishedBytes(user) + otherBytes;
        try {
            services.quotas().of(user).checkBytes(user, used, bytes, true);
            return "";
        } catch (QuotaExceededException e) {
            return e.getMessage();
        }
    }

    /**
     * A reservation makes a request wait instead of refusing it, because its publish may still fail.
     *
     * @param countedBytes how many of the bytes the usage includes already
     */
    private boolean fitsBesideReservations(String user, long bytes, long countedBytes) {
        long reserved = services.quotas().reservedBytes(user, services.quotas().of(user));
        return refusal(user, reserved - countedBytes, bytes).isEmpty();
    }

    /**
     * Checks again after the write, as adds and publishes do. Under Raft, the later of two concurrent writes therefore sees the
     * earlier one. If the size no longer fits, the request becomes undecided again.
     */
    private void accept(Request request, long size) {
        ifUndecided(request, () -> {
            services.records().put(request.withSize(size));
            if (!fitsBesideReservations(request.user(), size, size)) {
                services.records().put(request);
            }
        });
    }

    private void refuse(Request request, String reason) {
        ifUndecided(request, () -> services.records().put(request.refused(reason)));
    }

    private void ifUndecided(Request request, Runnable write) {
        services.pins().locked(request.cid(), () -> {
            boolean isUndecided = services.records().of(request.cid(), request.user()).stream()
                    .anyMatch(stored -> stored.version() == request.version() && stored.size() == Request.UNCHECKED);
            if (isUndecided) {
                write.run();
                services.pins().reconcile(request.cid());
            }
            return isUndecided;
        });
    }
}
