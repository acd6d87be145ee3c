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

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.flow.Cursor;

/** The versions of a user, who may have 100 bytes. */
class VersionQuotaTest {
    private final SimulatedCluster cluster;
    private final SimulatedPeer operator;
    private final SimulatedPeer user;

    VersionQuotaTest(@TempDir Path folder) {
        cluster = new SimulatedCluster(2, folder);
        operator = cluster.peer(0);
        user = cluster.peer(1);
        user.caller = new Caller(Caller.Kind.USER, "ci", Role.ADD, "token", Map.of(Caller.PUBLISH_NAME, "blog"));
        cluster.quotas.put("ci", 100L);
        Stream.of("one", "two", "three").forEach(content -> cluster.sizes.put(cid(content), 40L));
    }

    @Test
    void aVersionThatDoesNotFitChangesNothingUnlessItReleasesEnough() {
        user.publish("one");
        user.publish("two");

        assertThatThrownBy(() -> user.publish("three"))
                .hasMessageContainingAll("blog was not changed", "80 of 100 allowed bytes", "at least 40 more");
        assertThat(cluster.pins).containsOnlyKeys(cid("one"), cid("two"));

        user.publish("three", "keep=2");
        assertThat(operator.ownedBy("ci")).containsExactly(cid("three"), cid("two"));
    }

    @Test
    void aUserOverTheQuotaCanRollBackAndContentKeepsItsOwner() {
        operator.publish("one");
        user.publish("two");
        cluster.quotas.put("ci", 1L);

        assertThatThrownBy(() -> user.begin("three")).hasMessageContaining("40 of 1 allowed bytes");
        user.finish(user.call("NameRollback", "name=blog"));
        assertThat(operator.target()).contains("/ipfs/" + cid("one"));
        operator.publish("two");
        assertThat(operator.ownedBy("ci")).containsExactly(cid("two"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"blog", "docs"})
    void ofTwoPublishesThatDoNotFitTogetherTheOlderOneSwitches(String older) {
        cluster.quotas.put("ci", 70L);
        SimulatedPeer other = secondPeerOfTheUser();
        Map<String, Supplier<Cursor<?>>> starts =
                Map.of("blog", () -> user.begin("one"), "docs", () -> other.begin("two", "name=docs"));
        String younger = older.equals("blog") ? "docs" : "blog";
        Map<String, Cursor<?>> publishes = new HashMap<>();
        publishes.put(older, starts.get(older).get());
        cluster.advance(Duration.ofSeconds(1));
        publishes.put(younger, starts.get(younger).get());

        // The publish of docs is checked between the reservation of blog and its switch.
        cluster.afterNextWrite = () -> publishes.get("docs").next();
        publishes.get("blog").next();
        cluster.advance(Duration.ofSeconds(1));
        publishes.get(older).next();

        assertThatThrownBy(() -> user.finish(publishes.get(younger))).hasMessageContaining("40 of 70 allowed bytes");
        assertThat(operator.ownedBy("ci")).containsExactly(cid(older.equals("blog") ? "one" : "two"));
    }

    @Test
    void twoPublishesThatFitTogetherDoNotWaitForEachOther() {
        try (Cursor<?> blog = user.begin("one");
                Cursor<?> docs = secondPeerOfTheUser().begin("two", "name=docs")) {
            cluster.afterNextWrite = docs::next;
            blog.next();
        }

        assertThat(operator.ownedBy("ci")).containsExactlyInAnyOrder(cid("one"), cid("two"));
    }

    @Test
    void theReservationOfAPeerThatStoppedEndsWithItsLease() {
        cluster.quotas.put("ci", 70L);
        Cursor<?> blog = user.begin("one", "wait-timeout=30s");
        cluster.afterNextWrite = () -> {
            throw new IllegalStateException("power loss");
        };
        assertThatThrownBy(blog::next).hasMessage("power loss");
        SimulatedPeer other = secondPeerOfTheUser();

        assertThatThrownBy(() -> other.publish("two", "name=docs", "wait-timeout=3s"))
                .hasMessageContaining("another publish of ci has reserved the quota");
        cluster.skip(Duration.ofSeconds(30));
        other.publish("two", "name=docs");

        assertThat(operator.ownedBy("ci")).containsExactly(cid("two"));
    }

    @Test
    void aVersionCountsBeforeItsSizeHasArrived() {
        cluster.quotas.put("ci", 70L);
        user.publish("one");
        cluster.sizes.remove(cid("one"));

        assertThatThrownBy(() -> secondPeerOfTheUser().publish("two", "name=docs", "wait-timeout=3s"))
                .hasMessageContaining("has reserved the quota");
        assertThat(operator.ownedBy("ci")).containsExactly(cid("one"));
    }

    @Test
    void otherPeersSeeAReservationAtOnceAndUntilTheyKnowTheSizeOfTheVersion() {
        List<Long> seen = new ArrayList<>();
        try (Cursor<?> blog = user.begin("one")) {
            cluster.afterNextWrite = () -> seen.add(operator.reservedBy("ci"));
            blog.next();
        }
        seen.add(operator.reservedBy("ci"));
        cluster.sizes.remove(cid("one"));
        seen.add(operator.reservedBy("ci"));

        assertThat(seen).containsExactly(40L, 0L, 40L);
        assertThat(operator.reservedBy("alice")).isZero();
    }

    private SimulatedPeer secondPeerOfTheUser() {
        operator.caller = new Caller(Caller.Kind.USER, "ci", Role.ADD, "token", Map.of(Caller.PUBLISH_NAME, "docs"));
        return operator;
    }

    @Test
    void theNameDoesNotSwitchWhileTheSizeIsUnknown() {
        assertThatThrownBy(() -> user.publish("unmeasured", "wait-timeout=3s"))
                .hasMessageContaining("no holder has reported its size");
        assertThat(cluster.pins).isEmpty();
    }

    @Test
    void theSizeOfADirectPinIsNotTakenForThatOfItsDag() {
        cluster.pins.put(
                cid("one"),
                Pin.of(
                        cid("one"),
                        PinOptions.builder()
                                .mode(PinMode.DIRECT)
                                .replication(-1, -1)
                                .build()));

        try (Cursor<?> publish = user.begin("one")) {
            publish.next();
            cluster.sizes.put(cid("one"), 1000L);
            cluster.advance(Duration.ofSeconds(1));
            assertThatThrownBy(publish::next).hasMessageContaining("at least 1000 more");
        }
        assertThat(operator.target()).isEmpty();
    }
}
