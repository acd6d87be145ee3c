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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;
import org.pinion.common.migration.Migrations;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.Salvage;
import org.pinion.spi.datastore.internal.StoreFolder;
import org.pinion.spi.datastore.internal.SyncMark;
import org.pinion.spi.datastore.internal.SyncMark.Position;

/**
 * Checks a closed store without changing a byte, and salvages a damaged one. The engine itself opens an empty file as a new
 * store and a truncated one at an earlier commit, and then overwrites the rest.
 */
final class MvInspection {
    private MvInspection() {}

    /**
     * What is wrong with the store in a folder; null if it is intact or new.
     *
     * @throws ClusterException {@code STORAGE} if it is in use or a newer program wrote it
     */
    static @Nullable String fault(Path folder) throws IOException {
        Path path = folder.resolve(MvEngine.FILE);
        Optional<Position> mark = SyncMark.read(folder);
        if (path.toFile().length() == 0) {
            boolean isNew = mark.map(position -> position.sequence() == 0).orElse(Files.notExists(path));
            return isNew ? null : "the file " + path + " is " + (Files.exists(path) ? "empty" : "missing");
        }
        try (MvStore store = MvStore.openReadOnly(folder)) {
            MvEngine engine = store.engine();
            Map<String, Object> header = engine.file().getStoreHeader();
            long closedAt = header.containsKey("clean") ? DataUtils.readHexLong(header, "version", 0) : 0;
            long synced = Math.max(closedAt, mark.map(Position::sequence).orElse(0L));
            if (engine.version() < synced) {
                return "the file " + path + " is truncated or corrupt: commit " + synced + " was synced, but "
                        + engine.version() + " is the last complete one";
            }
            Stream.of(Space.values()).forEach(engine::map);
            Migrations.formatOf(store, folder);
            return null;
        } catch (CorruptDataException e) {
            return String.valueOf(e.getMessage());
        } catch (MVStoreException e) {
            if (!MvFailures.isCorruption(e)) {
                throw MvFailures.opening(path, e);
            }
            return "the file " + path + " cannot be read (" + e.getMessage() + ")";
        }
    }

    /** See {@link Salvageable#salvage}; {@code folder} is the store's own. */
    static List<String> salvage(Path folder) {
        List<String> report = new ArrayList<>();
        try {
            Path kept =
                    StoreFolder.isHalfReplaced(folder) ? StoreFolder.finishReplacing(folder) : rebuild(folder, report);
            if (kept != null) {
                report.add("the damaged store is kept in " + kept + "; delete it when all pins are pinned again");
            }
            return report;
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.STORAGE, "salvaging the datastore in " + folder + " failed: " + e, e);
        }
    }

    /** Returns the folder with the old files; null if the store is intact. */
    private static @Nullable Path rebuild(Path folder, List<String> report) throws IOException {
        String fault = fault(folder);
        if (fault != null) {
            report.add(fault);
        }
        try (MvStore source = openSource(folder)) {
            Salvage salvage = source == null ? null : new Salvage(source, Set.of());
            if (fault == null && (salvage == null || salvage.isIntact())) {
                return null;
            }
            return StoreFolder.replace(folder, target -> {
                try (MvStore copy = MvStore.open(target)) {
                    report.addAll(
                            salvage != null
                                    ? salvage.copyTo(copy)
                                    : List.of("no row can be read, so the store starts empty: "
                                            + Salvage.WITHOUT_PIN_SET));
                }
            });
        }
    }

    private static @Nullable MvStore openSource(Path folder) throws IOException {
        Path path = folder.resolve(MvEngine.FILE);
        try {
            return path.toFile().length() == 0 ? null : MvStore.openReadOnly(folder);
        } catch (MVStoreException e) {
            if (!MvFailures.isCorruption(e)) {
                throw MvFailures.opening(path, e);
            }
            return null;
        }
    }
}
