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
package org.pinion.datastore.mvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.contract.ScanResult.key;
import static org.pinion.itests.testkit.contract.ScanResult.value;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.contract.ScanResult;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.Salvageable;
import org.pinion.spi.datastore.internal.SyncMark;

class DamagedFileTest {
    @TempDir
    Path folder;

    private Path write(boolean killed) throws IOException {
        Path where = folder.resolve("written");
        try (MvStore store = MvStore.open(where)) {
            for (int i = 0; i < 20; i++) {
                store.write(new WriteBatch().put(Space.PINS, key(i), value(i, 200)), Durability.SYNC);
            }
            return killed ? DiskFaults.copy(where, folder.resolve("killed")) : where;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "missing, false, true",
        "empty, false, true",
        "truncated, false, true",
        "truncated, true, true",
        "empty, false, false",
        "truncated, false, false"
    })
    void aDamagedStoreIsRefusedUntouchedAndOpensAfterItsSalvage(String how, boolean killed, boolean marked)
            throws IOException {
        Path where = write(killed);
        if (!marked) {
            Files.delete(where.resolve(SyncMark.FILE));
        }
        DiskFaults.damage(where.resolve("pinion.mv"), how);
        Map<String, String> before = DiskFaults.fingerprint(where);

        assertThatThrownBy(() -> MvStore.open(where))
                .hasMessageContainingAll("pinion.mv", "Nothing was changed", Salvageable.COMMAND);
        assertThat(DiskFaults.fingerprint(where)).isEqualTo(before);

        assertThat(MvInspection.salvage(where)).isNotEmpty();
        assertThat(DiskFaults.fingerprint(where.resolve("damaged-1"))).isEqualTo(before);
        try (MvStore store = MvStore.open(where)) {
            assertThat(ScanResult.of(store, Space.PINS).rows().size()).isBetween(how.equals("truncated") ? 1 : 0, 19);
        }
        assertThat(MvInspection.salvage(where)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "empty", "truncated"})
    void theMarkIsMadeAgain(String how) throws IOException {
        Path where = write(true);
        DiskFaults.damage(where.resolve(SyncMark.FILE), how);

        try (MvStore store = MvStore.open(where)) {
            assertThat(ScanResult.of(store, Space.PINS).rows()).hasSize(20);
        }
        assertThat(SyncMark.read(where)).isPresent();
    }

    @Test
    void aTornCommitBehindTheLastSyncIsNoDamage() throws IOException {
        Path where = write(true);
        byte[] mark = Files.readAllBytes(where.resolve(SyncMark.FILE));
        Path torn;
        try (MvStore store = MvStore.open(where)) {
            store.write(new WriteBatch().put(Space.PINS, key(20), value(20, 50_000)), Durability.SYNC);
            torn = DiskFaults.copy(where, folder.resolve("torn"));
        }
        Files.write(torn.resolve(SyncMark.FILE), mark);
        DiskFaults.truncate(torn.resolve("pinion.mv"), Files.size(torn.resolve("pinion.mv")) - 10_000);

        try (MvStore store = MvStore.open(torn)) {
            assertThat(ScanResult.of(store, Space.PINS).rows()).hasSize(20);
        }
    }

    @Test
    void aSalvagedBlockOutlivesItsDeletionUntilItIsReleased() throws IOException {
        Path where = folder.resolve("with a block");
        try (MvStore store = MvStore.open(where)) {
            store.write(new WriteBatch().put(Space.BLOCKS, key(0), value(0, 100)), Durability.SYNC);
            // The damage takes the later rows, as it may take the block's pin.
            for (int i = 0; i < 20; i++) {
                store.write(new WriteBatch().put(Space.NODE, key(i), value(i, 50_000)), Durability.SYNC);
            }
        }
        DiskFaults.damage(where.resolve("pinion.mv"), "truncated");
        assertThat(MvInspection.salvage(where)).isNotEmpty();

        try (MvStore store = MvStore.open(where)) {
            store.write(new WriteBatch().delete(Space.BLOCKS, key(0)), Durability.SYNC);
            assertThat(store.get(Space.BLOCKS, key(0))).isEqualTo(value(0, 100));
            assertThat(store.recovered().count()).isOne();

            store.recovered().release(store.recovered().page(new byte[0], 10));
            store.write(new WriteBatch().delete(Space.BLOCKS, key(0)), Durability.SYNC);
            assertThat(store.get(Space.BLOCKS, key(0))).isNull();
            assertThat(store.recovered().count()).isZero();
        }
    }
}
