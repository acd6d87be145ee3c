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

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPOutputStream;
import org.pinion.spi.datastore.DurableFiles;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordText;
import org.pinion.spi.records.SavedRecord;

/**
 * The file with the cluster records that accompanies a backup of the pin set. It exists only if there are records, and only
 * its owner can read it. Every path here is that of the file with the pins.
 */
final class RecordBackup {
    private final Part<ClusterRecords> records;
    private final Part<RecordText> text;

    RecordBackup(Part<ClusterRecords> records, Part<RecordText> text) {
        this.records = records;
        this.text = text;
    }

    static Path beside(Path pins) {
        return pins.resolveSibling(pins.getFileName() + RecordText.FILE_SUFFIX);
    }

    /** Writes the records durably, reads them back, and returns their number. */
    long writeBeside(Path pins) throws IOException {
        delete(pins);
        ClusterRecords source = records.now();
        if (source == null || source.tables().isEmpty()) {
            return 0;
        }
        RecordText form = text.get();
        AtomicLong written = new AtomicLong();
        DurableFiles.replacePrivately(beside(pins), file -> {
            try (OutputStream out = new GZIPOutputStream(file);
                    Cursor<String> lines = SavedRecord.all(source).map(form::line)) {
                for (String line = lines.next(); line != null; line = lines.next()) {
                    out.write(line.getBytes(StandardCharsets.UTF_8));
                    written.incrementAndGet();
                }
            }
        });
        long count = count(form, beside(pins));
        if (count != written.get()) {
            throw new IOException(beside(pins) + " has " + count + " records, " + written + " were written");
        }
        return count;
    }

    private static long count(RecordText form, Path file) throws IOException {
        AtomicLong count = new AtomicLong();
        try (InputStream in = Files.newInputStream(file)) {
            form.read(in).forEach(record -> count.incrementAndGet());
        }
        return count.get();
    }

    static boolean areEqual(Path pins, Path otherPins) throws IOException {
        Path one = beside(pins);
        Path other = beside(otherPins);
        return Files.exists(one) ? Files.exists(other) && Files.mismatch(one, other) < 0 : !Files.exists(other);
    }

    /** Follows a move of the pins; the target has no records afterwards if the source had none. */
    static void move(Path fromPins, Path toPins) throws IOException {
        if (Files.exists(beside(fromPins))) {
            DurableFiles.rename(beside(fromPins), beside(toPins));
        } else {
            delete(toPins);
        }
    }

    static void delete(Path pins) throws IOException {
        Files.deleteIfExists(beside(pins));
    }
}
