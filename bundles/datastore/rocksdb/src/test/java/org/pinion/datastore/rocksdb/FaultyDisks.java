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
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.pinion.common.StoreMonitor;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.spi.datastore.internal.StoreFolder;
import org.pinion.spi.exec.Workers;

/** The real data disks of a store behind their watchdogs, with faults at any call. It records what each fsync has made durable. */
final class FaultyDisks implements FileLayer {
    private static final int PAGE = 4096;

    /** Runs before each call, on the disk's thread. */
    interface Fault {
        void strike(Access access, Path path) throws IOException;
    }

    volatile Fault fault = (access, path) -> {};

    private final ExecutorsComponent executors = new ExecutorsComponent();
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger running = new AtomicInteger();
    private final Map<Path, byte[]> syncedBytes = new ConcurrentHashMap<>();
    private final Map<Path, List<Path>> syncedNames = new ConcurrentHashMap<>();
    /** The system drops the pages of a failed fsync, and reports the next one as a success. */
    private final Set<Path> droppedPages = ConcurrentHashMap.newKeySet();

    private volatile CompletableFuture<Boolean> healed = new CompletableFuture<>();

    StoreIo io() {
        return new StoreIo(
                Runnable::run,
                folder -> new DiskWatchdog(
                        this,
                        counted(executors.workers("disk", DiskWatchdog.THREADS, DiskWatchdog.MAX_QUEUED)),
                        nanos::get));
    }

    private Workers counted(Workers workers) {
        return new Workers() {
            @Override
            public void execute(Runnable task) {
                workers.execute(() -> {
                    running.incrementAndGet();
                    task.run();
                    running.decrementAndGet();
                });
            }

            @Override
            public void close(Duration atMost) {
                workers.close(atMost);
            }
        };
    }

    @Override
    public <T> T call(Access access, Path path, Call<T> call) throws IOException {
        try {
            fault.strike(access, path);
        } catch (IOException e) {
            if (access == Access.SYNC && Files.isRegularFile(path)) {
                droppedPages.add(path);
            }
            throw e;
        }

        boolean mayCreate = access == Access.WRITE && Files.notExists(path);
        T result = call.run();
        boolean wasRenamed = mayCreate && Files.isRegularFile(path) && Files.size(path) > SegmentFormat.HEADER_BYTES;
        if (wasRenamed || (access == Access.SYNC && !droppedPages.contains(path))) {
            recordSync(path);
        }
        return result;
    }

    private void recordSync(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            syncedNames.put(path, StoreFolder.list(path, ".*seg"));
        } else {
            syncedBytes.put(path, Files.readAllBytes(path));
        }
    }

    /** Blocks until {@link #heal}. */
    void hang() {
        healed.join();
    }

    void passTimeout() {
        pass(StoreMonitor.DISK_TIMEOUT);
    }

    void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    /** Ends all faults, and lets the calls that hung take effect. */
    void heal() {
        fault = (access, path) -> {};
        healed.complete(true);
        Await.until(
                "all calls have returned", Duration.ofSeconds(30), () -> running.get() == 0 ? "" : "not yet", () -> "");
        healed = new CompletableFuture<>();
    }

    /** Takes the present files of a disk as durable. */
    void mounted(Path disk) throws IOException {
        Stream.of(syncedBytes.keySet(), syncedNames.keySet(), droppedPages)
                .forEach(paths -> paths.removeIf(path -> path.startsWith(disk)));
        for (Path file : DiskFaults.files(disk, ".*seg")) {
            recordSync(file);
            recordSync(file.getParent());
        }
    }

    /** Reduces a copy of a disk to what a power loss could leave: all that was synced, and any pages of the rest. */
    void losePower(Path disk, Path copy, Random random) throws IOException {
        Path subfolder = new PackFiles(disk).subfolderOf(1);
        for (Path file : DiskFaults.files(copy, ".*seg")) {
            Files.delete(file);
        }

        for (Path file : random.nextBoolean()
                ? StoreFolder.list(subfolder, ".*seg")
                : syncedNames.getOrDefault(subfolder, List.of())) {
            byte[] synced = syncedBytes.getOrDefault(file, new byte[0]);
            byte[] written = Files.exists(file) ? Files.readAllBytes(file) : synced;
            byte[] left = Arrays.copyOf(
                    synced,
                    Math.min(synced.length, written.length)
                            + random.nextInt(1 + Math.abs(written.length - synced.length)));
            int end = Math.min(left.length, written.length);
            for (int at = 0; at < end; at += PAGE) {
                if (random.nextInt(4) > 0) {
                    System.arraycopy(written, at, left, at, Math.min(PAGE, end - at));
                }
            }
            Files.write(copy.resolve(disk.relativize(file)), left);
        }
    }

    @Override
    public void close() {
        heal();
        executors.close();
    }
}
