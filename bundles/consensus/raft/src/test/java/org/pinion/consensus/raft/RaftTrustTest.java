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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.consensus.raft.TestCluster.join;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.config.TestSection;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Folders;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.internal.TrustRecord;

/** Real Raft peers whose {@code trusted_peers} is a list. */
@Tag("slow")
class RaftTrustTest {
    @TempDir
    Path folder;

    @AutoClose
    private TestCluster cluster;

    @BeforeEach
    void makeCluster() {
        cluster = new TestCluster(folder);
    }

    private static void record(TestPeer member, PeerId peer) {
        join(member.records()
                .put(TrustRecord.TABLE, peer.toString(), "trusted".getBytes(StandardCharsets.UTF_8))
                .toCompletableFuture());
    }

    private static void add(TestPeer member, PeerId peer) {
        join(member.consensus().addPeer(peer).toCompletableFuture());
    }

    private static void recordRemoval(TestPeer member, PeerId peer) {
        join(member.records()
                .put(TrustRecord.REMOVALS_TABLE, peer + " 1 removed", new byte[0])
                .toCompletableFuture());
    }

    private static void assertForbidden(ThrowingCallable call) {
        assertThatThrownBy(call)
                .cause()
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORBIDDEN))
                .hasMessageContaining("consensus.raft.trusted_peers");
    }

    @Test
    void aPeerNeitherJoinsNorSendsRequestsUntilARecordTrustsIt() {
        cluster.setTrusted("a", "c");
        TestPeer member = cluster.start("a");
        TestPeer other = cluster.rejoin("c");
        try (TestPeer outsider = cluster.startWithoutAdding("b")) {
            assertForbidden(() -> add(member, outsider.id()));
            for (RequestType type : EnumSet.complementOf(EnumSet.of(RequestType.STATUS))) {
                assertForbidden(
                        () -> join(outsider.send(member, type, member.id().bytes())));
            }
            assertThat(member.consensus().peers()).containsExactlyInAnyOrder(member.id(), other.id());

            record(member, outsider.id());
            add(member, outsider.id());
            TestPins.pin(outsider, 1);
            TestPins.awaitPins(member, 1);
        }
    }

    @Test
    void aRemovalRecordOutranksTheListAndSurvivesARestartButNotAMembership() {
        cluster.setTrusted("a", "b", "c");
        TestPeer first = cluster.start("a");
        TestPeer second = cluster.rejoin("b");
        recordRemoval(first, second.id());
        recordRemoval(first, cluster.id("c"));
        TestPins.pin(second, 1);
        assertThat(first.consensus().isTrusted(second.id())).isTrue();

        join(second.consensus().removePeer(second.id()).toCompletableFuture());
        join(second.send(first, RequestType.REMOVE_PEER, second.id().bytes()));
        assertThat(first.consensus().inForce().peers()).containsExactly(first.id());
        second.close();
        first.close();

        TestPeer restarted = cluster.start("a");
        assertThat(restarted.consensus().inForce().peers()).containsExactly(first.id());
        assertForbidden(() -> add(restarted, cluster.id("c")));
    }

    @Test
    void aMemberThatHasLostItsFolderReportsTheLeaderThatItDoesNotTrust() throws IOException {
        cluster.setTrusted("a", "b", "c");
        cluster.start("a");
        cluster.rejoin("b");
        cluster.rejoin("c").close();
        Folders.delete(folder.resolve("c"));

        cluster.setTrusted();
        TestPeer apart = cluster.start("c");

        Await.until(
                "it reports that it is apart",
                TestPins.PATIENCE,
                () -> apart.consensus().problems().toString().contains("raft-apart") ? "" : "not yet",
                () -> "");
    }

    @Test
    void aNewPeerFollowsALeaderThatItsOnlyTrustedPeerConfirms() {
        cluster.setTrusted("a", "b", "c");
        cluster.start("a");
        cluster.rejoin("b");
        TestPeer follower = cluster.other(cluster.leader());
        TestPins.pin(follower, 1);

        cluster.setTrusted(follower.name());
        TestPeer joined = cluster.rejoin("c");

        TestPins.awaitPins(joined, 1);
        assertThat(joined.consensus().inForce().peers()).hasSize(3);
    }

    @Test
    void aMemberThatHasMissedTheReplacementOfAllOthersFollowsOnceItListsOneOfThem() {
        cluster.setTrusted("a", "b", "c", "d", "e");
        List<TestPeer> replaced = List.of(cluster.start("a"), cluster.rejoin("b"));
        cluster.rejoin("c").close();
        TestPeer staying = cluster.rejoin("d");
        cluster.rejoin("e");
        for (TestPeer peer : replaced) {
            join(staying.consensus().removePeer(peer.id()).toCompletableFuture());
            peer.close();
        }
        TestPins.pin(staying, 1);

        cluster.setTrusted();
        TestPeer late = cluster.startWithoutWaiting("c");
        Await.until(
                "its engine runs",
                TestPins.PATIENCE,
                () -> late.consensus().peers().size() > 1 ? "" : "not yet",
                () -> "");
        TestPeer leader = cluster.leader();
        assertForbidden(() -> join(leader.send(late, RequestType.APPEND, new byte[0])));
        assertThat(late.pins().size()).isZero();

        PeerId follower = cluster.id(leader.name().equals("d") ? "e" : "d");
        late.consensus().modified(TestSection.of("consensus.raft", Map.of("trusted.peers", new String[] {
            follower.toString()
        })));
        TestPins.awaitPins(late, 1);
    }
}
