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
package org.pinion.cluster.health;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.MemberState;

/** Finds live members that get no new pins because one of their metrics is missing. Not thread-safe. */
final class MissingMetrics {
    /** A peer that starts sends its first ping before its first metrics. */
    static final Duration GRACE_PERIOD = Duration.ofMinutes(1);

    private final Executors executors;
    private final Part<Monitor> monitor;
    private final Part<Allocator> allocator;
    private final Part<ClusterConfig> config;
    private final MemberSnapshots members;
    private final Map<PeerId, Long> sinceNanos = new HashMap<>();

    MissingMetrics(LocalPeer peer) {
        executors = peer.executors();
        monitor = peer.part(Monitor.class);
        allocator = peer.part(Allocator.class);
        config = peer.part(ClusterConfig.class);
        members = MemberSnapshots.of(peer);
    }

    /** The members that have lacked a metric for longer than the grace period, each with the text of the problem. */
    Map<PeerId, String> check() {
        Map<PeerId, String> missing = missing();
        long now = executors.nanoTime();
        sinceNanos.keySet().retainAll(missing.keySet());
        missing.keySet().removeIf(peer -> {
            Long since = sinceNanos.putIfAbsent(peer, now);
            return since == null || now - since < GRACE_PERIOD.toNanos();
        });
        return missing;
    }

    private Map<PeerId, String> missing() {
        Map<PeerId, String> missing = new TreeMap<>();
        Monitor monitor = this.monitor.now();
        Allocator allocator = this.allocator.now();
        ClusterConfig config = this.config.now();
        if (monitor == null || allocator == null || config == null) {
            return missing;
        }
        ClusterMembership now = members.snapshot();
        List<PeerId> living = now.peers().stream()
                .map(MemberState::peer)
                .filter(peer -> now.isPinging(peer)
                        && now.allocationRefusal(peer, config.settings().pinOnly())
                                .isEmpty())
                .toList();
        for (String name : allocator.metrics()) {
            Set<PeerId> measured =
                    monitor.latest(name).stream().map(Metric::peer).collect(Collectors.toSet());
            living.stream()
                    .filter(peer -> !measured.contains(peer))
                    .forEach(
                            peer -> missing.putIfAbsent(
                                    peer,
                                    "its metric " + name
                                            + " is missing, so it gets no new pins; check its log for the"
                                            + " informer that fails, or leave the metric out in \"config set allocator.balanced.allocate_by METRICS\""));
        }
        return missing;
    }
}
