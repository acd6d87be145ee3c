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
package org.pinion.maintenance.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.job.internal.MaintenanceParts;

/** Reads the tags and names of peers from this peer's monitor. Any thread; never blocks. */
final class PeerTags {
    private static final String PREFIX = "tag:";

    /** What the tags informer reports when it has no tags. */
    private static final String NO_TAGS = "tag:none";

    /** The metrics of one report expire within this time of each other. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MaintenanceParts parts;
    private final Part<Monitor> monitor;

    PeerTags(MaintenanceParts parts) {
        this.parts = parts;
        monitor = parts.of(Monitor.class);
    }

    /** The names of the tags that any peer has reported. */
    List<String> known() {
        Monitor metrics = monitor.now();
        return metrics == null
                ? List.of()
                : metrics.names().stream()
                        .filter(name -> name.startsWith(PREFIX) && !name.equals(NO_TAGS))
                        .map(name -> name.substring(PREFIX.length()))
                        .toList();
    }

    /** The valid tags of a peer, or its last report if all have expired; empty if nothing is known. */
    Optional<Map<String, String>> of(PeerId peer) {
        Monitor metrics = monitor.now();
        if (metrics == null) {
            return Optional.empty();
        }
        List<Metric> reported = new ArrayList<>();
        for (String name : metrics.names()) {
            if (name.startsWith(PREFIX)) {
                metrics.latest(name, peer).ifPresent(reported::add);
            }
        }
        if (reported.isEmpty()) {
            return Optional.empty();
        }
        long newest = reported.stream().mapToLong(Metric::expireUnixNanos).max().orElseThrow();
        long oldest = Math.min(Metric.unixNanos(parts.now()), newest - REPORT_NANOS);
        Map<String, String> tags = new TreeMap<>();
        for (Metric metric : reported) {
            if (metric.valid()
                    && metric.expireUnixNanos() >= oldest
                    && !metric.name().equals(NO_TAGS)) {
                tags.put(metric.name().substring(PREFIX.length()), metric.value());
            }
        }
        return Optional.of(tags);
    }

    /** The name of a peer, or its ID as text while that is unknown. */
    String name(PeerId peer) {
        return parts.name(peer);
    }

    /** @throws ClusterException if no member or several have that name */
    PeerId resolve(String idOrName) {
        PeerNames directory = parts.names.now();
        if (directory == null) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the names of peers are not available yet; try again");
        }
        return directory.resolve(idOrName);
    }
}
