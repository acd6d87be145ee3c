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
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.Commits;

/** What {@code users rm} says of a user's content, and how it hands that over. */
class UserRemovalTest {
    private static final Caller BOB = Caller.user("bob", Role.OWN, "token bob");

    @AutoClose
    private CredentialCluster peers;

    private SimulatedClient operator;

    /** Ada has 70 pins, which is more than a handover changes at once. */
    private void start(SimulatedCluster.Mode mode) {
        peers = new CredentialCluster(mode, 2);
        operator = peers.peer(1).operator();
        operator.call("UserAdd", "name=bob");
        IntStream.range(1, 70)
                .forEach(number -> peers.peer(0)
                        .as(CredentialCluster.ADA)
                        .pin(Pin.of(
                                cid(number),
                                PinOptions.builder().name("pin " + number).build())));
        peers.pause();
    }

    private List<String> content(String user) {
        return operator.column("message", "UserContent", "name=" + user);
    }

    private List<String> users() {
        return operator.column("name", "UserList");
    }

    /** A third party's kind, of which ada has a claim. */
    private void addNote(ClaimKind kind) {
        SimulatedPeer peer = peers.peer(1);
        peer.process().services.add(ClaimKind.class, () -> kind, Map.of());
        Commit commit = new Commits(peer.process().parts).begin();
        PinOwner owner = new PinOwner(new OwnerId("note", "1"), "ada", PinOptions.NONE, "");
        peer.get(Claims.class)
                .put(
                        commit,
                        new Claim(owner, cid(1), Claim.Type.CONTENT, "", "ada", "diary", "", 700, peer.now(), null));
        SimulatedCluster.await(commit.commitAsync(RecordCommit.Durability.LOCAL));
    }

    @Test
    void allThatAUserKeepsIsNamedBeforeTheRemovalAndStays() {
        start(SimulatedCluster.Mode.CRDT);
        addNote(() -> new ClaimKind.Traits("note", true, true, false));

        assertThatThrownBy(() -> operator.call("UserRemove", "name=ada", "ask=true"))
                .hasMessageContainingAll("ada keeps:\n  pins: 70 pins", "\n  note diary: 1 claim, 700 B");
        assertThat(users()).contains("ada");
        List<String> kept = content("ada");
        Map<?, ?> removed = operator.lines("UserRemove", "name=ada").get(0);

        assertThat((String) removed.get("message"))
                .startsWith("ada keeps:")
                .contains(kept)
                .endsWith("their tokens are revoked");
        assertThat((String) removed.get("hint"))
                .contains("\"requests rm ada\" unpins all their pins, and all versions of their named pins");
        assertThat(users()).containsExactly("bob");
        assertThat(content("ada")).isEqualTo(kept);
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    @Tag("slow")
    void aHandoverReleasesNothingEvenIfItExceedsTheQuota(SimulatedCluster.Mode mode) {
        start(mode);
        peers.peer(0).as(BOB).pin(Pin.of(cid(1), PinOptions.NONE));
        operator.call("SetQuota", "user=bob", "bytes=1", "pins=1");
        peers.pause();
        List<String> kept = content("ada");

        assertThat(operator.column("message", "UserRemove", "name=ada", "hand-over=bob"))
                .singleElement(InstanceOfAssertFactories.STRING)
                .startsWith("bob now has what ada kept:\n  pins: 70 pins");
        peers.pause();

        assertThat(users()).containsExactly("bob");
        assertThat(content("ada")).isEmpty();
        assertThat(content("bob")).isEqualTo(kept);
        assertThat(operator.column("message", "EndRequests", "user=ada")).containsExactly("ended 0 requests of ada");
        assertThat(operator.list()).hasSize(70);
        assertThat(peers.peer(0).as(BOB).get(cid(2)).orElseThrow().options().name())
                .isEqualTo("pin 2");
        peers.peer(0).as(BOB).unpin(cid(1));
        assertThat(peers.peer(0).pin(cid(1))).isEmpty();
    }

    @Test
    void aUserIsNotRemovedIfSomethingCannotBeHandedOver() {
        start(SimulatedCluster.Mode.CRDT);
        addNote(() -> new ClaimKind.Traits("note", true, true, false));

        assertThatThrownBy(() -> operator.call("UserRemove", "name=ada", "hand-over=bob"))
                .hasMessageContainingAll("ada was not removed", "note diary: 1 claim");

        assertThat(users()).contains("ada");
        assertThat(content("ada")).containsExactly("note diary: 1 claim, 700 B");
    }

    @ParameterizedTest
    @CsvSource({"ada, another user", "nobody, there is no user nobody"})
    @Tag("slow")
    void aHandoverNeedsAnotherUserWhoExists(String heir, String error) {
        start(SimulatedCluster.Mode.CRDT);

        assertThatThrownBy(() -> operator.call("UserRemove", "name=ada", "hand-over=" + heir))
                .hasMessageContaining(error);

        assertThat(users()).contains("ada");
        assertThat(content("ada")).isNotEmpty();
    }

    @Test
    void withoutTheLedgerNothingIsHandedOverButAccessCanStillBeEnded() {
        start(SimulatedCluster.Mode.CRDT);
        addNote(() -> new ClaimKind.Traits("note", true, true, false));
        peers.peer(1).process().stop(Feature.CLAIMS);

        assertThatThrownBy(() -> operator.call("UserRemove", "name=ada", "hand-over=bob"))
                .isInstanceOf(ClusterException.class);
        assertThat(users()).contains("ada");
        assertThat(operator.column("hint", "UserRemove", "name=ada"))
                .singleElement(InstanceOfAssertFactories.STRING)
                .contains("could not be listed");
        assertThat(users()).containsExactly("bob");
    }
}
