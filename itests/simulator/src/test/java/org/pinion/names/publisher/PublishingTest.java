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
package org.pinion.names.publisher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.flow.Cursor;

/** Publishing, keeping versions and rolling back, also when something fails. */
class PublishingTest extends NamesFixture {
    private void assertLiveEverywhere(String content, Object path) {
        for (Peer peer : peers.stream().filter(one -> one.machine.isUp()).toList()) {
            assertThat(peer.target()).contains("/ipfs/" + cid(content));
            assertThat(peer.record(path).value())
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("/ipfs/" + cid(content));
        }
    }

    @Test
    void theNameSwitchesOnlyWhenTheContentIsReplicated() {
        Object path = second.publish("one").get("path");
        cluster.content.withdrawn.add(cid("two"));
        Cursor<?> publish = third.begin("two");
        assertThat(publish.next()).asString().contains("0 of 3 required copies");
        cluster.run(Duration.ofSeconds(5));
        assertLiveEverywhere("one", path);

        cluster.content.withdrawn.clear();
        assertThat(third.finish(publish).get("path")).isEqualTo(path);
        assertLiveEverywhere("two", path);
        assertThat(sent)
                .last()
                .extracting(IpnsRecord::sequence)
                .isEqualTo(first.record(path).sequence());
    }

    @Test
    void aDeadPeerDelaysOnlyAPinThatNeedsIt() {
        third.stop();
        assertThat(first.publish("one").get("required")).isEqualTo(2);
        third.start("");
        awaitPings();
        // Its metrics outlive it, so it is still allocated.
        third.machine.kill();
        assertThatThrownBy(() -> first.publish("two", "replication-min=3", "replication-max=3", "wait-timeout=3s"))
                .hasMessageContaining("blog was not changed")
                .hasMessageContaining("2 of 3 required copies");
        assertThat(settledPins()).containsOnlyKeys(cid("one"));
        assertThat(first.column("state", "NameHistory", "name=blog")).containsExactly("failed", "live");
    }

    @Test
    @Tag("slow")
    void aClientOrPeerThatDiesLeavesNothingBehind() {
        cluster.content.withdrawn.addAll(List.of(cid("one"), cid("two")));
        try (Cursor<?> interrupted = second.begin("one")) {
            interrupted.next();
        }
        third.begin("two", "wait-timeout=10m").next();
        third.stop();
        cluster.content.withdrawn.clear();
        assertThat(settledPins()).containsOnlyKeys(cid("two"));

        cluster.run(Duration.ofMinutes(11));
        assertThat(settledPins()).isEmpty();
        assertThat(first.column("name", "NameList")).isEmpty();
        skip(Duration.ofDays(8));
        cluster.run(Duration.ofHours(1));
        assertThat(first.records().tables()).isSubsetOf("members");
    }

    @Test
    void theLastVersionsStayAndRollbacksGoFurtherBack() {
        Object path = first.publish("one", "keep=3").get("path");
        Stream.of("two", "three", "four").forEach(second::publish);
        assertThat(settledPins()).containsOnlyKeys(cid("two"), cid("three"), cid("four"));
        long before = first.record(path).sequence();

        third.finish(third.call("NameRollback", "name=blog"));
        assertLiveEverywhere("three", path);
        first.finish(first.call("NameRollback", "name=blog"));
        assertLiveEverywhere("two", path);
        assertThat(first.record(path).sequence()).isGreaterThan(before);
        assertThatThrownBy(() -> first.call("NameRollback", "name=blog")).hasMessageContaining("no longer pinned");
        assertThatThrownBy(() -> first.call("NameRollback", "name=blog", "cid=" + cid("other")))
                .hasMessageContaining("has no version");
        first.finish(first.call("NameRollback", "name=blog", "cid=" + cid("four")));
        assertLiveEverywhere("four", path);
    }

    @Test
    void aVersionThatSomethingElseWantsStaysPinned() {
        first.machine
                .operator()
                .pin(Pin.of(cid("own"), PinOptions.builder().name("mine").build()));
        Pin own = first.machine.pin(cid("own")).orElseThrow();
        first.publish("own", "keep=1");
        first.publish("shared");
        second.publish("shared", "name=docs");
        first.publish("new");
        assertThat(settledPins())
                .containsOnlyKeys(cid("own"), cid("shared"), cid("new"))
                .containsValue(own);

        third.call("NameRemove", "name=docs");
        assertThat(settledPins()).containsOnlyKeys(cid("own"), cid("new"));
    }

    @Test
    void aLiveVersionIsClaimedAndComesBackOnItsHolders() {
        first.publish("one", "replication-min=1", "replication-max=1", "holder=" + third.machine.id);
        first.publish("two");
        assertThatThrownBy(() -> second.machine.operator().unpin(cid("two"))).hasMessageContaining("names rm blog");
        Pin live = second.machine.pin(cid("two")).orElseThrow();
        assertThat(live.allocations()).containsExactly(third.machine.id);

        // A peer of IPFS Cluster unpins without checking for claims.
        await(second.machine.get(Consensus.class).logUnpin(live));
        assertThat(settledPins().get(cid("two"))).extracting(Pin::allocations).isEqualTo(List.of(third.machine.id));
    }

    @Test
    void aHigherLimitDoesNotBringBackReleasedVersions() {
        first.publish("one", "keep=1");
        first.publish("two");
        cluster.content.withdrawn.add(cid("one"));
        first.publish("three", "keep=5");
        cluster.run(Duration.ofMinutes(2));

        assertThat(settledPins()).containsOnlyKeys(cid("two"), cid("three"));
        assertThat(second.column("state", "NameHistory", "name=blog")).containsExactly("live", "kept", "released");
    }

    @Test
    void aRemovedNameKeepsItsAddressAndItsSequence() {
        Object path = first.publish("one").get("path");
        long before = first.record(path).sequence();
        second.call("NameRemove", "name=blog");
        assertThat(third.target()).isEmpty();
        assertThat(settledPins()).isEmpty();

        third.machine.clockOffset = Duration.ofHours(-1);
        third.publish("two");
        assertLiveEverywhere("two", path);
        assertThat(first.record(path).sequence()).isGreaterThan(before);
    }

    @Test
    void firstPublishesOnBothSidesOfAPartitionKeepBothAddresses() {
        separate(third);
        Object older = third.publish("one").get("path");
        Object newer = first.publish("two").get("path");
        assertThat(newer).isNotEqualTo(older);

        cluster.partition();
        cluster.run(Duration.ofSeconds(3));
        assertLiveEverywhere("two", older);
        assertLiveEverywhere("two", newer);
        assertThat(second.field("path", "NameGet", "name=blog")).isEqualTo(older);
        assertThat(third.column("state", "NameHistory", "name=blog")).containsExactly("live", "kept");
    }

    @Test
    void publishesAtTheSameInstantInAPartitionNeverShareASequence() {
        Object path = first.publish("one").get("path");
        // With their clocks behind the last sequence, both sides continue in the millisecond after it.
        skip(Duration.ofHours(-1));
        separate(third);
        try (Cursor<?> left = first.prepare("left");
                Cursor<?> right = third.prepare("right")) {
            left.next();
            right.next();
        }
        assertThat(first.record(path).sequence())
                .isNotEqualTo(third.record(path).sequence());
        skip(Duration.ofHours(6));
        long highest =
                Math.max(first.record(path).sequence(), third.record(path).sequence());

        cluster.partition();
        cluster.run(Duration.ofSeconds(3));
        assertThat(peers.stream().map(Peer::target).distinct()).hasSize(1);
        assertThat(peers).allMatch(peer -> peer.record(path).sequence() >= highest);
        assertThat(settledPins()).containsOnlyKeys(cid("one"), cid("left"), cid("right"));
        assertThat(second.column("cid", "NameHistory", "name=blog"))
                .contains(cid("left").toString(), cid("right").toString());
    }

    @Test
    void onePeerRepublishesAndAnotherTakesOver() {
        Object path = first.publish("one").get("path");
        IpnsRecord original = second.record(path);
        assertThat(sent).hasSize(1);
        first.stop();

        skip(Duration.ofHours(47));
        sent.clear();
        skip(Duration.ofHours(5));
        assertThat(sent).singleElement().satisfies(renewed -> {
            assertThat(renewed.sequence()).isEqualTo(original.sequence());
            assertThat(renewed.validUntil()).isAfter(original.validUntil().plus(Duration.ofHours(50)));
        });
        third.publish("two");
        assertLiveEverywhere("two", path);
    }

    @Test
    @Tag("slow")
    void theHistoryIsBoundedButKeepsWhatIsPinned() {
        first.publish("old");
        for (int i = 0; i < 104; i++) {
            first.publish("same");
        }
        // The review of the claims prunes in the background.
        cluster.settle();
        assertThat(first.column("cid", "NameHistory", "name=blog"))
                .hasSize(102)
                .endsWith(cid("old").toString());
        assertThat(first.column("version", "NameHistory", "name=blog"))
                .startsWith("v105")
                .endsWith("v5", "v1");
    }

    @Test
    void aLimitedTokenSeesAndChangesOnlyItsName() {
        first.publish("other", "name=docs");
        first.caller = new Caller(Caller.Kind.USER, "ci", Role.ADD, "token", Map.of(Caller.PUBLISH_NAME, "blog"));
        first.publish("one");
        assertThat(first.column("name", "NameList")).containsExactly("blog");
        assertThat(first.column("author", "NameHistory", "name=blog")).containsExactly("ci");
        for (String operation : List.of("NameGet", "NameHistory", "NamePublish", "NameRollback", "NameRemove")) {
            assertThatThrownBy(() -> first.call(operation, "name=docs")).hasMessageContaining("no access to the name");
        }
        first.caller = Caller.user("ada", Role.OWN, "token");
        assertThat(first.column("name", "NameList")).isEmpty();
        assertThatThrownBy(() -> first.publish("two")).hasMessageContaining("no access to the name");
        first.caller = Caller.user("ada", Role.MANAGE, "token");
        assertThat(first.column("name", "NameList")).containsExactly("blog", "docs");
    }

    @Test
    void badInputChangesNothing() {
        Map.of(
                        "name=My Blog",
                        "not a valid name",
                        "cid=x",
                        "parameter cid invalid",
                        "ttl=soon",
                        "ttl is soon",
                        "wait-timeout=0s",
                        "from 1s to",
                        "replication-min=-2",
                        "correct replication-min",
                        "metadata=pinion.owners=x",
                        "must be KEY=VALUE",
                        "require=peer=a",
                        "pinned everywhere",
                        "clear=name",
                        "parameter clear invalid")
                .forEach((parameter, error) -> assertThatThrownBy(() -> first.publish("one", parameter))
                        .hasMessageContaining(error));
        assertThatThrownBy(() -> first.call("NameRemove", "name=blog")).hasMessageContaining("does not publish blog");
        assertThat(first.records().tables()).isSubsetOf("members");
        assertThat(settledPins()).isEmpty();
    }

    @Test
    void aMalformedRecordDoesNotHideTheName() {
        Object path = first.publish("one").get("path");
        putRecord("names", "blog version x", new byte[] {1, 2});
        assertLiveEverywhere("one", path);
    }

    @Test
    void aNameRemembersMetadataAndASingleReplicationFactor() {
        first.publish("one", "replication-min=2", "metadata=team=web");
        second.publish("two");
        third.publish("three", "clear=meta-team");
        assertThat(settledPins().get(cid("two")).options().metadata()).containsEntry("team", "web");
        assertThat(settledPins().get(cid("three")).options().metadata()).doesNotContainKey("team");
        assertThat(settledPins().get(cid("three")).allocations()).hasSize(2);

        first.caller = new Caller(Caller.Kind.USER, "ci", Role.OWN, "token", Map.of(Caller.PUBLISH_NAME, "blog"));
        assertThatThrownBy(() -> first.publish("four", "spread=region")).hasMessageContaining("needs the role manage");
    }
}
