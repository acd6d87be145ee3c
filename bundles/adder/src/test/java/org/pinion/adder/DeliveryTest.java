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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.part.Parts;
import org.pinion.spi.replication.BlockPush;
import org.pinion.spi.replication.PushStream;
import org.pinion.spi.replication.PushTicket;
import org.pinion.toolkit.internal.MemberState;

/** Which connection the blocks take, and what happens to holders that stall. */
@Timeout(120)
class DeliveryTest {

    private static final int LARGE_BYTES = 12 << 20;

    private final TestCluster cluster = new TestCluster();
    private final List<AddOutput.Added> lines = new ArrayList<>();
    private final CompletableFuture<Void> resume = new CompletableFuture<>();

    /** An embedded node that reaches no other node. */
    private static class IsolatedNode implements BlockPush {
        private final PeerId id = PeerId.of(PrivateKey.generate(KeyType.ED25519));

        @Override
        public PeerId nodeId() {
            return id;
        }

        @Override
        public PushTicket issueTicket(PeerId sender) {
            return new PushTicket(id, List.of(), "secret");
        }

        @Override
        public Map<PushTicket, PushStream> open(List<PushTicket> chain) {
            return Map.of();
        }
    }

    /** A node whose one holder accepts three blocks and then stalls. */
    private static final class StallingPush extends IsolatedNode implements PushStream {
        private final List<Cid> sent = new ArrayList<>();
        private final CompletableFuture<String> outcome = new CompletableFuture<>();

        @Override
        public Map<PushTicket, PushStream> open(List<PushTicket> chain) {
            return chain.isEmpty() ? Map.of() : Map.of(chain.get(0), this);
        }

        @Override
        public boolean awaitCapacity(Duration timeout) {
            assertThat(timeout).isZero();
            return sent.size() < 3;
        }

        @Override
        public boolean send(Block block) {
            return sent.add(block.cid());
        }

        @Override
        public long receivedBytes() {
            return 0;
        }

        @Override
        public long backlogBytes() {
            return 0;
        }

        @Override
        public CompletableFuture<Void> end() {
            outcome.complete("ended");
            return new CompletableFuture<>();
        }

        @Override
        public void abort() {
            outcome.complete("aborted");
        }
    }

    @AfterEach
    void close() {
        resume.complete(null);
        cluster.close();
    }

    /** Returns the peers that the last line names. */
    private List<PeerId> add(int bytes) throws IOException {
        cluster.adder.add(
                new Source().file("f", Source.content("seed" + bytes, bytes)), new Params().get(), lines::add);
        return lines.get(lines.size() - 1).allocations();
    }

    private void pause(PeerId peer, int afterBlocks) {
        TestCluster.Store store = cluster.store(peer);
        store.beforeBlock = () -> {
            if (store.blocks.size() == afterBlocks) {
                resume.join();
            }
        };
    }

    @Test
    void smallAddRequestsNoTicket() throws Exception {
        cluster.services.put(BlockPush.class, new IsolatedNode());
        cluster.store(cluster.other);

        assertThat(add(400_000)).containsExactly(cluster.self, cluster.other);

        assertThat(cluster.ticketRequests).hasValue(0);
        assertThat(cluster.store(cluster.other).blocks).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void peerWithoutPushIsServedByRpcAndNotAskedAgainForAWhile(boolean issuesTickets) throws Exception {
        cluster.services.put(BlockPush.class, new IsolatedNode());
        cluster.ticket = issuesTickets ? new IsolatedNode().issueTicket(cluster.self) : null;
        cluster.store(cluster.other);

        assertThat(add(6 << 20)).containsExactly(cluster.self, cluster.other);
        add(1 << 20);
        assertThat(cluster.ticketRequests).hasValue(1);

        cluster.clockSkipNanos.set(TimeUnit.SECONDS.toNanos(61));
        add(2 << 20);
        assertThat(cluster.ticketRequests).hasValue(2);
        assertThat(cluster.store(cluster.other).blocks.keySet())
                .isEqualTo(cluster.store(cluster.self).blocks.keySet());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 20, 45})
    @Tag("slow")
    void stalledHolderIsDroppedAndNotNamedInTheLastLine(int afterBlocks) throws Exception {
        pause(cluster.other, afterBlocks);
        cluster.clockStepNanos = TimeUnit.SECONDS.toNanos(20);

        assertThat(add(LARGE_BYTES)).containsExactly(cluster.self);

        assertThat(cluster.store(cluster.self).complete).isTrue();
        assertThat(cluster.pins.get(0).allocations()).containsExactly(cluster.self, cluster.other);
    }

    @Test
    @Tag("slow")
    void stalledHolderIsAwaitedWhenNoOtherHasEverything() throws Exception {
        cluster.store(cluster.self).room = 18;
        pause(cluster.other, 20);
        cluster.clockStepNanos = TimeUnit.SECONDS.toNanos(20);
        resume.completeOnTimeout(null, 3, TimeUnit.SECONDS);

        assertThat(add(LARGE_BYTES)).containsExactly(cluster.other);

        assertThat(cluster.store(cluster.other).blocks).hasSize(49);
    }

    @Test
    void anAddThatRunsForMoreThanAWeekFailsWithoutAPin() {
        cluster.store(cluster.other);
        InputStream slow = new ByteArrayInputStream(Source.content("slow", 1 << 20)) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                cluster.clockSkipNanos.set(TimeUnit.DAYS.toNanos(8));
                return super.read(into, offset, length);
            }
        };

        assertThatThrownBy(() -> cluster.adder.add(new Source().file("f", slow), new Params().get(), lines::add))
                .hasMessageContaining("limit of 7 days");
        assertThat(cluster.pins).isEmpty();
    }

    /** Uploads until the holder has stalled, and then the rest. */
    private Cid addLocally(StallingPush push, InputStream rest) throws IOException {
        cluster.services.put(BlockPush.class, push);
        cluster.ticket = push.issueTicket(cluster.self);
        cluster.store(cluster.other);
        Params params = new Params();
        params.local = true;
        InputStream untilStalled = new InputStream() {
            private long position;

            @Override
            public int read() {
                return push.sent.size() < 3 ? (int) (position++ % 251) : -1;
            }
        };
        return cluster.adder.add(
                new Source().file("f", new SequenceInputStream(untilStalled, rest)), params.get(), lines::add);
    }

    @Test
    void localAddPushesWhatAHolderTakesAndTheRootWithoutWaitingForIt() throws Exception {
        StallingPush push = new StallingPush();

        Cid root = addLocally(push, new ByteArrayInputStream(Source.content("rest", 1 << 20)));

        assertThat(push.sent).hasSize(4).endsWith(root);
        assertThat(push.outcome).isCompletedWithValue("ended");
        assertThat(cluster.store(cluster.other).blocks).as("blocks by RPC").isEmpty();
        assertThat(cluster.pins.get(0).allocations()).containsExactly(cluster.self, cluster.other);
    }

    @Test
    void failedLocalAddCancelsItsPushes() throws Exception {
        StallingPush push = new StallingPush();
        InputStream broken = InputStream.nullInputStream();
        broken.close();

        assertThatThrownBy(() -> addLocally(push, broken)).isInstanceOf(IOException.class);

        assertThat(push.outcome).isCompletedWithValue("aborted");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 20})
    @Tag("slow")
    void aSlowHolderBeyondTheMinimumIsLeftBehindButStaysAllocated(int afterBlocks) throws Exception {
        PeerId spare = PeerId.of(PrivateKey.generate(KeyType.ED25519));
        cluster.store(spare);
        cluster.ranking = List.of(cluster.self, cluster.other, spare);
        pause(cluster.other, afterBlocks);
        cluster.clockStepNanos = TimeUnit.SECONDS.toNanos(5);
        Params params = new Params();
        params.pin = PinOptions.builder().replication(1, 2).build();

        cluster.adder.add(new Source().file("f", Source.content("slow", LARGE_BYTES)), params.get(), lines::add);

        assertThat(lines.get(0).allocations()).containsExactly(cluster.self);
        assertThat(cluster.pins.get(0).allocations()).containsExactly(cluster.self, cluster.other);
    }

    @Test
    @Tag("slow")
    void aBusyHolderBeyondTheMinimumIsAwaited() throws Exception {
        cluster.store(cluster.other).refusals.set(8);
        cluster.clockStepNanos = TimeUnit.SECONDS.toNanos(5);
        Params params = new Params();
        params.pin = PinOptions.builder().replication(1, 2).build();

        cluster.adder.add(new Source().text("f", "small"), params.get(), lines::add);

        assertThat(lines.get(0).allocations()).containsExactly(cluster.self, cluster.other);
    }

    @Test
    @Tag("slow")
    void theWaitForABusyHolderEndsWithAnErrorThatInvitesARetry() {
        cluster.allocations = List.of(cluster.other);
        cluster.ranking = cluster.allocations;
        cluster.store(cluster.other).refusals.set(Integer.MAX_VALUE);
        cluster.clockStepNanos = TimeUnit.SECONDS.toNanos(160);

        assertThatThrownBy(() -> add(100))
                .hasMessageContaining("was busy for 300 s")
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
        assertThat(cluster.pins).isEmpty();
    }

    @Test
    @Tag("slow")
    void aHolderThatIsSlowButProgressesIsAwaited() throws Exception {
        cluster.store(cluster.other).beforeBlock = () -> {
            Waits.pause(Duration.ofMillis(300), resume);
            cluster.clockSkipNanos.addAndGet(TimeUnit.SECONDS.toNanos(25));
        };

        assertThat(add(2 << 20)).containsExactly(cluster.self, cluster.other);
    }

    @Test
    @Tag("slow")
    void anAddThatIsQueuedAtOneHolderEndsItsStreamAtTheOther() throws Exception {
        TestCluster.Store own = cluster.store(cluster.self);
        TestCluster.Store queued = cluster.store(cluster.other);
        own.beforeBlock = () -> own.complete = false;
        // The second stream gets its turn only when the adder's node is free, as if an add in the other direction
        // waited for that.
        queued.beforeBlock = () -> {
            if (queued.blocks.size() == 15) {
                Await.until(
                        "the other stream ends",
                        Duration.ofSeconds(15),
                        () -> own.blocks.size() > 15 && own.complete ? "" : "it is open",
                        () -> "");
            }
        };

        assertThat(add(LARGE_BYTES)).containsExactly(cluster.self, cluster.other);
    }

    @ParameterizedTest
    @CsvSource({"FOLLOWER, ''", "MEMBER, is not a trusted peer with cluster.private"})
    void aPeerThatDoesNotCountIsNeitherAwaitedNorAReplacement(MemberState.Role role, String refusal) throws Exception {
        cluster.members.set(cluster.other, role, true, refusal);
        TestCluster.Store store = cluster.store(cluster.other);

        assertThat(add(100)).containsExactly(cluster.self);
        assertThat(cluster.pins.get(0).allocations()).containsExactly(cluster.self, cluster.other);

        cluster.allocations = List.of(cluster.self);
        cluster.store(cluster.self).room = 0;
        assertThatThrownBy(() -> add(200)).hasMessageContaining("the disk is full");
        assertThat(store.blocks).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, 15", "true, 60"})
    void aSilentHolderIsDroppedSoonerIfItIsOffline(boolean online, long seconds) throws Exception {
        cluster.members.set(cluster.other, MemberState.Role.MEMBER, online, "");
        try (Parts parts = new Parts(cluster.services.context());
                Destinations destinations = new Destinations(cluster.self, parts, cluster.executors)) {
            StallClock clock = new StallClock(cluster.other, destinations, 2);

            clock.waited(TimeUnit.SECONDS.toNanos(seconds), 1);
            assertThat(clock.stall(1)).isNull();

            clock.waited(1, 1);
            assertThat(clock.stall(1)).hasMessageContaining("waiting for " + seconds + " s");
        }
    }

    @Test
    void followersGetTheBlocksIfNoMemberIsAllocated() throws Exception {
        cluster.members.set(cluster.other, MemberState.Role.FOLLOWER, true, "");
        cluster.allocations = List.of(cluster.other);
        TestCluster.Store store = cluster.store(cluster.other);

        assertThat(add(100)).containsExactly(cluster.other);

        store.room = 0;
        assertThat(add(200)).containsExactly(cluster.self);
    }

    @Test
    void anAddFailsWithTheReasonIfNoAllocatedPeerMayHoldContent() {
        cluster.members.set(cluster.other, MemberState.Role.REMOVED, true, "was removed");
        cluster.allocations = List.of(cluster.other);

        assertThatThrownBy(() -> add(100)).hasMessageContaining(cluster.other + " was removed");
    }
}
