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
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.common.migration.Migrations;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.StoreFolder;
import org.pinion.spi.datastore.internal.SyncMark;
import org.pinion.spi.datastore.internal.SyncMark.Position;
import org.rocksdb.AbstractWalFilter;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;

/**
 * Checks a closed store without changing a byte. The engine itself opens a store that lacks files as an earlier or empty
 * one, and then deletes the files that this state does not need.
 */
final class StoreInspection {
    private static final String DATA_FILES = "\\d+\\.(sst|blob)";
    private static final String LOG_FILES = "\\d+\\.log";
    private static final int BLOB_FOOTER_BYTES = 32;
    private static final int BLOB_MAGIC = 0x00248F37;
    private static final int MAX_NAMED = 5;

    /** What is damaged. */
    enum Kind {
        /** The file that names the manifest. */
        CURRENT,
        /** The manifest, or a log that the tables are ahead of: the spaces no longer fit together. */
        HISTORY,
        /** Tables or blob files. */
        DATA_FILES,
        /** The newest log is missing or short; the store is consistent as of an earlier write. */
        LOG_CUT,
        /** A synced record of the log is corrupt; the store is consistent as of the write before. */
        LOG_CORRUPT,
        PACKS
    }

    /** A finding; the text names the files. */
    record Fault(Kind kind, String text) {}

    private final Path folder;
    private final Settings settings;
    private final @Nullable Position mark;
    private final List<Fault> faults = new ArrayList<>();

    /**
     * Inspects the store in a folder that the caller has claimed.
     *
     * @throws ClusterException {@code STORAGE} if a newer program wrote it
     */
    StoreInspection(Path folder, Settings settings) throws IOException, RocksDBException {
        this.folder = folder;
        this.settings = settings;
        mark = SyncMark.read(folder).orElse(null);
        if (isNew()) {
            return;
        }
        Path current = folder.resolve("CURRENT");
        String named = Files.exists(current) ? Files.readString(current, StandardCharsets.ISO_8859_1) : "";
        if (!named.matches("MANIFEST-\\d+\n")) {
            add(Kind.CURRENT, "the file CURRENT is " + (Files.exists(current) ? "empty or truncated" : "missing"));
        } else if (Files.notExists(folder.resolve(named.strip()))) {
            add(Kind.CURRENT, "the file " + named.strip() + " is missing");
        } else {
            inspectEngine();
        }
    }

    /** Empty if the store is intact or new. */
    List<Fault> faults() {
        return faults;
    }

    /** Also true if the first opening was interrupted before it could store anything. */
    private boolean isNew() throws IOException {
        return StoreFolder.list(folder, DATA_FILES + "|" + LOG_FILES + "|" + SyncMark.FILE + "|OPTIONS-\\d+")
                        .isEmpty()
                && new PackFiles(folder).isEmpty();
    }

    private void add(Kind kind, String text) {
        faults.add(new Fault(kind, text));
    }

    private void inspectEngine() throws IOException, RocksDBException {
        try (RocksEngine engine = RocksEngine.openReadOnly(
                folder,
                settings,
                tuning -> tuning.database().setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords))) {
            inspectFiles(engine);
            if (faults.isEmpty() && mark != null && engine.db().getLatestSequenceNumber() < mark.sequence()) {
                add(
                        Kind.LOG_CUT,
                        "its write-ahead log (*.log) is missing or truncated, and synced writes are lost with it");
            }
        } catch (RocksDBException e) {
            if (!RocksFailures.isCorruption(e)) {
                throw e;
            }
            inspectUpToBadRecord(e);
        }
    }

    /** A power loss may leave a bad record, too, but only behind the last synced one. */
    private void inspectUpToBadRecord(RocksDBException strictFailure) throws IOException, RocksDBException {
        try (ReplayedRecords replayed = new ReplayedRecords();
                RocksEngine engine = RocksEngine.openReadOnly(
                        folder, settings, tuning -> tuning.database().setWalFilter(replayed))) {
            inspectFiles(engine);
            if (mark == null || replayed.reached(engine) < mark.sequence()) {
                add(
                        Kind.LOG_CORRUPT,
                        "its write-ahead log has a corrupt record (" + strictFailure.getMessage()
                                + "), and all later writes are lost with it");
            }
        } catch (RocksDBException e) {
            if (!RocksFailures.isCorruption(e)) {
                throw e;
            }
            String message = String.valueOf(e.getMessage());
            if (message.contains(".sst")) {
                add(Kind.DATA_FILES, "a table is missing or unreadable (" + message + ")");
            } else {
                add(
                        Kind.HISTORY,
                        "its MANIFEST is unreadable or does not match its write-ahead logs (" + message + ")");
            }
        }
    }

    private void inspectFiles(RocksEngine engine) throws IOException, RocksDBException {
        Set<Path> live = new HashSet<>();
        engine.db().getLiveFiles(false).files.forEach(name -> live.add(pathOf(name)));
        if (mark == null ? looksCutShort(engine, live) : engine.oldestLog() < mark.oldestLog()) {
            add(Kind.HISTORY, "its MANIFEST file is truncated");
            return;
        }
        List<String> cut = new ArrayList<>();
        engine.db().getLiveFilesMetaData().stream()
                .filter(table -> pathOf(table.fileName()).toFile().length() != table.size())
                .forEach(
                        table -> cut.add(String.valueOf(pathOf(table.fileName()).getFileName())));
        cut.addAll(cutBlobFiles(engine, live));
        if (!cut.isEmpty()) {
            add(Kind.DATA_FILES, "these files are missing or truncated: " + some(cut));
        }
        if (engine.has(Space.META)) {
            inspectRows(new RocksReader(folder, engine));
        }
    }

    private void inspectRows(Datastore rows) {
        try {
            Migrations.formatOf(rows, folder);
        } catch (CorruptDataException e) {
            add(Kind.DATA_FILES, String.valueOf(e.getMessage()));
            return;
        }
        MissingFiles missing = new MissingFiles(rows, folder, false);
        if (missing.count() > 0) {
            add(Kind.PACKS, "these files are missing or truncated: " + some(missing.names()));
        }
    }

    private Path pathOf(String engineName) {
        return folder.resolve(engineName.substring(engineName.lastIndexOf('/') + 1));
    }

    /** For a store without a mark: tables that the manifest does not know, whose log is gone as well. */
    private boolean looksCutShort(RocksEngine engine, Set<Path> live) throws IOException, RocksDBException {
        if (live.containsAll(StoreFolder.list(folder, DATA_FILES))) {
            return false;
        }
        for (Path log : StoreFolder.list(folder, LOG_FILES)) {
            long number = Long.parseLong(String.valueOf(log.getFileName()).replace(".log", ""));
            if (Files.size(log) > 0 || number <= engine.oldestLog()) {
                return false;
            }
        }
        return true;
    }

    /** The engine gives only the total size of its blob files; if that differs, their footers tell which are cut. */
    private static List<String> cutBlobFiles(RocksEngine engine, Set<Path> live) throws IOException, RocksDBException {
        List<Path> blobs = live.stream()
                .filter(file -> file.toString().endsWith(".blob"))
                .sorted()
                .toList();
        long expected = engine.db().getAggregatedLongProperty("rocksdb.live-blob-file-size");
        List<String> cut = new ArrayList<>();
        if (blobs.stream().mapToLong(file -> file.toFile().length()).sum() != expected) {
            for (Path blob : blobs) {
                if (!hasFooter(blob)) {
                    cut.add(String.valueOf(blob.getFileName()));
                }
            }
        }
        return cut;
    }

    private static boolean hasFooter(Path blob) throws IOException {
        if (blob.toFile().length() < BLOB_FOOTER_BYTES) {
            return false;
        }
        try (RandomAccessFile file = new RandomAccessFile(blob.toFile(), "r")) {
            file.seek(file.length() - BLOB_FOOTER_BYTES);
            return Integer.reverseBytes(file.readInt()) == BLOB_MAGIC;
        }
    }

    private static String some(List<String> names) {
        return String.join(", ", names.subList(0, Math.min(MAX_NAMED, names.size())))
                + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
    }

    /** Follows the replay of the logs. The engine's own sequence number will not do: the manifest may be ahead of them. */
    private static final class ReplayedRecords extends AbstractWalFilter {
        private long last = -1;

        /** The sequence number of the last replayed write; if there was none, that of the tables. */
        long reached(RocksEngine engine) {
            return last < 0 ? engine.db().getLatestSequenceNumber() : last;
        }

        @Override
        public LogRecordFoundResult logRecordFound(
                long log, String name, org.rocksdb.WriteBatch batch, org.rocksdb.WriteBatch replacement) {
            try {
                last = Long.reverseBytes(ByteBuffer.wrap(batch.data()).getLong()) + batch.count() - 1;
                return LogRecordFoundResult.CONTINUE_UNCHANGED;
            } catch (RocksDBException e) {
                return new LogRecordFoundResult(org.rocksdb.WalProcessingOption.CORRUPTED_RECORD, false);
            }
        }

        @Override
        public void columnFamilyLogNumberMap(Map<Integer, Long> logs, Map<String, Integer> names) {}

        @Override
        public String name() {
            return "replayed records";
        }
    }
}
