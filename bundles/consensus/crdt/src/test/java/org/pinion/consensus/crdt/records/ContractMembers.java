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
package org.pinion.consensus.crdt.records;

import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.pinion.datastore.rocksdb.RocksFactory;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.contract.ContractPeer;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamHandler;
import org.pinion.libp2p.host.NettyHostFactory;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** Real records components on real hosts and datastores, which are each other's members. Their queries are direct calls. */
final class ContractMembers implements AutoCloseable {
    private final List<Running> members = new CopyOnWriteArrayList<>();
    /** The names of the queries that were sent. */
    final List<String> queries = new CopyOnWriteArrayList<>();

    /** The messages on the streams of the logs. */
    final AtomicInteger messages = new AtomicInteger();

    /** What the readers of the logs send is held back until this completes. */
    volatile CompletableFuture<Void> readersGate = CompletableFuture.completedFuture(null);

    private final ExecutorsComponent executors = new ExecutorsComponent();
    private final Workers handlers = executors.workers("queries", 16, 1024);

    ContractPeer start(Path folder) {
        return start(folder, true);
    }

    ContractPeer start(Path folder, boolean answersQueries) {
        try {
            Running started = new Running(folder, answersQueries);
            members.forEach(other -> started.host
                    .connect(other.id(), other.host.addresses())
                    .toCompletableFuture()
                    .join());
            members.add(started);
            started.provideServices();
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** How often a member has fsynced. */
    int fsyncs(ContractPeer member) {
        return ((Running) member).fsyncs.get();
    }

    /** Runs a task before each fsync of a member. */
    void beforeFsync(ContractPeer member, Runnable task) {
        ((Running) member).beforeFsync = task;
    }

    @SuppressWarnings("unchecked") // the arguments of Host
    private Host observed(Host host) {
        return (Host) Proxy.newProxyInstance(
                Host.class.getClassLoader(), new Class<?>[] {Host.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("handle")) {
                        StreamHandler handler = (StreamHandler) arguments[1];
                        host.handle((String) arguments[0], stream -> handler.accept(observed(stream, false)));
                        return null;
                    }
                    if (method.getName().equals("newStream")) {
                        return host.newStream((PeerId) arguments[0], (List<String>) arguments[1])
                                .thenApply(stream -> observed(stream, true));
                    }
                    return method.invoke(host, arguments);
                });
    }

    private Stream observed(Stream stream, boolean isReader) {
        return (Stream) Proxy.newProxyInstance(
                Stream.class.getClassLoader(), new Class<?>[] {Stream.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("write")) {
                        return method.invoke(stream, arguments);
                    }
                    messages.incrementAndGet();
                    ByteBuffer message = (ByteBuffer) arguments[0];
                    return isReader ? readersGate.thenCompose(open -> stream.write(message)) : stream.write(message);
                });
    }

    private static MemberState state(PeerId peer) {
        return new MemberState(peer, peer.toString(), MemberState.Role.MEMBER, true, true, "");
    }

    private final class Running implements ContractPeer, PeerQueries {
        private final TestServices services = new TestServices();
        private final List<QueryHandler> served = new Parts(services.context()).all(QueryHandler.class, () -> {});
        private final Host host;
        private final OpenDatastore store;
        private final CrdtRecords records;
        private final boolean answersQueries;
        private final AtomicInteger fsyncs = new AtomicInteger();
        private volatile Runnable beforeFsync = () -> {};
        private volatile boolean full;

        Running(Path folder, boolean answersQueries) throws IOException {
            this.answersQueries = answersQueries;
            host = new NettyHostFactory()
                    .open(HostSettings.of(PrivateKey.generate(KeyType.ED25519))
                            .withVersions("pinion/test", "")
                            .withListen(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0"))));
            store = new RocksFactory().open(Files.createDirectories(folder), Map.of());
            records = new CrdtRecords(services.context(), observed(host), executors);
        }

        void provideServices() {
            MembershipSnapshot snapshot = stub(
                    MembershipSnapshot.class,
                    Map.of(
                            "peers",
                                    none -> members.stream()
                                            .map(member -> state(member.id()))
                                            .toList(),
                            "of", peer -> state((PeerId) peer[0])));
            Cancellable ignored = () -> {};
            services.put(
                    Members.class,
                    stub(Members.class, Map.of("snapshot", none -> snapshot, "listen", listener -> ignored)));
            services.put(PeerQueries.class, this);
            services.put(TrustPolicy.class, stub(TrustPolicy.class, Map.of("isTrusted", peer -> true)));
            services.put(
                    NamedCluster.class,
                    stub(
                            NamedCluster.class,
                            Map.of("name", none -> "cluster", "affiliation", peer -> NamedCluster.Affiliation.SAME)));
            services.put(ClusterConfig.class, () -> RecordsPeer.settings(false));
            services.put(Datastore.class, new ForwardingDatastore(store) {
                @Override
                public void write(WriteBatch batch, Durability durability) {
                    if (full && batch.purpose() != Purpose.MAKING_ROOM) {
                        throw new ClusterException(ErrorCode.STORAGE, "disk full");
                    }
                    if (durability == Durability.SYNC) {
                        beforeFsync.run();
                        fsyncs.incrementAndGet();
                    }
                    super.write(batch, durability);
                }
            });
        }

        @Override
        public Cursor<Map<String, Object>> stream(PeerId peer, String name, Map<String, ?> request, Duration timeout) {
            return members.stream()
                    .filter(member -> member.id().equals(peer) && member.answersQueries)
                    .flatMap(member -> member.served.stream())
                    .filter(handler -> handler.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new ClusterException(ErrorCode.NOT_SUPPORTED, peer + " does not serve " + name))
                    .answer(id(), new HashMap<>(request));
        }

        @Override
        public CompletableFuture<Map<String, Object>> call(
                PeerId peer, String name, Map<String, ?> request, Duration timeout) {
            queries.add(name);
            return handlers.call(
                    "too many queries",
                    () -> stream(peer, name, request, timeout).take(1).get(0));
        }

        @Override
        public PeerId id() {
            return host.id();
        }

        @Override
        public ClusterRecords records() {
            return records;
        }

        @Override
        public void setFull(boolean isFull) {
            full = isFull;
        }
    }

    @Override
    public void close() {
        members.forEach(member -> member.records.close());
        handlers.close();
        members.forEach(member -> member.host.close());
        executors.close();
        members.forEach(member -> member.store.close());
    }
}
