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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.eclipse.jetty.alpn.java.server.JDK9ServerALPNProcessor;
import org.eclipse.jetty.io.ArrayByteBufferPool;
import org.eclipse.jetty.server.AbstractConnector;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one {@link HttpApi}, and others that share its addresses. Opened and closed by its owner; requests run on its own
 * bounded pool.
 */
public final class ApiServer implements Served {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.server");

    /** Threads for selectors, new connections and the completion of reads and writes; handlers run on {@link RequestWorkers}. */
    private static final int MAX_IO_THREADS = 128;

    private static final int MIN_IO_THREADS = 3;
    /** Bounds also the I/O pool's queue: a connection has one task at a time. */
    private static final int MAX_CONNECTIONS = 2048;

    /** All long heads of requests together; each takes several times its length until it is answered. */
    private static final int LONG_HEADS_BYTES = 8 << 20;

    private static final int THREAD_IDLE_MILLIS = 30_000;

    /** One read of a body; held only while there is something in it. */
    private static final int INPUT_BYTES = 64 << 10;

    private static final int POOLED_HEAP_BYTES = 4 << 20;
    private static final int POOLED_DIRECT_BYTES = 16 << 20;

    private final CompletableFuture<Void> guestsStopped = new CompletableFuture<>();
    private final Server server;
    private final SharedHandler handler;
    private final List<OpenSocket> listeners;
    private volatile boolean leaving;
    /** Guests that were here when it left; their open requests still are. */
    private volatile List<ApiHandler> moved = List.of();

    private ApiServer(Server server, SharedHandler handler, List<OpenSocket> listeners) {
        this.server = server;
        this.handler = handler;
        this.listeners = new ArrayList<>(listeners);
    }

    /**
     * Opens all listeners of an API, or none.
     *
     * @param clock tells when tokens expire
     * @throws IOException if one cannot be opened; the message names its address
     */
    public static ApiServer open(HttpApi api, InstantSource clock) throws IOException {
        return open(new ApiHandler(api, clock, List::of), api.settings().listen(), List.of());
    }

    /**
     * Opens an API's next server, or leaves those before as they are.
     *
     * @param before serve until the new one does, which takes over the listeners that stay; what they have left is their
     *     own until they are closed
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
        List<OpenSocket> old =
                before.stream().flatMap(server -> server.listeners().stream()).toList();
        List<OpenSocket> listeners = OpenSocket.open(listen, old);
        ApiServer next;
        try {
            HttpSettings settings = api.settings();
            int lineBytes = api.maxRequestLineBytes();
            LongHeads heads = lineBytes > 0 ? new LongHeads(LONG_HEADS_BYTES) : null;
            next = start(own, listeners, lineBytes, (server, http) -> {
                List<AbstractConnector> connectors = new ArrayList<>();
                for (OpenSocket listener : listeners) {
                    connectors.add(
                            new SocketConnector(server, listener, heads, HttpProtocols.of(api.name(), settings, http)));
                }
                return connectors;
            });
        } catch (IOException | RuntimeException e) {
            listeners.stream().filter(one -> !old.contains(one)).forEach(OpenSocket::close);
            throw e;
        }
        before.forEach(server -> server.passOn(listeners));
        return next;
    }

    /**
     * Serves an API on the streams of a libp2p host, without TLS: the host has its own. The host stays the caller's.
     *
     * @param clock tells when tokens expire
     * @throws IOException if the request log cannot be opened
     * @throws IllegalStateException if the host serves something under that protocol already
     */
    public static ApiServer open(HttpApi api, InstantSource clock, Host host) throws IOException {
        return open(new ApiHandler(api, clock, List::of), host);
    }

    /** The same, with a handler that is closed if this fails. */
    static ApiServer open(ApiHandler own, Host host) throws IOException {
        try {
            return start(own, List.of(), 0, (server, http) -> List.of(new StreamConnector(server, host, http)));
        } catch (IOException | RuntimeException e) {
            own.requestLog().close();
            throw e;
        }
    }

    private static ApiServer start(ApiHandler own, List<OpenSocket> listeners, int lineBytes, Connectors kind)
            throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // Jetty looks for ALPN with the context class loader, which in OSGi is whoever called
        thread.setContextClassLoader(JDK9ServerALPNProcessor.class.getClassLoader());
        try {
            return startInside(own, listeners, lineBytes, kind);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static ApiServer startInside(ApiHandler own, List<OpenSocket> listeners, int lineBytes, Connectors kind)
            throws IOException {
        HttpApi api = own.api();
        HttpSettings settings = api.settings();
        String threadName = "pinion-api-server-" + api.name();
        Server server = server(threadName + "-io");
        RequestWorkers workers = new RequestWorkers(threadName, THREAD_IDLE_MILLIS);
        server.addBean(workers);
        FirstRequestDeadline deadline =
                new FirstRequestDeadline(settings.timeouts().readHeader());
        SharedHandler handler = new SharedHandler(own, deadline, workers);
        server.setRequestLog(handler);
        server.setHandler(handler);
        server.setErrorHandler(new PlainErrors(api.name(), own::isGoing));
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
        // Jetty's own queue starts the whole of Java's management for the width of a cache line
        QueuedThreadPool pool =
                new QueuedThreadPool(MAX_IO_THREADS, MIN_IO_THREADS, THREAD_IDLE_MILLIS, new LinkedBlockingQueue<>());
        pool.setName(threadName);
        pool.setDaemon(true);
        Server server =
                new Server(pool, null, new ArrayByteBufferPool(-1, -1, -1, 64, POOLED_HEAP_BYTES, POOLED_DIRECT_BYTES));
        server.setDynamic(false); // a dynamic server treats every handler as a blocking one
        server.setStopAtShutdown(false);
        server.setStopTimeout(0);
        server.addBean(new NetworkConnectionLimit(MAX_CONNECTIONS, server));
        return server;
    }

    @Override
    public List<Multiaddr> addresses() {
        return listeners().stream()
                .flatMap(listener -> listener.addresses().stream())
                .toList();
    }

    private List<OpenSocket> listeners() {
        synchronized (listeners) {
            return List.copyOf(listeners);
        }
    }

    private void passOn(List<OpenSocket> taken) {
        stopAccepting();
        synchronized (listeners) {
            listeners.removeAll(taken);
        }
    }

    /** The API that the server is of. */
    HttpApi api() {
        return handler.own().api();
    }

    /** Why another API cannot share addresses of this server; null if it can. */
    @Nullable
    String obstacle(ApiHandler coming, List<Multiaddr> addresses) {
        return handler.obstacle(coming, addresses);
    }

    /** The APIs that share addresses of this server. */
    List<HttpApi> guests() {
        return handler.guests().stream().map(guest -> guest.api().api()).toList();
    }

    /**
     * It is going to be closed: others may take over its sockets, and nobody comes to share them. Its guests answer on the
     * connections that it has until those end.
     */
    void leave() {
        moved = handler.guests().stream().map(SharedHandler.Guest::api).toList();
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

    /** Lets another API answer at addresses of this server, until it is closed. */
    Stay take(ApiHandler guest, List<Multiaddr> addresses) {
        SharedHandler.Guest added = new SharedHandler.Guest(guest, addresses);
        handler.add(added);
        return new Stay(this, added);
    }

    /** A guest's stay at a server. */
    record Stay(ApiServer server, SharedHandler.Guest guest) implements AutoCloseable {
        /** Takes no more requests for the guest; a server that goes does so when it is closed. */
        @Override
        public void close() {
            if (!server.isLeaving()) {
                server.handler.remove(guest);
            }
        }
    }

    /** Whether a listener of this server may be why an address cannot be opened. */
    boolean isInTheWayOf(List<Multiaddr> addresses) {
        return listeners().stream().anyMatch(listener -> listener.isInTheWayOf(addresses));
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
            listeners.forEach(OpenSocket::close);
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

    /** Closes listeners, ends open streams with the reason, and waits a moment for them. */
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

    /** Makes the connectors of a server, around its HTTP/1.1. */
    private interface Connectors {
        List<? extends AbstractConnector> open(Server server, HttpConnectionFactory http) throws IOException;
    }

    /** Where to bind or to connect. */
    record HostPort(String host, int port) {
        static HostPort of(Multiaddr address) throws IOException {
            for (String protocol : List.of("ip4", "ip6", "dns4", "dns6", "dns")) {
                Optional<String> host = address.value(protocol);
                Optional<String> port = address.value("tcp");
                if (host.isPresent() && port.isPresent()) {
                    String zone =
                            address.value("ip6zone").map(name -> "%" + name).orElse("");
                    return new HostPort(host.get() + zone, Integer.parseInt(port.get()));
                }
            }
            throw new IOException("address has neither a TCP port nor a unix path: " + address);
        }
    }
}
