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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** A Raft cluster that admits only invited or listed peers changes its code, and one that trusts everybody refuses to. */
@UsesSharedCluster(SharedClusters.Kind.RAFT)
@LongTest
class RaftRolloutsTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String GREETER =
            Program.distribution().resolve("samples/greeter.jar").toString();

    @Test
    void anInvitedMemberRollsOutAPluginAndRemovesIt(SharedClusters shared) {
        List<TestPeer> peers = shared.raft().peers();

        peers.get(1).ctlWithin(LIMIT, "plugins", "add", GREETER).expectSuccess();
        try {
            for (TestPeer peer : peers) {
                Await.until(
                        peer.name() + " runs the plugin",
                        LIMIT,
                        () -> peer.ctl("greet", "Ada").out().contains("Ada") ? "" : "not yet",
                        peer::log);
            }
        } finally {
            peers.get(2).ctlWithin(LIMIT, "plugins", "rm", "greeter").expectSuccess();
        }
    }

    @Test
    void allMembersSwapTheirTrackerAndSwapItBack(SharedClusters shared) {
        TestPeer invited = shared.raft().peer(2);

        for (String tracker : List.of("map", "stateless")) {
            assertThat(invited.ctlWithin(LIMIT, "peers", "swap", "pintracker", tracker)
                            .expectSuccess())
                    .contains("3 of 3");
        }
    }

    @Test
    void aPeerThatTrustsEverybodyNamesTheSettingOfRaft(SharedClusters shared) {
        TestPeer peer = shared.raft().peer(0);
        peer.reconfigure(json ->
                json.withObject("/consensus/raft").putArray("trusted_peers").add("*"));
        try {
            Program.Result refused = peer.ctl("plugins", "add", GREETER);

            assertThat(refused.exitCode()).isNotZero();
            assertThat(refused.out() + refused.err()).contains("consensus.raft.trusted_peers");
        } finally {
            peer.reconfigure(json -> json.withObject("/consensus/raft").putArray("trusted_peers"));
        }
    }
}
