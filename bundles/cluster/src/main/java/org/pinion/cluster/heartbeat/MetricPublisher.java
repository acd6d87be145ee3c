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

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.PluginCalls;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.informer.Informer.Reading;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;

/** Publishes this peer's readings as metrics. Any thread. */
final class MetricPublisher {
    private final PeerId self;
    private final Executors executors;
    private final Part<Monitor> monitor;

    MetricPublisher(LocalPeer peer) {
        self = peer.id();
        executors = peer.executors();
        monitor = peer.part(Monitor.class);
    }

    /** Publishes the valid readings. Fails if one cannot be sent or no monitor is available. */
    CompletableFuture<Void> publish(List<Reading> readings, Duration ttl) {
        Monitor monitor = this.monitor.now();
        if (monitor == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("no Monitor is available"));
        }
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (Reading reading : readings) {
            if (reading.valid()) {
                CompletableFuture<Void> sent = PluginCalls.call(() -> monitor.publish(metric(reading, self, ttl)));
                all = all.thenCombine(sent, (first, second) -> first);
            }
        }
        return all;
    }

    /** Turns a peer's reading into a metric that expires {@code ttl} from now. */
    Metric metric(Reading reading, PeerId peer, Duration ttl) {
        return new Metric(
                reading.name(),
                peer,
                reading.value(),
                Metric.unixNanos(executors.clock().instant().plus(ttl)),
                reading.valid(),
                reading.weight(),
                reading.partitionable(),
                0);
    }
}
