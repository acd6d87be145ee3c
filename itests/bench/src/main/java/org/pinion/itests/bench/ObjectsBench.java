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

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Whether requests, a start and idling cost more on three peers with many objects than with few. */
final class ObjectsBench {
    private static final int CLIENTS = 8;
    private static final int PUTS = ScaleOptions.OBJECT_PUTS;
    private static final int REQUESTS = 50;
    private static final int READ_BACK = 100;
    private static final int PAGE = 1000;
    private static final Duration LIMIT = Duration.ofMinutes(30);

    private final Path folder;
    private final Table table;

    ObjectsBench(Path folder, Table table) {
        this.folder = folder;
        this.table = table;
    }

    void run() throws Exception {
        List<Samples> sizes = new ArrayList<>();
        for (int objects : ScaleOptions.OBJECTS) {
            Samples samples = new Samples(objects + " objects");
            measure(objects, samples);
            samples.print(table, "");
            sizes.add(samples);
        }
        sizes.stream().skip(1).forEach(samples -> samples.printOver(table, sizes.get(0)));
    }

    private void measure(int objects, Samples samples) throws Exception {
        try (PinionStore store = new PinionStore(folder.resolve(Integer.toString(objects)))) {
            int[] files = ObjectLoader.load(store.peers(), objects);
            // The first start counts the objects, as after an upgrade.
            table.row("first start until " + objects + " objects are counted", "s", Bench.seconds(() -> {
                store.start();
                awaitCounts(store, objects);
            }));
            store.peer(0).ctl("quotas", "set", "*", "--bytes", "1TB").expectSuccess();
            ProcessUse.awaitIdleChildren(LIMIT);
            store.stop();
            reportBytes(store.peer(1), objects);
            measureStartAndIdling(store, samples);
            try (S3Load load = new S3Load(store, ObjectLoader.BUCKET, false)) {
                readBack(load, files);
                measureRequests(store, load, objects, samples);
            }
            table.row(
                    "peak memory of a peer (VmHWM)",
                    "MB",
                    ProcessUse.megabytes(store.peer(0).pid(), "VmHWM"));
        }
    }

    private void reportBytes(TestPeer peer, int objects) throws IOException {
        table.row(
                "a holder's files for each of " + objects + " objects",
                "bytes",
                (double) ScaleCluster.storeBytes(peer) / objects);
        if (objects == ScaleOptions.OBJECTS.get(0)) {
            StoreCensus census = StoreCensus.of(peer);
            table.row(
                    "    its rows before compression, without rings",
                    "bytes",
                    (double) census.withoutRings().bytes() / objects);
            table.row(
                    "    of those, its records and their log",
                    "bytes",
                    (double) census.of(StoreCensus.RECORDS)
                                    .plus(census.of(StoreCensus.RECORD_LOG))
                                    .bytes()
                            / objects);
            table.section(census.changesSince(new StoreCensus(Map.of())));
        }
    }

    private static void awaitCounts(PinionStore store, int objects) {
        for (TestPeer peer : store.peers()) {
            for (String path : List.of("/buckets", "/usage/total")) {
                Await.until(
                        peer.name() + " shows the objects in " + path,
                        LIMIT,
                        () -> {
                            String body = peer.get(path).body();
                            return body.contains("\"objects\":" + objects + ",") ? "" : body;
                        },
                        peer::log);
            }
        }
    }

    private static void measureStartAndIdling(PinionStore store, Samples samples) throws Exception {
        long began = System.nanoTime();
        samples.add("start until ready, s", Bench.seconds(store::restart));
        TimeUnit.NANOSECONDS.sleep(ScaleOptions.RESTART.toNanos() - (System.nanoTime() - began));
        ProcessUse.awaitIdleChildren(LIMIT);
        Cost started = cost(store);
        samples.add("start until quiet, CPU s", started.cpuSeconds());
        Thread.sleep(ScaleOptions.OBJECT_IDLING.toMillis());
        Cost idle = cost(store).since(started);
        String idling = "idling for " + ScaleOptions.OBJECT_IDLING.toSeconds() + " s, ";
        samples.add(idling + "CPU s", idle.cpuSeconds());
        samples.add(idling + "MB read", idle.readBytes() / 1e6);
    }

    private static Cost cost(PinionStore store) throws IOException {
        Cost sum = Cost.NONE;
        for (long pid : store.pids()) {
            sum = sum.plus(Cost.ofProcess(pid));
        }
        return sum;
    }

    private static void readBack(S3Load load, int[] files) throws IOException {
        for (int i = 0; i < READ_BACK; i++) {
            int index = (int) ((long) i * files.length / READ_BACK);
            if (!Arrays.equals(
                    Download.bytes(load.getUrl(ObjectLoader.key(index))),
                    NumberedFiles.leaf(files[index]).data())) {
                throw new IllegalStateException(ObjectLoader.key(index) + " has other bytes than were loaded");
            }
        }
    }

    /** Of each pair of rounds, the first lets the JIT compile the requests. */
    private static void measureRequests(PinionStore store, S3Load load, int objects, Samples samples) throws Exception {
        put(load, objects, 0);
        ProcessUse.awaitIdleChildren(LIMIT);
        Cost before = cost(store);
        samples.add(
                "a PUT from " + CLIENTS + " clients, ms", 1e3 * Bench.seconds(() -> put(load, objects, PUTS)) / PUTS);
        ProcessUse.awaitIdleChildren(LIMIT);
        samples.add("a PUT, CPU ms", 1e3 * cost(store).since(before).cpuSeconds() / PUTS);

        SplittableRandom random = new SplittableRandom(objects);
        Bench.Measurement page = () -> Bench.seconds(() -> load.page(ObjectLoader.key(random.nextInt(objects - PAGE))));
        Bench.median(REQUESTS, page);
        samples.add("a page of 1,000 keys, ms", 1e3 * Bench.median(REQUESTS, page));

        Bench.Measurement usage = () -> Bench.seconds(() -> {
            for (String path : List.of("/usage", "/usage/total", "/quotas", "/buckets")) {
                Rest.Answer answer = store.peer(0).get(path);
                if (answer.status() != 200) {
                    throw new IOException(path + " returned " + answer.status() + ": " + answer.body());
                }
            }
        });
        Bench.median(REQUESTS, usage);
        samples.add("usage, quotas ls and buckets ls, ms", 1e3 * Bench.median(REQUESTS, usage));
    }

    /** The new keys lie between the loaded ones. */
    private static void put(S3Load load, int objects, int first) throws Exception {
        S3Load.concurrently(CLIENTS, PUTS, number -> {
            byte[] content = NumberedFiles.leaf(objects + first + number).data();
            String key = ObjectLoader.key((int) ((long) number * objects / PUTS)) + "." + first;
            S3Load.put(load.putUrl(key), new ByteArrayInputStream(content), content.length);
        });
    }
}
