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
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.api.common.pins.KuboReplies;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.PinRequest;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/**
 * The pinning service for users: every POST is a request with an ID of its own. A CID in the place of an ID stands for the caller's
 * requests for that CID or, if there are none and the caller's role reaches all pins, for the pin itself. Any thread that may block.
 */
final class RequestCalls {
    private final Part<PinRequests> requests;
    private final Part<Peers> peers;
    private final PinStates states;
    private final CallerPart<Pinset> pinset;
    private final PinsetCalls pins;

    RequestCalls(Parts parts, PinsetCalls pins) {
        this.requests = parts.of(PinRequests.class);
        this.peers = parts.of(Peers.class);
        this.states = new PinStates(parts);
        this.pinset = new CallerPart<>(parts, Pinset.class);
        this.pins = pins;
    }

    CompletionStage<Void> list(Exchange exchange) {
        ListQuery query = ListQuery.of(exchange.request());
        try (Cursor<PinRequest> newestFirst = candidates(exchange.caller(), query)) {
            Window.Page page = statuses(exchange).page(query, newestFirst);
            return PinStatusJson.send(exchange, page.count(), page.results());
        }
    }

    private Cursor<PinRequest> candidates(Caller caller, ListQuery query) {
        PinRequests all = requests.get();
        if (query.cids().isEmpty()) {
            return all.list(caller, query.before() == Long.MAX_VALUE ? null : Instant.EPOCH.plusNanos(query.before()));
        }
        return Cursor.of(query.cids().stream()
                .flatMap(cid -> all.of(caller, cid).stream())
                .sorted(Comparator.comparing(PinRequest::created).reversed())
                .toList());
    }

    CompletionStage<Void> add(Exchange exchange, PinObject wanted) {
        exchange.auditTarget(wanted.cid().toString());
        return accept(exchange, all -> all.create(exchange.caller(), wanted.pin()));
    }

    CompletionStage<Void> get(Exchange exchange) {
        Optional<PinRequest> request = find(exchange);
        if (request.isPresent()) {
            return PinStatusJson.send(exchange, 200, statuses(exchange).current(request.get()));
        }
        if (exchange.caller().seesAllPins()) {
            return pins.get(exchange);
        }
        throw PinsetCalls.notFound(id(exchange));
    }

    CompletionStage<Void> replace(Exchange exchange, PinObject wanted) {
        Caller caller = exchange.caller();
        Optional<PinRequest> old = find(exchange);
        if (old.isPresent()) {
            exchange.auditTarget(describe(old.get()));
            return accept(exchange, all -> all.replace(caller, old.get().id(), wanted.pin()));
        }
        Cid shared = cid(exchange)
                .filter(cid -> caller.role().includes(Role.MANAGE)
                        && pinset.get(caller).get(cid).isPresent())
                .orElseThrow(() -> PinsetCalls.notFound(id(exchange)));
        return accept(
                exchange,
                all -> all.create(caller, wanted.pin())
                        .thenCompose(request -> shared.equals(wanted.cid())
                                ? CompletableFuture.completedFuture(request)
                                : pinset.call(caller, view -> view.unpin(shared))
                                        .thenApply(removed -> request)));
    }

    /** A manager's unpin would end the requests of other users too, so the caller's own requests are ended one by one. */
    CompletionStage<Void> remove(Exchange exchange) {
        Caller caller = exchange.caller();
        List<PinRequest> named = named(exchange);
        if (named.isEmpty()) {
            if (caller.role().includes(Role.MANAGE)) {
                return pins.remove(exchange);
            }
            throw PinsetCalls.notFound(id(exchange));
        }
        exchange.auditTarget(describe(named.get(0)));
        for (PinRequest request : named) {
            change(all -> all.end(caller, request.id()));
        }
        exchange.status(202).header("Content-Length", "0");
        return CompletableFuture.completedFuture(null);
    }

    private CompletionStage<Void> accept(Exchange exchange, Function<PinRequests, CompletionStage<PinRequest>> making) {
        PinRequest request;
        try {
            request = change(making);
        } catch (QuotaExceededException e) {
            return PinStatusJson.error(exchange, 409, "INSUFFICIENT_FUNDS", e.getMessage());
        }
        exchange.auditTarget(describe(request));
        return PinStatusJson.send(exchange, 202, statuses(exchange).accepted(request));
    }

    private PinRequest change(Function<PinRequests, CompletionStage<PinRequest>> change) {
        InlinePermit permit = InlinePermit.forCurrentThread();
        return KuboReplies.await(requests.call(all -> change.apply(permit.grantTo(PinRequests.class, all))));
    }

    private RequestStatuses statuses(Exchange exchange) {
        PinStatuses statuses = requests.get().view(exchange.caller()).service(PinStatuses.class);
        return new RequestStatuses(statuses, new Delegates(peers, statuses::status), states);
    }

    private Optional<PinRequest> find(Exchange exchange) {
        return named(exchange).stream().findFirst();
    }

    /** The caller's requests that the ID in the path names, newest first. */
    private List<PinRequest> named(Exchange exchange) {
        PinRequests all = requests.get();
        return cid(exchange)
                .map(cid -> all.of(exchange.caller(), cid))
                .orElseGet(
                        () -> all.get(exchange.caller(), id(exchange)).stream().toList());
    }

    private static String id(Exchange exchange) {
        return exchange.request().variable("requestid");
    }

    private static Optional<Cid> cid(Exchange exchange) {
        try {
            return Optional.of(Cid.parse(id(exchange)));
        } catch (IllegalArgumentException notACid) {
            return Optional.empty();
        }
    }

    private static String describe(PinRequest request) {
        return request.pin().cid() + " (request " + request.id() + ")";
    }
}
