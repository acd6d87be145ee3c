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
package org.pinion.libp2p.host.dcutr;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamHandler;
import org.pinion.libp2p.host.exchange.Exchange;
import org.pinion.libp2p.host.peerstore.RecentPeers;
import org.pinion.libp2p.host.swarm.Addresses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a connection through a relay a direct one. Whoever was dialed begins: it tries to dial back, and when that fails
 * both sides tell each other where they are seen, and dial at the same moment. Thread-safe.
 *
 * @spec https://github.com/libp2p/specs/blob/master/relay/DCUtR.md
 */
public final class HolePunching implements StreamHandler, HostListener {
    /** Protocol id. */
    public static final String PROTOCOL = "/libp2p/dcutr";

    /** What it needs of its host. */
    public interface Network {
        /** The open connections. */
        Collection<Connection> connections();

        /** Where we are seen on the public network; nothing is tried while this is empty. */
        List<Multiaddr> seenAt();

        /** Dials without a relay. */
        CompletableFuture<?> connectDirectly(PeerId peer);

        /** Dials while the peer does; see {@link org.pinion.libp2p.host.swarm.Dials#punch}. */
        CompletableFuture<?> punch(PeerId peer, List<Multiaddr> addresses, boolean asDialer);

        /**
         * Hears what came of it.
         *
         * @param peer who is at the other end
         * @param began whether we are the side that begins
         * @param times how often it was tried
         * @param worked whether there is a direct connection now
         * @param theirs where the peer says that it is
         */
        default void punched(PeerId peer, boolean began, int times, boolean worked, List<Multiaddr> theirs) {}
    }

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.host.dcutr");
    private static final long STREAM_SECONDS = 60;
    private static final int TIMES = 3;
    /** A peer that pushes what it is does not cause one attempt after another. */
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Network network;
    private final ScheduledExecutorService timers;
    private final LongSupplier nanos;
    private final RecentPeers tried;

    public HolePunching(Network network, ScheduledExecutorService timers, LongSupplier nanos) {
        this.network = network;
        this.timers = timers;
        this.nanos = nanos;
        this.tried = new RecentPeers(nanos, PAUSE_NANOS);
    }

    // ---- who was dialed over a relay begins ----

    /** The peer has said who it is, so its addresses are known. */
    @Override
    public void peerIdentified(PeerInfo info) {
        PeerId peer = info.id();
        Connection relayed = null;
        for (Connection each : network.connections()) {
            if (each.remotePeer().equals(peer)) {
                if (!Addresses.isRelayed(each.remoteAddress())) {
                    return;
                }
                relayed = each.outbound() ? relayed : each;
            }
        }
        if (relayed == null || network.seenAt().isEmpty() || !tried.addIfOver(peer)) {
            return;
        }
        Connection way = relayed;
        network.connectDirectly(peer)
                .<Void>thenApply(connection -> null)
                .exceptionallyCompose(error -> attempt(way, 1))
                .whenComplete((done, error) -> {
                    if (error == null) {
                        LOG.debug("a direct way to {} is there", peer);
                    } else {
                        LOG.debug("no direct way to {}: {}", peer, error.getMessage());
                    }
                });
    }

    private CompletableFuture<Void> attempt(Connection relayed, int time) {
        PeerId peer = relayed.remotePeer();
        return relayed.newStream(List.of(PROTOCOL))
                .thenCompose(this::agree)
                // the peer dials as the dialer; the last time we do, for those that expect it
                .thenCompose(addresses -> network.punch(peer, addresses, time == TIMES)
                        .<Void>thenApply(connection -> {
                            network.punched(peer, true, time, true, addresses);
                            return null;
                        })
                        .exceptionallyCompose(error -> again(relayed, time, addresses, error)))
                .toCompletableFuture();
    }

    /** After a dial that was not let in; the peer may have come in meanwhile. */
    private CompletableFuture<Void> again(Connection relayed, int time, List<Multiaddr> theirs, Throwable error) {
        boolean direct = isDirect(relayed.remotePeer());
        if (!direct && time < TIMES && relayed.isOpen()) {
            return attempt(relayed, time + 1);
        }
        network.punched(relayed.remotePeer(), true, time, direct, theirs);
        return direct ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(error);
    }

    private boolean isDirect(PeerId peer) {
        return network.connections().stream()
                .anyMatch(each -> each.remotePeer().equals(peer) && !Addresses.isRelayed(each.remoteAddress()));
    }

    /** Tells the peer where we are seen and when to dial; gives its addresses when it is our turn to dial. */
    private CompletableFuture<List<Multiaddr>> agree(Stream stream) {
        Exchange exchange = new Exchange(stream, timers, STREAM_SECONDS);
        long start = nanos.getAsLong();
        return exchange.ask(new PunchMessage(PunchMessage.CONNECT, network.seenAt()).encode())
                .thenCompose(message -> {
                    long thereAndBack = nanos.getAsLong() - start;
                    return understand(message, PunchMessage.CONNECT)
                            .thenCompose(answer -> exchange.write(
                                            new PunchMessage(PunchMessage.SYNC, List.of()).encode())
                                    .thenCompose(done -> Exchange.after(timers, thereAndBack / 2, answer.addresses())));
                })
                .whenComplete((addresses, error) -> exchange.end(error));
    }

    private static CompletableFuture<PunchMessage> understand(byte[] message, int type) {
        return Exchange.decode(message, bytes -> PunchMessage.decode(bytes, type));
    }

    // ---- who dialed over the relay answers ----

    @Override
    public void accept(Stream stream) {
        Connection relayed = stream.connection();
        List<Multiaddr> seenAt = network.seenAt();
        if (!relayed.outbound() || !Addresses.isRelayed(relayed.remoteAddress()) || seenAt.isEmpty()) {
            stream.reset(Stream.RESET_NONE);
            return;
        }
        Exchange exchange = new Exchange(stream, timers, STREAM_SECONDS);
        PeerId peer = stream.remotePeer();
        exchange.read()
                .thenCompose(message -> understand(message, PunchMessage.CONNECT))
                .thenCompose(question -> exchange.ask(new PunchMessage(PunchMessage.CONNECT, seenAt).encode())
                        .thenCompose(message -> understand(message, PunchMessage.SYNC))
                        .thenApply(now -> question.addresses()))
                .whenComplete((addresses, error) -> exchange.end(error))
                .thenCompose(addresses -> network.punch(peer, addresses, true)
                        .whenComplete((done, error) -> network.punched(peer, false, 1, error == null, addresses)))
                .whenComplete((done, error) -> {
                    if (error != null) {
                        LOG.debug("no direct way from {}: {}", peer, error.getMessage());
                    }
                });
    }
}
