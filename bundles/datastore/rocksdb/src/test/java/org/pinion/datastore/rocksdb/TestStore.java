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

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.contract.ScanResult.key;
import static org.pinion.itests.testkit.contract.ScanResult.value;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pinion.datastore.rocksdb.SegmentRows.Member;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.contract.ScanResult;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.datastore.internal.StoreDisks;
import org.pinion.spi.datastore.internal.StoreFolder;

/** A store in {@code index/rocksdb} of a folder, with disks beside it, whose background work the test runs itself. */
final class TestStore implements AutoCloseable {
    static final int BLOCK = 64 << 10;
    /** A block with its description. */
    static final int STORED = BLOCK + SegmentFormat.DESCRIPTION_BYTES + Integer.BYTES;

    static final long MIB = 1 << 20;

    final Path root;
    final Path folder;
    PackingStore store;
    StoreIo io = StoreIo.direct(Runnable::run);
    private List<DiskSetting> disks = List.of();

    TestStore(Path root) {
        this.root = root;
        folder = root.resolve("index/rocksdb");
    }

    /** Up to 64 MiB, a disk has segments of 1 MiB. */
    DiskSetting disk(String name, int mebibytes) throws IOException {
        return new DiskSetting(Files.createDirectories(root.resolve(name)), mebibytes * MIB, false);
    }

    static DiskSetting draining(DiskSetting disk) {
        return new DiskSetting(disk.folder(), disk.capacityBytes(), true);
    }

    Settings settings() {
        return Settings.DEFAULT.withDisks(disks);
    }

    TestStore open(DiskSetting... settings) {
        disks = List.of(settings);
        restart();
        return this;
    }

    void restart() {
        close();
        store = PackingStore.open(folder, settings(), io, true);
    }

    void configure(DiskSetting... settings) {
        store.configure(List.of(settings));
        disks = List.of(settings);
    }

    /** Restarts without sealing or syncing any segment, which leaves the rows as {@code kill -9} does. */
    void kill() throws IOException {
        Map<Path, byte[]> headers = new HashMap<>();
        for (Path file : DiskFaults.files(root, ".*seg")) {
            try (InputStream in = Files.newInputStream(file)) {
                headers.put(file, in.readNBytes(SegmentFormat.HEADER_BYTES));
            }
        }

        store.engine().close();
        close();
        // The closing has committed the open segments.
        for (Map.Entry<Path, byte[]> header : headers.entrySet()) {
            Files.write(header.getKey(), header.getValue(), StandardOpenOption.WRITE);
        }
        restart();
    }

    void put(int from, int to, Durability durability) {
        for (int i = from; i < to; i++) {
            store.write(new WriteBatch().put(Space.BLOCKS, key(i), value(i, BLOCK)), durability);
        }
    }

    void put(int from, int to) {
        put(from, to, Durability.UNLOGGED);
        store.sync();
    }

    void remove(IntStream numbers) {
        numbers.forEach(i -> store.write(new WriteBatch().delete(Space.BLOCKS, key(i)), Durability.LATER));
    }

    /** Does all background work that can be done. */
    void settle() {
        for (int tick = 0; tick < 3; tick++) {
            store.maintenance().tick(Runnable::run);
            for (int steps = 0; store.maintenance().step(); steps++) {
                assertThat(steps).as("steps of the background work").isLessThan(10_000);
            }
        }
    }

    void assertHas(IntStream numbers) {
        numbers.forEach(i -> assertThat(Arrays.equals(store.get(Space.BLOCKS, key(i)), value(i, BLOCK)))
                .as("block %d is intact", i)
                .isTrue());
    }

    /** The blocks below {@code count} that read as damaged; all others must be intact. */
    List<Integer> damaged(int count) {
        return ScanResult.corruptOnGet(store, Space.BLOCKS, count, BLOCK);
    }

    List<Integer> unavailable() {
        List<byte[]> keys = store.disks().unavailableBlocks().take(Integer.MAX_VALUE);
        assertThat(keys).allMatch(store.disks()::isUnavailable);
        return keys.stream().map(key -> ByteBuffer.wrap(key).getInt()).sorted().toList();
    }

    StoreDisks.Disk report(DiskSetting disk) {
        return store.disks().disks().stream()
                .filter(reported -> reported.folder().equals(disk.folder()))
                .findFirst()
                .orElseThrow();
    }

    /** Without their headers. */
    static long segmentBytes(Path folder) throws IOException {
        return DiskFaults.files(folder, ".*seg").stream()
                .mapToLong(file -> file.toFile().length() - SegmentFormat.HEADER_BYTES)
                .sum();
    }

    /** Leaves a bare mount point. */
    void unmount(DiskSetting disk) throws IOException {
        Files.move(disk.folder(), root.resolve(disk.folder().getFileName() + ".away"));
        Files.createDirectory(disk.folder());
    }

    /** Fails if anything was written to the bare mount point. */
    void mount(DiskSetting disk) throws IOException {
        Files.delete(disk.folder());
        Files.move(root.resolve(disk.folder().getFileName() + ".away"), disk.folder());
    }

    /** Writes blocks from 0 on as format 3 does, ten to a pack. Early releases record no lengths. */
    void writePacks(int packs, boolean withLengths) throws IOException {
        StoreFolder.create(folder.resolve("packs"));
        WriteBatch batch = new WriteBatch();
        batch.put(Space.META, "store/format".getBytes(StandardCharsets.US_ASCII), new byte[] {'3'});
        for (int pack = 1; pack <= packs; pack++) {
            ByteBuffer bytes = ByteBuffer.allocate(10 * BLOCK);
            for (int i = 10 * pack - 10; i < 10 * pack; i++) {
                byte[] block = value(i, BLOCK);
                batch.put(
                        Space.META,
                        PackRows.PLACES.key(key(i)),
                        Arrays.copyOf(
                                new Place(pack, bytes.position(), BLOCK, Place.checksumOf(block), 0).encode(), 24));
                bytes.put(block);
            }
            DurableFiles.replace(pack(pack), out -> out.write(bytes.array()));
            if (withLengths) {
                batch.put(Space.META, packRow("store/pack/", pack), ColumnCodec.LONG.encode((long) bytes.capacity()));
                batch.put(
                        Space.META, "store/lastpack".getBytes(StandardCharsets.US_ASCII), ColumnCodec.LONG.encode((long)
                                pack));
            }
        }
        writeRows(batch);
    }

    Path pack(int number) {
        return folder.resolve("packs/" + number + ".pack");
    }

    static byte[] packRow(String prefix, long pack) {
        return ByteBuffer.allocate(prefix.length() + Long.BYTES)
                .put(prefix.getBytes(StandardCharsets.US_ASCII))
                .putLong(pack)
                .array();
    }

    long undescribedBytes() {
        return store.disks().catalog().sum(SegmentCatalog.Totals::undescribed);
    }

    /** Writes blocks from 0 on to a new data disk as format 4 does, ten to a segment. */
    void writeFormat4(DiskSetting disk, int segments) throws IOException {
        StoreFolder.create(folder);
        DiskIdentity identity = DiskIdentity.create(folder);
        identity.write(disk.folder());
        WriteBatch batch = new WriteBatch();
        SegmentRows.putDisk(batch, identity.id(), disk.folder());
        SegmentRows.putLastNumber(batch, segments);
        batch.put(Space.META, "store/format".getBytes(StandardCharsets.US_ASCII), new byte[] {'4'});

        for (int number = 1; number <= segments; number++) {
            ByteBuffer bytes = ByteBuffer.allocate(10 * BLOCK);
            for (int i = 10 * number - 10; i < 10 * number; i++) {
                byte[] block = value(i, BLOCK);
                Place place = Place.inSegment(number, bytes.position(), BLOCK, Place.checksumOf(block), 0);
                batch.put(Space.META, PackRows.PLACES.key(key(i)), Arrays.copyOf(place.encode(), 24));
                Member.of(key(i), place).putInto(batch);
                bytes.put(block);
            }
            long size = bytes.capacity();
            batch.put(
                    SegmentRows.SEGMENTS,
                    (long) number,
                    ByteBuffer.allocate(33)
                            .putLong(identity.id())
                            .putLong(size)
                            .putLong(size)
                            .putLong(size)
                            .put((byte) 's')
                            .array());
            Path file = new PackFiles(disk.folder()).segment(number);
            Files.createDirectories(file.getParent());
            Files.write(file, bytes.array());
        }
        writeRows(batch);
    }

    /** Copies a folder as a snapshot of the file system would, although RocksDB may be compacting. */
    Path snapshot(Path of) throws IOException {
        for (int attempt = 0; ; attempt++) {
            try {
                List<String> before = sizes(of);
                Path copy = DiskFaults.copy(
                        of, Files.createTempDirectory(root, "snapshot").resolve("copy"));
                if (before.equals(sizes(of))) {
                    return copy;
                }
            } catch (IOException | UncheckedIOException e) {
                assertThat(attempt).as(e.toString()).isLessThan(100);
            }
        }
    }

    private static List<String> sizes(Path of) throws IOException {
        return DiskFaults.files(of, ".*").stream()
                .map(file -> file + " " + file.toFile().length())
                .toList();
    }

    /** Closes the store without a sync, and replaces a folder by a snapshot, or for null deletes it. */
    void restore(Path target, Path snapshot) throws IOException {
        store.engine().close();
        close();
        try (Stream<Path> all = Files.walk(target)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
        if (snapshot != null) {
            DiskFaults.copy(snapshot, target);
        }
    }

    /** Changes the rows of the closed store. */
    void writeRows(WriteBatch batch) {
        try (RocksStore rows = new RocksStore(folder, Settings.DEFAULT)) {
            rows.write(batch, Durability.SYNC);
        }
    }

    /** Compares the members, the live bytes and the catalogue in memory with a scan of all places. */
    static void assertIndexIsConsistent(PackingStore store) {
        Map<Long, Map<ByteBuffer, Integer>> expected = new HashMap<>();
        PackRows.places(store.engine(), new byte[0], null)
                .map(block -> Member.of(block.key(), block.place()))
                .forEach(member -> expected.computeIfAbsent(member.segment(), number -> new HashMap<>())
                        .put(ByteBuffer.wrap(member.row()), member.bytes()));
        List<Segment> segments = SegmentRows.segments(store.engine(), 0).take(Integer.MAX_VALUE);
        assertThat(List.copyOf(store.disks().catalog().all())).isEqualTo(segments);
        assertThat(store.disks().catalog().bytes())
                .isEqualTo(segments.stream()
                        .filter(segment -> segment.state() != Segment.State.DRAINED)
                        .mapToLong(Segment::length)
                        .sum());
        for (Segment segment : segments) {
            Map<ByteBuffer, Integer> members = new HashMap<>();
            SegmentRows.membersBehind(store.engine(), segment.number(), 0)
                    .forEach(member -> members.put(ByteBuffer.wrap(member.row()), member.bytes()));
            assertThat(members).isEqualTo(Objects.requireNonNullElse(expected.remove(segment.number()), Map.of()));
            assertThat(segment.live())
                    .isEqualTo(
                            members.values().stream().mapToLong(bytes -> bytes).sum());
        }
        assertThat(expected).as("places in segments without an entry").isEmpty();
    }

    @Override
    public void close() {
        if (store != null) {
            store.close();
        }
    }
}
