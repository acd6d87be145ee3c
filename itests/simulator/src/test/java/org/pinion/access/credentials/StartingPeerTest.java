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

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.access.credentials.Kind.Issued;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;

/** A peer that starts serves no credential before it knows the revocations. */
class StartingPeerTest {
    private static final String UNKNOWN = "503 this peer cannot tell yet which credentials were revoked";

    @AutoClose
    private CredentialCluster peers;

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void underCrdtItWaitsForAMajority(Kind kind) {
        itWaitsForAMajority(kind, Mode.CRDT);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void underRaftItWaitsForAMajority(Kind kind) {
        itWaitsForAMajority(kind, Mode.RAFT);
    }

    private void itWaitsForAMajority(Kind kind, Mode mode) {
        peers = new CredentialCluster(mode, 3);
        Issued revoked = kind.issue(peers.peer(0));
        Issued valid = kind.issue(peers.peer(0));
        peers.pause();
        peers.peer(2).kill();
        kind.revoke(peers.peer(0), revoked);

        peers.cluster.partition(2);
        SimulatedPeer starting = peers.start(2);
        assertThat(kind.use(starting, revoked)).startsWith(UNKNOWN).contains("peers-rm --force");
        peers.pause();
        assertThat(kind.use(starting, valid)).startsWith(UNKNOWN);

        peers.cluster.partition();
        peers.pause();
        assertThat(kind.use(starting, revoked)).startsWith("refused");
        assertThat(kind.use(starting, valid)).isEqualTo("served");
    }

    @ParameterizedTest
    @EnumSource
    void aRequestRightAfterANormalStartWaits(Kind kind) {
        peers = new CredentialCluster(Mode.CRDT, 2);
        Issued issued = kind.issue(peers.peer(0));
        peers.pause();

        assertThat(kind.use(peers.start(1), issued)).isEqualTo("served");
    }

    @ParameterizedTest
    @EnumSource
    void aLoneMemberServesAtOnce(Kind kind) {
        peers = new CredentialCluster(Mode.CRDT, 1);
        Issued issued = kind.issue(peers.peer(0));
        Instant began = peers.cluster.now();

        assertThat(kind.use(peers.start(0), issued)).isEqualTo("served");
        assertThat(Duration.between(began, peers.cluster.now())).isLessThan(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @EnumSource
    void aMajorityThatWasThereAtTheStartIsNotNeededAtTheFirstUse(Kind kind) {
        peers = new CredentialCluster(Mode.CRDT, 2);
        Issued issued = kind.issue(peers.peer(0));
        peers.start(1);
        peers.pause();

        peers.peer(0).kill();
        peers.pause();

        assertThat(kind.use(peers.peer(1), issued)).isEqualTo("served");
    }

    @Test
    void theLastPeerAcceptsTokensAlsoItsInitialOneOnlyOnceTheLostMemberIsRemoved() {
        peers = new CredentialCluster(Mode.CRDT, 2);
        Issued token = Kind.TOKEN.issue(peers.peer(0));
        Issued initial = new Issued("initial", "5e".repeat(32));
        peers.peer(1).secrets.put("initial_token", initial.secret());
        peers.peer(0).kill();

        SimulatedPeer last = peers.start(1);
        peers.pause();
        assertThat(Kind.TOKEN.use(last, token)).startsWith(UNKNOWN);
        assertThat(Kind.TOKEN.use(last, initial)).startsWith(UNKNOWN);

        last.operator().forceRemoval(peers.peer(0).id.toString());
        assertThat(Kind.TOKEN.use(last, token)).isEqualTo("served");
        assertThat(Kind.TOKEN.use(last, initial)).isEqualTo("served");
    }

    @Test
    void anInitialTokenThatWasRevokedMeanwhileIsRefusedRightAfterANormalStart() {
        peers = new CredentialCluster(Mode.CRDT, 3);
        Issued initial = new Issued("initial", "5e".repeat(32));
        peers.peer(1).secrets.put("initial_token", initial.secret());
        peers.start(1);
        peers.pause();
        peers.peer(1).kill();
        Kind.TOKEN.revoke(peers.peer(0), initial);

        assertThat(Kind.TOKEN.use(peers.start(1), initial)).startsWith("refused");
    }
}
