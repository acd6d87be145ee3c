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

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Properties;
import org.pinion.common.PeerSize;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.Space;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;
import org.rocksdb.WALRecoveryMode;

/**
 * RocksDB's options for this load, measured on two cores with a heap of 256 MB. Owns the native objects behind them:
 * close it after the database.
 */
final class Tuning implements AutoCloseable {
    private static final long KIB = 1024;
    private static final long MIB = 1024 * KIB;

    /** Small, so that also an almost full disk has room for what is left in one that is emptied. */
    static final long BLOB_FILE_BYTES = 16 * MIB;

    /**
     * Options at all times but that of a requested compaction: keys are hashes, so that every ordinary compaction would
     * move blobs that are in use, and write them several times.
     */
    static final MutableColumnFamilyOptions LEAVE_BLOBS = MutableColumnFamilyOptions.builder()
            .setEnableBlobGarbageCollection(false)
            .build();

    /** After a full disk, RocksDB begins a compaction only with this much free beyond its input: the memtables of the largest family. */
    static final long COMPACTION_HEADROOM_BYTES = 32 * MIB;

    /** RocksDB compacts level 0 from 4 tables on, and slows writes down from 20 on. */
    static final int CROWDED_LEVEL0_TABLES = 16;

    /** A fiftieth of a memtable of rows of 150 bytes is more than 20 bits for each. */
    private static final double MEMTABLE_FILTER_SHARE = 0.02;

    /** The part of the cache in which rows cannot displace indexes and filters. */
    private static final double INDEX_SHARE = 0.8;

    /**
     * From this size of all tables on, their indexes and filters would take more than about 100 MB of memory. Partitioning them
     * bounds that, but makes a lookup 50 to 90% slower.
     */
    static final long LARGE_TABLE_BYTES = 4096 * MIB;

    /** Half the size of a table, so that a store can double before it has to reopen tables for its lookups. */
    private static final long BYTES_PER_OPEN_FILE = 32 * MIB;

    private static final int MAX_DEFAULT_OPEN_FILES = 8192;

    /** Below this size a disk has no room for preallocated logs, nor for compactions of RocksDB's default size. */
    private static final long SMALL_DISK_BYTES = 1024 * MIB;

    /** A compaction on a small disk reads about {@link #TABLES_PER_COMPACTION} tables, which is an eighth of the reserve. */
    private static final int TABLES_PER_RESERVE = 64;

    private static final int TABLES_PER_COMPACTION = 8;
    private static final long MIN_TABLE_BYTES = 64 * KIB;

    private final long tableBytes;
    private final long diskBytes;
    private final Deque<AbstractNativeReference> owned = new ArrayDeque<>();
    private final Settings settings;
    private final Cache cache;
    private final BloomFilter filter;

    /** For a read-only opening. */
    Tuning(Settings settings) {
        this(settings, 0, Long.MAX_VALUE);
    }

    /** For a store whose tables have {@code tableBytes}, on a disk of {@code diskBytes}. */
    Tuning(Settings settings, long tableBytes, long diskBytes) {
        this.tableBytes = tableBytes;
        this.diskBytes = diskBytes;
        this.settings = settings;
        cache = own(new LRUCache(
                cacheBytes(settings, tableBytes, PeerSize.STORE_CACHE_MIB.value() * MIB),
                -1,
                false,
                isLarge() ? INDEX_SHARE : 0));
        filter = own(new BloomFilter(10, false));
    }

    /** Options of the whole store. */
    DBOptions database() throws RocksDBException {
        return own(trackingLogs())
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                .setMaxOpenFiles(maxOpenFiles())
                .setMaxBackgroundJobs(PeerSize.STORE_JOBS.value())
                // records are small: to share them out among threads takes longer than to insert them
                .setAllowConcurrentMemtableWrite(false)
                // who waits for the disk leaves the processor to others
                .setEnableWriteThreadAdaptiveYield(false)
                .setDbWriteBufferSize(settings.writeBufferBytes())
                .setMaxTotalWalSize(64 * MIB)
                .setAllowFAllocate(!isDiskSmall())
                // the disk works while a file is still being made; past the page cache they would take turns
                .setBytesPerSync(MIB)
                .setAvoidFlushDuringShutdown(true)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setMaxLogFileSize(MIB)
                // it is what lets the engine go on by itself when a full disk has room again
                .setSstFileManager(own(new SstFileManager(Env.getDefault())));
    }

    /** By default the cache is twice the size of the tables' indexes and filters. The page cache holds the rest. */
    static long cacheBytes(Settings settings, long tableBytes, long budgetBytes) {
        return settings.cacheBytes() > 0
                ? settings.cacheBytes()
                : Math.min(budgetBytes, Math.max(32 * MIB, tableBytes / 25));
    }

    private boolean isLarge() {
        return tableBytes >= LARGE_TABLE_BYTES;
    }

    private boolean isDiskSmall() {
        return diskBytes < SMALL_DISK_BYTES;
    }

    private long smallTableBytes() {
        return Math.max(MIN_TABLE_BYTES, new FreeSpace.Room(0, diskBytes).reserve() / TABLES_PER_RESERVE);
    }

    private int maxOpenFiles() {
        int configured = settings.maxOpenFiles();
        if (configured != Settings.DEFAULT.maxOpenFiles()) {
            return configured;
        }
        if (isDiskSmall()) {
            return (int) Math.max(configured, diskBytes / smallTableBytes());
        }
        return isLarge()
                ? (int) Math.min(MAX_DEFAULT_OPEN_FILES, configured + tableBytes / BYTES_PER_OPEN_FILE)
                : configured;
    }

    /**
     * Options with which a missing log is noticed even if it is not the newest; Java has no setter for that. Every
     * read-only opening needs it, too: without it the engine crashes on a manifest that tracks logs.
     */
    private static DBOptions trackingLogs() {
        Properties options = new Properties();
        options.setProperty("track_and_verify_wals_in_manifest", "true");
        return Objects.requireNonNull(DBOptions.getDBOptionsFromProps(options));
    }

    /** Options of a column family that is none of ours: the engine's {@code default}, or one of a later version. */
    ColumnFamilyOptions unknown() {
        return family(MIB);
    }

    static boolean hasBlobs(Space space) {
        return space == Space.DAG || space == Space.BLOCKS;
    }

    ColumnFamilyOptions family(Space space) {
        return switch (space) {
            // Records are looked up by prefix. No filter helps such a seek, so it unpacks a block of every table.
            case META -> family(4 * MIB, 4 * KIB);
            case NODE -> family(4 * MIB);
            case PINS, ELEMENTS, INDEX, TRACKER -> family(16 * MIB);
            case DAG -> withBlobs(family(8 * MIB), CompressionType.LZ4_COMPRESSION);
            // Users' files seldom compress, and adding them is bound by this.
            case BLOCKS -> withBlobs(family(16 * MIB), CompressionType.NO_COMPRESSION);
        };
    }

    private ColumnFamilyOptions family(long memtableBytes) {
        return family(memtableBytes, 16 * KIB);
    }

    private ColumnFamilyOptions family(long memtableBytes, long blockBytes) {
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockSize(blockBytes)
                .setBlockCache(cache)
                .setFilterPolicy(filter)
                .setFormatVersion(5)
                // Whole indexes and filters would push each other out of a small cache.
                .setCacheIndexAndFilterBlocks(false);
        if (isLarge()) {
            // An open table holds only the top level of its index and filter; the partitions are in the cache.
            table.setIndexType(IndexType.kTwoLevelIndexSearch)
                    .setPartitionFilters(true)
                    .setCacheIndexAndFilterBlocksWithHighPriority(true)
                    .setPinL0FilterAndIndexBlocksInCache(true);
        }
        ColumnFamilyOptions options = own(new ColumnFamilyOptions())
                .setWriteBufferSize(memtableBytes)
                .setMaxWriteBufferNumber(2)
                // most reads of a merge are for what is not there: they need not search the memtable
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_SHARE)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION)
                .setLevelCompactionDynamicLevelBytes(true)
                // Never stop writes: on a full disk, that would block the deletions that make room.
                .setLevel0StopWritesTrigger(1 << 30)
                .setTableFormatConfig(table);
        return isDiskSmall() ? withSmallCompactions(options) : options;
    }

    /**
     * Keys are hashes, so with the default sizes a family of up to 256 MiB is rewritten as a whole. Small tables and levels let a full
     * disk be compacted in steps that fit into its reserve.
     */
    private ColumnFamilyOptions withSmallCompactions(ColumnFamilyOptions options) {
        long table = smallTableBytes();
        return options.setWriteBufferSize(table)
                .setTargetFileSizeBase(table)
                .setMaxBytesForLevelBase(table * TABLES_PER_COMPACTION / 2)
                .setMaxBytesForLevelMultiplier(TABLES_PER_COMPACTION / 2.0)
                .setMaxCompactionBytes(table * TABLES_PER_COMPACTION);
    }

    private static ColumnFamilyOptions withBlobs(ColumnFamilyOptions options, CompressionType compression) {
        return options.setEnableBlobFiles(true)
                .setMinBlobSize(4 * KIB)
                .setBlobFileSize(BLOB_FILE_BYTES)
                .setBlobCompressionType(compression);
    }

    private <T extends AbstractNativeReference> T own(T reference) {
        owned.push(reference);
        return reference;
    }

    @Override
    public void close() {
        owned.forEach(AbstractNativeReference::close);
        owned.clear();
    }
}
