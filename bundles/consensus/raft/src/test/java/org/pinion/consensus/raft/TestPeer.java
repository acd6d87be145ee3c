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
package org.pinion.consensus.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.pinion.config.TestSection;
import org.pinion.consensus.raft.membership.BootstrapJoin;
import org.pinion.consensus.raft.support.RaftSettings;
import org.pinion.consensus.raft.transport.PeerChannel;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.datastore.rocksdb.RocksFactory;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.contract.ContractPeer;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.Peerstore;
import org.pinion.libp2p.host.NettyHostFactory;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.state.PinStateWriter;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.state.PinStateComponent;
import org.pinion.state.ProtobufPinCodec;

/** A whole consensus component on a real datastore and a real host. */
final class TestPeer implements ContractPeer, AutoCloseable {
    /** Stands among the {@link #changedRecords} where a snapshot began. */
    static final String SNAPSHOT = "(snapshot)";

    /** Among the settings, this key stands for {@code --new-store}. */
    static final String NEW_STORE = "pinion.new.store";

    /** For a busy machine the shortest that does not lead to elections without need. */
    private static final Map<String, Object> QUICK =
            Map.of("heartbeat.timeout", "500ms", "election.timeout", "500ms", "network.timeout", "5s");

    private final ExecutorsComponent executors = new ExecutorsComponent();
    private final TestServices services = new TestServices();
    private final PinStateComponent pins = new PinStateComponent(services.context(), new ManualExecutors());
    private final OpenDatastore store;
    private final Host host;
    private final RaftConsensus consensus;
    private final Path folder;
    private final List<String> changedRecords = new CopyOnWriteArrayList<>();
    private volatile Runnable beforeWrite = () -> {};

    /** Whether the datastore has only the reserve of its disk left. */
    volatile boolean full;

    final StepCounts counts = new StepCounts();

    private boolean closed;

    /** {@code joins} is what {@code --bootstrap} would say; it knows where the {@code others} are from its start on. */
    TestPeer(
            PrivateKey key,
            List<TestPeer> others,
            Path folder,
            List<PeerId> joins,
            Map<String, Object> settings,
            List<PinsetListener> listeners) {
        this.folder = folder;
        Map<String, Object> all = new HashMap<>(QUICK);
        all.putAll(settings);
        try {
            Files.createDirectories(folder);
            host = new NettyHostFactory()
                    .open(HostSettings.of(key).withListen(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0"))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        others.forEach(this::meet);
        store = new RocksFactory().open(folder, Map.of());
        WriteBatch asAnotherProcess = new WriteBatch();
        asAnotherProcess.mark(BootstrapJoin.JOINED_ROW);
        store.write(asAnotherProcess, Datastore.Durability.LATER);
        services.property(NEW_STORE, String.valueOf(all.remove(NEW_STORE)));
        consensus = new RaftConsensus(
                services.context(),
                counts.counting(host),
                executors,
                PeerId.of(key),
                folder,
                RaftSettings.of(TestSection.of("consensus.raft", all)));
        consensus.setListeners(listeners, new RecordListener() {
            @Override
            public void changed(String table, String name) {
                changedRecords.add(name);
            }

            @Override
            public void installingSnapshot() {
                changedRecords.add(SNAPSHOT);
            }
        });
        services.put(Datastore.class, new ForwardingDatastore(store) {
            @Override
            public void write(WriteBatch batch, Durability durability) {
                beforeWrite.run();
                if (full && batch.purpose() != Purpose.MAKING_ROOM) {
                    throw new ClusterException(ErrorCode.STORAGE, "disk full");
                }

                counts.datastoreWrites.incrementAndGet();
                counts.datastoreFsyncs.addAndGet(durability == Durability.SYNC ? 1 : 0);
                super.write(batch, durability);
            }

            @Override
            public void sync() {
                counts.datastoreFsyncs.incrementAndGet();
                super.sync();
            }
        });
        services.put(PinState.class, pins);
        services.put(PinStateWriter.class, pins);
        services.put(PinCodec.class, new ProtobufPinCodec());
        services.put(ClusterConfig.class, () -> settings(joins));
    }

    private static ClusterSettings settings(List<PeerId> joins) {
        Duration second = Duration.ofSeconds(1);
        return new ClusterSettings(
                "test",
                false,
                List.of(),
                List.of(),
                List.of(),
                new ClusterSettings.Connections(400, 100, second),
                ClusterSettings.Resources.DEFAULT,
                new ClusterSettings.Pubsub(second, second, 1, 2, 6, false),
                second,
                second,
                second,
                -1,
                -1,
                second,
                second,
                second,
                ClusterSettings.PinOnly.ALL,
                true,
                false,
                List.of(),
                "peerstore",
                joins.stream().map(peer -> Multiaddr.parse("/p2p/" + peer)).toList());
    }

    /** Each learns where the other is. */
    private void meet(TestPeer other) {
        host.peerstore().addAddresses(other.id(), other.host.addresses(), Peerstore.PERMANENT);
        other.host.peerstore().addAddresses(id(), host.addresses(), Peerstore.PERMANENT);
    }

    /** Sends a request as this peer, without its consensus. */
    CompletableFuture<byte[]> send(TestPeer other, RequestType type, byte[] content) {
        PeerChannel channel = new PeerChannel(host, other.id());
        return channel.request(type, content, TestPins.PATIENCE).whenComplete((response, failure) -> channel.close());
    }

    /** Cuts it off from all peers for good. */
    void disconnect() {
        host.close();
    }

    /** What happens before each write to its datastore. */
    void beforeWrite(Runnable task) {
        beforeWrite = task;
    }

    /** Waits until it knows that it is no member any more. */
    void awaitRemoved() {
        Await.until(
                "the removed peer knows",
                TestPins.PATIENCE,
                () -> consensus.peers().contains(id()) ? "it is still a member" : "",
                () -> "");
    }

    @Override
    public void setFull(boolean isFull) {
        full = isFull;
    }

    @Override
    public PeerId id() {
        return host.id();
    }

    @Override
    public ClusterRecords records() {
        return consensus;
    }

    RaftConsensus consensus() {
        return consensus;
    }

    OpenDatastore store() {
        return store;
    }

    /** The keys of the records of which its listener was notified. */
    List<String> changedRecords() {
        return changedRecords;
    }

    PinState pins() {
        return pins;
    }

    /** The name of its folder. */
    String name() {
        return folder.getFileName().toString();
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        consensus.close();
        host.close();
        pins.close();
        executors.close();
        store.close();
    }
}
