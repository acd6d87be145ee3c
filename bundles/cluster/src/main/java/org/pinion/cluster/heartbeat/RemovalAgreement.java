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

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.monitor.internal.AlertListener;
import org.pinion.spi.monitor.internal.MetricListener;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.records.RecordSync;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.RemovalState;

/** Compares the digests of removals in the pings of the members with this peer's own. Any thread. */
final class RemovalAgreement implements MemberAgreement, MetricListener, AlertListener {
    private final MemberList members;
    private final MemberSnapshots snapshots;
    private final Part<RemovalState> removals;
    private final Part<Consensus> consensus;
    private final Part<RecordSync> records;
    private final Part<ClusterConfig> config;
    private final Part<ReplicaController> controller;
    private final Runnable ping;

    /** The digest in each writer's last ping. It is empty for a peer that runs no CRDT. */
    private final Map<PeerId, String> announced = new ConcurrentHashMap<>();

    RemovalAgreement(LocalPeer peer, MemberList members, Runnable ping) {
        this.members = members;
        snapshots = MemberSnapshots.of(peer);
        this.ping = ping;
        removals = peer.part(RemovalState.class);
        consensus = peer.part(Consensus.class);
        records = peer.part(RecordSync.class);
        config = peer.part(ClusterConfig.class);
        controller = peer.part(ReplicaController.class);
    }

    @Override
    public void received(Metric metric) {
        if (!metric.name().equals("ping")) {
            return;
        }
        PingValue value = PingValue.parse(metric.value());
        if (!snapshots.rulesForSender(metric.peer(), null, value).isTrusted()) {
            return;
        }
        MemberProfile profile = value.profile();
        if (profile.role() == MemberProfile.Role.WRITER && !snapshots.trustsEverybody()) {
            announced.put(metric.peer(), profile.removals());
        } else {
            announced.remove(metric.peer());
        }
    }

    /** A peer that hears nobody may be the one that is cut off, so it is treated like one that was off. */
    @Override
    public void alert(Alert alert) {
        if (alert.metric().name().equals("ping") && writers().stream().noneMatch(this::isOnline)) {
            announced.clear();
        }
    }

    @Override
    public String offeredBy(PeerId peer) {
        if (!isOnline(peer)) {
            announced.remove(peer);
        }
        return applies() && snapshots.snapshot().isAnnouncedWriter(peer)
                ? announced.getOrDefault(peer, RemovalState.PENDING)
                : "";
    }

    @Override
    public boolean expectsRecordsFrom(PeerId peer) {
        RecordSync sync = records.now();
        return !members.hasListened()
                && applies()
                && sync != null
                && !sync.hasReceived()
                && !sync.isRefused()
                && sync.isOfferedBy(peer);
    }

    @Override
    public boolean isComplete() {
        if (!applies()) {
            return true;
        }
        List<PeerId> writers = writers();
        return knowsMembers(writers)
                && !isPending()
                && writers.stream().allMatch(peer -> agrees(peer) && isOnline(peer));
    }

    /** A datastore that is new or from earlier lacks members. The pings name those that are online, and the records the others. */
    private boolean knowsMembers(List<PeerId> writers) {
        RecordSync sync = records.now();
        return members.hasListened()
                && (writers.isEmpty() || (sync != null && sync.hasReceived()))
                && members.isUpToDate();
    }

    @Override
    public List<PeerId> awaited() {
        List<PeerId> unheard = unheard();
        return unheard.isEmpty() || !agreesWithMajority()
                ? unheard
                : unheard.stream().filter(this::isOnline).toList();
    }

    /** Every majority has a member that knows of each acknowledged removal. A member without a digest would not say so. */
    private boolean agreesWithMajority() {
        Set<PeerId> others = snapshots.snapshot().otherVoters();
        long agreeing = others.stream()
                .filter(peer -> isOnline(peer)
                        && agrees(peer)
                        && !announced.getOrDefault(peer, "").isEmpty())
                .count();
        return 2 * (agreeing + 1) > others.size() + 1 && knowsMembers(writers());
    }

    @Override
    public List<PeerId> unheard() {
        return applies()
                ? writers().stream()
                        .filter(peer -> !agrees(peer) && !isTakenOut(peer))
                        .toList()
                : List.of();
    }

    @Override
    public boolean allowsDeletion() {
        return !applies() || (!isPending() && awaited().isEmpty());
    }

    @Override
    public void digestChanged() {
        ping.run();
    }

    private boolean applies() {
        ClusterConfig own = config.now();
        return (consensus.now() == null || removals.now() != null)
                && !snapshots.trustsEverybody()
                && (own == null || !own.settings().followerMode());
    }

    /** Only a peer of Pinion can remove another. */
    private List<PeerId> writers() {
        ReplicaController states = controller.now();
        ClusterMembership now = snapshots.snapshot();
        return now.possibleWriters().stream()
                .filter(peer -> now.isAnnouncedWriter(peer) && (states == null || !states.isRetired(peer)))
                .toList();
    }

    /** An operator has drained the member and stopped it, perhaps for weeks. */
    private boolean isTakenOut(PeerId peer) {
        ReplicaController states = controller.now();
        return states != null && states.isLeaving(peer) && !isOnline(peer);
    }

    private boolean isOnline(PeerId peer) {
        return snapshots.snapshot().of(peer).online();
    }

    private boolean agrees(PeerId peer) {
        String theirs = announced.getOrDefault(peer, RemovalState.PENDING);
        RemovalState own = removals.now();
        return theirs.isEmpty() || (own != null && own.agreesWith(theirs));
    }

    private boolean isPending() {
        RemovalState own = removals.now();
        return own == null || own.digest().equals(RemovalState.PENDING);
    }
}
