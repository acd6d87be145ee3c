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
package org.pinion.toolkit.internal;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.datastore.internal.StoreFolder;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.records.RecordText;
import org.pinion.spi.records.SavedRecord;
import org.pinion.spi.state.internal.PinFile;
import org.pinion.spi.state.internal.PinText;

/**
 * Numbered backups in a folder. The cluster records of each are in a second file, which only
 * its owner can read. A backup is read back before it replaces anything, and one that equals the newest is dropped, so that it pushes no
 * older one out. One thread uses a series at a time; all methods block on the disk.
 */
public final class BackupSeries {
    /** So many stay on a tight disk, because the newest may already show the accident. */
    private static final int ALWAYS_KEPT = 2;

    private static final String SUFFIX = ".jsonl.gz";
    private static final int BUFFER_BYTES = 1 << 16;

    private final FreeSpace disk;
    private final Kind kind;
    private final int keep;
    private final PinText pinText;
    private final Supplier<RecordText> recordText;

    /** The series, which share one folder. */
    public enum Kind {
        /** {@code pins.0.jsonl.gz} is the newest, so that a script can copy it by its name. */
        SCHEDULED("pins."),
        /** {@code replaced-N.jsonl.gz} with the highest N is the newest. No name changes, because the import of one makes the next. */
        REPLACED("replaced-");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }

        /** The file with the pins of the backup with a number. */
        public Path file(Path folder, int number) {
            return folder.resolve(prefix + number + SUFFIX);
        }
    }

    /** Writes the lines of an export. */
    @FunctionalInterface
    public interface Lines {
        /** Returns their number, and leaves {@code out} open. */
        long writeTo(OutputStream out) throws IOException;

        /** A line for each value of a cursor, which the caller closes. */
        static <T> Lines of(Cursor<T> values, Function<T, String> line) {
            return out -> {
                long count = 0;
                for (T value = values.next(); value != null; value = values.next()) {
                    out.write(line.apply(value).getBytes(StandardCharsets.UTF_8));
                    count++;
                }
                return count;
            };
        }
    }

    /** What became of a backup. */
    public enum Outcome {
        /** It is the newest now. */
        SAVED,
        /** The newest has the same pins and records. */
        UNCHANGED,
        /** It had neither pins nor records, and was dropped. */
        EMPTY
    }

    /**
     * Touches no file.
     *
     * @param disk watches the folder of the backups, which need not exist
     * @param keep the most backups that are kept
     */
    public BackupSeries(FreeSpace disk, Kind kind, int keep, PinText pinText, Supplier<RecordText> recordText) {
        this.disk = disk;
        this.kind = kind;
        this.keep = keep;
        this.pinText = pinText;
        this.recordText = recordText;
    }

    /** The file with the pins of the newest backup, if there is one. */
    public Optional<Path> newest() throws IOException {
        return numbers().stream().findFirst().map(this::file);
    }

    /** Of the existing backups, newest first. */
    private List<Integer> numbers() throws IOException {
        return StoreFolder.list(disk.folder(), Pattern.quote(kind.prefix) + "(0|[1-9]\\d{0,8})" + Pattern.quote(SUFFIX))
                .stream()
                .map(file -> Integer.valueOf(String.valueOf(file.getFileName()).replaceAll("\\D", "")))
                .sorted(
                        kind == Kind.SCHEDULED
                                ? Comparator.<Integer>naturalOrder()
                                : Comparator.<Integer>reverseOrder())
                .toList();
    }

    /** The file with the records that belong to a file with pins. It exists only if there are records. */
    public static Path recordsOf(Path pins) {
        return pins.resolveSibling(pins.getFileName() + RecordText.FILE_SUFFIX);
    }

    private Path file(int number) {
        return kind.file(disk.folder(), number);
    }

    /**
     * Writes a backup. After a failure the earlier ones are intact.
     *
     * @param records the caller closes it
     * @throws ClusterException {@code STORAGE} if the backup would reach into the reserve of its disk
     */
    public Outcome save(Lines pins, Cursor<SavedRecord> records) throws IOException {
        Path draft = disk.folder().resolve(kind.prefix + "part");
        DurableFiles.createDirectories(disk.folder());
        try {
            if (writePins(draft, pins) + writeRecords(recordsOf(draft), records) == 0) {
                return Outcome.EMPTY;
            }
            List<Integer> earlier = numbers();
            int last = earlier.isEmpty() ? 0 : earlier.get(0);
            if (!earlier.isEmpty() && haveSameRecords(file(last), draft) && haveSamePins(file(last), draft)) {
                return Outcome.UNCHANGED;
            }

            move(draft, kind == Kind.SCHEDULED ? vacateFirst() : file(last + 1));
            deleteSurplus();
            return Outcome.SAVED;
        } finally {
            delete(draft);
        }
    }

    private Path vacateFirst() throws IOException {
        for (int i = keep - 1; i > 0; i--) {
            if (Files.exists(file(i - 1))) {
                move(file(i - 1), file(i));
            }
        }
        return file(0);
    }

    private long writePins(Path target, Lines pins) throws IOException {
        long count = compress(pins, Files.newOutputStream(target));
        DurableFiles.sync(target);
        try (InputStream in = Files.newInputStream(target);
                PinFile read = pinText.read(in, false)) {
            return verified(target, count, read.size());
        }
    }

    private long writeRecords(Path target, Cursor<SavedRecord> records) throws IOException {
        AtomicLong written = new AtomicLong();
        Lines lines = Lines.of(records, saved -> recordText.get().line(saved));
        DurableFiles.replacePrivately(target, out -> written.set(compress(lines, out)));
        if (written.get() == 0) {
            Files.delete(target);
            return 0;
        }

        AtomicLong read = new AtomicLong();
        try (InputStream in = Files.newInputStream(target)) {
            recordText.get().read(in).forEach(record -> read.incrementAndGet());
        }
        return verified(target, written.get(), read.get());
    }

    private static long verified(Path file, long written, long read) throws IOException {
        if (read != written) {
            throw new IOException(file + " has " + read + " lines, but " + written + " were written");
        }
        return read;
    }

    /** The datastore may share the disk, and must not lose its reserve to a backup. */
    private long compress(Lines lines, OutputStream file) throws IOException {
        OutputStream guarded = new FilterOutputStream(file) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                disk.check(length);
                out.write(bytes, offset, length);
            }
        };
        try (file;
                OutputStream out = new GZIPOutputStream(guarded, BUFFER_BYTES)) {
            return lines.writeTo(out);
        }
    }

    private static boolean haveSameRecords(Path pins, Path otherPins) throws IOException {
        Path one = recordsOf(pins);
        Path other = recordsOf(otherPins);
        return Files.exists(one) ? Files.exists(other) && Files.mismatch(one, other) < 0 : !Files.exists(other);
    }

    /** The time of the export does not count, and a newest backup that cannot be read equals nothing. */
    private boolean haveSamePins(Path newest, Path draft) throws IOException {
        if (Files.mismatch(newest, draft) < 0) {
            return true;
        }
        try (InputStream oldText = Files.newInputStream(newest);
                InputStream newText = Files.newInputStream(draft);
                PinFile old = pinText.read(oldText, false);
                PinFile fresh = pinText.read(newText, false);
                Cursor<Pin> oldPins = old.pins().map(OwnerMarks::withoutExportTime)) {
            return old.size() == fresh.size()
                    && old.privacy().equals(fresh.privacy())
                    && fresh.pins()
                            .filter(pin -> !OwnerMarks.withoutExportTime(pin).equals(oldPins.next()))
                            .take(1)
                            .isEmpty();
        } catch (IOException | ClusterException damaged) {
            return false;
        }
    }

    /** In this order no crash leaves pins beside the records of another backup. */
    private static void move(Path from, Path to) throws IOException {
        Files.deleteIfExists(recordsOf(to));
        DurableFiles.rename(from, to);
        if (Files.exists(recordsOf(from))) {
            DurableFiles.rename(recordsOf(from), recordsOf(to));
        }
    }

    /** Deletes the oldest backups while there are too many, or they take more space than their disk has left. */
    private void deleteSurplus() throws IOException {
        List<Path> all = numbers().stream().map(this::file).toList();
        int count = all.size();
        long bytes = all.stream().mapToLong(BackupSeries::size).sum();
        while (count > keep || (count > ALWAYS_KEPT && bytes > disk.available())) {
            Path oldest = all.get(--count);
            bytes -= size(oldest);
            delete(oldest);
        }
    }

    private static long size(Path pins) {
        return pins.toFile().length() + recordsOf(pins).toFile().length();
    }

    private static void delete(Path pins) throws IOException {
        Files.deleteIfExists(pins);
        Files.deleteIfExists(recordsOf(pins));
    }
}
