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
package org.pinion.maintenance.trash;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.pintracker.stateless.StatelessTracker;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.RepoGc;
import org.pinion.spi.RepoStat;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.ReplicaCheck;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.state.PinStateComponent;
import org.pinion.state.ProtobufPinCodec;

/** The real pin set, tracker and trash of one peer, with a datastore and an IPFS node in memory and a manual clock. */
final class TrashPeer {
    static final Duration RETENTION = Duration.ofHours(2);
    static final int COPY_BYTES = 100;

    final TrackerWorld world = new TrackerWorld();
    final PinStateComponent state = new PinStateComponent(world.services.context(), world.executors);
    final ProtobufPinCodec codec = new ProtobufPinCodec();
    StatelessTracker tracker;
    TrashComponent trash;

    /** Whether the datastore refuses everything but deletions. */
    boolean diskFull;

    long rowsScanned;

    RepoStat repo = new RepoStat(0, 1000);

    TrashPeer() {
        world.ipfs.holds = false;
        world.services.put(Datastore.class, datastore());
        world.services.put(PinState.class, state);
        world.services.put(PinChanges.class, state);
        world.services.put(PinCodec.class, codec);
        world.services.put(IpfsConnector.class, world.ipfs);
        world.services.put(ReplicaCheck.class, pin -> world.replicas.isReplicated(pin));
        world.services.put(IpfsBlocks.class, new IpfsBlocks() {
            @Override
            public CompletableFuture<Void> putBlocks(Cursor<Block> blocks) {
                throw new UnsupportedOperationException("the trash stores no blocks");
            }

            @Override
            public CompletableFuture<byte[]> getBlock(Cid cid) {
                return CompletableFuture.completedFuture(new byte[COPY_BYTES]);
            }
        });
        world.services.put(IpfsRepo.class, new IpfsRepo() {
            @Override
            public CompletableFuture<RepoStat> stat() {
                return CompletableFuture.completedFuture(repo);
            }

            @Override
            public Cursor<RepoGc.Removed> collectGarbage() {
                throw new UnsupportedOperationException("the trash starts no garbage collection");
            }
        });
        startTracker();
        startTrash(RETENTION);
    }

    private Datastore datastore() {
        return (Datastore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Datastore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return System.identityHashCode(proxy) == System.identityHashCode(arguments[0]);
                    }
                    if (diskFull
                            && method.getName().equals("write")
                            && ((WriteBatch) arguments[0])
                                    .changes().stream().anyMatch(change -> change.value() != null)) {
                        throw new ClusterException(ErrorCode.STORAGE, "disk full");
                    }
                    Object result = method.invoke(world.store, arguments);
                    return result instanceof Cursor<?> rows
                            ? rows.map(row -> {
                                rowsScanned++;
                                return row;
                            })
                            : result;
                });
    }

    void startTracker() {
        tracker = new StatelessTracker(world.services.context(), Map.of(), world.executors, world.secrets);
        world.services.put(PinTracker.class, tracker);
    }

    void stopTracker() {
        world.services.remove(PinTracker.class);
        tracker.stop();
    }

    void startTrash(Duration retention) {
        trash = new TrashComponent(world.services.context(), section(retention), world.executors, world.secrets);
    }

    static Map<String, Object> section(Duration retention) {
        return Map.of("retention", GoDuration.format(retention));
    }

    <T> T service(Class<T> type) {
        return world.services.part(type).get();
    }

    /** Does what {@code trash empty} does at this peer. */
    void emptyTrash() {
        ((TrashReleaseJob) service(ReclaimableContent.class)).empty().join();
    }

    /** Changes the pin set as a consensus does, without notifying anybody. */
    void write(Consumer<WriteBatch> change) {
        WriteBatch batch = new WriteBatch();
        change.accept(batch);
        world.store.write(batch, Datastore.Durability.SYNC);
        state.written();
    }

    void pin(Pin pin) {
        write(batch -> state.put(batch, pin));
        tell(listener -> listener.pinned(pin));
    }

    void unpin(Pin pin) {
        write(batch -> state.remove(batch, pin.cid()));
        tell(listener -> listener.unpinned(pin));
    }

    private void tell(Consumer<PinsetListener> change) {
        if (world.services.part(PinTracker.class).now() != null) {
            change.accept(tracker);
        }
        Optional.ofNullable(world.services.part(PinsetListener.class).now()).ifPresent(change);
        world.executors.advance(Duration.ofMillis(20));
    }

    /** The numbers of the CIDs that the IPFS node has pinned. */
    List<Integer> held() {
        return world.ipfs.held.keySet().stream().map(TrackerFakes::number).toList();
    }

    double figure(String name) {
        return service(FigureSource.class).figures().stream()
                .filter(figure -> figure.name().equals(name))
                .mapToDouble(Figure::value)
                .sum();
    }
}
