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
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.api.pinsvcapi.PinStatusJson.Status;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.access.Caller;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinIndexes;

/**
 * The pinning service on the pin set itself, as operators use it. The cluster has one pin for each CID, so the CID is the request ID
 * and pinning it again changes its pin. Any thread that may block.
 */
final class PinsetCalls {
    private static final int MAX_CANDIDATES = 100;
    private static final StatusFilter UNFINISHED = StatusFilter.parse("error,pin_queued,pinning,unexpectedly_unpinned");

    private final Executors executors;
    private final PinStates states;
    private final Listing listing;
    private final CallerPart<Pinset> pinset;
    private final CallerPart<PinStatuses> statuses;
    private final CallerPart<PinIndexes> indexes;
    private final Part<Peers> peers;

    PinsetCalls(Parts parts, Executors executors) {
        this.executors = executors;
        this.states = new PinStates(parts);
        this.listing = new Listing(executors::nanoTime, states);
        this.pinset = new CallerPart<>(parts, Pinset.class);
        this.statuses = new CallerPart<>(parts, PinStatuses.class);
        this.indexes = new CallerPart<>(parts, PinIndexes.class);
        this.peers = parts.of(Peers.class);
    }

    /** For operators only, because all callers share the cached pages. */
    CompletionStage<Void> list(Exchange exchange) {
        ListQuery query = ListQuery.of(exchange.request());
        Collection<Cid> few = query.cids().isEmpty() ? fewCandidates(query, exchange.caller()) : query.cids();
        if (few == null) {
            Window.Page page = listing.page(
                    query,
                    pinset.get(exchange.caller()),
                    statuses.get(exchange.caller()),
                    indexes.get(exchange.caller()));
            return PinStatusJson.send(exchange, page.count(), page.results());
        }
        List<CompletableFuture<GlobalPinInfo>> asked = new ArrayList<>();
        for (Cid cid : few) {
            asked.add(statuses.call(exchange.caller(), all -> all.status(cid)).toCompletableFuture());
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> indexes.call(exchange.caller(), rows -> {
                    List<Status> found = new ArrayList<>();
                    asked.forEach(answer -> offer(query, rows, answer.join(), found));
                    found.sort(Comparator.comparingLong(Status::created).reversed());
                    return PinStatusJson.send(
                            exchange, found.size(), found.subList(0, Math.min(found.size(), query.limit())));
                }));
    }

    /** The pins that can meet a query according to an index; null if there is no such index, or they are too many to ask for singly. */
    private @Nullable List<Cid> fewCandidates(ListQuery query, Caller caller) {
        String name = query.name();
        Cursor<Cid> candidates;
        if (name != null && !name.isEmpty() && query.match() == ListQuery.Match.EXACT) {
            candidates = indexes.get(caller).named(name).map(Pin::cid);
        } else if (!query.states().contains(PinState.PINNED)) {
            candidates = statuses.get(caller).statusAll(UNFINISHED).map(GlobalPinInfo::cid);
        } else {
            return null;
        }
        List<Cid> found = candidates.take(MAX_CANDIDATES + 1);
        Pinset pins = pinset.get(caller);
        return found.size() > MAX_CANDIDATES
                ? null
                : found.stream()
                        .filter(cid -> pins.get(cid)
                                .filter(pin -> pin.type() == PinType.DATA || pin.type() == PinType.META)
                                .isPresent())
                        .toList();
    }

    private void offer(ListQuery query, PinIndexes rows, GlobalPinInfo pin, List<Status> into) {
        states.of(pin).ifPresent(state -> {
            long created = created(rows, pin.cid(), pin.created());
            if (query.wants(pin, state, created)) {
                into.add(Status.of(pin, state, created));
            }
        });
    }

    /** The time that listings give this pin, which depends on the others of its second. */
    private static long created(PinIndexes rows, Cid cid, @Nullable Instant made) {
        Moments moments = new Moments();
        long second = Moments.second(made);
        if (second > 0) {
            try (Cursor<Cid> others = rows.madeIn(second)) {
                for (Cid other = others.next(); other != null && other.compareTo(cid) < 0; other = others.next()) {
                    moments.next(other, made);
                }
            }
        }
        return moments.next(cid, made);
    }

    CompletionStage<Void> add(Exchange exchange, PinObject wanted) {
        return pinset.call(exchange.caller(), InlinePermit.forCurrentThread(), pins -> pins.pin(wanted.pin()))
                .thenCompose(pin -> accepted(exchange, wanted, pin));
    }

    CompletionStage<Void> get(Exchange exchange) {
        Cid cid = requestId(exchange);
        return statuses.call(exchange.caller(), all -> all.status(cid))
                .thenCompose(info -> pinset.call(
                        exchange.caller(),
                        pins -> indexes.call(exchange.caller(), rows -> {
                            PinState state = states.of(info).orElseGet(() -> {
                                requirePinned(pins, cid);
                                return PinState.QUEUED;
                            });
                            return PinStatusJson.send(
                                    exchange, 200, Status.of(info, state, created(rows, cid, info.created())));
                        })));
    }

    /** The new pin is durable before the old one is removed; with the same CID there is nothing to remove. */
    CompletionStage<Void> replace(Exchange exchange, Cid old, PinObject wanted) {
        Pinset pins = pinset.get(exchange.caller());
        requirePinned(pins, old);
        return pins.pin(wanted.pin())
                .thenCompose(pin -> old.equals(pin.cid())
                        ? CompletableFuture.completedFuture(pin)
                        : pins.unpin(old).thenApply(removed -> pin))
                .thenCompose(pin -> accepted(exchange, wanted, pin));
    }

    CompletionStage<Void> remove(Exchange exchange) {
        Cid cid = requestId(exchange);
        return pinset.call(exchange.caller(), pins -> pins.unpin(cid))
                .thenAccept(removed -> exchange.status(202).header("Content-Length", "0"));
    }

    private CompletionStage<Void> accepted(Exchange exchange, PinObject wanted, Pin pin) {
        Instant made = pin.timestamp() == null ? executors.clock().instant() : pin.timestamp();
        exchange.auditTarget(pin.cid().toString());
        return new Delegates(peers, cid -> statuses.call(exchange.caller(), all -> all.status(cid)))
                .of(pin)
                .thenCompose(delegates -> indexes.call(exchange.caller(), rows -> {
                    long created = created(rows, pin.cid(), made);
                    return PinStatusJson.send(exchange, 202, new Status(wanted, PinState.QUEUED, created, delegates));
                }));
    }

    private static void requirePinned(Pinset pins, Cid cid) {
        if (pins.get(cid).isEmpty()) {
            throw notFound(cid.toString());
        }
    }

    /** Request ids are CIDs here, so another text is one that was never given out. */
    static Cid requestId(Exchange exchange) {
        String text = exchange.request().variable("requestid");
        try {
            return Cid.parse(text);
        } catch (IllegalArgumentException e) {
            throw notFound(text);
        }
    }

    static ClusterException notFound(String requestId) {
        return new ClusterException(ErrorCode.NOT_FOUND, "no pin with requestid " + requestId);
    }
}
