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
package org.pinion.itests.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.pinion.itests.testkit.contract.ScanResult.key;
import static org.pinion.itests.testkit.contract.ScanResult.value;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Children;
import org.pinion.itests.testkit.PowerLoss;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/** What a datastore with a {@link DatastoreFactory} keeps through a power loss. */
public abstract class DurabilityContract {
    private static final int WRITERS = 3;
    /** Inside the engine's tables, beside them, and large enough for files of their own. */
    private static final int[] BLOCK_BYTES = {500, 5_000, 20_000};

    /** For an implementation's test. */
    protected DurabilityContract() {}

    /** The factory under test, which has a public constructor without parameters. */
    protected abstract DatastoreFactory factory();

    @ParameterizedTest
    @ValueSource(ints = {1, 120})
    void everyAcknowledgedWriteSurvivesAPowerLoss(int writes, @TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        Optional<PowerLoss> power = PowerLoss.watch(data, folder.resolve("records"));
        assumeTrue(power.isPresent());
        ProcessBuilder command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + folder,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Writer.class.getName(),
                        factory().getClass().getName(),
                        data.toString())
                .redirectError(folder.resolve("errors").toFile());
        command.environment().putAll(power.get().environment());
        List<Integer> acknowledged = killAfter(Children.register(command.start()), writes);
        assertThat(acknowledged).as(Files.readString(folder.resolve("errors"))).hasSizeGreaterThanOrEqualTo(writes);

        power.get().cutBack();

        try (OpenDatastore store = factory().open(data, Map.of())) {
            for (int number : acknowledged) {
                assertThat(store.get(Space.PINS, key(number)))
                        .as("pin %d", number)
                        .isNotNull();
                if (number % WRITERS != 0) {
                    assertThat(store.get(Space.BLOCKS, key(number)))
                            .as("block %d", number)
                            .isEqualTo(block(number));
                }
            }
            assertThat(ScanResult.of(store, Space.PINS)).isEqualTo(ScanResult.of(store, Space.ELEMENTS));
            assertThat(ScanResult.of(store, Space.BLOCKS).corrupt()).isEmpty();
            store.write(new WriteBatch().put(Space.NODE, key(1), key(1)), Durability.SYNC);
        }
    }

    private static List<Integer> killAfter(Process writer, int writes) throws IOException, InterruptedException {
        List<Integer> acknowledged = new ArrayList<>();
        try (BufferedReader lines = writer.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                acknowledged.add(Integer.valueOf(line));
                if (acknowledged.size() == writes) {
                    // The process's own method would close the stream with the last acknowledgements in it.
                    writer.toHandle().destroyForcibly();
                }
            }
        }
        writer.waitFor();
        return acknowledged;
    }

    private static byte[] block(int number) {
        return value(number, BLOCK_BYTES[number / WRITERS % BLOCK_BYTES.length]);
    }

    /** Prints the number of each durable write. One thread makes synced writes, the others call {@code sync} at once. */
    static final class Writer {
        private static final int MAX_WRITES = 3_000;

        private Writer() {}

        /** The arguments are the class of the factory and the folder. */
        public static void main(String[] arguments) throws ReflectiveOperationException {
            OpenDatastore store = Class.forName(arguments[0])
                    .asSubclass(DatastoreFactory.class)
                    .getConstructor()
                    .newInstance()
                    .open(Path.of(arguments[1]), Map.of());
            for (int i = 0; i < WRITERS; i++) {
                int first = i;
                new Thread(() -> write(store, first)).start();
            }
        }

        private static void write(Datastore store, int first) {
            for (int number = first; number < MAX_WRITES; number += WRITERS) {
                WriteBatch pin = new WriteBatch()
                        .put(Space.PINS, key(number), key(number))
                        .put(Space.ELEMENTS, key(number), key(number));
                if (first == 0) {
                    store.write(pin, Durability.SYNC);
                } else {
                    store.write(new WriteBatch().put(Space.BLOCKS, key(number), block(number)), Durability.UNLOGGED);
                    store.write(pin, Durability.LATER);
                    store.sync(Duration.ofMillis(first - 1L));
                }
                System.out.println(number);
            }
        }
    }
}
