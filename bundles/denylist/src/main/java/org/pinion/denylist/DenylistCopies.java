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
package org.pinion.denylist;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.internal.DurableFiles;

/** Stores the last usable version of each denylist file, whose rules apply if the file is broken when the peer starts. For one thread. */
final class DenylistCopies {
    private final Path folder;

    DenylistCopies(Path folder) {
        this.folder = folder.toAbsolutePath().normalize();
    }

    /** The name derives from a relative path, so that the peer's folder can be moved. */
    private Path copyOf(Path file) {
        String relative = folder.relativize(file.toAbsolutePath().normalize()).toString();
        return folder.resolve(
                Multihash.sha256(relative.getBytes(StandardCharsets.UTF_8)).base58());
    }

    /** The saved rules of a file; empty if there are none. */
    RuleTable rules(Path file) {
        return DenylistParser.read(copyOf(file), RuleTable::new).rules();
    }

    /** Saves a file unless it has changed since it was found usable. */
    void save(Path file, BooleanSupplier isUnchanged) throws IOException {
        Path copy = copyOf(file);
        if (!isUnchanged.getAsBoolean() || (Files.exists(copy) && Files.mismatch(file, copy) < 0)) {
            return;
        }
        DurableFiles.createDirectories(folder);
        DurableFiles.replacePrivately(copy, out -> {
            Files.copy(file, out);
            if (!isUnchanged.getAsBoolean()) {
                throw new IOException(file + " changed while it was being copied");
            }
        });
    }

    /** Deletes the copies of all other files. */
    void retain(Set<Path> files) throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        Set<Path> wanted = files.stream().map(this::copyOf).collect(Collectors.toSet());
        try (Stream<Path> copies = Files.list(folder)) {
            for (Path copy : copies.filter(found -> !wanted.contains(found)).toList()) {
                Files.deleteIfExists(copy);
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e);
        }
    }
}
