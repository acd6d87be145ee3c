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
package org.pinion.api.server;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.eclipse.jetty.alpn.java.server.JDK9ServerALPNProcessor;
import org.eclipse.jetty.io.ArrayByteBufferPool;
import org.eclipse.jetty.server.AbstractConnector;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.api.server.dispatch.ApiHandler;
import org.pinion.api.server.dispatch.PlainTextErrorHandler;
import org.pinion.api.server.dispatch.RequestDispatcher;
import org.pinion.api.server.dispatch.RequestWorkers;
import org.pinion.api.server.transport.BoundSocket;
import org.pinion.api.server.transport.ConnectionLimit;
import org.pinion.api.server.transport.FirstRequestDeadline;
import org.pinion.api.server.transport.HttpProtocols;
import org.pinion.api.server.transport.RequestHeadBudget;
import org.pinion.api.server.transport.SocketConnector;
import org.pinion.api.server.transport.StreamConnector;
import org.pinion.common.PeerSize;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Jetty server for one {@link HttpApi} and its <em>guests</em>, the other APIs that share its addresses. The caller
 * opens and closes it. Requests run on the server's own bounded thread pool.
 */
public final class ApiServer implements RunningServer {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.server");

    /** Threads for selectors, new connections and the completion of reads and writes; handlers run on {@link org.pinion.api.server.dispatch.RequestWorkers}. */
    private static final int MAX_IO_THREADS = 128;

    private static final int MIN_IO_THREADS = 1;

    /** The total size of all long request heads. Each needs several times its size in memory until its request ends. */
    private static final int LONG_HEADS_BYTES = 8 << 20;

    private static final int THREAD_IDLE_MILLIS = 30_000;

    /** The buffer for one read of a request body; it is held only while it contains data. */
    private static final int INPUT_BYTES = 64 << 10;

    private static final int POOLED_HEAP_BYTES = 4 << 20;
    private static final int POOLED_DIRECT_BYTES = 16 << 20;

    private final CompletableFuture<Void> guestsStopped = new CompletableFuture<>();
    private final Server server;
    private final RequestDispatcher handler;
    private final List<BoundSocket> listeners;
    private volatile boolean leaving;
    /** The guests at the time of {@link #leave}. Their open requests still run on this server. */
    private volatile List<ApiHandler> moved = List.of();

    private ApiServer(Server server, RequestDispatcher handler, List<BoundSocket> listeners) {
        this.server = server;
        this.handler = handler;
        this.listeners = new ArrayList<>(listeners);
    }

    /**
     * Opens all listeners of an API, or none.
     *
     * @param clock used for the expiry of tokens
     * @throws IOException if a listener cannot be opened; the message names its address
     */
    public static ApiServer open(HttpApi api, InstantSource clock) throws IOException {
        return open(api, AccessControl.inMemory(clock, List.of(), null));
    }

    /**
     * Opens all listeners of an API, or none, with the given authenticators and audit log.
     *
     * @throws IOException if a listener cannot be opened; the message names its address
     */
    public static ApiServer open(HttpApi api, AccessControl access) throws IOException {
        return open(
                new ApiHandler(api, access, List::of, MemoryBudget.UNLIMITED),
                api.settings().listen(),
                List.of());
    }

    /**
     * Opens all listeners of an API, or none, with a budget from which its requests reserve their memory.
     *
     * @throws IOException if a listener cannot be opened; the message names its address
     */
    public static ApiServer open(HttpApi api, InstantSource clock, MemoryBudget memory) throws IOException {
        AccessControl access = AccessControl.inMemory(clock, List.of(), null);
        return open(
                new ApiHandler(api, access, List::of, memory), api.settings().listen(), List.of());
    }

    /**
     * Opens the successor of an API's servers. If that fails, they are unchanged.
     *
     * @param before the servers that run until the new one has started. It takes over the sockets whose addresses are
     *     unchanged; the other sockets remain theirs until they are closed
     */
    static ApiServer open(ApiHandler own, List<Multiaddr> listen, List<ApiServer> before) throws IOException {
        try {
            return openBeside(own, listen, before);
        } catch (IOException | RuntimeException e) {
            own.requestLog().close();
            throw e;
        }
    }

    private static ApiServer openBeside(ApiHandler own, List<Multiaddr> listen, List<ApiServer> before)
            throws IOException {
        if (listen.isEmpty()) {
            throw new IOException("no listen address is set");
        }
        HttpApi api = own.api();
        List<BoundSocket> old =
                before.stream().flatMap(server -> server.listeners().stream()).toList();
        List<BoundSocket> listeners = BoundSocket.open(listen, old);
        ApiServer next;
        try {
            HttpSettings settings = api.settings();
            int lineBytes = api.maxRequestLineBytes();
            RequestHeadBudget heads = lineBytes > 0 ? new RequestHeadBudget(LONG_HEADS_BYTES) : null;
            // This also bounds the queue of the I/O pool, because a connection has one task at a time.
            ConnectionLimit limit = new ConnectionLimit(PeerSize.HTTP_CONNECTIONS.value());
            next = start(own, listeners, lineBytes, (server, http) -> {
                List<AbstractConnector> connectors = new ArrayList<>();
                for (BoundSocket listener : listeners) {
                    connectors.add(new SocketConnector(
                            server, listener, heads, limit, HttpProtocols.of(api.name(), settings, http)));
                }
                return connectors;
            });
        } catch (IOException | RuntimeException e) {
            listeners.stream().filter(one -> !old.contains(one)).forEach(BoundSocket::close);
            throw e;
        }
        before.forEach(server -> server.handOver(listeners));
        return next;
    }

    /** Serves a handler on a libp2p host, which encrypts its connections and stays the caller's. A failure closes the request log. */
    static ApiServer open(ApiHandler own, Host host) throws IOException {
        try {
            return start(own, List.of(), 0, (server, http) -> List.of(new StreamConnector(server, host, http)));
        } catch (IOException | RuntimeException e) {
            own.requestLog().close();
            throw e;
        }
    }

    private static ApiServer start(ApiHandler own, List<BoundSocket> listeners, int lineBytes, Connectors kind)
            throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // Jetty finds its ALPN provider through the context class loader, which in OSGi is that of the caller
        thread.setContextClassLoader(JDK9ServerALPNProcessor.class.getClassLoader());
        try {
            return startInside(own, listeners, lineBytes, kind);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static ApiServer startInside(ApiHandler own, List<BoundSocket> listeners, int lineBytes, Connectors kind)
            throws IOException {
        HttpApi api = own.api();
        HttpSettings settings = api.settings();
        String threadName = "pinion-api-server-" + api.name();
        Server server = server(threadName + "-io");
        RequestWorkers workers = new RequestWorkers(threadName, THREAD_IDLE_MILLIS);
        server.addBean(workers);
        FirstRequestDeadline deadline =
                new FirstRequestDeadline(settings.timeouts().readHeader());
        RequestDispatcher handler = new RequestDispatcher(own, deadline, workers);
        server.setRequestLog(handler);
        server.setHandler(handler);
        server.setErrorHandler(new PlainTextErrorHandler(
                api.name(), HttpProtocols.sizeAdvice(api.name(), api.settings()), own::isStopping));
        try {
            HttpConnectionFactory factory = deadline.factory(HttpProtocols.configuration(settings, lineBytes));
            factory.setInputBufferSize(INPUT_BYTES);
            for (AbstractConnector connector : kind.open(server, factory)) {
                connector.setIdleTimeout(millis(settings.timeouts().idle()));
                server.addConnector(connector);
            }
            server.start();
        } catch (Exception e) {
            stop(server, api.name());
            throw e instanceof IOException io ? io : new IOException(e.getMessage(), e);
        }
        return new ApiServer(server, handler, listeners);
    }

    private static Server server(String threadName) {
        // Jetty's default queue initializes JMX only to learn the size of a cache line
        QueuedThreadPool pool =
                new QueuedThreadPool(MAX_IO_THREADS, MIN_IO_THREADS, THREAD_IDLE_MILLIS, new LinkedBlockingQueue<>());
        pool.setName(threadName);
        pool.setDaemon(true);
        Server server =
                new Server(pool, null, new ArrayByteBufferPool(-1, -1, -1, 64, POOLED_HEAP_BYTES, POOLED_DIRECT_BYTES));
        server.setDynamic(false); // a dynamic server treats every handler as a blocking one
        server.setStopAtShutdown(false);
        server.setStopTimeout(0);

        return server;
    }

    @Override
    public List<Multiaddr> addresses() {
        return listeners().stream()
                .flatMap(listener -> listener.addresses().stream())
                .toList();
    }

    private List<BoundSocket> listeners() {
        synchronized (listeners) {
            return List.copyOf(listeners);
        }
    }

    private void handOver(List<BoundSocket> taken) {
        stopAccepting();
        synchronized (listeners) {
            listeners.removeAll(taken);
        }
    }

    /** Returns why another API cannot share addresses of this server, or null if it can. */
    @Nullable
    String conflict(ApiHandler candidate, List<Multiaddr> addresses) {
        return handler.conflict(candidate, addresses);
    }

    /** The APIs that share addresses of this server. */
    List<HttpApi> guests() {
        return handler.guests().stream().map(guest -> guest.api().api()).toList();
    }

    /**
     * Prepares for closing: other servers may take over the sockets, and no new guests are added. The present guests
     * keep serving the open connections until those end.
     */
    void leave() {
        moved = handler.guests().stream().map(RequestDispatcher.Guest::api).toList();
        leaving = true;
        moved.forEach(ApiHandler::drain);
    }

    /** Completes when {@link #close} has stopped the guests that {@link #leave} kept. */
    CompletableFuture<Void> guestsStopped() {
        return guestsStopped;
    }

    boolean isLeaving() {
        return leaving;
    }

    /** Serves another API at addresses of this server until the returned registration is closed. */
    GuestRegistration addGuest(ApiHandler guest, List<Multiaddr> addresses) {
        RequestDispatcher.Guest added = new RequestDispatcher.Guest(guest, addresses);
        handler.add(added);
        return new GuestRegistration(this, added);
    }

    /** The registration of a guest with a server. */
    record GuestRegistration(ApiServer server, RequestDispatcher.Guest guest) implements AutoCloseable {
        /** Stops routing requests to the guest. A leaving server keeps routing them until it is closed. */
        @Override
        public void close() {
            if (!server.isLeaving()) {
                server.handler.remove(guest);
            }
        }
    }

    /** Whether a listener of this server may prevent binding one of the addresses. */
    boolean mayConflictWith(List<Multiaddr> addresses) {
        return listeners().stream().anyMatch(listener -> listener.mayConflictWith(addresses));
    }

    @Override
    public CompletableFuture<Void> drain() {
        closeListeners();
        List<CompletableFuture<?>> ends = new ArrayList<>(List.of(handler.own().drain()));
        moved.forEach(guest -> ends.add(guest.ended()));
        return CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new));
    }

    private void closeListeners() {
        stopAccepting();
        synchronized (listeners) {
            listeners.forEach(BoundSocket::close);
            listeners.clear();
        }
    }

    private void stopAccepting() {
        for (var connector : server.getConnectors()) {
            if (connector instanceof SocketConnector sockets) {
                sockets.stopAccepting();
            }
        }
    }

    /** Closes the listeners, ends open streams with an error, and waits briefly for them. */
    @Override
    public void close() {
        closeListeners();
        ApiHandler own = handler.own();
        own.stop();
        moved.forEach(ApiHandler::stop);
        guestsStopped.complete(null);
        stop(server, own.api().name());
        own.requestLog().close();
    }

    private static long millis(Duration timeout) {
        return timeout.isZero() ? 0 : Math.max(1, timeout.toMillis());
    }

    private static void stop(Server server, String name) {
        try {
            server.stop();
            for (QueuedThreadPool pool : server.getBeans(QueuedThreadPool.class)) {
                pool.stop(); // a server whose start failed may have left it running
            }
        } catch (Exception e) {
            LOG.warn("server of api={} did not stop cleanly: {}", name, e.toString());
        }
    }

    /** Creates the connectors of a server from its HTTP/1.1 factory. */
    private interface Connectors {
        List<? extends AbstractConnector> open(Server server, HttpConnectionFactory http) throws IOException;
    }
}
