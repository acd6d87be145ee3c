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
package org.pinion.consensus.raft.writes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.pinion.config.TestSection;
import org.pinion.consensus.common.Answers;
import org.pinion.consensus.raft.log.LogCommand;
import org.pinion.consensus.raft.log.PinCommand;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.consensus.raft.support.RaftSettings;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.fakes.ManualExecutors;

/** Checks which changes are sent to the leader as one group. */
class GroupCommitTest {
    private static final int HALF = 16;
    private static final Duration ROUND = Duration.ofMillis(10);

    private final ManualExecutors time = new ManualExecutors();
    private final Leader leader = new Leader();

    /** Submitted together, as by a thread that is faster than the lane. */
    private final Answers answers = new Answers(new ManualExecutors(), "answers");

    private final GroupCommit writes = new GroupCommit(
            time.lane("writes", 100),
            leader,
            RaftSettings.of(TestSection.of("consensus.raft", Map.of())),
            answers,
            time::nanoTime);
    private int last;

    /** A leader that commits when the test tells it to. */
    private static final class Leader implements GroupCommit.Peer {
        private final PeerId id = PeerId.of(PrivateKey.generate(KeyType.ED25519));
        private final List<Integer> groups = new ArrayList<>();
        private CompletableFuture<Long> underWay = new CompletableFuture<>();
        private CompletableFuture<Void> applied = CompletableFuture.completedFuture(null);

        @Override
        public PeerId leader() {
            return id;
        }

        @Override
        public CompletionStage<Long> commit(
                PeerId to, RequestId id, List<? extends LogCommand> changes, Duration atMost) {
            assertThat(underWay.isDone() || groups.isEmpty())
                    .as("one group at a time")
                    .isTrue();
            groups.add(changes.size());
            underWay = new CompletableFuture<>();
            return underWay;
        }

        @Override
        public CompletableFuture<Void> applied(long index, Duration timeout) {
            return applied;
        }

        void agree() {
            underWay.complete((long) groups.size());
        }
    }

    @Test
    void whoeverComesWhileAGroupIsOnItsWayGoesWithTheNextOne() {
        write(1);
        write(5);
        assertThat(leader.groups).containsExactly(1);

        leader.agree();
        assertThat(leader.groups).containsExactly(1, 5);
    }

    @Test
    void callersWhoHaveJustGotTheirAnswersGoTogetherWithThoseWhoWait() {
        write(1);
        write(HALF - 1);
        leader.agree();
        write(HALF);
        assertThat(leader.groups).containsExactly(1, HALF);
        time.advance(ROUND);
        leader.agree(); // One half has been acknowledged while the other half waits.
        assertThat(leader.groups).containsExactly(1, HALF);

        write(HALF);

        assertThat(leader.groups).containsExactly(1, HALF, 2 * HALF - 1);
    }

    @Test
    void afterASlowGroupNobodyIsWaitedForLongerThanHalfOfWhatItTook() {
        write(1);
        write(HALF - 1);
        leader.agree();
        write(1);
        time.advance(ROUND);
        leader.agree();

        write(3); // The other callers stop writing.
        time.advance(ROUND.dividedBy(2).minusMillis(1));
        assertThat(leader.groups).containsExactly(1, HALF);

        time.advance(Duration.ofMillis(1));
        assertThat(leader.groups).containsExactly(1, HALF, 3);
        leader.agree();
        assertThat(writes.isIdle()).isTrue();
    }

    @Test
    void manyCallersGetTheTimeToComeBackAlsoWhenTheirGroupWasQuick() {
        write(1);
        write(2 * HALF - 1);
        leader.agree();
        write(1);
        leader.agree();

        for (int millis = 0; millis < HALF / 2; millis++) {
            time.advance(Duration.ofMillis(1));
            write(4);
        }

        assertThat(leader.groups).containsExactly(1, 2 * HALF, 2 * HALF);
    }

    @Test
    void aCallerThatIsBackAtOnceIsNotWaitedForASecondTime() {
        write(1);
        write(2 * HALF - 2);
        write().thenRun(this::write);
        leader.agree();
        write(1);
        leader.agree();
        write(2 * HALF - 1);
        assertThat(leader.groups).containsExactly(1, 2 * HALF, 2 * HALF);
    }

    @Test
    void fewCallersAreNeverHeldUp() {
        write(1);
        write(3);
        leader.agree();
        leader.agree();

        write(1);

        assertThat(leader.groups).containsExactly(1, 3, 1);
    }

    @Test
    void aCommittedWriteKeepsAShutdownWaitingUntilItIsApplied() {
        leader.applied = new CompletableFuture<>();
        CompletionStage<Void> write = write();
        leader.agree();
        assertThat(writes.isIdle()).isFalse();
        assertThat(write).isNotDone();

        leader.applied.complete(null);

        assertThat(writes.isIdle()).isTrue();
        assertThat(write).isCompleted();
    }

    @Test
    void aCommittedWriteFailsIfTheEngineStopsBeforeItIsApplied() {
        leader.applied = new CompletableFuture<>();
        CompletionStage<Void> write = write();
        leader.agree();

        leader.applied.completeExceptionally(new IllegalStateException("raft has stopped"));

        assertThat(write).isCompletedExceptionally();
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            write();
        }
    }

    private CompletionStage<Void> write() {
        byte[] content = ByteBuffer.allocate(Integer.BYTES).putInt(last++).array();
        return writes.submit(new PinCommand(Cid.v1(Cid.RAW, Multihash.sha256(content)), null));
    }
}
