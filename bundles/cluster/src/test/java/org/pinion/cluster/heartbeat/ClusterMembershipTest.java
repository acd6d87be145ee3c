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
package org.pinion.cluster.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.cluster.common.Fakes.peer;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.cluster.heartbeat.MembershipInputs.Fact;
import org.pinion.cluster.heartbeat.MembershipInputs.Local;
import org.pinion.cluster.heartbeat.MembershipInputs.PeerFacts;
import org.pinion.cluster.heartbeat.MembershipInputs.TrustScope;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.privacy.Privacy;
import org.pinion.toolkit.internal.MemberState;

class ClusterMembershipTest {
    private static final PeerId B = peer(2);

    /** This peer and B, which is remembered and has pinged with a role and a cluster. */
    private static ClusterMembership derive(Local local, String facts, String role, String cluster) {
        PingValue ping = PingValue.UNKNOWN.withProfile(new MemberProfile(cluster, MemberProfile.Role.of(role), false));
        Set<Fact> all = Stream.of(facts.split(" ", -1)).map(Fact::valueOf).collect(Collectors.toSet());
        return new ClusterMembership(new MembershipInputs(
                local,
                Map.of(
                        SELF,
                        new PeerFacts(Set.of(Fact.LISTED), null, null),
                        B,
                        new PeerFacts(all, new KnownPeer("b", role, true, null), ping))));
    }

    private static Local local(String cluster, TrustScope trust, boolean isPrivate) {
        return new Local(SELF, "a", cluster, trust, false, new Privacy(isPrivate, ""), Privacy.PUBLIC, true);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            crdt:x | LISTED    | TRUSTED PINGING LISTED         | writer   | crdt:x | MEMBER     | true  | true
            crdt:x | LISTED    | TRUSTED                        | writer   | crdt:x | MEMBER     | true  | true
            crdt:x | LISTED    | TRUSTED                        | ''       | ''     | MEMBER     | true  | true
            crdt:x | EVERYBODY | TRUSTED                        | writer   | crdt:x | MEMBER     | true  | true
            crdt:x | EVERYBODY | TRUSTED                        | ''       | ''     | UNDECLARED | false | true
            crdt:x | LISTED    | TRUSTED                        | follower | crdt:x | FOLLOWER   | false | false
            crdt:x | LISTED    | PINGING LISTED                 | writer   | crdt:x | FOLLOWER   | true  | false
            crdt:x | EVERYBODY | TRUSTED PINGING LISTED REMOVED | writer   | crdt:x | REMOVED    | false | false
            crdt:x | LISTED    | TRUSTED                        | writer   | crdt:y | FOREIGN    | false | false
            crdt:x | LISTED    | TRUSTED                        | writer   | raft   | FOREIGN    | false | false
            crdt:x | LISTED    | TRUSTED OTHER_TOPIC            | ''       | ''     | FOREIGN    | false | false
            crdt:x | LISTED    | TRUSTED OTHER_TOPIC            | writer   | crdt:x | MEMBER     | true  | true
            crdt:x | LISTED    | TRUSTED SAME_TOPIC             | writer   | crdt:y | MEMBER     | true  | true
            raft   | EVERYBODY | TRUSTED LISTED                 | ''       | ''     | MEMBER     | true  | true
            raft   | EVERYBODY | TRUSTED PINGING                | writer   | raft   | FOREIGN    | false | false
            ''     | UNKNOWN   | PINGING                        | writer   | crdt:x | MEMBER     | false | false
            """)
    void theRoleFollowsFromTrustRecordsAndPings(
            String cluster,
            TrustScope trust,
            String facts,
            String itsRole,
            String itsCluster,
            MemberState.Role role,
            boolean current,
            boolean writes) {
        ClusterMembership snapshot = derive(local(cluster, trust, false), facts, itsRole, itsCluster);

        assertThat(snapshot.of(B).role()).isEqualTo(role);
        assertThat(snapshot.of(B).online()).isEqualTo(facts.contains("PINGING"));
        assertThat(snapshot.current().contains(B)).isEqualTo(current);
        assertThat(snapshot.possibleWriters().contains(B)).isEqualTo(writes);
        assertThat(snapshot.peers()).extracting(MemberState::name).containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | PINGING                 | ''
            false | TRUSTED REMOVED         | was removed
            false | TRUSTED OTHER_TOPIC     | is not a member of this cluster
            true  | TRUSTED PRIVATE         | ''
            true  | TRUSTED                 | is not a trusted peer with cluster.private
            true  | PRIVATE                 | is not a trusted peer with cluster.private
            true  | TRUSTED PRIVATE REMOVED | was removed
            """)
    void aPeerThatMayNotHoldContentHasAReason(boolean isPrivate, String facts, String refusal) {
        ClusterMembership snapshot = derive(local("crdt:x", TrustScope.LISTED, isPrivate), facts, "", "");

        assertThat(snapshot.of(B).contentRefusal()).isEqualTo(refusal);
        assertThat(snapshot.of(SELF).mayHoldContent()).isTrue();
        assertThat(snapshot.of(peer(9)).mayHoldContent()).as("an unknown peer").isEqualTo(!isPrivate);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ALL       | LISTED  | PINGING         | true
            ALL       | LISTED  | TRUSTED         | false
            TRUSTED   | LISTED  | PINGING TRUSTED | true
            TRUSTED   | LISTED  | PINGING         | false
            UNTRUSTED | LISTED  | PINGING TRUSTED | false
            UNTRUSTED | LISTED  | PINGING         | true
            UNTRUSTED | UNKNOWN | PINGING         | false
            """)
    void pinOnlyRestrictsAllocationsButNotPinsThatGoEverywhere(
            ClusterSettings.PinOnly pinOnly, TrustScope trust, String facts, boolean allocated) {
        ClusterMembership snapshot = derive(local("crdt:x", trust, false), facts, "", "");

        assertThat(snapshot.allocationRefusal(B, pinOnly).isEmpty()).isEqualTo(allocated);
        assertThat(snapshot.of(B).mayHoldContent()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | false |       |       | false
            false | true  |       |       | true
            false | false | true  |       | true
            false | false |       | true  | true
            false | true  | false | true  | false
            false | true  | true  | false | false
            true  | false | false | false | true
            """)
    void aDistrustOverridesEveryGrantButTheStar(
            boolean star, boolean listed, @Nullable Boolean recorded, @Nullable Boolean atRunTime, boolean trusted) {
        TrustInForce trust = TrustInForce.derive(
                SELF,
                new TrustInForce(star, listed ? Set.of(B) : Set.of()),
                recorded == null ? Map.of() : Map.of(B, recorded, SELF, recorded),
                atRunTime == null ? Map.of() : Map.of(B, atRunTime));

        assertThat(trust.includes(B)).isEqualTo(trusted);
        assertThat(trust.includes(SELF)).isTrue();
        assertThat(trust.everybody()).isEqualTo(star);
    }
}
