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
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.unixfs.FileImporter;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;

/**
 * Garbage collection and {@code block/rm} on a peer whose store has many small blocks. {@code -Dgc.blocks} lists the
 * sizes, and {@code -Dgc.leaves=dag-pb} selects leaves whose CIDs do not show that they have no links.
 */
final class GcBench {
    private static final int LEAF_BYTES = 100;
    private static final int BLOCKS_PER_FILE = 10_000;
    private static final int REMOVED_BLOCKS = 100;
    private static final int BATCH = 4096;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Path folder;
    private final Table table;
    private final String leaves = System.getProperty("gc.leaves", "raw");
    private final Random random = new Random(1);
    private final int rpcPort = TestPeer.freePort();

    /** A pinned file: its root, its first blocks, and the number of all its blocks. */
    private record PinnedFile(Cid root, List<Cid> first, long blocks) {}

    GcBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        for (String size :
                System.getProperty("gc.blocks", "50000,500000,5000000").split(",", -1)) {
            try (TestPeer peer = new TestPeer("gc", folder.resolve(size))) {
                peer.initUnhurried(TestCluster.SECRET, json -> {
                    json.withObject("/api/kuborpc")
                            .put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpcPort)
                            .put("cluster_pins", false);
                    json.withObject("/ipfs_connector/embedded").put("storage_gc_watermark", 0);
                    json.withObject("/maintenance/trash").put("retention", "0s");
                });
                run(peer, Integer.parseInt(size));
            }
        }
    }

    private void run(TestPeer peer, int blocks) throws Exception {
        peer.start().stop();
        PinnedFile garbage;
        PinnedFile single;
        try (OpenDatastore store = PeerStore.openStore(peer)) {
            Blockstore all = PeerStore.blocks(store);
            garbage = pinFile(all, blocks / 100);
            single = pinFile(all, REMOVED_BLOCKS);
            while (all.count() < blocks) {
                pinFile(all, (int) Math.min(BLOCKS_PER_FILE, blocks - all.count()));
            }
            // otherwise the compactions of the load would be counted as writes of the collection
            store.compact(Space.NODE);
            store.compact(Space.BLOCKS);
        }
        Bench.awaitQuiet(peer.start());
        double idleHeap = ProcessUse.liveHeapMegabytes(peer.pid(), folder);

        measure(peer, "gc of nothing, " + blocks + " blocks, " + leaves + " leaves", () -> collect(0));
        measure(peer, "    again, with nothing unpinned since", () -> collect(0));
        rpc("pin/rm?arg=" + garbage.root());
        measure(peer, "    gc of 1% garbage", () -> collect(garbage.blocks()));
        rpc("pin/rm?arg=" + single.root());
        measure(peer, "    block/rm, the first", () -> remove(single.first().subList(0, 1)));
        measure(
                peer,
                "    block/rm, 99 more blocks",
                () -> remove(single.first().subList(1, REMOVED_BLOCKS)));

        // Each sample is a full GC of the JVM, so the heap gets a collection of its own. The first sample has the marks
        // of block/rm, in case that collection ends before the next.
        double heap = ProcessUse.liveHeapMegabytes(peer.pid(), folder);
        CompletableFuture<Double> collection = Bench.inThread(() -> collect(single.blocks() - REMOVED_BLOCKS));
        while (!collection.isDone()) {
            heap = Math.max(heap, ProcessUse.liveHeapMegabytes(peer.pid(), folder));
        }
        collection.join();
        table.row("    live heap, idle", "MB", idleHeap);
        table.row("    live heap, at most during a gc", "MB", heap);
        peer.stop();
    }

    private PinnedFile pinFile(Blockstore store, int leafCount) throws IOException {
        byte[] content = new byte[leafCount * LEAF_BYTES];
        random.nextBytes(content);
        ImportOptions options =
                ImportOptions.DEFAULT.withChunker("size-" + LEAF_BYTES).withRawLeaves(leaves.equals("raw"));
        List<Block> blocks = new ArrayList<>();
        Cid root = FileImporter.addFile(new ByteArrayInputStream(content), options, (block, size) -> blocks.add(block))
                .cid();
        for (int from = 0; from < blocks.size(); from += BATCH) {
            store.put(blocks.subList(from, Math.min(blocks.size(), from + BATCH)), null);
        }
        new PinStore(store.datastore()).put(root, PinStore.ALL, () -> false);
        return new PinnedFile(
                root, blocks.stream().limit(REMOVED_BLOCKS).map(Block::cid).toList(), blocks.size());
    }

    private void measure(TestPeer peer, String what, Bench.Work work) throws IOException {
        long before = ProcessUse.ioBytes(peer.pid(), "write_bytes");
        table.row(what, "s", Bench.seconds(work));
        table.row("        written", "MB", (ProcessUse.ioBytes(peer.pid(), "write_bytes") - before) / 1e6);
    }

    private void collect(long expected) throws IOException, InterruptedException {
        long removed = rpc("repo/gc").lines().count();
        // the mark filter may keep a block by chance
        if (removed > expected + 1 || removed < expected - 1) {
            throw new IllegalStateException("the collection removed " + removed + " blocks, not " + expected);
        }
    }

    private void remove(List<Cid> blocks) throws IOException, InterruptedException {
        rpc("block/rm?" + blocks.stream().map(cid -> "arg=" + cid).collect(Collectors.joining("&")));
    }

    private String rpc(String command) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + rpcPort + "/api/v0/" + command))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200 || response.body().contains("\"Error\"")) {
            throw new IllegalStateException(command + " gave " + response.statusCode() + ": " + response.body());
        }
        return response.body();
    }
}
