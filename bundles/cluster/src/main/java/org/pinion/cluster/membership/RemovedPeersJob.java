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
package org.pinion.cluster.membership;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.cluster.host.PeerConnector;
import org.pinion.cluster.host.RoutedHost;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Removes former members from the peerstore. Every peer watches the member list, since only
 * the peer that ran the removal learns of it directly. Fields belong to the job.
 */
final class RemovedPeersJob {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final PeerId self;
    private final Part<Host> host;
    private final Part<Consensus> consensus;
    private final Part<Quorum> quorum;
    private final MemberList list;
    private final Job job;
    private Set<PeerId> removed = Set.of();
    private Set<PeerId> members = Set.of();
    private boolean hadMemberList;

    RemovedPeersJob(LocalPeer peer, MemberList list, RemovalNotices notices) {
        this.list = list;
        self = peer.id();
        host = peer.host();
        consensus = peer.part(Consensus.class);
        quorum = peer.part(Quorum.class);
        job = peer.job("peers.removed", JobScope.EVERY_PEER).build(run -> {
            compareMembers();
            notices.send();
            return Next.after(INTERVAL);
        });
    }

    void start() {
        job.wake();
    }

    /** Forgets a peer's addresses until it joins again. Any thread. */
    void forget(PeerId peer) {
        withConnector(connector -> connector.forget(peer));
    }

    private void withConnector(Consumer<PeerConnector> change) {
        PeerConnector connector = host.now() instanceof RoutedHost routed ? routed.connector() : null;
        if (connector != null) {
            change.accept(connector);
        }
    }

    private void compareMembers() {
        Consensus current = consensus.now();
        if (current == null) {
            return;
        }
        Set<PeerId> removedNow = list.snapshot().removed();
        if (!removedNow.equals(removed)) {
            removedNow.stream()
                    .filter(peer -> !removed.contains(peer) && !peer.equals(self))
                    .forEach(this::forget);
            removed = removedNow;
        }
        Set<PeerId> now = new HashSet<>(current.peers());
        now.removeAll(removedNow);
        boolean hasMemberList = quorum.now() != null;
        // A consensus that is restarting lists only this peer, and a removed peer keeps its addresses for a rejoin.
        if (hasMemberList && (!now.contains(self) || current.leader().isEmpty())) {
            return;
        }
        if (hasMemberList && hadMemberList) {
            members.stream().filter(member -> !now.contains(member)).forEach(this::forget);
        }
        withConnector(connector ->
                now.stream().filter(peer -> !members.contains(peer)).forEach(connector::readmit));
        if (hasMemberList && !now.equals(members)) {
            list.refresh();
        }
        members = now;
        hadMemberList = hasMemberList;
    }
}
