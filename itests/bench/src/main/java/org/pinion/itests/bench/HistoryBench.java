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

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.pinion.buckets.ObjectPreload;
import org.pinion.consensus.crdt.records.RecordPreload;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.FakeTime;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.records.RecordCommit;

/** Whether overwrites and deletions among a fixed set of keys leave anything on three peers once the retention has passed. */
final class HistoryBench {
    private static final String BUCKET = "history";
    private static final int KEYS = ScaleOptions.HISTORY_KEYS;
    private static final int CHANGES_PER_DELETION = 10;
    private static final int CLIENTS = 32;
    private static final int BATCH = 1000;
    private static final Duration LIMIT = Duration.ofMinutes(30);

    private final Path folder;
    private final Table table;

    HistoryBench(Path folder, Table table) {
        this.folder = folder;
        this.table = table;
    }

    void run() throws Exception {
        Path fakeTime = FakeTime.library()
                .orElseThrow(() -> new IllegalStateException(
                        "the retention passes by libfaketime; install it, or name its library in FAKETIME_LIBRARY"));
        int online = Math.min(ScaleOptions.HISTORY_ONLINE, ScaleOptions.HISTORY_CHANGES);
        try (PinionStore store = new PinionStore(folder)) {
            store.start();
            try (S3Load load = new S3Load(store, BUCKET)) {
                S3Load.concurrently(CLIENTS, KEYS, number -> put(load, number));
                scrub(store);
                List<StoreCensus> before = census(store);
                store.restart();
                S3Load.concurrently(CLIENTS, KEYS, number -> load.delete(key(number)));
                store.stop();
                preload(store.peer(0), ScaleOptions.HISTORY_CHANGES - online);
                store.restart();
                awaitBarriers(store);
                double seconds = Bench.seconds(() -> change(load, online));
                table.row("overwrites and deletions through S3", "1/s", (online + KEYS) / seconds);
                passRetention(store, fakeTime);
                report(before, census(store));
            }
        }
    }

    /** The monthly scrub leaves a row for each pin. One runs during the retention, so one has to precede the first count too. */
    private static void scrub(PinionStore store) throws InterruptedException {
        ProcessUse.awaitIdleChildren(LIMIT);
        store.peer(0).ctl("scrub", "start").expectSuccess();
        for (TestPeer peer : store.peers()) {
            Await.until(
                    peer.name() + " has scrubbed its pins",
                    LIMIT,
                    () -> {
                        String status = peer.get("/scrub?peer=" + peer.id()).body();
                        return status.contains("\"state\":\"idle\"") && status.contains("\"finished\":\"")
                                ? ""
                                : status;
                    },
                    peer::log);
        }
    }

    private static String key(int change) {
        return "key/" + change % KEYS;
    }

    /** Every round through the keys deletes other ones. */
    private static boolean isDeletion(int change) {
        return (change + change / KEYS) % CHANGES_PER_DELETION == 0;
    }

    private static void put(S3Load load, int change) throws IOException {
        byte[] content = NumberedFiles.leaf(change).data();
        S3Load.put(load.putUrl(key(change)), new ByteArrayInputStream(content), content.length);
    }

    /** Ends with an object at every key, as at the start. */
    private static void change(S3Load load, int changes) throws Exception {
        S3Load.concurrently(CLIENTS, changes, number -> {
            if (isDeletion(number)) {
                load.delete(key(number));
            } else {
                put(load, KEYS + number);
            }
        });
        S3Load.concurrently(CLIENTS, KEYS, number -> put(load, KEYS + changes + number));
        load.list("", KEYS);
    }

    /** Writes the records of changes whose pins have been released, and leaves all keys deleted. The other peers get them by replication. */
    private static void preload(TestPeer peer, int changes) throws IOException {
        ObjectPreload objects = new ObjectPreload(BUCKET, PinionStore.USER);
        try (OpenDatastore store = PeerStore.openStore(peer)) {
            RecordPreload records = new RecordPreload(store, PeerId.parse(peer.id()));
            List<RecordCommit> batch = new ArrayList<>();
            for (int number = 0; number < changes + KEYS; number++) {
                Cid content = number >= changes || isDeletion(number)
                        ? null
                        : NumberedFiles.leaf(-1 - number).cid();
                objects.replace(key(number), content, NumberedFiles.LEAF_BYTES).ifPresent(batch::add);
                if (batch.size() == BATCH || (number == changes + KEYS - 1 && !batch.isEmpty())) {
                    records.write(batch);
                    batch.clear();
                }
            }
        }
    }

    private static void awaitBarriers(PinionStore store) throws InterruptedException {
        ProcessUse.awaitIdleChildren(LIMIT);
        store.peers()
                .forEach(peer -> Await.until(
                        peer.name() + " lists its buckets",
                        LIMIT,
                        () -> failureOf(peer.ctl("buckets", "ls")),
                        peer::log));
    }

    private static String failureOf(Program.Result result) {
        return result.exitCode() == 0 ? "" : result.toString();
    }

    private void passRetention(PinionStore store, Path fakeTime) throws Exception {
        // A pin that is released later would begin its time in the trash only then.
        for (TestPeer peer : store.peers()) {
            Await.until(
                    peer.name() + " has released the replaced pins",
                    LIMIT,
                    () -> {
                        String total = peer.get("/usage/total").body();
                        return total.contains("\"pins\":" + KEYS + ",") ? "" : total;
                    },
                    peer::log);
        }
        ProcessUse.awaitIdleChildren(LIMIT);
        store.stop();
        table.row("a peer's files before the retention", "MB", ScaleCluster.storeBytes(store.peer(1)) / 1e6);
        store.peers().forEach(peer -> FakeTime.shiftClock(peer, fakeTime, "+31d"));
        store.restart();
        table.row("until no peer has an end, 31 days later", "s", Bench.seconds(() -> {
            for (TestPeer peer : store.peers()) {
                Await.until(
                        peer.name() + " has deleted the ends",
                        LIMIT,
                        () -> hasEnds(peer) ? "some are left" : "",
                        peer::log);
            }
        }));
        // Tombstones go a minute after their deletions, and a peer's tasks two minutes after those of the responsible
        // one.
        Thread.sleep(ScaleOptions.HISTORY_SETTLING.toMillis());
    }

    /** The export is sorted by table, so this reads little of it. */
    private static boolean hasEnds(TestPeer peer) throws IOException, InterruptedException {
        Thread.sleep(2000);
        URLConnection export = URI.create(Machine.LOOPBACK.url(peer.apiPort()) + "/records/export")
                .toURL()
                .openConnection();
        export.setRequestProperty("Authorization", "Bearer " + peer.token());
        export.setReadTimeout((int) LIMIT.toMillis());
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(export.getInputStream(), StandardCharsets.UTF_8))) {
            return lines.lines().anyMatch(line -> line.contains("\"table\":\"ended-claims\""));
        }
    }

    /** Does what the peers do by themselves within an hour, stops them, and counts. */
    private static List<StoreCensus> census(PinionStore store) throws IOException, InterruptedException {
        ProcessUse.awaitIdleChildren(LIMIT);
        store.peer(0).ctlWithin(LIMIT, "ipfs", "gc").expectSuccess();
        for (TestPeer peer : store.peers()) {
            Await.until(
                    peer.name() + " compacts its history",
                    LIMIT,
                    () -> failureOf(peer.ctlWithin(LIMIT, "state", "compact")),
                    peer::log);
        }
        store.stop();
        List<StoreCensus> all = new ArrayList<>();
        for (TestPeer peer : store.peers()) {
            all.add(StoreCensus.of(peer));
        }
        return all;
    }

    private void report(List<StoreCensus> before, List<StoreCensus> after) {
        StoreCensus.Size start = sum(before, StoreCensus::withoutRings);
        StoreCensus.Size end = sum(after, StoreCensus::withoutRings);
        table.row("rows of three peers at the start, without rings", "rows", (double) start.rows());
        table.row(
                "    after " + ScaleOptions.HISTORY_CHANGES + " changes and the retention",
                "times",
                (double) end.rows() / start.rows());
        table.row("their bytes at the start", "MB", start.bytes() / 1e6);
        table.row("    afterwards", "times", (double) end.bytes() / start.bytes());
        table.row(
                "rings of fixed size at the start",
                "MB",
                sum(before, StoreCensus::rings).bytes() / 1e6);
        table.row("    afterwards", "MB", sum(after, StoreCensus::rings).bytes() / 1e6);
        table.section(after.get(1).changesSince(before.get(1)));
    }

    private static StoreCensus.Size sum(List<StoreCensus> peers, Function<StoreCensus, StoreCensus.Size> part) {
        return peers.stream().map(part).reduce(StoreCensus.Size.ZERO, StoreCensus.Size::plus);
    }
}
