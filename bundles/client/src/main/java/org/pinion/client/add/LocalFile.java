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
package org.pinion.client.add;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.pinion.common.InputFiles;
import org.pinion.ipld.dag.unixfs.FileAttributes;
import org.pinion.spi.adder.AddSource.Entry;
import org.pinion.spi.adder.AddSource.Kind;

/**
 * A file, folder or link as a {@link FileWalk} has found it.
 *
 * @param path its path in the upload
 * @param linkTarget empty unless it is a link
 */
public record LocalFile(
        String path, Path file, BasicFileAttributes stat, FileAttributes attributes, String linkTarget) {
    /** What it is added as. */
    public Kind kind() {
        return stat.isDirectory() ? Kind.FOLDER : stat.isSymbolicLink() ? Kind.LINK : Kind.FILE;
    }

    /** The size of a regular file, and 0 for all else. */
    public long bytes() {
        return stat.isRegularFile() ? stat.size() : 0;
    }

    /** Its entry with the given content. */
    public Entry entry(InputStream content) {
        return new Entry(
                path, kind(), content, Optional.of(file.toAbsolutePath().toString()), attributes);
    }

    /**
     * Opens its content. Reading to the end fails if a regular file has changed since it was found.
     *
     * @param onRead gets the size of each read of a file into an array
     */
    public InputStream open(LongConsumer onRead) throws IOException {
        if (kind() != Kind.FILE) {
            return new ByteArrayInputStream(linkTarget.getBytes(StandardCharsets.UTF_8));
        }
        try {
            return new FilterInputStream(stat.isRegularFile() ? Files.newInputStream(file) : InputFiles.open(file)) {
                @Override
                public int read() throws IOException {
                    return checked(in.read());
                }

                @Override
                public int read(byte[] target, int offset, int length) throws IOException {
                    int size = checked(in.read(target, offset, length));
                    onRead.accept(Math.max(size, 0));
                    return size;
                }
            };
        } catch (IOException e) {
            throw FileWalk.explained(file, e);
        }
    }

    private int checked(int result) throws IOException {
        if (result < 0 && stat.isRegularFile() && hasChanged()) {
            throw new IOException(
                    file
                            + " changed while it was being read, so nothing was pinned; add it again when it is complete, or use add --live");
        }
        return result;
    }

    boolean hasChanged() throws IOException {
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            return now.size() != stat.size()
                    || !now.lastModifiedTime().equals(stat.lastModifiedTime())
                    || !Objects.equals(now.fileKey(), stat.fileKey());
        } catch (NoSuchFileException removed) {
            return true;
        }
    }
}
