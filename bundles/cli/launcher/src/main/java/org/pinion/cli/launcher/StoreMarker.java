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
import org.pinion.common.migration.Migrations;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.internal.ConfigFiles.Store;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * Remembers where a peer last had its datastore, so that an unmounted disk is not taken for a new store, and a
 * change of the engine takes the data along. The file lies beside
 * service.json, because {@code pinion/} may itself be on that disk. The caller holds the lock of the peer's folder.
 */
final class StoreMarker {
    private static final String FILE = "datastore-location";

    private final Path root;
    private final Path file;
    private final Store section;
    private final Path store;

    /** Names the store that is being filled, until the copy is complete. */
    private final Path copying;

    StoreMarker(Path peerFolder, Store section) {
        root = peerFolder.toAbsolutePath().normalize();
        file = root.resolve(FILE);
        copying = root.resolve("datastore-copying");
        this.section = section;
        store = section.folder().resolve(section.factory()).toAbsolutePath().normalize();
    }

    /**
     * Passes if the store is the one that the peer has used, or may be created. If the configuration names another engine, the former
     * store is copied first.
     *
     * @throws CommandFailed otherwise, and if the copy fails
     */
    void prepare(Map<String, String> flags, PrintStream err) throws IOException {
        if (Files.notExists(file)) {
            return;
        }
        String location = read(file);
        Path previous = location.isEmpty() ? store : root.resolve(location);
        boolean hasPrevious = hasData(previous);
        boolean sameEngine = previous.endsWith(section.factory());
        if (hasPrevious && !sameEngine) {
            changeEngine(previous, err);
            return;
        }
        if ((sameEngine && hasData(store) && !isBeingFilled()) || flags.containsKey(NewStoreFlag.PROPERTY)) {
            return;
        }

        if (hasPrevious) {
            throw new CommandFailed("opening the datastore: " + store + " is empty, and this peer's data is in "
                    + previous + ". Nothing was changed. Move that folder there, or give its data up with --new-store");
        }
        throw new CommandFailed("opening the datastore: this peer had one in " + previous
                + ", which is now missing or empty"
                + (previous.equals(store)
                        ? ""
                        : hasData(store) ? ", and " + store + " is older or incomplete" : ", and so is " + store)
                + ". Nothing was changed. If its disk is not mounted, mount it. If the data is lost for good,"
                + " start the peer once with --new-store or " + NewStoreFlag.VARIABLE + "=true");
    }

    /**
     * The same for a third-party datastore, which only the running peer can open, so that nothing can be copied into it.
     *
     * @throws CommandFailed if the former store is still there, and the flags do not give it up
     */
    static void prepareThirdParty(Path peerFolder, Map<String, String> flags) throws IOException {
        Path file = peerFolder.resolve(FILE);
        String location = Files.exists(file) ? read(file) : "";
        if (flags.containsKey(NewStoreFlag.PROPERTY)) {
            Files.deleteIfExists(file);
        } else if (!location.isEmpty() && hasData(peerFolder.resolve(location))) {
            throw new CommandFailed("opening the datastore: this peer's data is in " + peerFolder.resolve(location)
                    + ", and cannot be copied into a third-party datastore. Nothing was changed. Drain the peer with its"
                    + " former datastore, and then start it once with --new-store");
        }
    }

    private boolean isBeingFilled() throws IOException {
        return Files.exists(copying) && root.resolve(read(copying)).equals(store);
    }

    private void changeEngine(Path previous, PrintStream err) throws IOException {
        if (hasData(store) && !isBeingFilled()) {
            throw new CommandFailed("changing the datastore: this peer's data is in " + previous + ", but " + store
                    + " has an older store. Nothing was changed. Move the older one away, and try again");
        }

        String engine = String.valueOf(previous.getFileName());
        err.println("copying the datastore from " + previous + " to " + store);
        write(copying);
        try (OpenDatastore source = open(engine, previous.resolve("..").normalize(), Map.of(), err);
                OpenDatastore target = open(section, err)) {
            new StoreCopy(source, target).run();
        } catch (ClusterException e) {
            throw new CommandFailed(
                    "changing the datastore: " + e.getMessage() + ". The data in " + previous
                            + " is unchanged: correct the cause and try again, or name " + engine
                            + " in service.json again",
                    e);
        }
        DurableFiles.rename(copying, file);
        err.println("the datastore is copied; " + previous + " is no longer used, and can be deleted");
    }

    /** Opens the store that a configuration names, and migrates it. */
    static OpenDatastore open(Store section, PrintStream err) {
        return open(section.factory(), section.folder(), section.settings(), err);
    }

    private static OpenDatastore open(String engine, Path folder, Map<String, Object> settings, PrintStream err) {
        OpenDatastore store = factory(engine).open(folder, settings);
        try {
            Migrations.run(store, folder.resolve(engine), err::println);
            return store;
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    static DatastoreFactory factory(String name) {
        return Providers.one(DatastoreFactory.class, one -> one.name().equals(name), name);
    }

    /** Records the store after it was opened. A failure is only reported, because a peer on a full disk has to start. */
    void remember(PrintStream err) {
        try {
            if (hasData(store)
                    && (Files.notExists(file) || !root.resolve(read(file)).equals(store))) {
                write(file);
            }
            if (isBeingFilled()) {
                // The operator has accepted an incomplete copy with --new-store.
                Files.delete(copying);
            }
        } catch (IOException e) {
            err.println("warning: a missing datastore goes unnoticed until " + file + " can be written: " + e);
        }
    }

    /** Whether this is the store that the peer has opened last. */
    boolean isRemembered() throws IOException {
        return Files.exists(file) && root.resolve(read(file)).equals(store) && hasData(store);
    }

    /** A relative path stays right when the peer's folder is moved or copied. */
    private void write(Path marker) throws IOException {
        Path location = store.startsWith(root) ? root.relativize(store) : store;
        DurableFiles.replace(marker, out -> out.write((location + "\n").getBytes(StandardCharsets.UTF_8)));
    }

    private static String read(Path file) throws IOException {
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
