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
package org.pinion.cluster.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.internal.SelfService;

/** The trash brings back the versions of named pins and of sites by their names. */
@Tag("slow")
class VersionUndoTest extends OwnersFixture {
    private static final Cid Z = cid(3);

    @BeforeEach
    void allowSelfService() {
        cluster.peers.forEach(peer -> peer.process().services.put(SelfService.class, new SelfService(false, true, 5)));
    }

    private void replace(Caller user, Cid cid, int keep) {
        a.as(user).replace(pin(cid, options -> options.name("nightly")), keep);
        store(cid);
    }

    private void publish(SimulatedClient client, Cid cid, int keep) {
        client.lines("NamePublish", "name=site", "cid=" + cid, "keep=" + keep, "no-check=true");
        store(cid);
    }

    private Instant mark() {
        cluster.run(Duration.ofSeconds(2));
        Instant now = cluster.now();
        cluster.run(Duration.ofSeconds(2));
        return now;
    }

    /** The content of the kept versions, beginning with the live one. */
    private List<Cid> kept(SimulatedClient client, String name) {
        cluster.settle();
        return client.lines("VersionList", "name=" + name).stream()
                .filter(row -> List.of("live", "kept").contains(row.get("state")))
                .map(row -> Cid.parse(row.get("cid").toString()))
                .distinct()
                .toList();
    }

    private static List<String> restore(SimulatedClient client, String... parameters) {
        return client.column("message", "TrashRestore", parameters);
    }

    private static String firstLine(SimulatedClient client, String... parameters) {
        return ((Cursor<?>) client.call("TrashRestore", parameters)).take(1).toString();
    }

    @Test
    void aUserRestoresTheVersionsThatTheyHaveRemovedWithinTheQuota() {
        replace(ALICE, X, 2);
        replace(ALICE, Y, 0);
        a.as(ALICE).call("VersionRemove", "name=nightly");
        assertGone(Y);

        assertThatThrownBy(() -> restore(b.as(BOB), "pin=nightly")).hasMessageContaining("has no pin");
        b.operator().call("SetQuota", "user=alice", "bytes=1");
        assertThat(firstLine(b.as(ALICE), "pin=nightly")).contains("the quota of alice is exceeded");
        b.operator().call("SetQuota", "user=alice", "bytes=" + (cluster.content.size(X) + cluster.content.size(Y)));
        restore(b.as(ALICE), "pin=nightly");

        assertThat(kept(c.as(ALICE), "nightly")).containsExactly(Y, X);
        assertThat(c.as(ALICE).column("version", "VersionList", "name=nightly")).containsExactly("v2", "v1");
        assertOwners(X, "version nightly");
    }

    @Test
    void aReleasedVersionReturnsToItsUserBesideTheLiveOne() {
        replace(ALICE, X, 1);
        replace(ALICE, Y, 0);
        assertGone(X);

        assertThat(restore(b.as(ALICE), "pin=nightly"))
                .singleElement()
                .asString()
                .contains("plain pin");

        assertOwners(X, "request alice");
        assertThat(kept(c.as(ALICE), "nightly")).containsExactly(Y);
    }

    @Test
    void aManagerReturnsAReleasedVersionToItsUser() {
        replace(ALICE, X, 1);
        replace(ALICE, Y, 0);
        assertGone(X);

        restore(b.operator(), "pin=nightly");

        assertOwners(X, "request alice");
        assertThat(kept(c.as(ALICE), "nightly")).containsExactly(Y);
    }

    @Test
    void aNameGoesBackToATimeAndForwardAgainWithoutTouchingAnothersName() {
        Instant beforeAll = mark();
        replace(ALICE, X, 1);
        Instant good = mark();
        replace(ALICE, Y, 0);
        replace(BOB, Z, 1);
        Instant bad = mark();

        restore(b.as(ALICE), "pin=nightly", "as-of=" + good, "dry-run=true");
        assertThat(kept(c.as(ALICE), "nightly")).containsExactly(Y);
        restore(b.as(ALICE), "pin=nightly", "as-of=" + good);
        assertThat(kept(c.as(ALICE), "nightly")).containsExactly(X);
        assertOwners(X, "version nightly");

        restore(b.operator(), "pin=nightly", "user=alice", "as-of=" + beforeAll);
        assertThat(kept(c.as(ALICE), "nightly")).isEmpty();
        restore(b.operator(), "pin=nightly", "user=alice", "as-of=" + bad);
        assertThat(kept(c.as(ALICE), "nightly")).containsExactly(Y);
        assertThat(kept(c.as(BOB), "nightly")).containsExactly(Z);
    }

    @Test
    void aNameDoesNotGoBackToContentThatIsGone() {
        replace(ALICE, X, 1);
        Instant good = mark();
        replace(ALICE, Y, 0);
        assertGone(X);
        a.operator().lines("TrashEmpty");
        cluster.settle();

        assertThatThrownBy(() -> restore(b.as(ALICE), "pin=nightly", "as-of=" + good))
                .hasMessageContaining("cannot be restored");

        assertThat(kept(c.as(ALICE), "nightly")).containsExactly(Y);
    }

    @Test
    void aSiteGoesBackToATimeAlsoAfterItsRemoval() {
        publish(a.as(ALICE), X, 1);
        Object address = ((Map<?, ?>) a.as(ALICE).call("NameGet", "name=site")).get("path");
        Instant good = mark();
        publish(a.as(ALICE), Y, 1);
        Instant bad = mark();

        assertThatThrownBy(() -> restore(b.as(BOB), "pin=site@alice", "as-of=" + good))
                .isInstanceOf(ClusterException.class);
        restore(b.as(ALICE), "pin=site@alice", "as-of=" + good);
        assertThat(kept(c.as(ALICE), "site")).containsExactly(X);

        a.as(ALICE).call("VersionRemove", "name=site");
        assertGone(X);
        restore(b.as(ALICE), "pin=site@alice", "as-of=" + bad);
        assertThat(kept(c.as(ALICE), "site")).containsExactly(Y);
        assertThat(((Map<?, ?>) c.as(ALICE).call("NameGet", "name=site")).get("path"))
                .isEqualTo(address);
    }

    @Test
    void aReleasedVersionOfASiteReturnsUnderANameThatDoesNotHideTheSite() {
        publish(a.operator(), X, 1);
        publish(a.operator(), Y, 1);
        assertGone(X);

        restore(b.operator(), "pin=site");

        assertOwners(X, "operator");
        assertThat(c.pin(X).orElseThrow().options().name()).isEqualTo("site@v1");
        assertThat(kept(c.operator(), "site")).containsExactly(Y);
    }

    @Test
    void theVersionsCommandsWorkForASite() {
        List.of(X, Y, Z).forEach(cid -> publish(a.operator(), cid, 3));
        assertThat(b.operator().lines("VersionList")).isEmpty();
        assertThat(b.operator().column("version", "VersionList", "site=true")).containsExactly("v3", "v2", "v1");
        assertThat(b.as(BOB).lines("VersionList", "site=true")).isEmpty();
        assertThat(kept(b.as(BOB), "site")).isEmpty();
        assertThatThrownBy(() -> b.as(BOB).call("VersionRemove", "name=site", "site=true"))
                .isInstanceOf(ClusterException.class);
        assertThatThrownBy(() -> b.operator().call("VersionRemove", "name=site", "version=v3"))
                .hasMessageContaining("is the live version");

        b.operator().call("VersionRemove", "name=site", "version=v2");
        assertGone(Y);
        b.operator().lines("VersionRollback", "name=site");
        assertThat(kept(c.operator(), "site")).containsExactly(X, Z);

        restore(b.operator(), "pin=" + Y);
        assertThat(kept(c.operator(), "site")).containsExactly(X, Z, Y);
    }

    @Test
    void theNameOfAPinComesBeforeThatOfASiteEvenAfterItsRemoval() {
        publish(a.operator(), X, 1);
        a.operator().replace(pin(Y, options -> options.name("site")), 1);
        assertThat(kept(b.operator(), "site")).containsExactly(Y);

        b.operator().call("VersionRemove", "name=site");
        assertThatThrownBy(() -> b.operator().call("VersionRemove", "name=site"))
                .hasMessageContaining("--site");
        assertOwners(X, "name site");

        b.operator().call("VersionRemove", "name=site", "site=true");
        assertGone(X);
    }

    @Test
    void aHandoverMovesNamesAndSitesUnlessTheHeirHasThem() {
        replace(ALICE, X, 2);
        replace(ALICE, Y, 0);
        publish(a.as(ALICE), Z, 1);
        Object address = ((Map<?, ?>) a.as(ALICE).call("NameGet", "name=site")).get("path");
        replace(BOB, cid(4), 1);
        Claims claims = b.get(Claims.class);

        assertThat(claims.handOver("alice", "bob")).singleElement().asString().contains("nightly", "bob has that name");
        a.as(BOB).call("VersionRemove", "name=nightly");
        cluster.settle();
        assertThat(claims.handOver("alice", "bob")).isEmpty();

        assertThat(kept(c.as(BOB), "nightly")).containsExactly(Y, X);
        assertThat(kept(c.as(ALICE), "nightly")).isEmpty();
        assertOwners(X, "version nightly");
        assertOwners(Z, "name site@bob");
        assertThat(((Map<?, ?>) c.as(BOB).call("NameGet", "name=site")).get("path"))
                .isEqualTo(address);
        assertThatThrownBy(() -> restore(b.as(ALICE), "pin=nightly")).hasMessageContaining("has no pin");
    }

    @Test
    void theAttemptOfADeadPeerKeepsItsPinForItsWholeTimeEvenIfThatPeersClockIsBehind() {
        a.clockOffset = Duration.ofHours(-1);
        Cursor<?> publish = (Cursor<?>) a.operator()
                .call(
                        "NamePublish",
                        "name=site",
                        "cid=" + X,
                        "no-check=true",
                        "wait-timeout=10m",
                        "replication-min=3",
                        "replication-max=3");
        cluster.content.withdrawn.add(X);
        assertThat(publish.next()).isNotNull();
        cluster.run(Duration.ofSeconds(5));
        a.kill();

        cluster.run(Duration.ofMinutes(8));
        assertThat(b.pin(X)).isPresent();
        cluster.run(Duration.ofMinutes(5));
        assertThat(b.pin(X)).isEmpty();
    }

    @Test
    void aPublishDoesNotReplaceOneThatBeganLater() {
        Cursor<?> slow = (Cursor<?>) a.operator().call("NamePublish", "name=site", "cid=" + X, "no-check=true");
        mark();
        publish(b.operator(), Y, 3);

        assertThatThrownBy(() -> SimulatedCluster.drain(slow))
                .hasMessageContainingAll("has overtaken this one", Y.toString());
        assertThatThrownBy(() -> a.operator()
                        .lines("NamePublish", "name=site", "cid=" + X, "no-check=true", "elapsed=1h", "seen=0"))
                .hasMessageContaining("has overtaken this one");

        assertThat(kept(c.operator(), "site")).containsExactly(Y);
        assertGone(X);
    }

    @Test
    void aPublishReplacesOneThatBeganEarlierOrThatItHasSeen() {
        Cursor<?> earlier = (Cursor<?>) a.operator().call("NamePublish", "name=site", "cid=" + X, "no-check=true");
        mark();
        Cursor<?> later = (Cursor<?>) b.operator().call("NamePublish", "name=site", "cid=" + Y, "no-check=true");
        mark();
        SimulatedCluster.drain(earlier);
        cluster.settle();
        SimulatedCluster.drain(later);
        assertThat(kept(c.operator(), "site")).startsWith(Y);

        Object seen = ((Map<?, ?>) c.operator().call("NameGet", "name=site")).get("sequence");
        c.operator().lines("NamePublish", "name=site", "cid=" + Z, "no-check=true", "elapsed=1h", "seen=" + seen);
        assertThat(kept(c.operator(), "site")).startsWith(Z);
    }
}
