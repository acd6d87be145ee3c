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
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.toolkit.claim.ClaimEnd;

class RequestKindTest extends RequestRecordsFixture {
    private OwnerSource owners;

    @BeforeEach
    void start() {
        owners = startLedger();
    }

    private static List<String> ids(Request... requests) {
        return Stream.of(requests).map(request -> request.ownerId().id()).toList();
    }

    @Test
    void withoutRequestsNoPinCostsALookup() {
        runAfter(Duration.ZERO);
        assertThat(owners.mayOwn(cid(1))).isFalse();
        put("alice", 1);
        assertThat(owners.mayOwn(cid(1))).isTrue();
    }

    @Test
    void anUnpinEndsTheListedRequestsEvenIfTheyArriveLater() {
        Request late = request("carol", 1);
        put("bob", 1);

        owners.end(cid(1), ids(put("alice", 1), late));
        put(late);

        assertThat(users(1)).containsExactly("bob");
        assertThat(owners.endsWithPin()).isTrue();
        assertThat(owners.restore(cid(1), ids(late), now()))
                .as("its terms were never stored")
                .isFalse();
        assertThat(owners.restore(cid(1), ids(request("dave", 1)), now()))
                .as("it may still arrive")
                .isTrue();
    }

    @Test
    void onlyTheExpiredRequestsOfThisPeersShareEnd() {
        putExpiring("alice", 1, 10);
        putExpiring("bob", 1, 30);
        putExpiring("alice", 2, 10);

        runAfter(Duration.ZERO);
        owners.expire(now().plusSeconds(20), cid(1)::equals);

        assertThat(users(1)).containsExactly("bob");
        assertThat(users(2)).containsExactly("alice");
    }

    @Test
    void aRestoreBringsEachListedRequestBackOnceAndExpiredOnesOnlyOnDemand() {
        put("unlisted", 1);
        List<String> listed = ids(putExpiring("alice", 1, 60), putExpiring("bob", 1, -1));
        records.end(records.of(cid(1)), ClaimEnd.Reason.UNKNOWN);

        assertThat(owners.restore(cid(1), listed, now())).isTrue();
        assertThat(users(1)).containsExactly("alice");

        owners.restore(cid(1), listed, null);
        assertThat(records.of(cid(1)))
                .extracting(request -> request.pin().options().expireAt())
                .containsExactly(now().plusSeconds(60), null);
    }

    @Test
    void aFullListAlsoStandsForOlderRequestsThatEndedWithIt() {
        records.end(List.of(put("earlier", 1)), ClaimEnd.Reason.UNKNOWN);
        executors.advance(Duration.ofMinutes(2));
        put("older", 1);
        List<String> listed = ids(IntStream.range(0, OwnerMarks.MAX_LISTED)
                .mapToObj(number -> put("user" + number, 1))
                .toArray(Request[]::new));
        put("newer", 1);
        records.end(records.of(cid(1)), ClaimEnd.Reason.UNKNOWN);

        owners.restore(cid(1), listed, now());

        assertThat(users(1)).hasSize(OwnerMarks.MAX_LISTED + 1).contains("older");
    }

    @Test
    void anEditChangesOnlyAnExistingRequest() {
        PinOptions renamed = PinOptions.builder().name("new").build();

        assertThat(owners.edit(cid(1), request("bob", 1).ownerId().id(), renamed))
                .isFalse();
        assertThat(owners.edit(cid(1), put("alice", 1).ownerId().id(), renamed)).isTrue();
        assertThat(owners.owners(cid(1)))
                .extracting(owner -> owner.terms().name())
                .containsExactly("new");
    }
}
