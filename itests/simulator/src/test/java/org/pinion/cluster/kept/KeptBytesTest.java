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
package org.pinion.cluster.kept;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.capacity.KeptBytesSource;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.toolkit.internal.KeptTally;
import org.pinion.toolkit.internal.TrashAnchor;

/** Each kind of kept content is listed, and what its row advises ends it. */
class KeptBytesTest {
    private static final Cid CID = TrackerFakes.cid(1);

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    private SimulatedPeer a;
    private SimulatedPeer b;
    private SimulatedPeer c;

    private void startWithACopyOnB(String retention) {
        cluster.section("maintenance.trash").put("retention", retention);
        cluster.start(3).settle();
        a = cluster.peer(0);
        b = cluster.peer(1);
        c = cluster.peer(2);
        pinOn(b);
        assertThat(kept()).isEmpty();
    }

    private void pinOn(SimulatedPeer holder) {
        a.operator()
                .pin(Pin.of(
                        CID,
                        PinOptions.builder()
                                .replication(1, 1)
                                .userAllocations(List.of(holder.id))
                                .build()));
        cluster.settle();
    }

    private void unpin() {
        a.operator().unpin(CID);
        cluster.settle();
    }

    private List<String> kept(String... parameters) {
        return a.operator().lines("KeptBytes", parameters).stream()
                .filter(row -> !row.get("kind").equals("none"))
                .map(row -> "%s %s %s: %s"
                        .formatted(row.get("peername"), row.get("kind"), row.get("bytes"), row.get("command"))
                        .strip())
                .toList();
    }

    @Test
    @Tag("slow")
    void drainingTheOfflineMemberEndsWithheldUnpinsAndKeepsItAMember() {
        cluster.joining = true;
        cluster.checksHealth = true;
        startWithACopyOnB("24h");
        // Two of three members would be a majority, which withholds nothing.
        cluster.start(1).settle();
        SimulatedPeer d = cluster.peer(3);
        d.kill();
        c.kill();
        b.kill();
        b.start();
        cluster.settle();
        unpin();
        assertThatThrownBy(() -> b.operator().lines("TrashEmpty")).hasMessageContaining("was not emptied on");
        cluster.run(Duration.ofMinutes(3));

        assertThat(kept())
                .containsExactly(
                        b + " withheld-unpin 1000: ipfs-cluster-ctl peers drain " + c
                                + " && ipfs-cluster-ctl peers drain " + d,
                        c + " unknown null:",
                        d + " unknown null:");
        assertThat(a.get(ClusterHealth.class).problems())
                .anyMatch(problem -> problem.code().equals("unpins-withheld")
                        && problem.text().contains("peers drain")
                        && problem.text().contains(c.id.toString()));

        List.of(c, d).forEach(offline -> a.operator().lines("PeerDrain", "peer=" + offline.id));
        cluster.run(Duration.ofMinutes(1));

        assertThat(b.node.copies).isEmpty();
        assertThat(kept()).containsExactly(c + " unknown null:", d + " unknown null:");
        assertThat(a.get(ClusterHealth.class).problems())
                .noneMatch(problem -> problem.code().equals("unpins-withheld"));

        c.start();
        cluster.settle();
        c.operator().call("PeerResume", "peer=" + c.id);
        cluster.settle();
        pinOn(c);
        assertThat(cluster.content.holders(CID)).containsExactly(c.index);
    }

    @Test
    void theTrashIsListedOnlyWhereItHasACopy() {
        startWithACopyOnB("24h");
        Instant end = cluster.in(Duration.ofHours(24));
        unpin();

        assertThat(kept()).containsExactly(b + " trash 1000: ipfs-cluster-ctl trash empty");
        assertThat(Instant.parse(a.operator().column("until", "KeptBytes").get(1)))
                .isBetween(end.minusSeconds(5), end.plusSeconds(5));
        assertThat(kept("local=true")).isEmpty();
        a.operator().lines("TrashEmpty");
        assertThat(kept()).isEmpty();
    }

    @Test
    void aCopyIsListedUntilItsNewHolderHasIt() {
        cluster.repinning = false;
        startWithACopyOnB("0s");
        c.node.failure = "no route";
        a.write(a.pin(CID).orElseThrow().withAllocations(List.of(c.id)));
        cluster.settle();
        assertThat(kept()).containsExactly(b + " moving-copy 1000: ipfs-cluster-ctl recover");

        c.node.failure = "";
        SimulatedCluster.drain(a.get(PinStatuses.class).recoverAll());
        cluster.settle();
        assertThat(kept()).isEmpty();
    }

    @Test
    void theAnchorOfContentThatIsPinnedAgainIsNotListed() {
        startWithACopyOnB("24h");
        unpin();
        pinOn(c);

        a.write(a.pin(CID).orElseThrow().withAllocations(List.of(b.id, c.id)));
        cluster.run(Duration.ofSeconds(1));

        assertThat(b.node.pins).containsKey(TrashAnchor.of(CID).cid());
        assertThat(kept()).isEmpty();
    }

    @Test
    void aFailedUnpinIsListedUntilItIsRecovered() {
        startWithACopyOnB("0s");
        b.node.up = false;
        unpin();
        b.node.up = true;
        assertThat(kept()).containsExactly(b + " unfinished-unpin 1000: ipfs-cluster-ctl recover");

        SimulatedCluster.drain(a.get(PinStatuses.class).recoverAll());
        cluster.run(Duration.ofSeconds(1));
        assertThat(kept()).isEmpty();
    }

    @Test
    void aPinOutsideThePinSetIsTheNodesOwnUnlessThePinSetHasLeftItBehind() {
        startWithACopyOnB("0s");
        unpin();
        SimulatedCluster.await(b.node.pin(Pin.of(CID, PinOptions.builder().build())));
        assertThat(kept()).containsExactly(b + " node-pin 1000: ipfs pin rm " + CID);

        WriteBatch batch = new WriteBatch();
        UnpinHolds.keep(batch, CID);
        b.disk.write(batch, Datastore.Durability.SYNC);
        assertThat(kept()).singleElement().asString().contains("orphaned-pin 1000", "--allocations " + b + " " + CID);
        pinOn(b);
        unpin();
        assertThat(kept()).isEmpty();
    }

    @Test
    void aPeerOrASourceThatCannotTellIsUnknownAndHidesNoOther() {
        startWithACopyOnB("24h");
        unpin();
        a.process().stop(Feature.TRASH);
        b.process().parts.provide(KeptBytesSource.class, () -> {
            throw new IllegalStateException("broken");
        });
        c.ignoresCalls = true;

        assertThat(kept())
                .containsExactly(
                        a + " unknown null:",
                        b + " trash 1000: ipfs-cluster-ctl trash empty",
                        b + " unknown null:",
                        c + " unknown null:");
    }

    @Test
    void aCountThatRunsOutOfTimeIsALowerBoundAndAnUnknownSizeIsNotZero() {
        startWithACopyOnB("0s");
        b.process().parts.provide(KeptBytesSource.class, () -> {
            AtomicLong nanos = new AtomicLong();
            KeptTally tally = new KeptTally("file", nanos::get);
            tally.scan(Cursor.of(List.of(10, -1, 10)), bytes -> {
                tally.add(bytes);
                nanos.addAndGet(Duration.ofSeconds(3).toNanos());
            });
            return tally.report("cache", "it is popular", null, "");
        });

        assertThat(a.operator().column("message", "KeptBytes"))
                .containsExactly(
                        a + " keeps no unpinned content",
                        b + " keeps cache (at least 2 files, unknown size): it is popular",
                        c + " keeps no unpinned content");
    }
}
