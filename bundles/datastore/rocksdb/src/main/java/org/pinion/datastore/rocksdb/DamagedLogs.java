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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.FileLayer.Access;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.datastore.internal.StoreFolder;
import org.pinion.spi.datastore.internal.SyncMark;

/**
 * Copies of the store as it was found with a corrupt write-ahead log, in {@code damaged-log-N} of its folder. Files that
 * never change are hard links. A copy is reported as a problem until the operator deletes it.
 */
final class DamagedLogs {
    static final String CODE = "datastore-log-damaged";

    private static final String PREFIX = "damaged-log-";

    private final DiskSet disks;
    /** The size in bytes of each folder that was kept. */
    private final Map<Path, Long> kept = new ConcurrentSkipListMap<>();

    /** Measures the copies in an open store, and their folders on the disks that can be read. */
    DamagedLogs(DiskSet disks) {
        this.disks = disks;
        for (BlockDisk disk : disks.all()) {
            try {
                measure(disk, disk.folder());
                measure(disk, disk.files().folder());
            } catch (IOException e) {
                // The disk is reported as failed.
            }
        }
    }

    private void measure(BlockDisk disk, Path parent) throws IOException {
        for (Path copy : disk.io().call(Access.READ, parent, () -> StoreFolder.list(parent, PREFIX + "[-\\d]+"))) {
            kept.put(copy, disk.io().call(Access.READ, copy, () -> {
                try (Stream<Path> files = Files.walk(copy)) {
                    return files.filter(Files::isRegularFile)
                            .mapToLong(file -> file.toFile().length())
                            .sum();
                }
            }));
        }
    }

    /** Makes a copy, and lets the store open without the lost writes. */
    static Path preserve(Path folder, Settings settings) throws IOException {
        Path copy = StoreFolder.unusedName(folder, PREFIX);
        StoreFolder.create(copy);
        for (Path file : StoreFolder.list(
                folder, "\\d+\\.(sst|blob|log)|(MANIFEST|OPTIONS)-\\d+|CURRENT|IDENTITY|" + SyncMark.FILE)) {
            String name = String.valueOf(file.getFileName());
            if (name.contains(".")) {
                Files.createLink(copy.resolve(name), file);
            } else {
                DurableFiles.sync(Files.copy(file, copy.resolve(name)));
            }
        }
        PackFiles.preserve(folder, DiskIdentity.disksOf(folder, settings).values(), copy);
        StoreFolder.sync(copy);
        Files.deleteIfExists(folder.resolve(SyncMark.FILE));
        return copy;
    }

    /** Forgets the folders that the operator has deleted. It may wait for the timeout of a data disk. */
    void refresh() {
        for (BlockDisk disk : disks.all()) {
            kept.keySet().removeIf(copy -> copy.startsWith(disk.folder()) && disk.isReadable() && isGone(disk, copy));
        }
    }

    private static boolean isGone(BlockDisk disk, Path copy) {
        try {
            return disk.io().call(Access.READ, copy, () -> Files.notExists(copy));
        } catch (IOException e) {
            return false;
        }
    }

    /** One line for people about the folders; null if there are none. Never blocks. */
    @Nullable
    String describe() {
        if (kept.isEmpty()) {
            return null;
        }

        return "the datastore's write-ahead log was corrupt, and the writes behind the damage are lost here. Repeat the last pins and adds that only this peer had, then delete "
                + kept.entrySet().stream()
                        .map(copy -> copy.getKey() + " (" + copy.getValue() + " bytes)")
                        .collect(Collectors.joining(", "));
    }
}
