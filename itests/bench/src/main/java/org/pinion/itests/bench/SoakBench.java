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
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.pinion.itests.testkit.TestPeer;

/** Three peers under a {@link MixedLoad}: whether heap, threads, open files and disk level off while the live content is constant. */
final class SoakBench {
    private static final int PEERS = 3;
    private static final int MAX_SAMPLES_PER_THIRD = 20;

    /** A figure levels off if its mean in the last third of the run is at most this multiple of that in the middle third. */
    private static final double LEVEL = 1.1;

    private final Path folder;
    private final Table table;

    /** The samples of each figure, for each peer. */
    private final Map<String, List<Double>> series = new TreeMap<>();

    SoakBench(Path folder, Table table) {
        this.folder = folder;
        this.table = table;
    }

    void run() throws Exception {
        int perThird = (int) Math.max(1, Math.min(MAX_SAMPLES_PER_THIRD, ScaleOptions.SOAK.toMinutes() / 3));
        try (ScaleCluster cluster = new ScaleCluster(folder, PEERS, SoakBench::collectOften)) {
            cluster.start();
            MixedLoad load = new MixedLoad(cluster);
            new CostMeter(cluster, table)
                    .measure("soak of " + ScaleOptions.SOAK.toMinutes() + " minutes", Duration.ZERO, () -> {
                        long start = System.nanoTime();
                        for (int sample = 1; sample <= 3 * perThird; sample++) {
                            runUntil(load, start + ScaleOptions.SOAK.toNanos() / (3L * perThird) * sample);
                            for (TestPeer peer : cluster.peers()) {
                                System.err.printf(
                                        Locale.ROOT,
                                        "%.0f s, %s: %s%n",
                                        (System.nanoTime() - start) / 1e9,
                                        peer.name(),
                                        sample(peer));
                            }
                        }
                    });
            summarize(perThird);
            load.finish(table);
            System.err.println("problems: " + ScaleCluster.get(cluster.peer(0), "/health/cluster"));
            cluster.stop();
        }
    }

    /** The compaction of the history, the trash and the automatic garbage collection go through many cycles in an hour. */
    private static void collectOften(ObjectNode json) {
        json.withObject("/consensus/crdt").put("compaction_interval", "2m");
        json.withObject("/maintenance/trash").put("retention", "1m");
        json.withObject("/ipfs_connector/embedded")
                .put("storage_max", 6 * ScaleOptions.SOAK_FILES * MixedLoad.MEAN_FILE_BYTES / 1_000_000 + "MB")
                .put("storage_gc_watermark", 25);
    }

    /** Steps that a busy machine delays are not made up for. */
    private static void runUntil(MixedLoad load, long endNanos) throws InterruptedException {
        while (System.nanoTime() - endNanos < 0) {
            long next = System.nanoTime() + TimeUnit.SECONDS.toNanos(1) / ScaleOptions.SOAK_RATE;
            load.step();
            TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
        }
    }

    private String sample(TestPeer peer) throws IOException {
        return String.join(
                ", ",
                add(peer, "threads", ProcessUse.entries(peer.pid(), "task")),
                add(peer, "open files", ProcessUse.entries(peer.pid(), "fd")),
                add(peer, "disk MB", ScaleCluster.storeBytes(peer) / 1e6),
                add(peer, "resident MB", ProcessUse.megabytes(peer.pid(), "VmRSS")),
                add(peer, "live heap MB", ProcessUse.liveHeapMegabytes(peer.pid(), folder)));
    }

    private String add(TestPeer peer, String figure, double value) {
        series.computeIfAbsent(figure + ", " + peer.name(), first -> new ArrayList<>())
                .add(value);
        return String.format(Locale.ROOT, "%s %.1f", figure, value);
    }

    private void summarize(int perThird) {
        List<String> lines = new ArrayList<>(List.of(
                "| mean | first third | middle third | last third | peak | levels off |", "|---|---|---|---|---|---|"));
        series.forEach((figure, samples) -> {
            double[] means = new double[3];
            for (int i = 0; i < samples.size(); i++) {
                means[i / perThird] += samples.get(i) / perThird;
            }
            lines.add(String.format(
                    Locale.ROOT,
                    "| %s | %.1f | %.1f | %.1f | %.1f | %s |",
                    figure,
                    means[0],
                    means[1],
                    means[2],
                    Collections.max(samples),
                    means[2] <= LEVEL * means[1] ? "yes" : "NO"));
        });
        table.section(lines);
    }
}
