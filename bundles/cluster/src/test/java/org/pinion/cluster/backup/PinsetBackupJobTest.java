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
package org.pinion.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.cluster.common.Fakes.pin;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.cluster.common.Fakes;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.internal.BackupSettings;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordText;
import org.pinion.spi.state.internal.PinFile;
import org.pinion.spi.state.internal.PinText;
import org.pinion.toolkit.internal.ClusterPrivacy;

class PinsetBackupJobTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Fakes fakes = new Fakes();
    private boolean damaged;

    @TempDir
    Path folder;

    @BeforeEach
    void aFolderAndATextOfPins() {
        fakes.services.put(PeerFolder.class, new Folder(folder));
        fakes.services.put(Datastore.class, new TrackerFakes.Store());
        fakes.services.put(ClusterRecords.class, new MemoryClusterRecords());
        fakes.services.put(PinText.class, new Lines());
        fakes.services.put(
                ClusterPrivacy.class, stub(ClusterPrivacy.class, Map.of("ofContent", none -> Privacy.PUBLIC)));
        fakes.state.pins.put(cid(1), pin(1, -1, -1));
    }

    private void settings(Duration interval, int keep) {
        fakes.services.put(ClusterConfig.class, new ClusterConfig() {
            @Override
            public ClusterSettings settings() {
                return Fakes.settings(false, true);
            }

            @Override
            public BackupSettings backups() {
                return new BackupSettings(interval, keep, "backups");
            }
        });
    }

    private List<String> files() throws IOException {
        if (!Files.exists(folder.resolve("backups"))) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(folder.resolve("backups"))) {
            return all.map(file -> file.getFileName() + " " + lines(file))
                    .sorted()
                    .toList();
        }
    }

    private static long lines(Path file) {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().count();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void recordsAreSavedPrivatelyAndRotateWithTheirPins() throws IOException {
        MemoryClusterRecords records = new MemoryClusterRecords();
        fakes.services.put(ClusterRecords.class, records);
        fakes.services.put(RecordText.class, new RecordText() {
            @Override
            public String line(ClusterRecord record) {
                return record.key() + "\n";
            }

            @Override
            public Cursor<ClusterRecord> read(InputStream text) throws IOException {
                return Cursor.of(new String(new GZIPInputStream(text).readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .map(key -> new ClusterRecord("t", key, new byte[0]))
                        .toList());
            }
        });
        settings(HOUR, 2);
        PinsetBackupJob backups = new PinsetBackupJob(fakes.peer);
        fakes.executors.advance(HOUR);
        records.put("t", "one", new byte[0]);
        fakes.executors.advance(HOUR.multipliedBy(3));
        assertThat(files()).containsExactly("pins.0.jsonl.gz 1", "pins.0.jsonl.gz.records 1", "pins.1.jsonl.gz 1");
        assertThat(Files.getPosixFilePermissions(folder.resolve("backups/pins.0.jsonl.gz.records")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));

        records.delete("t", "one");
        fakes.executors.advance(HOUR);
        assertThat(files()).containsExactly("pins.0.jsonl.gz 1", "pins.1.jsonl.gz 1", "pins.1.jsonl.gz.records 1");
        backups.close();
    }

    @Test
    void copiesAreMadeAtTheirTimesAndTheOldestGo() throws IOException {
        settings(HOUR, 2);
        PinsetBackupJob backups = new PinsetBackupJob(fakes.peer);
        assertThat(files()).isEmpty();
        for (int i = 2; i < 5; i++) {
            fakes.executors.advance(HOUR);
            fakes.state.pins.put(cid(i), pin(i, -1, -1));
        }
        assertThat(files()).containsExactly("pins.0.jsonl.gz 3", "pins.1.jsonl.gz 2");
        settings(HOUR, 1);
        fakes.executors.advance(HOUR);
        assertThat(files()).containsExactly("pins.0.jsonl.gz 4");
        settings(Duration.ZERO, 1);
        fakes.state.pins.clear();
        fakes.executors.advance(HOUR.multipliedBy(5));
        assertThat(files()).containsExactly("pins.0.jsonl.gz 4");
        backups.close();
    }

    @Test
    void withoutChangesOrPinsTheOldCopiesStay() throws IOException {
        settings(HOUR, 3);
        PinsetBackupJob backups = new PinsetBackupJob(fakes.peer);
        fakes.executors.advance(HOUR.multipliedBy(5));
        assertThat(files()).containsExactly("pins.0.jsonl.gz 1");
        fakes.state.pins.clear();
        fakes.executors.advance(HOUR.multipliedBy(5));
        assertThat(files()).containsExactly("pins.0.jsonl.gz 1");
        assertThat(backups.problems()).isEmpty();
        backups.close();
    }

    @Test
    void anUnchangedPinSetIsReadAgainOnlyIfItsBackupIsGone() throws IOException {
        settings(HOUR, 3);
        PinsetBackupJob backups = new PinsetBackupJob(fakes.peer);
        fakes.executors.advance(HOUR.multipliedBy(5));
        assertThat(fakes.state.listings).isOne();

        Files.delete(folder.resolve("backups/pins.0.jsonl.gz"));
        fakes.executors.advance(HOUR);
        assertThat(files()).containsExactly("pins.0.jsonl.gz 1");
        backups.close();
    }

    @Test
    void aCopyThatCannotBeReadDoesNotCountAndIsAProblem() throws IOException {
        settings(HOUR, 3);
        PinsetBackupJob backups = new PinsetBackupJob(fakes.peer);
        fakes.executors.advance(HOUR);
        damaged = true;
        fakes.state.pins.put(cid(2), pin(2, -1, -1));
        fakes.executors.advance(HOUR);
        assertThat(files()).containsExactly("pins.0.jsonl.gz 1");
        assertThat(backups.problems()).extracting(Problem::code).containsExactly("backup-failed");
        damaged = false;
        fakes.executors.advance(HOUR);
        assertThat(files()).containsExactly("pins.0.jsonl.gz 2", "pins.1.jsonl.gz 1");
        assertThat(backups.problems()).isEmpty();
        backups.close();
    }

    private record Folder(Path root) implements PeerFolder {
        @Override
        public Path own() {
            return root.resolve("pinion");
        }
    }

    /** One line a pin; reads how many there are. */
    private final class Lines implements PinText {
        @Override
        public String line(Pin pin) {
            return pin.cid() + "\n";
        }

        @Override
        public PinFile read(InputStream text, boolean partial) throws IOException {
            if (damaged) {
                throw new ClusterException(ErrorCode.BAD_REQUEST, "line 1 is no pin");
            }
            byte[] all = new GZIPInputStream(text).readAllBytes();
            long size = new String(all, StandardCharsets.UTF_8).lines().count();
            return new PinFile() {
                @Override
                public long size() {
                    return size;
                }

                @Override
                public Cursor<Pin> pins() {
                    return Cursor.empty();
                }

                @Override
                public long leftOut() {
                    return 0;
                }

                @Override
                public List<String> reasons() {
                    return List.of();
                }

                @Override
                public void close() {}
            };
        }
    }
}
