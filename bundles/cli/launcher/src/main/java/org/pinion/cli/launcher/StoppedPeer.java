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
import java.nio.file.Path;
import java.util.Map;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.internal.ConfigFiles.Reading;
import org.pinion.spi.config.internal.ConfigFiles.Store;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;

/** The pin set of a peer that does not run. */
public final class StoppedPeer {
    private StoppedPeer() {}

    /** Something to do with what the files say and the open store. */
    @FunctionalInterface
    public interface StoreWork {
        /** Does it; the store is closed afterwards. */
        void run(Reading files, OpenDatastore store) throws IOException;
    }

    /**
     * Opens the datastore that the peer's files name, with the folder locked.
     *
     * @param program its name, for messages
     * @param flags with which the peer runs, as framework properties
     * @param doing what is done, for messages
     * @throws CommandFailed if another process works on the folder, the configuration has faults, or the work fails
     */
    public static void open(
            Surroundings surroundings,
            String program,
            Path folder,
            Map<String, String> flags,
            String doing,
            StoreWork work)
            throws IOException {
        withFactory(surroundings, program, folder, flags, doing, (reading, factory, section) -> {
            try (OpenDatastore store = StoreMarker.open(section, surroundings.err())) {
                new StoreMarker(folder, section).remember(surroundings.err());
                work.run(reading, store);
            }
        });
    }

    /** Something to do with a store that is not open. */
    @FunctionalInterface
    public interface FactoryWork {
        /** Does it, while the peer's folder is locked. */
        void run(Reading files, DatastoreFactory factory, Store section) throws IOException;
    }

    /** As {@link #open}, for work on a store that may not open. */
    public static void withFactory(
            Surroundings surroundings,
            String program,
            Path folder,
            Map<String, String> flags,
            String doing,
            FactoryWork work)
            throws IOException {
        try (FolderLock lock = FolderLock.take(folder, program)) {
            Reading reading = Providers.configFiles().read(folder, surroundings.environment(), flags);
            reading.notes().stream()
                    .filter(note -> note.startsWith("NOTICE: consensus."))
                    .forEach(surroundings.err()::println);
            Daemon.requireNoFaults(reading);
            Store section =
                    reading.store().orElseThrow(() -> new CommandFailed("creating datastore: unknown datastore"));
            new StoreMarker(folder, section).prepare(flags, surroundings.err());
            RemovedPeerCleanup.beforeUse(folder, section, surroundings.err());
            lock.writePid();
            DatastoreFactory factory = StoreMarker.factory(section.factory());
            try {
                work.run(reading, factory, section);
            } catch (ClusterException e) {
                throw new CommandFailed(doing + ": " + e.getMessage(), e);
            }
        }
    }
}
