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
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.pinion.cluster.common.ContentRecipientService;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.monitor.AlertListener;
import org.pinion.spi.monitor.MetricListener;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.MemberState.Role;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** Serves the membership snapshot. Any thread. */
final class MemberSnapshots implements Members, MetricListener, AlertListener {
    private final LocalPeer local;
    private final MemberList list;
    private final MemberNames names;
    private final ClusterBoundary boundary;
    private final ContentRecipientService recipients;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    private record Snapshot(Map<PeerId, MemberState> states, boolean trustsEverybody) implements MembershipSnapshot {
        @Override
        public List<MemberState> peers() {
            return List.copyOf(states.values());
        }

        @Override
        public MemberState of(PeerId peer) {
            return states.getOrDefault(
                    peer,
                    new MemberState(
                            peer,
                            peer.toString(),
                            trustsEverybody ? Role.UNDECLARED : Role.FOLLOWER,
                            trustsEverybody,
                            false,
                            ""));
        }
    }

    MemberSnapshots(LocalPeer peer, MemberList list) {
        local = peer;
        this.list = list;
        names = new MemberNames(peer, list);
        boundary = new ClusterBoundary(peer);
        recipients = new ContentRecipientService(peer);
    }

    @Override
    public MembershipSnapshot snapshot() {
        Map<PeerId, MemberState> states = new TreeMap<>();
        List.of(list.current(), list.remembered(), list.removed())
                .forEach(peers -> peers.forEach(peer -> states.computeIfAbsent(peer, this::state)));
        return new Snapshot(states, list.trustsEverybody());
    }

    private MemberState state(PeerId peer) {
        String refusal = !boundary.members().test(peer)
                ? "is not a member of this cluster"
                : recipients.contains(peer) ? "" : "is not a trusted peer with cluster.private";
        return new MemberState(peer, names.name(peer), role(peer), list.isTrusted(peer), list.isAlive(peer), refusal);
    }

    private Role role(PeerId peer) {
        if (!boundary.members().test(peer)) {
            return list.wasRemoved(peer) ? Role.REMOVED : Role.FOREIGN;
        }
        if (peer.equals(local.id())) {
            ClusterConfig own = local.part(ClusterConfig.class).now();
            return own != null && own.settings().followerMode() ? Role.FOLLOWER : Role.MEMBER;
        }
        if (!list.possibleWriters().contains(peer)) {
            return Role.FOLLOWER;
        }
        return list.isAnnouncedWriter(peer) || !list.trustsEverybody() ? Role.MEMBER : Role.UNDECLARED;
    }

    @Override
    public Cancellable listen(Runnable changed) {
        listeners.add(changed);
        return () -> listeners.remove(changed);
    }

    @Override
    public void received(Metric metric) {
        if (metric.name().equals("ping")) {
            listeners.forEach(Runnable::run);
        }
    }

    @Override
    public void alert(Alert alert) {
        received(alert.metric());
    }
}
