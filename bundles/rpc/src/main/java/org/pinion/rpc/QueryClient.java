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
package org.pinion.rpc;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcException;

/** Sends queries to the handlers of this peer directly, and to those of other peers by RPC. */
@Component(service = PeerQueries.class)
public final class QueryClient implements PeerQueries {
    private static final int MAX_CALLS = 64;
    private static final int MAX_WAITING = 1024;

    /** An offline member is still tried, since it may just have returned, but it must not hold up every command that asks all members. */
    private static final Duration OFFLINE_TIMEOUT = Duration.ofSeconds(2);

    private final Parts parts;
    private final Part<RpcServer> server;
    private final Part<RpcClient> client;
    private final Part<PeerNames> members;
    private final Workers workers;

    /** Looks the server up lazily, because it references the handlers, which may reference this service. */
    @Activate
    public QueryClient(BundleContext context, @Reference Executors executors) {
        parts = new Parts(context);
        server = parts.of(RpcServer.class);
        client = parts.of(RpcClient.class);
        members = parts.of(PeerNames.class);
        workers = executors.workers("rpc-query", MAX_CALLS, MAX_WAITING);
    }

    @Deactivate
    void close() {
        parts.close();
        workers.close();
    }

    @Override
    public Cursor<Map<String, Object>> stream(PeerId peer, String name, Map<String, ?> request, Duration idleTimeout) {
        QueryFrame frame = QueryResponse.request(name, request);
        RpcServer local = server.get();
        if (!peer.equals(local.id()) && client.now() instanceof RpcCaller caller) {
            caller.count(name);
        }
        Cursor<QueryFrame> frames;
        try {
            frames = peer.equals(local.id())
                    ? local.answer(peer, frame)
                    : client.get().stream(peer, QueryFrame.METHOD, Cursor.of(List.of(frame)), limit(peer, idleTimeout));
        } catch (RpcException e) {
            throw translate(name, e);
        }
        return new Cursor<>() {
            @Override
            public @Nullable Map<String, Object> next() {
                try {
                    QueryFrame next = frames.next();
                    return next == null ? null : QueryResponse.document(next);
                } catch (RpcException e) {
                    throw translate(name, e);
                } catch (IllegalArgumentException e) {
                    throw new ClusterException(ErrorCode.INTERNAL, peer + ": " + e.getMessage(), e);
                }
            }

            @Override
            public void close() {
                frames.close();
            }
        };
    }

    @Override
    public CompletableFuture<Map<String, Object>> call(
            PeerId peer, String name, Map<String, ?> request, Duration longest) {
        Duration timeout = limit(peer, longest);
        CompletableFuture<Map<String, Object>> result = new CompletableFuture<>();
        if (client.now() instanceof RpcCaller caller && caller.sharesStreamWith(peer)) {
            CompletableFuture<QueryFrame> response;
            try {
                response = caller.query(peer, name, QueryResponse.request(name, request), timeout);
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(ClusterException.of(e));
            }
            response.whenComplete((frame, failure) -> {
                if (failure != null) {
                    result.completeExceptionally(translate(name, timeout, failure));
                    return;
                }
                try {
                    result.complete(QueryResponse.document(frame));
                } catch (IllegalArgumentException e) {
                    result.completeExceptionally(
                            new ClusterException(ErrorCode.INTERNAL, peer + ": " + e.getMessage(), e));
                } catch (ClusterException e) {
                    result.completeExceptionally(e);
                }
            });
            result.whenComplete((document, failure) -> {
                if (result.isCancelled()) {
                    response.cancel(false);
                }
            });
            return result;
        }
        CompletableFuture<Map<String, Object>> first = workers.call("too many concurrent queries", () -> {
            try (Cursor<Map<String, Object>> response = stream(peer, name, request, timeout)) {
                return Objects.requireNonNullElse(response.next(), Map.of());
            }
        });
        first.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).whenComplete((document, failure) -> {
            if (failure == null) {
                result.complete(document);
            } else {
                result.completeExceptionally(translate(name, timeout, failure));
            }
        });
        return result;
    }

    private static ClusterException translate(String name, Duration timeout, Throwable failure) {
        if (failure instanceof TimeoutException) {
            return new ClusterException(
                    ErrorCode.UNAVAILABLE, "no response to " + name + " within " + timeout.toMillis() + " ms");
        }
        return failure instanceof RpcException refused ? translate(name, refused) : ClusterException.of(failure);
    }

    private Duration limit(PeerId peer, Duration timeout) {
        PeerNames known = members.now();
        return known != null
                        && timeout.compareTo(OFFLINE_TIMEOUT) > 0
                        && known.offlineSince(peer).isPresent()
                ? OFFLINE_TIMEOUT
                : timeout;
    }

    private static ClusterException translate(String name, RpcException failure) {
        return switch (failure.kind()) {
            case SERVER ->
                new ClusterException(
                        ErrorCode.NOT_SUPPORTED,
                        "that peer runs IPFS Cluster or no bundle that answers " + name,
                        failure);
            case AUTHORIZATION ->
                new ClusterException(ErrorCode.UNAVAILABLE, "that peer does not trust this one", failure);
            case CLIENT, METHOD -> new ClusterException(ErrorCode.UNAVAILABLE, failure.getMessage(), failure);
        };
    }
}
