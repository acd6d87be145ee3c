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

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.Providers;
import org.pinion.common.RecoverySecrets;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.json.model.records.ImportedRecords;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordText;
import org.pinion.toolkit.internal.SecretRecovery;

/** The file with the cluster records that accompanies the exported pins of a stopped peer. */
final class RecordsFile implements AutoCloseable {
    private static final int BATCH_BYTES = 1 << 20;

    private final Path file;
    private final RecordText text = Providers.one(RecordText.class);

    /** Stays open between the readings, because the backup that precedes an import may move or delete the file. */
    private @Nullable FileChannel opened;

    private RecordsFile(Path file) {
        this.file = file;
    }

    /** The file that {@code --records} names, or else the one beside a regular file with pins; null if there is neither. */
    static @Nullable RecordsFile of(@Nullable String named, @Nullable String pins) {
        if (named != null) {
            return new RecordsFile(Path.of(named));
        }
        return pins == null || pins.isEmpty() || OutputFile.isStream(Path.of(pins))
                ? null
                : new RecordsFile(Path.of(pins + RecordText.FILE_SUFFIX));
    }

    boolean exists() {
        return Files.exists(file);
    }

    /** Writes all records into a file that only its owner can read, and returns their number. */
    long write(Datastore store) {
        refuseStream();
        AtomicLong count = new AtomicLong();
        try {
            DurableFiles.replacePrivately(file, out -> {
                try (Cursor<String> lines = RecordRows.saved(store).map(text::line)) {
                    for (String line = lines.next(); line != null; line = lines.next()) {
                        out.write(line.getBytes(StandardCharsets.UTF_8));
                        count.incrementAndGet();
                    }
                }
            });
        } catch (IOException e) {
            throw new CommandFailed("writing the cluster records to " + file + ": " + e, e);
        }
        return count.get();
    }

    private void refuseStream() {
        if (OutputFile.isStream(file)) {
            throw new CommandFailed("the cluster records need a regular file, and " + file + " is not one");
        }
    }

    /** Fails unless the whole file is valid. */
    void check() {
        refuseStream();
        read(record -> {});
    }

    /** Unwraps the sealing secrets in the file for the peer in a folder, and fails if a given recovery secret does not fit. */
    SecretRecovery.Plan recover(Path peerFolder, String secretFile, Map<String, String> environment)
            throws IOException {
        try (InputStream in = fromStart()) {
            return Providers.one(SecretRecovery.Offline.class)
                    .of(peerFolder)
                    .plan(text.read(in), RecoverySecrets.read(secretFile, environment));
        } catch (IllegalArgumentException | ClusterException e) {
            throw new CommandFailed("opening the sealed keys in " + file + ": " + e.getMessage(), e);
        }
    }

    /** Replaces the stored records by those in the file, as far as the policies of their tables allow. */
    ImportedRecords replace(Datastore store) {
        RecordPolicies policies = new RecordPolicies(store);
        Optional<String> logPosition = read(policies::learn);
        RecordRows.retain(store, policies::survivesRestore);
        logPosition.ifPresent(position -> RecordRows.setImportPosition(store, position));
        WriteBatch[] pending = {new WriteBatch(Purpose.RECORDS)};
        read(saved -> {
            RecordRows.Stored kept = RecordRows.find(store, saved.name());
            RecordChange restored = policies.restored(kept == null ? null : kept.change(), saved);
            if (restored != null) {
                RecordRows.stage(pending[0], restored);
            }
            if (pending[0].bytes() >= BATCH_BYTES) {
                store.write(pending[0], Durability.LATER);
                pending[0] = new WriteBatch(Purpose.RECORDS);
            }
        });
        store.write(pending[0], Durability.SYNC);
        return policies.result();
    }

    /** Returns the last position in the file, which covers all its records. */
    private Optional<String> read(Consumer<RecordChange> reader) {
        String[] last = {""};
        try (InputStream in = fromStart()) {
            text.readSaved(in).forEach(saved -> {
                ClusterRecord record = saved.record();
                reader.accept(new RecordChange(record.table(), record.key(), record.value(), 0));
                if (!saved.logPosition().isEmpty()) {
                    last[0] = saved.logPosition();
                }
            });
            return Optional.of(last[0]).filter(position -> !position.isEmpty());
        } catch (NoSuchFileException e) {
            throw new CommandFailed("reading the cluster records: open " + file + ": no such file or directory", e);
        } catch (IOException | ClusterException e) {
            throw new CommandFailed("reading the cluster records in " + file + ": " + e.getMessage(), e);
        }
    }

    private InputStream fromStart() throws IOException {
        if (opened == null) {
            opened = FileChannel.open(file);
        }
        return new FilterInputStream(Channels.newInputStream(opened.position(0))) {
            @Override
            public void close() {}
        };
    }

    @Override
    public void close() throws IOException {
        if (opened != null) {
            opened.close();
        }
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
