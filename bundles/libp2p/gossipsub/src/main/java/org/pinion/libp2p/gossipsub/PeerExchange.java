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
package org.pinion.libp2p.gossipsub;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pinion.ipld.dag.protobuf.PeerRecord;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.gossipsub.Rpc.OtherPeer;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to peers that another peer named when it took us out of its mesh. Addresses are believed only from a record
 * that the named peer signed itself. Used inside the lane, completions too.
 *
 * @spec https://github.com/libp2p/specs/blob/master/pubsub/gossipsub/gossipsub-v1.1.md "Prune Backoff and Peer Exchange"
 */
final class PeerExchange {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.gossipsub");
    private static final int MAX_ADDRESSES = 64;
    private static final int MAX_DIALS = 32;

    private final Host host;
    private final Lane lane;
    private final Set<PeerId> dialing = new HashSet<>();

    PeerExchange(Host host, Lane lane) {
        this.host = host;
        this.lane = lane;
    }

    void connect(List<OtherPeer> peers) {
        Set<PeerId> connected = new HashSet<>();
        host.connections().forEach(connection -> connected.add(connection.remotePeer()));
        for (OtherPeer other : peers) {
            try {
                PeerId peer = PeerId.ofBytes(other.id());
                if (!peer.equals(host.id()) && !connected.contains(peer) && dialing.size() < MAX_DIALS) {
                    byte[] envelope = other.signedRecord();
                    dial(peer, envelope == null ? List.of() : addresses(peer, envelope));
                }
            } catch (IllegalArgumentException | IOException e) {
                LOG.debug("unusable entry in peer exchange: {}", e.getMessage());
            }
        }
    }

    private void dial(PeerId peer, List<Multiaddr> addresses) {
        if (dialing.add(peer)) {
            host.connect(peer, addresses)
                    .whenComplete((connection, error) -> lane.executeAlways(() -> {
                        dialing.remove(peer);
                        if (error != null) {
                            LOG.debug("peer {} named by peer exchange is out of reach: {}", peer, error.getMessage());
                        }
                    }));
        }
    }

    /** The addresses in a signed record of {@code peer}; those that cannot be parsed are left out. */
    static List<Multiaddr> addresses(PeerId peer, byte[] envelope) throws IOException {
        PeerRecord signed = PeerRecord.open(envelope);
        if (!signed.peer().equals(peer)) {
            throw new IOException("the record of " + peer + " is no peer record signed by it");
        }
        return signed.addresses().stream().limit(MAX_ADDRESSES).toList();
    }
}
