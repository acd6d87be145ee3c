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
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.StoreFolder;
import org.pinion.spi.datastore.SyncMark;

/**
 * Copies of the store as it was found with a corrupt write-ahead log, in {@code damaged-log-N} of its folder. Files that
 * never change are hard links. A copy is reported as a problem until the operator deletes it.
 */
final class DamagedLogs {
    static final String CODE = "datastore-log-damaged";

    private static final String PREFIX = "damaged-log-";

    private DamagedLogs() {}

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
                try (RandomAccessFile written = new RandomAccessFile(
                        Files.copy(file, copy.resolve(name)).toFile(), "rw")) {
                    written.getFD().sync();
                }
            }
        }
        PackFiles.preserve(folder, DiskIdentity.disksOf(folder, settings).values(), copy);
        StoreFolder.sync(copy);
        Files.deleteIfExists(folder.resolve(SyncMark.FILE));
        return copy;
    }

    static List<Path> list(Path folder) throws IOException {
        return StoreFolder.list(folder, PREFIX + "\\d+");
    }

    /** One line for people about those copies that still exist; null if none does. */
    static @Nullable String describe(List<Path> copies) {
        return copies.stream()
                .filter(Files::exists)
                .findFirst()
                .map(copy -> "the datastore's write-ahead log was corrupt, and the writes behind the damage are lost"
                        + " here; other peers supply what they have, so repeat the last pins and adds that only this"
                        + " peer had, then delete the copy of the damaged store, " + copy)
                .orElse(null);
    }
}
