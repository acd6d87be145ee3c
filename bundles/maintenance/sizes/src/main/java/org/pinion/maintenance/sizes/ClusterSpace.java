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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.AllocationFilter;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;

/** The space of every peer, from its metrics and this peer's reservations, and the filter for the high-water mark. Any thread. */
final class ClusterSpace implements PeerSpaces, AllocationFilter {
    private static final String FREE_SPACE = "freespace";

    /** The time that an allocation may take to reach its holder, whose reports include it from then on. */
    private static final long DELIVERY_NANOS = Duration.ofSeconds(5).toNanos();

    /** A peer that reports only its free space includes a copy only when it has fetched it. */
    private static final long FETCH_NANOS = Duration.ofMinutes(2).toNanos();

    private static final long FORGET_NANOS = Duration.ofMinutes(10).toNanos();
    private static final long REPO_STAT_AGE_NANOS = Duration.ofMinutes(5).toNanos();
    private static final long REPO_STAT_RETRY_NANOS = Duration.ofSeconds(15).toNanos();
    private static final Duration REPO_STAT_TIMEOUT = Duration.ofSeconds(10);

    /** What is known of one peer. Guarded by itself. */
    private static final class PeerState {
        final Reservations reservations = new Reservations();
        String value = "";

        @Nullable
        SpaceReport parsed;

        /** The limit of its repository, if it reports only its free space; 0 if that is unknown. */
        long capacity;

        long askAtUnixNanos;
        long usedAtUnixNanos;
    }

    private record Current(PeerSpace space, int highWaterPercent) {}

    private final PeerId self;
    private final Executors executors;
    private final Supplier<SizesSettings> settings;
    private final Part<Monitor> monitor;
    private final Part<RpcClient> rpc;
    private final Map<PeerId, PeerState> peers = new ConcurrentHashMap<>();

    ClusterSpace(PeerId self, Executors executors, Supplier<SizesSettings> settings, Parts parts) {
        this.self = self;
        this.executors = executors;
        this.settings = settings;
        monitor = parts.of(Monitor.class);
        rpc = parts.of(RpcClient.class);
    }

    @Override
    public Optional<PeerSpace> of(PeerId peer) {
        Current current = current(peer);
        return current == null ? Optional.empty() : Optional.of(current.space());
    }

    @Override
    public void reserve(PeerId peer, Cid cid, long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException("a reservation must not be negative: " + bytes);
        }
        if (bytes == 0) {
            return;
        }
        long now = Metric.unixNanos(executors.clock().instant());
        PeerState state = stateOf(peer);
        synchronized (state) {
            state.usedAtUnixNanos = now;
            state.reservations.add(cid, bytes, now);
        }
    }

    @Override
    public Optional<String> refusal(PeerId peer, long bytes) {
        Current current = current(peer);
        if (current == null || current.highWaterPercent() == 0) {
            return Optional.empty();
        }
        long available = current.space().available();
        if (available > 0 && bytes <= available) {
            return Optional.empty();
        }
        String mark = "its high-water mark of " + current.highWaterPercent() + "%";
        return Optional.of(
                available == 0
                        ? "has reached " + mark
                        : "has only " + available + " bytes left below " + mark + ", and the copy needs " + bytes);
    }

    /** Keeps the capacities of live peers current, and forgets the peers that have been gone for a while. */
    void refresh() {
        Monitor metrics = monitor.now();
        if (metrics != null) {
            metrics.latest(FREE_SPACE).forEach(metric -> current(metric.peer()));
        }
        long before = Metric.unixNanos(executors.clock().instant()) - FORGET_NANOS;
        peers.values().removeIf(state -> {
            synchronized (state) {
                return state.usedAtUnixNanos < before;
            }
        });
    }

    private PeerState stateOf(PeerId peer) {
        return peers.computeIfAbsent(peer, any -> new PeerState());
    }

    private @Nullable Current current(PeerId peer) {
        Monitor metrics = monitor.now();
        if (metrics == null) {
            return null;
        }
        Instant now = executors.clock().instant();
        Metric report = valid(metrics.latest(SpaceReport.METRIC, peer), now);
        Current current = report == null ? null : reported(report, Metric.unixNanos(now));
        if (current != null) {
            return current;
        }
        Metric free = valid(metrics.latest(FREE_SPACE, peer), now);
        return free == null ? null : estimated(free, Metric.unixNanos(now));
    }

    private static @Nullable Metric valid(Optional<Metric> metric, Instant now) {
        return metric.isPresent() && !metric.get().isDiscardable(now) ? metric.get() : null;
    }

    private @Nullable Current reported(Metric metric, long nowUnixNanos) {
        PeerState state = stateOf(metric.peer());
        synchronized (state) {
            state.usedAtUnixNanos = nowUnixNanos;
            state.capacity = 0;
            if (!metric.value().equals(state.value)) {
                state.value = metric.value();
                state.parsed = SpaceReport.parse(state.value);
            }
            SpaceReport report = state.parsed;
            if (report == null) {
                return null;
            }
            state.reservations.endBefore(metric.receivedUnixNanos() - DELIVERY_NANOS);
            return new Current(report.space(state.reservations.bytes()), report.highWaterPercent());
        }
    }

    /** For peers of IPFS Cluster and those without this bundle, which are held to this peer's mark. */
    private @Nullable Current estimated(Metric metric, long nowUnixNanos) {
        long free;
        try {
            free = Bytes.clamp(Long.parseUnsignedLong(metric.value()));
        } catch (NumberFormatException malformed) {
            return null;
        }
        PeerState state = stateOf(metric.peer());
        askForCapacity(metric.peer(), state, nowUnixNanos);
        synchronized (state) {
            state.usedAtUnixNanos = nowUnixNanos;
            state.reservations.endBefore(metric.receivedUnixNanos() - FETCH_NANOS);
            long capacity = Math.max(state.capacity, free);
            int percent = settings.get().highWaterPercent();
            SpaceReport report = new SpaceReport(capacity, capacity - free, 0, percent);
            return new Current(report.space(state.reservations.bytes()), percent);
        }
    }

    private void askForCapacity(PeerId peer, PeerState state, long nowUnixNanos) {
        RpcClient client = rpc.now();
        synchronized (state) {
            if (client == null || peer.equals(self) || nowUnixNanos < state.askAtUnixNanos) {
                return;
            }
            state.askAtUnixNanos = nowUnixNanos + REPO_STAT_RETRY_NANOS;
        }
        CompletableFuture<?> unused = client.call(peer, RpcMethods.IPFS_REPO_STAT, null, REPO_STAT_TIMEOUT)
                .thenAccept(stat -> {
                    if (stat != null) {
                        synchronized (state) {
                            state.capacity = Bytes.clamp(stat.storageMaxBytes());
                            state.askAtUnixNanos = nowUnixNanos + REPO_STAT_AGE_NANOS;
                        }
                    }
                });
    }
}
