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
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.pinion.itests.testkit.contract.ScanResult.key;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Children;
import org.pinion.itests.testkit.PowerLoss;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.StoreFolder;

/** Cuts the power while blocks are written, converted, compacted and drained between disks that fill, vanish and return. */
@Tag("slow")
class MoverPowerLossTest {
    private static final int PACKED = 100;

    @ParameterizedTest
    @ValueSource(ints = {5, 45, 120})
    void everyAcknowledgedBlockSurvives(int writes, @TempDir Path folder) throws Exception {
        assertSurvives(Writer.class, writes, folder);
    }

    @Test
    void movedBlocksSurviveWhenNobodyElseSyncs(@TempDir Path folder) throws Exception {
        assertSurvives(LoneMover.class, 1, folder);
    }

    private static void assertSurvives(Class<?> program, int writes, Path folder) throws Exception {
        Path root = folder.resolve("data");
        Optional<PowerLoss> power = PowerLoss.watch(root, folder.resolve("records"));
        assumeTrue(power.isPresent());
        ProcessBuilder command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + folder,
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName(),
                        root.toString())
                .redirectError(folder.resolve("errors").toFile());
        command.environment().putAll(power.get().environment());
        Process writer = Children.register(command.start());
        List<Integer> acknowledged = new ArrayList<>();
        try (BufferedReader lines = writer.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                acknowledged.add(Integer.valueOf(line));
                if (acknowledged.size() == writes) {
                    writer.toHandle().destroyForcibly();
                }
            }
        }
        writer.waitFor();
        assertThat(acknowledged).as(Files.readString(folder.resolve("errors"))).hasSizeGreaterThanOrEqualTo(writes);

        power.get().cutBack();

        try (TestStore test = new TestStore(root)) {
            test.open();
            for (int pass = 0; pass < 2; pass++) {
                test.assertHas(IntStream.concat(
                        IntStream.range(0, PACKED), acknowledged.stream().mapToInt(i -> i)));
                TestStore.assertIndexIsConsistent(test.store);
                test.settle();
            }
            assertThat(test.undescribedBytes()).isZero();
        }
    }

    /** Converts packs, compacts their segment, and ends without closing the store. */
    static final class LoneMover {
        private LoneMover() {}

        public static void main(String[] arguments) throws IOException {
            TestStore test = new TestStore(Path.of(arguments[0]));
            test.writePacks(2 * PACKED / 10, true);
            test.open().settle();
            test.remove(IntStream.range(PACKED, 2 * PACKED));
            test.store.maintenance().compact();
            System.out.println(0);
            Runtime.getRuntime().halt(0);
        }
    }

    /** Prints the number of each durable block. */
    static final class Writer {
        private static final int MAX_WRITES = 1000;

        private Writer() {}

        public static void main(String[] arguments) throws IOException {
            TestStore test = new TestStore(Path.of(arguments[0]));
            DiskSetting small = test.disk("small", 2);
            DiskSetting large = test.disk("large", 64);
            DiskSetting home = test.disk("index", 64);
            // The root is never fsynced again, so the disks are mounted after the power loss.
            StoreFolder.sync(test.root);
            test.writePacks(PACKED / 10, true);
            test.open(home);
            Thread mover = new Thread(() -> {
                while (true) {
                    test.store.maintenance().tick(Runnable::run);
                    test.store.maintenance().step();
                }
            });
            mover.setDaemon(true);
            mover.start();
            for (int i = 0; i < MAX_WRITES; i++) {
                switch (i) {
                    case 10 -> test.configure(small, large);
                    case 40 -> Files.move(large.folder(), test.root.resolve("away"));
                    case 80 -> Files.move(test.root.resolve("away"), large.folder());
                    case 120 -> test.configure(small, TestStore.draining(large), home);
                    default -> write(test, PACKED + 2 * i, i % 2 == 0);
                }
            }
        }

        private static void write(TestStore test, int number, boolean logged) {
            try {
                if (logged) {
                    test.put(number, number + 2, Durability.LATER);
                    test.store.write(new WriteBatch().put(Space.PINS, key(number), key(number)), Durability.SYNC);
                } else {
                    test.put(number, number + 2);
                }
                System.out.println(number);
                test.remove(IntStream.of(number + 1));
            } catch (ClusterException fullOrFailed) {
                System.err.println(fullOrFailed.getMessage());
                test.store.maintenance().tick(Runnable::run);
            }
        }
    }
}
