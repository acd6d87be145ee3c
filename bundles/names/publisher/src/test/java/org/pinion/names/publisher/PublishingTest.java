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
import static org.pinion.names.publisher.SimulatedCluster.cid;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.cluster.PinClaims;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;

/** Publishing, keeping versions and rolling back, also when something fails. */
class PublishingTest {
    private final SimulatedCluster cluster;
    private final SimulatedPeer first;
    private final SimulatedPeer second;
    private final SimulatedPeer third;

    PublishingTest(@TempDir Path folder) {
        cluster = new SimulatedCluster(3, folder);
        first = cluster.peer(0);
        second = cluster.peer(1);
        third = cluster.peer(2);
    }

    private void assertLiveEverywhere(String content, @Nullable Object path) {
        for (SimulatedPeer peer : cluster.reachableFrom(second)) {
            assertThat(peer.target()).contains("/ipfs/" + cid(content));
            assertThat(peer.record(path).value())
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("/ipfs/" + cid(content));
        }
    }

    @Test
    void theNameSwitchesOnlyWhenTheContentIsReplicated() {
        Object path = second.publish("one").get("path");
        cluster.unavailable.add(cid("two"));
        Cursor<?> publish = third.begin("two");
        assertThat(publish.next()).asString().contains("0 of 3 required copies");
        cluster.advance(Duration.ofSeconds(5));
        assertLiveEverywhere("one", path);

        cluster.unavailable.clear();
        assertThat(third.finish(publish).get("path")).isEqualTo(path);
        assertLiveEverywhere("two", path);
        assertThat(cluster.sent)
                .last()
                .extracting(IpnsRecord::sequence)
                .isEqualTo(first.record(path).sequence());
    }

    @Test
    void aDeadPeerDelaysOnlyAPinThatNeedsIt() {
        third.stop();
        assertThat(first.publish("one").get("required")).isEqualTo(2);
        assertThatThrownBy(() -> first.publish("two", "replication-min=3", "replication-max=3", "wait-timeout=3s"))
                .hasMessageContaining("blog was not changed")
                .hasMessageContaining("2 of 3 required copies");
        assertThat(cluster.pins).containsOnlyKeys(cid("one"));
        assertThat(first.column("state", "NameHistory", "name=blog")).containsExactly("failed", "live");
    }

    @Test
    void aClientOrPeerThatDiesLeavesNothingBehind() {
        cluster.unavailable.addAll(List.of(cid("one"), cid("two")));
        try (Cursor<?> interrupted = second.begin("one")) {
            interrupted.next();
        }
        third.begin("two", "wait-timeout=10m").next();
        third.stop();
        cluster.unavailable.clear();
        cluster.advance(Duration.ofSeconds(5));
        assertThat(cluster.pins).containsOnlyKeys(cid("two"));

        cluster.skip(Duration.ofMinutes(11));
        assertThat(cluster.pins).isEmpty();
        assertThat(first.column("name", "NameList")).isEmpty();
        cluster.skip(Duration.ofDays(8));
        assertThat(first.records.tables()).isEmpty();
    }

    @Test
    void theLastVersionsStayAndRollbacksGoFurtherBack() {
        Object path = first.publish("one", "keep=3").get("path");
        Stream.of("two", "three", "four").forEach(second::publish);
        assertThat(cluster.pins).containsOnlyKeys(cid("two"), cid("three"), cid("four"));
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
        Pin own = Pin.of(
                cid("own"),
                PinOptions.builder().name("mine").replication(-1, -1).build());
        cluster.pins.put(own.cid(), own);
        first.publish("own", "keep=1");
        first.publish("shared");
        second.publish("shared", "name=docs");
        first.publish("new");
        assertThat(cluster.pins)
                .containsOnlyKeys(cid("own"), cid("shared"), cid("new"))
                .containsValue(own);

        third.call("NameRemove", "name=docs");
        assertThat(cluster.pins).containsOnlyKeys(cid("own"), cid("new"));
    }

    @Test
    void aLiveVersionIsClaimedAndComesBackOnItsHolders() {
        first.publish("one", "replication-min=1", "replication-max=1", "holder=" + third.id);
        first.publish("two");
        assertThat(second.all(PinClaims.class).get(0).claim(cid("two")).orElseThrow())
                .contains("name rm blog");
        assertThat(cluster.unpin(cid("two")).allocations()).containsExactly(third.id);
        assertThat(cluster.pins.get(cid("two"))).extracting(Pin::allocations).isEqualTo(List.of(third.id));
    }

    @Test
    void aHigherLimitDoesNotBringBackReleasedVersions() {
        first.publish("one", "keep=1");
        first.publish("two");
        cluster.unavailable.add(cid("one"));
        first.publish("three", "keep=5");
        cluster.advance(Duration.ofMinutes(2));

        assertThat(cluster.pins).containsOnlyKeys(cid("two"), cid("three"));
        assertThat(second.column("state", "NameHistory", "name=blog")).containsExactly("live", "kept", "released");
    }

    @Test
    void aRemovedNameKeepsItsAddressAndItsSequence() {
        Object path = first.publish("one").get("path");
        long before = first.record(path).sequence();
        second.call("NameRemove", "name=blog");
        assertThat(third.target()).isEmpty();
        assertThat(cluster.pins).isEmpty();

        third.executors.setClock(Duration.ofHours(-1));
        third.publish("two");
        assertLiveEverywhere("two", path);
        assertThat(first.record(path).sequence()).isGreaterThan(before);
    }

    @Test
    void firstPublishesOnBothSidesOfAPartitionKeepBothAddresses() {
        cluster.separate(third);
        Object older = third.publish("one").get("path");
        Object newer = first.publish("two").get("path");
        assertThat(newer).isNotEqualTo(older);

        cluster.heal();
        cluster.advance(Duration.ofSeconds(3));
        assertLiveEverywhere("two", older);
        assertLiveEverywhere("two", newer);
        assertThat(second.field("path", "NameGet", "name=blog")).isEqualTo(older);
        assertThat(third.column("state", "NameHistory", "name=blog")).containsExactly("live", "kept");
    }

    @Test
    void publishesAtTheSameInstantInAPartitionNeverShareASequence() {
        Object path = first.publish("one").get("path");
        cluster.separate(third);
        try (Cursor<?> left = first.begin("left");
                Cursor<?> right = third.begin("right")) {
            left.next();
            right.next();
        }
        cluster.skip(Duration.ofHours(5));
        long highest =
                Math.max(first.record(path).sequence(), third.record(path).sequence());

        cluster.heal();
        cluster.advance(Duration.ofSeconds(3));
        assertThat(cluster.peers.stream().map(SimulatedPeer::target).distinct()).hasSize(1);
        assertThat(cluster.peers).allMatch(peer -> peer.record(path).sequence() >= highest);
        assertThat(cluster.pins).containsOnlyKeys(cid("one"), cid("left"), cid("right"));
        assertThat(second.column("cid", "NameHistory", "name=blog"))
                .contains(cid("left").toString(), cid("right").toString());
    }

    @Test
    void onePeerRepublishesAndAnotherTakesOver() {
        Object path = first.publish("one").get("path");
        IpnsRecord original = second.record(path);
        assertThat(cluster.sent).hasSize(1);
        first.stop();

        cluster.skip(Duration.ofHours(47));
        cluster.sent.clear();
        cluster.skip(Duration.ofHours(5));
        assertThat(cluster.sent).singleElement().satisfies(renewed -> {
            assertThat(renewed.sequence()).isEqualTo(original.sequence());
            assertThat(renewed.validUntil()).isAfter(original.validUntil().plus(Duration.ofHours(50)));
        });
        third.publish("two");
        assertLiveEverywhere("two", path);
    }

    @Test
    void theHistoryIsBoundedButKeepsWhatIsPinned() {
        first.publish("old");
        for (int i = 0; i < 104; i++) {
            first.publish("same");
        }
        assertThat(first.column("cid", "NameHistory", "name=blog"))
                .hasSize(102)
                .endsWith(cid("old").toString());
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
                        "replication-min=2",
                        "give both")
                .forEach((parameter, error) -> assertThatThrownBy(() -> first.publish("one", parameter))
                        .hasMessageContaining(error));
        assertThatThrownBy(() -> first.call("NameRemove", "name=blog")).hasMessageContaining("does not publish blog");
        assertThat(first.records.tables()).isEmpty();
        assertThat(cluster.pins).isEmpty();
    }

    @Test
    void aMalformedRecordDoesNotHideTheName() {
        Object path = first.publish("one").get("path");
        cluster.write(
                first, "names", "blog version x", Optional.of(new ClusterRecord("names", "blog version x", new byte[] {
                    1, 2
                })));
        assertLiveEverywhere("one", path);
    }
}
