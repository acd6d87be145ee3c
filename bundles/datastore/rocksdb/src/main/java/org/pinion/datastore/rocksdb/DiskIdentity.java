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

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.datastore.internal.StoreFolder;

/**
 * The file {@code pinion-disk}, which distinguishes a data disk from its bare mount point and from the disks of other stores.
 *
 * @param id a random positive number, in the first line
 * @param store the folder of the store that last used the disk, in the second line; may be empty
 */
record DiskIdentity(long id, String store) {
    static final String FILE = "pinion-disk";

    private static final int MAX_BYTES = 8192;
    private static final long MAX_ID = 999_999_999_999_999_999L;

    static DiskIdentity create(Path store) {
        return new DiskIdentity(
                1 + Math.floorMod(UUID.randomUUID().getLeastSignificantBits(), MAX_ID), store.toString());
    }

    /** Returns null if the folder has no such file. */
    static @Nullable DiskIdentity read(Path disk) throws IOException {
        Path file = disk.resolve(FILE);
        if (Files.notExists(file)) {
            return null;
        }
        try (InputStream in = new FileInputStream(file.toFile())) {
            List<String> lines = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            if (lines.isEmpty() || !lines.get(0).matches("[1-9]\\d{0,17}")) {
                throw new IOException(file + " is damaged");
            }
            return new DiskIdentity(Long.parseLong(lines.get(0)), lines.size() > 1 ? lines.get(1) : "");
        }
    }

    /** The configured disks that can be read and name a store, by their IDs. It needs no row of that store. */
    static Map<Long, Path> disksOf(Path store, Settings settings) {
        return disksOf(store, settings, false);
    }

    /** With {@code orphans}, also those that name a store which is gone. Only an operator can know that they are this one's. */
    static Map<Long, Path> disksOf(Path store, Settings settings, boolean orphans) {
        Path own = DiskSet.normalized(store);
        Map<Long, Path> disks = new HashMap<>();
        for (DiskSetting setting : settings.disks()) {
            try {
                DiskIdentity identity = read(setting.folder());
                if (identity != null && (orphans ? !identity.isUsedByOtherThan(own) : identity.names(own))) {
                    disks.put(identity.id(), DiskSet.normalized(setting.folder()));
                }
            } catch (IOException e) {
                // The open store reports this disk as failed.
            }
        }
        return disks;
    }

    /** Writes the file and the folder for segments durably, which also shows that the disk is writable. */
    void write(Path disk) throws IOException {
        DurableFiles.replace(
                disk.resolve(FILE), out -> out.write((id + "\n" + store + "\n").getBytes(StandardCharsets.UTF_8)));
        StoreFolder.create(new PackFiles(disk).folder());
    }

    boolean names(Path folder) {
        return store.equals(folder.toString());
    }

    /** Whether the store in {@code folder} was copied, not moved. Two stores on one disk would delete each other's segments. */
    boolean isUsedByOtherThan(Path folder) throws IOException {
        return !store.isEmpty()
                && !names(folder)
                && new File(store, "CURRENT").exists()
                && !Files.isSameFile(Path.of(store), folder);
    }
}
