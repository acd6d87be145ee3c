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
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.access.Role;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.claim.UndoRules;
import org.pinion.toolkit.internal.SelfService;

class RequestUndoTest extends RequestRecordsFixture {
    private static final Pin HELD = TrackerFakes.on(1, TrackerFakes.SELF);

    private static final Caller ALICE = Caller.user("alice", Role.OWN, "");

    private final UndoRules rules = kind.undo().orElseThrow();

    @BeforeEach
    void letUsersRestore() {
        registry.put(SelfService.class, new SelfService(false, true, 0));
    }

    private List<Request> unpin() {
        return new OwnUnpins(services, changes).unpin("alice", cid(1), any -> true);
    }

    private Claim claimOf(Request request) {
        return kind.present(records.table()
                .find(RequestRecords.claimKey(request.cid(), request.version()))
                .orElseThrow());
    }

    private UndoRules.Standing standing(Request request) {
        return rules.standing(claimOf(request));
    }

    private String restore(Request request, Caller caller, boolean isDryRun) {
        return rules.restore(claimOf(request), new UndoRules.Restore(HELD, List.of(), false, caller, isDryRun, false));
    }

    @Test
    void anUnpinCanBeUndoneByItsUserUntilTheContentIsPinnedAgain() {
        Request request = put(request("alice", 1)
                .withOptions(PinOptions.builder().name("report").build()));
        put("bob", 1);
        assertThat(unpin()).hasSize(1);

        assertThat(claimOf(request))
                .extracting(Claim::user, Claim::label, Claim::end)
                .containsExactly("alice", "report", new ClaimEnd(now(), ClaimEnd.Reason.DELETED));
        assertThat(standing(request)).isEqualTo(UndoRules.Standing.FREE);
        put("alice", 1);
        assertThat(standing(request)).isEqualTo(UndoRules.Standing.OBSOLETE);
    }

    @Test
    void anUnpinIsOneCommit() {
        put("alice", 1);
        List<RecordCommit> commits = new ArrayList<>();
        registry.put(
                RecordCommits.class, stub(RecordCommits.class, Map.of("isBehind", none -> false, "commit", commit -> {
                    commits.add((RecordCommit) commit[0]);
                    return stored.commit((RecordCommit) commit[0]);
                })));

        unpin();

        assertThat(commits)
                .singleElement()
                .satisfies(commit -> assertThat(commit.writes())
                        .map(RecordCommit.Write::table)
                        .contains(ClaimTable.LIVE, ClaimTable.ENDS));
    }

    @Test
    void requestsThatExceedOneCommitAllEnd() {
        Pin large = Pin.of(
                cid(1),
                PinOptions.builder()
                        .metadata(Map.of("text", "x".repeat(59_000)))
                        .build());
        IntStream.rangeClosed(1, 5)
                .forEach(number -> put(new Request("alice", number, number, Request.Kind.SERVICE, large, 0, "")));

        assertThat(unpin()).hasSize(5);

        assertThat(users(1)).isEmpty();
    }

    @Test
    void aRestoredRequestHasItsSizeButNoExpiryThatHasPassed() {
        Request request = put(putExpiring("alice", 1, -1).withSize(500));
        unpin();

        assertThat(restore(request, ALICE, false)).isEqualTo("it has no expiry now");
        assertThat(restore(request, ALICE, false)).isEmpty();

        assertThat(records.of(cid(1)))
                .singleElement()
                .matches(back -> back.size() == 500 && back.pin().options().expireAt() == null);
        assertThat(claimOf(request).end().reason().isUsersOwn()).isFalse();
    }

    @Test
    void ofTwoVersionsOfARequestTheNewerReturnsBesideTheOtherRequests() {
        Request other = put(new Request("alice", 1, 1, Request.Kind.SERVICE, HELD, 0, ""));
        Request older = put("alice", 1);
        Request newer = put("alice", 1);
        unpin();

        assertThatThrownBy(() -> restore(older, ALICE, false)).hasMessageContaining("a newer version");
        restore(newer, ALICE, false);
        assertThat(claimOf(other).end().reason()).isEqualTo(ClaimEnd.Reason.DELETED);
        restore(other, ALICE, false);

        assertThat(records.of(cid(1))).extracting(Request::created).containsExactly(1L, newer.created());
    }

    @Test
    void onlyAnUnpinUnderSelfServiceIsTheUsersOwn() {
        registry.remove(SelfService.class);
        Request unpinned = put("alice", 1);
        unpin();
        Request expired = putExpiring("alice", 2, -1);
        Request refused = put(request("alice", 3).refused("too large"));
        records.end(List.of(expired, refused), ClaimEnd.Reason.UNKNOWN);

        assertThat(Stream.of(unpinned, expired, refused)
                        .map(request -> claimOf(request).end().reason()))
                .containsExactly(ClaimEnd.Reason.UNKNOWN, ClaimEnd.Reason.EXPIRED, ClaimEnd.Reason.FAILED);
        assertThat(claimOf(refused).type()).isEqualTo(Claim.Type.INTERNAL);
    }

    @Test
    void aUserCannotUndoAnOperatorsUnpinOfARestoredRequest() {
        Request request = put("alice", 1);
        unpin();
        restore(request, ALICE, false);
        Request restored = records.of(cid(1)).get(0);
        records.end(List.of(restored), ClaimEnd.Reason.UNKNOWN);

        assertThat(standing(request)).isEqualTo(UndoRules.Standing.OBSOLETE);
        assertThat(claimOf(restored).end().reason().isUsersOwn()).isFalse();
    }

    @Test
    void aFailedWriteEndsWithoutAnythingToRestore() {
        hasQuorum = false;
        assertThatThrownBy(() -> changes.pin(ALICE, new RequestChanges.Wish(Pin.of(cid(1), PinOptions.NONE), null)))
                .hasMessageContaining("no quorum");

        assertThat(records.ends(cid(1), 0).take(2)).singleElement().satisfies(end -> {
            Claim failed = claimOf(request("alice", 1)
                    .withVersion(Request.versionOf(end.claim().key())));
            assertThat(failed.end().reason()).isEqualTo(ClaimEnd.Reason.FAILED);
            assertThat(failed.type()).isEqualTo(Claim.Type.INTERNAL);
        });
    }

    @Test
    void aFailedRestoreCanBeRepeated() {
        Request request = put("alice", 1);
        unpin();
        hasQuorum = false;
        assertThatThrownBy(() -> restore(request, ALICE, false)).hasMessageContaining("no quorum");

        hasQuorum = true;
        restore(request, ALICE, false);

        assertThat(users(1)).containsExactly("alice");
    }

    @Test
    void theQuotaLimitsAUsersRestoreButNotAManagersAndADryRunOnlyChecks() {
        Request request = put("alice", 1);
        unpin();
        services.quotas().set("alice", new Quota(Quota.UNLIMITED, 0, Quota.UNLIMITED));
        Caller manager = Caller.user("max", Role.MANAGE, "");

        assertThatThrownBy(() -> restore(request, ALICE, true)).isInstanceOf(QuotaExceededException.class);
        assertThatThrownBy(() -> restore(request, ALICE, false)).isInstanceOf(QuotaExceededException.class);
        restore(request, manager, true);
        assertThat(users(1)).isEmpty();
        restore(request, manager, false);
        assertThat(users(1)).containsExactly("alice");
    }

    @Test
    void anotherRequestOfTheUserDoesNotStandInForTheEndedOne() {
        Request request = put("alice", 1);
        unpin();
        put(new Request("alice", 1, 1, Request.Kind.SERVICE, HELD, 0, ""));

        assertThat(standing(request)).isEqualTo(UndoRules.Standing.FREE);
    }

    @Test
    void aRequestThatWasHandedOverNeverReturnsToItsFormerUser() {
        Request request = put("alice", 1);
        kind.handOver("alice", "bob");
        assertThat(users(1)).containsExactly("bob");
        assertThat(rules.revive(claimOf(request), now())).isTrue();
        assertThat(users(1)).containsExactly("bob");

        records.end(records.of(cid(1)), ClaimEnd.Reason.UNKNOWN);

        assertThat(standing(request)).isEqualTo(UndoRules.Standing.OBSOLETE);
    }
}
