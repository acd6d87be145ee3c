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
package org.pinion.config.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.pinion.spi.datastore.internal.DurableFiles;

/** Writes a peer's files atomically and durably, with permissions for their owner only. */
public final class PrivateFiles {
    private static final FileAttribute<Set<PosixFilePermission>> OWNER_FOLDER =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    private static final FileAttribute<Set<PosixFilePermission>> OWNER_FILE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    private static final int KEPT = 6;

    private PrivateFiles() {}

    public static void createFolder(Path folder) throws IOException {
        DurableFiles.createDirectories(folder, OWNER_FOLDER);
    }

    /** Atomically replaces a file with one that only its owner can read. */
    public static void writeAtomically(Path file, String text) throws IOException {
        Path draft = file.resolveSibling("." + file.getFileName() + ".new");
        Files.deleteIfExists(draft);
        try (FileChannel out =
                FileChannel.open(draft, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OWNER_FILE)) {
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        }
        DurableFiles.rename(draft, file);
    }

    /** Copies a file to {@code NAME.old.0} and returns the copy. Older copies are rotated and the oldest is deleted. */
    public static Path backUp(Path file) throws IOException {
        for (int i = KEPT - 1; i > 0; i--) {
            Path younger = old(file, i - 1);
            if (Files.exists(younger)) {
                Files.move(younger, old(file, i), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        Path copy =
                Files.copy(file, old(file, 0), StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        // Fsync the copy: the original, which may hold the only copy of a key, is replaced next.
        DurableFiles.sync(copy);
        DurableFiles.syncParent(copy);
        return copy;
    }

    private static Path old(Path file, int number) {
        return file.resolveSibling(file.getFileName() + ".old." + number);
    }
}
