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

import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.replication.PushTicket;
import org.pinion.spi.rpc.NodeWithMeta;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcException;
import org.pinion.spi.rpc.RpcMethod;
import org.pinion.toolkit.internal.Members;

/** A cluster in memory around one adder: what was pinned, and the blocks of every peer. */
final class TestCluster implements Pinset, RpcClient, Secrets, AutoCloseable {
    /** The response of a peer beside Kubo, also of release 0.2.0, that has no free block stream. */
    private static final String KUBO_BUSY =
            "too many concurrent requests to the IPFS node: ipfsconnector.ipfshttp.put: 64 tasks run and 0 wait; no more fit";

    final PrivateKey key = PrivateKey.generate(KeyType.ED25519);
    final PeerId self = PeerId.of(key);
    final PeerId other = PeerId.of(PrivateKey.generate(KeyType.ED25519));
    final Map<PeerId, Store> stores = new ConcurrentHashMap<>();
    final List<Pin> pins = new CopyOnWriteArrayList<>();
    final TestMembers members = new TestMembers();
    final ExecutorsComponent executors = new ExecutorsComponent();
    final TestServices services = new TestServices();
    final AtomicInteger ticketRequests = new AtomicInteger();

    /** The adder's clock is ahead by this much. */
    final AtomicLong clockSkipNanos = new AtomicLong();

    /** What the adder's clock skips for each wait that lasts until its timeout. */
    volatile long clockStepNanos;

    /** What other peers respond to a request for a ticket; null if they do not know the method. */
    PushTicket ticket;

    final Executors skippingClock = new SkippingClock();
    final ClusterAdder adder = new ClusterAdder(services.context(), this, skippingClock);
    List<PeerId> allocations = List.of(self, other);
    /** All peers, best first. */
    List<PeerId> ranking = List.of(self, other);

    boolean takesPreferred;
    /** Pins that are taken before pinning fails. */
    int pinRoom = Integer.MAX_VALUE;

    TestCluster() {
        services.put(Members.class, members.service());
        services.put(Pinset.class, this);
        services.put(RpcClient.class, this);
        services.put(IpfsBlocks.class, store(self));
    }

    private final class SkippingClock implements Executors {
        private long lastNanos = System.nanoTime();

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
        public synchronized long nanoTime() {
            long now = System.nanoTime();
            boolean waited = now - lastNanos >= TimeUnit.MILLISECONDS.toNanos(250);
            lastNanos = now;
            return now + clockSkipNanos.addAndGet(waited ? clockStepNanos : 0);
        }
    }

    Store store(PeerId peer) {
        return stores.computeIfAbsent(peer, id -> new Store());
    }

    /** The blocks of one peer, in the order they came. */
    static final class Store implements IpfsBlocks {
        final Map<Cid, byte[]> blocks = new LinkedHashMap<>();
        /** Blocks that are taken before it fails. */
        int room = Integer.MAX_VALUE;
        /** Whether the stream ended as it should. */
        volatile boolean complete;

        Runnable beforeBlock = () -> {};

        /** How many further streams it refuses as busy. */
        final AtomicInteger refusals = new AtomicInteger();

        @Override
        public CompletableFuture<Void> putBlocks(Cursor<Block> source) {
            if (refusals.getAndDecrement() > 0) {
                source.close();
                return CompletableFuture.failedFuture(new ClusterException(ErrorCode.UNAVAILABLE, KUBO_BUSY));
            }
            return CompletableFuture.runAsync(() -> {
                try (source) {
                    for (Block block = source.next(); block != null; block = source.next()) {
                        beforeBlock.run();
                        if (blocks.size() >= room) {
                            throw new ClusterException(ErrorCode.STORAGE, "the disk is full");
                        }
                        if (!block.cid().multihash().matches(block.data())) {
                            throw new AssertionError(block + " does not match");
                        }
                        blocks.put(block.cid(), block.data());
                    }
                    complete = true;
                }
            });
        }

        @Override
        public CompletableFuture<byte[]> getBlock(Cid cid) {
            return CompletableFuture.completedFuture(blocks.get(cid));
        }
    }

    @Override
    public CompletionStage<Pin> pin(Pin pin) {
        if (pins.size() >= pinRoom) {
            return CompletableFuture.failedFuture(new ClusterException(ErrorCode.UNAVAILABLE, "consensus is away"));
        }
        pins.add(pin);
        return CompletableFuture.completedFuture(pin);
    }

    @Override
    public CompletionStage<List<PeerId>> allocateBlocks(Pin pin) {
        if (takesPreferred && !pin.options().userAllocations().isEmpty()) {
            return CompletableFuture.completedFuture(pin.options().userAllocations());
        }
        return CompletableFuture.completedFuture(pin.options().replicationMax() > 100 ? ranking : allocations);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <A, R> Cursor<R> stream(PeerId peer, RpcMethod<A, R> method, Cursor<A> arguments, Duration idleTimeout) {
        Store store = stores.get(peer);
        if (store == null) {
            arguments.close();
            throw new RpcException(RpcException.Kind.CLIENT, method + " on " + peer + ": not connected");
        }
        Cursor<NodeWithMeta> nodes = (Cursor<NodeWithMeta>) arguments;
        CompletableFuture<Void> done = store.putBlocks(nodes.map(node -> new Block(node.cid(), node.data())));
        return new Cursor<>() {
            @Override
            public R next() {
                try {
                    done.join();
                    return null;
                } catch (RuntimeException e) {
                    throw new RpcException(
                            RpcException.Kind.METHOD, ClusterException.of(e).getMessage());
                }
            }

            @Override
            public void close() {
                done.cancel(true);
            }
        };
    }

    @Override
    public PeerId peerId() {
        return self;
    }

    @Override
    public PrivateKey privateKey() {
        return key;
    }

    @Override
    public Optional<byte[]> clusterSecret() {
        return Optional.empty();
    }

    @Override
    public Optional<String> value(String pid, String name) {
        return Optional.empty();
    }

    @Override
    public <A, R> CompletableFuture<R> call(PeerId peer, RpcMethod<A, R> method, A argument, Duration timeout) {
        ticketRequests.incrementAndGet();
        return ticket == null
                ? CompletableFuture.failedFuture(new RpcException(RpcException.Kind.SERVER, "rpc: can't find method"))
                : CompletableFuture.completedFuture(method.result().cast(ticket));
    }

    @Override
    public CompletionStage<Pin> pinPath(String path, PinOptions options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Pin> unpin(Cid cid) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Pin> unpinPath(String path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Pin> get(Cid cid) {
        return pins.stream().filter(pin -> pin.cid().equals(cid)).findFirst();
    }

    @Override
    public Cursor<Pin> list(Cid after) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        adder.close();
        executors.close();
    }
}
