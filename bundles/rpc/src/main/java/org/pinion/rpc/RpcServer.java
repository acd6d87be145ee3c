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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Offenders;
import org.pinion.libp2p.api.ProtocolException;
import org.pinion.libp2p.api.Stream;
import org.pinion.rpc.Frames.ServiceId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.observations.Operation;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.observations.Span;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.rpc.RpcException;
import org.pinion.spi.rpc.RpcException.Kind;
import org.pinion.spi.rpc.RpcMethods;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the calls of other peers, which share a stream or have one each. */
@Component(service = RpcServer.class, immediate = true)
public final class RpcServer {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.rpc");
    /** Framework property that {@code ipfs-cluster-follow} sets. */
    private static final String FOLLOW = "pinion.follow";

    /** A caller has one, and those that it has retired or left on a dead connection. */
    private static final int MAX_SHARED_STREAMS_OF_A_PEER = 16;

    private final Host host;
    private final Executors executors;
    private final Parts parts;
    private final Part<TrustPolicy> trust;
    private final ServerMethods methods;
    private final CallScheduler scheduler;
    private final Offenders offenders = new Offenders();

    /** The shared streams of each peer, oldest first. Its lock also guards {@link #closed}. */
    private final Map<PeerId, Deque<IncomingCalls>> shared = new HashMap<>();

    private boolean closed;

    /** Hear of every call. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<OperationListener> listeners = List.of();

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<QueryHandler> queryHandlers = List.of();

    /** Begins to serve the RPC protocol on the cluster host. */
    @Activate
    public RpcServer(
            BundleContext context,
            @Reference(target = "(pinion.host=cluster)") Host host,
            @Reference Executors executors) {
        this.host = host;
        this.executors = executors;
        parts = new Parts(context);
        trust = parts.of(TrustPolicy.class);
        methods = new ServerMethods(parts);
        methods.serveQueries(this::answer);
        if (Boolean.parseBoolean(context.getProperty(FOLLOW))) {
            // A follower's IPFS node belongs to a volunteer and may hold unpinned data that is not the cluster's.
            methods.close(RpcMethods.CLUSTER_REPO_GC_LOCAL);
        }
        scheduler = new CallScheduler(executors);
        host.handle(CallMessage.PROTOCOL, this::acceptShared);
        host.handle(Versions.RPC_PROTOCOL, this::accept);
        host.handle(Traced.PROTOCOL, this::accept);
    }

    /** Stops serving; calls under way end with a reset. */
    @Deactivate
    void close() {
        host.unhandle(Versions.RPC_PROTOCOL);
        host.unhandle(Traced.PROTOCOL);
        host.unhandle(CallMessage.PROTOCOL);
        List<IncomingCalls> open = new ArrayList<>();
        synchronized (shared) {
            closed = true;
            shared.values().forEach(open::addAll);
        }
        open.forEach(IncomingCalls::close);
        parts.close();
        scheduler.close();
    }

    PeerId id() {
        return host.id();
    }

    Cursor<QueryFrame> answer(PeerId caller, QueryFrame request) {
        return new QueryResponse(queryHandlers, caller, request);
    }

    private void acceptShared(Stream stream) {
        PeerId peer = stream.remotePeer();
        IncomingCalls calls =
                new IncomingCalls(peer, scheduler, this::respond, executors::nanoTime, reason -> ended(peer, reason));
        IncomingCalls surplus = calls;
        synchronized (shared) {
            if (!closed) {
                Deque<IncomingCalls> open = shared.computeIfAbsent(peer, id -> new ArrayDeque<>());
                open.add(calls);
                surplus = open.size() > MAX_SHARED_STREAMS_OF_A_PEER ? open.remove() : null;
            }
        }
        if (surplus != null) {
            surplus.close();
        }
        calls.serve(stream);
    }

    private void ended(PeerId peer, Throwable reason) {
        synchronized (shared) {
            shared.computeIfPresent(peer, (id, open) -> {
                open.removeIf(IncomingCalls::hasEnded);
                return open.isEmpty() ? null : open;
            });
        }
        if (reason instanceof ProtocolException && offenders.isNew(peer)) {
            LOG.warn("calls of {} break the rules and are reset; this is logged once: {}", peer, reason.getMessage());
        }
    }

    /** Runs one call of a shared stream. */
    private CallMessage respond(PeerId caller, CallMessage.Head head, CallMessage request) {
        long began = executors.nanoTime();
        int dot = head.name().indexOf('.');
        ServiceId id = request.type() == CallMessage.QUERY
                ? ServiceId.of(QueryFrame.METHOD)
                : new ServiceId(
                        head.name().substring(0, Math.max(dot, 0)), head.name().substring(dot + 1));
        ServerMethods.Unary<?, ?> unary = methods.unary(id);
        if (unary == null && request.type() != CallMessage.QUERY) {
            return error(request, methods.unknown(id));
        }
        Span span = Span.begin(listeners, head.traceparent());
        Span before = Span.enter(span);
        CallMessage response;
        try {
            if (!ServerMethods.allows(unary == null ? QueryFrame.METHOD : unary.method(), caller, trust.now())) {
                response = error(request, ServerMethods.forbidden(id));
            } else {
                response = unary == null ? query(caller, request) : call(unary, request);
            }
        } catch (RuntimeException failure) {
            response = CallMessage.error(
                    request.number(), Kind.METHOD, ClusterException.of(failure).getMessage());
        } finally {
            Span.enter(before);
        }
        tell(
                id.toString(),
                response.type() == CallMessage.ERROR,
                began,
                request.body().length,
                response.body().length,
                span);
        return response;
    }

    private CallMessage query(PeerId caller, CallMessage request) {
        try (Cursor<QueryFrame> frames = answer(caller, new QueryFrame(request.body()))) {
            QueryFrame first = frames.next();
            return CallMessage.result(request.number(), (first == null ? QueryFrame.of(Map.of()) : first).bytes());
        }
    }

    @SuppressWarnings("NullAway") // the argument of a method without one is null
    private static <A, R> CallMessage call(ServerMethods.Unary<A, R> unary, CallMessage request) {
        A argument;
        try {
            argument = Values.decode(unary.method().argument(), request.body());
        } catch (IllegalArgumentException unreadable) {
            return CallMessage.error(request.number(), Kind.SERVER, String.valueOf(unreadable.getMessage()));
        }
        byte[] result = Values.encode(
                unary.method().result(), ServerMethods.wait(unary.body().apply(argument)));
        return result.length <= CallMessage.MAX_RESULT_BYTES
                ? CallMessage.result(request.number(), result)
                : CallMessage.error(
                        request.number(),
                        Kind.METHOD,
                        "the result of " + unary.method() + " has " + result.length + " bytes; the limit is "
                                + CallMessage.MAX_RESULT_BYTES);
    }

    private static CallMessage error(CallMessage request, RpcException refusal) {
        return CallMessage.error(request.number(), refusal.kind(), refusal.reason());
    }

    private void accept(Stream stream) {
        scheduler.submit(new OwnStream(stream));
    }

    private void tell(String method, boolean failed, long began, long received, long sent, @Nullable Span span) {
        List<OperationListener> hear = listeners;
        if (!hear.isEmpty() && !method.isEmpty()) {
            Operation ended = new Operation(
                            Operation.Kind.RPC_SERVER,
                            "rpc",
                            method,
                            "",
                            failed ? "error" : "ok",
                            Duration.ofNanos(executors.nanoTime() - began),
                            received,
                            sent)
                    .in(span, "");
            hear.forEach(listener -> listener.ended(ended));
        }
    }

    /** A call that has a stream of its own. */
    private final class OwnStream implements CallScheduler.Job {
        private final Stream stream;

        OwnStream(Stream stream) {
            this.stream = stream;
        }

        @Override
        public CallScheduler.Key key() {
            return new CallScheduler.Key(stream.remotePeer(), CallScheduler.OWN_STREAM);
        }

        @Override
        public int weight() {
            return 0;
        }

        @Override
        public void run() {
            long began = executors.nanoTime();
            ServerCall call = new ServerCall(stream, methods, trust.now(), offenders);
            call.follow(listeners);
            call.run();
            tell(call.method(), call.hasFailed(), began, call.receivedBytes(), call.sentBytes(), call.span());
        }

        @Override
        public void refuse(String reason) {
            boolean isClosing;
            synchronized (shared) {
                isClosing = closed;
            }
            if (!isClosing && offenders.isNew(stream.remotePeer())) {
                LOG.warn("a call of {} is refused, further ones are not logged: {}", stream.remotePeer(), reason);
            }
            stream.reset(isClosing ? Stream.RESET_NONE : Stream.RESET_RESOURCE_LIMIT);
        }
    }
}
