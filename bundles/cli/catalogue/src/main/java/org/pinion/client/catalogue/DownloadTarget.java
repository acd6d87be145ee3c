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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The path that {@code get} creates. The download is written beside it and renamed when it is complete. The name of the
 * partial download depends on the CID, so a later run never resumes it with other content. For one thread.
 */
final class DownloadTarget {
    /** With its suffix, the name of a partial download stays below the 255 bytes that file systems allow. */
    private static final int MAX_PREFIX_CHARS = 59;

    private final Path path;
    private final Path partial;
    private final boolean force;
    private boolean directory;

    DownloadTarget(Path path, Cid cid, boolean car, boolean force) {
        this.path = path;
        this.force = force;
        String name = String.valueOf(path.getFileName());
        int kept = name.offsetByCodePoints(0, Math.min(MAX_PREFIX_CHARS, name.codePointCount(0, name.length())));
        byte[] hash = Multihash.sha256((cid + "/" + car + "/" + name).getBytes(StandardCharsets.UTF_8))
                .digest();
        this.partial = path.resolveSibling(
                name.substring(0, kept) + "." + HexFormat.of().formatHex(hash, 0, 6) + ".part");
    }

    /** Whether a name stands for exactly one entry of a directory on this system. */
    static boolean isSafeName(String name) {
        if (name.isEmpty() || name.equals(".") || name.equals("..")) {
            return false;
        }
        try {
            return name.equals(String.valueOf(Path.of(name).getFileName()));
        } catch (InvalidPathException unusable) {
            return false;
        }
    }

    /** The attributes of a path itself, not of a link's target; null if it does not exist. */
    static @Nullable BasicFileAttributes attributes(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (NoSuchFileException absent) {
            return null;
        }
    }

    Path path() {
        return path;
    }

    Path partial() {
        return partial;
    }

    /** Fails unless the path can be created. An empty directory may become the downloaded one. */
    void check(boolean forDirectory) throws IOException {
        directory = forDirectory;
        Path parent = path.toAbsolutePath().getParent();
        if (parent == null || !Files.isDirectory(parent)) {
            throw new IOException("the directory " + parent + " does not exist; create it, or choose another --output");
        }
        BasicFileAttributes existing = attributes(path);
        if (existing == null || (directory && existing.isDirectory() && isEmptyDirectory(path))) {
            return;
        }
        if (existing.isDirectory()) {
            throw new IOException(path + " is an existing directory; choose another --output, or end it with a slash to"
                    + " download into it");
        }
        if (existing.isOther() || !force) {
            throw new IOException(path + " exists already; choose another --output"
                    + (existing.isOther() ? "" : ", or replace it with --force"));
        }
    }

    /** Gives the complete download its name. A symbolic link at the path is replaced, not followed. */
    void complete() throws IOException {
        // The path may have been created during the download.
        check(directory);
        if (directory) {
            Files.move(partial, path, StandardCopyOption.REPLACE_EXISTING);
        } else {
            Files.move(partial, path, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Removes a partial download that is empty. Returns what to add to the error message if one remains. */
    String abandon() {
        try {
            BasicFileAttributes left = attributes(partial);
            if (left == null || left.isSymbolicLink()) {
                return "";
            }
            if (left.isDirectory() ? isEmptyDirectory(partial) : left.size() == 0) {
                Files.delete(partial);
                return "";
            }
        } catch (IOException unreadable) {
            return ""; // the failure that is being reported matters more
        }
        return ". The partial download is in " + partial + "; get resumes it";
    }

    private static boolean isEmptyDirectory(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }
}
