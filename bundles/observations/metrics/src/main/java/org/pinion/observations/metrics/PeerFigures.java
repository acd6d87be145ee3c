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
package org.pinion.observations.metrics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.pinion.spi.RepoStat;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.cluster.internal.Bandwidth;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.exec.internal.Workload;
import org.pinion.spi.exec.internal.Workloads;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.PinCount;
import org.pinion.spi.state.internal.PinState;

/** What the parts of this peer tell anybody who asks. A part that is away has no figures at that time. */
final class PeerFigures implements FigureSource {
    private static final String PING = "ping";
    private static final long STAT_MILLIS = 1000;

    private final Workloads workloads;
    private final Part<PinState> pins;
    private final Part<PinCount> held;
    private final Part<Datastore> datastore;
    private final Part<NodeBlocks> embeddedNode;
    private final Part<Bandwidth> bandwidth;
    private final Part<Health> health;
    private final HostMetrics host;
    private final ProcessFigures process = new ProcessFigures();

    PeerFigures(Parts parts, Workloads workloads) {
        this.workloads = workloads;
        pins = parts.of(PinState.class);
        held = parts.of(PinCount.class);
        datastore = parts.of(Datastore.class);
        embeddedNode = parts.of(NodeBlocks.class);
        bandwidth = parts.of(Bandwidth.class);
        health = parts.of(Health.class);
        host = new HostMetrics(parts);
    }

    /** What the registry collects by itself. */
    HostMetrics host() {
        return host;
    }

    @Override
    public List<Figure> figures() {
        List<Figure> out = new ArrayList<>();
        PinState state = pins.now();
        if (state != null) {
            out.add(Figure.gauge("ipfscluster_pins", "Pins in the cluster's pin set", state.size()));
        }
        PinCount count = held.now();
        if (count != null) {
            out.add(Figure.gauge(
                    "ipfscluster_pins_ipfs_pins", "Pins that this peer's IPFS node holds", count.pinned()));
        }
        Datastore store = datastore.now();
        if (store != null) {
            store(store, out);
        }
        Bandwidth traffic = bandwidth.now();
        if (traffic != null) {
            traffic.byProtocol().forEach((protocol, usage) -> traffic(protocol, usage, out));
        }
        Health known = health.now();
        if (known != null) {
            health(known, out);
        }
        host.add(out);
        work(out);
        process.add(out);
        return out;
    }

    private void store(Datastore store, List<Figure> out) {
        for (Space space : Space.values()) {
            out.add(Figure.gauge(
                            "pinion_datastore_bytes",
                            "Bytes on disk, estimated, by key space",
                            store.approximateBytes(space))
                    .with("space", space.name().toLowerCase(Locale.ROOT)));
        }
        OptionalLong available = availableBytes(store);
        if (available.isPresent()) {
            out.add(Figure.gauge(
                    "pinion_datastore_available_bytes",
                    "Bytes of content that still fit on the disk and within the embedded node's storage_max",
                    available.getAsLong()));
        }
    }

    /** Empty if there is no limit, or if the embedded node does not report its own in time. */
    private OptionalLong availableBytes(Datastore store) {
        long disk = store.availableBytes();
        // Kubo's limit does not count: its blocks are not in this datastore.
        if (!(embeddedNode.now() instanceof IpfsRepo repo)) {
            return disk == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(disk);
        }
        try {
            RepoStat stat = repo.stat().get(STAT_MILLIS, TimeUnit.MILLISECONDS);
            return OptionalLong.of(Math.min(disk, Math.max(0, stat.storageMaxBytes() - stat.repoBytes())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OptionalLong.empty();
        } catch (ExecutionException | TimeoutException e) {
            // The disk's figure alone would look like a sudden gain of space and mislead the alert's forecast.
            return OptionalLong.empty();
        }
    }

    private static void traffic(String protocol, Bandwidth.Usage usage, List<Figure> out) {
        String label = protocol.isEmpty() ? "none" : protocol;
        out.add(Figure.counter(
                        "pinion_network_received_bytes",
                        "Bytes received on the cluster network, by protocol",
                        usage.totalInBytes())
                .with("protocol", label));
        out.add(Figure.counter(
                        "pinion_network_sent_bytes",
                        "Bytes sent on the cluster network, by protocol",
                        usage.totalOutBytes())
                .with("protocol", label));
    }

    private static void health(Health known, List<Figure> out) {
        out.add(Figure.gauge("pinion_ready", "1 while this peer is ready", known.isReady() ? 1 : 0));
        out.add(Figure.gauge(
                "pinion_peers",
                "Live peers, including this one",
                known.metrics(PING).size()));
        Map<String, Integer> problems = new HashMap<>();
        known.problems().forEach(problem -> problems.merge(problem.code(), 1, Integer::sum));
        problems.forEach((code, number) ->
                out.add(Figure.gauge("pinion_problems", "Current problems of this peer, by code", number)
                        .with("code", code)));
    }

    /** Lanes and pools of one name count as one. */
    private void work(List<Figure> out) {
        Map<String, long[]> byName = new HashMap<>();
        for (Workload one : workloads.workloads()) {
            long[] sum = byName.computeIfAbsent(one.name(), name -> new long[5]);
            sum[0] += one.waiting();
            sum[1] += one.running();
            sum[2] += one.done();
            sum[3] += one.refused();
            sum[4] = Math.max(sum[4], one.runningFor().toMillis());
        }
        byName.forEach((name, sum) -> {
            out.add(Figure.gauge("pinion_work_waiting", "Tasks that wait, by lane or pool", sum[0])
                    .with("name", name));
            out.add(Figure.gauge("pinion_work_running", "Tasks that run, by lane or pool", sum[1])
                    .with("name", name));
            out.add(Figure.gauge(
                            "pinion_work_running_seconds",
                            "Age of the longest running task, by lane or pool",
                            sum[4] / 1000.0)
                    .with("name", name));
            out.add(Figure.counter("pinion_work_done", "Tasks that ended, by lane or pool", sum[2])
                    .with("name", name));
            out.add(Figure.counter("pinion_work_refused", "Tasks that a full queue refused, by lane or pool", sum[3])
                    .with("name", name));
        });
    }
}
