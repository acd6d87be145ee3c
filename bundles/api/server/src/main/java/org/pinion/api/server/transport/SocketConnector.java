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
package org.pinion.api.server.transport;

import java.io.Closeable;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.server.AbstractConnector;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.IO;
import org.jspecify.annotations.Nullable;
import org.pinion.common.PeerSize;
import org.pinion.ipld.multiformats.Multiaddr;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Jetty connector for a TCP or unix socket that is already bound and outlives the connector. */
public final class SocketConnector extends AbstractConnector {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.server");
    private static final long TURN_MILLIS = 2000;

    private final BoundSocket listener;
    private final @Nullable RequestHeadBudget heads;
    private final ConnectionLimit limit;
    private final SelectorManager selectors;
    private volatile @Nullable Closeable accepting;

    public SocketConnector(
            Server server,
            BoundSocket listener,
            @Nullable RequestHeadBudget heads,
            ConnectionLimit limit,
            ConnectionFactory... factories) {
        super(server, null, null, null, 0, factories);
        this.listener = listener;
        this.heads = heads;
        this.limit = limit;
        this.selectors = new Selectors();
        installBean(selectors, true);
    }

    @Override
    protected void doStart() throws Exception {
        super.doStart();
        // the selector accepts, so there is no acceptor thread
        accepting = selectors.acceptor(listener.channel());
    }

    /** Returns the listen address of a request; empty if it did not arrive on a socket. */
    public static Optional<Multiaddr> address(Request request) {
        ConnectionMetaData connection = request.getConnectionMetaData();
        return connection.getConnector() instanceof SocketConnector sockets
                ? sockets.listener.at(connection.getLocalSocketAddress())
                : Optional.empty();
    }

    /** Stops accepting connections. On return the socket can be closed or used by another connector. */
    public void stopAccepting() {
        Closeable acceptor = accepting;
        if (acceptor == null) {
            return;
        }
        accepting = null;
        IO.close(acceptor);
        for (ManagedSelector selector : getContainedBeans(ManagedSelector.class)) {
            awaitTurn(selector); // the first update may have run before the select that deregisters the channel
            awaitTurn(selector);
        }
    }

    /** Waits for one pass of the selector, because a closed channel keeps its address until it is deregistered. */
    private static void awaitTurn(ManagedSelector selector) {
        CountDownLatch turned = new CountDownLatch(1);
        selector.submit(now -> turned.countDown());
        try {
            if (!turned.await(TURN_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.debug("a selector is slow to release its listener");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    protected void accept(int acceptorId) {
        throw new IllegalStateException("there are no acceptor threads");
    }

    @Override
    public Object getTransport() {
        return listener.channel();
    }

    private final class Selectors extends SelectorManager {
        Selectors() {
            super(
                    SocketConnector.this.getExecutor(),
                    SocketConnector.this.getScheduler(),
                    PeerSize.HTTP_SELECTORS.value());
        }

        @Override
        protected void accepted(SelectableChannel channel) throws IOException {
            SocketChannel socket = (SocketChannel) channel;
            if (listener.at(socket.getLocalAddress()).isEmpty() || !limit.makeRoom()) {
                socket.close();
                return;
            }
            socket.configureBlocking(false);
            if (socket.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
                socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            }
            accept(socket);
        }

        @Override
        protected EndPoint newEndPoint(SelectableChannel channel, ManagedSelector selector, SelectionKey key) {
            DisconnectAwareEndPoint endPoint =
                    new DisconnectAwareEndPoint((SocketChannel) channel, selector, key, getScheduler(), getExecutor());
            endPoint.setIdleTimeout(getIdleTimeout());
            endPoint.count(heads);
            return endPoint;
        }

        @Override
        public Connection newConnection(SelectableChannel channel, EndPoint endPoint, Object attachment) {
            return getDefaultConnectionFactory().newConnection(SocketConnector.this, endPoint);
        }

        @Override
        protected void endPointOpened(EndPoint endPoint) {
            super.endPointOpened(endPoint);
            onEndPointOpened(endPoint);
            limit.opened((DisconnectAwareEndPoint) endPoint);
            if (!endPoint.isOpen()) {
                limit.closed(endPoint);
            }
        }

        @Override
        protected void endPointClosed(EndPoint endPoint) {
            limit.closed(endPoint);
            onEndPointClosed(endPoint);
            super.endPointClosed(endPoint);
        }
    }
}
