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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.KeyQueue;

/** Counts the sizes of requests as they become known, and refuses content that turns out to exceed a quota. Any thread. */
final class RequestSizeJobs {
    private static final int PAGE = 1_000;
    private static final int MAX_REMEMBERED = 10_000;

    private final RequestServices services;
    private final RequestChanges changes;
    private final Part<IpfsConnector> ipfs;
    private final Job counting;
    private final Job admission;
    private final KeyQueue<Cid> completed;

    /** Since when this peer has left each request to another one. Only the admission uses it. */
    private final Map<String, Long> leftNanos = new HashMap<>();

    private @Nullable String unfinishedPosition;
    private @Nullable String undecidedPosition;

    RequestSizeJobs(RequestServices services, RequestChanges changes) {
        this.services = services;
        this.changes = changes;
        ipfs = services.parts().of(IpfsConnector.class);
        completed = new KeyQueue<>(services.executors(), MAX_REMEMBERED);
        counting = services.job("requests.sizes", JobScope.EVERY_PEER).build(this::count);
        admission =
                services.job("requests.admission", JobScope.ONE_PEER_PER_KEY).build(this::admit);
        admission.wake();
    }

    /** Notes that the index has changed. Sizes arrive without a notification, so the jobs poll while a request waits for one. */
    void wake() {
        counting.wake();
        admission.wake();
    }

    /** Checks the requests for a CID ahead of their turn, because its pin has probably just been completed. Blocks. */
    void check(List<Request> requests) {
        for (Request request : requests) {
            if (request.size() == Request.UNCHECKED) {
                completed.add(request.cid(), Duration.ZERO);
                admission.wake();
            } else if (request.isUnfinished()) {
                services.quotas().learnSize(request);
            }
        }
    }

    private boolean hasAny(Column<String, byte[]> list) {
        return !services.rows().list(list, null).take(1).isEmpty();
    }

    private Next count(JobRun run) {
        if (!services.isReady()) {
            return RequestServices.POLL;
        }
        boolean fromStart = unfinishedPosition == null;
        List<RequestRows.Listed> page =
                services.rows().list(RequestRows.UNFINISHED, unfinishedPosition).take(PAGE);
        unfinishedPosition = next(page);
        run.progress(progress(page));
        page.forEach(listed -> services.quotas().learnSize(listed.request()));
        if (hasAny(RequestRows.UNDECIDED)) {
            checkFetches();
            return RequestServices.POLL;
        }
        return fromStart && page.isEmpty() ? Next.IDLE : RequestServices.POLL;
    }

    private Next admit(JobRun run) {
        if (!services.indexer().hasRequests()) {
            return Next.IDLE;
        }
        if (!services.isReady()) {
            return RequestServices.POLL;
        }
        long oldest = services.executors().nanoTime()
                - JobRun.TAKEOVER.multipliedBy(60).toNanos();
        leftNanos.values().removeIf(left -> left - oldest < 0);
        boolean fromStart = undecidedPosition == null;
        List<RequestRows.Listed> page =
                services.rows().list(RequestRows.UNDECIDED, undecidedPosition).take(PAGE);
        undecidedPosition = next(page);
        page.stream()
                .map(RequestRows.Listed::request)
                .sorted(Comparator.comparingLong(Request::created))
                .forEach(request -> decide(run, request));
        completed.process(run, cid -> {
            services.records().of(cid).stream()
                    .filter(request -> request.size() == Request.UNCHECKED)
                    .forEach(request -> decide(run, request));
            return Next.IDLE;
        });
        run.progress(progress(page));
        return fromStart && page.isEmpty() && completed.size() == 0 ? Next.IDLE : RequestServices.POLL;
    }

    private static @Nullable String next(List<RequestRows.Listed> page) {
        return page.size() < PAGE ? null : page.get(PAGE - 1).position();
    }

    private static String progress(List<RequestRows.Listed> page) {
        return page.isEmpty() ? "" : "at least " + page.size() + " without a size";
    }

    private boolean isMyTurn(JobRun run, Request request) {
        if (run.isMine(request.user().getBytes(StandardCharsets.UTF_8))) {
            return true;
        }
        long now = services.executors().nanoTime();
        // Evicting the eldest entry would keep a longer backlog from ever becoming overdue.
        if (leftNanos.size() < MAX_REMEMBERED) {
            leftNanos.putIfAbsent(request.key(), now);
        }
        boolean overdue = now - leftNanos.getOrDefault(request.key(), now) >= JobRun.TAKEOVER.toNanos();
        if (overdue) {
            leftNanos.remove(request.key());
        }
        return overdue;
    }

    private void decide(JobRun run, Request request) {
        Cid successor = request.pin().options().pinUpdate();
        if (!request.isVisible()) {
            boolean isNeeded = successor != null
                    && services.pins().size(successor) < 0
                    && !services.records().of(successor, request.user()).isEmpty();
            if (!isNeeded && isMyTurn(run, request)) {
                changes.end(request.cid(), () -> List.of(request));
            }
            return;
        }
        long size = services.pins().measured(request);
        // One peer decides for a user, so that two requests do not both get the last free bytes.
        if (size >= 0 && isMyTurn(run, request)) {
            String refusal = refusal(request, 0, size);
            if (!refusal.isEmpty()) {
                refuse(request, refusal);
            } else if (fitsBesideReservations(request, size)) {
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
        Set<String> counted = new HashSet<>();
        fetching.forEach((request, bytes) -> {
            if (counted.contains(request.countedAs())) {
                return;
            }
            String refusal = refusal(request, accepted.getOrDefault(request.user(), 0L), bytes);
            if (refusal.isEmpty()) {
                counted.add(request.countedAs());
                accepted.merge(request.user(), bytes, Long::sum);
            } else {
                refuse(request, refusal);
            }
        });
    }

    /** Why a request of that size does not fit, or empty. */
    private String refusal(Request request, long otherBytes, long bytes) {
        String user = request.user();
        long used = services.quotas().bytesBeside(request) + otherBytes;
        try {
            services.quotas().of(user).checkBytes(user, used, bytes, true);
            return "";
        } catch (QuotaExceededException e) {
            return e.getMessage();
        }
    }

    /** A reservation makes a request wait instead of refusing it, because its publish may still fail. */
    private boolean fitsBesideReservations(Request request, long bytes) {
        Quotas quotas = services.quotas();
        return refusal(request, quotas.reservedBytes(request.user(), quotas.of(request.user())), bytes)
                .isEmpty();
    }

    /**
     * Checks again after the write, as adds and publishes do. Under Raft, the later of two concurrent writes therefore sees the
     * earlier one. If the size no longer fits, the request becomes undecided again.
     */
    private void accept(Request request, long size) {
        ifUndecided(request, () -> {
            services.records().put(request.withSize(size));
            if (!fitsBesideReservations(request, size)) {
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
