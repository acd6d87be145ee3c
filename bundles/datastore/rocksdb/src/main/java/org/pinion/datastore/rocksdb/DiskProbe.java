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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.BlockDisk.Health;
import org.pinion.datastore.rocksdb.BlockDisk.Role;
import org.pinion.datastore.rocksdb.FileLayer.Access;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.internal.Salvageable;
import org.pinion.spi.datastore.internal.StoreDisks;
import org.pinion.spi.privacy.PrivacyMarks;

/** Finds out what is in the folder of a data disk. Thread-safe; the probes of one folder take turns, and delay no other folder's. */
final class DiskProbe {
    /** The system may serve the identity file of a dead disk from its cache, so failing reads count as well. */
    private static final int MAX_READ_ERRORS = 8;

    private final Path store;
    private final Path folder;
    private final DiskIo io;
    private final AtomicInteger readErrors = new AtomicInteger();
    private volatile Set<String> unadoptedMarks = Set.of();

    DiskProbe(Path store, Path folder, FileLayer layer) {
        this.store = store;
        this.folder = folder;
        io = new DiskIo(folder, layer);
    }

    DiskIo io() {
        return io;
    }

    void readEnded(boolean failed) {
        if (failed) {
            readErrors.incrementAndGet();
        } else if (readErrors.get() > 0) {
            readErrors.set(0);
        }
    }

    /** Whether the disk with an ID is mounted here and responds. */
    boolean has(long id) {
        try {
            DiskIdentity identity = io.identity();
            return identity != null && identity.id() == id;
        } catch (IOException e) {
            return false;
        }
    }

    /** The state of the disk that should be here, without its settings. A disk in doubt gets a test write in any case. */
    synchronized BlockDisk examine(long id, @Nullable BlockDisk before, boolean testsWrite) {
        boolean readsFail = readErrors.get() >= MAX_READ_ERRORS;
        try {
            DiskIdentity identity = requireIdentity(id);
            Object fileSystem = io.call(Access.READ, folder, () -> PackFiles.fileSystemOf(folder));
            io.measure();
            PrivacyMarks ofStore = marksOfStore();
            PrivacyMarks onDisk = io.call(Access.READ, folder, () -> PrivacyMarks.read(folder));
            requireAdopted(onDisk, ofStore);
            try {
                if (!onDisk.live().equals(ofStore.live())) {
                    io.run(Access.WRITE, folder, () -> ofStore.write(folder));
                }
                if (!identity.names(store)) {
                    claim(new DiskIdentity(id, store.toString()));
                } else if (testsWrite || readsFail || (before != null && !before.isWritable())) {
                    io.testWrite();
                    readErrors.set(0);
                }
            } catch (IOException e) {
                if (e instanceof OverloadException || readsFail || !has(id)) {
                    throw e;
                }
                if (!io.ranOutOfSpace(e)) {
                    return state(id, fileSystem, Health.UNWRITABLE, unwritable(e) + sandboxAdvice(folder));
                }
            }
            return state(id, fileSystem, Health.GOOD, "");
        } catch (IOException e) {
            return e instanceof OverloadException && before != null
                    ? before
                    : state(id, folder, Health.UNREADABLE, String.valueOf(e.getMessage()));
        }
    }

    /** A failure here is not the data disk's, which therefore keeps its state. */
    private PrivacyMarks marksOfStore() throws OverloadException {
        try {
            return PrivacyMarks.read(store);
        } catch (IOException e) {
            throw new OverloadException("the privacy marks in " + store + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** The store's marks follow the peer's, so a disk with further ones would be served by a peer that is less private than its blocks. */
    private void requireAdopted(PrivacyMarks onDisk, PrivacyMarks ofStore) throws IOException {
        unadoptedMarks = ofStore.adopting(onDisk.live()).live().stream()
                .filter(mark -> !ofStore.live().contains(mark))
                .collect(Collectors.toUnmodifiableSet());
        if (!unadoptedMarks.isEmpty()) {
            throw new IOException("its blocks are private, so it is used as soon as this peer is private too");
        }
    }

    /** See {@link StoreDisks#unadoptedMarks}. */
    Set<String> unadoptedMarks() {
        return unadoptedMarks;
    }

    private BlockDisk state(long id, Object fileSystem, Health health, String failure) {
        return new BlockDisk(
                id, folder, io, Role.UNLISTED, 0, new FreeSpace(folder, io::room), fileSystem, health, failure);
    }

    /** The shipped unit makes every folder read-only that it does not list. */
    private static String sandboxAdvice(Path folder) {
        return System.getenv("INVOCATION_ID") == null
                ? ""
                : "; under systemd, add ReadWritePaths=-" + folder + " with \"systemctl edit\" and restart the peer";
    }

    static String unwritable(IOException failure) {
        return "it can be read but not written (" + failure.getMessage() + ")";
    }

    private DiskIdentity requireIdentity(long id) throws IOException {
        DiskIdentity identity = io.identity();
        if (identity == null) {
            throw new IOException("the file " + DiskIdentity.FILE + " is missing"
                    + (io.hasBlockFiles()
                            ? "; if this is the right disk, create the file with the line " + id
                            : ", so the disk is not mounted or was emptied"));
        }
        if (identity.id() != id) {
            throw new IOException("another disk is mounted there");
        }
        if (identity.isUsedByOtherThan(store)) {
            throw new IOException("it belongs to the datastore in " + identity.store()
                    + "; if that is an obsolete copy of this one, rename it");
        }
        return identity;
    }

    /** Fails unless the folder can become a new disk. */
    void requireUnused() throws IOException {
        if (!io.call(Access.READ, folder, () -> Files.isDirectory(folder))) {
            throw new IOException("the folder does not exist; mount the disk and create it");
        }

        DiskIdentity identity = io.identity();
        if (identity != null && !identity.names(store)) {
            throw new IOException("it belongs to the datastore in " + identity.store() + "; use an empty folder");
        }
        if (identity != null && io.hasBlockFiles()) {
            throw new IOException(
                    "it has blocks that the index does not know. If they are this peer's, list the disk in service.json, stop the peer and run \""
                            + Salvageable.COMMAND + "\"");
        }
        if (io.hasBlockFiles() || io.call(Access.READ, folder, () -> Files.exists(folder.resolve("CURRENT")))) {
            throw new IOException("it has files of another or an earlier datastore; use an empty folder");
        }
        if (!io.call(Access.READ, folder, () -> Files.isWritable(folder))) {
            throw new IOException(
                    "the folder is not writable; check its owner and how it is mounted" + sandboxAdvice(folder));
        }
    }

    synchronized void claim(DiskIdentity identity) throws IOException {
        io.run(Access.WRITE, folder, () -> identity.write(folder));
    }

    /** Deletes the identity file of a disk that has no blocks. */
    synchronized void disclaim(long id) throws IOException {
        if (has(id) && !io.hasBlockFiles()) {
            io.run(Access.WRITE, folder, () -> Files.delete(folder.resolve(DiskIdentity.FILE)));
        }
    }
}
