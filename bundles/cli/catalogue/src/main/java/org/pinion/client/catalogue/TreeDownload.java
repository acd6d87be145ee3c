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
package org.pinion.client.catalogue;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ContentCalls;
import org.pinion.client.ContentEntry;
import org.pinion.client.ContentPage;
import org.pinion.ipld.dag.unixfs.FileAttributes;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.multiformats.Cid;

/**
 * Writes a file, a link or a directory tree to disk, and continues what an earlier run has left there. It stays inside its
 * root because every name is a single path segment, no path is used for two entries, and no link is followed. The calling
 * thread creates all entries, and writes the small files, which arrive with their directory. Large files are filled in
 * parallel.
 */
final class TreeDownload {
    private static final int PARALLEL_FILES = 6;
    private static final int MAX_DEPTH = 512;
    private static final int USUAL_MAX_NAME_BYTES = 255;
    private static final Set<StandardOpenOption> NEW_FILE =
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    private static final String DUPLICATE = "has the same name as an earlier entry";

    private final ContentCalls content;
    private final DirectoryPages pages;
    private final Executor transfers;
    private final TransferProgress progress;
    private final boolean skipUnsafe;
    private final BlockingQueue<Optional<Throwable>> results = new ArrayBlockingQueue<>(PARALLEL_FILES);

    /** Children before parents. A directory gets its attributes last, because it may become read-only. */
    private final Map<Path, FileAttributes> directoryAttributes = new LinkedHashMap<>();

    private int running;
    private long files;

    /** An entry that cannot be written as it is. */
    private static final class UnsafeEntry extends IOException {
        private static final long serialVersionUID = 1L;

        UnsafeEntry(String reason) {
            super(reason);
        }
    }

    TreeDownload(ContentCalls content, Executor transfers, TransferProgress progress, boolean skipUnsafe) {
        this.content = content;
        this.pages = new DirectoryPages(content, transfers);
        this.transfers = transfers;
        this.progress = progress;
        this.skipUnsafe = skipUnsafe;
    }

    /** Returns the number of files. After a failure, the running transfers end when the progress is closed. */
    long run(ContentEntry root, Path path) throws IOException {
        try {
            write(new ContentPage.Item(root, null, null), path, DownloadTarget.attributes(path), List.of());
        } catch (UnsafeEntry unsafe) {
            throw new IOException(root.cid() + " " + unsafe.getMessage(), unsafe);
        }
        while (running > 0) {
            awaitOneFile();
        }
        for (Map.Entry<Path, FileAttributes> directory : directoryAttributes.entrySet()) {
            restore(directory.getKey(), directory.getValue());
        }
        return files;
    }

    /**
     * @param earlier what an earlier run has left at the path; null if nothing
     * @param names the entry's path below the root
     */
    private void write(ContentPage.Item item, Path path, @Nullable BasicFileAttributes earlier, List<String> names)
            throws IOException {
        ContentEntry entry = item.entry();
        if (earlier != null && !matches(entry, path, earlier)) {
            throw new IOException(path + " is not a part of this download; remove it");
        }
        switch (entry.type()) {
            case FILE -> writeFile(entry, item.content(), path, earlier);
            case DIRECTORY -> writeDirectory(item, path, earlier != null, names);
            case SYMLINK -> {
                if (earlier == null) {
                    Files.createSymbolicLink(path, linkTarget(entry));
                    restore(
                            path,
                            new FileAttributes(
                                    UnixFsNode.ABSENT, entry.attributes().mtime()));
                }
            }
            case OTHER -> throw new UnsafeEntry("is not a file, a directory or a symbolic link");
        }
    }

    private static boolean matches(ContentEntry entry, Path path, BasicFileAttributes found) throws IOException {
        return switch (entry.type()) {
            case FILE -> found.isRegularFile() && found.size() <= entry.size();
            case DIRECTORY -> found.isDirectory();
            case SYMLINK ->
                found.isSymbolicLink() && Files.readSymbolicLink(path).equals(linkTarget(entry));
            case OTHER -> true;
        };
    }

    private static Path linkTarget(ContentEntry link) throws UnsafeEntry {
        try {
            if (!link.linkTarget().isEmpty()) {
                return Path.of(link.linkTarget());
            }
        } catch (InvalidPathException unusable) {
            // reported below, as for an empty target
        }
        throw new UnsafeEntry("is a symbolic link without a valid target");
    }

    private void writeDirectory(ContentPage.Item directory, Path path, boolean resumed, List<String> names)
            throws IOException {
        if (names.size() > MAX_DEPTH) {
            throw new UnsafeEntry("is nested more than " + MAX_DEPTH + " levels deep");
        }
        if (!resumed) {
            Files.createDirectory(path);
        }
        writeEntries(directory, path, resumed, names);
        if (!directory.entry().attributes().isEmpty()) {
            directoryAttributes.put(path, directory.entry().attributes());
        }
    }

    private void writeEntries(ContentPage.Item directory, Path path, boolean resumed, List<String> names)
            throws IOException {
        Cid cid = directory.entry().cid();
        // In a new directory, every existing path was written by this run.
        Set<Object> written = resumed ? new HashSet<>() : null;
        Set<String> pageStarts = new HashSet<>();
        String after = "";
        ContentPage page = directory.children();
        // What an earlier run has saved is only listed, up to the first entry that it had not reached.
        boolean withContent = !resumed || page != null;
        while (true) {
            ContentPage.Item item = page == null ? null : page.next();
            if (item != null) {
                after = item.entry().name();
                if (writeChild(item, path, written, names) && !withContent) {
                    withContent = true;
                    page = null;
                }
            } else if (page != null && page.isLast()) {
                return;
            } else if (pageStarts.add(after)) {
                page = pages.read(cid, after, withContent);
            } else {
                throw new IOException(cid + " has too many entries of the same name; download it with --car");
            }
        }
    }

    /**
     * Returns whether the entry was created, and neither resumed nor skipped.
     *
     * @param written the identities of the entries of a resumed directory that this run has used; null in a new one
     */
    private boolean writeChild(
            ContentPage.Item item, Path directory, @Nullable Set<Object> written, List<String> parents)
            throws IOException {
        ContentEntry entry = item.entry();
        List<String> names = new ArrayList<>(parents);
        names.add(entry.name());
        try {
            Path path = childPath(directory, entry.name());
            BasicFileAttributes earlier = written == null ? null : DownloadTarget.attributes(path);
            if (written != null && earlier != null && written.contains(identity(path))) {
                throw new UnsafeEntry(DUPLICATE);
            }
            try {
                write(item, path, earlier, names);
            } catch (FileAlreadyExistsException taken) {
                throw new UnsafeEntry(DUPLICATE);
            }
            if (written != null) {
                written.add(identity(path));
            }
            return earlier == null;
        } catch (UnsafeEntry unsafe) {
            String problem =
                    "the entry \"" + String.join("/", names) + "\" (" + entry.cid() + ") " + unsafe.getMessage();
            if (!skipUnsafe) {
                throw new IOException(problem + "; leave such entries out with --skip-unsafe, or use --car", unsafe);
            }
            progress.warn("skipped: " + ContentCommands.printable(problem));
            return false;
        }
    }

    private static Path childPath(Path directory, String name) throws IOException {
        if (!DownloadTarget.isSafeName(name)) {
            throw new UnsafeEntry("has a name that is not safe as a file name");
        }
        Path path = directory.resolve(name);
        if (name.getBytes(StandardCharsets.UTF_8).length > USUAL_MAX_NAME_BYTES) {
            try {
                // Some file systems count characters instead of bytes.
                DownloadTarget.attributes(path);
            } catch (FileSystemException tooLong) {
                throw new UnsafeEntry("has a name that is too long for this file system");
            }
        }
        return path;
    }

    /** The inode rather than the name, because a file system may ignore case. */
    private static Object identity(Path path) throws IOException {
        BasicFileAttributes found = DownloadTarget.attributes(path);
        return Objects.requireNonNullElse(found == null ? null : found.fileKey(), path);
    }

    private void writeFile(
            ContentEntry file, @Nullable ByteBuffer bytes, Path path, @Nullable BasicFileAttributes earlier)
            throws IOException {
        long saved = earlier == null ? 0 : earlier.size();
        if (earlier == null) {
            try (FileChannel out = FileChannel.open(path, NEW_FILE)) {
                while (bytes != null && bytes.hasRemaining()) {
                    progress.addReceived(out.write(bytes));
                }
            }
        }
        files++;
        progress.addResumed(saved);
        if (saved == file.size() || (earlier == null && bytes != null)) {
            restore(path, file.attributes());
            return;
        }
        if (running == PARALLEL_FILES) {
            awaitOneFile();
        }
        transfers.execute(() -> {
            try {
                fill(file, path, saved);
                results.add(Optional.empty());
            } catch (IOException | RuntimeException | Error failure) {
                results.add(Optional.of(failure));
            }
        });
        running++;
    }

    private void fill(ContentEntry file, Path path, long from) throws IOException {
        try (FileChannel out = FileChannel.open(path, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
                InputStream in = content.read(file, from, file.size() - from)) {
            progress.copy(in, Channels.newOutputStream(out.position(from)));
        }
        restore(path, file.attributes());
    }

    private void awaitOneFile() throws IOException {
        Throwable failure;
        try {
            failure = results.take().orElse(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download was interrupted");
        }
        running--;
        if (failure instanceof IOException io) {
            throw io;
        } else if (failure instanceof RuntimeException unchecked) {
            throw unchecked;
        } else if (failure instanceof Error error) {
            throw error;
        }
    }

    /** Sets the stored time and permissions, but no special bits and no permission for everybody to write. */
    private static void restore(Path path, FileAttributes attributes) throws IOException {
        UnixFsNode.Mtime mtime = attributes.mtime();
        if (mtime != null) {
            Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setTimes(FileTime.from(Instant.ofEpochSecond(mtime.seconds(), mtime.nanos())), null, null);
        }
        PosixFileAttributeView posix =
                attributes.mode() > 0 ? Files.getFileAttributeView(path, PosixFileAttributeView.class) : null;
        if (posix != null) {
            StringBuilder permissions = new StringBuilder();
            for (int bit = 0; bit < 9; bit++) {
                permissions.append((attributes.mode() & 0775 & (0400 >> bit)) == 0 ? '-' : "rwx".charAt(bit % 3));
            }
            posix.setPermissions(PosixFilePermissions.fromString(permissions.toString()));
        }
    }
}
