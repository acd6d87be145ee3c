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
package org.pinion.cli.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import org.pinion.spi.config.ConfigFiles.Store;
import org.pinion.spi.datastore.DurableFiles;

/**
 * Remembers where a peer last had its datastore, so that an unmounted disk is not taken for a new store. The file lies beside
 * service.json, because {@code pinion/} may itself be on that disk. The caller holds the lock of the peer's folder.
 */
final class StoreMarker {
    private final Path root;
    private final Path file;
    private final Path store;

    StoreMarker(Path peerFolder, Store section) {
        root = peerFolder.toAbsolutePath().normalize();
        file = root.resolve("datastore-location");
        store = section.folder().resolve(section.factory()).toAbsolutePath().normalize();
    }

    /**
     * Passes if the store exists, or may be created: it is the first, the flags allow it, or the configuration names another
     * engine or folder while the previous store is still in its place.
     *
     * @throws CommandFailed otherwise
     */
    void check(Map<String, String> flags) throws IOException {
        if (Files.notExists(file) || hasData(store)) {
            return;
        }
        String location = read();
        Path previous = location.isEmpty() ? store : root.resolve(location);
        if (!flags.containsKey(NewStoreFlag.PROPERTY) && !hasData(previous)) {
            throw new CommandFailed("opening the datastore: this peer had one in " + previous
                    + ", which is now missing or empty" + (previous.equals(store) ? "" : ", and so is " + store)
                    + ". Nothing was changed. If its disk is not mounted, mount it. If the data is lost for good,"
                    + " start the peer once with --new-store or " + NewStoreFlag.VARIABLE + "=true");
        }
    }

    /** Records the store after it was opened. A failure is only reported, because a peer on a full disk has to start. */
    void remember(PrintStream err) {
        // A relative path stays right when the peer's folder is moved or copied.
        String location = (store.startsWith(root) ? root.relativize(store) : store).toString();
        try {
            if (hasData(store) && (Files.notExists(file) || !read().equals(location))) {
                DurableFiles.replace(file, out -> out.write((location + "\n").getBytes(StandardCharsets.UTF_8)));
            }
        } catch (IOException e) {
            err.println("warning: a missing datastore goes unnoticed until " + file + " can be written: " + e);
        }
    }

    /** Whether this is the store that the peer has opened last. */
    boolean isRemembered() throws IOException {
        return Files.exists(file) && root.resolve(read()).equals(store) && hasData(store);
    }

    private String read() throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                .replace("\0", "")
                .strip();
    }

    /** Empty folders, hidden files and {@code lost+found} are what a mount point or a new disk can have. */
    private static boolean hasData(Path folder) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, "[!.]*")) {
            for (Path entry : entries) {
                if (!entry.endsWith("lost+found")
                        && (Files.isDirectory(entry) ? hasData(entry) : Files.exists(entry))) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException missing) {
            return false;
        }
    }
}
