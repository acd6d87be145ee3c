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

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipfsconnector.embedded.blockstore.BlockWriter;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.flow.Cursor;

/** What the node goes on doing while a call to a data disk does not return. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HungDiskTest {
    @TempDir
    Path folder;

    private final MemoryStore memory = new MemoryStore();
    private final CompletableFuture<Void> hanging = new CompletableFuture<>();
    private final CompletableFuture<Void> returned = new CompletableFuture<>();
    private volatile String hungCall = "";

    private final Datastore store = new ForwardingDatastore(memory) {
        @Override
        public void write(WriteBatch batch, Durability durability) {
            if (durability == Durability.UNLOGGED) {
                mayHang("append");
            }
            super.write(batch, durability);
        }

        @Override
        public void sync() {
            mayHang("fsync");
            super.sync();
        }

        @Override
        public void syncLogged(Duration patience) {
            // Logged writes of this store survive every crash.
        }
    };

    private void mayHang(String call) {
        if (call.equals(hungCall)) {
            hanging.complete(null);
            returned.join();
        }
    }

    @AfterEach
    void endTheHang() {
        returned.complete(null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "fsync"})
    void aSmallFileIsAddedAndPinnedWhileALargeOneWaitsForTheDisk(String call) throws Exception {
        List<Block> large = TestNode.file(1, 6 << 20, ImportOptions.DEFAULT);
        List<Block> small = TestNode.deepFile(2, 1000);
        try (TestNode node = new TestNode(new TestNetwork(), folder, Map.of(), store)) {
            hungCall = call;
            var adding = node.ipfs.putBlocks(Cursor.of(large));
            hanging.join();

            node.pin(node.put(small));

            assertThat(node.hasAll(small)).isTrue();
            assertThat(adding).isNotDone();
            returned.complete(null);
            adding.join();
            assertThat(node.hasAll(large)).isTrue();
        }
    }

    @Test
    void aSmallAddOfABlockThatIsBeingAppendedCountsItOnceAndMakesItDurable() throws Exception {
        List<Block> shared = TestNode.file(1, 100, ImportOptions.DEFAULT);
        Blockstore blocks = TestStores.blocks(store, System::nanoTime);
        hungCall = "append";
        Thread bulk = new Thread(() -> blocks.putUnlogged(shared, null));
        bulk.start();
        hanging.join();
        Thread small = new Thread(() -> BlockWriter.write(Cursor.of(shared), blocks, () -> false));
        small.start();
        Await.until(
                "the add waits",
                Duration.ofSeconds(10),
                () -> small.getState() == Thread.State.WAITING ? "" : "it does not",
                () -> "");

        returned.complete(null);
        bulk.join();
        small.join();
        memory.crash();

        Blockstore reopened = TestStores.blocks(memory, System::nanoTime);
        assertThat(reopened.count()).isEqualTo(1);
        assertThat(reopened.get(shared.get(0).cid())).isEqualTo(shared.get(0).data());
    }

    @Test
    void aBlockThatIsRepairedDuringASlowReadOfItsBadSectorStaysIntact() throws Exception {
        Block block = TestNode.file(1, 100, ImportOptions.DEFAULT).get(0);
        FaultyStore faulty = new FaultyStore();
        AtomicInteger failures = new AtomicInteger();
        hungCall = "failed read 2";
        Blockstore blocks = TestStores.blocks(
                new ForwardingDatastore(faulty) {
                    @Override
                    public byte[] get(Space space, byte[] key) {
                        try {
                            return super.get(space, key);
                        } catch (CorruptDataException e) {
                            mayHang("failed read " + failures.incrementAndGet());
                            throw e;
                        }
                    }
                },
                System::nanoTime);
        blocks.put(List.of(block), null);
        faulty.damage(block, FaultyStore.Fault.CHECKSUM_FAILS);
        var reading = CompletableFuture.supplyAsync(() -> blocks.get(block.cid()));
        hanging.join();

        blocks.put(List.of(block), null);
        returned.complete(null);

        assertThat(reading.join()).isEqualTo(block.data());
        assertThat(blocks.contains(block.cid())).isTrue();
    }
}
