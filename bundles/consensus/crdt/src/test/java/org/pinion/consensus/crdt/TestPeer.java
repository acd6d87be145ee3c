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
package org.pinion.consensus.crdt;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.pinion.config.TestSection;
import org.pinion.consensus.crdt.replica.ReplicaTest;
import org.pinion.consensus.crdt.support.CrdtSettings;
import org.pinion.datastore.rocksdb.RocksFactory;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinStateWriter;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.state.PinStateComponent;
import org.pinion.state.ProtobufPinCodec;

/** A whole consensus component on a real datastore, on a network in memory. */
public final class TestPeer implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 20;
    private static final ReentrantLock CHANGES = new ReentrantLock();
    private static final Condition CHANGED = CHANGES.newCondition();

    public final PeerId id;
    public final CrdtConsensus consensus;
    final TestServices services = new TestServices();
    public final PinStateComponent pins = new PinStateComponent(services.context(), new ManualExecutors());
    final List<String> events = new ArrayList<>();
    private final MemoryNetwork network;
    private final ExecutorsComponent executors = new ExecutorsComponent();
    private final OpenDatastore store;
    /** What the consensus takes for the time is so much later. */
    volatile Duration later = Duration.ZERO;

    /** Executors whose clock can be put forward. */
    private final class Later implements Executors {
        @Override
        public Lane lane(String name, int maxQueued) {
            return executors.lane(name, maxQueued);
        }

        @Override
        public Workers workers(String name, int maxThreads, int maxQueued) {
            return executors.workers(name, maxThreads, maxQueued);
        }

        @Override
        public InstantSource clock() {
            return executors.clock();
        }

        @Override
        public long nanoTime() {
            return executors.nanoTime() + later.toNanos();
        }
    }

    private TestPeer(
            MemoryNetwork network, PeerId id, Path folder, CrdtSettings settings, List<PinsetListener> listeners) {
        this.network = network;
        this.id = id;
        store = new RocksFactory().open(folder, Map.of());
        consensus = new CrdtConsensus(network.join(id), services.context(), new Later(), id, settings);
        List<PinsetListener> all = new ArrayList<>(listeners);
        all.add(new PinsetListener() {
            @Override
            public void pinned(Pin pin) {
                changed("+" + pin.options().name());
            }

            @Override
            public void unpinned(Pin pin) {
                changed("-" + pin.options().name());
            }
        });
        consensus.setListeners(all);
        services.put(Datastore.class, store);
        services.put(PinState.class, pins);
        services.put(PinStateWriter.class, pins);
        services.put(PinCodec.class, new ProtobufPinCodec());
    }

    public static TestPeer start(MemoryNetwork network, Path folder, CrdtSettings settings) {
        return start(network, newId(), folder, settings);
    }

    public static TestPeer start(MemoryNetwork network, PeerId id, Path folder, CrdtSettings settings) {
        return start(network, id, folder, settings, List.of());
    }

    static TestPeer start(
            MemoryNetwork network, PeerId id, Path folder, CrdtSettings settings, List<PinsetListener> listeners) {
        TestPeer peer = new TestPeer(network, id, folder, settings, listeners);
        peer.consensus.ready().toCompletableFuture().join();
        return peer;
    }

    public static PeerId newId() {
        return PeerId.of(PrivateKey.generate(KeyType.ED25519));
    }

    public static CrdtSettings settings(Map<String, ?> more) {
        return CrdtSettings.of(TestSection.of("consensus.crdt", more));
    }

    private void changed(String event) {
        CHANGES.lock();
        try {
            events.add(event);
            CHANGED.signalAll();
        } finally {
            CHANGES.unlock();
        }
    }

    /** Waits until a condition holds that depends on what some peer merged. */
    public static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        CHANGES.lock();
        try {
            while (!condition.getAsBoolean()) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError("waited " + PATIENCE_SECONDS + " s for: " + what);
                }
                CHANGED.await(20, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        } finally {
            CHANGES.unlock();
        }
    }

    public List<String> events() {
        CHANGES.lock();
        try {
            return List.copyOf(events);
        } finally {
            CHANGES.unlock();
        }
    }

    public CompletableFuture<Void> pin(int number, String name) {
        return consensus.logPin(ReplicaTest.pin(number, name)).toCompletableFuture();
    }

    public CompletableFuture<Void> unpin(int number) {
        return consensus.logUnpin(ReplicaTest.pin(number, "")).toCompletableFuture();
    }

    /** The names of all pins, by CID. */
    public Map<String, String> names() {
        Map<String, String> names = new TreeMap<>();
        try (Cursor<Pin> cursor = pins.list(null)) {
            for (Pin pin = cursor.next(); pin != null; pin = cursor.next()) {
                names.put(pin.cid().toString(), pin.options().name());
            }
        }
        return names;
    }

    public OpenDatastore store() {
        return store;
    }

    @Override
    public void close() {
        consensus.close();
        network.leave(id);
        pins.close();
        executors.close();
        store.close();
    }
}
