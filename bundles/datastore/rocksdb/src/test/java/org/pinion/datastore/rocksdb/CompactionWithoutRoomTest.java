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
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/** The tables are larger than the free space, so that RocksDB cannot compact them and its level 0 grows. */
class CompactionWithoutRoomTest {
    /** The smallest disk on which RocksDB has its default table size. */
    private static final int DISK_MEBIBYTES = 1024;

    private static final int ROWS = 30_000;
    private static final int ROW_BYTES = 1000;
    private static final int FREE_BYTES = 14_000_000;

    /** By default RocksDB delays flushes from 20 tables in level 0, and stops writes at 36. */
    private static final int FLUSHES = 40;

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Random random = new Random(1);

    @Test
    @Tag("slow")
    void deletionsGoOnAndACompactionFailsInsteadOfWaitingForRoom(@TempDir Path place) throws IOException {
        Optional<SmallDisk> mounted = SmallDisk.mount(place, DISK_MEBIBYTES);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get();
                RocksStore store =
                        new RocksStore(Files.createDirectory(disk.folder().resolve("store")), Settings.DEFAULT)) {
            List<byte[]> keys = fill(store);
            Path filler = disk.fill();
            try (FileChannel channel = FileChannel.open(filler, StandardOpenOption.WRITE)) {
                channel.truncate(channel.size() - FREE_BYTES);
            }
            try {
                assertTimeoutPreemptively(PATIENCE, () -> deleteWithoutRoom(store, keys));
            } finally {
                Files.delete(filler);
            }

            Await.until(
                    "writes are at full speed",
                    PATIENCE,
                    () -> store.stalledTo() == 0 ? "" : "they are delayed",
                    () -> "");
            store.compact(Space.BLOCKS);

            assertThat(keys.subList(0, FLUSHES)).noneMatch(key -> store.contains(Space.BLOCKS, key));
            assertThat(keys.subList(FLUSHES, ROWS)).allMatch(key -> store.contains(Space.BLOCKS, key));
        }
    }

    private static void deleteWithoutRoom(Datastore store, List<byte[]> keys) {
        deleteAndFlush(store, keys.get(0));
        assertThatThrownBy(() -> store.compact(Space.BLOCKS)).hasMessageStartingWith("disk full");
        // After that failure, RocksDB checks the free space before it begins.
        assertThatThrownBy(() -> store.compact(Space.BLOCKS)).hasMessageContaining("needs more room than its disk has");

        keys.subList(1, FLUSHES).forEach(key -> deleteAndFlush(store, key));

        assertThatThrownBy(() -> store.compact(Space.BLOCKS)).hasMessageContaining("needs more room than its disk has");
    }

    private static void deleteAndFlush(Datastore store, byte[] key) {
        store.write(new WriteBatch().delete(Space.BLOCKS, key), Durability.UNLOGGED);
        store.sync();
    }

    private List<byte[]> fill(Datastore store) {
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < ROWS; i++) {
            keys.add(bytes(34));
            store.write(new WriteBatch().put(Space.BLOCKS, keys.get(i), bytes(ROW_BYTES)), Durability.UNLOGGED);
        }
        store.compact(Space.BLOCKS);
        return keys;
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}
