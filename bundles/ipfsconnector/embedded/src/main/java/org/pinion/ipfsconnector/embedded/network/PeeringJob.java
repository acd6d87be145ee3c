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
package org.pinion.ipfsconnector.embedded.network;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.Registration;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.KeyQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains connections to the configured peers, and redials them with exponential backoff. */
public final class PeeringJob implements AutoCloseable {
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(10));
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");

    private final IpfsNetwork network;
    /** Only the constructor changes it. */
    private final Map<PeerId, Peer> peers = new LinkedHashMap<>();

    private final KeyQueue<PeerId> dials;
    private final Job job;
    private final Registration registration;

    private record Peer(List<Multiaddr> addresses, AtomicLong failures) {}

    /** Starts dialling these nodes; the addresses carry {@code /p2p}. */
    public PeeringJob(IpfsNetwork network, List<Multiaddr> addresses, Parts parts, Executors executors) {
        this.network = network;
        for (Multiaddr address : addresses) {
            address.peerId().ifPresent(id -> add(id, address.withoutPeerId()));
        }
        dials = new KeyQueue<>(executors, peers.size());
        job = Job.define("ipfs.peering", JobScope.EVERY_PEER, parts, executors)
                .build(run -> dials.process(run, this::dial));
        registration = network.listen(new HostListener() {
            @Override
            public void peerDisconnected(PeerId peer) {
                retry(peer);
            }
        });
        for (PeerId id : peers.keySet()) {
            network.protect(id);
            dials.add(id, Duration.ZERO);
            job.wake();
        }
    }

    private void add(PeerId id, Multiaddr address) {
        Peer peer = peers.computeIfAbsent(id, key -> new Peer(new ArrayList<>(), new AtomicLong()));
        if (!address.isEmpty()) {
            peer.addresses().add(address);
        }
    }

    private Next dial(PeerId id) {
        Peer peer = Objects.requireNonNull(peers.get(id));
        if (network.isConnected(id)) {
            peer.failures().set(0);
            return Next.IDLE;
        }
        network.reach(id, peer.addresses()).whenComplete((done, failure) -> {
            if (failure == null) {
                peer.failures().set(0);
            } else {
                // another node that is offline is no failure of this peer
                LOG.debug("peering: {} not reached: {}", id, failure.getMessage());
                retry(id);
            }
        });
        return Next.IDLE;
    }

    private void retry(PeerId id) {
        Peer peer = peers.get(id);
        if (peer != null) {
            dials.add(id, BACKOFF.after(peer.failures().incrementAndGet()));
            job.wake();
        }
    }

    @Override
    public void close() {
        registration.close();
        job.close();
    }
}
