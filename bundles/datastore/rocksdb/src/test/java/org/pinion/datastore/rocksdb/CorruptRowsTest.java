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
import static org.pinion.itests.testkit.contract.ScanResult.corruptOnGet;
import static org.pinion.itests.testkit.contract.ScanResult.key;
import static org.pinion.itests.testkit.contract.ScanResult.value;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.contract.ScanResult;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

class CorruptRowsTest {
    private static final int PACKED = 32 << 10;
    private static final int BLOB = 8 << 10;
    private static final int INLINE = 1 << 10;

    @TempDir
    Path folder;

    private PackingStore store;

    @BeforeEach
    void open() {
        store = PackingStore.open(folder, Settings.DEFAULT, Runnable::run);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void put(IntStream numbers, int bytes) {
        numbers.forEach(i ->
                store.write(new WriteBatch().put(Space.BLOCKS, key(i), value(i, bytes)), Durability.UNLOGGED));
    }

    private void flip(String name, int bytes, int... numbers) throws IOException {
        close();
        Path file = DiskFaults.largest(folder, name);
        for (int number : numbers) {
            DiskFaults.flipBit(file, DiskFaults.find(file, value(number, bytes)) + 100);
        }
        open();
    }

    @ParameterizedTest
    @CsvSource({".*seg," + PACKED, ".*blob," + BLOB})
    void eachCorruptBlockIsReportedByItsKeyAndHealedByAWrite(String name, int bytes) throws IOException {
        put(IntStream.range(0, 20), bytes);
        flip(name, bytes, 0, 7, 8, 19);

        assertThat(corruptOnGet(store, Space.BLOCKS, 20, bytes)).containsExactly(0, 7, 8, 19);
        ScanResult scan = ScanResult.of(store, Space.BLOCKS);
        assertThat(scan.corrupt()).containsExactly(0, 7, 8, 19);
        assertThat(scan.rows()).hasSize(16).isSorted();
        assertThat(scan.ranges()).isZero();

        put(IntStream.of(0, 7, 8), bytes);
        store.write(new WriteBatch().delete(Space.BLOCKS, key(19)), Durability.SYNC);
        store.compact(Space.BLOCKS);

        assertThat(corruptOnGet(store, Space.BLOCKS, 19, bytes)).isEmpty();
        assertThat(ScanResult.of(store, Space.BLOCKS))
                .isEqualTo(new ScanResult(IntStream.range(0, 19).boxed().toList(), List.of(), 0));
    }

    @Test
    void aScrubFindsTheCorruptTableThatTheCacheHidesFromReads() throws IOException {
        put(IntStream.range(0, 300), INLINE);
        flip(".*sst", INLINE);
        assertThat(corruptOnGet(store, Space.BLOCKS, 300, INLINE)).isEmpty();
        assertThat(scrub()).isGreaterThan(300L * INLINE);

        Path table = DiskFaults.largest(folder, ".*sst");
        DiskFaults.flipBit(table, DiskFaults.find(table, value(50, INLINE)) + 100);

        assertThat(corruptOnGet(store, Space.BLOCKS, 300, INLINE)).isEmpty();
        assertThatThrownBy(this::scrub).isInstanceOf(CorruptDataException.class);
        assertThat(store.engine().damage().describe())
                .contains(table.getFileName().toString());
    }

    private long scrub() {
        long bytes = 0;
        try (Cursor<Long> tables = TableScrub.of(store.engine())) {
            for (Long read = tables.next(); read != null; read = tables.next()) {
                bytes += read;
            }
        }
        return bytes;
    }

    @Test
    void aScanSkipsExactlyTheRowsOfCorruptTableBlocksAndWritesHealThem() throws IOException {
        put(IntStream.range(0, 300), INLINE);
        flip(".*sst", INLINE, 50, 200);

        List<Integer> corrupt = corruptOnGet(store, Space.BLOCKS, 300, INLINE);
        ScanResult scan = ScanResult.of(store, Space.BLOCKS);

        assertThat(corrupt).contains(50, 200).hasSizeLessThan(40);
        assertThat(scan.ranges()).isEqualTo(2);
        assertThat(scan.rows()).isSorted().hasSize(300 - corrupt.size()).doesNotContainAnyElementsOf(corrupt);
        assertThatThrownBy(() -> store.contains(Space.BLOCKS, key(50))).isInstanceOf(CorruptDataException.class);
        put(corrupt.stream().mapToInt(i -> i), INLINE);
        assertThat(corruptOnGet(store, Space.BLOCKS, 300, INLINE)).isEmpty();
    }

    @Test
    @Tag("slow")
    void packedBlocksWhoseIndexIsCorruptAreHealedByAWriteAndNoPackIsDeleted() throws IOException {
        put(IntStream.range(0, 1200), PACKED / 2);
        close();
        DiskFaults.flipBit(DiskFaults.largest(folder, ".*sst"), 12_000);
        open();

        List<Integer> corrupt = corruptOnGet(store, Space.BLOCKS, 1200, PACKED / 2);
        assertThat(corrupt).isNotEmpty();
        ScanResult scan = ScanResult.of(store, Space.BLOCKS);
        assertThat(scan.ranges()).isEqualTo(1);
        assertThat(scan.rows()).hasSize(1200 - corrupt.size());
        put(corrupt.stream().mapToInt(i -> i), PACKED / 2);
        store.compact(Space.BLOCKS);

        assertThat(corruptOnGet(store, Space.BLOCKS, 1200, PACKED / 2)).isEmpty();
    }

    @Test
    @Tag("slow")
    void theStoreKeepsWritingWhenACompactionMeetsACorruptTableAndSalvageRemovesIt() throws IOException {
        put(IntStream.range(0, 300), INLINE);
        flip(".*sst", INLINE, 50);
        put(corruptOnGet(store, Space.BLOCKS, 300, INLINE).stream().mapToInt(i -> i), INLINE);
        store.sync();
        for (int i = 0; i < 3; i++) {
            put(IntStream.of(0, 299), INLINE);
            if (i == 2) {
                store.write(new WriteBatch().put(Space.NODE, key(1), key(1)), Durability.LATER);
            }
            store.sync();
        }
        Await.until(
                "the engine's own compaction has met the table",
                Duration.ofSeconds(30),
                () -> {
                    put(IntStream.of(300), INLINE);
                    return store.engine().damage().uncompacted().isEmpty() ? "not yet" : "";
                },
                () -> "");

        store.compact(Space.BLOCKS);
        assertThat(store.writeFailure()).isNull();
        assertThat(store.engine().damage().describe()).contains(".sst", "[BLOCKS] cannot be compacted");
        assertThat(store.get(Space.NODE, key(1))).isEqualTo(key(1));
        assertThat(corruptOnGet(store, Space.BLOCKS, 301, INLINE)).isEmpty();

        close();
        assertThat(RocksSalvage.run(folder, Settings.DEFAULT))
                .anyMatch(line -> line.startsWith("BLOCKS is incomplete"));
        open();
        store.compact(Space.BLOCKS);
        assertThat(store.engine().damage().describe()).isNull();
        assertThat(ScanResult.of(store, Space.BLOCKS).rows()).hasSizeGreaterThan(280);
    }

    @Test
    @Tag("slow")
    void unloggedRowsSurviveTheReopeningAfterAFailedCompaction() throws IOException {
        put(IntStream.range(0, 300), INLINE);
        flip(".*sst", INLINE, 50);
        put(IntStream.of(0, 299), INLINE);
        AtomicInteger written = new AtomicInteger();
        CompletableFuture<Void> compacting = CompletableFuture.runAsync(() -> store.compact(Space.BLOCKS));
        while (!compacting.isDone()) {
            int number = written.getAndIncrement();
            store.write(new WriteBatch().put(Space.NODE, key(number), value(number, 8)), Durability.UNLOGGED);
        }
        compacting.join();

        assertThat(store.engine().damage().uncompacted()).containsExactly(Space.BLOCKS);
        assertThat(corruptOnGet(store, Space.NODE, written.get(), 8)).isEmpty();
    }

    @Test
    @Tag("slow")
    void aCorruptBlobDelaysTheCompactionOfBlobsUntilItIsHealed() throws IOException {
        int large = 1 << 20;
        for (int i = 0; i < 24; i++) {
            store.write(new WriteBatch().put(Space.BLOCKS, key(i), value(i, large)), Durability.LATER);
        }
        flip(".*blob", large, 3);
        for (int i = 0; i < 24; i++) {
            if (i % 10 != 3) {
                store.write(new WriteBatch().delete(Space.BLOCKS, key(i)), Durability.LATER);
            }
        }

        store.compact(Space.BLOCKS);
        assertThat(store.engine().damage().describe()).contains("a corrupt value");
        assertThat(ScanResult.of(store, Space.BLOCKS)).isEqualTo(new ScanResult(List.of(13, 23), List.of(3), 0));

        put(IntStream.of(3), large);
        store.compact(Space.BLOCKS);
        assertThat(store.engine().damage().describe()).isNull();
        assertThat(store.approximateBytes(Space.BLOCKS)).isLessThan(20L * large);
    }

    @Test
    void packCompactionMovesOnPastCorruptBlocksWhichStayCorrupt() throws IOException {
        put(IntStream.range(0, 20), PACKED);
        flip(".*seg", PACKED, 1);
        DiskFaults.truncate(folder.resolve("packs/000/1.seg"), 19L * PACKED + 1);
        store.write(new WriteBatch().deleteRange(Space.BLOCKS, key(3), key(19)), Durability.SYNC);

        store.compact(Space.BLOCKS);

        assertThat(ScanResult.of(store, Space.BLOCKS)).isEqualTo(new ScanResult(List.of(0, 2), List.of(1, 19), 0));
        store.write(new WriteBatch().delete(Space.BLOCKS, key(19)), Durability.SYNC);
        store.compact(Space.BLOCKS);
        assertThat(DiskFaults.files(folder, ".*seg"))
                .singleElement()
                .satisfies(pack -> assertThat(pack)
                        .hasSize(SegmentFormat.HEADER_BYTES
                                + 3L * (SegmentFormat.DESCRIPTION_BYTES + Integer.BYTES + PACKED)));
    }
}
