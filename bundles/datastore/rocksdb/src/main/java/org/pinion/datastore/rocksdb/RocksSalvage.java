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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.common.migration.PackMigration;
import org.pinion.datastore.rocksdb.StoreInspection.Fault;
import org.pinion.datastore.rocksdb.StoreInspection.Kind;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.Salvage;
import org.pinion.spi.datastore.internal.StoreFolder;
import org.pinion.spi.datastore.internal.SyncMark;
import org.rocksdb.RocksDBException;

/** Makes a damaged store open again, by the smallest step that will do. Segments are never copied. */
final class RocksSalvage {
    private final Path folder;
    private final Settings settings;
    private final List<String> report = new ArrayList<>();

    private RocksSalvage(Path folder, Settings settings) {
        this.folder = folder;
        this.settings = settings;
    }

    /** See {@link Salvageable#salvage}; {@code folder} is the store's own. */
    static List<String> run(Path folder, Settings settings) {
        if (Files.notExists(folder)) {
            return List.of();
        }
        RocksSalvage salvage = new RocksSalvage(folder, settings);
        try {
            FolderClaim claim = new FolderClaim(folder);
            try (claim) {
                salvage.run();
            }
        } catch (IOException | RocksDBException e) {
            throw RocksFailures.of("salvaging", folder, e);
        }
        return salvage.report;
    }

    private void run() throws IOException, RocksDBException {
        if (StoreFolder.isHalfReplaced(folder)) {
            keep(StoreFolder.finishReplacing(folder));
        }
        List<Fault> faults = new StoreInspection(folder, settings).faults();
        if (has(faults, Kind.CURRENT) && restoreCurrent()) {
            faults = new StoreInspection(folder, settings).faults();
        }
        faults.stream().filter(fault -> fault.kind() != Kind.PACKS).forEach(fault -> report.add(fault.text()));
        if (!faults.isEmpty() || Files.exists(folder.resolve("CURRENT"))) {
            rebuildIfDamaged(faults);
        }
        if (Files.exists(folder.resolve("CURRENT"))) {
            migrateFiles();
            acceptMissingFiles();
        }
    }

    /** An ordinary opening would refuse to migrate files that are incomplete. */
    private void migrateFiles() throws IOException, RocksDBException {
        try (RocksEngine engine = RocksEngine.openReadOnly(folder, settings, Tuning::database)) {
            if (!PackMigration.isDue(new RocksReader(folder, engine), folder)) {
                return;
            }
        }
        try (RocksStore rows = new RocksStore(folder, settings)) {
            PackMigration.run(rows, folder, true, report::add);
        }
    }

    private void acceptMissingFiles() throws RocksDBException {
        MissingFiles missing;
        try (RocksEngine engine = RocksEngine.openReadOnly(folder, settings, Tuning::database)) {
            missing = new MissingFiles(new RocksReader(folder, engine), folder, true);
        }
        if (missing.count() > 0) {
            try (RocksStore rows = new RocksStore(folder, settings)) {
                missing.accept(rows);
            }
            report.add(missing.count() + " segments are missing or truncated; their lost blocks now read as corrupt");
        }
    }

    private static boolean has(List<Fault> faults, Kind kind) {
        return faults.stream().anyMatch(fault -> fault.kind() == kind);
    }

    /** The inspection that follows shows whether the newest manifest is the right one. */
    private boolean restoreCurrent() throws IOException {
        Optional<String> newest = StoreFolder.list(folder, "MANIFEST-\\d+").stream()
                .map(file -> String.valueOf(file.getFileName()))
                .max(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
        if (newest.isEmpty()) {
            return false;
        }
        try (RandomAccessFile current =
                new RandomAccessFile(folder.resolve("CURRENT").toFile(), "rw")) {
            current.setLength(0);
            current.writeBytes(newest.get() + "\n");
            current.getFD().sync();
        }
        StoreFolder.sync(folder);
        report.add("CURRENT names " + newest.get() + " again");
        return true;
    }

    private void rebuildIfDamaged(List<Fault> faults) throws IOException, RocksDBException {
        Set<Space> incomplete = has(faults, Kind.HISTORY) ? EnumSet.allOf(Space.class) : EnumSet.noneOf(Space.class);
        RocksEngine engine = openSource(incomplete);
        if (engine == null) {
            report.add(
                    "no row can be read without the MANIFEST, so the store starts empty: " + Salvage.WITHOUT_PIN_SET);
            keep(StoreFolder.replace(folder, target -> {
                try (RocksStore empty = create(target)) {
                    CatalogRebuild.run(empty, DiskIdentity.disksOf(folder, settings), false);
                }
            }));
            return;
        }
        Path kept;
        try (engine) {
            Salvage salvage = new Salvage(new RocksReader(folder, engine), incomplete);
            if (salvage.isIntact() && faults.stream().allMatch(fault -> fault.kind() == Kind.PACKS)) {
                return;
            }
            kept = StoreFolder.replace(folder, target -> {
                try (RocksStore copy = create(target)) {
                    report.addAll(salvage.copyTo(copy));
                    CatalogRebuild.run(copy, DiskIdentity.disksOf(folder, settings), salvage.knowsAllBlocks());
                }
            });
        }
        keep(kept);
    }

    private RocksStore create(Path target) throws IOException {
        StoreFolder.create(target);
        return new RocksStore(target, settings);
    }

    /** Null if the engine cannot open it at all. Adds the spaces that lack rows to {@code incomplete}. */
    private @Nullable RocksEngine openSource(Set<Space> incomplete) throws RocksDBException {
        RocksEngine engine = tryOpen(Tuning::database);
        if (engine == null) {
            engine = tryOpen(tuning -> tuning.database().setParanoidChecks(false));
        }
        if (engine != null && engine.oldestLog() >= oldestLogOfMark()) {
            return engine;
        }
        incomplete.addAll(EnumSet.allOf(Space.class));
        return engine != null ? engine : tryOpen(tuning -> tuning.database().setBestEffortsRecovery(true));
    }

    private @Nullable RocksEngine tryOpen(RocksEngine.OptionsChoice options) throws RocksDBException {
        try {
            return RocksEngine.openReadOnly(folder, settings, options);
        } catch (RocksDBException e) {
            if (!RocksFailures.isCorruption(e)) {
                throw e;
            }
            return null;
        }
    }

    /** A truncated manifest shows as missing tables when it names some that a compaction has deleted since. */
    private long oldestLogOfMark() {
        try {
            return SyncMark.read(folder).map(SyncMark.Position::oldestLog).orElse(0L);
        } catch (IOException e) {
            return Long.MAX_VALUE;
        }
    }

    /** Compactions change the files that the old store needs, so it gets links to them. */
    private void keep(Path old) throws IOException {
        List<Path> elsewhere = PackFiles.preserve(
                folder, DiskIdentity.disksOf(folder, settings).values(), old);
        report.add("the damaged store is kept in " + old + "; delete it when all pins are pinned again");
        elsewhere.forEach(links ->
                report.add("its blocks on another disk are kept in " + links + "; delete that folder with it"));
    }
}
