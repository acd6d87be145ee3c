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
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.PackRows.Placed;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.CorruptDataException;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.datastore.internal.StoreFolder;
import org.pinion.spi.flow.Cursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the blocks of format 3's packs into segments and deletes the packs. Nothing leads from a pack to its blocks, so a scan
 * of all places collects those of as many packs as fit into memory. If more are left, the second scan writes an index by pack,
 * which replaces all further scans; only a full disk has to do without it.
 *
 * <p>Places only ever leave packs, so a scan can take many steps and its result stays complete. Nothing is trusted across a
 * restart, so no recovery is needed. Steps run under the mover's lock.
 */
final class PackConversion {
    /** About 13 MB of heap, and 25 GB of blocks of the usual size. */
    static final int WINDOW_BLOCKS = 100_000;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.rocksdb");
    private static final int PLACES_PER_STEP = 20_000;
    /** A row of the index by pack has about 80 bytes, and a packed block at least 16 KiB on average. */
    private static final int PACK_BYTES_PER_INDEX_BYTE = 200;

    private final BlockFiles files;
    private final RocksStore rows;
    private final PackFiles packs;
    private final BlockMover mover;
    private final int windowBlocks;
    /** After a scan, all blocks of the packs from {@link #firstPack} up to but not including {@link #endPack}. */
    private final NavigableMap<Long, List<Placed>> window = new TreeMap<>();

    private final BitSet used = new BitSet();
    private long firstPack;
    private long endPack;
    private int collected;
    /** The key from which the scan goes on; null between scans. */
    private byte @Nullable [] position;

    private boolean deletesUnknownPacks;
    private boolean packsRemain;
    private boolean indexing;
    private boolean indexed;
    private long placesRead;
    private volatile boolean running;
    private volatile boolean cancelled;

    PackConversion(BlockFiles files, BlockMover mover, int windowBlocks) {
        this.files = files;
        this.mover = mover;
        this.windowBlocks = windowBlocks;
        rows = files.catalog().rows();
        packs = files.diskSet().home().files();
    }

    /**
     * Begins again if packs are left. The first scan ends by deleting those without blocks.
     *
     * @param discardsUnknown whether an operator has given up the packs that the index has never known
     */
    void restart(boolean discardsUnknown) {
        deletesUnknownPacks = discardsUnknown;
        packsRemain = false;
        used.clear();
        beginScan(0);
        running = files.usage().packBytes() > 0;
    }

    private void beginScan(long from) {
        window.clear();
        firstPack = from;
        endPack = Long.MAX_VALUE;
        collected = 0;
        position = new byte[0];
        indexing =
                from > 0 && !indexed && rows.availableBytes() > files.usage().packBytes() / PACK_BYTES_PER_INDEX_BYTE;
    }

    /** How many rows all scans have read. */
    long placesRead() {
        return placesRead;
    }

    boolean isRunning() {
        return running;
    }

    boolean isInFirstScan() {
        return running && firstPack == 0 && position != null;
    }

    void cancel() {
        cancelled = true;
    }

    /** Returns false if there is nothing to do now. A step that has failed can be repeated. */
    boolean step() throws IOException {
        if (!running || files.isScanned()) {
            return false;
        }
        try {
            byte[] from = position;
            if (from != null && indexed && firstPack > 0) {
                readIndex();
            } else if (from != null) {
                scan(from);
            } else if (!window.isEmpty()) {
                convert();
            } else if (endPack != Long.MAX_VALUE) {
                beginScan(endPack);
            } else {
                finish();
            }
            return true;
        } catch (CorruptDataException e) {
            // Without the whole index no pack is known to be unused.
            running = false;
            window.clear();
            LOG.warn("packs are not converted while their index is corrupt: {}", e.getMessage());
            return false;
        }
    }

    private void scan(byte[] from) throws IOException {
        List<Placed> blocks = PackRows.places(rows, from, null).take(PLACES_PER_STEP);
        placesRead += blocks.size();
        List<Placed> packed =
                blocks.stream().filter(block -> block.place().isInPack()).toList();
        packed.forEach(this::markUsed);
        if (indexing) {
            writeIndex(packed);
        }
        // Nothing fails between here and the new position, so no block is collected twice.
        packed.forEach(this::collect);
        if (!blocks.isEmpty()) {
            position = KeySearch.successor(blocks.get(blocks.size() - 1).key());
        }
        if (blocks.size() < PLACES_PER_STEP && (firstPack > 0 || deleteUnused())) {
            indexed |= indexing;
            position = null;
        }
    }

    private void writeIndex(List<Placed> blocks) {
        WriteBatch batch = new WriteBatch();
        blocks.forEach(block -> PackRows.putByPack(batch, block));
        try {
            rows.write(batch, Durability.LATER);
        } catch (ClusterException e) {
            LOG.debug("the conversion goes on without an index by pack: {}", e.getMessage());
            indexing = false;
        }
    }

    private void readIndex() {
        // An earlier attempt may have failed halfway.
        beginScan(firstPack);
        try (Cursor<Placed> blocks = PackRows.byPack(rows, firstPack)) {
            for (Placed block = blocks.next(); block != null && block.place().file() < endPack; block = blocks.next()) {
                placesRead++;
                if (used.get(Math.toIntExact(block.place().file()))
                        && block.place().equals(PackRows.placeOf(rows, block.key()))) {
                    collect(block);
                }
            }
        }
        position = null;
    }

    private void markUsed(Placed block) {
        long pack = block.place().file();
        if (!used.get(Math.toIntExact(pack))) {
            used.set(Math.toIntExact(pack));
            long needed = Math.max(block.place().end(), PackRows.lengthOf(rows, pack, 0));
            if (packs.pack(pack).toFile().length() < needed) {
                files.setDamaged(pack, true);
            }
        }
    }

    private void collect(Placed block) {
        long pack = block.place().file();
        if (pack < firstPack || pack >= endPack) {
            return;
        }
        window.computeIfAbsent(pack, number -> new ArrayList<>()).add(block);
        if (++collected > windowBlocks && window.size() > 1) {
            Map.Entry<Long, List<Placed>> last = window.pollLastEntry();
            endPack = last.getKey();
            collected -= last.getValue().size();
        }
    }

    /** Also measures the other packs. Returns false if it has to be repeated. */
    private boolean deleteUnused() throws IOException {
        files.retainPacks(used);
        AtomicLong bytes = new AtomicLong();
        AtomicLong unknown = new AtomicLong();
        boolean complete = mover.mayDelete()
                && packs.visitPacks(pack -> {
                    boolean isUsed = used.get(Math.toIntExact(pack));
                    if (!isUsed && (deletesUnknownPacks || PackRows.LENGTHS.contains(rows, pack))) {
                        Files.delete(packs.pack(pack));
                    } else {
                        packsRemain |= !isUsed;
                        long size = packs.pack(pack).toFile().length();
                        bytes.addAndGet(size);
                        unknown.addAndGet(isUsed ? 0 : size);
                    }
                    return !cancelled;
                });
        files.usage().setPackBytes(Math.max(1, bytes.get()));
        files.usage().setUnknownPackBytes(unknown.get());
        return complete;
    }

    private void convert() throws IOException {
        BlockDisk home = files.diskSet().home();
        long budget = BlockMover.stepBytes(home);
        long room = Math.max(files.usage().available(), home.isActive() ? home.roomForCopies() : 0);
        List<Placed> blocks = new ArrayList<>();
        Set<Long> chosen = new HashSet<>();
        boolean freesSpace = true;
        for (Map.Entry<Long, List<Placed>> pack : window.entrySet()) {
            long bytes = pack.getValue().stream()
                    .mapToLong(block -> block.place().length())
                    .sum();
            if (bytes > room) {
                // On a full disk the emptier packs make room for this one.
                continue;
            }
            budget -= bytes;
            if (!chosen.isEmpty() && (budget < 0 || blocks.size() >= BlockMover.MAX_BLOCKS)) {
                break;
            }
            chosen.add(pack.getKey());
            pack.getValue().sort(Comparator.comparingLong(block -> block.place().offset()));
            blocks.addAll(pack.getValue());
            freesSpace &= !PackFiles.mayBeLinked(packs.pack(pack.getKey()));
        }
        if (chosen.isEmpty()) {
            throw files.usage().full(packs.pack(window.firstKey()).toFile().length());
        }
        Set<Long> emptied = new HashSet<>(chosen);
        mover.move(blocks, freesSpace ? home : null).forEach(left -> emptied.remove(left.file()));
        if (!mover.mayDelete()) {
            return;
        }
        for (long pack : emptied) {
            long size = packs.pack(pack).toFile().length();
            Files.deleteIfExists(packs.pack(pack));
            files.setDamaged(pack, false);
            files.usage().setPackBytes(Math.max(1, files.usage().packBytes() - size));
        }
        packsRemain |= emptied.size() < chosen.size();
        chosen.forEach(window::remove);
    }

    private void finish() throws IOException {
        if (!packsRemain && packs.hasPacks()) {
            // All blocks of a pack were removed before its turn, and a first scan deletes such packs.
            restart(deletesUnknownPacks);
            return;
        }
        if (!packsRemain) {
            if (Files.exists(packs.folder())) {
                StoreFolder.sync(packs.folder());
            }
            WriteBatch batch = new WriteBatch();
            PackRows.forgetPacks(batch);
            rows.write(batch, Durability.LATER);
            files.usage().setPackBytes(0);
            LOG.info("all packs in {} are converted to segments", packs.folder());
        }
        running = false;
    }
}
