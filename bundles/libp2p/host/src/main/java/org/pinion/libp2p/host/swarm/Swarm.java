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

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.ConnectionLimits;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.Registration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open connections of a host, their limits, and who hears about them. Thread-safe. */
public final class Swarm {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.host");

    private static final long TRIM_INTERVAL_SECONDS = 5;

    private volatile ConnectionLimits limits;
    /** One event loop: listeners hear everything in order, and no lock is held while they do. */
    private final ScheduledExecutorService notifier;

    private final CopyOnWriteArrayList<HostListener> listeners = new CopyOnWriteArrayList<>();
    private final Map<PeerId, List<MuxedConnection>> connections = new HashMap<>();
    private final Map<PeerId, Integer> protections = new HashMap<>();
    private final Map<PeerId, Integer> retentions = new HashMap<>();
    /** Null if everybody is admitted. */
    private @Nullable Set<PeerId> admitted;

    private int count;
    private boolean trimScheduled;
    private boolean closed;

    public Swarm(ConnectionLimits limits, ScheduledExecutorService notifier) {
        this.limits = limits;
        this.notifier = notifier;
    }

    /** Takes other limits; what is too much goes when the next connection comes. */
    public void limit(ConnectionLimits changed) {
        limits = changed;
    }

    /** See {@link org.pinion.libp2p.api.Host#admitOnly}. */
    public void admitOnly(Set<PeerId> peers) {
        synchronized (this) {
            admitted = Set.copyOf(peers);
        }
        all().stream()
                .filter(connection -> !peers.contains(connection.remotePeer()))
                .forEach(Connection::close);
    }

    /** Adds a connection; false if it must be refused. */
    public boolean add(MuxedConnection connection) {
        PeerId peer = connection.remotePeer();
        synchronized (this) {
            List<MuxedConnection> ofPeer = connections.getOrDefault(peer, List.of());
            if (closed
                    || (admitted != null && !admitted.contains(peer))
                    || (!connection.outbound() && isFull(peer, ofPeer))) {
                return false;
            }
            List<MuxedConnection> now = new ArrayList<>(ofPeer);
            now.add(connection);
            connections.put(peer, now);
            count++;
            if (ofPeer.isEmpty()) {
                notify(listener -> listener.peerConnected(peer));
            }
        }
        trim(connection);
        return true;
    }

    private boolean isFull(PeerId peer, List<MuxedConnection> ofPeer) {
        long inbound = ofPeer.stream().filter(each -> !each.outbound()).count();
        boolean expected = protections.containsKey(peer) || (ofPeer.isEmpty() && retentions.containsKey(peer));
        return inbound >= limits.maxInboundPerPeer() || (count >= maxConnections() && !expected);
    }

    /** Closes what is too much above the high-water mark, and looks again later because the grace periods end. */
    private void trim(@Nullable MuxedConnection newest) {
        List<MuxedConnection> surplus;
        synchronized (this) {
            if (closed || count <= limits.highWater()) {
                return;
            }
            surplus = surplus(newest);
            if (count - surplus.size() > limits.highWater()) {
                scheduleTrim();
            }
        }
        for (MuxedConnection each : surplus) {
            LOG.debug("closing {}: more than {} connections", each, limits.highWater());
            each.close(MuxedConnection.GARBAGE_COLLECTED, "there were too many connections");
        }
    }

    private void scheduleTrim() {
        if (trimScheduled) {
            return;
        }
        trimScheduled = true;
        Runnable again = () -> {
            synchronized (this) {
                trimScheduled = false;
            }
            trim(null);
        };
        try {
            notifier.schedule(again, TRIM_INTERVAL_SECONDS, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the host is closed, connections are not trimmed");
        }
    }

    /** Connections at once, beyond which inbound ones are refused. */
    public long maxConnections() {
        ConnectionLimits now = limits;
        return now.maxConnections() == 0 ? 2L * now.highWater() : now.maxConnections();
    }

    /** Keeps the connections of a peer when others have to go; see {@link org.pinion.libp2p.api.Dialer#protect}. */
    public Registration protect(PeerId peer) {
        return register(protections, peer);
    }

    /** The same without trusting the peer; see {@link org.pinion.libp2p.api.Dialer#retain}. */
    public Registration retain(PeerId peer) {
        return register(retentions, peer);
    }

    private Registration register(Map<PeerId, Integer> counts, PeerId peer) {
        synchronized (this) {
            counts.merge(peer, 1, Integer::sum);
        }
        AtomicBoolean ended = new AtomicBoolean();
        return () -> {
            if (ended.compareAndSet(false, true)) {
                synchronized (this) {
                    counts.computeIfPresent(peer, (key, times) -> times == 1 ? null : times - 1);
                }
            }
        };
    }

    /** True while a peer is protected; being retained is not enough. */
    public synchronized boolean isProtected(PeerId peer) {
        return protections.containsKey(peer);
    }

    /**
     * The connections to close, those with the fewest streams first, then the oldest. As in go-libp2p only those that could be
     * closed count towards the low-water mark: otherwise a burst of young connections would displace all older ones.
     */
    private List<MuxedConnection> surplus(@Nullable MuxedConnection newest) {
        long now = System.nanoTime();
        List<MuxedConnection> open = connections.values().stream()
                .flatMap(List::stream)
                .filter(MuxedConnection::isOpen)
                .toList();
        // closing the connection to a relay would cut the circuits that it carries
        Set<PeerId> relays = new HashSet<>();
        open.forEach(each ->
                Addresses.relay(each.remoteAddress()).flatMap(Multiaddr::peerId).ifPresent(relays::add));
        List<Candidate> candidates = open.stream()
                .filter(each -> now - each.openedNanos() >= limits.grace().toNanos()
                        && !protections.containsKey(each.remotePeer())
                        && !retentions.containsKey(each.remotePeer())
                        && !relays.contains(each.remotePeer()))
                .map(each -> new Candidate(each, each.streamCount(), each.openedNanos() - now))
                .toList();
        return candidates.stream()
                .sorted(Comparator.comparingInt(Candidate::streams).thenComparingLong(Candidate::openedNanos))
                .map(Candidate::connection)
                .filter(each -> !each.equals(newest))
                .limit(Math.max(0, candidates.size() - limits.lowWater()))
                .toList();
    }

    /** A connection with a snapshot of its sort keys, because the number of streams changes during a sort. */
    private record Candidate(MuxedConnection connection, int streams, long openedNanos) {}

    /** Forgets a connection that is closed; true if it was the last one of its peer. */
    public boolean remove(MuxedConnection connection) {
        PeerId peer = connection.remotePeer();
        synchronized (this) {
            List<MuxedConnection> ofPeer = new ArrayList<>(connections.getOrDefault(peer, List.of()));
            if (!ofPeer.remove(connection)) {
                return false;
            }
            count--;
            if (!ofPeer.isEmpty()) {
                connections.put(peer, ofPeer);
                return false;
            }
            connections.remove(peer);
            notify(listener -> listener.peerDisconnected(peer));
            return true;
        }
    }

    /** The youngest open connection to a peer, as an older one may be dead without knowing it; tunnels and then limited ones last. */
    public synchronized Optional<MuxedConnection> best(PeerId peer) {
        MuxedConnection best = null;
        for (MuxedConnection each : connections.getOrDefault(peer, List.of())) {
            if (each.isOpen() && (best == null || each.route().compareTo(best.route()) <= 0)) {
                best = each;
            }
        }
        return Optional.ofNullable(best);
    }

    /** All open connections. */
    public synchronized Collection<Connection> all() {
        return connections.values().stream()
                .flatMap(List::stream)
                .filter(Connection::isOpen)
                .map(Connection.class::cast)
                .toList();
    }

    /** Closes the connections to a peer. */
    public void disconnect(PeerId peer) {
        List<MuxedConnection> ofPeer;
        synchronized (this) {
            ofPeer = List.copyOf(connections.getOrDefault(peer, List.of()));
        }
        ofPeer.forEach(MuxedConnection::close);
    }

    /** Refuses new connections, closes the open ones and waits for that, within bounds. Not on an event loop. */
    public void closeAndWait(Duration timeout) {
        List<MuxedConnection> open;
        synchronized (this) {
            closed = true;
            open = connections.values().stream().flatMap(List::stream).toList();
        }
        open.forEach(MuxedConnection::close);
        CompletableFuture<?>[] ends =
                open.stream().map(MuxedConnection::whenClosed).toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(ends).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("some connections did not close in time");
        }
    }

    /** Registers a listener. */
    public Registration listen(HostListener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Tells all listeners; later, on one event loop. */
    public void notify(Consumer<HostListener> event) {
        try {
            notifier.execute(() -> {
                for (HostListener listener : listeners) {
                    try {
                        event.accept(listener);
                    } catch (RuntimeException e) {
                        LOG.warn("a listener of connection events failed", e);
                    }
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("the host is closed, an event is dropped");
        }
    }
}
