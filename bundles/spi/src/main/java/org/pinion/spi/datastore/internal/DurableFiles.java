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
package org.pinion.spi.datastore.internal;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.SyncFailedException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * File operations whose result survives a power loss once they return. A new or renamed file is durable only after both its
 * content and its directory were fsynced. All methods block on the disk. Any thread, but one at a time for a path.
 */
public final class DurableFiles {

    private static final int BUFFER_BYTES = 1 << 16;

    private DurableFiles() {}

    /** Produces the content of a file. */
    @FunctionalInterface
    public interface Content {
        /** Writes everything to a buffered stream, which it may close. */
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * Creates or replaces a file atomically: after a failure or a power loss it has its old or its new content. The draft is
     * {@code NAME.part} in the same directory. An existing file keeps its permissions, and a symbolic link is followed.
     */
    public static void replace(Path file, Content content) throws IOException {
        boolean exists = Files.exists(file);
        Path target = exists ? file.toRealPath() : file.toAbsolutePath();
        Path draft = target.resolveSibling(target.getFileName() + ".part");
        Files.deleteIfExists(draft);
        try {
            try (OutputStream out = new BufferedOutputStream(
                    Files.newOutputStream(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    BUFFER_BYTES)) {
                PosixFileAttributeView old =
                        exists ? Files.getFileAttributeView(target, PosixFileAttributeView.class) : null;
                if (old != null) {
                    Files.setPosixFilePermissions(draft, old.readAttributes().permissions());
                }
                content.writeTo(out);
            }
            sync(draft);
            rename(draft, target);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** As {@link #replace}, for secrets: only the owner can read the file or its draft, where the file system allows that. */
    public static void replacePrivately(Path file, Content content) throws IOException {
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        Path draft = target.resolveSibling(target.getFileName() + ".part");
        Files.deleteIfExists(draft);
        try {
            if (draft.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createFile(
                        draft, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(draft), BUFFER_BYTES)) {
                content.writeTo(out);
            }
            sync(draft);
            rename(draft, target);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Renames atomically, replacing a file at {@code to}, and fsyncs its directory. The content must be durable already. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncParent(to);
    }

    /** Creates a directory and its missing parents, and fsyncs the directory above each new one. */
    public static void createDirectories(Path directory, FileAttribute<?>... attributes) throws IOException {
        List<Path> missing = new ArrayList<>();
        for (Path at = directory.toAbsolutePath(); at != null && !Files.exists(at); at = at.getParent()) {
            missing.add(at);
        }
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, attributes);
        }
        for (Path created : missing) {
            syncParent(created);
        }
    }

    /** Fsyncs the directory that holds a path, so that its creation, renaming or deletion is durable. */
    public static void syncParent(Path path) throws IOException {
        Path parent = path.toAbsolutePath().getParent();
        if (parent != null) {
            sync(parent);
        }
    }

    /** Fsyncs a file or a directory. A directory that this process may not open, as on Windows, is skipped. */
    public static void sync(Path path) throws IOException {
        // unlike a FileChannel, this one is not closed when the thread is interrupted
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (AccessDeniedException e) {
            if (!Files.isDirectory(path)) {
                throw e;
            }
        }
    }

    /** Fsyncs the open file at a path. Unlike {@link java.io.FileDescriptor#sync}, it fails with the system's reason, for {@link IoCause}. */
    public static void sync(RandomAccessFile file, Path path) throws IOException {
        // Linux reports a failed write once to each descriptor that was open at the time.
        try (AsynchronousFileChannel witness = openIfPossible(path)) {
            try {
                file.getFD().sync();
            } catch (SyncFailedException withoutReason) {
                if (witness != null) {
                    witness.force(true);
                }
                throw withoutReason;
            }
        }
    }

    private static @Nullable AsynchronousFileChannel openIfPossible(Path path) {
        try {
            return AsynchronousFileChannel.open(path, StandardOpenOption.READ);
        } catch (IOException costsOnlyTheReason) {
            return null;
        }
    }

    /** Fsyncs a directory and everything below it; does nothing if it does not exist. */
    public static void syncTree(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.toList()) {
                sync(path);
            }
        }
    }
}
