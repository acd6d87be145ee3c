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

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.cluster.common.Fakes.peer;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.query.PeerNames;

/** The member list of a peer that has no cluster records and trusts everybody. */
class MemberListTest {
    private final Datastore store = new TrackerFakes.Store();
    private Fakes fakes;
    private MemberList list;
    private PeerNames names;

    private void start() {
        fakes = new Fakes();
        Pings.underCrdt(fakes);
        fakes.services.put(Datastore.class, store);
        list = new MemberList(fakes.peer);
        names = new MemberNames(fakes.peer, list);
        list.refresh();
    }

    private void ping(PeerId peer, MemberProfile profile) {
        Pings.give(fakes, peer, profile, Duration.ofSeconds(30));
        list.received(fakes.monitor.latest("ping", peer).orElseThrow());
    }

    private void store(String key, String value) {
        store.write(
                new WriteBatch().put(Space.META, key.getBytes(UTF_8), value.getBytes(UTF_8)),
                Datastore.Durability.LATER);
    }

    @Test
    void onlyWritersOfThisClusterStayMembers() {
        start();
        ping(peer(2), Pings.WRITER);
        ping(peer(3), MemberProfile.UNKNOWN);
        ping(peer(4), Pings.FOLLOWER);
        ping(peer(5), new MemberProfile("crdt:theirs", MemberProfile.Role.WRITER, true));

        start();
        assertThat(names.offline()).containsExactly(peer(2));
        assertThat(names.members()).containsExactlyInAnyOrder(Fakes.SELF, peer(2), peer(3));

        fakes.executors.advance(Duration.ofHours(25));
        assertThat(list.snapshot().remembered()).containsExactly(peer(2));
        assertThat(names.resolve("name")).isEqualTo(peer(2));
    }

    @Test
    void anAmbiguousNameIsAnsweredWithTheCandidatesAndTheirStates() {
        start();
        ping(peer(2), Pings.WRITER);
        start();
        ping(peer(3), Pings.WRITER);

        assertThatThrownBy(() -> names.resolve("name"))
                .hasMessageContainingAll(peer(2) + " (offline)", peer(3) + " (online)");
    }

    @Test
    void anUnreadableCopyIsReplaced() {
        store("cluster/members", "{broken");
        start();
        ping(peer(2), Pings.WRITER);
        start();

        assertThat(names.offline()).containsExactly(peer(2));
    }

    @Test
    void aPeerThatWasMovedBackToIpfsClusterIsNoAnnouncedWriter() {
        start();
        ping(peer(2), Pings.WRITER);
        ping(peer(2), MemberProfile.UNKNOWN.withRun("while its consensus restarts"));
        assertThat(list.snapshot().isAnnouncedWriter(peer(2))).isTrue();

        ping(peer(2), MemberProfile.UNKNOWN);
        assertThat(list.snapshot().isAnnouncedWriter(peer(2))).isFalse();
    }
}
