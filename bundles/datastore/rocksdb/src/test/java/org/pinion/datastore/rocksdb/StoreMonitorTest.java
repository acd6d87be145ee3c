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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.common.StoreMonitor;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.internal.StoreFaults;
import org.pinion.spi.health.Problem;

class StoreMonitorTest {
    @TempDir
    Path folder;

    private final ManualExecutors executors = new ManualExecutors();

    @Test
    void aCheckThatHangsHoldsUpNoCallerAndBecomesAProblem() {
        AtomicReference<StoreMonitor> monitor = new AtomicReference<>();
        List<List<Problem>> meanwhile = new ArrayList<>();
        executors.pause();
        monitor.set(new StoreMonitor(
                new FreeSpace(folder),
                () -> {
                    meanwhile.add(monitor.get().problems());
                    executors.advance(StoreMonitor.DISK_TIMEOUT);
                    meanwhile.add(monitor.get().problems());
                    return List.of();
                },
                executors));

        assertThat(monitor.get().problems()).isEmpty();
        executors.run();

        assertThat(meanwhile.get(0)).isEmpty();
        assertThat(meanwhile.get(1)).singleElement().asString().contains(StoreFaults.UNWRITABLE, "has not responded");
    }

    @Test
    void aStoreThatCannotWriteIsReopenedOnlyOnceItsDiskTakesWritesAndHasRoom() throws IOException {
        AtomicLong free = new AtomicLong(1L << 30);
        Path store = folder.resolve("store");
        StoreMonitor monitor = new StoreMonitor(
                new FreeSpace(store, () -> new FreeSpace.Room(free.get(), 1L << 31)),
                () -> new StoreFaults(executors).unwritable("EIO"),
                executors);

        assertThat(monitor.problems()).hasSize(1);
        Files.createDirectory(store);
        free.set(4096);
        monitor.problems();
        assertThat(monitor.restartRequested()).isNotDone();

        free.set(1L << 30);
        monitor.problems();
        assertThat(monitor.restartRequested()).isCompletedWithValueMatching(reason -> reason.startsWith("EIO"));
        assertThat(store).isEmptyDirectory();
    }
}
