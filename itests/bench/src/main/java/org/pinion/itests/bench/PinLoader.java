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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;

/**
 * Pins a range of {@link NumberedFiles} on a cluster, each on two peers if there are several. The blocks, and most pins of an empty
 * cluster, are written while the peers are stopped, in the order of their hashes, which saves RocksDB most compactions. The other pins
 * go through the REST API.
 */
final class PinLoader {
    private static final int BATCH = 5000;
    private static final int PINS_PER_REPORT = 100_000;
    private static final int READ_BACK = 100;
    private static final Instant CREATED = Instant.parse("2020-01-01T00:00:00Z");

    private final ScaleCluster cluster;
    private final CostMeter meter;
    private final int first;
    private final int count;
    private final List<String> peerIds;
    private final int copies;

    /** Exists once the blocks are stored, and holds the number of completed pins. */
    private final Path progress;

    PinLoader(ScaleCluster cluster, CostMeter meter, int first, int count) {
        this(cluster, meter, first, count, cluster.peers().size());
    }

    /** Allocates only to the first {@code holders} peers. */
    PinLoader(ScaleCluster cluster, CostMeter meter, int first, int count, int holders) {
        this.cluster = cluster;
        this.meter = meter;
        this.first = first;
        this.count = count;
        peerIds = cluster.peers().stream().limit(holders).map(TestPeer::id).toList();
        copies = Math.min(2, peerIds.size());
        progress = cluster.folder().resolve("loaded-from-" + first);
    }

    /** Loads what is missing. The peers are stopped before and after. */
    void load() throws Exception {
        if (Files.exists(progress) && loaded() == count) {
            return;
        }
        int[] blocks = NumberedFiles.blocksByHash(first, count);
        int[] files = IntStream.of(blocks)
                .filter(index -> index % 2 == 0)
                .map(index -> index / 2)
                .toArray();
        if (!Files.exists(progress)) {
            int preloaded = first == 0 ? Math.max(0, count - ScaleOptions.ONLINE_PINS) : 0;
            for (int peer = 0; peer < peerIds.size(); peer++) {
                try (OpenDatastore store = PeerStore.openStore(cluster.peer(peer))) {
                    Blockstore stored = PeerStore.blocks(store);
                    storeBlocks(peer, stored, blocks);
                    if (preloaded > 0) {
                        preload(new PinPreload(cluster.peer(peer), stored), files, preloaded);
                    }
                    stored.sync();
                }
            }
            Files.writeString(progress, Integer.toString(preloaded));
        }
        cluster.start();
        meter.measure("load of " + (count - loaded()) + " pins", Duration.ZERO, () -> pinAll(files));
        readBack();
        cluster.stop();
        Files.writeString(progress, Integer.toString(count));
    }

    /** Stores the blocks at the first peer only, which must be stopped. */
    void storeAtFirstPeer() throws IOException {
        try (OpenDatastore store = PeerStore.openStore(cluster.peer(0))) {
            Blockstore stored = PeerStore.blocks(store);
            storeBlocks(0, stored, NumberedFiles.blocksByHash(first, count));
            stored.sync();
        }
        Files.writeString(progress, "0");
    }

    /** Pins the files of {@link #storeAtFirstPeer} on the running peers, so that the other holder fetches them. */
    void pin() throws IOException {
        pinAll(IntStream.range(first, first + count).toArray());
    }

    private int loaded() throws IOException {
        return Integer.parseInt(Files.readString(progress).strip());
    }

    private IntStream holders(int file) {
        return IntStream.range(file, file + copies).map(peer -> peer % peerIds.size());
    }

    private void storeBlocks(int peer, Blockstore blocks, int[] indexes) throws IOException {
        for (int from = 0; from < indexes.length; from += BATCH) {
            blocks.put(
                    Arrays.stream(indexes, from, Math.min(indexes.length, from + BATCH))
                            .filter(index -> holders(index / 2).anyMatch(holder -> holder == peer))
                            .mapToObj(NumberedFiles::block)
                            .toList(),
                    null);
        }
        report(blocks.count() + " blocks at peer" + peer);
    }

    private void preload(PinPreload store, int[] files, int pins) throws IOException {
        List<PeerId> peers = peerIds.stream().map(PeerId::parse).toList();
        for (int from = 0; from < pins; from += BATCH) {
            List<PinPreload.FilePin> batch = new ArrayList<>();
            for (int i = from; i < Math.min(pins, from + BATCH); i++) {
                PinOptions options = PinOptions.builder()
                        .name("file " + i)
                        .replication(copies, copies)
                        .build();
                Pin pin = Pin.of(NumberedFiles.root(files[i]).cid(), options)
                        .withAllocations(holders(files[i]).mapToObj(peers::get).toList())
                        .withTimestamp(CREATED.plusSeconds(i));
                batch.add(new PinPreload.FilePin(files[i], pin));
            }
            store.write(batch);
            if ((from + BATCH) % PINS_PER_REPORT == 0) {
                report((from + batch.size()) + " pins");
            }
        }
    }

    private static void report(String stored) throws IOException {
        System.err.printf(Locale.ROOT, "stored %s after %.0f CPU s%n", stored, ProcessUse.clientCpuSeconds());
    }

    private void pinAll(int[] files) throws IOException {
        for (int from = loaded(); from < count; from += BATCH) {
            int to = Math.min(count, from + BATCH);
            bulk("pin", IntStream.range(from, to).mapToObj(i -> pinLine(files[i], "file " + (first + i))));
            awaitPinned(files[to - 1]);
        }
        awaitFinished(first + count);
    }

    private String pinLine(int file, String name) {
        return "{\"cid\":\"" + NumberedFiles.root(file).cid() + "\",\"name\":\"" + name
                + "\",\"replication_factor_min\":" + copies + ",\"replication_factor_max\":" + copies
                + holders(file)
                        .mapToObj(peerIds::get)
                        .collect(Collectors.joining("\",\"", ",\"user_allocations\":[\"", "\"]}"));
    }

    /** Repeats a batch with a failed line, because a busy machine can let a peer's metrics expire. */
    private void bulk(String operation, Stream<String> lines) {
        byte[] body = lines.collect(Collectors.joining("\n")).getBytes(StandardCharsets.UTF_8);
        cluster.await("the batch is accepted", () -> {
            JsonNode failure = ScaleCluster.post(
                    cluster.peer(0), "/bulk/" + operation + "?quiet=true", "application/x-ndjson", body);
            if (failure.isMissingNode() || failure.at("/error/code").asInt() == 404) {
                return "";
            }
            System.err.println("repeating a batch after " + failure);
            Thread.sleep(5000);
            return failure.toString();
        });
    }

    private void awaitPinned(int file) {
        String path = "/pins/" + NumberedFiles.root(file).cid();
        cluster.await(path + " is pinned", () -> {
            List<String> statuses = ScaleCluster.json(cluster.peer(0), path).findValuesAsText("status");
            return Collections.frequency(statuses, "pinned") == copies ? "" : statuses.toString();
        });
    }

    private void awaitFinished(int pins) {
        for (TestPeer peer : cluster.peers()) {
            cluster.await(peer.name() + " has finished " + pins + " pins", () -> {
                JsonNode overview = ScaleCluster.json(peer, "/ui/api/overview");
                return overview.path("pins").asInt() == pins
                                && overview.path("queued").asInt() == 0
                        ? ScaleCluster.get(peer, "/pins?local=true&filter=queued,pinning,unpinning,error&limit=1")
                        : overview.toString();
            });
        }
    }

    /** Compares a sample of the files at the gateways of the running peers. */
    void readBack() throws IOException {
        for (int i = 0; i < READ_BACK; i++) {
            int file = first + (int) ((long) i * count / READ_BACK);
            // Only a holder is asked, so that no peer caches further blocks.
            cluster.readBack(
                    file % peerIds.size(),
                    NumberedFiles.root(file).cid().toString(),
                    NumberedFiles.leaf(file).data());
        }
    }

    /** Unpins the files, which must be the last range that was loaded, on the running peers. */
    void unpin() throws IOException {
        Files.delete(progress);
        for (int from = first; from < first + count; from += BATCH) {
            bulk(
                    "unpin",
                    IntStream.range(from, Math.min(first + count, from + BATCH))
                            .mapToObj(file -> "\"" + NumberedFiles.root(file).cid() + "\""));
        }
        awaitFinished(first);
    }
}
