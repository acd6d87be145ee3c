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
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.pinion.itests.testkit.ForeignProcess;

/** The S3 API beside Garage, which {@code GARAGE_BIN} names. The stores take turns, and each row is the median of the rounds. */
final class S3Bench {
    private static final int MEGABYTES = Integer.getInteger("s3.megabytes", 512);
    private static final int OBJECTS = Integer.getInteger("s3.objects", 2500);
    private static final int ROUNDS = Integer.getInteger("s3.rounds", 3);
    private static final int KEYS = Integer.getInteger("s3.keys", 1_000_000);
    private static final int CLIENTS = 32;
    private static final int LISTINGS = 9;
    private static final int FEW_KEYS = 5000;
    private static final Duration SETTLING = Duration.ofSeconds(60);

    private final Path folder;
    private final Table table;

    S3Bench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
        // HttpURLConnection keeps five connections by default.
        System.setProperty("http.maxConnections", Integer.toString(CLIENTS));
    }

    void run() throws Exception {
        Optional<Path> program = ForeignProcess.find("GARAGE_BIN", "garage");
        try (PinionStore pinion = new PinionStore(folder.resolve("pinion"));
                GarageStore garage = new GarageStore(program.orElse(Path.of("garage")), folder.resolve("garage"))) {
            pinion.start();
            if (program.isPresent()) {
                garage.start();
            } else {
                System.out.println("skipped: the rows of Garage; GARAGE_BIN would name it");
            }
            Samples ours = new Samples(pinion.name());
            Samples theirs = new Samples(garage.name());
            for (int round = 0; round < ROUNDS; round++) {
                measure(pinion, round, ours);
                if (program.isPresent()) {
                    measure(garage, round, theirs);
                }
            }
            ours.print(table, "s");
            theirs.print(table, "s");
            theirs.printOver(table, ours);
            printMemory(pinion);
        }
    }

    private void printMemory(S3Store store) throws IOException {
        double most = 0;
        for (long pid : store.pids()) {
            most = Math.max(most, ProcessUse.megabytes(pid, "VmHWM"));
        }
        table.row("the memory of a peer at most (VmHWM)", "MB", most);
    }

    private void measure(S3Store store, int round, Samples samples) throws Exception {
        try (S3Load load = new S3Load(store, "round" + round)) {
            Path file = RandomFile.make(folder.resolve("large"), MEGABYTES, 2L * round);
            time(store, samples, "PUT of " + MEGABYTES + " MB", () -> {
                try (InputStream content = Files.newInputStream(file)) {
                    S3Load.put(load.putUrl("large"), content, Files.size(file));
                }
            });
            time(store, samples, "GET of it", () -> Download.compare(load.getUrl("large"), file));
            RandomFile.make(file, MEGABYTES, 2L * round + 1);
            time(store, samples, "multipart upload", () -> load.putInParts("parts", file));
            Download.compare(load.getUrl("parts"), file);
            measureSmall(store, load, round, samples);
        }
    }

    private void measureSmall(S3Store store, S3Load load, int round, Samples samples) throws Exception {
        List<URL> puts =
                IntStream.range(0, OBJECTS).mapToObj(i -> load.putUrl(key(i))).toList();
        List<String> gets =
                IntStream.range(0, OBJECTS).mapToObj(i -> load.getUrl(key(i))).toList();
        time(
                store,
                samples,
                OBJECTS + " PUTs of 4 kB",
                () -> S3Load.concurrently(
                        CLIENTS,
                        OBJECTS,
                        i -> S3Load.put(
                                puts.get(i), new ByteArrayInputStream(content(round, i)), RandomFile.FILE_BYTES)));
        time(
                store,
                samples,
                OBJECTS + " GETs of them",
                () -> S3Load.concurrently(CLIENTS, OBJECTS, i -> {
                    if (!Arrays.equals(Download.bytes(gets.get(i)), content(round, i))) {
                        throw new IOException(key(i) + " has other bytes than were written");
                    }
                }));
        // The first listings let the JIT compile the client and the peer.
        Bench.Measurement listing = () -> Bench.seconds(() -> load.list("small/", OBJECTS));
        Bench.median(LISTINGS, listing);
        samples.add("listing them", Bench.median(LISTINGS, listing));
    }

    /** Waits first for what the last work has left to do, such as a third copy. */
    private void time(S3Store store, Samples samples, String what, Bench.Work work) throws InterruptedException {
        ProcessUse.awaitIdleChildren(SETTLING);
        Bench.sync(folder);
        double cpu = cpuSeconds(store);
        double seconds = Bench.seconds(work);
        samples.add(what, seconds);
        System.err.printf(
                Locale.ROOT,
                "%s, %s: %.2f s; the nodes used %.2f s of CPU%n",
                what,
                store.name(),
                seconds,
                cpuSeconds(store) - cpu);
    }

    private static double cpuSeconds(S3Store store) {
        return store.pids().stream().mapToDouble(ProcessUse::cpuSeconds).sum();
    }

    private static String key(int number) {
        return String.format(Locale.ROOT, "small/%07d", number);
    }

    private static byte[] content(int round, int number) {
        byte[] bytes = new byte[RandomFile.FILE_BYTES];
        new SplittableRandom(((long) round << Integer.SIZE) + number + Integer.MAX_VALUE).nextBytes(bytes);
        return bytes;
    }

    /** Compares a page among many keys with one among few. The objects are empty, because a listing reads no pins. */
    void runManyKeys() throws Exception {
        try (PinionStore store = new PinionStore(folder)) {
            store.start();
            try (S3Load load = new S3Load(store, "keys")) {
                double few = fillAndList(load, 0, FEW_KEYS);
                double many = fillAndList(load, FEW_KEYS, KEYS);
                table.row("a page among " + KEYS + " keys : among " + FEW_KEYS, "times", many / few);
            }
            printMemory(store);
        }
    }

    private double fillAndList(S3Load load, int from, int to) throws Exception {
        double filling = Bench.seconds(() -> S3Load.concurrently(
                CLIENTS, to - from, i -> S3Load.put(load.putUrl(key(from + i)), InputStream.nullInputStream(), 0)));
        table.row("PUTs of empty objects, up to " + to + " keys", "1/s", (to - from) / filling);
        SplittableRandom random = new SplittableRandom(to);
        Bench.Measurement page = () -> Bench.seconds(() -> load.page(key(random.nextInt(to - 1001))));
        // These pages let the JIT compile the listing.
        Bench.median(20 * LISTINGS, page);
        ProcessUse.awaitIdleChildren(SETTLING);
        double seconds = Bench.median(5 * LISTINGS, page);
        table.row("a page of 1,000 among " + to + " keys", "s", seconds);
        return seconds;
    }
}
