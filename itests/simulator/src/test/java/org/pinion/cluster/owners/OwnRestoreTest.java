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

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.internal.SelfService;

/** Users undo their own unpins. */
class OwnRestoreTest extends OwnersFixture {
    @BeforeEach
    void allowRestores() {
        allow(true);
    }

    private void allow(boolean restore) {
        cluster.peers.forEach(
                peer -> peer.process().services.put(SelfService.class, new SelfService(false, restore, 0)));
    }

    private String listing(Caller caller, String... parameters) {
        return String.valueOf(c.as(caller).call("TrashList", parameters));
    }

    private void pinAndUnpin(Pin pin) {
        a.as(ALICE).pin(pin);
        store(pin.cid());
        a.as(ALICE).unpin(pin.cid());
        cluster.settle();
    }

    private String restoreFirst(String... parameters) {
        return ((Cursor<?>) b.as(ALICE).call("TrashRestore", parameters))
                .take(1)
                .toString();
    }

    @Test
    @Tag("slow")
    void eachUserOfSharedContentSeesAndRestoresOnlyTheirOwnRequest() {
        b.as(BOB).pin(pin(X, options -> options.name("of-bob")));
        pinAndUnpin(pin(X, options -> options.name("of-alice").metadata(Map.of("k", "v"))));
        String whileBobHasIt = listing(ALICE).replaceAll("(?s)message=.*", "");
        assertThat(listing(BOB)).doesNotContain(X.toString());
        b.as(BOB).unpin(X);
        assertGone(X);

        assertThat(listing(ALICE))
                .startsWith(whileBobHasIt)
                .contains("of-alice")
                .doesNotContain("of-bob", "pinion.");
        assertThatThrownBy(() -> restoreFirst("pin=of-bob")).hasMessageContaining("has no pin");
        assertThat(restoreFirst("pin=of-alice", "dry-run=true")).contains("would restore");
        assertGone(X);
        c.as(ALICE).lines("TrashRestore", "pin=of-alice");
        assertOwners(X, "request alice");
        assertThat(a.as(ALICE).get(X).orElseThrow().options().metadata()).containsEntry("k", "v");
        assertThat(listing(ALICE)).doesNotContain(X.toString());

        a.as(BOB).lines("TrashRestore", "pin=" + X);
        assertOwners(X, "request alice", "request bob");
    }

    @Test
    void neitherAnOperatorsUnpinNorAnothersPinIsVisible() {
        a.as(ALICE).pin(pin(X));
        a.as(BOB).pin(pin(Y));
        store(X);
        a.operator().unpin(X);
        assertGone(X);

        assertThat(listing(ALICE)).contains("No pins found");
        for (Cid cid : List.of(X, Y)) {
            assertThatThrownBy(() -> restoreFirst("pin=" + cid, "force=true")).hasMessageContaining("has no pin");
        }
        allow(false);
        assertThatThrownBy(() -> listing(ALICE)).hasMessageContaining("access.selfservice.restore true");
        assertThatThrownBy(() -> restoreFirst("pin=" + X)).hasMessageContaining("access.selfservice.restore true");
    }

    @Test
    @Tag("slow")
    void aRestoreHasToFitIntoTheQuotaAndConcurrentOnesCountOnce() {
        pinAndUnpin(pin(X));
        b.operator().call("SetQuota", "user=alice", "bytes=" + (cluster.content.size(X) - 1));
        assertThat(restoreFirst("pin=" + X)).contains("the quota of alice is exceeded");
        b.operator().call("SetQuota", "user=alice", "pins=1", "bytes=" + cluster.content.size(X));
        assertGone(X);

        cluster.commitTime = Duration.ofMillis(50);
        List<CompletableFuture<List<String>>> restores = Stream.of(b, c)
                .map(peer -> peer.process().call(() -> peer.as(ALICE).column("restored", "TrashRestore", "pin=" + X)))
                .toList();

        restores.forEach(restore -> assertThat(await(restore)).containsExactly("true"));
        assertOwners(X, "request alice");
    }

    @Test
    @Tag("slow")
    void aRequestOfThePinningServiceKeepsItsIdAndLosesAPassedExpiry() {
        PinRequests requests = a.get(PinRequests.class);
        String id = await(requests.create(ALICE, expiring(X, Duration.ofMinutes(3))))
                .id();
        store(X);
        await(requests.end(ALICE, id));
        cluster.run(Duration.ofMinutes(3));

        assertThat(restoreFirst("since=1h")).contains("no expiry now");
        assertOwners(X, "request alice");
        assertThat(requests.get(ALICE, id)).isPresent();
    }

    @Test
    void anUnpinWithoutACopyNeedsForce() {
        cluster.content.withdrawn.add(X);
        a.as(ALICE).pin(pin(X));
        a.as(ALICE).unpin(X);
        cluster.settle();

        assertThat(restoreFirst("pin=" + X)).contains("no copy is left");
        restoreFirst("pin=" + X, "force=true");
        assertThat(b.as(ALICE).get(X)).isPresent();
    }

    @Test
    void anEmptiedUnpinCannotReturnAndAnOldOneIsForgotten() {
        pinAndUnpin(pin(X));
        a.operator().lines("TrashEmpty");
        assertThatThrownBy(() -> restoreFirst("pin=" + X, "force=true")).hasMessageContaining("the trash has no pin");
        pinAndUnpin(pin(Y));
        assertThat(listing(ALICE)).contains(Y.toString());
        cluster.skip(Duration.ofDays(31));
        assertThat(listing(ALICE)).contains("No pins found");
        cluster.settle();

        cluster.runUntil(
                Duration.ofMinutes(5),
                () -> SimulatedCluster.drain(a.get(ClusterRecords.class).scan(ClaimTable.ENDS, "request/"))
                        .isEmpty());
    }

    @Test
    @Tag("slow")
    void moreThanAPageIsRestored() {
        List<Cid> cids = IntStream.range(0, 260).mapToObj(i -> cid(i)).toList();
        cids.forEach(cid -> a.as(ALICE).pin(pin(cid)));
        cids.forEach(a.as(ALICE)::unpin);
        cluster.run(Duration.ofSeconds(1));

        assertThat(listing(ALICE, "limit=259")).contains("more=true");
        assertThat(a.as(ALICE).lines("TrashRestore", "since=1h", "force=true", "dry-run=true"))
                .hasSameSizeAs(cids);
        a.as(ALICE).lines("TrashRestore", "since=1h", "force=true");
        assertThat(a.as(ALICE).list()).hasSameSizeAs(cids);
    }
}
