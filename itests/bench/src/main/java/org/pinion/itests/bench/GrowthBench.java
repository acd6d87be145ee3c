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
package org.pinion.itests.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.pinion.ipld.dag.Block;

/** The cost of the same work on three peers with pin sets of different sizes. */
final class GrowthBench {
    private static final int PEERS = 3;
    private static final int CONSOLE_PAGES = 10;
    private static final int REQUESTS = 100;

    /** The default ping interval, so that every measurement of requests includes the same heartbeats. */
    private static final Duration WINDOW = Duration.ofSeconds(15);

    private final Path folder;
    private final Table table;
    private final Map<String, List<Cost>> costs = new LinkedHashMap<>();

    GrowthBench(Path folder, Table table) {
        this.folder = folder;
        this.table = table;
    }

    void run() throws Exception {
        for (int pins : ScaleOptions.GROWTH_PINS) {
            table.row("pin set", "pins", pins);
            Path place = folder.resolve("growth-" + pins);
            try (ScaleCluster cluster = new ScaleCluster(place, PEERS, json -> {})) {
                new PinLoader(cluster, new CostMeter(cluster, table), 0, pins).load();
            }
            // The round comes first, so that its start replays the write-ahead log of the load.
            if (!ScaleOptions.ROUND.isZero()) {
                try (ScaleCluster cluster = new ScaleCluster(place, PEERS, GrowthBench::shortenIntervals)) {
                    measureRound(cluster);
                }
            }
            try (ScaleCluster cluster = new ScaleCluster(place, PEERS, json -> {})) {
                measureRestartAndRequests(cluster, pins);
                long bytes = cluster.peers().stream()
                        .mapToLong(ScaleCluster::storeBytes)
                        .sum();
                table.row("disk of a peer for each pin, with its blocks", "bytes", (double) bytes / PEERS / pins);
            }
        }
        summarize();
    }

    private static void shortenIntervals(ObjectNode json) {
        String interval = ScaleOptions.ROUND.toSeconds() + "s";
        json.withObject("/cluster").put("state_sync_interval", interval).put("pin_recover_interval", interval);
        json.withObject("/consensus/crdt").put("repair_interval", interval).put("rebroadcast_interval", interval);
    }

    private void measureRound(ScaleCluster cluster) throws Exception {
        CostMeter meter = new CostMeter(cluster, table);
        cluster.start();
        meter.awaitQuiet(ScaleOptions.ROUND.multipliedBy(3).dividedBy(2));
        measure(meter, "a periodic round without changes", ScaleOptions.ROUND, () -> {});
        cluster.stop();
    }

    private void measureRestartAndRequests(ScaleCluster cluster, int pins) throws Exception {
        CostMeter meter = new CostMeter(cluster, table);
        String restart = "a restart of all peers, until they are quiet";
        add(restart, meter.measureStart(restart));
        measure(meter, "no request for " + WINDOW.toSeconds() + " s", WINDOW, () -> {});
        measure(meter, "the console's first page, " + CONSOLE_PAGES + " times", WINDOW, () -> {
            for (int i = 0; i < CONSOLE_PAGES; i++) {
                ScaleCluster.openConsole(cluster.peer(i % PEERS));
            }
        });
        measure(meter, "the list of failed pins, " + REQUESTS + " times", WINDOW, () -> {
            for (int i = 0; i < REQUESTS; i++) {
                String failed = ScaleCluster.get(cluster.peer(i % PEERS), "/pins?filter=pin_error");
                if (!failed.isBlank()) {
                    throw new IllegalStateException("pins have failed: " + failed);
                }
            }
        });
        measure(meter, REQUESTS + " leaf blocks from a gateway", WINDOW, () -> {
            // A peer may have cached the blocks of an earlier run. Of consecutive files, it holds two in three.
            int first = new SplittableRandom().nextInt(pins);
            for (int i = 0; i < REQUESTS; i++) {
                Block leaf = NumberedFiles.leaf((first + i) % pins);
                cluster.readBack(0, leaf.cid() + "?format=raw", leaf.data());
            }
        });
        cluster.stop();
    }

    private void measure(CostMeter meter, String what, Duration atLeast, Bench.Work work) throws Exception {
        add(what, meter.measure(what, atLeast, work));
    }

    private void add(String what, Cost cost) {
        costs.computeIfAbsent(what, first -> new ArrayList<>()).add(cost);
    }

    private void summarize() {
        List<String> lines = new ArrayList<>();
        lines.add("| work at " + ScaleOptions.GROWTH_PINS + " pins | CPU s | MB read | MB written | MB sent |");
        lines.add("|---|---|---|---|---|");
        costs.forEach((what, bySize) -> lines.add("| "
                + String.join(
                        " | ",
                        what,
                        growth(bySize, Cost::cpuSeconds),
                        growth(bySize, cost -> cost.readBytes() / 1e6),
                        growth(bySize, cost -> cost.writtenBytes() / 1e6),
                        growth(bySize, cost -> cost.sentBytes() / 1e6))
                + " |"));
        table.section(lines);
    }

    /** The figure at each size, and the last as a multiple of the first. */
    private static String growth(List<Cost> bySize, ToDoubleFunction<Cost> figure) {
        double[] values = bySize.stream().mapToDouble(figure).toArray();
        String all = Arrays.stream(values).mapToObj(Table::number).collect(Collectors.joining(", "));
        return values.length == 1 || values[0] == 0
                ? all
                : String.format(Locale.ROOT, "%s (%.1fx)", all, values[values.length - 1] / values[0]);
    }
}
