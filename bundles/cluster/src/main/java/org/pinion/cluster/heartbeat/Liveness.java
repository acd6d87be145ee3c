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
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;

/** What the pings that this process has received say about other peers. Any thread; never blocks. */
final class Liveness {
    /** A ping is valid for two intervals, so a live peer is heard within that time. */
    private static final int INTERVALS_UNTIL_HEARD = 2;

    private final Executors executors;
    private final Part<Monitor> monitor;
    private final Part<ClusterConfig> config;
    private final Instant started;
    private final long startNanos;

    Liveness(LocalPeer peer) {
        executors = peer.executors();
        monitor = peer.part(Monitor.class);
        config = peer.part(ClusterConfig.class);
        started = executors.clock().instant();
        startNanos = executors.nanoTime();
    }

    long startNanos() {
        return startNanos;
    }

    /** The value of the last ping, even if that has expired. */
    PingValue lastPing(PeerId peer) {
        return latest(peer).map(ping -> PingValue.parse(ping.value())).orElse(PingValue.UNKNOWN);
    }

    /** Whether every live peer has had time to be heard since this one started. */
    boolean hasListened() {
        ClusterConfig own = config.now();
        return own != null
                && monitor.now() != null
                && executors.nanoTime() - startNanos
                        >= INTERVALS_UNTIL_HEARD
                                * own.settings().monitorPingInterval().toNanos();
    }

    /** For a peer that is not alive: when its last ping expired, or else this peer's start once the other has had time to be heard. */
    Optional<Instant> silentSince(PeerId peer) {
        return latest(peer)
                .map(ping -> Instant.EPOCH.plusNanos(ping.expireUnixNanos()))
                .or(() -> hasListened() ? Optional.of(started) : Optional.empty())
                .map(time -> time.truncatedTo(ChronoUnit.SECONDS));
    }

    private Optional<Metric> latest(PeerId peer) {
        Monitor metrics = monitor.now();
        return metrics == null ? Optional.empty() : metrics.latest("ping", peer);
    }
}
