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

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** One peer with a very large store, in the default heap: its start against an empty peer's, and a garbage collection. */
final class LargePeerBench {
    private static final long SEGMENT_BYTES = 1 << 30;

    private final Path folder;
    private final Table table;

    LargePeerBench(Path folder, Table table) {
        this.folder = folder;
        this.table = table;
    }

    void runWithPins() throws Exception {
        int pins = ScaleOptions.LARGE_PINS;
        try (ScaleCluster cluster = open("large-" + pins)) {
            CostMeter meter = new CostMeter(cluster, table);

            PinLoader content = new PinLoader(cluster, meter, 0, pins);
            content.load();
            compareStarts(cluster, pins + " pins");
            table.row(
                    "disk for each pin, with its blocks",
                    "bytes",
                    (double) ScaleCluster.storeBytes(cluster.peer(0)) / pins);

            // The garbage comes from further pins, so the folder stays usable for the next run.
            PinLoader garbage = new PinLoader(cluster, meter, pins, pins / 100);
            garbage.load();
            cluster.start();
            meter.measure("unpin of " + pins / 100 + " pins", Duration.ZERO, garbage::unpin);
            meter.measure(
                    "gc of 1%, until the peer is quiet",
                    Duration.ZERO, () -> collect(cluster.peer(0), 2 * (pins / 100)));
            table.row(
                    "    peak memory (VmHWM)",
                    "MB",
                    ProcessUse.megabytes(cluster.peer(0).pid(), "VmHWM"));
            content.readBack();
            cluster.stop();
        }
    }

    void runWithCatalogue() throws Exception {
        int terabytes = ScaleOptions.CATALOGUE_TERABYTES;
        try (ScaleCluster cluster = open("catalogue-" + terabytes)) {
            Path loaded = cluster.folder().resolve("loaded");
            if (!Files.exists(loaded)) {
                cluster.peer(0).start().stop();
                addSparseSegments(cluster, (long) Math.ceil(terabytes * 1e12 / SEGMENT_BYTES));
                Files.createFile(loaded);
            }
            table.row("length of the store's files", "TB", ScaleCluster.storeBytes(cluster.peer(0)) / 1e12);
            compareStarts(cluster, terabytes + " TB");
        }
    }

    /** Only the datastore's package can write a catalogue, so this compiles and runs a fixture of its tests. */
    private static void addSparseSegments(ScaleCluster cluster, long count) {
        Map<String, String> variables = Map.of(
                "JDK", System.getProperty("java.home"),
                "CLASSPATH", "classes:" + System.getProperty("java.class.path"),
                "TESTS",
                        Path.of(System.getProperty("pinion.root", ""), "bundles/datastore/rocksdb/src/test/java")
                                .toAbsolutePath()
                                .toString(),
                "STORE",
                        PeerStore.dataFolder(cluster.peer(0)).resolve("rocksdb").toString(),
                "COUNT", Long.toString(count));
        Program.script(Duration.ofMinutes(30), variables, cluster.folder(), """
    "$JDK/bin/javac" -proc:none -d classes -sourcepath "$TESTS" "$TESTS/org/pinion/datastore/rocksdb/SparseSegments.java"
    "$JDK/bin/java" org.pinion.datastore.rocksdb.SparseSegments "$STORE" "$COUNT"
    """).expectSuccess();
    }

    /** Without the trash, an unpin makes garbage at once. */
    private ScaleCluster open(String name) throws IOException {
        return new ScaleCluster(folder.resolve(name), 1, json -> {
            json.withObject("/maintenance/trash").put("retention", "0s");
            json.withObject("/ipfs_connector/embedded").put("storage_gc_watermark", 0);
        });
    }

    private void compareStarts(ScaleCluster cluster, String size) throws Exception {
        Samples large = new Samples(size);
        Samples empty = new Samples("empty");
        try (ScaleCluster other = open("empty")) {
            // The first start makes caches, and replays the write-ahead log of the load.
            other.peer(0).start().stop();
            table.row("first start until ready, " + size, "s", Bench.seconds(cluster.peer(0)::start));
            new CostMeter(cluster, table).awaitQuiet(Duration.ZERO);
            cluster.stop();
            for (int i = 0; i < ScaleOptions.STARTS; i++) {
                timeStart(other.peer(0), empty);
                timeStart(cluster.peer(0), large);
            }
            empty.print(table, "s");
            large.print(table, "s");
            large.printOver(table, empty);
            measureUntilQuiet(other, "empty");
            measureUntilQuiet(cluster, size);
        }
    }

    private static void timeStart(TestPeer peer, Samples samples) {
        samples.add("start until ready", Bench.seconds(peer::start));
        samples.add("    CPU time", ProcessUse.cpuSeconds(peer.pid()));
        peer.stop();
    }

    private void measureUntilQuiet(ScaleCluster cluster, String size) throws Exception {
        new CostMeter(cluster, table).measureStart("start until quiet, " + size);
        TestPeer peer = cluster.peer(0);
        table.row("    peak memory (VmHWM)", "MB", ProcessUse.megabytes(peer.pid(), "VmHWM"));
        table.row("    live heap", "MB", ProcessUse.liveHeapMegabytes(peer.pid(), folder));
        JsonNode problems = ScaleCluster.json(peer, "/health/cluster").path("problems");
        table.row("    problems", "", problems.size());
        problems.forEach(System.err::println);
        cluster.stop();
    }

    private void collect(TestPeer peer, int garbageBlocks) throws IOException {
        long start = System.nanoTime();
        JsonNode result = ScaleCluster.post(peer, "/ipfs/gc?local=true", "text/plain", new byte[0])
                .required("peer_map")
                .required(peer.id());
        if (!result.path("error").asText().isEmpty()) {
            throw new IOException(
                    "the collection failed: " + result.path("error").asText());
        }
        table.row("gc of 1%, until its response", "s", (System.nanoTime() - start) / 1e9);
        table.row(
                "    removed, of " + garbageBlocks + " unpinned blocks",
                "blocks",
                result.path("keys").size() + result.path("more").asInt());
    }
}
