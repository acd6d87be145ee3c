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
package org.pinion.cluster.host;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.exec.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disconnects the peers of Pinion that have another protocol version. Peers of IPFS Cluster have none, and pass. Thread-safe.
 *
 * @spec bundles/cluster/README.md "The protocol version"
 */
final class ProtocolGate implements HostListener {
    /** Raise it in a release whose peers cannot work beside those of the one before. */
    static final String VERSION = "pinion/1";

    /** A refused peer dials again every second. For this long it is disconnected before it can say whether it was upgraded. */
    static final Duration PAUSE = Duration.ofSeconds(10);

    /** A refused peer that has not been heard of for this long is no longer reported. */
    static final Duration MEMORY = Duration.ofMinutes(2);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final int MAX_REFUSED = 1024;

    private final Host host;
    private final Executors executors;
    private final Map<PeerId, Refusal> refused = new BoundedMap<>(MAX_REFUSED, false);

    private record Refusal(String text, long nanos) {}

    ProtocolGate(Host host, Executors executors) {
        this.host = host;
        this.executors = executors;
    }

    @Override
    public synchronized void peerIdentified(PeerInfo info) {
        boolean isPinionPeer =
                info.agentVersion().startsWith("pinion/") && info.protocols().contains(Versions.RPC_PROTOCOL);
        if (!isPinionPeer || info.protocolVersion().equals(VERSION)) {
            refused.remove(info.id());
            return;
        }
        String text = "the peer " + info.id() + " runs " + info.agentVersion() + ", which cannot work beside "
                + Versions.AGENT + "; stop all peers, upgrade them to one release, and start them again";
        if (refused.put(info.id(), new Refusal(text, executors.nanoTime())) == null) {
            LOG.error("{}", text);
        }
        host.disconnect(info.id());
    }

    @Override
    public synchronized void peerConnected(PeerId peer) {
        Refusal refusal = refused.get(peer);
        if (refusal != null && isWithin(refusal, PAUSE)) {
            host.disconnect(peer);
        }
    }

    /** The peers that were refused lately. */
    synchronized Map<PeerId, Mismatch> mismatches() {
        refused.values().removeIf(refusal -> !isWithin(refusal, MEMORY));
        Map<PeerId, Mismatch> mismatches = new HashMap<>();
        refused.forEach(
                (peer, refusal) -> mismatches.put(peer, new Mismatch(ProblemCodes.PROTOCOL_DIFFERS, refusal.text)));
        return mismatches;
    }

    private boolean isWithin(Refusal refusal, Duration age) {
        return executors.nanoTime() - refusal.nanos < age.toNanos();
    }
}
