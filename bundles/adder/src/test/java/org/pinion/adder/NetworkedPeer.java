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
package org.pinion.adder;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.pinion.config.TestSection;
import org.pinion.ipfsconnector.embedded.EmbeddedIpfs;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.fakes.Stubs;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.libp2p.api.BlockExchanges;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.Routings;
import org.pinion.rpc.QueryClient;
import org.pinion.rpc.RpcCaller;
import org.pinion.rpc.RpcServer;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.replication.BlockPush;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.toolkit.internal.Members;

/** The real RPC server and client, embedded node and store of one peer, on loopback. */
final class NetworkedPeer implements AutoCloseable {
    final Host host;
    final EmbeddedIpfs node;

    /** How many block streams the node has refused, apart from pushes. */
    final AtomicInteger refusals = new AtomicInteger();

    private final Executors executors;
    private final TestServices ofNode = new TestServices();
    private final QueryClient queries;
    private final DatastoreFactory.OpenDatastore store;
    private final TestServices services;
    private volatile RpcServer server;
    private final RpcCaller client;
    private final CompletableFuture<Void> vacated = new CompletableFuture<>();

    NetworkedPeer(Path folder, PrivateKey key, TestServices services, String storageMax, Executors executors)
            throws IOException {
        this.executors = executors;
        String loopback = "/ip4/127.0.0.1/tcp/0";
        host = load(HostFactory.class).open(HostSettings.of(key).withListen(List.of(Multiaddr.parse(loopback))));
        store = load(DatastoreFactory.class).open(folder.resolve("data"), Map.of());
        ofNode.put(Members.class, new TestMembers().service());
        ofNode.put(Datastore.class, store);
        node = new EmbeddedIpfs(
                ofNode.context(),
                TestSection.of(
                        "ipfs_connector.embedded",
                        Map.of(
                                "listen.multiaddresses",
                                new String[] {loopback},
                                "routing",
                                "none",
                                "storage.max",
                                storageMax)),
                load(HostFactory.class),
                load(BlockExchanges.class),
                load(Routings.class),
                new TestFolder(folder),
                executors);
        this.services = services;
        serve();
        client = new RpcCaller(host, executors);
        queries = new QueryClient(services.context(), executors);
        services.put(PeerQueries.class, queries);
        services.put(RpcClient.class, client);
        services.put(BlockPush.class, node);
        services.put(IpfsBlocks.class, new CountingRefusals());
        services.put(Members.class, new TestMembers().service());
        services.put(TrustPolicy.class, Stubs.stub(TrustPolicy.class, Map.of("isTrusted", args -> true)));
    }

    private final class CountingRefusals implements IpfsBlocks {
        @Override
        public CompletableFuture<Void> putBlocks(Cursor<Block> blocks) {
            CompletableFuture<Void> stored = node.putBlocks(blocks);
            if (stored.isCompletedExceptionally()) {
                refusals.incrementAndGet();
            }
            return stored;
        }

        @Override
        public CompletableFuture<byte[]> getBlock(Cid cid) {
            return node.getBlock(cid);
        }
    }

    private static <T> T load(Class<T> type) {
        return ServiceLoader.load(type).findFirst().orElseThrow();
    }

    /** Takes all free block streams of the node until {@link #vacate}, as slow uploads do, and returns their number. */
    int occupy() {
        Cursor<Block> silent = new Cursor<>() {
            @Override
            public @Nullable Block next() {
                vacated.join();
                return null;
            }

            @Override
            public void close() {}
        };
        int taken = 0;
        while (!node.putBlocks(silent).isDone()) {
            taken++;
        }
        return taken;
    }

    /** Starts the RPC server, and binds the handlers of the node as Declarative Services would. */
    void serve() {
        server = new RpcServer(services.context(), host, executors);
        try {
            BundleContext context = ofNode.context();
            Field handlers = RpcServer.class.getDeclaredField("queryHandlers");
            handlers.setAccessible(true);
            handlers.set(
                    server,
                    Arrays.stream(context.getServiceReferences(QueryHandler.class.getName(), null))
                            .map(context::getService)
                            .toList());
        } catch (ReflectiveOperationException | InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        services.put(RpcServer.class, server);
    }

    void stopServing() {
        deactivate(server);
    }

    /** Declarative Services call this method by reflection too. */
    private static void deactivate(Object component) {
        ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(component.getClass(), "close").orElseThrow(), component);
    }

    void vacate() {
        vacated.complete(null);
    }

    /** The content of a file with raw leaves, from this peer's store alone. */
    byte[] read(Cid cid) {
        byte[] block = Objects.requireNonNull(node.get(cid), () -> host.id() + " lacks " + cid);
        if (cid.codec() == Cid.RAW) {
            return block;
        }
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        DagLinks.of(cid, block).forEach(child -> content.writeBytes(read(child)));
        return content.toByteArray();
    }

    @Override
    public void close() {
        vacate();
        List.of(queries, client, server, node).forEach(NetworkedPeer::deactivate);
        host.close();
        store.close();
    }
}
