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
package org.pinion.common.migration;

import static org.pinion.common.migration.Rewriter.key;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.datastore.internal.StoreFolder;

/**
 * Turns the packs of RocksDB's format 3 into segments without a header. It renames the files and rewrites their rows, so it copies no block;
 * the store's compaction adds the descriptions later. It runs before the store reads its catalogue, and so before the numbered steps.
 *
 * <p>Pack {@code n} becomes segment {@code base + n}. The base is durable before the first file is renamed, and the row with the highest number
 * of a pack exists until the last batch, so an interrupted run is simply repeated.
 */
public final class PackMigration {
    private static final String PLACES = "store/place/";
    private static final String LENGTHS = "store/pack/";
    private static final String UNSYNCED = "store/unsynced/";
    private static final byte[] LAST_PACK = key("store/lastpack");
    private static final byte[] LAST_SEGMENT = key("store/lastsegment");

    /** The base and the highest number of a pack. It stays, so that a missing pack can be put back. */
    private static final byte[] NUMBERS = key("store/packbase");

    /** A place names a pack by its number, and a segment by this plus its number. */
    private static final long SEGMENTS = 1L << 48;

    private static final int MAX_NAMED = 5;

    private final Rewriter rows;
    private final Path store;
    private final Path folder;
    private final NavigableMap<Long, Pack> packs = new TreeMap<>();
    private long base;
    private long last;

    /** What the rows say about a pack. */
    private static final class Pack {
        /** The recorded length, which early builds did not write; -1 without one. */
        long length = -1;

        boolean unsynced;
        long end;
        long live;
    }

    private PackMigration(Rewriter rows, Path store) {
        this.rows = rows;
        this.store = store;
        folder = store.resolve("packs");
    }

    /** The packs in a store's folder. */
    public static List<Path> files(Path store) throws IOException {
        return StoreFolder.list(store.resolve("packs"), "[1-9]\\d{0,8}\\.pack");
    }

    /** Whether a store has packs, or rows of packs. It changes nothing. */
    public static boolean isDue(Datastore rows, Path store) throws IOException {
        try {
            return !files(store).isEmpty()
                    || rows.contains(Space.META, LAST_PACK)
                    || rows.scan(Space.META, key(PLACES), KeySearch.endOf(key(PLACES))).take(1).stream()
                            .anyMatch(place -> number(place.value()) < SEGMENTS);
        } catch (CorruptDataException unreadable) {
            // The store reports corrupt rows itself, and there is no file to convert.
            return false;
        }
    }

    /**
     * Converts the packs of a store that nobody else uses.
     *
     * @param rows the engine's own rows
     * @param salvages whether missing packs are accepted, and no byte without a block counts as garbage
     * @throws org.pinion.spi.ClusterException {@code STORAGE} if packs are missing or truncated, or the disk fails or is full
     */
    public static void run(Datastore rows, Path store, boolean salvages, Consumer<String> progress) throws IOException {
        PackMigration migration =
                new PackMigration(new Rewriter(rows, store, "converting its packs to segments", progress), store);
        byte[] numbers = migration.rows.get(Space.META, NUMBERS);
        if (numbers != null) {
            migration.base = number(numbers);
            migration.last = ByteBuffer.wrap(numbers).getLong(Long.BYTES);
            if (migration.rows.get(Space.META, LAST_PACK) == null) {
                migration.renameFiles();
                return;
            }
        }
        migration.survey();
        if (numbers == null && !salvages) {
            migration.requireFiles();
        }
        migration.rows.run(() -> {
            try {
                if (numbers == null) {
                    migration.begin(Migrations.formatOf(rows, store));
                }
                migration.renameFiles();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            migration.rewriteRows(!salvages);
        });
    }

    private void survey() throws IOException {
        files(store).forEach(file -> pack(numberOf(file)));
        rows.forEach(Space.META, LENGTHS, row -> pack(number(rest(row, LENGTHS))).length = number(row.value()));
        rows.forEach(Space.META, UNSYNCED, row -> pack(number(rest(row, UNSYNCED))).unsynced = true);
        rows.forEach(Space.META, PLACES, row -> {
            ByteBuffer place = ByteBuffer.wrap(row.value());
            long file = place.getLong();
            long offset = place.getLong();
            int length = place.getInt();
            long converted = file - SEGMENTS - base;
            if (file < SEGMENTS || (converted > 0 && converted <= last)) {
                Pack pack = pack(file < SEGMENTS ? file : converted);
                if (!pack.unsynced && length > 0) {
                    pack.end = Math.max(pack.end, offset + length);
                    pack.live += length;
                }
            }
        });
    }

    private Pack pack(long number) {
        return packs.computeIfAbsent(number, unknown -> new Pack());
    }

    private void requireFiles() {
        List<String> missing = packs.keySet().stream()
                .filter(number -> {
                    long size = folder.resolve(number + ".pack").toFile().length();
                    return size < pack(number).end && !isLossAccepted(pack(number), size);
                })
                .map(number -> "packs/" + number + ".pack")
                .toList();
        if (!missing.isEmpty()) {
            throw StoreFolder.refusal(
                    store,
                    missing.size() + " files are missing or truncated, such as "
                            + String.join(", ", missing.subList(0, Math.min(MAX_NAMED, missing.size()))));
        }
    }

    /** An earlier salvage has recorded the length that was left. */
    private static boolean isLossAccepted(Pack pack, long size) {
        return size < pack.end && pack.length >= 0 && size >= pack.length;
    }

    /** A restored index may not know the newest segments, so the base is also above all files. */
    private void begin(int format) throws IOException {
        byte[] lastSegment = rows.get(Space.META, LAST_SEGMENT);
        base = lastSegment == null ? 0 : number(lastSegment);
        rows.forEach(Space.META, "store/segment/", row -> base = Math.max(base, number(rest(row, "store/segment/"))));
        for (Path subfolder : StoreFolder.list(folder, "\\d{3,9}")) {
            StoreFolder.list(subfolder, "\\d{1,12}\\.seg").forEach(file -> base = Math.max(base, numberOf(file)));
        }
        last = packs.isEmpty() ? 0 : packs.lastKey();
        rows.batch()
                .put(Migrations.FORMAT, Integer.toString(Math.max(format, Step.FIRST)))
                .put(
                        Space.META,
                        NUMBERS,
                        ByteBuffer.allocate(16).putLong(base).putLong(last).array())
                .put(Space.META, LAST_PACK, ColumnCodec.LONG.encode(last))
                .put(Space.META, LAST_SEGMENT, ColumnCodec.LONG.encode(base + last));
        rows.sync();
    }

    private void renameFiles() throws IOException {
        Set<Path> subfolders = new HashSet<>();
        for (Path file : files(store)) {
            long number = numberOf(file);
            if (number <= last && Files.notExists(segment(number))) {
                if (subfolders.add(subfolder(number))) {
                    StoreFolder.create(subfolder(number));
                }
                Files.move(file, segment(number));
            }
        }
        // An interrupted run may have renamed files without an fsync.
        packs.keySet().stream().map(this::subfolder).filter(Files::exists).forEach(subfolders::add);
        for (Path subfolder : subfolders) {
            StoreFolder.sync(subfolder);
            StoreFolder.sync(folder);
        }
    }

    private Path subfolder(long pack) {
        return folder.resolve(String.format(Locale.ROOT, "%03d", (base + pack) / 1000));
    }

    private Path segment(long pack) {
        return subfolder(pack).resolve((base + pack) + ".seg");
    }

    private void rewriteRows(boolean trustsIndex) {
        rows.forEach(Space.META, PLACES, row -> {
            if (number(row.value()) < SEGMENTS) {
                rewritePlace(row);
            }
        });
        packs.forEach((number, pack) -> {
            long size = segment(number).toFile().length();
            long length = Math.max(size, pack.end);
            // The store sets aside the bytes of a file that is not indexed, instead of taking them for garbage.
            boolean indexed =
                    trustsIndex && !rows.metCorruptRows() && (pack.live > 0 || pack.length >= 0 || pack.unsynced);
            if (length > 0) {
                rows.batch()
                        .put(
                                Space.META,
                                keyOf("store/segment/", Long.BYTES)
                                        .putLong(base + number)
                                        .array(),
                                entry(length, pack.live, isLossAccepted(pack, size), indexed));
                rows.writeIfFull();
            }
        });
        rows.batch()
                .deleteAll(Space.META, LENGTHS)
                .deleteAll(Space.META, UNSYNCED)
                .deleteAll(Space.META, "store/bypack/")
                .delete(Space.META, LAST_PACK);
    }

    /** A sealed segment in the store's own folder: disk, length, durable, live, state, generation, indexed and set aside. */
    private static byte[] entry(long length, long live, boolean lossAccepted, boolean indexed) {
        return ByteBuffer.allocate(7 * Long.BYTES + 1)
                .putLong(0)
                .putLong(length)
                .putLong(length)
                .putLong(live)
                .put((byte) (lossAccepted ? 'l' : 's'))
                .putLong(0)
                .putLong(indexed ? length : 0)
                .array();
    }

    private void rewritePlace(Row row) {
        ByteBuffer place = ByteBuffer.wrap(row.value());
        long number = place.getLong();
        long offset = place.getLong();
        int length = place.getInt();
        byte[] block = rest(row, PLACES);
        if (pack(number).unsynced) {
            rows.batch().delete(Space.META, row.key());
        } else if (length == 0) {
            // A segment lists its blocks by the bytes that they occupy.
            rows.batch().delete(Space.META, row.key()).put(Space.BLOCKS, block, new byte[0]);
        } else {
            byte[] member = keyOf("store/within/", 2 * Long.BYTES + block.length)
                    .putLong(base + number)
                    .putLong(offset + length)
                    .put(block)
                    .array();
            rows.batch()
                    .put(
                            Space.META,
                            row.key(),
                            place.putLong(0, SEGMENTS + base + number).array())
                    .put(Space.META, member, ColumnCodec.INT.encode(length));
        }
    }

    private static ByteBuffer keyOf(String prefix, int restBytes) {
        return ByteBuffer.allocate(prefix.length() + restBytes).put(key(prefix));
    }

    private static byte[] rest(Row row, String prefix) {
        return Arrays.copyOfRange(row.key(), prefix.length(), row.key().length);
    }

    private static long number(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    private static long numberOf(Path file) {
        String name = String.valueOf(file.getFileName());
        return Long.parseLong(name.substring(0, name.indexOf('.')));
    }
}
