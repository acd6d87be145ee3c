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

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.spi.datastore.internal.DurableFiles;

/** The result of a command, written to {@code --file} or to standard output; a result that is cut short fails the command. */
final class OutputFile {

    private OutputFile() {}

    /**
     * Writes the result. A regular file is replaced only when the new content is complete and fsynced.
     *
     * @param name the file; null or empty = {@code standardOut}
     * @throws CommandFailed if not everything was written
     */
    static void write(@Nullable String name, PrintStream standardOut, DurableFiles.Content content) throws IOException {
        if (name == null || name.isEmpty()) {
            content.writeTo(standardOut);
            if (standardOut.checkError()) {
                throw new CommandFailed(
                        "writing to standard output: the disk is full or the reader has ended; the output is incomplete");
            }
            return;
        }
        Path file = Path.of(name);
        try {
            if (isStream(file)) {
                try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
                    content.writeTo(out);
                }
            } else {
                DurableFiles.replace(file, content);
            }
        } catch (NoSuchFileException e) {
            throw new CommandFailed("creating output file: open " + name + ": no such file or directory", e);
        } catch (AccessDeniedException e) {
            throw new CommandFailed("creating output file: open " + e.getFile() + ": permission denied", e);
        } catch (IOException e) {
            throw new CommandFailed("writing output file " + name + ": " + e.getMessage(), e);
        }
    }

    /** A pipe, a device or a name like {@code /dev/stdout}, none of which may be replaced by another file. */
    static boolean isStream(Path file) {
        Path absolute = file.toAbsolutePath();
        return Files.exists(file)
                && (!Files.isRegularFile(file) || absolute.startsWith("/dev/stdout") || absolute.startsWith("/dev/fd"));
    }
}
