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
package org.pinion.itests.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/** What every datastore does. */
public abstract class DatastoreContract extends DatastoreRowsContract {
    /** For everything that the test writes. */
    protected Path folder;

    /** The store under test, in {@code store} of the folder. */
    protected OpenDatastore store;

    /** For an implementation's test. */
    protected DatastoreContract() {}

    /** Opens a store in a folder, which is made when missing. */
    protected abstract OpenDatastore open(Path where);

    /** Whether it refuses what a newer version of it wrote, by the row {@code store/format}; a store need not. */
    protected boolean knowsItsFormat() {
        return false;
    }

    @Override
    protected final Datastore rowStore() {
        return store;
    }

    @BeforeEach
    void openStore(@TempDir Path given) {
        folder = given;
        store = open(folder.resolve("store"));
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void aStoreOfANewerProgramIsRefusedByName() {
        assumeTrue(knowsItsFormat());
        byte[] row = "store/format".getBytes(StandardCharsets.US_ASCII);
        store.write(new WriteBatch().put(Space.META, row, key('9', '9')), Durability.SYNC);
        store.close();

        Path where = folder.resolve("store");
        assertThatThrownBy(() -> open(where))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE))
                .hasMessageContaining(where.toString())
                .hasMessageContaining("has format 99")
                .hasMessageContaining("knows formats up to ");
        assertThatThrownBy(() -> open(where)).as("it is not left open").hasMessageContaining("has format 99");
        store = open(folder.resolve("other"));
    }

    @Test
    void randomBatchesLeaveTheSameRowsAsASortedMapAlsoAfterReopening() {
        long seed = 20_261_122;
        Random random = new Random(seed);
        TreeMap<String, String> expected = new TreeMap<>();
        for (int i = 0; i < 200; i++) {
            WriteBatch batch = new WriteBatch();
            for (int j = 0; j < 20; j++) {
                byte[] key = key(random.nextInt(256), random.nextInt(4));
                if (random.nextInt(3) == 0) {
                    batch.delete(Space.NODE, key);
                    expected.remove(hex(key));
                } else {
                    byte[] value = new byte[random.nextInt(9000)];
                    random.nextBytes(value);
                    batch.put(Space.NODE, key, value);
                    expected.put(hex(key), hex(value));
                }
            }
            store.write(batch, random.nextBoolean() ? Durability.SYNC : Durability.LATER);
        }
        assertThat(rows(Space.NODE)).as("seed %d", seed).isEqualTo(expected);

        reopen();

        assertThat(rows(Space.NODE)).as("seed %d", seed).isEqualTo(expected);
    }

    @Test
    void everySpaceSurvivesReopening() {
        byte[] big = new byte[300_000];
        new Random(1).nextBytes(big);
        for (Space space : Space.values()) {
            store.write(new WriteBatch().put(space, key(1), big), Durability.LATER);
        }
        store.sync();

        reopen();

        for (Space space : Space.values()) {
            assertThat(store.get(space, key(1))).as(space.name()).isEqualTo(big);
            assertThat(store.approximateBytes(space)).as(space.name()).isPositive();
        }
    }

    @Test
    void writersOfManyThreadsAreAllKept() throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(8);
        try {
            List<Future<?>> writers = new ArrayList<>();
            for (int t = 0; t < 8; t++) {
                int thread = t;
                writers.add(pool.submit(() -> {
                    for (int i = 0; i < 50; i++) {
                        store.write(new WriteBatch().put(Space.TRACKER, key(thread, i), key(i)), Durability.SYNC);
                    }
                }));
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
        } finally {
            pool.shutdownNow();
        }
        assertThat(keys(store.scan(Space.TRACKER, key(), null))).hasSize(400);
    }

    @Test
    void aCursorThatIsOpenWhenTheStoreClosesFailsAndCanStillBeClosed() {
        store.write(new WriteBatch().put(Space.PINS, key(1), key(1)).put(Space.PINS, key(2), key(2)), Durability.SYNC);
        Cursor<Row> started = store.scan(Space.PINS, key(), null);
        Cursor<Row> untouched = store.scan(Space.PINS, key(), null);
        assertThat(started.next()).isNotNull();

        store.close();

        for (Cursor<Row> cursor : List.of(started, untouched)) {
            assertThatThrownBy(cursor::next).satisfies(DatastoreContract::saysClosed);
            cursor.close();
            cursor.close();
        }
    }

    @Test
    void everyCallAfterCloseFailsClearlyAndClosingAgainIsHarmless() {
        store.close();
        store.close();

        assertThatThrownBy(() -> store.get(Space.META, key(1))).satisfies(DatastoreContract::saysClosed);
        assertThatThrownBy(() -> store.contains(Space.META, key(1))).satisfies(DatastoreContract::saysClosed);
        assertThatThrownBy(() -> store.scan(Space.META, key(1), null)).satisfies(DatastoreContract::saysClosed);
        assertThatThrownBy(() -> store.write(new WriteBatch().delete(Space.META, key(1)), Durability.SYNC))
                .satisfies(DatastoreContract::saysClosed);
        assertThatThrownBy(store::sync).satisfies(DatastoreContract::saysClosed);
        assertThatThrownBy(() -> store.approximateBytes(Space.META)).satisfies(DatastoreContract::saysClosed);
    }

    @Test
    void closingWhileOthersReadAndWriteEndsThemWithAClearError() throws Exception {
        WriteBatch rows = new WriteBatch();
        for (int i = 0; i < 256; i++) {
            rows.put(Space.PINS, key(i), new byte[100]);
        }
        store.write(rows, Durability.SYNC);
        ExecutorService pool = Executors.newFixedThreadPool(4);
        CountDownLatch busy = new CountDownLatch(4);
        try {
            List<Future<?>> users = new ArrayList<>();
            for (int t = 0; t < 4; t++) {
                boolean writes = t % 2 == 0;
                users.add(pool.submit(() -> useUntilClosed(writes, busy)));
            }
            busy.await();
            store.close();
            for (Future<?> user : users) {
                user.get();
            }
        } finally {
            pool.shutdownNow();
        }
    }

    private void useUntilClosed(boolean writes, CountDownLatch busy) {
        try {
            for (int round = 0; ; round++) {
                if (writes) {
                    store.write(new WriteBatch().put(Space.META, key(round & 255), key(1)), Durability.LATER);
                } else {
                    keys(store.scan(Space.PINS, key(), null));
                }
                if (round == 0) {
                    busy.countDown();
                }
            }
        } catch (ClusterException e) {
            saysClosed(e);
        }
    }

    @Test
    void anInterruptedThreadHarmsNobody() {
        store.write(new WriteBatch().put(Space.META, key(1), new byte[50_000]), Durability.SYNC);
        Thread.currentThread().interrupt();
        try {
            store.write(new WriteBatch().put(Space.META, key(2), key(2)), Durability.SYNC);
            assertThat(store.get(Space.META, key(1))).hasSize(50_000);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        store.write(new WriteBatch().put(Space.META, key(3), key(3)), Durability.SYNC);

        reopen();

        assertThat(keys(store.scan(Space.META, key(), null))).containsExactly("01", "02", "03");
    }

    @Test
    void aBatchIsSeenWholeOrNotAtAll() throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(1);
        try {
            CountDownLatch started = new CountDownLatch(1);
            Future<?> writer = pool.submit(() -> {
                for (int round = 0; round < 200; round++) {
                    WriteBatch batch = new WriteBatch();
                    for (int i = 0; i < 50; i++) {
                        batch.put(Space.PINS, key(i), key(round));
                    }
                    store.write(batch, Durability.LATER);
                    started.countDown();
                }
            });
            started.await();
            while (!writer.isDone()) {
                assertThat(new java.util.HashSet<>(rows(Space.PINS).values())).hasSize(1);
            }
            writer.get();
        } finally {
            pool.shutdownNow();
        }
    }

    @Test
    void aFullDiskCanBeEmptiedAndThenTakesEverythingAgain(@TempDir Path place) {
        Optional<SmallDisk> mounted = SmallDisk.mount(place, 100);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get();
                OpenDatastore small = open(disk.folder().resolve("store"))) {
            for (int round = 0; round < 2; round++) {
                int blocks = fill(small);
                assertThat(blocks).isGreaterThan(20);
                assertThat(small.availableBytes()).isLessThan(4 << 20);

                for (int i = 0; i < blocks; i++) {
                    small.write(
                            new WriteBatch(Purpose.MAKING_ROOM)
                                    .delete(Space.BLOCKS, key(i))
                                    .put(Space.NODE, key(), key(i)),
                            Durability.SYNC);
                }
                small.compact(Space.BLOCKS);
                assertThat(keys(small.scan(Space.BLOCKS, key(), null))).isEmpty();
            }
        }
    }

    /** Writes blocks until the store says that the disk is full. */
    private static int fill(OpenDatastore small) {
        Random random = new Random(1);
        for (int i = 0; i < 256; i++) {
            byte[] block = new byte[1 << 20];
            random.nextBytes(block);
            try {
                small.write(new WriteBatch().put(Space.BLOCKS, key(i), block), Durability.LATER);
            } catch (ClusterException full) {
                assertThat(full.code()).isEqualTo(ErrorCode.STORAGE);
                assertThat(full).hasMessageStartingWith("disk full");
                return i;
            }
        }
        throw new AssertionError("a disk of 100 MB took 256 MB");
    }

    @Test
    void aSecondOpeningIsRefusedAndHarmsNothing() {
        store.write(new WriteBatch().put(Space.META, key(1), key(1)), Durability.SYNC);

        assertThatThrownBy(() -> open(folder.resolve("store"))).isInstanceOfSatisfying(ClusterException.class, e -> {
            assertThat(e.code()).isEqualTo(ErrorCode.STORAGE);
            assertThat(e)
                    .hasMessageContaining(folder.resolve("store").toString())
                    .hasMessageContaining("in use");
        });
        assertThat(store.get(Space.META, key(1))).containsExactly(1);
    }

    @Test
    void aFileInPlaceOfTheFolderIsReported() throws Exception {
        Path file = Files.writeString(folder.resolve("file"), "x");

        assertThatThrownBy(() -> open(file))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining(file.toString());
    }

    /** Closes the store and opens it again. */
    protected final void reopen() {
        store.close();
        store = open(folder.resolve("store"));
    }

    /** All rows of a space in hexadecimal digits. */
    protected final TreeMap<String, String> rows(Space space) {
        TreeMap<String, String> rows = new TreeMap<>();
        try (Cursor<Datastore.Row> cursor = store.scan(space, key(), null)) {
            for (Row row = cursor.next(); row != null; row = cursor.next()) {
                rows.put(hex(row.key()), hex(row.value()));
            }
        }
        return rows;
    }

    /** Whether a failure says that the store was closed. */
    protected static void saysClosed(Throwable failure) {
        assertThat(failure).isInstanceOf(ClusterException.class).hasMessageContaining("closed");
        assertThat(((ClusterException) failure).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    }
}
