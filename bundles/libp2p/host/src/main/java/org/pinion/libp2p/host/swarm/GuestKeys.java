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
package org.pinion.libp2p.host.swarm;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamHandler;
import org.pinion.libp2p.host.mux.RawStream;
import org.pinion.libp2p.host.yamux.ReceiveBudget;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The guest keys that a host accepts, and the connections under them. Those never enter the {@link Swarm}. Any thread. */
final class GuestKeys {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.host");
    private static final int MAX_CONNECTIONS_PER_KEY = 8;
    private static final int MAX_STREAMS = 2;
    private static final long MAX_RECEIVED_BYTES = 1 << 20;
    private static final long LIFETIME_SECONDS = 30;

    private final Map<NetworkSecret, Guests> byKey = new ConcurrentHashMap<>();

    /** The settings of a connection under a guest key, which shares no receive budget with the host's peers. */
    static Upgrader.Settings settings(Upgrader.Settings host, NetworkSecret key) {
        return new Upgrader.Settings(
                host.key(), key, host.secureChannels(), MAX_STREAMS, new ReceiveBudget(MAX_RECEIVED_BYTES));
    }

    Registration add(NetworkSecret key, String protocol, StreamHandler handler) {
        Guests guests = new Guests(protocol, handler);
        if (byKey.putIfAbsent(key, guests) != null) {
            throw new IllegalStateException("this guest key is already in use");
        }
        return () -> {
            byKey.remove(key, guests);
            guests.close();
        };
    }

    /** A live view. */
    Set<NetworkSecret> keys() {
        return byKey.keySet();
    }

    /** The receiver of the events of connections under a key; null if the key is not accepted. */
    Upgrader.@Nullable Events events(NetworkSecret key) {
        return byKey.get(key);
    }

    /** The connections under one key. */
    private static final class Guests implements Upgrader.Events {
        private final String protocol;
        private final StreamHandler handler;
        private final Map<MuxedConnection, Future<?>> deadlines = new HashMap<>();
        private boolean closed;

        private Guests(String protocol, StreamHandler handler) {
            this.protocol = protocol;
            this.handler = handler;
        }

        @Override
        public synchronized boolean connectionOpened(MuxedConnection connection) {
            if (closed || deadlines.size() >= MAX_CONNECTIONS_PER_KEY) {
                return false;
            }
            deadlines.put(
                    connection,
                    connection.eventLoop().schedule(() -> connection.close(), LIFETIME_SECONDS, TimeUnit.SECONDS));
            return true;
        }

        @Override
        public void streamOpened(MuxedConnection connection, RawStream stream) {
            connection
                    .accept(stream, wanted -> wanted.equals(protocol) && connection.isOpen())
                    .thenAccept(handler::accept)
                    .whenComplete((done, error) -> {
                        if (error != null) {
                            LOG.debug(
                                    "a stream of the guest {} failed: {}", connection.remotePeer(), error.getMessage());
                            stream.reset(Stream.RESET_NONE);
                        }
                    });
        }

        @Override
        public synchronized void connectionClosed(MuxedConnection connection, NetworkException reason) {
            Future<?> deadline = deadlines.remove(connection);
            if (deadline != null) {
                deadline.cancel(false);
            }
        }

        @Override
        public Set<String> of(PeerId peer) {
            return Set.of();
        }

        private synchronized void close() {
            closed = true;
            List.copyOf(deadlines.keySet()).forEach(MuxedConnection::close);
        }
    }
}
