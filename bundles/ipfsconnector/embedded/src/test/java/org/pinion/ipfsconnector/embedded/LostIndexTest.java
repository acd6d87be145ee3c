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

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.datastore.rocksdb.RocksFactory;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipld.dag.Block;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.spi.capacity.KeptBytes;
import org.pinion.spi.capacity.KeptBytesSource;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.internal.RecoveredBlocks;

/** The node on a real store whose index was rebuilt from its data disk. */
class LostIndexTest {
    @TempDir
    Path folder;

    @Test
    void recoveredFilesSurviveCollectionsUntilTheyArePinnedAgainOrReleased() throws Exception {
        Path index = folder.resolve("index");
        Map<String, Object> settings = Map.of(
                "disks",
                new String[] {Files.createDirectory(folder.resolve("disk")).toString()});
        List<Block> wanted = TestNode.deepFile(1, 5_000);
        List<Block> unwanted = TestNode.deepFile(2, 5_000);
        try (OpenDatastore store = new RocksFactory().open(index, settings)) {
            Stream.of(wanted, unwanted).forEach(file -> {
                Blockstore blocks = TestStores.blocks(store, System::nanoTime);
                blocks.putUnlogged(file, null);
                blocks.sync();
            });
        }
        Files.move(index, folder.resolve("lost"));
        new RocksFactory().salvage(index, settings, line -> {});

        try (OpenDatastore store = new RocksFactory().open(index, settings);
                TestNode node = new TestNode(new TestNetwork(), folder, Map.of(), store)) {
            RecoveredBlocks recovered = ((RecoveredBlocks.Source) store).recovered();
            assertThat(node.hasAll(unwanted.subList(0, 10))).isTrue();
            assertThat(node.collect()).isEmpty();

            node.pin(wanted.get(wanted.size() - 1).cid());
            Await.until(
                    "the pinned blocks are released",
                    Duration.ofSeconds(60),
                    () -> recovered.count() == unwanted.size() ? "" : "kept: " + recovered.count(),
                    () -> "");
            KeptBytesSource source = node.services.part(KeptBytesSource.class).get();
            long bytes =
                    unwanted.stream().mapToLong(block -> block.data().length).sum();
            assertThat(source.kept())
                    .filteredOn(kept -> kept.command().contains("disks release"))
                    .extracting(KeptBytes::amount)
                    .containsExactly(new KeptBytes.Amount(unwanted.size(), "block", bytes, false));
            assertThat(node.ipfs.releaseRecovered()).startsWith("Released " + unwanted.size() + " blocks.");

            assertThat(source.kept()).extracting(KeptBytes::kind).containsExactly("garbage");
            assertThat(node.collect()).hasSameSizeAs(unwanted);
            assertThat(source.kept()).isEmpty();
            assertThat(node.ipfs.count()).isEqualTo(wanted.size());
            assertThat(wanted).allMatch(block -> Arrays.equals(node.ipfs.get(block.cid()), block.data()));
        }
    }

    @Test
    void noCollectionRemovesABlockWhosePinWasInTheLostLog() throws Exception {
        Path index = folder.resolve("index");
        Path crashed = folder.resolve("crashed");
        List<Block> file = TestNode.deepFile(1, 20);
        try (OpenDatastore store = new RocksFactory().open(index, Map.of())) {
            Blockstore blocks = TestStores.blocks(store, System::nanoTime);
            blocks.putUnlogged(file, null);
            blocks.sync();
        }
        try (OpenDatastore store = new RocksFactory().open(index, Map.of());
                TestNode node = new TestNode(new TestNetwork(), folder, Map.of(), store)) {
            node.pin(file.get(file.size() - 1).cid());
            store.sync();
            DiskFaults.copy(index, crashed);
        }
        for (Path log : DiskFaults.files(crashed, ".*\\d\\.log")) {
            Files.delete(log);
        }
        assertThat(new RocksFactory().salvage(crashed, Map.of(), line -> {})).isNotEmpty();

        try (OpenDatastore store = new RocksFactory().open(crashed, Map.of());
                TestNode node = new TestNode(new TestNetwork(), folder, Map.of(), store)) {
            assertThat(node.collect()).isEmpty();
            assertThat(node.hasAll(file)).isTrue();
        }
    }
}
