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

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.FreeSpace.Room;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.datastore.internal.StoreFaults;

/** The operations on the files of one disk. They use no channel, which an interrupt would close. Thread-safe. */
final class DiskIo implements FileLayer {
    private final Path folder;
    private final PackFiles files;
    private final FileLayer layer;
    private final Queue<RandomAccessFile> unclosed = new ConcurrentLinkedQueue<>();
    private volatile Room room = new Room(0, 0);
    private volatile boolean outOfSpace;

    DiskIo(Path folder, FileLayer layer) {
        this.folder = folder;
        this.layer = layer;
        files = new PackFiles(folder);
    }

    /** Throws {@link OverloadException} if the failure is not the disk's. */
    @Override
    public <T> T call(Access access, Path path, Call<T> call) throws IOException {
        try {
            return layer.call(access, path, call);
        } catch (FileNotFoundException | FileSystemException e) {
            if (!(e instanceof NoSuchFileException) && OverloadException.lacksDescriptors()) {
                throw new OverloadException(
                        "the process has no file descriptor left for " + path + "; raise its limit of open files", e);
            }
            throw e;
        }
    }

    @Override
    public boolean isStalled() {
        return layer.isStalled();
    }

    /** The space of a data disk as of the last {@link #measure}. Never blocks. */
    Room room() {
        return outOfSpace ? new Room(0, room.total()) : room;
    }

    void measure() throws IOException {
        room = call(Access.READ, folder, () -> {
            closeFiles();
            return new Room(folder.toFile().getUsableSpace(), folder.toFile().getTotalSpace());
        });
    }

    /** Whether a write has failed for lack of space. The disk then counts as full for a while, because a quota is not in its free space. */
    boolean ranOutOfSpace(IOException failure) {
        boolean full = StoreFaults.isOutOfSpace(failure);
        if (full) {
            outOfSpace = true;
        }
        return full;
    }

    /** Fails unless the disk takes a durable write or is full. A full disk must stay in use, or nothing could be deleted from it. */
    void testWrite() throws IOException {
        Path file = folder.resolve(DiskIdentity.FILE + ".part");
        try {
            run(Access.WRITE, file, () -> {
                try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                    out.write(0);
                    DurableFiles.sync(out, file);
                }
                Files.delete(file);
            });
            outOfSpace = false;
        } catch (IOException e) {
            if (!ranOutOfSpace(e)) {
                throw e;
            }
        }
    }

    @Nullable
    DiskIdentity identity() throws IOException {
        return call(Access.READ, folder, () -> Optional.ofNullable(DiskIdentity.read(folder)))
                .orElse(null);
    }

    boolean hasBlockFiles() throws IOException {
        return !call(Access.READ, folder, files::isEmpty);
    }

    /** The numbers of all segments, with one call for each thousand. */
    List<Long> segments() throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (Path subfolder : call(Access.READ, folder, files::subfolders)) {
            numbers.addAll(call(Access.READ, subfolder, () -> PackFiles.segmentsIn(subfolder)));
        }
        return numbers;
    }

    boolean exists(long segment) throws IOException {
        Path path = files.segment(segment);
        return call(Access.READ, path, () -> Files.exists(path));
    }

    boolean mayBeLinked(long segment) throws IOException {
        Path path = files.segment(segment);
        return call(Access.READ, path, () -> PackFiles.mayBeLinked(path));
    }

    /** The size of a segment, or 0 if it is missing. Fails if the file cannot be opened. */
    long size(long segment) throws IOException {
        Path path = files.segment(segment);
        return call(Access.READ, path, () -> {
            try (RandomAccessFile file = open(path)) {
                return file.length();
            } catch (NoSuchFileException e) {
                return 0L;
            }
        });
    }

    /** The header of a segment; null if the file or its header is missing or damaged. */
    SegmentFormat.@Nullable Header header(long segment) throws IOException {
        try {
            return SegmentFormat.Header.decode(read(files.segment(segment), 0, SegmentFormat.HEADER_BYTES));
        } catch (NoSuchFileException | EOFException e) {
            return null;
        }
    }

    /** Throws {@link NoSuchFileException} for a missing file, and {@link EOFException} for one that is too short. */
    byte[] read(Path path, long offset, int length) throws IOException {
        return read(path, offset, length, 0, 1).get(0);
    }

    /** The same for up to {@code count} ranges that begin {@code stride} bytes apart. Only the failure of the first is thrown. */
    List<byte[]> read(Path path, long offset, int length, long stride, int count) throws IOException {
        return call(Access.READ, path, () -> {
            List<byte[]> ranges = new ArrayList<>();
            try (RandomAccessFile file = open(path)) {
                while (ranges.size() < count) {
                    byte[] bytes = new byte[length];
                    file.seek(offset + ranges.size() * stride);
                    file.readFully(bytes);
                    ranges.add(bytes);
                }
            } catch (IOException e) {
                if (ranges.isEmpty()) {
                    throw e;
                }
            }
            return ranges;
        });
    }

    private static RandomAccessFile open(Path path) throws IOException {
        try {
            return new RandomAccessFile(path.toFile(), "r");
        } catch (FileNotFoundException e) {
            throw Files.notExists(path) ? new NoSuchFileException(path.toString()) : e;
        }
    }

    /** Creates a segment with its header, durably. Fails if the file exists. */
    void create(long segment, SegmentFormat.Header header) throws IOException {
        Path path = files.segment(segment);
        createSubfolder(segment);
        run(Access.WRITE, path, () -> {
            try (RandomAccessFile file =
                    new RandomAccessFile(Files.createFile(path).toFile(), "rw")) {
                file.write(header.encode());
            }
        });
        sync(path);
        sync(files.subfolderOf(segment));
    }

    void rename(long segment, long number) throws IOException {
        createSubfolder(number);
        run(Access.WRITE, files.segment(number), () -> Files.move(files.segment(segment), files.segment(number)));
        sync(files.subfolderOf(number));
        sync(files.subfolderOf(segment));
    }

    /** A killed process may have created the folders without their fsyncs. */
    private void createSubfolder(long segment) throws IOException {
        for (Path needed : List.of(files.folder(), files.subfolderOf(segment))) {
            run(Access.WRITE, needed, () -> {
                if (!needed.toFile().mkdir() && !Files.isDirectory(needed)) {
                    // This one says why it fails.
                    Files.createDirectory(needed);
                }
            });
        }
        sync(files.folder());
        sync(folder);
    }

    /** Truncates a segment durably, or deletes it for a length of 0. */
    void shrink(long segment, long length) throws IOException {
        Path path = files.segment(segment);
        if (length == 0 && call(Access.WRITE, path, () -> Files.deleteIfExists(path))) {
            sync(files.subfolderOf(segment));
        } else if (size(segment) > length) {
            run(Access.WRITE, path, () -> {
                try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                    file.setLength(length);
                }
            });
            sync(path);
        }
        outOfSpace = false;
        measure();
    }

    void sync(Path path) throws IOException {
        run(Access.SYNC, path, () -> DurableFiles.sync(path));
    }

    /** Closes a file, or leaves that to the first {@link #measure} after the disk's return if it throws. */
    void release(RandomAccessFile file) throws IOException {
        unclosed.add(file);
        run(Access.READ, folder, this::closeFiles);
    }

    private void closeFiles() throws IOException {
        for (RandomAccessFile file = unclosed.poll(); file != null; file = unclosed.poll()) {
            file.close();
        }
    }

    @Override
    public void close() {
        layer.close();
    }
}
