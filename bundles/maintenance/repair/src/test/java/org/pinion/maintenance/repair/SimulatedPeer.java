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
package org.pinion.maintenance.repair;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.pintracker.ReplicaCheck;
import org.pinion.spi.pintracker.StatusListener;
import org.pinion.spi.records.RecordListener;

/** One peer of a {@link SimulatedCluster}: its disk, its tracker, and the process that can be killed and started. */
final class SimulatedPeer {
    private static final int RETRY_STEPS = 100;

    /** A copy that is being fetched or has failed. */
    static final class Fetch {
        int attempts = 1;
        long due;
        String error = "";
    }

    final SimulatedCluster cluster;
    final int index;
    final PeerId id;
    final TreeMap<Cid, Pin> pins = new TreeMap<>();
    final TreeMap<String, byte[]> records = new TreeMap<>();
    final Set<Cid> copies = new HashSet<>();
    final Map<Cid, Fetch> fetches = new LinkedHashMap<>();
    final Set<Cid> retained = new TreeSet<>();
    final Datastore store = new TrackerFakes.Store();

    boolean up;
    boolean ipfsUp = true;
    long freeSpace = 1_000_000;
    int fetchSteps = 5;
    Duration clockOffset = Duration.ZERO;

    /** The error of every fetch; empty if they succeed. */
    String failure = "";

    /** Whether it is a peer of IPFS Cluster: it has no controller, and deletes a copy as soon as it loses the allocation. */
    boolean reference;

    /** Whether writes of other peers are kept from it. */
    boolean lagging;

    /** Whether its tracker leaves pins in the queue. */
    boolean busy;

    long scans;
    long calls;

    private final Map<Object, Long> versions = new HashMap<>();
    private final List<SimulatedCluster.Write> undelivered = new ArrayList<>();
    private int logPosition;
    private @Nullable SimulatedProcess process;

    SimulatedPeer(SimulatedCluster cluster, int index) {
        this.cluster = cluster;
        this.index = index;
        id = PeerId.ofBytes(Multihash.identity(new byte[] {(byte) (index + 1)}).bytes());
    }

    void start() {
        up = true;
        process = new SimulatedProcess(this);
    }

    /** Like kill -9: only the disk survives. */
    void kill() {
        up = false;
        process = null;
    }

    SimulatedProcess process() {
        return Objects.requireNonNull(process);
    }

    RepairCommands commands() {
        return process().repair().commands;
    }

    List<Integer> allocations(Cid cid) {
        return Objects.requireNonNull(pins.get(cid)).allocations().stream()
                .map(peer -> cluster.peer(peer).index)
                .toList();
    }

    /** The codes of its problems. */
    List<String> problems() {
        return process().all(ProblemSource.class).stream()
                .flatMap(source -> source.problems().stream())
                .map(Problem::code)
                .toList();
    }

    void write(Object key, @Nullable Object value) {
        SimulatedCluster.Write write = new SimulatedCluster.Write(cluster.log.size(), cluster.steps, this, key, value);
        cluster.log.add(write);
        apply(write);
    }

    private void apply(SimulatedCluster.Write write) {
        if (write.order() <= versions.getOrDefault(write.key(), -1L)) {
            return;
        }
        versions.put(write.key(), write.order());
        if (write.key() instanceof Cid cid) {
            Pin before = write.value() instanceof Pin pin ? pins.put(cid, pin) : pins.remove(cid);
            track(cid);
            for (PinsetListener listener : process().all(PinsetListener.class)) {
                if (write.value() instanceof Pin pin) {
                    listener.pinned(pin);
                } else if (before != null) {
                    listener.unpinned(before);
                }
            }
        } else if (write.key() instanceof String key) {
            records.compute(key, (same, old) -> (byte[]) write.value());
            int blank = key.indexOf(' ');
            process()
                    .all(RecordListener.class)
                    .forEach(listener -> listener.changed(key.substring(0, blank), key.substring(blank + 1)));
        }
    }

    private void track(Cid cid) {
        Pin pin = pins.get(cid);
        retained.remove(cid);
        if (pin != null && !pin.isRemote(id)) {
            fetches.computeIfAbsent(cid, key -> new Fetch()).due = cluster.steps + fetchSteps;
            return;
        }
        fetches.remove(cid);
        if (pin != null && !reference && copies.contains(cid)) {
            retained.add(cid);
        } else if (copies.remove(cid)) {
            cluster.checkCopies(cid);
        }
    }

    void step() {
        if (!up) {
            return;
        }
        if (logPosition == cluster.log.size() && undelivered.isEmpty() && fetches.isEmpty() && retained.isEmpty()) {
            process().step();
            return;
        }
        undelivered.addAll(cluster.log.subList(logPosition, cluster.log.size()));
        logPosition = cluster.log.size();
        for (SimulatedCluster.Write write : List.copyOf(undelivered)) {
            // Any peer that has a write passes it on.
            if (!lagging
                    && write.step() < cluster.steps
                    && cluster.peers.stream().anyMatch(other -> other.has(write) && cluster.connected(this, other))) {
                undelivered.remove(write);
                apply(write);
            }
        }
        fetches.keySet().removeIf(copies::contains);
        List.copyOf(fetches.keySet()).forEach(this::fetch);
        if (cluster.steps % 10 == 0) {
            List.copyOf(retained).forEach(this::release);
        }
        process().step();
    }

    private boolean has(SimulatedCluster.Write write) {
        return versions.getOrDefault(write.key(), -1L) >= write.order();
    }

    private void fetch(Cid cid) {
        Fetch fetch = fetches.get(cid);
        if (fetch == null || busy || cluster.steps < fetch.due) {
            return;
        }
        if (!fetch.error.isEmpty()) {
            fetch.error = "";
            fetch.attempts++;
            fetch.due = cluster.steps + fetchSteps;
        } else if (failure.isEmpty()
                && cluster.peers.stream()
                        .anyMatch(other -> other.copies.contains(cid) && cluster.connected(this, other))) {
            fetches.remove(cid);
            copies.add(cid);
        } else {
            fetch.error = failure.isEmpty() ? "timeout" : failure;
            fetch.due = cluster.steps + RETRY_STEPS;
            process()
                    .all(StatusListener.class)
                    .forEach(listener ->
                            listener.statusChanged(cid, TrackerStatus.PIN_ERROR, fetch.error, fetch.attempts));
        }
    }

    private void release(Cid cid) {
        if (process()
                .all(ReplicaCheck.class)
                .get(0)
                .isReplicated(Objects.requireNonNull(pins.get(cid)))
                .toCompletableFuture()
                .join()) {
            retained.remove(cid);
            copies.remove(cid);
            cluster.checkCopies(cid);
        }
    }

    PinInfo status(Cid cid) {
        Pin pin = pins.get(cid);
        Fetch fetch = fetches.get(cid);
        TrackerStatus status;
        if (pin == null) {
            status = TrackerStatus.UNPINNED;
        } else if (pin.isRemote(id)) {
            status = TrackerStatus.REMOTE;
        } else if (!ipfsUp) {
            status = TrackerStatus.CLUSTER_ERROR;
        } else if (copies.contains(cid) || fetch == null) {
            status = TrackerStatus.PINNED;
        } else if (fetch.error.isEmpty()) {
            status = busy ? TrackerStatus.PIN_QUEUED : TrackerStatus.PINNING;
        } else {
            status = TrackerStatus.PIN_ERROR;
        }
        return PinInfo.of(
                pin == null ? Pin.of(cid, PinOptions.builder().build()) : pin,
                id,
                new PeerPinStatus(
                        "",
                        null,
                        List.of(),
                        status,
                        null,
                        fetch == null ? "" : fetch.error,
                        fetch == null ? 0 : fetch.attempts,
                        false));
    }

    List<PinInfo> failedCopies() {
        return fetches.keySet().stream()
                .map(this::status)
                .filter(info -> info.status().status() == TrackerStatus.PIN_ERROR)
                .toList();
    }
}
