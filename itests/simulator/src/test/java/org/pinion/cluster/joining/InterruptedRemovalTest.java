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
package org.pinion.cluster.joining;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.TrustTables;

/** A CRDT member dies after the first write of a removal. */
class InterruptedRemovalTest {
    private static final Duration A_WHILE = Duration.ofMinutes(2);

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    private void crashDuringARemoval(boolean trustsEverybody) {
        cluster.start(3).settle();
        if (trustsEverybody) {
            cluster.peers.forEach(peer -> peer.trusts = anybody -> true);
        }
        SimulatedPeer member = cluster.peer(0);
        cluster.peer(2).kill();
        killAfterTheDistrust(member);
        var unused = member.process().call(() -> member.operator().removePeer("peer2"));
        cluster.settle();
        assertThat(member.isUp()).isFalse();
        member.start();
        cluster.run(SimulatedCluster.PING.multipliedBy(3));
    }

    private static void killAfterTheDistrust(SimulatedPeer member) {
        member.afterRecordWrite.add(() -> {
            if (new TrustTables(member.process().parts).peers().containsValue(false)) {
                member.kill();
            } else {
                killAfterTheDistrust(member);
            }
        });
    }

    private void assertRole(MemberState.Role role) {
        assertThat(List.of(0, 1))
                .extracting(at -> cluster.peer(at)
                        .get(Members.class)
                        .snapshot()
                        .of(cluster.peer(2).id)
                        .role())
                .containsOnly(role);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRemovalIsInForce(boolean trustsEverybody) {
        crashDuringARemoval(trustsEverybody);

        assertRole(MemberState.Role.REMOVED);
    }

    @Test
    void aMemberThatHasMissedTheLiftingDoesNotRepeatTheRemoval() {
        crashDuringARemoval(false);
        cluster.partition(0);
        new TrustTables(cluster.peer(1).process().parts).liftRemovals(cluster.peer(2).id);
        cluster.run(A_WHILE);
        cluster.partition();
        cluster.settle();

        assertRole(MemberState.Role.MEMBER);
    }

    @Test
    void whereEverybodyIsTrustedThePeerReturnsButItsDistrustStaysRecorded() {
        crashDuringARemoval(true);
        cluster.peer(2).start();
        cluster.run(A_WHILE);

        assertRole(MemberState.Role.MEMBER);
        assertThat(new TrustTables(cluster.peer(1).process().parts).of(cluster.peer(2).id))
                .contains(false);
    }
}
