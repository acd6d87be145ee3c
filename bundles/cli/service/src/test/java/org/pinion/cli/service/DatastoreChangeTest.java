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
package org.pinion.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.cli.launcher.Providers;
import org.pinion.cli.launcher.Surroundings;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.RecoveredBlocks;

/** A peer whose service.json names another datastore keeps all its data. */
@Tag("slow")
class DatastoreChangeTest {
    private static final int BLOCKS = 12;

    @TempDir
    Path folder;

    private Path peer;

    @BeforeEach
    void createAStoreWithBlocksOnADataDisk() throws IOException {
        peer = folder.resolve("peer");
        run(0, "init", "--randomports", "--datastore", "rocksdb");
        Path pins =
                Files.writeString(folder.resolve("pins"), "{\"cid\":\"bafkqaaa\",\"type\":\"pin\",\"max_depth\":-1}\n");
        run(0, "state", "import", "-f", pins.toString());

        String[] disks = {Files.createDirectory(folder.resolve("disk")).toString()};
        try (OpenDatastore store = open("rocksdb", Map.of("disks", disks))) {
            WriteBatch batch = new WriteBatch();
            for (int i = 0; i < BLOCKS; i++) {
                batch.put(Space.BLOCKS, key(i), block(i));
            }
            store.write(batch, Durability.UNLOGGED);
            store.write(new WriteBatch().mark(RecoveredBlocks.KEYS, key(0)), Durability.SYNC);
            store.sync();
        }
        assertThat(folder.resolve("disk")).isDirectoryRecursivelyContaining("glob:**.seg");
    }

    @Test
    void thePinsAndBlocksFollowToTheOtherEngineAndBack() throws IOException {
        change("\"rocksdb\"", "\"mvstore\"");
        assertHasAll("mvstore");

        change("\"mvstore\"", "\"rocksdb\"");
        assertThat(run(1, "state", "export")).contains("has an older store");
        Files.move(peer.resolve("pinion/data/mvstore"), folder.resolve("unmounted"));
        assertThat(run(1, "state", "export")).contains("missing or empty", "is older or incomplete");
        Files.move(folder.resolve("unmounted"), peer.resolve("pinion/data/mvstore"));
        Files.move(peer.resolve("pinion/data/rocksdb"), folder.resolve("older"));
        assertHasAll("rocksdb");
    }

    @Test
    void aCopyThatFailsIsNotUsedAndIsCompletedByTheNextAttempt() throws IOException {
        change("\"rocksdb\"", "\"mvstore\"");
        Files.move(folder.resolve("disk"), folder.resolve("unmounted"));
        assertThat(run(1, "state", "export")).contains("changing the datastore", "is unchanged");
        try (OpenDatastore partial = open("mvstore", Map.of())) {
            partial.write(new WriteBatch().put(Space.BLOCKS, key(BLOCKS), block(0)), Durability.SYNC);
        }

        Files.move(folder.resolve("unmounted"), folder.resolve("disk"));

        assertHasAll("mvstore");
    }

    @Test
    void anEmptyFolderIsNotUsedWhileTheDataIsInTheFormerOne() throws IOException {
        Path other = Files.createDirectory(folder.resolve("other"));
        Path service = peer.resolve("service.json");
        Files.writeString(
                service,
                Files.readString(service)
                        .replaceFirst("\"rocksdb\": \\{[^}]*}", "\"rocksdb\": {\"folder\": \"" + other + "\"}"));
        assertThat(run(1, "state", "export")).contains("Move that folder there");

        Files.move(peer.resolve("pinion/data/rocksdb"), other.resolve("rocksdb"));

        assertThat(run(0, "state", "export")).contains("bafkqaaa");
    }

    private void assertHasAll(String engine) {
        assertThat(run(0, "state", "export")).contains("the datastore is copied", "bafkqaaa");
        assertThat(run(0, "state", "export")).doesNotContain("copying");
        try (OpenDatastore store = open(engine, Map.of())) {
            for (int i = 0; i < BLOCKS; i++) {
                assertThat(store.get(Space.BLOCKS, key(i))).isEqualTo(block(i));
            }
            assertThat(store.contains(Space.BLOCKS, key(BLOCKS))).isFalse();
            assertThat(((RecoveredBlocks.Source) store).recovered().contains(key(0)))
                    .isTrue();
        }
    }

    private void change(String from, String to) throws IOException {
        Path service = peer.resolve("service.json");
        Files.writeString(service, Files.readString(service).replace(from, to));
    }

    private OpenDatastore open(String engine, Map<String, Object> settings) {
        return Providers.one(DatastoreFactory.class, one -> one.name().equals(engine), engine)
                .open(peer.resolve("pinion/data"), settings);
    }

    private static byte[] key(int number) {
        return Multihash.sha256(block(number)).bytes();
    }

    private static byte[] block(int number) {
        byte[] data = new byte[1 << 20];
        new Random(number).nextBytes(data);
        return data;
    }

    private String run(int expectedStatus, String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(output, true, StandardCharsets.UTF_8);
        int status = Main.run(
                new Surroundings(
                        InputStream.nullInputStream(), both, both, Map.of("IPFS_CLUSTER_PATH", peer.toString())),
                arguments);
        String text = output.toString(StandardCharsets.UTF_8);
        assertThat(status).as(text).isEqualTo(expectedStatus);
        return text;
    }
}
