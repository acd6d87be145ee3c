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
import static org.pinion.itests.simulator.SimulatedCluster.await;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.SearchText;
import org.pinion.spi.state.internal.PinFinder;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.toolkit.internal.SelfService;
import org.pinion.toolkit.internal.VersionedAdder;

/** The name of {@code add --replace} is an owner beside the others, and has versions. */
@Tag("slow")
class PinVersionsTest extends OwnersFixture {
    private static final Cid Z = cid(3);
    private static final VersionedAdder.Options USUAL = new VersionedAdder.Options(0, false, "20s", null);

    private static Pin nightly(Cid cid) {
        return named(cid, "nightly");
    }

    private static Pin named(Cid cid, String name) {
        return pin(cid, options -> options.name(name));
    }

    private static Cursor<PublishProgress> begin(SimulatedClient client, Cid cid) {
        return client.beginReplace(
                new SimulatedUpload(nightly(cid), false), nightly(cid).options(), USUAL);
    }

    private static List<Cid> found(SimulatedClient client, String name) {
        return client.service(PinIndexes.class).named(name).map(Pin::cid).take(10);
    }

    private List<String> history() {
        cluster.settle();
        return c.operator().lines("VersionList", "name=nightly").stream()
                .map(row -> row.get("version") + " " + row.get("state") + " "
                        + TrackerFakes.number(Cid.parse(row.get("cid").toString())))
                .toList();
    }

    @Test
    void contentWithAnotherNameSurvivesAndIsFoundByBoth() {
        for (SimulatedClient client : List.of(a.operator(), a.as(ALICE))) {
            client.pin(named(X, "year-end"));
            client.replace(nightly(X), 0);
            assertThat(List.of("year-end", "nightly"))
                    .allSatisfy(name -> assertThat(found(client, name)).containsExactly(X));
            assertThat(client.service(PinFinder.class)
                            .search(PinQuery.ALL, SearchText.of("NIGHT"), PinOrder.NEWEST_FIRST, null)
                            .take(10))
                    .extracting(pin -> pin.options().name())
                    .containsExactly("nightly");

            client.replace(nightly(Y), 0);

            assertThat(found(client, "nightly")).containsExactly(Y);
            assertThat(found(client, "year-end")).containsExactly(X);
        }
        assertOwners(X, "operator", "request alice");
        assertOwners(Y, "version nightly", "version nightly");
        assertThat(b.as(BOB).list()).isEmpty();
        assertThat(b.as(BOB).lines("VersionList")).isEmpty();
    }

    @Test
    void theLastVersionsStayAndCanBeRolledBack() {
        a.operator().replace(nightly(X), 2);
        a.operator().replace(nightly(Y), 0);
        assertThat(a.operator().replace(nightly(Z), 0).message()).contains("(v3)", "released " + X);
        assertGone(X);

        b.operator().lines("VersionRollback", "name=nightly");

        assertThat(history()).containsExactly("v4 live 2", "v3 kept 3", "v2 kept 2", "v1 released 1");
        assertThatThrownBy(() -> b.operator().lines("VersionRollback", "name=nightly", "version=v1"))
                .hasMessageContaining("has released v1");
        assertThatThrownBy(() -> b.as(ALICE).call("VersionRemove", "name=nightly", "operator=true"))
                .hasMessageContaining("role manage");
        b.operator().call("VersionRemove", "name=nightly");
        assertGone(Y);
        assertGone(Z);
    }

    @Test
    void theFirstRunTakesOverOnlyItsOwnUsersPinsOfThatName() {
        a.operator().pin(nightly(X));
        a.as(ALICE).pin(nightly(X));
        a.as(BOB).pin(nightly(X));
        store(X);

        b.operator().replace(nightly(Y), 2);
        assertThat(history()).containsExactly("v2 live 2", "v1 kept 1");
        b.as(ALICE).replace(nightly(Y), 0);
        assertOwners(X, "request bob", "version nightly");

        b.operator().pin(nightly(Y));
        b.operator().replace(nightly(Z), 1);
        assertOwners(X, "request bob");
        assertOwners(Y, "operator", "version nightly");
    }

    @Test
    void emptyContentReplacesOtherContentOnlyOnRequest() {
        AddSource empty = () ->
                new AddSource.Entry(Y.toString(), AddSource.Kind.FILE, InputStream.nullInputStream(), Optional.empty());
        a.operator().replace(nightly(X), 0);

        assertThatThrownBy(() -> a.operator().beginReplace(empty, nightly(Y).options(), USUAL))
                .hasMessageContainingAll("is empty", "--allow-empty");
        assertThatThrownBy(() -> a.operator()
                        .lines("VersionAdd", "name=nightly", "cid=QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn"))
                .hasMessageContaining("is empty");
        assertThat(history()).containsExactly("v1 live 1");

        a.operator()
                .beginReplace(empty, nightly(Y).options(), new VersionedAdder.Options(0, true, "", null))
                .forEach(report -> {});
        assertGone(X);
    }

    @Test
    void theQuotaCountsWhatRemainsAfterwards() {
        a.operator().call("SetQuota", "user=alice", "bytes=1500", "pins=1");
        a.as(ALICE).pin(nightly(X));
        store(X);

        a.as(ALICE).replace(nightly(Y), 0);
        a.as(ALICE).replace(nightly(Z), 0);
        a.as(ALICE).replace(nightly(Z), 2);

        assertThatThrownBy(() -> a.as(ALICE).replace(nightly(Y), 2))
                .isInstanceOfSatisfying(
                        ClusterException.class,
                        refusal -> assertThat(refusal.httpStatus()).isEqualTo(403));
        assertThatThrownBy(() -> a.as(ALICE).pin(pin(Y))).hasMessageContaining("1 of 1 allowed pins");
        a.operator().call("SetQuota", "user=alice", "pins=5");
        assertThatThrownBy(() -> a.as(ALICE).replace(nightly(Y), 2)).hasMessageContaining("1000 of 1500 allowed bytes");
        assertThat(a.as(ALICE).list()).extracting(Pin::cid).containsExactly(Z);
    }

    @Test
    void ofConcurrentRunsOneWinsAndTheOtherIsTold() {
        a.operator().replace(nightly(X), 0);
        cluster.settle();

        List<CompletableFuture<PublishProgress>> runs = List.of(
                a.process().call(() -> a.operator().replace(nightly(Y), 0)),
                b.process().call(() -> b.operator().replace(nightly(Z), 0)));
        cluster.runUntil(Duration.ofMinutes(1), () -> runs.stream().allMatch(CompletableFuture::isDone));

        int loser = runs.get(0).isCompletedExceptionally() ? 0 : 1;
        Cid winner = runs.get(1 - loser).join().cid();
        assertThatThrownBy(runs.get(loser)::join).hasMessageContainingAll("overtaken", winner.toString());
        cluster.settle();
        assertThat(c.operator().list()).extracting(Pin::cid).containsExactly(winner);
    }

    @Test
    void aClientOrAPeerThatDiesLeavesTheNameAsItWas() {
        a.operator().replace(nightly(X), 0);

        begin(a.operator(), Y).close();
        assertGone(Y);
        begin(b.operator(), Z);
        cluster.run(Duration.ofSeconds(1));
        b.kill();
        b.start();
        cluster.run(Duration.ofMinutes(2));

        assertGone(Z);
        assertThat(history()).containsExactly("null failed 3", "null failed 2", "v1 live 1");
    }

    @Test
    void theOldVersionStaysUntilTheNewOneIsStored() {
        a.operator().replace(nightly(X), 0);
        cluster.content.withdrawn.add(Y);

        assertThatThrownBy(() -> a.operator().lines("VersionAdd", "name=nightly", "cid=" + Y, "wait-timeout=10s"))
                .hasMessageContainingAll("was not changed", "waiting for peer");

        assertOwners(X, "version nightly");
        assertGone(Y);
    }

    @Test
    void anUnpinEndsAVersionWithoutRevivingAReleasedOneAndARestoreUndoesIt() {
        a.as(ALICE).replace(nightly(X), 0);
        a.as(ALICE).replace(nightly(Y), 0);
        store(Y);

        b.operator().unpin(Y);
        assertGone(Y);
        assertThat(a.as(ALICE).list()).isEmpty();

        b.operator().lines("TrashRestore", "pin=" + Y);
        assertOwners(Y, "version nightly");
        a.as(ALICE).unpin(Y);
        assertGone(Y);
    }

    @Test
    void aUserRestoresAReplacedVersionAsAPlainPin() {
        cluster.peers.forEach(peer -> peer.process().services.put(SelfService.class, new SelfService(false, true, 0)));
        a.as(ALICE).replace(nightly(X), 0);
        store(X);
        a.as(ALICE).replace(nightly(Y), 0);
        assertGone(X);

        b.as(ALICE).lines("TrashRestore", "pin=nightly");
        b.as(ALICE).replace(nightly(Z), 0);

        assertOwners(X, "request alice");
    }

    @Test
    void aVersionExpiresUnlessItIsEditedAndLeavesItsNameWhenItIsRenamed() {
        SimulatedClient alice = a.as(ALICE);
        for (Cid cid : List.of(X, Y)) {
            alice.replace(pin(cid, options -> options.name("nightly").expireAt(cluster.in(Duration.ofSeconds(30)))), 2);
        }
        await(alice.service(PinMerger.class).edit(Pin.of(Y, PinOptions.NONE), new PinMerge(Set.of("expire-at"), true)));
        cluster.run(Duration.ofMinutes(1));
        assertThat(history()).containsExactly("v2 live 2", "v1 released 1");
        assertGone(X);

        await(alice.service(PinMerger.class).edit(named(Y, "year-end"), PinMerge.KEEP));
        alice.replace(nightly(Z), 1);

        assertOwners(Y, "request alice");
        a.operator().call("EndRequests", "user=alice");
        assertGone(Z);
    }

    @Test
    void aPeerWithoutTheBundleHoldsTheContentAndRemovesNothing() {
        c.process().stop(Feature.PIN_NAMES);
        a.operator().replace(pin(X, options -> options.name("nightly").replication(-1, -1)), 0);
        cluster.settle();

        c.as(BOB).pin(pin(X));
        c.as(BOB).unpin(X);
        cluster.settle();

        assertThat(c.node.pins).containsKey(X);
        assertThat(a.pin(X)).isPresent();
    }

    @Test
    void aRoleThatCannotUnpinCannotReplace() {
        assertThatThrownBy(() -> a.as(Caller.user("ci", Role.ADD, "")).replace(nightly(X), 0))
                .hasMessageContaining("needs the role own");
        assertThat(cluster.content.holders(X)).isEmpty();
    }
}
