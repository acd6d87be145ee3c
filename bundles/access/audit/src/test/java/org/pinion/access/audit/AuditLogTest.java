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
package org.pinion.access.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.TrackerFakes.OTHER;
import static org.pinion.itests.testkit.fakes.TrackerFakes.SELF;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;

/** What the logs of two peers keep, and how they are searched together. */
class AuditLogTest implements PeerQueries, PeerNames, TrustPolicy {
    private static final PeerId DEAD = TrackerFakes.peer(3);
    private static final PeerId GO_PEER = TrackerFakes.peer(4);
    private static final PeerId UNTRUSTED = TrackerFakes.peer(5);
    private static final Caller ADMIN = Caller.user("root", Role.ADMIN, "token laptop");
    private static final Caller ALICE = Caller.user("alice", Role.OWN, "token ci");
    private static final Caller OPEN_API = Caller.operator("", "");

    private final AuditPeer first = new AuditPeer();
    private final AuditPeer second = new AuditPeer();
    private final List<PeerId> members = new ArrayList<>(List.of(SELF, OTHER));

    @BeforeEach
    void connect() {
        first.services.put(PeerQueries.class, this);
        first.services.put(PeerNames.class, this);
        first.services.put(TrustPolicy.class, this);
    }

    private static void record(AuditPeer peer, Caller caller, String action, String target, int status) {
        peer.log.record(new AuditEntry(caller, "192.0.2.7", "restapi", action, target, status, ""));
    }

    private void advance(Duration time) {
        first.executors.advance(time);
        second.executors.advance(time);
    }

    private List<Map<?, ?>> rows(String endpoint, Map<String, String> parameters) throws Exception {
        List<Map<?, ?>> rows = new ArrayList<>();
        first.call(endpoint, parameters, rows);
        return rows;
    }

    private List<String> found(String field, Map<String, String> filter) throws Exception {
        return rows("AuditSearch", filter).stream()
                .map(row -> String.valueOf(row.get(field)))
                .toList();
    }

    @Test
    void anEntrySaysWhoDidWhatAndSurvivesARestart() throws Exception {
        first.log.record(new AuditEntry(ALICE, "192.0.2.7", "pinsvcapi", "Unpin", "bafy1", 403, "not yours"));
        first.restart();

        assertThat(rows("AuditSearch", Map.of()))
                .singleElement()
                .hasToString("{time=2026-01-01T00:00:00.000Z, peer=" + SELF + ", peername=first, user=alice, role=own,"
                        + " credential=token ci, remote=192.0.2.7, api=pinsvcapi, action=Unpin, target=bafy1,"
                        + " message=not yours, result=refused, status=403}");
    }

    @Test
    void thePagesOfAllPeersAreMergedByTime() throws Exception {
        int count = 4_000;
        for (int i = 0; i < count; i++) {
            record(i % 5 == 0 ? second : first, i % 2 == 0 ? ADMIN : ALICE, "Pin", "" + i, 200);
            advance(Duration.ofMillis(1));
        }

        assertThat(found("target", Map.of()))
                .isEqualTo(IntStream.range(0, count)
                        .mapToObj(i -> "" + (count - 1 - i))
                        .toList());
        assertThat(found("target", Map.of("limit", "3"))).containsExactly("3999", "3998", "3997");
    }

    @Test
    void everyFilterNarrowsTheSearch() throws Exception {
        record(first, ALICE, "Pin", "one", 200);
        advance(Duration.ofHours(2));
        record(second, ADMIN, "UnpinPath", "two", 500);

        assertThat(found("target", Map.of("user", "alice"))).containsExactly("one");
        assertThat(found("target", Map.of("action", "unpin"))).containsExactly("two");
        assertThat(found("target", Map.of("target", "on"))).containsExactly("one");
        assertThat(found("target", Map.of("result", "failed"))).containsExactly("two");
        assertThat(found("target", Map.of("since", "1h"))).containsExactly("two");
        assertThat(found("target", Map.of("until", "2026-01-01T01:00:00Z"))).containsExactly("one");
        assertThat(found("target", Map.of("peer", OTHER.toString()))).containsExactly("two");
        assertThatThrownBy(() -> found("target", Map.of("since", "yesterday")))
                .hasMessageContaining("must be a duration");
    }

    @Test
    void aSearchNamesThePeersThatDidNotAnswerAndAnExportFails() throws Exception {
        members.addAll(List.of(DEAD, GO_PEER, UNTRUSTED));
        record(first, ALICE, "Pin", "one", 200);

        assertThat(found("result", Map.of("limit", "1"))).containsExactly("missing", "missing", "ok");
        assertThat(found("peer", Map.of())).containsExactly(DEAD.toString(), GO_PEER.toString(), SELF.toString());
        List<Map<?, ?>> exported = new ArrayList<>();
        assertThatThrownBy(() -> first.call("AuditExport", Map.of(), exported))
                .hasMessageStartingWith("the export lacks the entries of " + DEAD + ";");
        assertThat(exported).filteredOn(row -> row.containsKey("entry")).hasSize(1);
    }

    @Test
    void floodsDisplaceOnlyTheirOwnKind() throws Exception {
        record(first, ADMIN, "TokenCreate", "ci", 200);
        record(first, ALICE, "Unpin", "one", 200);
        for (int i = 0; i < 10_000; i++) {
            record(first, Caller.ANONYMOUS, "Pin", "x", 401);
            record(first, ALICE, "Pin", "x", 403);
            if (i % 1000 == 0) {
                advance(AuditJobs.LINGER);
            }
        }

        assertThat(found("action", Map.of("result", "ok"))).containsExactlyInAnyOrder("TokenCreate", "Unpin");
        assertThat(found("message", Map.of("result", "dropped")))
                .isNotEmpty()
                .allMatch(text -> text.contains("anonymous"));
        assertThat(first.log.problems()).isEmpty();

        for (int i = 0; i < 10_000; i++) {
            record(first, ALICE, "Pin", "x", 200);
        }
        assertThat(found("action", Map.of("user", "root"))).containsExactly("TokenCreate");
        assertThat((Long) rows("AuditStatus", Map.of()).get(0).get("bytes")).isBetween(500_000L, 610_000L);
    }

    @Test
    void oldEntriesGoAlsoWhenNothingIsWritten() throws Exception {
        record(first, ADMIN, "Pin", "old", 200);
        advance(Duration.ofHours(24));
        record(first, ADMIN, "Pin", "new", 200);
        first.restart();
        advance(Duration.ofHours(26));

        assertThat(found("target", Map.of())).containsExactly("new");
    }

    @Test
    @Tag("slow")
    void onAFullDiskEntriesWaitAndTheRestIsCounted() throws Exception {
        first.diskFull = true;
        for (int i = 0; i < AuditCategory.USER.maxBuffered() + 7; i++) {
            record(first, ALICE, "Pin", "" + i, 200);
        }
        record(first, ADMIN, "UserRemove", "alice", 200);
        advance(AuditJobs.LINGER);
        assertThat(first.log.problems())
                .extracting(Problem::code)
                .containsExactly("audit-unwritable", "audit-entries-dropped");

        first.diskFull = false;
        advance(AuditJobs.RETRY);
        assertThat(first.log.problems()).extracting(Problem::code).containsExactly("audit-entries-dropped");
        first.restart();
        assertThat(found("action", Map.of("user", "root"))).containsExactly("UserRemove");
        assertThat(found("message", Map.of("result", "dropped")))
                .singleElement()
                .asString()
                .startsWith("7 entries");
        assertThat(rows("AuditStatus", Map.of()).get(0).get("dropped")).isEqualTo(7L);
    }

    @Test
    void anOpenApiIsRecordedOnceThereAreUsers() {
        assertThat(first.log.records(OPEN_API)).isFalse();
        assertThat(first.log.records(Caller.operator("", "shell"))).isTrue();
        assertThat(first.log.records(Caller.ANONYMOUS)).isTrue();

        first.log.addAuthenticator(new Authenticator() {
            @Override
            public String name() {
                return "tokens";
            }

            @Override
            public boolean isInUse() {
                return true;
            }

            @Override
            public Optional<Caller> authenticate(String bearerToken, Exchange.Request request) {
                return Optional.empty();
            }
        });
        assertThat(first.log.records(OPEN_API)).isTrue();
    }

    @Test
    void switchingTheLogOffIsItsLastEntry() throws Exception {
        first.log.modified(AuditPeer.section("off"));
        record(first, ADMIN, "ConfigSet", "access.audit.mode=off", 200);
        record(first, ADMIN, "Pin", "one", 200);

        assertThat(found("action", Map.of())).containsExactly("ConfigSet");
    }

    @Test
    void aChangeOfWhatIsPublicIsRecordedInEveryMode() throws Exception {
        first.log.modified(AuditPeer.section("off"));
        record(first, ADMIN, "BucketSet", "photos", 200);
        record(first, ADMIN, "PublicAccessChanged", "photos", 200);

        assertThat(found("action", Map.of())).containsExactly("PublicAccessChanged");
    }

    @Test
    void secretsAndControlCharactersAreNotStored() throws Exception {
        String secret = "0123456789abcdef".repeat(4);
        Map<String, String> stored = Map.of(
                "https://bob:hunter2@example.org/hook/T0?key=k failed",
                "https://example.org/*** failed",
                "https://bob:hun/ter2@example.org",
                "https://***",
                "no token pinion_00ff_" + secret,
                "no token ***",
                "pinion1_" + secret.substring(9) + " whsec_AAAAAAAA+AAAAAAAA/AA=",
                "*** ***",
                "eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0. " + secret,
                "*** ***",
                "a\nb\033[2J" + (char) 0x9b + (char) 0x202e + "é",
                "a\\u000ab\\u001b[2J\\u009b\\u202eé",
                "x".repeat(600),
                "x".repeat(512) + "...",
                "see https://bob:" + "p".repeat(1 << 20) + "@example.org",
                "see ...");
        stored.keySet().forEach(text -> record(first, ADMIN, "Pin", text, 200));

        assertThat(found("target", Map.of())).containsExactlyInAnyOrderElementsOf(stored.values());
    }

    @Override
    public CompletableFuture<Map<String, Object>> call(
            PeerId peer, String name, Map<String, ?> request, Duration timeout) {
        if (!peer.equals(SELF) && !peer.equals(OTHER)) {
            return CompletableFuture.failedFuture(new ClusterException(
                    peer.equals(GO_PEER) ? ErrorCode.NOT_SUPPORTED : ErrorCode.UNAVAILABLE, "failed"));
        }
        return CompletableFuture.completedFuture((peer.equals(SELF) ? first : second)
                .services
                .part(QueryHandler.class)
                .get()
                .answer(SELF, new HashMap<>(request))
                .next());
    }

    @Override
    public Cursor<Map<String, Object>> stream(PeerId peer, String name, Map<String, ?> request, Duration idleTimeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<PeerId> members() {
        return members;
    }

    @Override
    public List<Member> live() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isAlive(PeerId peer) {
        return !peer.equals(DEAD);
    }

    @Override
    public String name(PeerId peer) {
        return peer.equals(SELF) ? "first" : peer.toString();
    }

    @Override
    public PeerId resolve(String idOrName) {
        return PeerId.parse(idOrName);
    }

    @Override
    public boolean isTrusted(PeerId peer) {
        return !peer.equals(UNTRUSTED);
    }

    @Override
    public void trust(PeerId peer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void distrust(PeerId peer) {
        throw new UnsupportedOperationException();
    }
}
