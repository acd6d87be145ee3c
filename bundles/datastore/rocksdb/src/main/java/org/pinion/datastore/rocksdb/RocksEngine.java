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
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.IoCause;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** One opening of RocksDB with its column families and the native objects that must live as long. */
final class RocksEngine implements AutoCloseable {
    private final Path folder;
    private final RocksDB db;
    private final Tuning tuning;
    private final List<ColumnFamilyHandle> handles;
    private final Map<Space, ColumnFamilyHandle> families = new EnumMap<>(Space.class);

    private RocksEngine(Path folder, RocksDB db, Tuning tuning, List<String> names, List<ColumnFamilyHandle> handles) {
        this.folder = folder;
        this.db = db;
        this.tuning = tuning;
        this.handles = handles;
        for (int i = 0; i < names.size(); i++) {
            Space space = spaceOf(names.get(i));
            if (space != null) {
                families.put(space, handles.get(i));
            }
        }
    }

    /**
     * Opens for writing, which deletes every file that the manifest does not name: see {@link StoreInspection}.
     *
     * @param uncompacted the spaces that the engine must not compact by itself
     */
    static RocksEngine open(Path folder, Settings settings, Set<Space> uncompacted)
            throws RocksDBException, IOException {
        List<String> names = familyNames(folder);
        Stream.of(Space.values())
                .map(RocksEngine::familyName)
                .filter(name -> !names.contains(name))
                .forEach(names::add);
        long tableBytes = 0;
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(folder, "*.sst")) {
            for (Path table : tables) {
                tableBytes += table.toFile().length();
            }
        }
        Tuning tuning = new Tuning(settings, tableBytes, folder.toFile().getTotalSpace());
        try {
            List<ColumnFamilyHandle> handles = new ArrayList<>();
            DBOptions options = tuning.database();
            RocksDB db = RocksDB.open(options, folder.toString(), descriptors(names, tuning, uncompacted), handles);
            return new RocksEngine(folder, db, tuning, names, handles);
        } catch (RocksDBException e) {
            tuning.close();
            throw e;
        }
    }

    /** Picks the options of an opening. */
    @FunctionalInterface
    interface OptionsChoice {
        DBOptions of(Tuning tuning) throws RocksDBException;
    }

    /** Opens without changing any file; the options say how much damage is tolerated. */
    static RocksEngine openReadOnly(Path folder, Settings settings, OptionsChoice choice) throws RocksDBException {
        List<String> names = familyNames(folder);
        Tuning tuning = new Tuning(settings);
        try {
            List<ColumnFamilyHandle> handles = new ArrayList<>();
            DBOptions options = choice.of(tuning).setCreateIfMissing(false);
            RocksDB db =
                    RocksDB.openReadOnly(options, folder.toString(), descriptors(names, tuning, Set.of()), handles);
            return new RocksEngine(folder, db, tuning, names, handles);
        } catch (RocksDBException e) {
            tuning.close();
            throw e;
        }
    }

    private static List<String> familyNames(Path folder) throws RocksDBException {
        loadLibrary();
        List<String> names = new ArrayList<>();
        try (Options plain = new Options()) {
            for (byte[] name : RocksDB.listColumnFamilies(plain, folder.toString())) {
                names.add(new String(name, StandardCharsets.UTF_8));
            }
        }
        if (names.isEmpty()) {
            names.add(new String(RocksDB.DEFAULT_COLUMN_FAMILY, StandardCharsets.UTF_8));
        }
        return names;
    }

    private static void loadLibrary() {
        try {
            RocksDB.loadLibrary();
        } catch (LinkageError | RuntimeException e) {
            IoCause cause = IoCause.of(e);
            if (cause != IoCause.OTHER) {
                throw new ClusterException(
                        ErrorCode.STORAGE,
                        "cannot load the native library of RocksDB: " + e.getMessage() + "; " + cause.advice(),
                        e);
            }
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "no native library of RocksDB for " + System.getProperty("os.name") + " "
                            + System.getProperty("os.arch") + ": " + e.getMessage()
                            + "; use another datastore section",
                    e);
        }
    }

    private static List<ColumnFamilyDescriptor> descriptors(List<String> names, Tuning tuning, Set<Space> uncompacted) {
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (String name : names) {
            Space space = spaceOf(name);
            ColumnFamilyOptions options = space == null
                    ? tuning.unknown()
                    : tuning.family(space).setDisableAutoCompactions(uncompacted.contains(space));
            descriptors.add(new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.UTF_8), options));
        }
        return descriptors;
    }

    private static String familyName(Space space) {
        return space.name().toLowerCase(Locale.ROOT);
    }

    private static @Nullable Space spaceOf(String family) {
        return Stream.of(Space.values())
                .filter(space -> familyName(space).equals(family))
                .findAny()
                .orElse(null);
    }

    /** The space that a table belongs to; null if it is of another column family. */
    static @Nullable Space spaceOf(LiveFileMetaData table) {
        return spaceOf(new String(table.columnFamilyName(), StandardCharsets.UTF_8));
    }

    RocksDB db() {
        return db;
    }

    List<ColumnFamilyHandle> handles() {
        return handles;
    }

    /** A read-only opening lacks the families that the manifest does not have. */
    boolean has(Space space) {
        return families.containsKey(space);
    }

    ColumnFamilyHandle family(Space space) {
        ColumnFamilyHandle family = families.get(space);
        if (family == null) {
            throw new CorruptDataException("the manifest lacks the column family " + familyName(space), null, null);
        }
        return family;
    }

    /** The native method throws this exception without declaring it. */
    boolean exists(Space space, byte[] key) throws RocksDBException {
        return db.keyExists(family(space), key);
    }

    /** Of the tables, blob files and memtables of a space. */
    long bytes(Space space) throws RocksDBException {
        ColumnFamilyHandle family = family(space);
        return db.getLongProperty(family, "rocksdb.live-sst-files-size")
                + db.getLongProperty(family, "rocksdb.live-blob-file-size")
                + db.getLongProperty(family, "rocksdb.cur-size-all-mem-tables");
    }

    /** Writes the memtables of some families to tables, and waits for that. */
    void flush(List<ColumnFamilyHandle> some) throws RocksDBException {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            // Otherwise a flush waits until a crowded level 0 is compacted, which on a full disk never happens.
            db.flush(options.setAllowWriteStall(mayLackRoomToCompact()), some);
        }
    }

    /** Whether level 0 of a space has grown far beyond its usual size while the disk is too full to compact it. */
    boolean isWaitingForRoomToCompact(Space space) throws RocksDBException {
        return Integer.parseInt(db.getProperty(family(space), "rocksdb.num-files-at-level0"))
                        >= Tuning.CROWDED_LEVEL0_TABLES
                && mayLackRoomToCompact();
    }

    private boolean mayLackRoomToCompact() throws RocksDBException {
        return folder.toFile().getUsableSpace()
                < db.getAggregatedLongProperty("rocksdb.live-sst-files-size") + Tuning.COMPACTION_HEADROOM_BYTES;
    }

    /** Reads a figure of the engine. */
    @FunctionalInterface
    interface Measurement {
        long of(RocksDB db) throws RocksDBException;
    }

    /** The number of the oldest write-ahead log that the manifest needs. */
    long oldestLog() throws RocksDBException {
        return db.getLongProperty("rocksdb.min-log-number-to-keep");
    }

    @Override
    public void close() throws RocksDBException {
        try (tuning) {
            handles.forEach(ColumnFamilyHandle::close);
            db.closeE();
        }
    }
}
