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

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.pinion.itests.testkit.Await;

/** Measures the rows of {@link S3Bench} on one running store. The system properties {@code s3.*} select and size them. */
final class S3Rows {
    static final int MEGABYTES = Integer.getInteger("s3.megabytes", 512);
    static final String LARGE_PUT = "PUT of " + MEGABYTES + " MB";
    static final String PARTS = LARGE_PUT + " in parts";

    static final String PAGES = "pages of 1,000 keys";
    static final int EMPTIED_KEYS = Integer.getInteger("s3.emptied", 10_000);
    static final String EMPTIED =
            String.format(Locale.ROOT, "listings of a prefix whose %,d keys were just deleted", EMPTIED_KEYS);

    private static final List<String> ROWS =
            ContentOptions.choice("s3.rows", List.of("put", "get", "list", "delete", "emptied", "large", "parts"));
    private static final List<String> SIZES = ContentOptions.choice("s3.sizes", List.of("1kB", "4kB", "1MB"));
    private static final int WARM_UP_SECONDS = Integer.getInteger("s3.warmup", 60);
    private static final int ROUNDS = Integer.getInteger("s3.rounds", 1);

    /** The time for the rows that the goals name; the others get half of it. */
    private static final double SECONDS = Double.parseDouble(System.getProperty("s3.seconds", "4"));

    static final String BUCKET = "bench";
    private static final int CLIENTS = 32;
    private static final int TINY_BYTES = 512;
    private static final int PAGE_KEYS = 1000;
    private static final int LISTINGS = 9;
    private static final Duration SETTLING = Duration.ofSeconds(20);

    /** Pinion unpins deleted objects after a pause in which it looks idle. That work belongs to the DELETEs, not to the next row. */
    private static final Duration UNPINNING = Duration.ofSeconds(3);

    private final String name;
    private final S3Store store;
    private final Path folder;
    private final Map<String, SmallObjects> objects;
    private final Map<String, List<Result>> results = new LinkedHashMap<>();

    /**
     * One measurement of a row.
     *
     * @param seconds the time of the load, divided by its requests
     * @param cpuSeconds of all nodes for a request, until they are idle again
     */
    record Result(double seconds, double cpuSeconds) {}

    S3Rows(String name, S3Store store, Path folder) {
        this.name = name;
        this.store = store;
        this.folder = folder;
        objects = Map.of(
                "1kB", new SmallObjects(store, BUCKET, 1 << 10),
                "4kB", new SmallObjects(store, BUCKET, 4 << 10),
                "1MB", new SmallObjects(store, BUCKET, 1 << 20));
    }

    static String row(String method, String size, int clients) {
        return method + " of " + size.replaceFirst("\\d+", "$0 ") + ", " + clients
                + (clients == 1 ? " client" : " clients");
    }

    /** Returns the medians of the rounds by row. */
    Map<String, Result> measure() throws Exception {
        try (S3Load load = new S3Load(store, BUCKET)) {
            Await.until("a first write", Duration.ofMinutes(1), this::tryWrite, () -> "");
            warmUp(load);
            Thread.sleep(UNPINNING.toMillis());
            for (int round = 0; round < ROUNDS; round++) {
                measureSmall(load);
                measureLarge(load, round);
            }
            if (ROWS.contains("emptied")) {
                measureEmptied(load);
            }
        }
        Map<String, Result> medians = new LinkedHashMap<>();
        results.forEach((row, all) -> medians.put(
                row,
                new Result(
                        Bench.median(all.stream().map(Result::seconds).toList()),
                        Bench.median(all.stream().map(Result::cpuSeconds).toList()))));
        return medians;
    }

    private String tryWrite() {
        try {
            of("4kB").fillTo(1, 1);
            return "";
        } catch (Exception refused) {
            return refused.toString();
        }
    }

    /** A tenth of a pass writes large objects, which keeps the disk space small. */
    private void warmUp(S3Load load) throws Exception {
        SmallObjects small = of("4kB");
        double pass = Math.min(5, WARM_UP_SECONDS);
        for (long start = System.nanoTime(); System.nanoTime() - start < WARM_UP_SECONDS * 1e9; ) {
            small.put(CLIENTS, 0.45 * pass);
            small.put(1, 0.2 * pass);
            small.get(CLIENTS, 0.12 * pass);
            small.delete(CLIENTS, 0.1 * pass, small.count() / 4);
            of("1MB").put(clients("1MB"), 0.1 * pass);
            of("1MB").fillTo(1, 1);
            of("1MB").get(1, 0.03 * pass);
            if (ROWS.contains("list") && small.count() > PAGE_KEYS) {
                load.page(small.firstKey());
            }
        }
    }

    private void measureSmall(S3Load load) throws Exception {
        for (String size : ROWS.contains("put") ? SIZES : List.<String>of()) {
            for (int clients : List.of(clients(size), 1)) {
                double seconds = size.equals("4kB") || (size.equals("1MB") && clients > 1) ? SECONDS : SECONDS / 2;
                time(row("PUTs", size, clients), () -> of(size).put(clients, seconds));
            }
        }
        for (String size : ROWS.contains("get") ? SIZES : List.<String>of()) {
            of(size).fillTo(clients(size), clients(size));
            for (int clients : List.of(clients(size), 1)) {
                double seconds = size.equals("4kB") && clients > 1 ? SECONDS : SECONDS / 4;
                time(row("GETs", size, clients), () -> of(size).get(clients, seconds));
            }
        }
        SmallObjects small = of("4kB");
        if (ROWS.contains("list")) {
            small.fillTo(CLIENTS, PAGE_KEYS + 1);
            time(PAGES, () -> {
                for (int i = 0; i < LISTINGS; i++) {
                    load.page(small.firstKey());
                }
                return LISTINGS;
            });
        }
        if (ROWS.contains("delete")) {
            small.fillTo(CLIENTS, 4 * CLIENTS);
            time(row("DELETEs", "4kB", 1), UNPINNING, () -> small.delete(1, SECONDS / 4, small.count() / 4));
            time(row("DELETEs", "4kB", CLIENTS), UNPINNING, () -> small.delete(CLIENTS, SECONDS, small.count() - 1));
        }
    }

    /** Only Pinion can restore the keys, which are then read back. */
    private void measureEmptied(S3Load load) throws Exception {
        SmallObjects tiny = new SmallObjects(store, BUCKET, TINY_BYTES);
        tiny.fillTo(CLIENTS, EMPTIED_KEYS);
        Thread.sleep(2 * UNPINNING.toMillis());
        tiny.delete(CLIENTS, Double.POSITIVE_INFINITY, EMPTIED_KEYS);
        time(EMPTIED, () -> {
            for (int i = 0; i < 10 * LISTINGS; i++) {
                load.list(TINY_BYTES + "/", 0);
            }
            return 10 * LISTINGS;
        });
        if (store instanceof PinionStore pinion) {
            time("those keys restored from the trash", () -> {
                pinion.peer(0)
                        .ctlWithin(Duration.ofHours(1), "trash", "restore", BUCKET + "/" + TINY_BYTES + "/")
                        .expectSuccess();
                return EMPTIED_KEYS;
            });
            load.list(TINY_BYTES + "/", EMPTIED_KEYS);
            tiny.countAsRestored();
            tiny.get(CLIENTS, SECONDS);
        }
    }

    private void measureLarge(S3Load load, int round) throws Exception {
        Path file = folder.resolve("large");
        if (ROWS.contains("large")) {
            RandomFile.make(file, MEGABYTES, 2L * round);
            time(LARGE_PUT, () -> {
                try (InputStream content = Files.newInputStream(file)) {
                    S3Load.put(load.putUrl("large"), content, Files.size(file));
                }
                return 1;
            });
            time("GET of " + MEGABYTES + " MB", () -> {
                Download.compare(load.getUrl("large"), file);
                return 1;
            });
        }
        if (ROWS.contains("parts")) {
            RandomFile.make(file, MEGABYTES, 2L * round + 1);
            time(PARTS, () -> {
                load.putInParts("parts", file);
                return 1;
            });
            Download.compare(load.getUrl("parts"), file);
        }
    }

    /** The cost includes what the load has left to do, such as a third copy. {@code load} returns the number of its requests. */
    private void time(String row, Callable<Integer> load) throws Exception {
        time(row, Duration.ZERO, load);
    }

    private void time(String row, Duration pause, Callable<Integer> load) throws Exception {
        Bench.sync(folder);
        ProcessUse.awaitIdleChildren(SETTLING);
        Cost before = cost();
        double clientBefore = ProcessUse.clientCpuSeconds();
        long start = System.nanoTime();
        int requests = load.call();
        long end = System.nanoTime();
        double client = ProcessUse.clientCpuSeconds() - clientBefore;
        Thread.sleep(pause.toMillis());
        ProcessUse.awaitIdleChildren(SETTLING);
        Cost cost = cost().since(before);
        double seconds = (end - start) / 1e9;
        results.computeIfAbsent(row, first -> new ArrayList<>())
                .add(new Result(seconds / requests, cost.cpuSeconds() / requests));
        System.err.printf(
                Locale.ROOT,
                "%s, %s: %d in %.2f s, idle %.1f s later; CPU of the nodes %.2f s, of the client %.2f s; %.1f MB written%n",
                name,
                row,
                requests,
                seconds,
                (System.nanoTime() - end) / 1e9,
                cost.cpuSeconds(),
                client,
                cost.writtenBytes() / 1e6);
    }

    private Cost cost() throws IOException {
        Cost all = Cost.NONE;
        for (long pid : store.pids()) {
            all = all.plus(Cost.ofProcess(pid));
        }
        return all;
    }

    private SmallObjects of(String size) {
        return Objects.requireNonNull(objects.get(size));
    }

    private static int clients(String size) {
        return size.equals("1MB") ? CLIENTS / 2 : CLIENTS;
    }
}
