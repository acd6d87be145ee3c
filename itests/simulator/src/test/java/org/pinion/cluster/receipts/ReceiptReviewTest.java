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
package org.pinion.cluster.receipts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.PinStorage;
import org.pinion.toolkit.internal.CopyStore;
import org.pinion.toolkit.internal.CopyStore.Receipt;

/** A writer takes the steps of a write one by one, for content that only the holder has. */
@ParameterizedClass
@EnumSource(SimulatedCluster.Mode.class)
@Tag("slow")
class ReceiptReviewTest {
    private static final Cid X = TrackerFakes.cid(1);
    private static final Receipt RECEIPT = new Receipt(7, X);
    private static final OwnerId OWNER = new OwnerId("test", "1");
    private static final PinOptions ONE_COPY =
            PinOptions.builder().replication(1, 1).build();
    private static final Duration PROMPTLY = Duration.ofSeconds(1);

    @Parameter
    SimulatedCluster.Mode mode;

    @AutoClose
    private SimulatedCluster cluster;

    private SimulatedPeer writer;
    private SimulatedPeer holder;
    private SimulatedPeer third;
    private Cancellable holdersSource;

    /** One owner for each CID, in a record that says whether it lives. It reports no changes, so no review writes its pin unasked. */
    private record Owners(SimulatedPeer peer) implements OwnerSource {
        private boolean is(Cid cid, int state) {
            return peer.get(ClusterRecords.class)
                    .get("test", cid.toString())
                    .filter(value -> value[0] == state)
                    .isPresent();
        }

        @Override
        public String kind() {
            return OWNER.kind();
        }

        @Override
        public List<PinOwner> owners(Cid cid) {
            return is(cid, 1) ? List.of(new PinOwner(OWNER, "ada", ONE_COPY, "")) : List.of();
        }

        @Override
        public boolean hasEnded(Cid cid, String id) {
            return is(cid, 0);
        }

        @Override
        public void end(Cid cid, List<String> ids) {
            await(peer.get(ClusterRecords.class).put("test", cid.toString(), new byte[] {0}));
        }
    }

    @BeforeEach
    void start() {
        cluster = new SimulatedCluster(mode, 1);
        cluster.section("maintenance.trash").put("retention", "0s");
        cluster.start(3);
        writer = cluster.peer(0);
        holder = cluster.peer(1);
        third = cluster.peer(2);
        startSource(writer);
        startSource(third);
        holdersSource = startSource(holder);
        cluster.settle();
        cluster.content.withdrawn.add(X);
        store(RECEIPT);
    }

    private static Cancellable startSource(SimulatedPeer peer) {
        return peer.process().parts.provide(OwnerSource.class, new Owners(peer));
    }

    private void store(Receipt receipt) {
        await(writer.get(CopyStore.class).store(holder.id, receipt, List.of(new Block(receipt.root(), new byte[0]))));
    }

    private void commit() {
        await(writer.get(ClusterRecords.class).put("test", X.toString(), new byte[] {1}));
        cluster.run(Duration.ofMillis(100));
    }

    private void pinOn(SimulatedPeer peer) {
        Pin content = Pin.of(X, ONE_COPY).withAllocations(List.of(peer.id));
        await(writer.get(PinOwners.class).claim(new PinOwners.Claim(OWNER, content, List.of(), List.of())));
    }

    private void settleCommitted() {
        writer.get(CopyStore.class).settleCommitted(holder.id, RECEIPT);
    }

    /** Runs beside the holder's garbage collection, and returns whether the receipt is still there. */
    private boolean staysFor(Duration time) {
        cluster.run(time);
        holder.node.collectGarbage().close();
        assertThat(holder.node.copies.contains(X))
                .isEqualTo(holder.node.receipts.has(X) || holder.node.pins.containsKey(X));
        return holder.node.receipts.has(X);
    }

    /** The holder's tracker starts the pin, and its node does not complete it. */
    private void stallPins() {
        holder.override(IpfsConnector.class, "pin", pin -> new CompletableFuture<Void>());
    }

    @Test
    void thePinTakesOverAndThenNothingIsReviewed() {
        AtomicInteger barriers = countBarriers();
        commit();
        pinOn(holder);
        assertThat(staysFor(Duration.ofMinutes(5)))
                .as("before the write is settled")
                .isTrue();

        settleCommitted();

        assertThat(staysFor(PROMPTLY)).isFalse();
        assertThat(holder.node.pins).containsKey(X);
        cluster.run(Duration.ofHours(2));
        assertThat(barriers).hasValue(1);
    }

    private AtomicInteger countBarriers() {
        RecordCommits real = holder.get(RecordCommits.class);
        AtomicInteger barriers = new AtomicInteger();
        holder.override(RecordCommits.class, "barrier", none -> {
            barriers.incrementAndGet();
            return real.barrier();
        });
        return barriers;
    }

    @Test
    void manyReceiptsThatNobodyWantsGoBehindOneBarrier() {
        List<Receipt> receipts = IntStream.range(2, 200)
                .mapToObj(number -> new Receipt(number, TrackerFakes.cid(number)))
                .toList();
        receipts.forEach(this::store);
        AtomicInteger barriers = countBarriers();

        receipts.forEach(receipt -> writer.get(CopyStore.class).settleCommitted(holder.id, receipt));
        cluster.run(PROMPTLY);

        assertThat(holder.node.copies).containsExactly(X);
        assertThat(barriers).hasValue(1);
    }

    @Test
    void aHolderThatHasMissedTheCommitKeepsTheContent() {
        cluster.recordLog.hold(holder);
        commit();
        settleCommitted();
        assertThat(staysFor(Duration.ofSeconds(25))).isTrue();

        cluster.recordLog.release();

        assertThat(staysFor(Duration.ofMinutes(2)))
                .as("the review has written the pin")
                .isFalse();
        assertThat(holder.node.pins).containsKey(X);
    }

    @Test
    void aHolderWithoutTheOwnersBundleKeepsTheContent() {
        holdersSource.cancel();
        commit();
        settleCommitted();

        assertThat(staysFor(ReceiptReviewJob.STUCK.plusMinutes(1))).isTrue();
        assertThat(holder.problems()).contains("receipts-stuck");

        startSource(holder);
        assertThat(staysFor(Duration.ofMinutes(3))).isFalse();
        assertThat(holder.node.pins).containsKey(X);
        assertThat(holder.problems()).doesNotContain("receipts-stuck");
    }

    @Test
    void theUnpinOfAnEarlierWriteDoesNotEndTheReceiptOfALaterOne() {
        commit();
        pinOn(holder);
        settleCommitted();
        store(new Receipt(8, X));
        cluster.run(PROMPTLY);

        writer.operator().unpin(X);

        assertThat(staysFor(Duration.ofMinutes(30))).isTrue();
        assertThat(holder.node.pins).isEmpty();
    }

    @Test
    void itStaysUntilTheHoldersOfAPinElsewhereHaveTheirCopies() {
        third.node.fetchTime = Duration.ofMinutes(1);
        commit();
        pinOn(third);
        settleCommitted();

        assertThat(staysFor(Duration.ofSeconds(55))).isTrue();
        assertThat(staysFor(Duration.ofSeconds(40))).isFalse();
        assertThat(cluster.content.holders(X)).containsExactly(third.index);
    }

    @Test
    void anUnsettledReceiptGoesAfterAnHourUnlessAnOfflineMemberMayKnowItsOwner() {
        writer.kill();

        assertThat(staysFor(ReceiptReviewJob.ABANDONED.minusMinutes(1))).isTrue();
        assertThat(staysFor(Duration.ofMinutes(10))).isTrue();

        writer.start();
        assertThat(staysFor(Duration.ofMinutes(3))).isFalse();
    }

    @Test
    void contentThatIsDeletedAtOnceGoesWhileAnotherMemberIsOffline() {
        third.kill();
        cluster.run(Duration.ofMinutes(2));
        await(writer.get(ClusterRecords.class).put("test", X.toString(), new byte[] {0}));
        settleCommitted();

        assertThat(staysFor(PROMPTLY)).isFalse();
    }

    @Test
    void aReceiptWithoutACommitNeedsNoMajority() {
        writer.get(CopyStore.class).settle(holder.id, RECEIPT);
        cluster.run(Duration.ofMillis(150));
        cluster.partition(holder.index);

        assertThat(staysFor(PROMPTLY)).isFalse();
    }

    @Test
    void itStaysUntilTheNodeHasPinnedItAndNoWaitRunsAheadOfTheStatus() {
        stallPins();
        commit();
        pinOn(holder);
        settleCommitted();
        var wait = third.get(PinStorage.class)
                .whenStored(X, OwnTerms.SHARED, Duration.ofMinutes(5))
                .toCompletableFuture();

        assertThat(staysFor(Duration.ofMinutes(1))).isTrue();
        assertThat(statuses(third)).doesNotContain(TrackerStatus.PINNED);
        assertThat(wait).isNotDone();
    }

    @Test
    void aHolderThatHasNeverHadTheOwnersBundleAsksTheOtherMembers() {
        holder.start();
        cluster.settle();
        commit();
        settleCommitted();
        assertThat(staysFor(Duration.ofMinutes(1))).isTrue();

        writer.kill();
        third.ignoresCalls = true;
        assertThat(staysFor(Duration.ofMinutes(1)))
                .as("while nobody can be asked")
                .isTrue();

        third.ignoresCalls = false;
        writer.start();
        startSource(writer);
        cluster.settle();
        await(writer.get(ClusterRecords.class).put("test", X.toString(), new byte[] {0}));
        assertThat(staysFor(Duration.ofMinutes(2)))
                .as("after the owner has ended")
                .isFalse();
    }

    private static List<TrackerStatus> statuses(SimulatedPeer asked) {
        return await(asked.get(PinStatuses.class).status(X)).peers().values().stream()
                .map(PeerPinStatus::status)
                .toList();
    }

    @Test
    void noPeerCallsACommittedWriteUnpinned() {
        assertThat(statuses(third)).containsOnly(TrackerStatus.UNPINNED);
        cluster.recordLog.hold(third);
        commit();
        var asked = third.get(PinStatuses.class).status(X);
        cluster.run(Duration.ofMillis(100));
        cluster.recordLog.release();

        assertThat(await(asked).peers().values()).map(PeerPinStatus::status).containsOnly(TrackerStatus.PIN_QUEUED);
        assertThat(await(holder.get(PinStatuses.class).statusLocal(X)).status().status())
                .isEqualTo(TrackerStatus.PIN_QUEUED);

        cluster.pinLog.hold(holder);
        pinOn(holder);
        assertThat(statuses(writer))
                .containsExactly(TrackerStatus.REMOTE, TrackerStatus.PIN_QUEUED, TrackerStatus.REMOTE);
    }
}
