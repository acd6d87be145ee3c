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
package org.pinion.libp2p.host;

import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.PublicNetwork;
import org.pinion.libp2p.api.Reachability;
import org.pinion.libp2p.api.StreamHandler;
import org.pinion.libp2p.host.autonat.AddressServer;
import org.pinion.libp2p.host.autonat.AutoNatClient;
import org.pinion.libp2p.host.autonat.AutoNatService;
import org.pinion.libp2p.host.autonat.OtherIdentity;
import org.pinion.libp2p.host.counts.Counts;
import org.pinion.libp2p.host.dcutr.DirectWays;
import org.pinion.libp2p.host.dcutr.HolePunching;
import org.pinion.libp2p.host.identify.IdentifyService;
import org.pinion.libp2p.host.identify.ObservedAddresses;
import org.pinion.libp2p.host.peerstore.MemoryPeerstore;
import org.pinion.libp2p.host.pnet.Keyring;
import org.pinion.libp2p.host.portmap.Gateway;
import org.pinion.libp2p.host.portmap.PortMapper;
import org.pinion.libp2p.host.portmap.Transport;
import org.pinion.libp2p.host.relay.RelayClient;
import org.pinion.libp2p.host.relay.RelayFinder;
import org.pinion.libp2p.host.relay.RelayService;
import org.pinion.libp2p.host.relay.Reservations;
import org.pinion.libp2p.host.swarm.Addresses;
import org.pinion.libp2p.host.swarm.Dials;
import org.pinion.libp2p.host.swarm.Resolver;
import org.pinion.libp2p.host.swarm.Swarm;

/** What makes a peer behind a router reachable, and what it does so that others are. Any thread. */
final class Reaching implements HostListener, RelayFinder.Self, HolePunching.Network, AutoCloseable {
    private static final Duration PUNCH_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The parts of the host.
     *
     * @param host the host itself
     * @param settings its settings
     * @param group its event loops
     * @param clock for the time of places at relays
     * @param resolver finds the addresses of names
     * @param handlers the protocols that are served
     * @param peerstore knows the protocols of others
     * @param swarm the connections
     * @param dials opens sockets
     * @param observed where others see us
     * @param announced the addresses we tell
     * @param autoNat asks others whether they reach us
     * @param identify tells others what has changed
     * @param counts how often things happened
     */
    record Parts(
            Host host,
            HostSettings settings,
            EventLoopGroup group,
            Clock clock,
            Resolver resolver,
            Map<String, StreamHandler> handlers,
            MemoryPeerstore peerstore,
            Swarm swarm,
            Dials dials,
            ObservedAddresses observed,
            Announced announced,
            AutoNatClient autoNat,
            IdentifyService identify,
            Counts counts) {}

    private final Parts of;
    private final OtherIdentity dialBacks;
    /** Of its own, so that a dial of one version is not taken for the answer of the other. */
    private final OtherIdentity addressDialBacks;

    private final AddressServer addressServer;
    private final HolePunching punching;
    private final DirectWays directWays;
    private final RelayService relayed;
    private boolean relaysWanted;
    /** One for each transport, by the address on which we listen. */
    private final Map<Multiaddr, PortMapper> mappers = new LinkedHashMap<>();

    /** Serves the protocols, and hears of peers from now on. */
    Reaching(Parts of, Reservations reservations, Keyring keyring) {
        this.of = of;
        HostSettings settings = of.settings;
        dialBacks = new OtherIdentity(of.group, of.resolver, keyring, settings.secureChannels());
        addressDialBacks = new OtherIdentity(of.group, of.resolver, keyring, settings.secureChannels());
        addressServer = new AddressServer(of.group, addressDialBacks, System::nanoTime);
        punching = new HolePunching(this, of.group, System::nanoTime);
        directWays = new DirectWays(
                peer -> of.swarm.best(peer).filter(each -> !each.limited()).orElse(null));
        relayed = new RelayService(of.host, of.group, of.clock, of.counts);
        of.handlers.put(AutoNatService.PROTOCOL, new AutoNatService(of.group, dialBacks, System::nanoTime));
        for (HostListener listener : List.of(
                reservations,
                relayed,
                this,
                punching,
                directWays,
                new RelayFinder(this, reservations, of.counts, System::nanoTime))) {
            of.swarm.listen(listener);
        }
    }

    @Override
    public void peerIdentified(PeerInfo info) {
        of.counts.identified(false);
        of.counts.met(info, info.protocols().contains(IdentifyService.PUSH_PROTOCOL));
    }

    // ---- relaying for others ----

    void relay(boolean wanted) {
        synchronized (relayed) {
            relaysWanted = wanted;
        }
        relayWhilePublic();
    }

    @Override
    public void reachabilityChanged(Reachability now) {
        relayWhilePublic();
    }

    /** Who cannot be reached helps nobody to be. */
    private void relayWhilePublic() {
        synchronized (relayed) {
            boolean serves = of.handlers.containsKey(RelayClient.HOP);
            boolean should = relaysWanted && reachability() == Reachability.PUBLIC;
            if (serves == should) {
                return;
            }
            if (should) {
                of.handlers.put(RelayClient.HOP, relayed);
            } else {
                of.handlers.remove(RelayClient.HOP, relayed);
                relayed.stop();
            }
        }
        of.identify.changed();
    }

    // ---- direct ways where only relays lead ----

    /**
     * Somebody has told where we are seen. Once that is on the public network we offer what is of use there only, as Go
     * peers do: to punch holes, and to dial single addresses.
     */
    void seen() {
        if (of.handlers.containsKey(HolePunching.PROTOCOL) || seenAt().isEmpty()) {
            return;
        }
        of.handlers.putIfAbsent(AddressServer.PROTOCOL, addressServer);
        of.handlers.putIfAbsent(AddressServer.DIAL_BACK, of.autoNat.dialBack());
        if (of.handlers.putIfAbsent(HolePunching.PROTOCOL, punching) == null) {
            of.identify.changed();
        }
    }

    /** A connection without limits to a peer that has one with limits; comes when both sides can punch holes. */
    CompletableFuture<Connection> directWay(PeerId peer) {
        Set<String> served = protocols(peer);
        boolean may = of.handlers.containsKey(HolePunching.PROTOCOL)
                && (served.isEmpty() || served.contains(HolePunching.PROTOCOL));
        return may
                ? directWays.to(peer)
                : CompletableFuture.failedFuture(
                        new NetworkException(Reason.LIMIT, "only a relay with limits leads to " + peer));
    }

    @Override
    public List<Multiaddr> seenAt() {
        Set<Multiaddr> all = new LinkedHashSet<>(of.announced.addresses());
        if (of.settings.announce().isEmpty()) {
            all.addAll(of.observed.candidates());
        }
        all.removeIf(address -> Addresses.isRelayed(address) || !PublicNetwork.contains(address));
        return List.copyOf(all);
    }

    @Override
    public CompletableFuture<?> connectDirectly(PeerId peer) {
        return of.dials.dial(peer, harmless(of.peerstore.addresses(peer)));
    }

    @Override
    public CompletableFuture<?> punch(PeerId peer, List<Multiaddr> addresses, boolean asDialer) {
        return of.dials.punch(peer, harmless(addresses), asDialer, PUNCH_TIMEOUT);
    }

    /** Nobody who comes over a relay sends us to machines of our own network, unless he knows its secret. */
    private List<Multiaddr> harmless(List<Multiaddr> told) {
        return told.stream()
                .filter(address -> !Addresses.isRelayed(address)
                        && (of.settings.secret() != null || PublicNetwork.contains(address)))
                .toList();
    }

    // ---- a port of the router ----

    /** Asks the router for one, or gives it back. */
    synchronized void mapPorts(boolean wanted, Runnable onChange) {
        if (wanted != mappers.isEmpty()) {
            return;
        }
        mappers.values().forEach(PortMapper::close);
        mappers.clear();
        if (!wanted) {
            return;
        }
        for (Transport transport : Transport.values()) {
            String name = transport.name().toLowerCase(Locale.ROOT);
            of.host.listenAddresses().stream()
                    .filter(address -> address.has("ip4") && address.has(name) && !Addresses.isLoopback(address))
                    .filter(address -> !address.has("ws"))
                    .findFirst()
                    .ifPresent(address -> mappers.put(
                            address,
                            new PortMapper(
                                    of.group.next(),
                                    Gateway::find,
                                    transport,
                                    Integer.parseInt(address.value(name).orElseThrow()),
                                    onChange)));
        }
        mappers.values().forEach(PortMapper::start);
    }

    /** The router's addresses that lead to us; behind two routers the first one's lead nowhere. */
    synchronized List<Multiaddr> mapped() {
        List<Multiaddr> all = new ArrayList<>();
        mappers.forEach((address, mapper) -> {
            InetSocketAddress outside = mapper.mapped();
            if (outside != null) {
                all.add(Addresses.like(address, outside));
            }
        });
        all.removeIf(address -> !PublicNetwork.contains(address));
        return all;
    }

    // ---- what is known ----

    @Override
    public void punched(PeerId peer, boolean began, int times, boolean worked, List<Multiaddr> theirs) {
        of.counts.punched(began, times, worked);
        Connection way = of.swarm
                .best(peer)
                .filter(each -> worked && !Addresses.isRelayed(each.remoteAddress()))
                .orElse(null);
        of.counts.punched(began, times, seenAt(), theirs, way);
    }

    /** What others were passed on so far, in bytes. */
    long relayedBytes() {
        return relayed.passedBytes();
    }

    @Override
    public Reachability reachability() {
        return of.autoNat.reachability();
    }

    @Override
    public Collection<Connection> connections() {
        return of.swarm.all();
    }

    @Override
    public Set<String> protocols(PeerId peer) {
        return of.peerstore.protocols(peer);
    }

    @Override
    public void close() {
        mapPorts(false, () -> {});
        dialBacks.close();
        addressDialBacks.close();
    }
}
