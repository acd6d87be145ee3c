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
package org.pinion.cluster.heartbeat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.MembershipInputs.Fact;
import org.pinion.cluster.heartbeat.MembershipInputs.Local;
import org.pinion.cluster.heartbeat.MembershipInputs.PeerFacts;
import org.pinion.cluster.heartbeat.MembershipInputs.TrustScope;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.Metric;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustSource;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.privacy.Privacy;
import org.pinion.toolkit.internal.Members;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the {@link MembershipInputs} and caches their snapshot. A read compares the sources with those of the cached snapshot, so its
 * result does not depend on the order in which listeners hear of a change. Any thread; only the first read blocks, on the disk.
 */
public final class MemberSnapshots implements Members {
    /** A peer lists this protocol while its {@code cluster.private} is set. It has no messages. */
    public static final String PRIVATE_PROTOCOL = "/pinion/private/1.0.0";

    /** A peer with a swarm key lists this protocol, followed by the key's {@link Privacy#fingerprint}. It has no messages. */
    public static final String SWARM_PROTOCOL = "/pinion/swarm-key/";

    /** Topics and protocols have to be looked up peer by peer, so they are assumed to be unchanged for this long. */
    static final Duration MAX_AGE = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final String PING = "ping";

    private final PeerId self;
    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<Consensus> consensus;
    private final Part<NamedCluster> crdt;
    private final Part<Quorum> quorum;
    private final Part<TrustPolicy> trust;
    private final Part<Monitor> monitor;
    private final Part<Host> host;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Supplier<MemberList.Entries> list = () -> MemberList.Entries.NONE;
    private volatile @Nullable Cached cached;
    private volatile Requirement requirement = new Requirement(Privacy.PUBLIC, false);

    /** The members whose IPFS node has connected to this peer's, which takes the same swarm key. */
    private final Set<PeerId> inSwarm = ConcurrentHashMap.newKeySet();

    private record Requirement(Privacy ofMembers, boolean knowsSwarm) {}

    /**
     * The sources that are cheap to compare, because they are small or keep their identity until they change.
     *
     * @param trust null unless the policy states it
     * @param listed the peers of the consensus; empty under CRDT, where they follow from the metrics
     */
    private record Sources(
            Local local,
            @Nullable TrustInForce trust,
            MemberList.Entries entries,
            List<Metric> pings,
            List<PeerId> listed) {}

    /** {@code parsed} has the pings by their text, because a large cluster has more of them than {@link PingValue} caches. */
    private record Cached(Sources sources, long nanos, ClusterMembership snapshot, Map<String, PingValue> parsed) {}

    private MemberSnapshots(LocalPeer peer) {
        self = peer.id();
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        consensus = peer.part(Consensus.class);
        crdt = peer.part(NamedCluster.class);
        quorum = peer.part(Quorum.class);
        trust = peer.part(TrustPolicy.class);
        monitor = peer.part(Monitor.class);
        host = peer.host();
        List.of(config, consensus, trust, monitor).forEach(part -> part.listen(this::changed));
    }

    /** The instance that the classes of a peer share. The first call creates it, on the thread that assembles the peer. */
    public static MemberSnapshots of(LocalPeer peer) {
        MemberSnapshots shared = peer.part(MemberSnapshots.class).now();
        if (shared == null) {
            shared = new MemberSnapshots(peer);
            peer.parts().provide(MemberSnapshots.class, shared);
        }
        return shared;
    }

    /** The protocols by which a peer announces who gets its content. */
    public static Set<String> protocolsOf(Privacy privacy) {
        Set<String> protocols = new HashSet<>();
        if (privacy.isPrivate()) {
            protocols.add(PRIVATE_PROTOCOL);
        }
        if (!privacy.swarm().isEmpty()) {
            protocols.add(SWARM_PROTOCOL + privacy.swarm());
        }
        return protocols;
    }

    /** Takes what the cluster's privacy marks require, and whether this peer knows the swarm key of its own node. */
    public void require(Privacy ofMembers, boolean knowsSwarm) {
        Requirement next = new Requirement(ofMembers, knowsSwarm);
        if (!next.equals(requirement)) {
            requirement = next;
            changed();
        }
    }

    /** Takes whether a member's IPFS node is known to be in the same network. Kubo announces no swarm key. */
    public void observeNode(PeerId member, boolean hasConnected) {
        if (hasConnected ? inSwarm.add(member) : inSwarm.remove(member)) {
            changed();
        }
    }

    void readEntriesFrom(Supplier<MemberList.Entries> entries) {
        list = entries;
    }

    @Override
    public ClusterMembership snapshot() {
        return covering(Set.of());
    }

    /** A snapshot that has the facts about some peers even if they are not known otherwise. */
    public ClusterMembership covering(Set<PeerId> peers) {
        return read(trust.now(), peers);
    }

    private ClusterMembership read(@Nullable TrustPolicy policy, Set<PeerId> peers) {
        Sources sources = sources(policy);
        Cached last = cached;
        // A plain TrustPolicy may have changed its answers at any time.
        if (last != null
                && sources.trust != null
                && sources.equals(last.sources)
                && executors.nanoTime() - last.nanos < MAX_AGE.toNanos()
                && last.snapshot.inputs().peers().keySet().containsAll(peers)) {
            return last.snapshot;
        }
        return gather(sources, policy, peers);
    }

    /**
     * As {@link #covering}, but waits for a trust policy that is being replaced.
     *
     * @throws ClusterException UNAVAILABLE as {@link Part#get} does
     */
    public ClusterMembership withTrust(Set<PeerId> peers) {
        return read(trust.get(), peers);
    }

    /** As {@link #covering}, but with the topics and protocols of this moment, for peers that have just connected. */
    public ClusterMembership refreshed(Set<PeerId> peers) {
        TrustPolicy policy = trust.now();
        return gather(sources(policy), policy, peers);
    }

    /**
     * The rules for the sender of a ping, without regard to removals and Raft's configuration. Listeners of pings use it, because a snapshot
     * after each ping would cost a large cluster quadratic time. Never blocks.
     */
    MembershipRules rulesForSender(PeerId peer, @Nullable KnownPeer remembered, PingValue ping) {
        TrustPolicy policy = trust.now();
        Local local = local(policy);
        Set<Fact> facts = observe(local, peer, policy != null && policy.isTrusted(peer));
        facts.add(Fact.PINGING);
        return new MembershipRules(local, peer, new PeerFacts(facts, remembered, ping));
    }

    /** As the snapshot has it, for listeners of pings. Never blocks. */
    boolean trustsEverybody() {
        return local(trust.now()).trust() == TrustScope.EVERYBODY;
    }

    /** This peer's cluster as {@link MemberProfile} names it; empty while no consensus component identifies one. */
    String ownCluster() {
        NamedCluster named = crdt.now();
        if (named != null) {
            return MemberProfile.CRDT + named.name();
        }
        return quorum.now() == null ? "" : MemberProfile.RAFT;
    }

    private Local local(@Nullable TrustPolicy policy) {
        TrustScope scope = TrustScope.UNKNOWN;
        if (policy != null) {
            scope = TrustInForce.trustsEverybody(policy) ? TrustScope.EVERYBODY : TrustScope.LISTED;
        }
        ClusterConfig own = config.now();
        Requirement required = requirement;
        return own == null
                ? new Local(self, "", ownCluster(), scope, false, Privacy.PRIVATE, required.ofMembers, false)
                : new Local(
                        self,
                        own.settings().peername(),
                        ownCluster(),
                        scope,
                        own.settings().followerMode(),
                        own.privacy(),
                        required.ofMembers,
                        required.knowsSwarm);
    }

    private Sources sources(@Nullable TrustPolicy policy) {
        Local local = local(policy);
        Monitor metrics = monitor.now();
        return new Sources(
                local,
                policy instanceof TrustSource source ? source.inForce() : null,
                list.get(),
                metrics == null ? List.of() : metrics.latest(PING),
                local.isCrdt() ? List.of() : listed());
    }

    private List<PeerId> listed() {
        Consensus running = consensus.now();
        return running == null ? List.of(self) : running.peers();
    }

    private ClusterMembership gather(Sources sources, @Nullable TrustPolicy policy, Set<PeerId> further) {
        long began = executors.nanoTime();
        Cached last = cached;
        Map<String, PingValue> earlier = last == null ? Map.of() : last.parsed;
        Map<String, PingValue> parsed = new HashMap<>();
        Monitor metrics = monitor.now();
        Map<PeerId, PeerFacts> peers = new HashMap<>();
        mentioned(sources, further).forEach((peer, facts) -> {
            TrustInForce stated = sources.trust;
            facts.addAll(observe(
                    sources.local,
                    peer,
                    stated != null ? stated.includes(peer) : policy != null && policy.isTrusted(peer)));
            Optional<Metric> ping = metrics == null ? Optional.empty() : metrics.latest(PING, peer);
            PingValue value = ping.map(found -> parsed.computeIfAbsent(
                            found.value(),
                            text -> Objects.requireNonNullElseGet(earlier.get(text), () -> PingValue.parse(text))))
                    .orElse(null);
            peers.put(peer, new PeerFacts(facts, sources.entries.peers().get(peer), value));
        });
        MembershipInputs inputs = new MembershipInputs(sources.local, peers);
        ClusterMembership snapshot =
                last != null && last.snapshot.inputs().equals(inputs) ? last.snapshot : new ClusterMembership(inputs);
        cached = new Cached(sources, began, snapshot, parsed);
        return snapshot;
    }

    /** Each peer that a source mentions, with the facts that follow from the mention. */
    private Map<PeerId, Set<Fact>> mentioned(Sources sources, Set<PeerId> further) {
        Map<PeerId, Set<Fact>> peers = new HashMap<>();
        Function<PeerId, Set<Fact>> none = peer -> EnumSet.noneOf(Fact.class);
        Set<PeerId> trusted = sources.trust == null ? Set.of() : sources.trust.peers();
        Stream.of(Set.of(self), further, trusted, sources.entries.peers().keySet())
                .flatMap(Set::stream)
                .forEach(peer -> peers.computeIfAbsent(peer, none));
        List<PeerId> listed = sources.local.isCrdt() ? listed() : sources.listed;
        listed.forEach(peer -> peers.computeIfAbsent(peer, none).add(Fact.LISTED));
        sources.entries
                .removed()
                .forEach(peer -> peers.computeIfAbsent(peer, none).add(Fact.REMOVED));
        sources.pings.forEach(ping -> peers.computeIfAbsent(ping.peer(), none)
                .addAll(ping.value().isEmpty() ? List.of(Fact.PINGING, Fact.ASSUMED_ALIVE) : List.of(Fact.PINGING)));
        return peers;
    }

    private Set<Fact> observe(Local local, PeerId peer, boolean trusted) {
        Set<Fact> facts = trusted ? EnumSet.of(Fact.TRUSTED) : EnumSet.noneOf(Fact.class);
        if (peer.equals(self)) {
            return facts;
        }
        NamedCluster named = crdt.now();
        NamedCluster.Affiliation topic = named == null ? NamedCluster.Affiliation.UNKNOWN : named.affiliation(peer);
        if (topic != NamedCluster.Affiliation.UNKNOWN) {
            facts.add(topic == NamedCluster.Affiliation.SAME ? Fact.SAME_TOPIC : Fact.OTHER_TOPIC);
        }
        Host network = host.now();
        Set<String> protocols = network == null ? Set.of() : network.peerstore().protocols(peer);
        if (named != null && named.isHistoryPruned() && !runsPinion(network, peer)) {
            facts.add(Fact.MAY_NEED_HISTORY);
        }
        if (protocols.contains(PRIVATE_PROTOCOL)) {
            facts.add(Fact.PRIVATE);
        }
        // A connection proves nothing to a node that has the wrong key itself.
        boolean hasProof = inSwarm.contains(peer)
                && (!local.knowsSwarm() || local.privacy().swarm().equals(local.swarm()));
        if (!local.swarm().isEmpty() && (hasProof || protocols.contains(SWARM_PROTOCOL + local.swarm()))) {
            facts.add(Fact.SAME_SWARM);
        }
        return facts;
    }

    private static boolean runsPinion(@Nullable Host network, PeerId peer) {
        return network != null
                && network.peerstore()
                        .info(peer)
                        .filter(info -> info.agentVersion().startsWith("pinion/"))
                        .isPresent();
    }

    @Override
    public Cancellable listen(Runnable changed) {
        listeners.add(changed);
        return () -> listeners.remove(changed);
    }

    /** Notifies the listeners. One that fails does not affect the others. */
    void changed() {
        for (Runnable listener : listeners) {
            try {
                listener.run();
            } catch (RuntimeException e) {
                LOG.error("a listener failed on a change of the members", e);
            }
        }
    }
}
