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

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.common.ProblemSources;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;

/**
 * What is known about a peer without calling it: its name, IPFS node, problems and reachability, taken from its last
 * ping. Any thread.
 */
public final class PeerDirectory {
    private final PeerId self;
    private final ProblemSources problems;
    private final Part<Monitor> monitor;
    private final Part<MemberList> members;
    private final ClockSkew clocks;
    private final FullPeers fullPeers;
    private final ForeignPeers foreign;

    public PeerDirectory(LocalPeer peer) {
        self = peer.id();
        problems = peer.problems();
        monitor = peer.part(Monitor.class);
        members = peer.part(MemberList.class);
        clocks = new ClockSkew(peer);
        fullPeers = new FullPeers(peer);
        foreign = new ForeignPeers(peer);
    }

    /** The value of a peer's last ping, even if that has expired. */
    public PingValue lastPing(PeerId peer) {
        Monitor monitor = this.monitor.now();
        return monitor == null
                ? PingValue.UNKNOWN
                : monitor.latest("ping", peer)
                        .map(metric -> PingValue.parse(metric.value()))
                        .orElse(PingValue.UNKNOWN);
    }

    /** The last known name of a peer; empty if there is none. */
    public String name(PeerId peer) {
        return name(peer, lastPing(peer));
    }

    private String name(PeerId peer, PingValue ping) {
        MemberList list = members.now();
        return ping.peername().isEmpty() && list != null ? list.name(peer) : ping.peername();
    }

    public boolean wasRemoved(PeerId peer) {
        MemberList list = members.now();
        return list != null && list.snapshot().wasRemoved(peer);
    }

    /** As {@link MemberList#offlineSince}. */
    public Optional<Instant> offlineSince(PeerId peer) {
        MemberList list = members.now();
        return list == null ? Optional.empty() : list.offlineSince(peer);
    }

    /** Says since when a peer without a valid ping is offline. */
    public String describeOffline(PeerId peer) {
        return PeerPinStatus.OFFLINE + offlineSince(peer).map(Instant::toString).orElse("this peer started");
    }

    /** The problems of a peer, one line each. */
    public List<String> problems(PeerId peer) {
        boolean own = peer.equals(self);
        SortedMap<String, String> all = new TreeMap<>();
        if (own) {
            problems.byCode().forEach((code, problem) -> all.put(code, problem.text()));
        } else {
            all.putAll(lastPing(peer).problems());
        }
        String clock = own ? "" : clocks.describe(peer);
        if (!clock.isEmpty()) {
            all.put(ProblemCodes.CLOCKS_APART, clock);
        }
        String cluster = foreign.describe(peer);
        if (!cluster.isEmpty()) {
            all.put(ProblemCodes.CLUSTER_DIFFERS, cluster);
        }
        if (!own && fullPeers.full().contains(peer)) {
            all.putIfAbsent(ProblemCodes.DISK_FULL, FullPeers.TEXT);
        }
        return all.entrySet().stream()
                .map(problem -> problem.getKey() + ": " + problem.getValue())
                .toList();
    }

    /** One line on whether a peer is reachable from outside its network; empty if that is unknown. */
    public String reachability(PeerId peer) {
        return peer.equals(self) ? problems.reachability() : lastPing(peer).reachability();
    }

    /** Builds a pin status on behalf of a peer that was not asked or did not respond. */
    public PeerPinStatus status(PeerId peer, TrackerStatus status, @Nullable Instant when, String error) {
        PingValue ping = lastPing(peer);
        return new PeerPinStatus(name(peer, ping), ping.ipfsId(), ping.ipfsAddresses(), status, when, error, 0, false);
    }
}
