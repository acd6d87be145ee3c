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
package org.pinion.monitor.pubsubmon;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;

/**
 * The latest metric of every name and peer, and which of them were already reported as expired. No clock, no I/O.
 * Any thread; every call is short.
 */
final class MetricStore {
    /** Rounds after which an expired metric is reported again. */
    static final int ROUNDS_UNTIL_REPEAT = 300;
    /** How long after its end a peer's last metric of a name is forgotten. */
    static final Duration MEMORY = Duration.ofDays(1);

    private static final int BYTES_PER_METRIC = 256;

    private final Bounds bounds;
    private final SortedMap<String, Map<PeerId, Slot>> slots = new TreeMap<>();
    private final Map<PeerId, Integer> namesOfPeers = new HashMap<>();
    private final Map<String, Usable> usableByName = new HashMap<>();
    private long bytes;

    /** A result of {@link #latest(String, Instant)}, and the Unix times in nanoseconds between which it holds. */
    private record Usable(List<Metric> metrics, long from, long until) {}

    /**
     * What is kept at most.
     *
     * @param names names; metrics of more names are refused
     * @param namesOfAPeer names of one peer; its metrics of more names are refused
     * @param peers peers per name; for one more the one that expired first is forgotten
     * @param bytes all together; beyond it the metrics that expired first are forgotten
     */
    record Bounds(int names, int namesOfAPeer, int peers, long bytes) {}

    /** An empty store. */
    MetricStore(Bounds bounds) {
        this.bounds = bounds;
    }

    /** Adds a metric; false if there are too many names already, of all peers or of this one. */
    synchronized boolean add(Metric metric) {
        Map<PeerId, Slot> peers = slots.getOrDefault(metric.name(), new HashMap<>());
        Slot slot = peers.get(metric.peer());
        if (slot == null) {
            if (peers.isEmpty() && slots.size() >= bounds.names
                    || namesOfPeers.getOrDefault(metric.peer(), 0) >= bounds.namesOfAPeer) {
                return false;
            }
            if (peers.size() >= bounds.peers) {
                forgetOldest(peers);
            }
            slot = new Slot(metric);
            bytes += bytes(metric);
            peers.put(metric.peer(), slot);
            slots.put(metric.name(), peers);
            namesOfPeers.merge(metric.peer(), 1, Integer::sum);
        }
        bytes += bytes(metric) - bytes(slot.latest);
        slot.latest = metric;
        if (metric.valid()) {
            slot.rounds = 0;
        }
        usableByName.remove(metric.name());
        if (bytes > bounds.bytes) {
            shrink();
        }
        return true;
    }

    /** Forgets the metrics that expired first, down to half of the bound. */
    private void shrink() {
        List<Metric> eldestFirst = new ArrayList<>();
        slots.values().forEach(peers -> peers.values().forEach(slot -> eldestFirst.add(slot.latest)));
        eldestFirst.sort(Comparator.comparingLong(Metric::expireUnixNanos));
        for (Metric metric : eldestFirst) {
            if (bytes <= bounds.bytes / 2) {
                return;
            }
            Map<PeerId, Slot> peers = slots.getOrDefault(metric.name(), Map.of());
            forget(peers, metric.peer());
            if (peers.isEmpty()) {
                slots.remove(metric.name());
            }
        }
    }

    /** Forgets the metrics that are over for so long that nobody asks for them any more. */
    synchronized void forget(Instant now) {
        Instant before = now.minus(MEMORY);
        for (Map<PeerId, Slot> peers : slots.values()) {
            for (PeerId peer : List.copyOf(peers.keySet())) {
                Slot slot = peers.get(peer);
                if (slot != null && slot.latest.isExpired(before)) {
                    forget(peers, peer);
                }
            }
        }
        slots.values().removeIf(Map::isEmpty);
    }

    private void forget(Map<PeerId, Slot> peers, PeerId peer) {
        Slot gone = peers.remove(peer);
        if (gone != null) {
            bytes -= bytes(gone.latest);
            usableByName.remove(gone.latest.name());
            namesOfPeers.computeIfPresent(peer, (id, names) -> names > 1 ? names - 1 : null);
        }
    }

    private static long bytes(Metric metric) {
        return BYTES_PER_METRIC + metric.name().length() + (long) metric.value().length();
    }

    /** Each peer's latest metric of that name if it may be used, sorted by peer. Every pin asks, so the list is reused until it changes. */
    synchronized List<Metric> latest(String name, Instant now) {
        long nanos = Metric.unixNanos(now);
        Usable known = usableByName.get(name);
        if (known != null && known.from <= nanos && nanos <= known.until) {
            return known.metrics;
        }
        List<Metric> metrics = slots.getOrDefault(name, Map.of()).values().stream()
                .map(slot -> slot.latest)
                .filter(metric -> !metric.isDiscardable(now))
                .sorted(Comparator.comparing(Metric::peer))
                .toList();
        metrics.stream()
                .mapToLong(Metric::expireUnixNanos)
                .min()
                .ifPresent(until -> usableByName.put(name, new Usable(metrics, nanos, until)));
        return metrics;
    }

    /** A peer's latest metric of that name, expired ones too. */
    synchronized Optional<Metric> latest(String name, PeerId peer) {
        return Optional.ofNullable(slots.getOrDefault(name, Map.of()).get(peer)).map(slot -> slot.latest);
    }

    /** All names ever added, sorted. */
    synchronized List<String> names() {
        return List.copyOf(slots.keySet());
    }

    /** The latest metrics of all names and peers that may still be used. */
    synchronized List<Metric> usable(Instant now) {
        List<Metric> usable = new ArrayList<>();
        slots.keySet().forEach(name -> usable.addAll(latest(name, now)));
        return usable;
    }

    /** The clock that all times here are of was set forward by so many nanoseconds, or back. */
    synchronized void shift(long nanos) {
        usableByName.clear();
        slots.values().forEach(peers -> peers.values().forEach(slot -> slot.latest = slot.latest.shifted(nanos)));
    }

    /**
     * One round of looking for expired metrics: each is reported once, and again after {@link #ROUNDS_UNTIL_REPEAT}
     * rounds without a valid successor.
     */
    synchronized List<Metric> expired(Instant now) {
        List<Metric> alerts = new ArrayList<>();
        for (Map<PeerId, Slot> peers : slots.values()) {
            for (Slot slot : peers.values()) {
                if (slot.latest.isExpired(now) && slot.report()) {
                    alerts.add(slot.latest);
                }
            }
        }
        return alerts;
    }

    private void forgetOldest(Map<PeerId, Slot> peers) {
        peers.entrySet().stream()
                .min(Comparator.comparingLong(entry -> entry.getValue().latest.expireUnixNanos()))
                .ifPresent(entry -> forget(peers, entry.getKey()));
    }

    /** The latest metric of one name and peer, and for how many rounds it has been expired. */
    private static final class Slot {
        private Metric latest;
        private int rounds;

        Slot(Metric first) {
            latest = first;
        }

        boolean report() {
            rounds++;
            boolean first = rounds == 1;
            if (rounds >= ROUNDS_UNTIL_REPEAT) {
                rounds = 0;
            }
            return first;
        }
    }
}
