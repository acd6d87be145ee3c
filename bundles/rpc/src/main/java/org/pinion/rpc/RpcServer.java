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
import java.util.concurrent.RejectedExecutionException;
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
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.cluster.Versions;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.observations.Operation;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.rpc.RpcMethods;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers calls of other peers: one stream, one call, one worker thread. */
@Component(service = RpcServer.class, immediate = true)
public final class RpcServer {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.rpc");
    /** Framework property that {@code ipfs-cluster-follow} sets. */
    private static final String FOLLOW = "pinion.follow";

    private static final int MAX_CALLS = 64;
    private static final int MAX_WAITING = 1024;
    /** Calls of one peer that run at once, so that it cannot take all workers; further ones wait. */
    static final int MAX_CALLS_OF_A_PEER = 32;
    /** Calls of one peer that wait. */
    static final int MAX_WAITING_OF_A_PEER = 224;

    private final Host host;
    private final Executors executors;
    private final Parts parts;
    private final Part<TrustPolicy> trust;
    private final ServerMethods methods;
    private final Workers workers;
    private final Offenders offenders = new Offenders();
    private final Map<PeerId, Caller> callers = new HashMap<>();

    /** The open calls of one peer. */
    private static final class Caller {
        private final Deque<Stream> waiting = new ArrayDeque<>(0);
        private int running;
    }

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
        workers = executors.workers("rpc-server", MAX_CALLS, MAX_WAITING);
        host.handle(Versions.RPC_PROTOCOL, this::accept);
        host.handle(Traced.PROTOCOL, this::accept);
    }

    /** Stops serving; calls under way end with a reset. */
    @Deactivate
    void close() {
        host.unhandle(Versions.RPC_PROTOCOL);
        host.unhandle(Traced.PROTOCOL);
        List<Stream> dropped = new ArrayList<>();
        synchronized (callers) {
            callers.values().forEach(caller -> dropped.addAll(caller.waiting));
            callers.clear();
        }
        dropped.forEach(stream -> stream.reset(Stream.RESET_NONE));
        parts.close();
        workers.close();
    }

    PeerId id() {
        return host.id();
    }

    Cursor<QueryFrame> answer(PeerId caller, QueryFrame request) {
        return new QueryResponse(queryHandlers, caller, request);
    }

    private void accept(Stream stream) {
        PeerId peer = stream.remotePeer();
        boolean refused = false;
        synchronized (callers) {
            Caller caller = callers.computeIfAbsent(peer, id -> new Caller());
            if (caller.running < MAX_CALLS_OF_A_PEER) {
                caller.running++;
            } else if (caller.waiting.size() < MAX_WAITING_OF_A_PEER) {
                caller.waiting.add(stream);
                return;
            } else {
                refused = true;
            }
        }
        if (refused) {
            refuse(stream, MAX_CALLS_OF_A_PEER + " of its calls run and " + MAX_WAITING_OF_A_PEER + " wait");
        } else {
            start(peer, stream);
        }
    }

    private void start(PeerId peer, Stream stream) {
        try {
            workers.execute(() -> {
                try {
                    run(new ServerCall(stream, methods, trust.now(), offenders));
                } finally {
                    done(peer);
                }
            });
        } catch (RejectedExecutionException full) {
            refuse(stream, MAX_CALLS + " calls run and " + MAX_WAITING + " wait");
            done(peer);
        }
    }

    private void run(ServerCall call) {
        long began = executors.nanoTime();
        List<OperationListener> hear = listeners;
        call.follow(hear);
        call.run();
        if (!hear.isEmpty() && !call.method().isEmpty()) {
            Operation ended = new Operation(
                            Operation.Kind.RPC_SERVER,
                            "rpc",
                            call.method(),
                            "",
                            call.hasFailed() ? "error" : "ok",
                            Duration.ofNanos(executors.nanoTime() - began),
                            call.receivedBytes(),
                            call.sentBytes())
                    .in(call.span(), "");
            hear.forEach(listener -> listener.ended(ended));
        }
    }

    /** A call is over: the next one of that peer has its turn. */
    private void done(PeerId peer) {
        Stream next;
        synchronized (callers) {
            Caller caller = callers.get(peer);
            if (caller == null) {
                return;
            }
            next = caller.waiting.poll();
            if (next == null && --caller.running == 0) {
                callers.remove(peer);
            }
        }
        if (next != null) {
            start(peer, next);
        }
    }

    private void refuse(Stream stream, String reason) {
        PeerId peer = stream.remotePeer();
        if (offenders.isNew(peer)) {
            LOG.warn("a call of {} is refused, further ones are not logged: {}", peer, reason);
        }
        stream.reset(Stream.RESET_RESOURCE_LIMIT);
    }
}
