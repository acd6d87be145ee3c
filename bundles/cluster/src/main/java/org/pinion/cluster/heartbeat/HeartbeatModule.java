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
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.Registrations;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.informer.internal.InformerTrigger;
import org.pinion.spi.monitor.internal.AlertListener;
import org.pinion.spi.monitor.internal.MetricListener;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.AgreedTime;
import org.pinion.toolkit.internal.InformerMetrics;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.Members;

/** Assembles this package: the pings and metrics that this peer publishes, and the checks on those of the others. */
public final class HeartbeatModule {
    private final LocalPeer peer;
    private final IpfsIdCache node;
    private final InformerScheduler informers;
    private final PingPublisher pings;
    private final MemberList members;

    public HeartbeatModule(LocalPeer peer) {
        this.peer = peer;
        MetricPublisher metrics = new MetricPublisher(peer);
        node = new IpfsIdCache(peer);
        informers = new InformerScheduler(peer, metrics);
        pings = new PingPublisher(peer, metrics, informers, node);
        members = new MemberList(peer);
    }

    /** The identity of this peer's IPFS node. */
    public IpfsIdCache node() {
        return node;
    }

    public MemberList members() {
        return members;
    }

    public void register(Registrations services) {
        services.add(MemberList.class, members, MetricListener.class, AlertListener.class);
        services.add(
                MemberAgreement.class,
                new RemovalAgreement(peer, members, pings::pingNow),
                MetricListener.class,
                AlertListener.class);
        services.add(PeerNames.class, new MemberNames(peer, members));
        services.add(Members.class, MemberSnapshots.of(peer));
        services.add(AgreedTime.class, new AgreedClock(peer));
        services.add(InformerTrigger.class, informers);
        services.add(InformerMetrics.class, peer.informers()::measuredBy);
        services.add(ProblemSource.class, new ClockSkew(peer));
        services.add(ProblemSource.class, new FullPeers(peer));
        members.refresh();
    }

    public void peerReady() {
        pings.start();
        informers.start();
    }

    public void partsChanged() {
        informers.partsChanged();
        pings.partsChanged();
    }

    /** Counts a peer that was just reached as alive until its own pings arrive. */
    public void assumeAlive(PeerId other) {
        pings.assumeAlive(other);
    }

    /** Publishes a ping ahead of schedule, because its content has changed. */
    public void pingNow() {
        pings.pingNow();
    }

    /** Publishes the ping and all metrics ahead of schedule, for a cluster that this peer has just joined. */
    public void publishAllNow() {
        pings.pingNow();
        informers.measureSoon();
    }

    /** Sets the shared jobs that the pings offer, and publishes a change at once. For one thread. */
    public void offerJobs(List<String> offers) {
        pings.offerJobs(offers);
    }

    public void close() {
        informers.close();
        pings.close();
    }
}
