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
package org.pinion.ipfsconnector.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.capacity.SizeRecorder;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.toolkit.guard.Guard;

/** The sizes, the progress and the size limit of pins. */
class PinMeterTest {
    @TempDir
    Path folder;

    private final TestNetwork network = new TestNetwork();
    private final Recorder recorder = new Recorder();

    /** Takes the place of the bundle maintenance/sizes. */
    private static final class Recorder implements SizeRecorder, Guard {
        final Map<Cid, Long> sizes = new ConcurrentHashMap<>();
        volatile SizeLimit limit = SizeLimit.NONE;

        @Override
        public int highWaterPercent() {
            return 50;
        }

        @Override
        public String name() {
            return "size";
        }

        @Override
        public Set<Guard.Aspect> aspects() {
            return Set.of(Guard.Aspect.SIZE);
        }

        @Override
        public Guard.Use use() {
            return Guard.Use.IN_USE;
        }

        @Override
        public SizeLimit sizeLimit() {
            return limit;
        }

        @Override
        public SizeLimit limit() {
            return limit;
        }

        @Override
        public SizeLimit limit(Pin pin) {
            return limit;
        }

        @Override
        public void measured(Pin pin, long bytes) {
            sizes.put(pin.cid(), bytes);
        }
    }

    private TestNode node(String name) {
        return new TestNode(network, folder.resolve(name), Map.of());
    }

    private TestNode fetcherOf(TestNode source) {
        TestNode node = node("fetcher");
        node.services.put(SizeRecorder.class, recorder);
        node.services.put(Guard.class, recorder);
        node.ipfs.connect(source.ipfs.id().join().addresses()).join();
        return node;
    }

    private static long bytes(List<Block> blocks) {
        Map<Cid, Integer> distinct = new HashMap<>();
        blocks.forEach(block -> distinct.put(block.cid(), block.data().length));
        return distinct.values().stream().mapToLong(length -> length).sum();
    }

    @Test
    void theWalkAndALaterMeasurementCountEachDistinctBlockOnce() throws Exception {
        List<Block> blocks = new ArrayList<>(TestNode.deepFile(1, 5000));
        Cid file = blocks.get(blocks.size() - 1).cid();
        Cid inline = Cid.v1(Cid.RAW, Multihash.identity(new byte[7]));
        byte[] links =
                DagCbor.encodeLinks(List.of(file, inline, file, blocks.get(0).cid(), inline));
        blocks.add(new Block(Cid.v1(Cid.DAG_CBOR, Multihash.sha256(links)), links));
        try (TestNode source = node("source");
                TestNode fetcher = fetcherOf(source)) {
            Cid root = source.put(blocks);
            fetcher.put(blocks.subList(0, 5));
            assertThatThrownBy(
                            () -> fetcher.ipfs.measure(TestNode.recursive(root)).join())
                    .hasMessageContaining("missing");

            fetcher.pin(root);

            assertThat(recorder.sizes).isEqualTo(Map.of(root, bytes(blocks) + 7));
            assertThat(fetcher.ipfs.measure(TestNode.recursive(root)).join()).isEqualTo(bytes(blocks) + 7);
            assertThat(fetcher.ipfs.measure(TestNode.direct(root)).join()).isEqualTo(links.length);
        }
    }

    @Test
    void aPinThatWaitsForABlockShowsTheBytesThatItHas() throws Exception {
        List<Block> blocks = TestNode.deepFile(2, 5000);
        List<Block> available = blocks.subList(1, blocks.size());
        try (TestNode source = node("source");
                TestNode fetcher = fetcherOf(source)) {
            Cid root = source.put(available);

            CompletableFuture<Void> pin = fetcher.ipfs.pin(TestNode.recursive(root));

            Map<Cid, Long> expected = Map.of(root, bytes(available));
            Await.until(
                    "all but one block have arrived",
                    Duration.ofSeconds(20),
                    () -> fetcher.ipfs.fetchedBytes().equals(expected) ? "" : "got " + fetcher.ipfs.fetchedBytes(),
                    () -> "");
            pin.cancel(false);
            assertThat(fetcher.ipfs.fetchedBytes()).isEmpty();
            assertThat(recorder.sizes).isEmpty();
        }
    }

    @Test
    void theLimitStopsAFetchAndSparesACompleteCopy() throws Exception {
        List<Block> small = TestNode.deepFile(3, 5000);
        List<Block> large = TestNode.deepFile(4, 50_000);
        try (TestNode source = node("source");
                TestNode fetcher = fetcherOf(source)) {
            Cid kept = source.put(small);
            Cid refused = source.put(large);
            fetcher.pin(kept);
            recorder.limit = new SizeLimit(2000);

            assertThatThrownBy(() -> fetcher.pin(refused)).hasMessageContaining("pin too large");
            fetcher.put(small);
            fetcher.pin(kept);

            assertThat(bytes(large.stream()
                            .filter(block -> fetcher.ipfs.contains(block.cid()))
                            .toList()))
                    .isLessThanOrEqualTo(2000);
            assertThat(fetcher.ipfs.pinStatus(TestNode.recursive(refused)).join())
                    .isEqualTo(IpfsPinStatus.UNPINNED);
            assertThat(recorder.sizes).containsOnlyKeys(kept);
            fetcher.collect();
            assertThat(fetcher.hasAll(small)).isTrue();
        }
    }

    @Test
    void aPinOnEveryPeerStopsFetchingAtTheHighWaterMark() throws Exception {
        try (TestNode source = node("source");
                TestNode small = new TestNode(network, folder.resolve("small"), Map.of("storage.max", "100KB"))) {
            small.services.put(SizeRecorder.class, recorder);
            new WantedPins().serve(small);
            small.ipfs.connect(source.ipfs.id().join().addresses()).join();
            PinOptions everywhere = PinOptions.builder().replication(-1, -1).build();
            Pin fits = Pin.of(source.put(TestNode.file(1, 40_000, ImportOptions.DEFAULT)), everywhere);
            List<Block> more = TestNode.file(2, 20_000, ImportOptions.DEFAULT);
            Pin beyond = Pin.of(source.put(more), everywhere);

            small.ipfs.pin(fits).join();
            assertThatThrownBy(() -> small.ipfs.pin(beyond).join()).hasMessageContaining("high-water mark of 50%");
            assertThat(small.ipfs.stat().join().repoBytes()).isLessThan(50_000);

            small.ipfs.unpin(fits.cid()).join();
            small.ipfs.pin(beyond).join();
            assertThat(small.hasAll(more)).as("garbage gives way").isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void aNewVersionHasItsExactSizeWithoutReadingTheSubtreesThatItShares(int extraLevels) {
        List<Block> all = new ArrayList<>();
        Function<Object, Cid> block = value -> {
            byte[] data = DagCbor.encode(value);
            all.add(new Block(Cid.v1(Cid.DAG_CBOR, Multihash.sha256(data)), data));
            return all.get(all.size() - 1).cid();
        };
        List<Cid> files =
                IntStream.range(0, 60).mapToObj(i -> block.apply("file " + i)).toList();
        List<Cid> overlapping = List.of(block.apply(files.subList(0, 40)), block.apply(files.subList(20, 60)));
        Cid first = block.apply(overlapping);
        Cid changed = files.get(0);
        for (int level = 0; level < extraLevels; level++) {
            changed = block.apply(List.of(changed));
        }
        Cid second = block.apply(List.of(overlapping, changed));
        Set<Multihash> read = ConcurrentHashMap.newKeySet();
        Datastore store = new ForwardingDatastore(new MemoryStore()) {
            @Override
            public byte[] get(Space space, byte[] key) {
                if (space == Space.BLOCKS) {
                    read.add(Multihash.ofBytes(key));
                }
                return super.get(space, key);
            }
        };
        try (TestNode node = new TestNode(network, folder, Map.of(), store)) {
            node.services.put(SizeRecorder.class, recorder);
            try (var keep = node.ipfs.keep()) {
                node.ipfs.put(all, keep);
                node.pin(first);
                read.clear();
                node.pin(second);
            }
            all.removeIf(one -> one.cid().equals(first));

            assertThat(read)
                    .doesNotContain(
                            overlapping.get(1).multihash(), files.get(30).multihash());
            assertThat(recorder.sizes).containsEntry(second, bytes(all));
            node.ipfs.unpin(first).join();
            assertThat(node.collect()).hasSize(1);
            assertThat(node.findPin(files.get(30))).contains(second);
        }
    }
}
