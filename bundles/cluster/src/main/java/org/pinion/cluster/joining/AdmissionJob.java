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
package org.pinion.cluster.joining;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.spi.Metric;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.BootstrapListener;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.monitor.internal.MetricListener;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.RecordSync;
import org.pinion.toolkit.internal.TrustTables;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Writes a trust record for each writer that has the cluster secret, until that secret is known to peers that are no members. Any
 * thread; the fields that are not volatile belong to the job.
 *
 * @spec bundles/cluster/README.md "Admission by secret"
 */
final class AdmissionJob implements BootstrapListener, MetricListener {
    private static final int MAX_REQUESTS = 64;
    private static final Duration POLL = Duration.ofMillis(100);
    /** A peer shows its cluster a moment after it is identified. After this time only its pings wake the job. */
    private static final Duration POLL_TIME = Duration.ofSeconds(5);

    private final LocalPeer local;
    private final Part<ClusterConfig> config;
    private final Part<NamedCluster> cluster;
    private final Part<RecordSync> sync;
    private final MemberSnapshots snapshots;
    private final Part<Quorum> quorum;
    private final TrustTables tables;
    private final SecretAdmission admission;
    private final JoinState join;
    private final JoinFiles files;
    private final TrustAdoption adoption;
    private final Job job;
    private final Set<PeerId> requests = Collections.synchronizedSet(BoundedMap.newSet(MAX_REQUESTS));
    private volatile boolean open = true;
    private volatile boolean unanswered;
    private volatile Map<PeerId, Boolean> recorded = Map.of();
    private volatile long identifiedNanos;

    /** Whether the records had no other member when they were first read; null until then. */
    private @Nullable Boolean startedAlone;

    AdmissionJob(LocalPeer local, JoinState join, JoinFiles files, TrustAdoption adoption) {
        this.local = local;
        this.join = join;
        this.files = files;
        this.adoption = adoption;
        config = local.part(ClusterConfig.class);
        cluster = local.part(NamedCluster.class);
        sync = local.part(RecordSync.class);
        snapshots = MemberSnapshots.of(local);
        quorum = local.part(Quorum.class);
        tables = new TrustTables(local.parts());
        admission = new SecretAdmission(local);
        identifiedNanos = local.executors().nanoTime();
        job = local.job("peers.admission", JobScope.EVERY_PEER)
                .needs(config, local.host(), local.part(Datastore.class))
                .build(run -> step());
    }

    void start() {
        tables.listen(job::wake);
        cluster.listen(job::wake);
        sync.listen(job::wake);
        quorum.listen(job::wake);
        join.joined().thenRun(this::peerIdentified).thenRun(job::wake);
        job.wake();
    }

    void peerIdentified() {
        identifiedNanos = local.executors().nanoTime();
        if (open) {
            job.wake();
        }
    }

    @Override
    public void requested(PeerId peer) {
        requests.add(peer);
        peerIdentified();
    }

    @Override
    public void received(Metric metric) {
        if (open
                && metric.name().equals("ping")
                && !metric.peer().equals(local.id())
                && (unanswered || !recorded.containsKey(metric.peer()))) {
            job.wake();
        }
    }

    private Next step() throws IOException {
        JoinSettings settings = config.get().joining();
        boolean isRaft = quorum.now() != null;
        if ((!isRaft && (cluster.now() == null || sync.now() == null))
                || !(settings.admitsBySecret() || settings.closedUntilJoined())) {
            open = false;
            return Next.IDLE;
        }
        boolean joined = join.waiting().isEmpty();
        recorded = tables.peers();
        Set<PeerId> members = new TreeSet<>(recorded.keySet());
        members.removeIf(peer -> peer.equals(local.id()) || !recorded.getOrDefault(peer, false));
        boolean alone = startedAlone == null ? members.isEmpty() : startedAlone;
        startedAlone = alone;
        boolean ended = tables.hasAdmissionEnded();
        Next next = Next.IDLE;
        if (settings.admitsBySecret() && isRaft) {
            // Peers are admitted when they ask to be added, so only the comparison of the settings is left.
            Set<PeerId> online = snapshots.snapshot().othersOnline();
            unanswered = !adoption.check(online, joined && alone && recorded.isEmpty()) || online.isEmpty();
        } else if (settings.admitsBySecret()) {
            next = meetPeers(alone, joined, ended);
        }
        open = settings.admitsBySecret() && (!ended || !joined || unanswered);
        if (joined) {
            files.saveTrusted(members);
        }
        return next;
    }

    private Next meetPeers(boolean alone, boolean joined, boolean ended) {
        Set<PeerId> connected = local.host().get().connections().stream()
                .map(Connection::remotePeer)
                .collect(Collectors.toSet());
        Set<PeerId> reached = new TreeSet<>(connected);
        reached.removeIf(peer -> cluster.get().affiliation(peer) != NamedCluster.Affiliation.SAME);
        if (ended) {
            // Such a peer stands for "*", which is unsafe now.
            reached.removeIf(peer -> MemberProbe.runsIpfsCluster(local.host().get(), peer));
        }
        unanswered = !adoption.check(reached, joined && alone && recorded.isEmpty());
        if (joined
                && !ended
                && config.get().joining().admitsBySecret()
                && local.part(Secrets.class).get().clusterSecret().isPresent()) {
            Set<PeerId> writers = newWriters(reached);
            if (!writers.isEmpty() && !alone && mayHaveMissedRemovals(connected)) {
                // The pings of the waiting writers wake the job.
                return hasPassed(POLL_TIME, identifiedNanos) ? Next.IDLE : Next.after(POLL);
            }
            if (!writers.isEmpty() && (sync.get().isRefused() || admission.catchUpWithMajority())) {
                writers.forEach(this::admit);
            }
        }
        boolean undecided = unanswered || !recorded.keySet().containsAll(connected);
        return undecided && !hasPassed(POLL_TIME, identifiedNanos) ? Next.after(POLL) : Next.IDLE;
    }

    /**
     * While this peer was off, the others may have removed a writer or ended the admission. It has to read the records of one of them first,
     * unless none is left that keeps records.
     */
    private boolean mayHaveMissedRemovals(Set<PeerId> connected) {
        ClusterMembership now = snapshots.snapshot();
        return !sync.get().hasReceived()
                && now.remembered().stream()
                        .anyMatch(member -> recorded.getOrDefault(member, false)
                                && now.isAnnouncedWriter(member)
                                && (sync.get().isOfferedBy(member) || !connected.contains(member)));
    }

    /** The peers without a record that present themselves as writers. There are none once a follower shows up. */
    private Set<PeerId> newWriters(Set<PeerId> reached) {
        Set<PeerId> writers = new TreeSet<>(reached);
        // IPFS Cluster announces no role, but its program for followers never asks to be added.
        writers.removeIf(peer -> !sync.get().isOfferedBy(peer)
                && !(requests.contains(peer)
                        && MemberProbe.runsIpfsCluster(local.host().get(), peer)));
        ClusterMembership now = snapshots.snapshot();
        for (PeerId peer : now.othersOnline()) {
            MemberProfile.Role role = now.lastPing(peer).profile().role();
            if (role == MemberProfile.Role.WRITER) {
                writers.add(peer);
            } else if (role == MemberProfile.Role.FOLLOWER && !recorded.containsKey(peer)) {
                admission.endBecauseOf(peer);
                return Set.of();
            }
        }
        writers.removeAll(recorded.keySet());
        return writers;
    }

    private void admit(PeerId writer) {
        // Records may have arrived since this step began.
        if (!admission.mayAdmit(writer)) {
            return;
        }
        if (sync.get().isRefused()) {
            // This peer cannot write records now. Founders that each wait for the next would wait forever.
            local.part(TrustPolicy.class).get().trust(writer);
            sync.get().trustChanged();
        } else {
            admission.admit(writer);
        }
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return local.executors().nanoTime() - sinceNanos >= time.toNanos();
    }
}
