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
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.pinion.datastore.rocksdb.TestStore.BLOCK;
import static org.pinion.itests.testkit.contract.ScanResult.key;
import static org.pinion.itests.testkit.contract.ScanResult.value;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.StoreDisks;
import org.pinion.spi.datastore.internal.StoreFolder;
import org.pinion.spi.datastore.internal.SyncMark;
import org.pinion.spi.privacy.PrivacyMarks;

/**
 * Runs the real store through random adds, collections and drains, while any call to a data disk can fail, hang or meet a power loss, and
 * the index and the disks are restored separately. {@code -Dpinion.store.seeds=N} runs more seeds, and {@code -Dpinion.seed=N} is the first.
 */
class StoreModelTest {
    private static final int FIRST_SEED = Integer.getInteger("pinion.seed", 1);
    private static final int STEPS = 120;
    private static final int OLD_BLOCKS = 30;
    private static final PrivacyMarks PRIVATE = new PrivacyMarks(Set.of("private/1"), Set.of());

    private final FaultyDisks faults = new FaultyDisks();
    private final List<DiskSetting> disks = new ArrayList<>();
    /** The blocks whose add was acknowledged, and of which an intact copy is left. */
    private final NavigableSet<Integer> pinned = new TreeSet<>();

    private final List<String> history = new ArrayList<>();
    /** What a power loss has left of each folder. */
    private final Map<Path, Path> afterPowerLoss = new ConcurrentHashMap<>();

    private TestStore test;
    private Random random;
    private boolean listsOwnFolder;
    private boolean ownFolderIsChosen;
    private int blocks = OLD_BLOCKS;
    private Path savedIndex;
    private Path savedDisk;
    private Map<Integer, Place> savedPlaces;
    private SyncedLog syncedLog;

    /** The newest write-ahead log, when the store was first seen at this mark. */
    private record SyncedLog(SyncMark.Position mark, Path file, long bytes) {}

    static IntStream remainingSeeds() {
        return IntStream.range(FIRST_SEED + 1, FIRST_SEED + Integer.getInteger("pinion.store.seeds", 4));
    }

    @AfterEach
    void close() {
        faults.close();
        test.close();
    }

    @Test
    @Tag("slow")
    void intactPinnedBytesAreNeverDeletedAndWhatCountsAsPresentIsReadable(@TempDir Path root) throws IOException {
        run(FIRST_SEED, root);
    }

    @ParameterizedTest(name = "seed {0}", allowZeroInvocations = true)
    @MethodSource("remainingSeeds")
    @Tag("slow")
    void theSameHoldsForTheRemainingSeeds(int seed, @TempDir Path root) throws IOException {
        run(seed, root);
    }

    private void run(int seed, Path root) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        test = new TestStore(root);
        test.io = faults.io();
        disks.addAll(List.of(test.disk("a", 64), test.disk("b", 64)));
        test.writeFormat4(disks.get(0), OLD_BLOCKS / 10);
        faults.mounted(firstDisk());
        listsOwnFolder = seed % 2 == 1;
        test.open(settings(-1, false));
        IntStream.range(0, OLD_BLOCKS).forEach(this::pin);
        saveIndex();
        saveDisk();
        // From here on the peer is private, which the saved index and the saved disk do not know.
        PRIVATE.write(test.folder);

        try {
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            checkAll();
            replaceIndex(null);
            checkAll();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed " + seed + " after " + history.subList(Math.max(0, history.size() - 12), history.size()), e);
        }
    }

    private void step() throws IOException {
        switch (random.nextInt(32)) {
            case 0, 1 -> saveIndex();
            case 2 -> saveDisk();
            case 3 -> replaceIndex(savedIndex);
            case 4 -> replaceIndex(random.nextBoolean() ? null : savedIndex);
            case 5 -> restoreDisk();
            case 6 -> restorePinsAndRelease();
            case 7 -> checkAll();
            case 8, 9, 10, 11, 12, 13, 14, 15 -> workThroughFault();
            default -> work();
        }
    }

    private static byte[] content(int number) {
        return value(
                number,
                number < OLD_BLOCKS ? BLOCK : new SplittableRandom(number).nextInt(number % 3 == 0 ? 100 : 200_000));
    }

    private void work() {
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> add(Durability.UNLOGGED);
            case 3 -> add(Durability.LATER);
            case 4, 5 -> unpinAndCollect();
            case 6 -> changeDrain();
            default -> {
                history.add("background");
                test.store.maintenance().tick(Runnable::run);
                IntStream.range(0, random.nextInt(12))
                        .forEach(step -> test.store.maintenance().step());
            }
        }
    }

    /** As the embedded node does it. */
    private void add(Durability durability) {
        int first = blocks;
        blocks += 1 + random.nextInt(5);
        history.add("add " + first + ".." + blocks + " " + durability);
        for (int i = first; i < blocks; i++) {
            test.store.write(new WriteBatch().put(Space.BLOCKS, key(i), content(i)), durability);
        }
        test.store.sync();
        IntStream.range(first, blocks)
                .filter(i -> !test.store.disks().isUnavailable(key(i)))
                .forEach(this::pin);
    }

    private void pin(int number) {
        test.store.write(new WriteBatch().put(Space.PINS, key(number), new byte[0]), Durability.SYNC);
        if (afterPowerLoss.isEmpty()) {
            pinned.add(number);
        }
    }

    /** The collection knows only the pins in the index, which may be behind. */
    private void unpinAndCollect() {
        history.add("gc");
        for (int i = 0; i < blocks; i++) {
            if (random.nextInt(5) == 0) {
                pinned.remove(i);
                test.store.write(new WriteBatch().delete(Space.PINS, key(i)), Durability.LATER);
            }
        }
        test.remove(IntStream.range(0, blocks).filter(i -> !test.store.contains(Space.PINS, key(i))));
        try {
            test.store.maintenance().compact();
        } catch (IOException e) {
            throw RocksFailures.of("compacting", test.folder, e);
        }
    }

    private void changeDrain() {
        int draining = random.nextInt(3);
        boolean chosen = listsOwnFolder && !ownFolderIsChosen && random.nextBoolean();
        history.add("drain " + draining + (chosen ? " with content on the index disk" : ""));
        test.configure(settings(draining, chosen));
        ownFolderIsChosen = chosen;
    }

    private DiskSetting[] settings(int draining, boolean choosesOwnFolder) {
        List<DiskSetting> settings = new ArrayList<>();
        for (int i = 0; i < disks.size(); i++) {
            settings.add(i == draining ? TestStore.draining(disks.get(i)) : disks.get(i));
        }
        if (listsOwnFolder) {
            settings.add(new DiskSetting(test.folder, choosesOwnFolder ? 64 * TestStore.MIB : 0, false));
        }
        return settings.toArray(DiskSetting[]::new);
    }

    private void workThroughFault() throws IOException {
        // Most calls only read, so half of the faults wait for a change.
        boolean countsReads = random.nextBoolean();
        AtomicInteger callsLeft = new AtomicInteger(1 + random.nextInt(countsReads ? 100 : 20));
        faults.fault = (access, path) -> {
            observeLog();
            if ((countsReads || access != FileLayer.Access.READ) && callsLeft.decrementAndGet() == 0) {
                strike(access, path);
            }
        };
        for (int after = random.nextInt(4); afterPowerLoss.isEmpty() && (callsLeft.get() > 0 || after-- > 0); ) {
            try {
                observeLog();
                work();
            } catch (ClusterException e) {
                assertThat(callsLeft.get()).as(e.getMessage()).isNotPositive();
            }
        }

        if (afterPowerLoss.isEmpty()) {
            checkReadable();
        }
        faults.heal();
        if (afterPowerLoss.isEmpty()) {
            IntStream.range(0, 3).forEach(tick -> test.store.maintenance().tick(Runnable::run));
            // The first sync after a fault reports the blocks that were lost with it.
            history.add("healed: " + catchThrowable(test.store::sync));
        } else {
            boot();
        }
    }

    private void strike(FileLayer.Access access, Path path) throws IOException {
        String kind = List.of("power", "power", "hang", "error", "dead", "read-only", "quota")
                .get(random.nextInt(7));
        history.add(kind + " at " + access + " " + test.root.relativize(path));
        Path disk = test.root.resolve(test.root.relativize(path).getName(0));
        switch (kind) {
            case "power" -> losePower();
            case "hang" -> {
                faults.passTimeout();
                faults.hang();
            }
            case "error" -> throw new IOException("Eingabe-/Ausgabefehler");
            default -> {
                faults.fault = (later, file) -> {
                    if (file.startsWith(disk) && (kind.equals("dead") || later != FileLayer.Access.READ)) {
                        throw new IOException(kind.equals("quota") ? "Disk quota exceeded" : kind);
                    }
                };
                faults.fault.strike(access, path);
            }
        }
    }

    private void observeLog() throws IOException {
        SyncMark.Position mark = SyncMark.read(test.folder).orElseThrow();
        Path log = Collections.max(StoreFolder.list(test.folder, ".*[.]log"));
        if (syncedLog == null || !syncedLog.mark.equals(mark) || !syncedLog.file.equals(log)) {
            syncedLog = new SyncedLog(mark, log, Files.size(log));
        }
    }

    private void losePower() throws IOException {
        Path index = test.snapshot(test.folder);
        Path log = index.resolve(syncedLog.file.getFileName());
        DiskFaults.truncate(
                log, syncedLog.bytes + (long) (random.nextInt(3) / 2.0 * (Files.size(log) - syncedLog.bytes)));
        afterPowerLoss.put(test.folder, index);
        for (DiskSetting disk : disks) {
            Path copy = test.snapshot(disk.folder());
            faults.losePower(disk.folder(), copy, random);
            afterPowerLoss.put(disk.folder(), copy);
        }
    }

    private void boot() throws IOException {
        for (Map.Entry<Path, Path> folder : afterPowerLoss.entrySet()) {
            test.restore(folder.getKey(), folder.getValue());
            faults.mounted(folder.getKey());
        }
        afterPowerLoss.clear();
        restart();
    }

    /** The peer's own folder is lost too, so only the marks in the store's folder make it private. It adopts those of its disks. */
    private void restart() throws IOException {
        syncedLog = null;
        test.restart();
        if (PrivacyMarks.read(test.folder).equals(PRIVATE)) {
            return;
        }
        for (DiskSetting disk : disks) {
            if (PrivacyMarks.read(disk.folder()).equals(PRIVATE)) {
                // An empty disk that is draining is reported as drained, whatever its health.
                assertThat(test.report(disk).state())
                        .as("the state of a private disk")
                        .isIn(StoreDisks.State.FAILED, StoreDisks.State.DRAINED);
                assertThat(IntStream.range(0, blocks).filter(i -> isOn(disk.folder(), i)))
                        .as("the blocks of a private disk")
                        .allMatch(i -> test.store.disks().isUnavailable(key(i)));
            }
        }
        PRIVATE.write(test.folder);
        test.restart();
    }

    private void saveIndex() throws IOException {
        history.add("save index");
        savedIndex = test.snapshot(test.folder);
    }

    /** Blocks that are still on the index disk go with it, and so do those of format 4 if nothing replaces it. */
    private void replaceIndex(Path snapshot) throws IOException {
        history.add(snapshot == null ? "lose index" : "restore index");
        pinned.removeIf(
                i -> isOnIndexDisk(i) || (snapshot == null && place(i) != null && place(i).descriptionBytes() == 0));
        test.restore(test.folder, snapshot);
        if (snapshot == null) {
            IndexRebuild.run(test.folder, test.settings(), line -> {});
            for (DiskSetting disk : disks) {
                faults.mounted(disk.folder());
            }
        }
        restart();
    }

    private Path firstDisk() {
        return disks.get(0).folder();
    }

    private Place place(int number) {
        return PackRows.placeOf(test.store.engine(), key(number));
    }

    private boolean isOnIndexDisk(int number) {
        Place place = place(number);
        return test.store.engine().contains(Space.BLOCKS, key(number))
                || (place != null
                        && test.store.disks().catalog().get(place.segment()).disk() == BlockDisk.HOME);
    }

    private boolean isOnFirstDisk(int number) {
        return isOn(firstDisk(), number);
    }

    private boolean isOn(Path disk, int number) {
        Place place = place(number);
        return place != null
                && test.store
                        .disks()
                        .diskSet()
                        .get(test.store.disks().catalog().get(place.segment()).disk())
                        .folder()
                        .equals(disk);
    }

    private void saveDisk() throws IOException {
        history.add("save disk");
        savedDisk = test.snapshot(firstDisk());
        savedPlaces = pinned.stream()
                .filter(i -> isOnFirstDisk(i)
                        && place(i).descriptionBytes() > 0
                        && catchThrowable(() -> test.store.get(Space.BLOCKS, key(i))) == null)
                .collect(Collectors.toMap(i -> i, this::place));
    }

    /** The blocks that reached the disk later are gone, unless the snapshot has them in an earlier segment. */
    private void restoreDisk() throws IOException {
        checkAll();
        history.add("restore disk");
        pinned.removeIf(i -> isOnFirstDisk(i) && !savedPlaces.containsKey(i));
        test.restore(firstDisk(), savedDisk);
        faults.mounted(firstDisk());
        restart();
    }

    private void restorePinsAndRelease() {
        checkAll();
        history.add("release");
        List.copyOf(pinned).forEach(this::pin);
        test.store.recovered().release(test.store.recovered().page(new byte[0], Integer.MAX_VALUE));
        test.store.recovered().discardSetAside();
        assertThat(test.store.recovered().count()).isZero();
    }

    /** The store has to know what it cannot read before anybody tries. */
    private void checkReadable() {
        test.settle();
        List<Integer> present = IntStream.range(0, blocks)
                .filter(i -> test.store.contains(Space.BLOCKS, key(i))
                        && !test.store.disks().isUnavailable(key(i)))
                .boxed()
                .toList();
        for (int number : present) {
            assertThat(Arrays.equals(test.store.get(Space.BLOCKS, key(number)), content(number)))
                    .as("block %d is intact", number)
                    .isTrue();
        }
    }

    private void checkAll() {
        history.add("check");
        test.store.maintenance().checkAgain();
        checkReadable();
        assertThat(pinned)
                .filteredOn(i -> !test.store.contains(Space.BLOCKS, key(i))
                        || test.store.disks().isUnavailable(key(i)))
                .as("lost blocks")
                .isEmpty();
        if (!ownFolderIsChosen) {
            assertThat(pinned)
                    .filteredOn(this::isOnIndexDisk)
                    .as("blocks left on the index disk")
                    .isEmpty();
        }
        TestStore.assertIndexIsConsistent(test.store);
    }
}
