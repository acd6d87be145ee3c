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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.IpfsId;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Connects this peer's IPFS node to those of all members: a configured delay after the peer became ready, and one ping
 * interval after it joined a cluster. This covers the nodes that {@link MemberDiscovery} could not connect because they
 * were offline. Any thread.
 */
final class SwarmConnectJob {
    private static final Duration FALLBACK = Duration.ofSeconds(15);

    private final Part<ClusterConfig> config;
    private final Part<IpfsSwarm> swarm;
    private final Peers peers;
    private final Executors executors;
    private final Job job;

    /** When the last planned round is due. An earlier round does not replace it. */
    private final AtomicLong lastDueNanos;

    /** Schedules nothing until {@link #start} or {@link #joined}. */
    SwarmConnectJob(LocalPeer peer, Peers peers) {
        config = peer.part(ClusterConfig.class);
        swarm = peer.part(IpfsSwarm.class);
        this.peers = peers;
        executors = peer.executors();
        lastDueNanos = new AtomicLong(executors.nanoTime());
        job = peer.job("peers.swarm", JobScope.EVERY_PEER).build(run -> connectAll());
    }

    /** Schedules the first round; called when the peer is ready. */
    void start() {
        IpfsSwarm swarm = this.swarm.now();
        if (swarm != null && !swarm.connectDelay().isZero()) {
            plan(swarm.connectDelay());
        }
    }

    /** Schedules a round after this peer has joined a cluster. Joins in quick succession share their rounds. */
    void joined() {
        ClusterConfig config = this.config.now();
        plan(config == null ? FALLBACK : config.settings().monitorPingInterval());
    }

    private void plan(Duration delay) {
        lastDueNanos.accumulateAndGet(executors.nanoTime() + delay.toNanos(), Math::max);
        job.wakeAfter(delay);
    }

    private Next connectAll() {
        long began = executors.nanoTime();
        List<Multiaddr> addresses = new ArrayList<>();
        peers.list().forEach(member -> {
            IpfsId node = member.ipfs();
            if (member.error().isEmpty() && node != null && node.id() != null) {
                addresses.addAll(IpfsNodeDialer.dialable(node.id(), node.addresses()));
            }
        });
        IpfsSwarm swarm = this.swarm.now();
        if (swarm != null) {
            swarm.connect(addresses);
        }
        long due = lastDueNanos.get();
        return due > began ? Next.after(Duration.ofNanos(due - executors.nanoTime())) : Next.IDLE;
    }
}
