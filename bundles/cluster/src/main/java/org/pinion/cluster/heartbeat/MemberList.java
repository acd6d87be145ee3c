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
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.MemberProfile.Role;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.internal.AlertListener;
import org.pinion.spi.monitor.internal.MetricListener;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the peers and the removals that this peer remembers, which are an input of the {@link ClusterMembership}. The members
 * are replicated in the cluster records. Other peers are remembered for a day after their last ping. Any thread; the first read blocks on
 * the disk.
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
    private final Part<Consensus> consensus;
    private final Part<NamedCluster> crdt;
    private final Part<Quorum> quorum;
    private final MemberSnapshots snapshots;
    private final Liveness liveness;
    private final MemberTables tables;
    private final RaftMemberRecords raftRecords;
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

    /** Orders the copies into {@link #entries}. Pings take it, so it is never held while the disk is read. */
    private final Object publishing = new Object();

    private volatile Entries entries = Entries.NONE;
    private volatile Set<PeerId> distrusted = Set.of();

    /** An immutable copy of the list. */
    record Entries(Map<PeerId, KnownPeer> peers, Set<PeerId> removed) {
        static final Entries NONE = new Entries(Map.of(), Set.of());
    }

    MemberList(LocalPeer peer) {
        self = peer.id();
        executors = peer.executors();
        store = peer.part(Datastore.class);
        consensus = peer.part(Consensus.class);
        crdt = peer.part(NamedCluster.class);
        quorum = peer.part(Quorum.class);
        snapshots = MemberSnapshots.of(peer);
        liveness = new Liveness(peer);
        job = peer.job("peers.members", JobScope.EVERY_PEER)
                .needs(store, consensus, peer.part(ClusterConfig.class))
                .build(run -> update());
        tables = new MemberTables(self, peer.parts(), () -> {
            tableChanges.incrementAndGet();
            job.wake();
        });
        raftRecords = new RaftMemberRecords(peer, tables);
        snapshots.readEntriesFrom(() -> {
            load();
            return entries;
        });
    }

    /** The snapshot that includes this list. */
    public ClusterMembership snapshot() {
        return snapshots.snapshot();
    }

    private void publish() {
        synchronized (publishing) {
            entries = new Entries(Map.copyOf(peers), Set.copyOf(removals.keySet()));
        }
    }

    /** The peers that the records distrusted when they were last read under Raft. Never blocks. */
    public Set<PeerId> distrusted() {
        return distrusted;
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
        if (metric.name().equals("ping")) {
            if (!metric.peer().equals(self)) {
                remember(metric.peer(), metric);
            }
            if (raftRecords.isDue()) {
                job.wake();
            }
            snapshots.changed();
        }
    }

    private void remember(PeerId peer, Metric metric) {
        PingValue ping = PingValue.parse(metric.value());
        KnownPeer before = peers.get(peer);
        KnownPeer now = Objects.requireNonNullElse(before, KnownPeer.UNKNOWN).heard(ping);
        MembershipRules sender = snapshots.rulesForSender(peer, before, ping);
        boolean qualifies = sender.isLasting();
        boolean isForeign = sender.runsAnotherCluster();
        if (before == null && (isForeign || peers.size() >= (qualifies ? 2 * MAX_PEERS : MAX_PEERS))) {
            return;
        }
        peers.merge(peer, now, (known, unused) -> known.heard(ping));
        heardNanos.put(peer, executors.nanoTime());
        if (!now.equals(before)) {
            publish();
        }
        MemberTables.Removal removal = removals.get(peer);
        if (removal != null
                && !metric.value().isEmpty()
                && !ping.profile().run().equals(removal.run())
                && sender.isTrusted()) {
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
            if (!heardNanos.containsKey(metric.peer()) && !snapshot().wasRemoved(metric.peer())) {
                received(metric);
            }
            snapshots.changed();
            job.wake();
        }
    }

    /** Whether a remembered peer has been heard since this one started. */
    public boolean wasHeard(PeerId peer) {
        return heardNanos.containsKey(peer);
    }

    /** The last known name of another peer; empty if there is none. */
    public String name(PeerId peer) {
        return known(peer).name();
    }

    private boolean isAlive(PeerId peer) {
        return snapshot().of(peer).online();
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

    /** Why removals cannot be recorded now; empty if they can. */
    public Optional<String> unwritable() {
        return tables.unwritable();
    }

    /**
     * Records the end of a membership, and blocks until that is durable on this peer. Under CRDT it is in force from then on.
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
        snapshots.changed();
    }

    private synchronized void readRemovals() {
        removals = tables.removals();
        publish();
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
            publish();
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
            publish();
            adoptedChanges = changes;
        } else if (quorum.now() != null) {
            adoptQuorum(consensus.get());
            publish();
        }
        ClusterMembership now = snapshot();
        Set<PeerId> members = now.current();
        peers.keySet()
                .removeIf(peer -> !rows.containsKey(peer)
                        && !members.contains(peer)
                        && (now.rules(peer).runsAnotherCluster() || isExpired(peer)));
        heardNanos.keySet().retainAll(peers.keySet());
        peers.replaceAll(
                (peer, known) -> known.withOfflineSince(offlineSince(peer).orElse(null)));
        publish();
        snapshots.changed();
        save();
        if (replicated && tables.unwritable().isEmpty()) {
            record(rows);
        } else if (!replicated && quorum.now() != null && tables.isReadable()) {
            Set<PeerId> pinged = Set.copyOf(returned);
            returned.removeAll(pinged);
            raftRecords.write(snapshot(), peers, pinged);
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
        if (tables.isReadable()) {
            readRemovals();
            distrusted = tables.distrusted();
        }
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
            ClusterMembership now = snapshot();
            if (returned.remove(peer) && now.wasRemoved(peer) && now.of(peer).trusted()) {
                tables.readmit(peer, now.trustsEverybody());
                LOG.info("the removed peer {} has started again and is trusted, so it is a member again", peer);
            }
        }
        ClusterMembership now = snapshot();
        peers.forEach((peer, known) -> {
            MembershipRules rules = now.rules(peer);
            MemberTables.Row row = new MemberTables.Row(known.name(), known.role());
            if (!now.of(peer).online() || now.lastPing(peer).equals(PingValue.UNKNOWN)) {
                return;
            }
            if (rows.containsKey(peer) && (known.is(Role.FOLLOWER) || rules.runsAnotherCluster())) {
                tables.delete(peer);
            } else if ((rows.containsKey(peer) ? rules.isTrusted() : rules.isLasting())
                    && !row.equals(rows.get(peer))) {
                tables.put(peer, row);
            }
        });
    }
}
