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
package org.pinion.names.resolver;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One IPNS record for each name, in files that Kubo's {@code ipfs name inspect} reads. When the folder is full, the records
 * that were written longest ago are deleted. Blocks on the disk; for one thread at a time.
 */
final class RecordFolder {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.resolver");
    private static final String SUFFIX = ".ipns-record";

    private final Path folder;
    private final int maxRecords;
    /** Negative until the folder has been listed. */
    private int count = -1;

    RecordFolder(Path folder, int maxRecords) {
        this.folder = folder;
        this.maxRecords = maxRecords;
    }

    /** Returns the record of a name even if it has expired; empty if there is none, or its file is damaged. */
    Optional<IpnsRecord> read(PeerId name) {
        Path file = file(name);
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(IpnsRecord.verify(name, in.readNBytes(IpnsRecord.MAX_BYTES + 1), Instant.MIN));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("ignoring {}: {}", file, e.getMessage());
            return Optional.empty();
        }
    }

    /** Replaces the record of its name durably. */
    void write(IpnsRecord record) throws IOException {
        Path file = file(record.name());
        DurableFiles.createDirectories(folder);
        if (!Files.exists(file)) {
            if (count < 0 || count >= maxRecords) {
                count = prune();
            }
            count++;
        }
        DurableFiles.replace(file, out -> out.write(record.bytes()));
    }

    /** Deletes the oldest tenth if the folder is full, and returns how many files remain. */
    private int prune() throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(folder)) {
            files = new ArrayList<>(all.toList());
        }
        if (files.size() < maxRecords) {
            return files.size();
        }
        Map<Path, FileTime> written = new HashMap<>();
        for (Path file : files) {
            written.put(file, Files.getLastModifiedTime(file));
        }
        files.sort(Comparator.comparing(file -> written.getOrDefault(file, FileTime.fromMillis(0))));
        int kept = maxRecords * 9 / 10;
        for (Path file : files.subList(0, files.size() - kept)) {
            Files.deleteIfExists(file);
        }
        return kept;
    }

    private Path file(PeerId name) {
        return folder.resolve(IpnsNames.text(name) + SUFFIX);
    }
}
