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
package org.pinion.itests.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.pinion.datastore.rocksdb.LimitedStores;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DiskSetting;

/** Writes the blocks of one large add to a datastore with one and with four data disks, whose rates are limited. */
final class DisksBench {
    private static final int MEGABYTES = Integer.getInteger("disks.megabytes", 512);
    private static final int DISK_MEGABYTES_PER_SECOND = Integer.getInteger("disks.rate", 25);
    private static final int BLOCK_BYTES = 256 << 10;
    private static final long BLOCKS = MEGABYTES * 1_000_000L / BLOCK_BYTES;

    private final Path folder;
    private final Table table;

    DisksBench(Path folder, Table table) {
        this.folder = folder;
        this.table = table;
    }

    void run() throws IOException {
        double one = seconds(1);
        double four = seconds(4);
        table.row("one disk of " + DISK_MEGABYTES_PER_SECOND + " MB/s", "MB/s", MEGABYTES / one);
        table.row("four such disks", "MB/s", MEGABYTES / four);
        table.row("    against one", "times", one / four);
    }

    private double seconds(int count) throws IOException {
        Path root = folder.resolve(String.valueOf(count));
        List<DiskSetting> disks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            disks.add(new DiskSetting(Files.createDirectories(root.resolve("disk" + i)), 0, false));
        }

        ExecutorService flusher = Executors.newFixedThreadPool(2 * count);
        try (OpenDatastore store =
                LimitedStores.open(root.resolve("index"), disks, DISK_MEGABYTES_PER_SECOND * 1_000_000L, flusher)) {
            return Bench.seconds(() -> write(store));
        } finally {
            flusher.shutdown();
        }
    }

    private static void write(Datastore store) {
        byte[] block = new byte[BLOCK_BYTES];
        new SplittableRandom(1).nextBytes(block);
        for (long i = 0; i < BLOCKS; i++) {
            byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(i).array();
            store.write(new WriteBatch().put(Space.BLOCKS, key, block), Datastore.Durability.UNLOGGED);
        }
        store.sync();
    }
}
