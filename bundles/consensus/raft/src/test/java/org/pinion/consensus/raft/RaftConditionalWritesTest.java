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

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.PinWrite.Intent;
import org.pinion.spi.exec.InlinePermit;

class RaftConditionalWritesTest {
    private static final Cid COUNTER = TestPins.cid(1);

    @TempDir
    Path folder;

    private static int count(PinVersions read) {
        return read.stored() == null
                ? 0
                : Integer.parseInt(read.stored().options().name());
    }

    private static CompletableFuture<Boolean> write(TestPeer peer, PinVersions read, Intent intent) {
        return write(peer, read, intent, InlinePermit.NONE);
    }

    private static CompletableFuture<Boolean> write(
            TestPeer peer, PinVersions read, Intent intent, InlinePermit permit) {
        Pin next = Pin.of(
                read.cid(),
                PinOptions.builder().name(String.valueOf(count(read) + 1)).build());
        return peer.consensus()
                .write(new PinWrite(read, next, intent), permit)
                .toCompletableFuture()
                .orTimeout(30, TimeUnit.SECONDS);
    }

    private static CompletableFuture<Void> increment(TestPeer peer, int times) {
        if (times == 0) {
            return CompletableFuture.completedFuture(null);
        }
        PinVersions read = peer.consensus().read(COUNTER);
        return write(peer, read, Intent.OWNER).thenCompose(accepted -> {
            // The leader also rejects a write while an entry that it has applied still awaits its response.
            assertThat(count(peer.consensus().read(COUNTER)))
                    .as("the next read sees an accepted change")
                    .isGreaterThanOrEqualTo(count(read) + (accepted ? 1 : 0));
            return increment(peer, accepted ? times - 1 : times);
        });
    }

    /** Three concurrent callers at each peer add 20 each. Returns the resulting count. */
    private static int race(TestPeer... peers) {
        Stream.of(peers)
                .flatMap(peer -> Stream.of(increment(peer, 20), increment(peer, 20), increment(peer, 20)))
                .toList()
                .forEach(TestCluster::join);
        return Stream.of(peers)
                .mapToInt(peer -> count(peer.consensus().read(COUNTER)))
                .max()
                .orElseThrow();
    }

    @Test
    @Tag("slow")
    void noIncrementIsLostAtThreePeersOrUnderTheNextLeader() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            TestPeer b = cluster.start("b");
            TestPeer c = cluster.start("c");
            assertThat(race(a, b, c)).isEqualTo(180);
            a.close();
            assertThat(race(b, c)).isEqualTo(300);
            assertThat(c.consensus().isCaughtUp()).isTrue();
            b.close();
            Await.until("no leader", TestPins.PATIENCE, () -> c.consensus().isCaughtUp() ? "caught up" : "", () -> "");
        }
    }

    @Test
    @Tag("slow")
    void anUnconditionalEntryConflictsBeforeItIsApplied() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            CompletableFuture<Void> applying = new CompletableFuture<>();
            CompletableFuture<Void> resume = new CompletableFuture<>();
            a.beforeWrite(() -> {
                applying.complete(null);
                TestCluster.join(resume);
            });
            TestPins.log(a, 1);
            TestCluster.join(applying);
            CompletableFuture<Boolean> stale =
                    write(a, PinVersions.of(COUNTER, null), Intent.OPERATOR, InlinePermit.forCurrentThread());
            CompletableFuture<Boolean> other = write(a, PinVersions.of(TestPins.cid(2), null), Intent.OPERATOR);
            resume.complete(null);
            assertThat(stale.join()).isFalse();
            assertThat(other.join()).isTrue();
            assertThat(write(a, a.consensus().read(TestPins.cid(2)), Intent.REMOVE)
                            .join())
                    .isTrue();
            assertThat(a.pins().size()).isEqualTo(1);
        }
    }

    @Test
    @Tag("slow")
    void anUnpinWhoseResponseIsLostWithTheLeaderSucceeds() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            TestPeer b = cluster.start("b");
            cluster.start("c");
            TestCluster.join(increment(b, 1));
            CompletableFuture<Void> resume = withholdResponses(a);

            CompletableFuture<Boolean> unpin = write(b, b.consensus().read(COUNTER), Intent.REMOVE);
            TestPins.awaitPins(b, 0);
            a.disconnect();
            resume.complete(null);

            assertThat(unpin.join()).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void aPinWhoseResponseIsLostDoesNotUndoALaterUnpin() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            TestPeer b = cluster.start("b");
            TestPeer c = cluster.start("c");
            CompletableFuture<Void> resume = withholdResponses(a);

            CompletableFuture<Boolean> pin = write(b, PinVersions.of(COUNTER, null), Intent.OPERATOR);
            TestPins.awaitPins(b, 1);
            CompletableFuture<Void> unpin =
                    c.consensus().logUnpin(TestPins.pinOf(1)).toCompletableFuture();
            TestPins.awaitPins(b, 0);
            a.disconnect();
            resume.complete(null);

            assertThat(pin.join()).isTrue();
            TestCluster.join(unpin);
            assertThat(b.pins().get(COUNTER)).isEmpty();
        }
    }

    /** A leader that cannot apply its entries still commits them, but does not respond until the result is completed. */
    private static CompletableFuture<Void> withholdResponses(TestPeer leader) {
        CompletableFuture<Void> resume = new CompletableFuture<>();
        leader.beforeWrite(() -> TestCluster.join(resume));
        return resume;
    }
}
