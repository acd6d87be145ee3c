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
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.MemberProfile.Role;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.NamedCluster;
import org.pinion.spi.consensus.Quorum;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.AlertListener;
import org.pinion.spi.monitor.MetricListener;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.TrustTables;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable member list. Under Raft the consensus says who is a member. Under CRDT a member is a trusted peer that is no follower, from
 * its first ping until its removal, and the list is replicated in the cluster records. Other peers are remembered for a day after their
 * last ping. Any thread; the first read blocks on the disk.
 */
public final class MemberList implements MetricListener, AlertListener {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration RETENTION = Duration.ofDays(1);
    private static final Duration EXPIRY_INTERVAL = Duration.ofHours(1);

    /** Beyond this only members are added, up to twice as many. */
    private static final int MAX_PEERS = 1024;

    private final PeerId self;
    private final Executors executors;
    private final Part<Datastore> store;
    private final Part<ClusterConfig> config;
    private final Part<Consensus> consensus;
    private final Part<NamedCluster> crdt;
    private final Part<Quorum> quorum;
    private final Part<TrustPolicy> trust;
    private final ClusterBoundary boundary;
    private final Liveness liveness;
    private final MemberTables tables;
    private final Job job;
    private final Map<PeerId, KnownPeer> peers = new ConcurrentSkipListMap<>();
    private final Map<PeerId, Long> heardNanos = new ConcurrentHashMap<>();

    /** The removed peers that are trusted and have started again. */
    private final Set<PeerId> returned = new ConcurrentSkipListSet<>();

    private final AtomicLong tableChanges = new AtomicLong();
    private volatile long adoptedChanges = -1;
    private volatile Map<PeerId, MemberTables.Removal> removals = Map.of();

    /** What the disk has; null until that has been read. */
    private volatile @Nullable StoredMembers saved;

    MemberList(LocalPeer peer) {
        self = peer.id();
        executors = peer.executors();
        store = peer.part(Datastore.class);
        config = peer.part(ClusterConfig.class);
        consensus = peer.part(Consensus.class);
        crdt = peer.part(NamedCluster.class);
        quorum = peer.part(Quorum.class);
        trust = peer.part(TrustPolicy.class);
        boundary = new ClusterBoundary(peer);
        liveness = new Liveness(peer);
        job = peer.job("peers.members", JobScope.EVERY_PEER)
                .needs(store, consensus, config)
                .build(run -> update());
        tables = new MemberTables(peer.parts(), () -> {
            tableChanges.incrementAndGet();
            job.wake();
        });
    }

    /** Whether the list has all members that the records name. */
    boolean isUpToDate() {
        return adoptedChanges == tableChanges.get();
    }

    /** As {@link Liveness#hasListened}. */
    boolean hasListened() {
        return liveness.hasListened();
    }

    /** Brings the list up to date in the background. */
    public void refresh() {
        job.wake();
    }

    @Override
    public void received(Metric metric) {
        PeerId peer = metric.peer();
        if (!metric.name().equals("ping") || peer.equals(self)) {
            return;
        }
        PingValue ping = PingValue.parse(metric.value());
        KnownPeer before = peers.get(peer);
        KnownPeer now = Objects.requireNonNullElse(before, KnownPeer.UNKNOWN).heard(ping);
        boolean qualifies = qualifies(peer, now);
        boolean isForeign = boundary.isForeign(peer);
        if (before == null && (isForeign || peers.size() >= (qualifies ? 2 * MAX_PEERS : MAX_PEERS))) {
            return;
        }
        peers.merge(peer, now, (known, unused) -> known.heard(ping));
        heardNanos.put(peer, executors.nanoTime());
        MemberTables.Removal removal = removals.get(peer);
        if (removal != null
                && !metric.value().isEmpty()
                && !ping.profile().run().equals(removal.run())
                && isTrusted(peer)) {
            returned.add(peer);
        }
        if (!now.equals(before) || (qualifies && !now.recorded()) || isForeign || returned.contains(peer)) {
            job.wake();
        }
    }

    /** Also covers the pings that a monitor received without notifying this listener. */
    @Override
    public void alert(Alert alert) {
        Metric metric = alert.metric();
        if (metric.name().equals("ping")) {
            if (!heardNanos.containsKey(metric.peer()) && !wasRemoved(metric.peer())) {
                received(metric);
            }
            job.wake();
        }
    }

    /** This peer, the peers that the consensus lists, and the members that are offline. Under CRDT that includes live followers. */
    public SortedSet<PeerId> current() {
        SortedSet<PeerId> all = select(this::qualifies);
        Consensus listed = consensus.now();
        if (listed != null) {
            listed.peers().stream().filter(peer -> !wasRemoved(peer)).forEach(all::add);
        }
        all.add(self);
        return all;
    }

    /**
     * The other peers that write or may do so. Under {@code *}, a peer of IPFS Cluster cannot be told from a follower: it is no lasting
     * member, but what needs all writers or a majority of them reckons with it for as long as it is remembered.
     */
    SortedSet<PeerId> possibleWriters() {
        return select((peer, known) -> !known.is(Role.FOLLOWER) && isTrusted(peer));
    }

    /** The other peers of this cluster that are remembered and not removed, including followers. */
    public SortedSet<PeerId> remembered() {
        return select((peer, known) -> true);
    }

    private SortedSet<PeerId> select(BiPredicate<PeerId, KnownPeer> wanted) {
        load();
        Predicate<PeerId> inCluster = boundary.members();
        return peers.entrySet().stream()
                .filter(peer -> inCluster.test(peer.getKey()) && wanted.test(peer.getKey(), peer.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether a peer is a member under CRDT unless it was removed. A follower never learns of removals, so it keeps no members. */
    private boolean qualifies(PeerId peer, KnownPeer known) {
        ClusterConfig own = config.now();
        return crdt.now() != null
                && (own == null || !own.settings().followerMode())
                && isTrusted(peer)
                && (known.is(Role.WRITER) || (known.is(Role.UNKNOWN) && !trustsEverybody()));
    }

    boolean isTrusted(PeerId peer) {
        TrustPolicy policy = trust.now();
        return policy != null && policy.isTrusted(peer);
    }

    /** Whether distrust has no effect on this peer. */
    public boolean trustsEverybody() {
        TrustPolicy policy = trust.now();
        return policy != null && TrustTables.trustsEverybody(policy);
    }

    /** Whether another peer has announced that it writes, which peers of IPFS Cluster do not. */
    public boolean isAnnouncedWriter(PeerId peer) {
        return known(peer).is(Role.WRITER);
    }

    /** Whether a remembered peer has been heard since this one started. */
    public boolean wasHeard(PeerId peer) {
        return heardNanos.containsKey(peer);
    }

    /** The last known name of another peer; empty if there is none. */
    public String name(PeerId peer) {
        return known(peer).name();
    }

    /** The other peers with a name, including removed ones. */
    List<PeerId> named(String name) {
        load();
        return peers.keySet().stream()
                .filter(peer -> !name.isEmpty() && name(peer).equals(name))
                .toList();
    }

    /** As {@link PeerNames#isAlive}. */
    public boolean isAlive(PeerId peer) {
        return liveness.isAlive(peer);
    }

    /** As {@link PeerNames#offlineSince}. */
    public Optional<Instant> offlineSince(PeerId peer) {
        if (isAlive(peer)) {
            return Optional.empty();
        }
        KnownPeer known = known(peer);
        return peers.containsKey(peer)
                ? Optional.ofNullable(known.offlineSince()).or(() -> liveness.silentSince(peer))
                : Optional.empty();
    }

    /** The peers that were removed under CRDT and have not returned. */
    public Set<PeerId> removed() {
        load();
        return removals.keySet();
    }

    public boolean wasRemoved(PeerId peer) {
        return removed().contains(peer);
    }

    /** Why removals cannot be recorded now; empty if they can. */
    public Optional<String> unwritable() {
        return tables.unwritable();
    }

    /**
     * Ends a membership under CRDT, and blocks until that is durable and in force on this peer.
     *
     * @param running whether the peer runs, so that its further pings are not taken for its return
     */
    public void remove(PeerId peer, boolean running, boolean distrust) {
        load();
        returned.remove(peer);
        tables.remove(
                peer,
                new MemberTables.Removal(
                        running ? liveness.lastPing(peer).profile().run() : null, distrust));
        readRemovals();
    }

    private synchronized void readRemovals() {
        removals = tables.removals();
    }

    private KnownPeer known(PeerId peer) {
        load();
        return peers.getOrDefault(peer, KnownPeer.UNKNOWN);
    }

    private void load() {
        Datastore disk = saved == null ? store.now() : null;
        if (disk != null) {
            load(disk);
        }
    }

    private synchronized void load(Datastore disk) {
        if (saved == null) {
            StoredMembers stored = StoredMembers.read(disk);
            stored.peers()
                    .forEach((id, known) -> peers.merge(
                            PeerId.parse(id), known, (heard, old) -> old.heard(liveness.lastPing(PeerId.parse(id)))));
            peers.remove(self);
            removals = stored.removals().entrySet().stream()
                    .collect(Collectors.toMap(row -> PeerId.parse(row.getKey()), Map.Entry::getValue));
            saved = stored;
        }
    }

    private Next update() {
        load();
        long changes = tableChanges.get();
        boolean replicated = crdt.now() != null && tables.isReadable();
        Map<PeerId, MemberTables.Row> rows = replicated ? tables.members() : Map.of();
        if (replicated) {
            readRemovals();
            adopt(rows);
            adoptedChanges = changes;
        } else if (quorum.now() != null) {
            adoptQuorum(consensus.get());
        }
        Set<PeerId> members = current();
        peers.keySet()
                .removeIf(peer -> !rows.containsKey(peer)
                        && (boundary.isForeign(peer) || (!members.contains(peer) && isExpired(peer))));
        heardNanos.keySet().retainAll(peers.keySet());
        peers.replaceAll(
                (peer, known) -> known.withOfflineSince(offlineSince(peer).orElse(null)));
        save();
        if (replicated && tables.unwritable().isEmpty()) {
            record(rows);
        }
        return peers.keySet().stream().allMatch(this::isAlive) ? Next.IDLE : Next.after(EXPIRY_INTERVAL);
    }

    /** A live peer's own pings are newer than its row. A row is gone if the peer became a follower, or after a cleanup or restore. */
    private void adopt(Map<PeerId, MemberTables.Row> rows) {
        peers.entrySet()
                .removeIf(peer ->
                        peer.getValue().recorded() && !rows.containsKey(peer.getKey()) && !isAlive(peer.getKey()));
        peers.replaceAll((peer, known) -> known.withRecorded(rows.containsKey(peer)));
        rows.forEach((peer, row) -> {
            if (!peer.equals(self)) {
                KnownPeer recorded =
                        new KnownPeer(row.name(), row.role(), true, known(peer).offlineSince());
                peers.put(peer, isAlive(peer) ? recorded.heard(liveness.lastPing(peer)) : recorded);
            }
        });
    }

    private void adoptQuorum(Consensus raft) {
        List<PeerId> listed = raft.peers();
        removals = Map.of();
        listed.stream().filter(peer -> !peer.equals(self)).forEach(peer -> peers.putIfAbsent(peer, KnownPeer.UNKNOWN));
        // Without a leader, the consensus may be restarting and list only this peer.
        if (raft.leader().isPresent()) {
            peers.keySet().removeIf(peer -> !listed.contains(peer) && !isAlive(peer));
        }
    }

    /** By the monotonic clock, so that a wrong wall clock cannot make this peer believe that it is alone. */
    private boolean isExpired(PeerId peer) {
        return executors.nanoTime() - heardNanos.getOrDefault(peer, liveness.startNanos()) >= RETENTION.toNanos();
    }

    private void save() {
        StoredMembers now = new StoredMembers(byText(peers), byText(removals));
        if (!now.equals(saved)) {
            now.write(store.get());
            saved = now;
        }
    }

    private static <V> Map<String, V> byText(Map<PeerId, V> rows) {
        Map<String, V> keyed = new TreeMap<>();
        rows.forEach((peer, row) -> keyed.put(peer.toString(), row));
        return keyed;
    }

    /** Only peers that are heard now are recorded, so a local copy never carries old members into another cluster. */
    private void record(Map<PeerId, MemberTables.Row> rows) {
        for (PeerId peer : returned) {
            if (returned.remove(peer) && wasRemoved(peer) && isTrusted(peer)) {
                tables.readmit(peer);
                LOG.info("the removed peer {} has started again and is trusted, so it is a member again", peer);
            }
        }
        peers.forEach((peer, known) -> {
            MemberTables.Row row = new MemberTables.Row(known.name(), known.role());
            if (!isAlive(peer) || liveness.lastPing(peer).equals(PingValue.UNKNOWN)) {
                return;
            }
            if (rows.containsKey(peer) && (known.is(Role.FOLLOWER) || boundary.isForeign(peer))) {
                tables.delete(peer);
            } else if ((rows.containsKey(peer) ? isTrusted(peer) : qualifies(peer, known))
                    && !row.equals(rows.get(peer))) {
                tables.put(peer, row);
            }
        });
    }
}
