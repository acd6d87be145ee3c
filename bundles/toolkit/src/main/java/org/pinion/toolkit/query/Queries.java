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
package org.pinion.toolkit.query;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;

/** Sends and answers {@linkplain Query queries}. A peer answers itself and the peers that it trusts. Any thread. */
public final class Queries {
    /** Covers the wait for a transport that is being replaced. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final Parts parts;
    private final Part<PeerQueries> transport;

    /** Its handlers end when the parts are closed. */
    public Queries(Parts parts) {
        this.parts = parts;
        transport = parts.of(PeerQueries.class);
    }

    /** Whether queries can be sent now. Never blocks. */
    public boolean isAvailable() {
        return transport.now() != null;
    }

    /** Answers a query. The handler gets the caller and the request, on a thread that may block. */
    public <Q extends Record, R extends Record> void answer(Query<Q, R> query, BiFunction<PeerId, Q, R> handler) {
        answerWithStream(query, (caller, request) -> Cursor.of(List.of(handler.apply(caller, request))));
    }

    /** Answers a query with a cursor, which is read as the caller of {@link #stream} reads. */
    public <Q extends Record, R extends Record> void answerWithStream(
            Query<Q, R> query, BiFunction<PeerId, Q, Cursor<R>> handler) {
        parts.provide(QueryHandler.class, new QueryHandler() {
            @Override
            public String name() {
                return query.name();
            }

            @Override
            public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
                return handler.apply(caller, Documents.fromMap(request, query.request()))
                        .map(Documents::toMap);
            }
        });
    }

    /** Sends a request to one peer, which may be this one. The future never fails, and its completions must not block. */
    public <Q extends Record, R extends Record> CompletableFuture<PeerOutcome<R>> send(
            PeerId peer, Query<Q, R> query, Q request) {
        return transport
                .call(peers -> peers.call(peer, query.name(), Documents.toMap(request), query.timeout()))
                .thenApply(fields -> decode(peer, query, fields))
                .handle((response, failure) -> new PeerOutcome<>(peer, response, failure))
                .toCompletableFuture();
    }

    /** Sends a request to each peer at once, and completes as {@link #send} does with the outcomes in the order of the peers. */
    public <Q extends Record, R extends Record> CompletableFuture<List<PeerOutcome<R>>> sendEach(
            Collection<PeerId> peers, Query<Q, R> query, Function<PeerId, Q> request) {
        List<CompletableFuture<PeerOutcome<R>>> calls = peers.stream()
                .map(peer -> send(peer, query, request.apply(peer)))
                .toList();
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> calls.stream().map(call -> call.getNow(null)).toList());
    }

    /** Asks one peer, and blocks for the query's timeout at most. */
    public <Q extends Record, R extends Record> PeerOutcome<R> ask(PeerId peer, Query<Q, R> query, Q request) {
        return await(send(peer, query, request), query);
    }

    /** Asks peers at once, and blocks for the query's timeout at most. The outcomes are in the order of the peers. */
    public <Q extends Record, R extends Record> List<PeerOutcome<R>> askAll(
            Collection<PeerId> peers, Query<Q, R> query, Q request) {
        return askEach(peers, query, peer -> request);
    }

    /** As {@link #askAll}, with a request for each peer. */
    public <Q extends Record, R extends Record> List<PeerOutcome<R>> askEach(
            Collection<PeerId> peers, Query<Q, R> query, Function<PeerId, Q> request) {
        return await(sendEach(peers, query, request), query);
    }

    /** As {@link #askAll}, but returns once a response suffices. The outcomes are in the order of arrival, so that one is the last. */
    public <Q extends Record, R extends Record> List<PeerOutcome<R>> askUntil(
            Collection<PeerId> peers, Query<Q, R> query, Q request, Predicate<R> suffices) {
        List<PeerOutcome<R>> arrived = new ArrayList<>();
        CompletableFuture<List<PeerOutcome<R>>> done = new CompletableFuture<>();
        peers.forEach(peer -> send(peer, query, request).thenAccept(outcome -> {
            synchronized (arrived) {
                arrived.add(outcome);
                if (arrived.size() == peers.size()
                        || outcome.response().filter(suffices).isPresent()) {
                    done.complete(List.copyOf(arrived));
                }
            }
        }));
        return peers.isEmpty() ? List.of() : await(done, query);
    }

    /** Streams the response of one peer. Opening and reading block, and fail as {@link PeerQueries#stream} does. */
    public <Q extends Record, R extends Record> Cursor<R> stream(PeerId peer, Query<Q, R> query, Q request) {
        return transport.get().stream(peer, query.name(), Documents.toMap(request), query.timeout())
                .map(fields -> decode(peer, query, fields));
    }

    private static <R extends Record> R decode(PeerId peer, Query<?, R> query, Map<String, Object> fields) {
        try {
            return Documents.fromMap(fields, query.response());
        } catch (IllegalArgumentException e) {
            throw new ClusterException(
                    ErrorCode.INTERNAL, "the response of " + peer + " to " + query.name() + " is " + e.getMessage(), e);
        }
    }

    private static <T> T await(CompletableFuture<T> outcomes, Query<?, ?> query) {
        return Waits.await(outcomes, query.timeout().plus(GRACE), "the query " + query.name());
    }
}
