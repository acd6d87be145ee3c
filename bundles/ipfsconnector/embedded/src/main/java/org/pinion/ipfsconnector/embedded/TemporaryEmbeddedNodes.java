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
package org.pinion.ipfsconnector.embedded;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.routing.RoutedIpnsRecords;
import org.pinion.ipfsconnector.embedded.routing.RoutingChoice;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.BlockExchanges;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.api.Routings;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsnode.TemporaryNodes;
import org.pinion.spi.names.IpnsTransport;

/** Runs the embedded node's network without a datastore and without OSGi. */
public final class TemporaryEmbeddedNodes implements TemporaryNodes {
    /** A lookup that starts before the DHT was joined would find nothing, or only what a router has cached. */
    private static final Duration JOIN_WAIT = Duration.ofSeconds(10);

    private static final Duration JOIN_POLL = Duration.ofMillis(50);

    /** For {@code ServiceLoader}. */
    public TemporaryEmbeddedNodes() {}

    @Override
    public TemporaryNode open(Map<String, Object> section, Path folder, Executors executors) {
        String swarmKey = String.valueOf(section.getOrDefault("swarm_key", ""));
        EmbeddedSettings settings = EmbeddedSettings.of(section, !swarmKey.isEmpty());
        RoutingChoice routing = settings.routing();
        // Blocks from HTTP gateways reach their callers through the blockstore, which this node lacks.
        RoutingChoice withoutGateways =
                new RoutingChoice(routing.type(), routing.bootstrap(), routing.endpoints(), false);
        IpfsNetwork network = IpfsNetwork.open(
                new IpfsNetwork.Options(
                        List.of(),
                        List.of(),
                        withoutGateways,
                        false,
                        false,
                        swarmKey.isEmpty() ? null : NetworkSecret.ofHex(swarmKey)),
                folder.resolve("key"),
                new IpfsNetwork.Parts(
                        load(HostFactory.class),
                        load(BlockExchanges.class),
                        load(Routings.class),
                        executors,
                        () -> Denylist.NONE),
                () -> null);
        network.connect(Stream.concat(settings.neighbours().stream(), settings.peers().stream())
                .toList());
        return new Node(network, executors);
    }

    private static <T> T load(Class<T> type) {
        return ServiceLoader.load(type, type.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the class path has no " + type.getSimpleName()));
    }

    private static final class Node implements TemporaryNode {
        private final IpfsNetwork network;
        private final IpnsTransport records;
        private final Lane lane;
        private final CompletableFuture<Void> joined = new CompletableFuture<>();

        Node(IpfsNetwork network, Executors executors) {
            this.network = network;
            records = new RoutedIpnsRecords(network.routing(), executors.clock());
            lane = executors.lane("ipfsconnector.embedded.temporary", 1);
            awaitJoin(JOIN_WAIT);
        }

        private void awaitJoin(Duration left) {
            if (left.isNegative() || !network.routing().isJoining()) {
                joined.complete(null);
            } else {
                lane.schedule(JOIN_POLL, () -> awaitJoin(left.minus(JOIN_POLL)));
            }
        }

        @Override
        public CompletableFuture<IpnsRecord> fetchRecord(PeerId name) {
            return joined.thenCompose(ready -> records.fetchRecord(name));
        }

        @Override
        public CompletableFuture<Void> sendRecord(IpnsRecord record) {
            return joined.thenCompose(ready -> records.sendRecord(record));
        }

        @Override
        public CompletableFuture<byte[]> fetchBlock(Cid cid, Duration timeout) {
            return network.want(cid, timeout);
        }

        @Override
        public void close() {
            lane.close();
            network.close();
        }
    }
}
