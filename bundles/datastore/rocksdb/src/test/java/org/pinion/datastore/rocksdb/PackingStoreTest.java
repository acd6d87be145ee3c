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
package org.pinion.datastore.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

class PackingStoreTest {
    private static final int BLOCK = 256 << 10;
    private static final int STORED = BLOCK + SegmentFormat.DESCRIPTION_BYTES + Integer.BYTES;
    /** Blocks that the mover takes in one step. */
    private static final int STEP = 64;

    @TempDir
    Path folder;

    private PackingStore store;

    @BeforeEach
    void open() {
        store = open("store");
    }

    /** With a flusher that never has time: nothing may depend on it. */
    private PackingStore open(String name) {
        return PackingStore.open(folder.resolve(name), Settings.DEFAULT, flush -> {});
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static byte[] block(int number) {
        byte[] block = new byte[BLOCK];
        new SplittableRandom(number).nextBytes(block);
        return block;
    }

    private void put(int from, int to) {
        for (int i = from; i < to; i++) {
            store.write(new WriteBatch().put(Space.BLOCKS, key(i), block(i)), Durability.UNLOGGED);
        }
    }

    private void remove(IntStream numbers) {
        numbers.forEach(i -> store.write(new WriteBatch().delete(Space.BLOCKS, key(i)), Durability.LATER));
    }

    private long packedBytes(String name) throws IOException {
        return TestStore.segmentBytes(folder.resolve(name));
    }

    private static void assertHas(Cursor<Row> scan, IntStream numbers) {
        try (scan) {
            numbers.forEach(
                    i -> assertThat(scan.next().value()).as("block %d", i).isEqualTo(block(i)));
            assertThat(scan.next()).isNull();
        }
    }

    private static Cursor<Row> all(PackingStore of) {
        return of.scan(Space.BLOCKS, new byte[0], null);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    @Tag("slow")
    void whateverIsWrittenItIsOneOrderedMap(int seed) throws IOException {
        Random random = new Random(seed);
        NavigableMap<Integer, byte[]> model = new TreeMap<>();
        long mostPacked = 0;
        for (int step = 1; step <= 400; step++) {
            store.write(anyChanges(random, model), random.nextInt(4) == 0 ? Durability.LATER : Durability.UNLOGGED);
            if (step % 70 == 0) {
                mostPacked = Math.max(mostPacked, packedBytes("store"));
                store.compact(Space.BLOCKS);
            } else if (step % 110 == 0) {
                close();
                open();
            }
            int at = random.nextInt(200);
            assertThat(store.get(Space.BLOCKS, key(at))).isEqualTo(model.get(at));
            assertThat(store.contains(Space.BLOCKS, key(at))).isEqualTo(model.containsKey(at));
            try (Cursor<Row> rows = store.scan(Space.BLOCKS, key(at), key(at + 30))) {
                model.subMap(at, at + 30).forEach((number, value) -> {
                    Row row = rows.next();
                    assertThat(row.key()).isEqualTo(key(number));
                    assertThat(row.value()).isEqualTo(value);
                });
                assertThat(rows.next()).isNull();
            }
        }
        TestStore.assertIndexIsConsistent(store);
        assertThat(mostPacked).isGreaterThan(500_000);
    }

    private static WriteBatch anyChanges(Random random, NavigableMap<Integer, byte[]> model) {
        WriteBatch batch = new WriteBatch();
        for (int left = random.nextInt(3); left >= 0; left--) {
            int at = random.nextInt(200);
            int kind = random.nextInt(10);
            if (kind == 0) {
                batch.deleteRange(Space.BLOCKS, key(at), key(at + 12));
                model.subMap(at, at + 12).clear();
            } else if (kind == 1) {
                batch.delete(Space.BLOCKS, key(at));
                model.remove(at);
            } else {
                byte[] value = new byte[kind == 2 ? 0 : random.nextInt(80_000)];
                random.nextBytes(value);
                batch.put(Space.BLOCKS, key(at), value);
                model.put(at, value);
            }
        }
        return batch;
    }

    @Test
    @Tag("slow")
    void aCrashKeepsWhatWasSyncedAndLeavesNoRowOrFileOfTheRest() throws IOException {
        put(0, 10);
        store.sync(Duration.ZERO);
        put(10, 10 + 3 * STEP);
        store.write(new WriteBatch().put(Space.PINS, key(1), key(1)), Durability.SYNC);
        RocksStoreTest.copy(folder.resolve("store"), folder.resolve("killed"));
        // The rows are durable, but only some of their bytes.
        DiskFaults.truncate(folder.resolve("killed/packs/000/1.seg"), 12L * BLOCK + 7);
        store.close();

        store = open("killed");
        assertHas(all(store), IntStream.range(0, 10));
        store.compact(Space.BLOCKS);
        assertThat(packedBytes("killed")).isEqualTo(10L * STORED);

        put(10, 20);
        store.close();
        store = open("killed");
        assertHas(all(store), IntStream.range(0, 20));
    }

    @Test
    @Tag("slow")
    void compactingGivesSpaceBackAndACrashRightAfterItLosesNothing() throws IOException {
        put(0, 3 * STEP);
        remove(IntStream.range(0, 3 * STEP).filter(i -> i < STEP || i % 8 != 0));

        store.compact(Space.BLOCKS);

        assertThat(packedBytes("store")).isEqualTo(2L * STEP / 8 * STORED);
        RocksStoreTest.copy(folder.resolve("store"), folder.resolve("killed"));
        try (PackingStore recovered = open("killed")) {
            assertHas(all(recovered), IntStream.range(STEP, 3 * STEP).filter(i -> i % 8 == 0));
            assertThat(recovered.approximateBytes(Space.BLOCKS)).isBetween(16L * BLOCK, 17L * BLOCK);
        }
    }

    @Test
    void aScanKeepsItsBlocksThroughACompaction() throws IOException {
        put(0, 4);
        Cursor<Row> scan = all(store);
        remove(IntStream.range(0, 4));

        store.compact(Space.BLOCKS);
        assertHas(scan, IntStream.range(0, 4));

        store.compact(Space.BLOCKS);
        assertThat(packedBytes("store")).isZero();
    }

    @Test
    @Tag("slow")
    void blocksAreReadRemovedAndWrittenWhileTheyMove() {
        put(0, 4 * STEP);
        remove(IntStream.range(0, 4 * STEP).filter(i -> i % 2 == 1));

        CompletableFuture<Void> compacting = CompletableFuture.runAsync(() -> store.compact(Space.BLOCKS));
        for (int i = 0; i < 4 * STEP; i += 4) {
            assertThat(store.get(Space.BLOCKS, key(i))).isEqualTo(block(i));
            remove(IntStream.of(i + 2));
            put(i + 1, i + 2);
        }
        compacting.join();

        assertHas(all(store), IntStream.range(0, 4 * STEP).filter(i -> i % 4 < 2));
    }

    @Test
    void damageIsToldWithItsFileAndSparesOtherBlocks() throws IOException {
        put(0, 3);
        store.sync();
        Path pack = folder.resolve("store/packs/000/1.seg");
        byte[] bytes = Arrays.copyOf(Files.readAllBytes(pack), 3 * BLOCK - 1);
        bytes[500]++;
        Files.write(pack, bytes);

        assertThatThrownBy(() -> store.get(Space.BLOCKS, key(0)))
                .hasMessageContainingAll(pack + " is damaged", "checksum");
        assertThatThrownBy(() -> store.get(Space.BLOCKS, key(2)))
                .hasMessageContainingAll(pack + " is damaged", "past its end");
        assertThat(store.get(Space.BLOCKS, key(1))).isEqualTo(block(1));
    }

    @Test
    @Tag("slow")
    void deletingAndCompactingFreesADiskThatIsFullOfSegments(@TempDir Path place) {
        Optional<SmallDisk> mounted = SmallDisk.mount(place, 100);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get()) {
            store.close();
            store = PackingStore.open(disk.folder().resolve("store"), Settings.DEFAULT, Runnable::run);
            assertThatThrownBy(() -> put(0, 400)).hasMessageStartingWith("disk full");
            assertThat(store.writeFailure()).as("deletes still work").isNull();

            remove(IntStream.range(0, 400).filter(i -> i % 4 != 0));
            store.compact(Space.BLOCKS);

            assertThat(disk.free()).isGreaterThan(60L << 20);
            store.close();
        }
    }

    @Test
    void anInterruptedCallerBreaksNothing() {
        Thread.currentThread().interrupt();
        try {
            put(0, 2);
            store.sync();
            assertHas(all(store), IntStream.range(0, 2));
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void aClosedStoreMakesNoFile() {
        store.close();

        assertThatThrownBy(() -> put(0, 1)).hasMessageContaining("was closed");
        assertThat(folder.resolve("store/packs")).doesNotExist();
    }
}
