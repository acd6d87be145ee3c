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
package org.pinion.access.credentials;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.access.credentials.Kind.Issued;
import org.pinion.buckets.BucketsComponent;
import org.pinion.buckets.api.Buckets;
import org.pinion.itests.simulator.PeerImage;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.records.RecordReader;
import org.pinion.state.SimulatedImport;
import org.pinion.toolkit.table.Commits;

/** Nothing brings a revoked credential of any kind back. */
class RevocationStandsTest {
    @AutoClose
    private CredentialCluster peers;

    private Issued issueInNewCluster(Kind kind, Mode mode, int size) {
        peers = new CredentialCluster(mode, size);
        Issued issued = kind.issue(peers.peer(0));
        peers.pause();
        assertEverywhere(kind, issued, "served");
        return issued;
    }

    private void assertEverywhere(Kind kind, Issued issued, String beginning) {
        assertThat(peers.cluster.peers)
                .filteredOn(SimulatedPeer::isUp)
                .allSatisfy(peer -> assertThat(kind.use(peer, issued)).startsWith(beginning));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void itSurvivesARestore(Kind kind) throws IOException {
        Issued issued = issueInNewCluster(kind, Mode.RAFT, 2);
        String backup = SimulatedImport.export(peers.peer(0));

        assertThat(kind.revoke(peers.peer(1), issued)).doesNotContain("no majority");
        SimulatedImport.restore(peers.peer(0), backup, false);
        peers.pause();

        assertEverywhere(kind, issued, "refused");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void itSurvivesTheForcedRemovalOfThePeerThatWroteIt(Kind kind) {
        Issued issued = issueInNewCluster(kind, Mode.CRDT, 3);
        peers.peer(0).kill();
        peers.pause();
        kind.revoke(peers.peer(2), issued);
        peers.peer(2).kill();
        peers.peer(1).kill();

        peers.start(0);
        peers.pause();
        peers.peer(0).operator().forceRemoval(peers.peer(2).id.toString());
        assertThat(kind.use(peers.peer(0), issued)).startsWith("503");
        peers.start(1);
        peers.cluster.settle();

        assertEverywhere(kind, issued, "refused");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aPeerWithAnOldDiskNeverServesIt(Kind kind) {
        Issued issued = issueInNewCluster(kind, Mode.CRDT, 2);
        PeerImage old = PeerImage.of(peers.peer(1));
        kind.revoke(peers.peer(1), issued);

        old.restore();

        assertThat(kind.use(peers.start(1), issued)).startsWith("refused");
        peers.pause();
        assertEverywhere(kind, issued, "refused");
    }

    @ParameterizedTest
    @EnumSource
    void itWorksWithoutAMajorityAndSaysSo(Kind kind) {
        Issued issued = issueInNewCluster(kind, Mode.CRDT, 2);
        peers.cluster.partition(1);

        assertThat(kind.revoke(peers.peer(0), issued)).contains("no majority of the members has stored that yet");
        assertThat(kind.use(peers.peer(0), issued)).startsWith("refused");

        peers.cluster.partition();
        peers.pause();
        assertEverywhere(kind, issued, "refused");
        assertThat(kind.revoke(peers.peer(0), issued)).doesNotContain("no majority");
    }

    @ParameterizedTest
    @EnumSource
    void aPeerThatCannotStoreItRefusesTheCredentialBeforeTheCommandReturns(Kind kind) {
        Issued issued = issueInNewCluster(kind, Mode.CRDT, 2);
        peers.cluster.recordLog.hold(peers.peer(1));

        var command = peers.peer(0).process().call(() -> kind.revoke(peers.peer(0), issued));
        peers.cluster.run(Duration.ofSeconds(1));

        assertThat(kind.use(peers.peer(1), issued)).startsWith("refused");
        assertThat(command).isNotDone();
    }

    @ParameterizedTest
    @EnumSource
    void aCredentialEndsWithItsUserAlsoIfTheNameIsGivenOutAgain(Kind kind) {
        Issued issued = issueInNewCluster(kind, Mode.CRDT, 2);

        peers.peer(1).operator().call("UserRemove", "name=ada");
        assertEverywhere(kind, issued, "refused");
        peers.peer(1).operator().call("UserAdd", "name=ada", "reuse-name=true");
        peers.pause();

        assertEverywhere(kind, issued, "refused");
        assertEverywhere(kind, kind.issue(peers.peer(0)), "served");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LINK")
    void aRequestThatWaitsOutAPartitionIsRefusedAtItsBarrier(Kind kind) {
        Issued revoked = issueInNewCluster(kind, Mode.CRDT, 2);
        Issued other = kind.issue(peers.peer(0));
        SimulatedPeer cutOff = peers.peer(1);
        peers.cluster.partition(1);
        kind.revoke(peers.peer(0), revoked);
        List<Caller> waiting = List.of(kind.authenticate(cutOff, revoked), kind.authenticate(cutOff, other));

        peers.cluster.partition();
        peers.pause();
        RecordReader reader = new Commits(cutOff.process().parts).barrier();

        assertThatThrownBy(() -> CredentialTerms.recheck(waiting.get(0), reader, cutOff.now()))
                .hasMessageContaining("has been revoked");
        CredentialTerms.recheck(waiting.get(1), reader, cutOff.now());
        CredentialTerms.recheck(Caller.operator("", "shell"), reader, cutOff.now());

        peers.peer(0).operator().call("UserRemove", "name=ada");
        assertThatThrownBy(() -> CredentialTerms.recheck(waiting.get(1), reader, cutOff.now()))
                .hasMessageContaining("its user has been removed");
    }

    @ParameterizedTest
    @EnumSource
    void aKeyThatWasRevokedDuringAPartitionOpensNoBucket(Mode mode) {
        Issued key = issueInNewCluster(Kind.ACCESS_KEY, mode, 3);
        SimulatedPeer cutOff = peers.peer(2);
        var unused = new BucketsComponent(
                cutOff.process().services.context(), cutOff.process().executors());
        Buckets buckets = cutOff.get(Buckets.class);
        buckets.create(Kind.ACCESS_KEY.authenticate(cutOff, key), "photos");
        peers.cluster.partition(2);
        Kind.ACCESS_KEY.revoke(peers.peer(0), key);
        Caller waiting = Kind.ACCESS_KEY.authenticate(cutOff, key);

        peers.cluster.partition();

        assertThatThrownBy(() -> buckets.open(waiting, "photos").find("a.jpg"))
                .hasMessageContaining("has been revoked");
    }
}
