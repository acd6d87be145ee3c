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
package org.pinion.access.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.simulator.SimulatedCluster.drain;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.PinRequest;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.events.Event;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.SearchText;
import org.pinion.spi.state.internal.PinFinder;

/** What users and operators get when they want the same content. */
class PinRequestsTest extends RequestsFixture {
    private final Instant inAnHour = cluster.in(Duration.ofHours(1));

    private static void assertTerms(PinOptions options, int replication, Instant expiry) {
        assertThat(options)
                .extracting(PinOptions::replicationMin, PinOptions::replicationMax, PinOptions::expireAt)
                .containsExactly(replication, replication, expiry);
    }

    @Test
    void thePinHasTheStrongestTermsAndGoesWithTheLastRequest() {
        now(a.as(ALICE).pin(pin(1, o -> o.name("hers").metadata(Map.of("k", "secret")))));
        Pin his = now(b.as(BOB)
                .pin(pin(
                        1,
                        o -> o.name("his")
                                .mode(PinMode.DIRECT)
                                .replication(2, 2)
                                .expireAt(inAnHour))));

        assertThat(his.options().name()).isEqualTo("his");
        assertThat(his.options().metadata()).isEmpty();
        assertTerms(a.shared(1), -1, null);
        assertThat(a.shared(1).mode()).isEqualTo(PinMode.RECURSIVE);

        now(a.as(ALICE).unpin(cid(1)));
        cluster.settle();
        assertThat(a.shared(1).expireAt()).isEqualTo(inAnHour);
        assertThat(a.shared(1).name()).isEqualTo("his");
        assertThat(a.as(ALICE).get(cid(1))).isEmpty();

        now(a.as(BOB).unpin(cid(1)));
        cluster.settle();
        assertThat(b.has(1)).isFalse();
    }

    @Test
    void anExpiredRequestEndsAlone() {
        now(a.as(ALICE).pin(pin(1, o -> o.expireAt(cluster.in(Duration.ofSeconds(80))))));
        now(a.as(BOB).pin(pin(1, o -> o.expireAt(cluster.in(Duration.ofSeconds(10))))));

        cluster.settle();
        assertThat(b.as(BOB).get(cid(1))).isEmpty();
        assertThat(b.as(ALICE).get(cid(1))).isPresent();

        cluster.settle();
        assertThat(b.has(1)).isFalse();
        assertThat(b.usage("alice")).isEqualTo(Usage.NONE);
    }

    @Test
    void anOperatorsPinGetsItsOldTermsBack() {
        Multiaddr origin = Multiaddr.parse("/ip4/127.0.0.1/tcp/1");
        now(a.operator().pin(pin(1, o -> o.name("site").expireAt(inAnHour).metadata(Map.of("k", "v")))));
        PinOptions before = a.shared(1);

        now(b.as(ALICE).pin(pin(1, o -> o.name("mine").origins(List.of(origin)))));
        cluster.settle();
        assertThat(a.shared(1).name()).isEqualTo("site");
        assertThat(a.shared(1).expireAt()).isNull();
        assertThat(a.shared(1).origins()).containsExactly(origin);

        now(b.as(ALICE).unpin(cid(1)));
        cluster.settle();
        assertThat(a.shared(1)).isEqualTo(before);
    }

    @Test
    void anOperatorsPinDoesNotWeakenRequestsAndOutlivesThem() {
        now(a.as(ALICE).pin(pin(1)));

        now(a.operator().pin(pin(1, o -> o.name("short").replication(1, 1).expireAt(inAnHour))));
        now(a.machine().get(PinMerger.class).merge(pin(1, o -> o.name("renamed")), PinMerge.KEEP));
        assertTerms(b.shared(1), -1, null);

        now(a.as(ALICE).unpin(cid(1)));
        cluster.settle();
        assertTerms(b.shared(1), 1, inAnHour);
        assertThat(b.shared(1).name()).isEqualTo("renamed");
        assertThat(b.shared(1).metadata()).isEmpty();
    }

    @Test
    void aCopyOfARequestedPinIsAnOperatorsPin() {
        now(a.as(ALICE).pin(pin(1)));
        now(a.operator().pin(pin(2, o -> o.pinUpdate(cid(1)))));

        assertThat(a.shared(2).metadata()).isEmpty();
    }

    @Test
    void aManagerEndsAllRequests() {
        now(a.as(ALICE).pin(pin(1)));
        now(a.as(BOB).pin(pin(1)));

        now(b.as(Caller.user("mia", Role.MANAGE, "")).unpin(cid(1)));

        assertThat(drain(a.as(ALICE).list(null))).isEmpty();
        cluster.settle();
        assertThat(a.has(1)).isFalse();
    }

    @Test
    void theRoleAddCanNeitherUnpinNorWeaken() {
        Pinset ci = a.as(Caller.user("alice", Role.ADD, ""));
        now(a.as(ALICE).pin(pin(1)));

        Pin again = now(ci.pin(pin(1, o -> o.replication(1, 1).expireAt(inAnHour))));
        assertTerms(again.options(), -1, null);
        assertThatThrownBy(() -> now(ci.unpin(cid(1)))).hasMessageContaining("the role add cannot unpin");
        assertThatThrownBy(() -> now(ci.pin(pin(1, o -> o.mode(PinMode.DIRECT)))))
                .hasMessageContaining("cannot become direct");
        assertTerms(a.shared(1), -1, null);
    }

    @Test
    void anotherUsersRequestIsLikeOneThatDoesNotExist() {
        PinRequest hers = now(a.requests().create(ALICE, pin(1)));
        Pinset bob = a.as(BOB);

        assertThat(bob.get(cid(1))).isEmpty();
        assertThat(drain(bob.list(null))).isEmpty();
        assertThat(a.requests().view(BOB).sees(cid(1))).isFalse();
        assertThat(a.requests().get(BOB, hers.id())).isEmpty();
        assertThatThrownBy(() -> now(a.requests().end(BOB, hers.id()))).hasMessageStartingWith("no pin with requestid");
        for (int number : List.of(1, 2)) {
            assertThatThrownBy(() -> now(bob.unpin(cid(number)))).hasMessage("pin is not part of the pinset");
            assertThatThrownBy(() -> now(bob.pin(pin(3, o -> o.pinUpdate(cid(number))))))
                    .hasMessage("pin is not part of the pinset");
        }
        assertThat(now(a.requests().view(BOB).service(PinMerger.class).merge(pin(1), PinMerge.KEEP))
                        .alreadyPinned())
                .isFalse();
    }

    @Test
    void reservedMetadataAndPlacementRulesAreRefused() {
        for (String key : List.of("pinion.requests", "pinion.requests.operator", "pinion.placement.require")) {
            assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(1, o -> o.metadata(Map.of(key, "x"))))))
                    .isInstanceOfSatisfying(
                            ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORBIDDEN));
        }
        assertThat(a.has(1)).isFalse();
    }

    @Test
    void aRequestThatCannotBeAllocatedLeavesTheOldOneAlone() {
        now(a.as(ALICE).pin(pin(1, o -> o.replication(1, 1))));

        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(1, o -> o.replication(9, 9)))))
                .hasMessageContaining("not enough peers");

        cluster.settle();
        assertThat(a.as(ALICE).get(cid(1)).orElseThrow().options().replicationMin())
                .isEqualTo(1);
        assertThat(a.usage("alice").pins()).isEqualTo(1);
    }

    @Test
    void eachRequestOfThePinningServiceHasItsOwnIdAndTime() {
        PinRequest first = now(a.requests().create(ALICE, pin(1)));
        PinRequest second = now(a.requests().create(ALICE, pin(1)));

        assertThat(second.created().toEpochMilli())
                .isGreaterThan(first.created().toEpochMilli());
        assertThat(drain(b.requests().list(ALICE, null)))
                .extracting(PinRequest::id)
                .containsExactly(second.id(), first.id());
        assertThat(drain(b.requests().list(ALICE, second.created())))
                .extracting(PinRequest::id)
                .containsExactly(first.id());
        assertThat(drain(b.as(ALICE).list(null))).hasSize(1);

        now(b.requests().end(ALICE, second.id()));
        cluster.settle();
        assertThat(a.has(1)).isTrue();
        now(b.requests().end(ALICE, first.id()));
        cluster.settle();
        assertThat(a.has(1)).isFalse();
    }

    @Test
    void aReplacedRequestKeepsItsBlocksUntilItsSuccessorIsComplete() {
        cluster.content.sizes.putAll(Map.of(cid(1), 100L, cid(2), 110L));
        cluster.content.withdrawn.add(cid(2));
        PinRequest old = now(a.requests().create(ALICE, pin(1)));
        cluster.settle();

        PinRequest next = now(a.requests().replace(ALICE, old.id(), pin(2)));
        cluster.settle();
        assertThat(drain(a.requests().list(ALICE, null)))
                .extracting(PinRequest::id)
                .containsExactly(next.id());
        assertThat(a.has(1)).isTrue();

        cluster.content.withdrawn.clear();
        cluster.runUntil(
                Duration.ofMinutes(2), () -> !cluster.content.holders(cid(2)).isEmpty());
        cluster.settle();
        assertThat(a.has(1)).isFalse();
        assertThat(b.usage("alice")).isEqualTo(new Usage(110, 0, 1, 0));
    }

    @Test
    @Tag("slow")
    void searchesAndPagesCoverOnlyOwnPins() {
        for (int i = 0; i < 450; i++) {
            String name = "n" + (1000 - i);
            now(a.as(i % 9 == 0 ? BOB : ALICE).pin(pin(i, o -> o.name(name))));
        }
        PinFinder finder = b.requests().view(ALICE).service(PinFinder.class);
        List<Pin> all = drain(b.as(ALICE).list(null));

        assertThat(all).hasSize(400).isSortedAccordingTo(Comparator.comparing(Pin::cid));
        assertThat(drain(b.as(ALICE).list(all.get(9).cid()))).isEqualTo(all.subList(10, 400));
        assertThat(drain(finder.search(PinQuery.ALL, SearchText.ANY, PinOrder.NEWEST_FIRST, null)))
                .isEqualTo(all.stream()
                        .sorted(Comparator.comparing((Pin pin) -> Objects.requireNonNull(pin.timestamp()))
                                .reversed())
                        .toList());
        assertThat(drain(finder.search(
                        PinQuery.ALL, SearchText.of("N99"), new PinOrder(PinOrder.Key.NAME, false), null)))
                .extracting(pin -> pin.options().name())
                .containsExactly("n990", "n992", "n993", "n994", "n995", "n996", "n997", "n998", "n999");
    }

    @Test
    void usersGetTheEventsOfTheirOwnRequests() {
        now(a.as(ALICE).pin(pin(1, o -> o.name("hers"))));
        now(a.as(BOB).pin(pin(1, o -> o.name("his"))));
        now(a.as(BOB).unpin(cid(1)));
        cluster.settle();
        b.machine().events.add(new Event("pin_added", Map.of("pin", pin(1))));

        assertThat(b.machine().events.stream().flatMap(event -> b.requests().view(BOB).visible(event).stream()))
                .extracting(event -> event.type() + " "
                        + ((Pin) Objects.requireNonNull(event.fields().get("pin")))
                                .options()
                                .name())
                .containsExactly("pin_added his", "pin_removed his");
    }

    @Test
    void aRequestThatIsUnpinnedAtOnceHasBothEventsOnItsPeer() {
        CompletionStage<Pin> pinned = a.as(BOB).pin(pin(1));
        CompletionStage<Pin> unpinned = a.as(BOB).unpin(cid(1));
        now(pinned);
        now(unpinned);
        cluster.settle();

        assertThat(a.machine().events.stream().flatMap(event -> a.requests().view(BOB).visible(event).stream()))
                .extracting(Event::type)
                .containsSubsequence("pin_added", "pin_removed");
    }

    @Test
    void withoutTheBundleARequestedPinCanBeNeitherWeakenedNorRemoved() {
        now(a.as(ALICE).pin(pin(1)));
        a.stopBundle();

        now(a.operator().pin(pin(2)));
        now(b.as(BOB).pin(pin(3)));
        assertThat(now(a.operator().pin(pin(1, o -> o.expireAt(inAnHour))))
                        .options()
                        .expireAt())
                .isNull();
        assertThatThrownBy(() -> now(a.operator().unpin(cid(1)))).hasMessageContaining("bundle is not running");

        a.startBundle();
        cluster.runUntil(
                Duration.ofSeconds(1), () -> !drain(a.as(BOB).list(null)).isEmpty());
        assertThat(drain(a.as(BOB).list(null))).hasSize(1);
    }
}
