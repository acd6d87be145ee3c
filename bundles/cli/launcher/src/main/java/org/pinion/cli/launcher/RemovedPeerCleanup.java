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
import java.nio.file.Files;
import java.nio.file.Path;
import org.pinion.common.RemovedPeerFiles;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.internal.ConfigFiles.Store;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.state.internal.OfflineState;

/**
 * Ends the erasure of a removed peer, whose datastore can be cleaned only while no daemon has it open. The caller holds the lock of the
 * peer's folder.
 */
final class RemovedPeerCleanup {
    private RemovedPeerCleanup() {}

    /** Also deletes the files that the stopping peer has written again. A failure is only reported, because the next start repeats this. */
    static void afterStop(Path folder, Store section, PrintStream err) {
        if (Files.exists(RemovedPeerFiles.mark(folder))) {
            try {
                RemovedPeerFiles.delete(folder);
                beforeUse(folder, section, err);
            } catch (IOException | ClusterException e) {
                err.println("warning: the pin set and the records of this removed peer stay until its next start: "
                        + e.getMessage());
            }
        }
    }

    /** Deletes the pin set and the records of the former cluster, unless the configuration names another datastore by now. */
    static void beforeUse(Path folder, Store section, PrintStream err) throws IOException {
        Path mark = RemovedPeerFiles.mark(folder);
        if (Files.notExists(mark)) {
            return;
        }
        if (new StoreMarker(folder, section).isRemembered()) {
            try (OpenDatastore store = StoreMarker.open(section, err)) {
                Providers.one(OfflineState.class).clean(store);
                // These rows would let the peer count as joined, name the former members, and have the secrets of
                // webhooks.
                store.write(
                        new WriteBatch(Purpose.MAKING_ROOM)
                                .deleteAll(Space.META, "cluster/")
                                .deleteAll(Space.META, "webhooks/"),
                        Datastore.Durability.SYNC);
            }
        }
        Files.delete(mark);
        DurableFiles.syncParent(mark);
    }
}
