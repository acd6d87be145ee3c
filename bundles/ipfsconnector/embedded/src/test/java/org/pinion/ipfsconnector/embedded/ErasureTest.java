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

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.datastore.rocksdb.RocksFactory;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.toolkit.internal.TrashAnchor;
import org.pinion.toolkit.internal.UnpinnedBlocks;

/** What a collection leaves in the files of the real default datastore. */
@Tag("slow")
class ErasureTest {
    private static final int MARKER_BYTES = 24;

    @TempDir
    Path folder;

    private OpenDatastore store;
    private TestNode node;

    private void start() {
        store = new RocksFactory().open(folder.resolve("store"), Map.of());
        node = new TestNode(new TestNetwork(), folder, Map.of(), store);
    }

    @AfterEach
    void stop() {
        node.close();
        store.close();
    }

    private List<Block> pinned(int seed, int bytes, int chunk) throws Exception {
        List<Block> file = TestNode.file(seed, bytes, ImportOptions.DEFAULT.withChunker("size-" + chunk));
        node.pin(node.put(file));
        return file;
    }

    private static Cid root(List<Block> file) {
        return file.get(file.size() - 1).cid();
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** The content is random, so no compression hides it. */
    private List<Path> filesWith(List<Block> file) throws IOException {
        List<String> markers = Stream.of(file.get(0), file.get(Math.max(0, file.size() - 2)))
                .map(block -> text(block.data()).substring(100, 100 + MARKER_BYTES))
                .toList();
        List<Path> found = new ArrayList<>();
        for (Path path : DiskFaults.files(folder.resolve("store"), ".*")) {
            try {
                if (markers.stream().anyMatch(text(Files.readAllBytes(path))::contains)) {
                    found.add(path);
                }
            } catch (NoSuchFileException compacted) {
                // It has no content any more.
            }
        }
        return found;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"a table, 1000, 1000", "a blob file, 20000, 10000", "a segment, 2000000, 262144"})
    void erasedBytesAreInNoFileAfterTheNextCollectionAlsoAfterARestart(String where, int bytes, int chunk)
            throws Exception {
        start();
        List<Block> kept = pinned(1, 8 * bytes, chunk);
        List<Block> erased = pinned(2, bytes, chunk);
        store.compact(Space.BLOCKS);
        assertThat(filesWith(erased)).as(where).isNotEmpty();
        node.ipfs.unpin(root(erased)).join();
        assertThat(node.collect()).hasSameSizeAs(erased);

        node.services.part(UnpinnedBlocks.class).get().purgeAtNextCollection();
        stop();
        start();

        assertThat(node.collect()).isEmpty();
        assertThat(filesWith(erased)).isEmpty();
        assertThat(kept).allMatch(block -> Arrays.equals(node.ipfs.get(block.cid()), block.data()));
    }

    @Test
    void onlyACollectionAfterAnErasureRewritesAFileForALittleGarbage() throws Exception {
        start();
        List<Block> kept = pinned(1, 16_000_000, 262_144);
        List<Block> unpinned = pinned(2, 2_000_000, 262_144);
        List<Block> erased = pinned(3, 1000, 1000);
        List<Path> segments = filesWith(kept);
        node.ipfs.unpin(root(erased)).join();
        node.services.part(UnpinnedBlocks.class).get().purgeAtNextCollection();
        node.collect();
        assertThat(filesWith(erased)).isEmpty();

        node.ipfs.unpin(root(unpinned)).join();
        node.collect();

        assertThat(filesWith(kept))
                .isEqualTo(segments)
                .allMatch(file -> file.toString().endsWith(".seg"));
    }

    @Test
    void anAnchorKeepsAllBlocksBesideADirectPinOfTheRoot() throws Exception {
        start();
        List<Block> file = pinned(1, 5_000, 1000);
        Pin anchor = TrashAnchor.of(root(file));
        node.ipfs.pin(anchor).join();
        node.ipfs.pin(TestNode.direct(root(file))).join();
        assertThat(node.collect()).isEmpty();
        assertThat(node.ipfs.pinStatus(anchor).join()).isEqualTo(IpfsPinStatus.RECURSIVE);

        node.ipfs.unpin(anchor.cid()).join();

        assertThat(node.collect()).hasSize(file.size() - 1);
    }
}
