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
package org.pinion.datastore.mvstore;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.common.StoreMonitor;
import org.pinion.common.migration.Migrations;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.datastore.internal.FullDisk;
import org.pinion.spi.datastore.internal.RecoveredBlocks;
import org.pinion.spi.datastore.internal.ScrubbableStore;
import org.pinion.spi.datastore.internal.StoreFaults;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.start.internal.Restartable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store of this peer, in {@code pinion/data/mvstore} of its folder, or in {@code mvstore} of one of its own. */
final class MvDatastore extends ForwardingDatastore
        implements ScrubbableStore, RecoveredBlocks.Source, ProblemSource, Restartable, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.mvstore");

    private final MvStore store;
    private final FullDisk fullDisk;
    private final StoreFaults faults;
    private final LastingProblem recovered;
    private final StoreMonitor monitor;

    /** Opens the store; fails when it is in use or damaged. */
    MvDatastore(PeerFolder folder, Executors executors, Map<String, Object> properties) {
        this(open(data(folder, properties.get("folder")).resolve("mvstore")), executors);
    }

    private MvDatastore(MvStore store, Executors executors) {
        super(store);
        this.store = store;
        fullDisk = new FullDisk(store.freeSpace(), executors.clock());
        faults = new StoreFaults(executors);
        recovered = new LastingProblem(RecoveredBlocks.PROBLEM, Duration.ZERO, executors);
        monitor = new StoreMonitor(store.freeSpace(), this::check, executors);
    }

    private static MvStore open(Path folder) {
        MvStore store = MvStore.open(folder);
        try {
            Migrations.run(store, folder, LOG::info);
            return store;
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private static Path data(PeerFolder folder, @Nullable Object chosen) {
        return chosen instanceof String path && !path.isEmpty()
                ? folder.root().resolve(path)
                : folder.own().resolve("data");
    }

    @Override
    public Cursor<Long> beginScrub() {
        store.engine().emptyCache();
        return Cursor.empty();
    }

    @Override
    public RecoveredBlocks recovered() {
        return store.recovered();
    }

    @Override
    public CompletionStage<String> restartRequested() {
        return monitor.restartRequested();
    }

    @Override
    public List<Problem> problems() {
        return monitor.problems();
    }

    private List<Problem> check() {
        List<Problem> problems = new ArrayList<>(fullDisk.problems());
        problems.addAll(faults.unwritable(store.writeFailure()));
        problems.addAll(faults.corrupt(store.damage()));
        long kept = store.recovered().count();
        problems.addAll(recovered.look(
                kept == 0
                        ? null
                        : "data was salvaged: " + kept + " blocks are kept without a pin. Restore the missing pins,"
                                + " then give up the rest with \"ipfs-cluster-ctl disks release\""));
        return problems;
    }

    /** Writes what is left and closes the file; whoever still reads gets {@code UNAVAILABLE}. */
    @Override
    public void close() {
        monitor.close();
        store.close();
    }
}
