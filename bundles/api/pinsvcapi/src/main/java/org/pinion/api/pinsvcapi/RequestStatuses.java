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
package org.pinion.api.pinsvcapi;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.KuboReplies;
import org.pinion.api.pinsvcapi.PinStatusJson.Status;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.access.internal.PinRequest;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.flow.Cursor;

/**
 * Describes a user's requests in the specification's terms. A request is {@code pinned} once it has its minimum of copies. It serves one
 * response on one thread, and blocks.
 */
final class RequestStatuses {
    private static final int MAX_ASKED_AHEAD = 32;

    /** Behind its page, a list asks the holders about so many requests. It counts older ones that have had a complete copy as pinned. */
    private static final int MAX_CONFIRMED = 1000;

    private final PinStatuses statuses;
    private final Delegates delegates;
    private final PinStates states;

    RequestStatuses(PinStatuses statuses, Delegates delegates, PinStates states) {
        this.states = states;
        this.statuses = statuses;
        this.delegates = delegates;
    }

    /** @param details why the request has failed; otherwise empty */
    private record Progress(PinRequest request, PinState state, String details) {}

    /** The response to a new request. */
    Status accepted(PinRequest request) {
        return describe(new Progress(request, PinState.QUEUED, ""));
    }

    Status current(PinRequest request) {
        return describe(KuboReplies.await(progress(request, true)));
    }

    /** The first requests that meet the query's conditions, and the number of all that do. */
    Window.Page page(ListQuery query, Cursor<PinRequest> newestFirst) {
        boolean anyState = query.states().size() == PinState.values().length;
        Deque<CompletionStage<Progress>> asked = new ArrayDeque<>();
        List<Progress> page = new ArrayList<>();
        long count = 0;
        long behindPage = 0;
        PinRequest next = next(query, newestFirst);
        while (next != null || !asked.isEmpty()) {
            if (next != null && anyState && page.size() + asked.size() >= query.limit()) {
                // It is behind the page, and is counted whatever its state.
                count++;
                next = next(query, newestFirst);
            } else if (next != null && asked.size() < MAX_ASKED_AHEAD) {
                asked.add(progress(next, page.size() < query.limit() || behindPage++ < MAX_CONFIRMED));
                next = next(query, newestFirst);
            } else {
                Progress progress = KuboReplies.await(asked.remove());
                if (query.states().contains(progress.state)) {
                    count++;
                    if (page.size() < query.limit()) {
                        page.add(progress);
                    }
                }
            }
        }
        // Asks all holders at once, so that the timeouts of unreachable ones do not add up.
        page.forEach(progress -> delegates.of(progress.request.pin()));
        return new Window.Page(count, page.stream().map(this::describe).toList());
    }

    /** The next request that meets all conditions but the state; null at the end. */
    private static @Nullable PinRequest next(ListQuery query, Cursor<PinRequest> newestFirst) {
        for (PinRequest request = newestFirst.next(); request != null; request = newestFirst.next()) {
            long created = Moments.of(request.created());
            if (created <= query.after()) {
                return null;
            }
            if (created < query.before() && query.matches(request.pin().options())) {
                return request;
            }
        }
        return null;
    }

    private CompletionStage<Progress> progress(PinRequest request, boolean needsMinimum) {
        if (!request.refusal().isEmpty()) {
            return CompletableFuture.completedFuture(new Progress(request, PinState.FAILED, request.refusal()));
        }
        if (request.size() >= 0) {
            return needsMinimum
                    ? states.ofFetched(request.pin()).thenApply(state -> new Progress(request, state, ""))
                    : CompletableFuture.completedFuture(new Progress(request, PinState.PINNED, ""));
        }
        return statuses.status(request.pin().cid())
                .thenCompose(info -> states.of(info, request.pin()).thenApply(state -> {
                    String details = info.peers().values().stream()
                            .map(PeerPinStatus::error)
                            .filter(error -> state == PinState.FAILED && !error.isEmpty())
                            .findFirst()
                            .orElse("");
                    return new Progress(request, state, details);
                }));
    }

    private Status describe(Progress progress) {
        PinRequest request = progress.request;
        Map<String, String> info = new LinkedHashMap<>();
        if (!progress.details.isEmpty()) {
            info.put("status_details", progress.details);
        }
        if (progress.state == PinState.PINNED && request.size() >= 0) {
            info.put("dag_size", Long.toString(request.size()));
        }
        Instant expiry = request.pin().options().expireAt();
        if (expiry != null) {
            info.put("pinned_until", expiry.toString());
        }
        return new Status(
                request.id(),
                PinObject.of(request.pin()),
                progress.state,
                Moments.of(request.created()),
                KuboReplies.await(delegates.of(request.pin())),
                info);
    }
}
