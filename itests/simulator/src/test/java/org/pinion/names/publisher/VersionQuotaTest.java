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

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.names.VersionOwners;
import org.pinion.spi.names.VersionReservations;

/** The versions of a user, who may have 100 bytes. */
class VersionQuotaTest extends NamesFixture {
    private final Peer operator = first;
    private final Peer user = second;

    VersionQuotaTest() {
        user.caller = new Caller(Caller.Kind.USER, "ci", Role.ADD, "token", Map.of(Caller.PUBLISH_NAME, "blog"));
        setQuota(100);
        Stream.of("one", "two", "three").forEach(content -> cluster.content.sizes.put(cid(content), 40L));
    }

    private void setQuota(long bytes) {
        operator.call("SetQuota", "user=*", "bytes=" + bytes);
    }

    private List<Cid> versionsOfTheUser() {
        deliver();
        return operator.machine.get(VersionOwners.class).keptByUser().get("ci");
    }

    private long reservedBy(String name) {
        deliver();
        return operator.machine.get(VersionReservations.class).reservedBytes(name);
    }

    /** Runs a task when the next record of the user's peer has reached the others. */
    private void afterNextWrite(Runnable task) {
        user.machine.afterRecordWrite.add(() -> {
            deliver();
            task.run();
            deliver();
        });
    }

    /** Makes a peer behave as if one size had not arrived yet. */
    private static void hideSize(Peer peer, String content) {
        PinSizes real = peer.machine.get(PinSizes.class);
        Function<Cid, OptionalLong> size =
                asked -> asked.equals(cid(content)) ? OptionalLong.empty() : real.size(asked);
        peer.provide(
                PinSizes.class,
                Map.of(
                        "size",
                        asked -> size.apply((Cid) asked[0]),
                        "sizeAtDepth",
                        asked -> size.apply(((Pin) asked[0]).cid())));
    }

    @Test
    void aVersionThatDoesNotFitChangesNothingUnlessItReleasesEnough() {
        user.publish("one");
        user.publish("two");

        assertThatThrownBy(() -> user.publish("three"))
                .hasMessageContainingAll("blog was not changed", "80 of 100 allowed bytes", "at least 40 more");
        assertThat(settledPins()).containsOnlyKeys(cid("one"), cid("two"));

        user.publish("three", "keep=2");
        assertThat(versionsOfTheUser()).containsExactly(cid("three"), cid("two"));
    }

    @Test
    void aSiteThatHasShrunkHasToFitBesideItsLastGoodVersion() {
        setQuota(21_000);
        cluster.content.sizes.putAll(Map.of(cid("one"), 20_000L, cid("two"), 2_000L));
        user.publish("one", "keep=1");

        assertThatThrownBy(() -> user.publish("two"))
                .hasMessageContainingAll("20000 of 21000 allowed bytes", "--no-check");

        user.publish("two", "no-check=true");
        assertThat(versionsOfTheUser()).containsExactly(cid("two"));
    }

    @Test
    void aUserOverTheQuotaCanRollBackAndContentKeepsItsOwner() {
        operator.publish("one");
        user.publish("two");
        setQuota(1);

        assertThatThrownBy(() -> user.begin("three")).hasMessageContaining("40 of 1 allowed bytes");
        user.finish(user.call("NameRollback", "name=blog"));
        assertThat(operator.target()).contains("/ipfs/" + cid("one"));
        operator.publish("two");
        assertThat(versionsOfTheUser()).containsExactly(cid("two"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"blog", "docs"})
    void ofTwoPublishesThatDoNotFitTogetherTheOlderOneSwitches(String older) {
        setQuota(70);
        Peer other = secondPeerOfTheUser();
        Map<String, Supplier<Cursor<?>>> starts =
                Map.of("blog", () -> user.prepare("one"), "docs", () -> other.prepare("two", "name=docs"));
        String younger = older.equals("blog") ? "docs" : "blog";
        Map<String, Cursor<?>> publishes = new HashMap<>();
        publishes.put(older, starts.get(older).get());
        cluster.run(Duration.ofSeconds(1));
        publishes.put(younger, starts.get(younger).get());

        // The publish of docs is checked between the reservation of blog and its switch.
        afterNextWrite(() -> publishes.get("docs").next());
        publishes.get("blog").next();
        cluster.run(Duration.ofSeconds(1));
        publishes.get(older).next();

        assertThatThrownBy(() -> user.finish(publishes.get(younger))).hasMessageContaining("40 of 70 allowed bytes");
        assertThat(versionsOfTheUser()).containsExactly(cid(older.equals("blog") ? "one" : "two"));
    }

    @Test
    void twoPublishesThatFitTogetherDoNotWaitForEachOther() {
        try (Cursor<?> blog = user.prepare("one");
                Cursor<?> docs = secondPeerOfTheUser().prepare("two", "name=docs")) {
            afterNextWrite(docs::next);
            blog.next();
        }

        assertThat(versionsOfTheUser()).containsExactlyInAnyOrder(cid("one"), cid("two"));
    }

    @Test
    void theReservationOfAPeerThatStoppedEndsWithItsLease() {
        setQuota(70);
        Cursor<?> blog = user.prepare("one", "wait-timeout=30s");
        afterNextWrite(user.machine::kill);
        CompletableFuture<?> unused = user.machine.process().call(blog::next);
        awaitPings();
        Peer other = secondPeerOfTheUser();

        assertThatThrownBy(() -> other.publish("two", "name=docs", "wait-timeout=3s"))
                .hasMessageContaining("another publish of ci has reserved the quota");
        skip(Duration.ofSeconds(30));
        other.publish("two", "name=docs");

        assertThat(versionsOfTheUser()).containsExactly(cid("two"));
    }

    @Test
    void aVersionCountsBeforeItsSizeHasArrived() {
        setQuota(70);
        user.publish("one");
        hideSize(operator, "one");

        assertThatThrownBy(() -> secondPeerOfTheUser().publish("two", "name=docs", "wait-timeout=3s"))
                .hasMessageContaining("has reserved the quota");
        assertThat(versionsOfTheUser()).containsExactly(cid("one"));
    }

    @Test
    void otherPeersSeeAReservationAtOnceAndUntilTheyKnowTheSizeOfTheVersion() {
        List<Long> seen = new ArrayList<>();
        try (Cursor<?> blog = user.prepare("one")) {
            afterNextWrite(() -> seen.add(reservedBy("ci")));
            blog.next();
        }
        seen.add(reservedBy("ci"));
        hideSize(operator, "one");
        seen.add(reservedBy("ci"));

        assertThat(seen).containsExactly(40L, 0L, 40L);
        assertThat(reservedBy("alice")).isZero();
    }

    private Peer secondPeerOfTheUser() {
        operator.caller = new Caller(Caller.Kind.USER, "ci", Role.ADD, "token", Map.of(Caller.PUBLISH_NAME, "docs"));
        return operator;
    }

    @Test
    void theNameDoesNotSwitchWhileTheSizeIsUnknown() {
        hideSize(user, "unmeasured");
        assertThatThrownBy(() -> user.publish("unmeasured", "wait-timeout=3s"))
                .hasMessageContaining("no holder has reported its size");
        assertThat(settledPins()).isEmpty();
    }

    @Test
    void theSizeOfADirectPinIsNotTakenForThatOfItsDag() {
        cluster.content.sizes.put(cid("one"), 1000L);
        operator.machine
                .operator()
                .pin(Pin.of(
                        cid("one"), PinOptions.builder().mode(PinMode.DIRECT).build()));
        cluster.settle();

        assertThatThrownBy(() -> user.publish("one")).hasMessageContaining("at least 1000 more");
        assertThat(operator.target()).isEmpty();
    }
}
