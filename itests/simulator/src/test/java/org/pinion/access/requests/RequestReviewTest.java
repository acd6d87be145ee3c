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
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.internal.SelfService;

/** The real ledger reviews and prunes requests. */
class RequestReviewTest extends RequestRecordsFixture {
    private static final Duration HOUR = Duration.ofHours(1);

    private boolean hasEnds() {
        return !records.table().ends("", "").take(1).isEmpty();
    }

    /** No timer runs meanwhile, as on a peer that is switched off. */
    private void skip(Duration time) {
        executors.advance(time);
        runAfter(Duration.ofMinutes(20));
    }

    @Test
    void theFirstRunReviewsAllButEndsWithoutAPinAndLaterOnesOnlyTheChanges() {
        Request first = put("alice", 1);
        put("alice", 2);
        Request ended = put("alice", 3);
        pin(ended, null);
        records.end(List.of(ended, put("alice", 6)), ClaimEnd.Reason.UNKNOWN);
        startLedger();
        assertThat(reviewed).containsOnly(cid(1), cid(2), cid(3));

        pin(first, null);
        put("alice", 4);
        state.add(TrackerFakes.everywhere(5));
        runAfter(HOUR.dividedBy(2));
        assertThat(reviewed).containsExactlyInAnyOrder(cid(1), cid(4));
    }

    @Test
    void aFullPageOfChangesIsFollowedByTheNextAtOnce() {
        put("alice", 1);
        put("alice", 2);
        startLedger();
        runAfter(Duration.ZERO);
        IntStream.range(0, 10_000).forEach(change -> state.logChange(cid(1)));
        state.logChange(cid(2));
        runAfter(Duration.ofMinutes(1));
        assertThat(reviewed).contains(cid(2));
    }

    @Test
    void eachHourTakesAHundredRequestsInTurn() {
        IntStream.range(0, 120).forEach(number -> put("alice", number));
        startLedger();
        runAfter(Duration.ofMinutes(10));

        for (int expected : List.of(100, 20, 100)) {
            runAfter(HOUR);
            assertThat(reviewed).hasSize(expected);
        }
    }

    @Test
    @Tag("slow")
    void anEndIsDeletedAfterThirtyAgreedDaysOnceItsPinIsSettled() {
        registry.put(SelfService.class, new SelfService(false, true, 0));
        put("alice", 1);
        new OwnUnpins(services, changes).unpin("alice", cid(1), any -> true);
        startLedger();
        skip(Duration.ofDays(29));
        hasAgreedTime = false;
        skip(Duration.ofDays(2));
        hasAgreedTime = true;
        unsettled.add(cid(1));
        runAfter(HOUR);
        assertThat(hasEnds()).isTrue();

        unsettled.clear();
        runAfter(HOUR);
        assertThat(hasEnds()).isFalse();
    }

    @Test
    @Tag("slow")
    void manyOldEndsAreDeletedInOneRound() {
        IntStream.range(0, 1100)
                .forEach(number -> records.fail(request("alice", number).key()));
        startLedger();
        skip(Duration.ofDays(31));
        assertThat(hasEnds()).isFalse();
    }

    @Test
    void aPinIsReviewedWhenItsOperatorExpires() {
        Request request = put("alice", 1);
        startLedger();
        pin(
                request,
                Pin.of(
                        cid(1),
                        PinOptions.builder().expireAt(now().plusSeconds(1200)).build()));
        runAfter(Duration.ofMinutes(2));

        runAfter(Duration.ofMinutes(17));
        assertThat(reviewed).isEmpty();
        runAfter(Duration.ofMinutes(2));
        assertThat(reviewed).contains(cid(1));
    }

    @Test
    void theRecordOfAnEndedRequestThatComesBackIsDeleted() {
        Request request = put("alice", 1);
        records.end(List.of(request), ClaimEnd.Reason.UNKNOWN);
        put(request);
        startLedger();

        runAfter(Duration.ofSeconds(10));

        assertThat(services.rows().usage("alice")).isEqualTo(Usage.NONE);
        assertThat(hasEnds()).isTrue();
    }

    @Test
    void aRefusedRequestHasItsPinReviewedAndStaysUntilItExpires() {
        put(putExpiring("alice", 1, 600).refused("too large"));
        OwnerSource owners = startLedger();
        assertThat(reviewed).contains(cid(1));
        runAfter(Duration.ofMinutes(5));
        owners.expire(now(), any -> true);
        assertThat(users(1)).containsExactly("alice");

        runAfter(Duration.ofMinutes(6));
        owners.expire(now(), any -> true);
        assertThat(users(1)).isEmpty();
    }
}
