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

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.PinOptions;
import org.pinion.spi.RepoGc;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.replication.BlockPush;
import org.pinion.spi.replication.PushStream;
import org.pinion.spi.replication.PushTicket;

/** Adds to three holders with real hosts, RPC, pushes and stores, at the limits of their streams. */
@Tag("slow")
@Timeout(180)
class BusyHolderTest {
    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final int NODE_STREAMS = 64;

    private final TestCluster cluster = new TestCluster();
    private final List<NetworkedPeer> peers = new ArrayList<>();
    private final ExecutorService clients = Executors.newFixedThreadPool(120);
    private final CompletableFuture<Void> resume = new CompletableFuture<>();
    private final Params params = new Params();

    @TempDir
    Path folder;

    @BeforeEach
    void start() throws IOException {
        peers.add(new NetworkedPeer(
                folder.resolve("adder"), cluster.key, cluster.services, "1GB", cluster.skippingClock));
        cluster.allocations = List.of(cluster.self, join("1GB"), join("1GB"));
        cluster.ranking = cluster.allocations;
        params.rawLeaves = true;
        params.pin = PinOptions.builder().replication(3, 3).build();
    }

    private PeerId join(String storageMax) throws IOException {
        NetworkedPeer peer = new NetworkedPeer(
                folder.resolve("holder" + peers.size()),
                PrivateKey.generate(KeyType.ED25519),
                new TestServices(),
                storageMax,
                cluster.skippingClock);
        peers.add(peer);
        peers.get(0)
                .host
                .connect(peer.host.id(), peer.host.addresses())
                .toCompletableFuture()
                .join();
        return peer.host.id();
    }

    @AfterEach
    void stop() {
        resume.complete(null);
        clients.shutdownNow();
        peers.forEach(NetworkedPeer::close);
        cluster.close();
    }

    private record Upload(byte[] content, Future<AddOutput.Added> lastLine) {}

    private Upload add(int seed, int bytes) {
        return add(seed, bytes, 0, () -> {});
    }

    /** The client runs {@code midway} when it has sent {@code offset} bytes. */
    private Upload add(int seed, int bytes, int offset, Runnable midway) {
        byte[] content = new byte[bytes];
        new Random(seed).nextBytes(content);
        InputStream head = new ByteArrayInputStream(content, 0, offset) {
            @Override
            public void close() {
                midway.run();
            }
        };
        InputStream body = new SequenceInputStream(head, new ByteArrayInputStream(content, offset, bytes - offset));
        return new Upload(content, clients.submit(() -> {
            List<AddOutput.Added> lines = new ArrayList<>();
            cluster.adder.add(new Source().file("f", body), params.get(), lines::add);
            return lines.get(lines.size() - 1);
        }));
    }

    /** The peers that the add names, after reading its content from each of them. */
    private List<PeerId> holders(Upload upload) throws Exception {
        AddOutput.Added line = upload.lastLine().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        for (NetworkedPeer peer : peers) {
            if (line.allocations().contains(peer.host.id())) {
                assertThat(Arrays.equals(peer.read(line.cid()), upload.content()))
                        .isTrue();
            }
        }
        return line.allocations();
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, LIMIT, () -> condition.getAsBoolean() ? "" : "not yet", () -> "");
    }

    private static void awaitRefusals(NetworkedPeer busy, Upload upload) {
        await(
                "the add is refused repeatedly",
                () -> busy.refusals.get() >= 3 || upload.lastLine().isDone());
    }

    /** All blocks then travel by RPC, as they do beside Kubo and to Go peers. */
    private void disablePushes() {
        cluster.services.remove(BlockPush.class);
    }

    @Test
    void everyAddOfACrowdReachesAllItsHolders() throws Exception {
        List<Upload> uploads =
                IntStream.range(0, 500).mapToObj(i -> add(i, 2000)).toList();

        for (Upload upload : uploads) {
            assertThat(holders(upload)).isEqualTo(cluster.allocations);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 2000", "1, 2000", "1, 3000000"})
    void aHolderWithoutAFreeStreamIsAwaitedAndNotReplaced(int holder, int bytes) throws Exception {
        cluster.ranking = List.of(join("1GB"));
        NetworkedPeer busy = peers.get(holder);
        busy.occupy();

        Upload upload = add(1, bytes);
        awaitRefusals(busy, upload);
        busy.vacate();

        assertThat(holders(upload)).isEqualTo(cluster.allocations);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void anAddThatIsRefusedMidwayHoldsNoOtherStreamWhileItWaits(int holder) throws Exception {
        NetworkedPeer busy = peers.get(holder);
        NetworkedPeer other = peers.get(2);
        AtomicInteger opens = new AtomicInteger();
        // The second chain begins when all holders have stored the first megabytes.
        cluster.services.put(BlockPush.class, beforeEachChain(() -> {
            if (opens.incrementAndGet() == 2) {
                occupyAll(busy);
            }
        }));

        Upload upload = add(1, 14 << 20);
        awaitRefusals(busy, upload);
        occupyAll(other);
        other.vacate();
        busy.vacate();

        assertThat(holders(upload)).isEqualTo(cluster.allocations);
    }

    @Test
    void theEarlyBlocksOfALongAddWithACheckpointSurviveACollection() throws Exception {
        NetworkedPeer busy = peers.get(0);
        AtomicInteger opens = new AtomicInteger();
        cluster.services.put(BlockPush.class, beforeEachChain(() -> {
            if (opens.incrementAndGet() == 2) {
                occupyAll(busy);
            } else if (opens.get() == 3) {
                cluster.clockSkipNanos.addAndGet(TimeUnit.MINUTES.toNanos(10));
            }
        }));

        Upload upload = add(1, 20 << 20, 18 << 20, () -> {
            cluster.clockSkipNanos.addAndGet(TimeUnit.MINUTES.toNanos(55));
            for (NetworkedPeer peer : peers) {
                try (Cursor<RepoGc.Removed> garbage = peer.node.collectGarbage()) {
                    assertThat(garbage.next()).isNull();
                }
            }
        });
        awaitRefusals(busy, upload);
        busy.vacate();

        assertThat(holders(upload)).isEqualTo(cluster.allocations);
    }

    private static void occupyAll(NetworkedPeer peer) {
        AtomicInteger taken = new AtomicInteger();
        await("the add has no stream there", () -> taken.addAndGet(peer.occupy()) == NODE_STREAMS);
    }

    private BlockPush beforeEachChain(Runnable action) {
        BlockPush node = peers.get(0).node;
        return new BlockPush() {
            @Override
            public PeerId nodeId() {
                return node.nodeId();
            }

            @Override
            public PushTicket issueTicket(PeerId sender) {
                return node.issueTicket(sender);
            }

            @Override
            public Map<PushTicket, PushStream> open(List<PushTicket> chain) {
                action.run();
                return node.open(chain);
            }
        };
    }

    @Test
    void slowUploadsDoNotTakeAllCallsThatAHolderServes() throws Exception {
        disablePushes();
        AtomicInteger paused = new AtomicInteger();
        List<Upload> slow = IntStream.range(0, 40)
                .mapToObj(i -> add(i, 700_000, 600_000, () -> {
                    paused.incrementAndGet();
                    resume.join();
                }))
                .toList();
        await("all clients pause", () -> paused.get() == slow.size());

        assertThat(holders(add(-1, 10 << 20))).isEqualTo(cluster.allocations);

        resume.complete(null);
        for (Upload upload : slow) {
            assertThat(holders(upload)).isEqualTo(cluster.allocations);
        }
    }

    @Test
    void aHolderThatResetsCallsAtItsLimitIsAwaited() throws Exception {
        NetworkedPeer busy = peers.get(1);
        busy.stopServing();
        busy.host.handle(Versions.RPC_PROTOCOL, stream -> {
            if (busy.refusals.incrementAndGet() == 3) {
                busy.host.unhandle(Versions.RPC_PROTOCOL);
                busy.serve();
            }
            stream.reset(Stream.RESET_RESOURCE_LIMIT);
        });

        assertThat(holders(add(1, 2000))).isEqualTo(cluster.allocations);
    }

    @Test
    void aFullHolderIsDroppedWithoutAWait() throws Exception {
        disablePushes();
        cluster.allocations = List.of(cluster.self, join("6MB"));
        cluster.ranking = cluster.allocations;
        params.pin = PinOptions.builder().replication(2, 2).build();

        assertThat(holders(add(1, 24 << 20))).containsExactly(cluster.self);

        assertThat(cluster.pins.get(0).allocations()).isEqualTo(cluster.allocations);
    }
}
