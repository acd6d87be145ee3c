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
package org.pinion.cli.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pinion.cli.launcher.Providers;
import org.pinion.common.migration.Migrations;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;

/** Interrupts the migration of each stored peer. The acceptance tests read all content from the result of an undisturbed one. */
@Tag("slow")
class StoredMigrationsTest {
    private static final Path STORED =
            Path.of(System.getProperty("pinion.root"), "itests/acceptance/src/test/resources/stored");
    private static final byte[] FORMAT = "store/format".getBytes(StandardCharsets.US_ASCII);

    static List<String> archives() throws IOException {
        try (Stream<Path> files = Files.list(STORED)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".tgz"))
                    .sorted()
                    .toList();
        }
    }

    /** A store never reorders writes, so a crash that loses the last ones leaves the same rows as an earlier failure. */
    @ParameterizedTest
    @MethodSource("archives")
    void aMigrationThatStopsAfterAnyBatchOrIsKilledHalfwayEndsWithTheSameRows(String archive, @TempDir Path folder)
            throws Exception {
        Path data = unpack(archive, folder);
        AtomicInteger writes = new AtomicInteger();
        List<String> expected;
        try (OpenDatastore stored = open(data);
                OpenDatastore whole = copyOf(stored, folder.resolve("whole"))) {
            migrate(failingAfter(Integer.MAX_VALUE, whole, writes));
            assertThat(writes).hasValueGreaterThan(2);
            assertThat(Migrations.formatOf(whole, archive)).isEqualTo(Migrations.LAST);
            expected = rows(whole);

            for (int written = 0; written < writes.get(); written++) {
                try (OpenDatastore store = copyOf(stored, folder.resolve("copy" + written))) {
                    Datastore failing = failingAfter(written, store, new AtomicInteger());
                    assertThatThrownBy(() -> migrate(failing)).hasMessageContainingAll("disk full", "Nothing is lost");
                    migrate(store);
                    assertThat(rows(store)).as("after %d batches", written).isEqualTo(expected);
                }
            }

            whole.write(new WriteBatch().delete(Space.META, FORMAT), Datastore.Durability.SYNC);
            migrate(whole);
            assertThat(rows(whole)).as("after a salvage has lost the number").isEqualTo(expected);
        }

        killMigration(data, writes.get() / 2, folder);

        try (OpenDatastore stored = open(data)) {
            assertThat(Migrations.formatOf(stored, archive)).isLessThan(Migrations.LAST);
            migrate(stored);
            assertThat(rows(stored)).as("after the kill").isEqualTo(expected);
        }
    }

    @Test
    void theIndexOfTheOwnersMarksIsDeleted(@TempDir Path folder) {
        try (OpenDatastore store = open("mvstore", folder)) {
            List<String> kept = List.of("mpinion.claimed.by\0\0ada\0\0cid", "mpinion.other\0\0a\0\0cid");
            WriteBatch batch = new WriteBatch();
            Stream.concat(
                            kept.stream(),
                            Stream.of("mpinion.claimed\0\0name\0\0cid", "mpinion.owners\0\0object:1\0\0cid"))
                    .forEach(key -> batch.put(Space.INDEX, key.getBytes(StandardCharsets.US_ASCII), new byte[0]));
            store.write(batch, Datastore.Durability.SYNC);

            migrate(store);

            assertThat(store.scan(Space.INDEX, new byte[0], null)
                            .map(row -> new String(row.key(), StandardCharsets.US_ASCII))
                            .take(10))
                    .isEqualTo(kept);
        }
    }

    private static void killMigration(Path data, int afterBatches, Path folder)
            throws IOException, InterruptedException {
        Process migration = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-Djava.io.tmpdir=" + folder,
                        "-Dpinion.root=" + System.getProperty("pinion.root"),
                        HangingMigration.class.getName(),
                        data.toString(),
                        Integer.toString(afterBatches))
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(migration.inputReader().lines().anyMatch(HangingMigration.HANGS::equals))
                    .as("the migration has come halfway")
                    .isTrue();
        } finally {
            migration.toHandle().destroyForcibly();
            migration.waitFor();
        }
    }

    /** A process that migrates a datastore, and waits for its kill after a number of batches. */
    static final class HangingMigration {
        static final String HANGS = "The migration hangs.";

        private HangingMigration() {}

        public static void main(String[] arguments) throws IOException {
            Datastore store = open(Path.of(arguments[0]));
            try {
                migrate(failingAfter(Integer.parseInt(arguments[1]), store, new AtomicInteger()));
            } catch (ClusterException stopped) {
                System.out.println(HANGS);
                System.in.transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    private static Path unpack(String archive, Path folder) throws IOException, InterruptedException {
        Process tar =
                new ProcessBuilder("tar", "xzf", STORED.resolve(archive).toString(), "-C", folder.toString()).start();
        assertThat(tar.waitFor()).isZero();
        return folder.resolve(Files.exists(folder.resolve("data")) ? "data" : "pinion/data");
    }

    private static void migrate(Datastore store) {
        Migrations.run(store, "copy", line -> {});
    }

    private static Datastore failingAfter(int batches, Datastore store, AtomicInteger writes) {
        return new ForwardingDatastore(store) {
            @Override
            public void write(WriteBatch batch, Durability durability) {
                if (writes.getAndIncrement() >= batches) {
                    throw new ClusterException(ErrorCode.STORAGE, "disk full");
                }
                super.write(batch, durability);
            }
        };
    }

    private static OpenDatastore open(Path data) {
        return open(Files.exists(data.resolve("mvstore")) ? "mvstore" : "rocksdb", data);
    }

    private static OpenDatastore open(String engine, Path folder) {
        return Providers.one(DatastoreFactory.class, one -> one.name().equals(engine), engine)
                .open(folder, Map.of());
    }

    private static OpenDatastore copyOf(Datastore source, Path folder) {
        WriteBatch batch = new WriteBatch();
        spaces().forEach(space ->
                source.scan(space, new byte[0], null).forEach(row -> batch.put(space, row.key(), row.value())));
        OpenDatastore copy = open("mvstore", folder);
        copy.write(batch, Datastore.Durability.SYNC);
        return copy;
    }

    private static List<String> rows(Datastore store) {
        List<String> rows = new ArrayList<>();
        HexFormat hex = HexFormat.of();
        spaces().forEach(space -> store.scan(space, new byte[0], null)
                .forEach(row -> rows.add(space + " " + hex.formatHex(row.key()) + " " + hex.formatHex(row.value()))));
        return rows;
    }

    private static Stream<Space> spaces() {
        return Stream.of(Space.values()).filter(space -> space != Space.BLOCKS);
    }
}
