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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.contract.ScanResult;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.Salvageable;
import org.pinion.spi.datastore.internal.StoreFolder;
import org.pinion.spi.datastore.internal.SyncMark;
import org.pinion.spi.health.Problem;

class DamagedFilesTest {
    private static final int PACKED = 32 << 10;
    private static final int BLOB = 8 << 10;

    @TempDir
    Path folder;

    private Path where;

    /** Pins 0 to 9 are in tables and 10 to 29 in the log, unless the store was closed. */
    private void write(boolean killed) throws IOException {
        where = folder.resolve("written");
        try (PackingStore store = open()) {
            pins(store, 0, 10);
            for (int i = 0; i < 10; i++) {
                store.write(new WriteBatch().put(Space.BLOCKS, key(i), value(i, PACKED)), Durability.UNLOGGED);
                store.write(new WriteBatch().put(Space.BLOCKS, key(100 + i), value(i, BLOB)), Durability.LATER);
            }
            store.sync();
            store.compact(Space.TRACKER);
            pins(store, 10, 30);
            if (killed) {
                store.sync();
                where = DiskFaults.copy(
                        where,
                        Files.createDirectories(folder.resolve("pinion/data")).resolve("rocksdb"));
                return;
            }
        }
        where = Files.move(
                where, Files.createDirectories(folder.resolve("pinion/data")).resolve("rocksdb"));
    }

    private static void pins(Datastore store, int from, int to) {
        for (int i = from; i < to; i++) {
            store.write(new WriteBatch().put(Space.PINS, key(i), value(i, 200)), Durability.SYNC);
        }
    }

    private PackingStore open() {
        return PackingStore.open(where, Settings.DEFAULT, Runnable::run);
    }

    private RocksDatastore component() {
        return new RocksDatastore(new TestFolder(folder), new ManualExecutors(), Map.of());
    }

    private List<String> salvage() {
        return RocksSalvage.run(where, Settings.DEFAULT);
    }

    private void assertRefusedUntouched(String named) throws IOException {
        Map<String, String> before = DiskFaults.fingerprint(where);
        assertThatThrownBy(this::open)
                .hasMessageContainingAll(where.toString(), named, "Nothing was changed", Salvageable.COMMAND);
        assertThatThrownBy(this::component).hasMessageContaining("Nothing was changed");
        assertThat(DiskFaults.fingerprint(where)).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({
        "CURRENT, missing, CURRENT, false, 30",
        "CURRENT, empty, CURRENT, true, 30",
        "CURRENT, truncated, CURRENT, false, 30",
        "MANIFEST.*, missing, MANIFEST, false, 0",
        "MANIFEST.*, empty, MANIFEST, false, 0",
        "MANIFEST.*, truncated, MANIFEST, false, 0",
        "MANIFEST.*, truncated, MANIFEST, true, 0",
        ".*sst, missing, .sst, false, 0",
        ".*sst, empty, .sst, true, 0",
        ".*sst, truncated, .sst, false, 0",
        ".*blob, missing, .blob, false, 30",
        ".*blob, empty, .blob, true, 30",
        ".*blob, truncated, .blob, false, 30",
        ".*seg, missing, 1.seg, false, 30",
        ".*seg, empty, 1.seg, true, 30",
        ".*seg, truncated, 1.seg, false, 30",
        ".*log, missing, log, true, 10",
        ".*log, empty, log, true, 10",
        ".*log, truncated, log, true, 20"
    })
    @Tag("slow")
    void aDamagedStoreIsRefusedUntouchedAndOpensAfterItsSalvage(
            String file, String how, String named, boolean killed, int pinsLeft) throws IOException {
        write(killed);
        DiskFaults.damage(DiskFaults.largest(where, file), how);
        Map<String, String> data = DiskFaults.fingerprint(where);
        data.keySet().removeIf(name -> !name.matches(".*(sst|blob|seg)"));

        assertRefusedUntouched(named);

        assertThat(salvage()).isNotEmpty();
        assertThat(DiskFaults.fingerprint(where).values()).containsAll(data.values());
        try (PackingStore store = open()) {
            assertThat(ScanResult.of(store, Space.PINS))
                    .isEqualTo(
                            new ScanResult(IntStream.range(0, pinsLeft).boxed().toList(), List.of(), 0));
            if (!file.startsWith("MANIFEST")) {
                assertThat(corruptOnGet(store, Space.BLOCKS, 10, PACKED))
                        .hasSize(!file.endsWith("seg") ? 0 : how.equals("truncated") ? 6 : 10);
            }
        }
        assertThat(salvage()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "empty", "truncated"})
    @Tag("slow")
    void filesWithoutDataAreMadeAgain(String how) throws IOException {
        write(false);
        for (String name : List.of("OPTIONS.*", "IDENTITY", "LOCK", "LOG", "SYNCED", ".*log")) {
            for (Path file : DiskFaults.files(where, name)) {
                DiskFaults.damage(file, how);
            }
            try (PackingStore store = open()) {
                assertThat(ScanResult.of(store, Space.PINS).rows()).as(name).hasSize(30);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void noTruncationOfTheManifestCostsAFile(boolean marked) throws IOException {
        write(false);
        if (!marked) {
            Files.delete(where.resolve(SyncMark.FILE));
        }
        Path manifest = DiskFaults.largest(where, "MANIFEST.*");
        for (long length = Files.size(manifest) - 40; length > 0; length -= 61) {
            DiskFaults.truncate(manifest, length);
            Map<String, String> before = DiskFaults.fingerprint(where);
            assertThatThrownBy(this::open).as("%d bytes", length).hasMessageContaining("Nothing was changed");
            assertThat(DiskFaults.fingerprint(where)).isEqualTo(before);
        }
    }

    @Test
    void packsAloneAreNotANewStore() throws IOException {
        write(false);
        for (Path file : StoreFolder.list(where, "(?!packs).*")) {
            Files.delete(file);
        }

        assertRefusedUntouched("CURRENT");
    }

    @Test
    void segmentNumbersAreNotReusedSoLostSegmentsCanBePutBack() throws IOException {
        write(false);
        Path away = Files.move(where.resolve("packs"), folder.resolve("away"));
        assertRefusedUntouched("packs/000/1.seg");

        assertThat(salvage()).singleElement().asString().contains("1 segments are missing");
        try (PackingStore store = open()) {
            store.write(new WriteBatch().put(Space.BLOCKS, key(10), value(10, PACKED)), Durability.UNLOGGED);
        }
        Files.move(away.resolve("000/1.seg"), where.resolve("packs/000/1.seg"));

        try (PackingStore store = open()) {
            assertThat(corruptOnGet(store, Space.BLOCKS, 11, PACKED)).isEmpty();
            store.write(new WriteBatch().deleteRange(Space.BLOCKS, key(0), key(11)), Durability.SYNC);
            store.compact(Space.BLOCKS);
        }
        try (PackingStore store = open()) {
            store.write(new WriteBatch().put(Space.BLOCKS, key(0), value(0, PACKED)), Durability.UNLOGGED);
        }
        assertThat(DiskFaults.files(where, ".*seg")).containsExactly(where.resolve("packs/000/3.seg"));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 20, 29})
    @Tag("slow")
    void aFlippedBitInTheLogIsAProblemUntilTheKeptCopyIsDeleted(int pin) throws IOException {
        write(true);
        Path log = DiskFaults.largest(where, ".*log");
        DiskFaults.flipBit(log, DiskFaults.find(log, value(pin, 200)));
        Map<String, String> damaged = DiskFaults.fingerprint(where);
        assertThatThrownBy(this::open).hasMessageContaining("corrupt record");
        assertThat(DiskFaults.fingerprint(where)).isEqualTo(damaged);

        component().close();
        RocksDatastore restarted = component();

        try {
            assertThat(ScanResult.of(restarted, Space.PINS).rows()).hasSize(pin);
            assertThat(restarted.problems()).extracting(Problem::code).containsExactly("datastore-log-damaged");
            damaged.keySet().removeAll(List.of("LOG", "LOCK"));
            assertThat(DiskFaults.fingerprint(where.resolve("damaged-log-1"))).isEqualTo(damaged);
            Files.move(where.resolve("damaged-log-1"), folder.resolve("gone"));
            assertThat(restarted.problems()).isEmpty();
        } finally {
            restarted.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTornWriteBehindTheLastSyncIsNoDamage(boolean zeroFilled) throws IOException {
        where = folder.resolve("written");
        try (PackingStore store = open()) {
            pins(store, 0, 5);
            store.write(new WriteBatch().put(Space.PINS, key(5), value(5, 9_000)), Durability.LATER);
            where = DiskFaults.copy(where, folder.resolve("torn"));
        }
        Path log = DiskFaults.largest(where, ".*log");
        long length = Files.size(log);
        DiskFaults.truncate(log, 4096);
        DiskFaults.truncate(log, zeroFilled ? length : 4096);

        try (PackingStore store = open()) {
            assertThat(ScanResult.of(store, Space.PINS).rows()).hasSize(5);
        }
    }

    @Test
    void aMissingLogThatIsNotTheNewestIsNoticed() throws IOException {
        where = folder.resolve("written");
        try (PackingStore store = open()) {
            pins(store, 0, 5);
            store.write(new WriteBatch().put(Space.BLOCKS, key(0), key(0)), Durability.UNLOGGED);
            store.sync();
            pins(store, 5, 10);
            where = DiskFaults.copy(where, folder.resolve("killed"));
        }
        assertThat(DiskFaults.files(where, ".*log")).hasSize(2);
        Files.delete(DiskFaults.files(where, ".*log").get(0));

        assertThatThrownBy(this::open).hasMessageContaining("Nothing was changed");
        assertThat(salvage()).anyMatch(line -> line.contains("the pin set is incomplete and was left out"));
        open().close();
    }

    @Test
    void anInterruptedSalvageIsRefusedAndThenCompleted() throws IOException {
        write(false);
        Path built = Files.createDirectory(where.resolve("salvage.built"));
        try (RocksStore rows = new RocksStore(built, Settings.DEFAULT)) {
            pins(rows, 0, 3);
        }
        Files.move(
                where.resolve("CURRENT"),
                Files.createDirectory(where.resolve("salvage.old")).resolve("CURRENT"));
        assertRefusedUntouched("interrupted");

        salvage();

        try (PackingStore store = open()) {
            assertThat(ScanResult.of(store, Space.PINS).rows()).hasSize(3);
        }
        where = where.resolve("damaged-1");
        try (PackingStore old = open()) {
            assertThat(corruptOnGet(old, Space.BLOCKS, 10, PACKED)).isEmpty();
        }
    }
}
