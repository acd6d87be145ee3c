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

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.pinion.datastore.rocksdb.RocksFactory;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.host.NettyHostFactory;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;

/** The records component on a real host and a real datastore. It connects only where a test says so. */
final class RecordsPeer implements TrustPolicy, NamedCluster, AutoCloseable {
    final Host host;
    final CrdtRecords records;
    final OpenDatastore store;
    final List<String> notified = new CopyOnWriteArrayList<>();

    private final ExecutorsComponent executors = new ExecutorsComponent();
    private final TestServices services = new TestServices();
    private final Set<PeerId> distrusted = ConcurrentHashMap.newKeySet();
    private final String cluster;

    /** Whether the datastore has only the reserve of its disk left. */
    volatile boolean full;

    private boolean closed;

    RecordsPeer(PrivateKey key, Path folder, String cluster, boolean follower) throws IOException {
        this.cluster = cluster;
        host = new NettyHostFactory()
                .open(HostSettings.of(key).withListen(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0"))));
        store = new RocksFactory().open(Files.createDirectories(folder), Map.of());
        records = new CrdtRecords(services.context(), host, executors);
        records.setListeners(List.of((table, name) -> notified.add(table + "/" + name)));
        services.put(Datastore.class, new ForwardingDatastore(store) {
            @Override
            public void write(WriteBatch batch, Durability durability) {
                if (full && batch.purpose() != Purpose.MAKING_ROOM) {
                    throw new ClusterException(ErrorCode.STORAGE, "disk full");
                }
                super.write(batch, durability);
            }
        });
        services.put(TrustPolicy.class, this);
        services.put(NamedCluster.class, this);
        services.put(ClusterConfig.class, () -> settings(follower));
        await("the records are open", () -> !records.unavailable().orElse("").contains("starting"));
    }

    static void await(String what, BooleanSupplier condition) {
        Await.until(what, Duration.ofSeconds(20), () -> condition.getAsBoolean() ? "" : "not yet", () -> "");
    }

    static ClusterSettings settings(boolean follower) {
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
                follower,
                List.of(),
                "peerstore",
                List.of());
    }

    void connect(RecordsPeer other) {
        host.connect(other.host.id(), other.host.addresses())
                .toCompletableFuture()
                .join();
    }

    void put(String key, String value) {
        records.put("t", key, value.getBytes(StandardCharsets.UTF_8))
                .toCompletableFuture()
                .join();
    }

    void delete(String key) {
        records.delete("t", key).toCompletableFuture().join();
    }

    Map<String, String> all() {
        Map<String, String> all = new TreeMap<>();
        try (Cursor<ClusterRecord> rows = records.scan("t", "")) {
            for (ClusterRecord row = rows.next(); row != null; row = rows.next()) {
                all.put(row.key(), new String(row.value(), StandardCharsets.UTF_8));
            }
        }
        return all;
    }

    void awaitAll(Map<String, String> expected) {
        await("the records are " + expected, () -> all().equals(expected));
    }

    @Override
    public boolean isTrusted(PeerId peer) {
        return !distrusted.contains(peer);
    }

    @Override
    public void trust(PeerId peer) {
        distrusted.remove(peer);
        records.modified();
    }

    @Override
    public void distrust(PeerId peer) {
        distrusted.add(peer);
    }

    @Override
    public String name() {
        return cluster;
    }

    @Override
    public Affiliation affiliation(PeerId peer) {
        return Affiliation.UNKNOWN;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            records.close();
            host.close();
            executors.close();
            store.close();
        }
    }
}
