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

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.common.StoreMonitor;
import org.pinion.common.migration.Migrations;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.datastore.internal.FullDisk;
import org.pinion.spi.datastore.internal.PurgeableStore;
import org.pinion.spi.datastore.internal.RecoveredBlocks;
import org.pinion.spi.datastore.internal.ScrubbableStore;
import org.pinion.spi.datastore.internal.StoreDisks;
import org.pinion.spi.datastore.internal.StoreFaults;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.start.internal.Restartable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store of this peer, in {@code pinion/data/rocksdb} of its folder, or in an absolute {@code folder} of its own. */
final class RocksDatastore extends ForwardingDatastore
        implements ScrubbableStore,
                PurgeableStore,
                StoreDisks,
                RecoveredBlocks.Source,
                Restartable,
                ProblemSource,
                FigureSource,
                AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.rocksdb");

    private final PackingStore store;
    private final Workers sealer;
    private final MaintenanceScheduler scheduler;
    private final FullDisk fullDisk;
    private final StoreFaults faults;
    private final DiskReport diskReport;
    private final LastingProblem damagedLog;
    private final LastingProblem stalled;
    private final DamagedLogs damagedLogs;
    private final StoreMonitor monitor;

    /** Opens the store; fails when it is in use or damaged. */
    RocksDatastore(PeerFolder folder, Executors executors, Map<String, Object> properties) {
        this(
                data(folder, properties.get("folder")).resolve("rocksdb"),
                Settings.of(properties),
                executors.workers("datastore.rocksdb.packs", StoreIo.FLUSHERS, StoreIo.FLUSHERS),
                executors);
    }

    private RocksDatastore(Path folder, Settings settings, Workers sealer, Executors executors) {
        this(open(folder, settings, sealer, executors), sealer, executors);
    }

    private RocksDatastore(PackingStore store, Workers sealer, Executors executors) {
        super(store);
        this.store = store;
        this.sealer = sealer;
        scheduler = new MaintenanceScheduler(store, executors);
        fullDisk = new FullDisk(store.engine().freeSpace(), executors.clock());
        faults = new StoreFaults(executors);
        diskReport = new DiskReport(store, executors);
        damagedLog = new LastingProblem(DamagedLogs.CODE, Duration.ZERO, executors);
        stalled = new LastingProblem(StoreFaults.UNWRITABLE, StoreMonitor.DISK_TIMEOUT, executors);
        damagedLogs = new DamagedLogs(store.disks().diskSet());
        monitor = new StoreMonitor(store.engine().freeSpace(), this::check, executors);
    }

    private static PackingStore open(Path folder, Settings settings, Workers sealer, Executors executors) {
        PackingStore store = null;
        try {
            store = PackingStore.open(folder, settings, StoreIo.watched(sealer, executors), true);
            Migrations.run(store, folder, LOG::info);
            return store;
        } catch (RuntimeException e) {
            if (store != null) {
                store.close();
            }
            sealer.close();
            throw e;
        }
    }

    private static Path data(PeerFolder folder, @Nullable Object chosen) {
        // a relative one is the folder of a store of the reference, which is never touched
        return chosen instanceof String path && Path.of(path).isAbsolute()
                ? Path.of(path)
                : folder.own().resolve("data");
    }

    void configure(List<DiskSetting> disks) {
        store.configure(disks);
    }

    @Override
    public void purgeBlocks() {
        store.purgeBlocks();
    }

    @Override
    public List<Disk> disks() {
        return store.disks().disks();
    }

    @Override
    public Cursor<byte[]> unavailableBlocks() {
        return store.disks().unavailableBlocks();
    }

    @Override
    public boolean isUnavailable(byte[] key) {
        return store.disks().isUnavailable(key);
    }

    @Override
    public long faultRevision() {
        return store.disks().faultRevision();
    }

    @Override
    public boolean isOverflow(Path folder) {
        return store.disks().isOverflow(folder);
    }

    @Override
    public Set<String> unadoptedMarks() {
        return store.disks().unadoptedMarks();
    }

    @Override
    public void forget(Path folder) {
        store.disks().forget(folder);
    }

    @Override
    public Cursor<Long> beginScrub() {
        return TableScrub.of(store.engine());
    }

    @Override
    public RecoveredBlocks recovered() {
        return store.recovered();
    }

    @Override
    public void syncLogged(Duration patience) {
        store.syncLogged(patience);
    }

    @Override
    public CompletionStage<String> restartRequested() {
        return monitor.restartRequested();
    }

    @Override
    public List<Problem> problems() {
        if (damagedLogs.describe() != null) {
            var unused = sealer.call("the disks are busy", () -> {
                damagedLogs.refresh();
                return true;
            });
        }
        return monitor.problems();
    }

    private List<Problem> check() {
        RocksStore engine = store.engine();
        // An idle peer would notice neither that the engine has stopped writing nor that it writes again.
        if (engine.needsProbe()) {
            store.probe();
        }

        List<Problem> problems = new ArrayList<>(fullDisk.problems());
        problems.addAll(faults.unwritable(store.writeFailure()));
        problems.addAll(stalled.look(engine.counts().isStalled() ? StoreMonitor.describeHang(engine.folder()) : null));
        problems.addAll(faults.corrupt(engine.damage().describe()));
        problems.addAll(damagedLog.look(damagedLogs.describe()));
        problems.addAll(diskReport.problems());
        return problems;
    }

    @Override
    public List<Figure> figures() {
        long rate = store.engine().stalledTo();
        List<Figure> all = new ArrayList<>(diskReport.figures());
        Collections.addAll(
                all,
                store.engine().counts().writes(),
                store.engine().counts().fsyncs(),
                Figure.gauge(
                        "pinion_datastore_write_stopped", "Whether writes wait for the disk: 1 or 0", rate < 0 ? 1 : 0),
                Figure.gauge(
                        "pinion_datastore_write_limit_bytes",
                        "Bytes a second that writes are slowed down to; 0 when they are not",
                        Math.max(0, rate)));
        return all;
    }

    /** Flushes and closes the store; whoever still reads gets {@code UNAVAILABLE}. */
    @Override
    public void close() {
        monitor.close();
        store.close();
        scheduler.close();
        sealer.close();
    }
}
