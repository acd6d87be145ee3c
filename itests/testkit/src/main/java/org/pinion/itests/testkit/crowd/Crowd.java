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
package org.pinion.itests.testkit.crowd;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.crowd.DhtWire.Contact;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.SecureChannel;

/**
 * DHT servers on loopback that also speak bitswap. Each responds after 20 to 100 ms. A tenth are dead but still in all
 * routing tables: half of these refuse connections, and half accept them and stay silent.
 *
 * <p>{@link CrowdNetwork} says which addresses they have. The seed fixes identities, latencies and routing tables. The peers do not connect to each other, so a crowd costs
 * next to nothing while no node uses it. Thread-safe; several nodes may use one crowd at once.
 */
public final class Crowd implements AutoCloseable {
    /** The number of hosts, dead ones included, that the scenarios are made for. */
    public static final int USUAL_SIZE = 250;

    private static final int ONE_DEAD_IN = 10;
    private static final int MIN_LATENCY_MILLIS = 20;
    private static final int MAX_LATENCY_MILLIS = 100;

    private final HostFactory hosts = ServiceLoader.load(HostFactory.class)
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("a crowd needs org.pinion.libp2p.host on the class path"));
    private final Random random;
    private final List<Contact> members = new ArrayList<>();
    private final Map<PeerId, CrowdPeer> living = new LinkedHashMap<>();
    private final List<CrowdPeer> started = new CopyOnWriteArrayList<>();
    private final List<DeadPeer> dead = new CopyOnWriteArrayList<>();
    private final Set<PeerId> offline = ConcurrentHashMap.newKeySet();

    /** Starts {@code size} hosts, dead ones included. */
    public Crowd(int size, long seed) throws IOException {
        random = new Random(seed);
        for (int i = 0; i < size; i++) {
            if (i % ONE_DEAD_IN == ONE_DEAD_IN - 1) {
                members.add(deadContact());
            } else {
                CrowdPeer peer = start(randomLatency());
                peer.serveDht();
                living.put(peer.id(), peer);
                members.add(peer.contact());
            }
        }
        living.values().forEach(peer -> peer.dht().fillTable(peer.id(), members, random));
    }

    /** The living DHT servers, in the order of their start. */
    public List<CrowdPeer> servers() {
        return List.copyOf(living.values());
    }

    /** Starts a DHT server that knows the crowd but that no routing table holds, so it may be closed early. */
    public CrowdPeer newBootstrapPeer() throws IOException {
        CrowdPeer peer = start(randomLatency());
        peer.serveDht();
        peer.dht().fillTable(peer.id(), members, random);
        return peer;
    }

    /** Starts a peer that serves no DHT. A lookup of its id finds its address, and no other lookup does. */
    public CrowdPeer newClient() throws IOException {
        return newClient(randomLatency());
    }

    /** The same with a latency of choice. */
    public CrowdPeer newClient(Duration latency) throws IOException {
        CrowdPeer peer = start(latency);
        closestServers(peer.id().bytes()).forEach(server -> server.dht().addNeighbour(peer.contact()));
        return peer;
    }

    /** Lets a peer serve content, and stores its provider record for the root. */
    public void provide(CrowdPeer provider, Content content) {
        store(content.root(), provider.holding(content).contact());
    }

    /** The same with a stale record: it names a port that refuses connections. */
    public void provideAtStaleAddress(CrowdPeer provider, Content content) throws IOException {
        DeadPeer oldPort = DeadPeer.refusing();
        dead.add(oldPort);
        store(content.root(), Contact.of(provider.holding(content).id(), oldPort.address()));
    }

    /** Stores records of dead providers for each of the CIDs; half of the providers refuse and half stay silent. */
    public void addDeadProviders(int count, List<Cid> cids) throws IOException {
        for (int i = 0; i < count; i++) {
            Contact provider = deadContact();
            cids.forEach(cid -> store(cid, provider));
        }
    }

    /** How many of the 20 servers closest to a block hold a provider's record. A lookup asks all 20, so one is enough. */
    public long recordHolders(Multihash block, PeerId provider) {
        return closestServers(block.bytes()).stream()
                .filter(server -> server.dht().hasProvider(block, provider))
                .count();
    }

    /** Whether a lookup of a block would find a provider. */
    public boolean isFindable(Multihash block, PeerId provider) {
        return recordHolders(block, provider) > 0;
    }

    /** Begins an outage of a node's uplink: every peer drops its connections until the result is closed. */
    public Registration cutOff(PeerId node) {
        offline.add(node);
        started.forEach(peer -> peer.disconnect(node));
        return () -> offline.remove(node);
    }

    private void store(Cid cid, Contact provider) {
        closestServers(cid.multihash().bytes())
                .forEach(server -> server.dht().addProvider(cid.multihash(), provider.encoded()));
    }

    private List<CrowdPeer> closestServers(byte[] key) {
        return DhtWire.closest(members, key).stream()
                .map(contact -> living.get(contact.id()))
                .filter(Objects::nonNull)
                .toList();
    }

    private CrowdPeer start(Duration latency) throws IOException {
        Host host = hosts.open(HostSettings.of(newKey())
                .withSecureChannels(List.of(SecureChannel.NOISE))
                .withListen(List.of(Multiaddr.parse(CrowdNetwork.tcp(CrowdNetwork.nextIp(), 0)))));
        Executor afterLatency =
                CompletableFuture.delayedExecutor(latency.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
        CrowdPeer peer = new CrowdPeer(host, afterLatency, offline::contains);
        started.add(peer);
        return peer;
    }

    private synchronized Contact deadContact() throws IOException {
        DeadPeer peer = dead.size() % 2 == 0 ? DeadPeer.refusing() : DeadPeer.silent();
        dead.add(peer);
        return Contact.of(PeerId.of(newKey()), peer.address());
    }

    PrivateKey newKey() {
        byte[] seed = new byte[32];
        random.nextBytes(seed);
        return PrivateKey.ofEd25519Seed(seed);
    }

    private Duration randomLatency() {
        return Duration.ofMillis(random.nextLong(MIN_LATENCY_MILLIS, MAX_LATENCY_MILLIS + 1));
    }

    @Override
    public void close() throws IOException {
        started.parallelStream().forEach(CrowdPeer::close);
        for (DeadPeer peer : dead) {
            peer.close();
        }
    }
}
