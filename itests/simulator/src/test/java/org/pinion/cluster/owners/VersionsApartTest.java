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
import static org.pinion.itests.simulator.SimulatedCluster.await;
import static org.pinion.itests.simulator.SimulatedCluster.drain;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.number;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.names.common.store.VersionEnd;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommits;
import org.pinion.toolkit.internal.VersionedAdder;

/** The versions of {@code add --replace} under CRDT, while members are offline, full or removed. */
@Tag("slow")
class VersionsApartTest {
    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    private SimulatedPeer a;
    private SimulatedPeer b;

    private void start(int members) {
        cluster.joining = true;
        cluster.section("maintenance.trash").put("retention", "0s");
        cluster.start(members).settle();
        a = cluster.peer(0);
        b = cluster.peer(1);
    }

    private void stop(SimulatedPeer peer) {
        peer.kill();
        cluster.settle();
    }

    private void restart(SimulatedPeer peer) {
        peer.start();
        cluster.settle();
    }

    /** It accepts one copy, because most runs are at a lone peer. */
    private static Pin nightly(int content) {
        return Pin.of(
                cid(content),
                PinOptions.builder().name("nightly").replication(1, 3).build());
    }

    private PublishProgress run(SimulatedPeer peer, int content, int keep) {
        PublishProgress last = peer.operator().replace(nightly(content), keep);
        cluster.settle();
        return last;
    }

    private static void assertKept(SimulatedPeer peer, Integer... contents) {
        assertThat(peer.operator().list()).map(pin -> number(pin.cid())).containsOnly(contents);
        assertThat(peer.node.copies).map(TrackerFakes::number).containsOnly(contents);
    }

    /** The limit in each row, which is all that release 0.3.0 reads of it. */
    private static List<Object> storedLimits(SimulatedPeer peer) {
        return peer.get(ClusterRecords.class)
                .scan("pin-names", "")
                .filter(row -> row.key().contains(" version "))
                .<Object>map(row -> ((Map<?, ?>) DagCbor.decode(row.value())).get("keep"))
                .take(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aRunWithoutTheHistoryInheritsTheChosenNumber(int members) {
        start(members);
        List<SimulatedPeer> others = cluster.peers.subList(1, members);
        others.forEach(this::stop);
        IntStream.rangeClosed(1, 3).forEach(content -> run(a, content, 7));
        stop(a);
        others.forEach(this::restart);

        run(b, 4, 0);
        restart(a);
        cluster.settle();

        cluster.peers.forEach(peer -> assertKept(peer, 1, 2, 3, 4));
        assertThat(storedLimits(a)).containsExactly(7L, 7L, 7L, 7L);
    }

    @Test
    void aLonePeerReleasesNothingUntilItHasCaughtUpUnlessItIsGivenANumber() {
        start(2);
        run(a, 1, 0);
        stop(a);
        Instant began = cluster.now();

        PublishProgress last = b.operator().replace(nightly(2), 0);

        assertThat(cluster.now()).isBefore(began.plusSeconds(2));
        assertThat(last.hint()).contains("no majority", "earlier versions stay");
        cluster.settle();
        assertKept(b, 1, 2);
        assertThat(storedLimits(b)).containsOnly(1L, 50L);

        restart(a);
        assertKept(b, 2);
        stop(a);
        run(b, 3, 1);
        assertKept(b, 3);
    }

    @Test
    void aHigherNumberThatALonePeerHasMissedHolds() {
        start(2);
        run(a, 1, 1);
        stop(b);
        run(a, 2, 3);
        stop(a);
        restart(b);

        run(b, 3, 0);
        restart(a);

        cluster.peers.forEach(peer -> assertKept(peer, 1, 2, 3));
    }

    @Test
    void aNameWhoseVersionsWereRemovedBeginsAnew() {
        start(2);
        run(a, 1, 7);
        a.operator().call("VersionRemove", "name=nightly");
        cluster.settle();

        run(b, 2, 0);
        run(b, 3, 0);

        assertKept(a, 3);
    }

    @Test
    void anAcknowledgedVersionSurvivesTheForcedRemovalOfItsWriter() {
        start(3);
        SimulatedPeer c = cluster.peer(2);
        run(a, 1, 2);
        stop(a);
        assertThat(run(c, 2, 0).hint()).doesNotContain("majority");
        List.of(b, c).forEach(this::stop);
        restart(a);

        a.operator().forceRemoval(c.id.toString());
        restart(b);

        for (SimulatedPeer member : List.of(a, b)) {
            assertThat(member.operator().column("state", "VersionList", "name=nightly"))
                    .containsExactly("live", "kept");
            assertKept(member, 1, 2);
        }
    }

    @Test
    void aRestartedPeerFreesReleasedVersionsOnceAMajorityAgrees() {
        start(3);
        stop(cluster.peer(2));
        restart(b);

        IntStream.rangeClosed(1, 3).forEach(content -> run(a, content, 0));

        assertKept(b, 3);
    }

    @Test
    void aRunWithFewerCopiesThanTheOneBeforeWarns() {
        start(3);
        assertThat(run(a, 1, 0).hint()).isNull();
        assertThat(run(a, 2, 0).hint()).isNull();
        stop(b);

        assertThat(run(a, 3, 0).hint()).contains("this version has 2 copies, and v2 had 3");
    }

    @Test
    void aPeerThatLacksRecordsReleasesNothingUntilItHasCaughtUp() {
        start(2);
        run(a, 1, 1);
        AtomicBoolean isBehind = new AtomicBoolean(true);
        cluster.peers.forEach(peer -> peer.override(RecordCommits.class, "isBehind", none -> isBehind.get()));
        String version =
                a.get(ClusterRecords.class).scan("pin-names", "").take(1).get(0).key();
        Pin expiring = Pin.of(
                cid(2),
                PinOptions.builder()
                        .expireAt(cluster.in(Duration.ofSeconds(30)))
                        .build());
        List.of(expiring, Pin.of(cid(3), PinOptions.NONE)).forEach(a.operator()::pin);

        byte[] end = DagCbor.encode(new VersionEnd("", cluster.now(), false).row());
        await(a.get(ClusterRecords.class).put("pin-names", version.replace(" version ", " ") + " end", end));
        a.operator().unpin(cid(3));
        cluster.run(Duration.ofMinutes(15));
        assertThat(b.operator().list()).map(pin -> number(pin.cid())).containsOnly(1, 2);

        isBehind.set(false);
        cluster.run(Duration.ofMinutes(15));
        assertThat(b.operator().list()).isEmpty();
    }

    @Test
    void nothingLooksAtANameThatDoesNotChange() {
        start(2);
        run(a, 1, 1);
        List<String> calls = new ArrayList<>();
        for (SimulatedPeer peer : cluster.peers) {
            PinOwners real = peer.get(PinOwners.class);
            peer.override(PinOwners.class, "review", cid -> calls.add("review") && real.review((Cid) cid[0]));
        }
        a.operator().replace(nightly(2), 1);
        calls.clear();
        cluster.settle();
        assertThat(calls).as("the reviews after the name has changed").isNotEmpty();
        calls.clear();

        cluster.run(Duration.ofMinutes(30));

        assertThat(calls).isEmpty();
    }

    private static PublishProgress runIncomplete(SimulatedPeer peer, int content, int keep) {
        List<PublishProgress> reports = drain(peer.operator()
                .beginReplace(
                        new SimulatedUpload(nightly(content), false),
                        nightly(content).options(),
                        new VersionedAdder.Options(keep, false, "20s", null, () -> true)));
        peer.cluster.settle();
        return reports.get(reports.size() - 1);
    }

    /** What release 0.3.0 keeps: it replays the limits of the rows, and an ended version holds its place. */
    private static List<Integer> keptByEarlierRelease(SimulatedPeer peer) {
        List<ClusterRecord> rows =
                peer.get(ClusterRecords.class).scan("pin-names", "").take(1000);
        Map<Long, ClusterRecord> bySequence = new TreeMap<>();
        rows.stream()
                .filter(row -> row.key().contains(" version "))
                .forEach(row -> bySequence.put((Long) field(row, "sequence"), row));
        Deque<ClusterRecord> places = new ArrayDeque<>();
        for (ClusterRecord version : bySequence.values()) {
            places.removeIf(older -> field(older, "cid").equals(field(version, "cid")));
            places.addFirst(version);
            while (places.size() > (Long) field(version, "keep")) {
                places.removeLast();
            }
        }
        return places.stream()
                .filter(version -> rows.stream()
                        .noneMatch(row -> row.key().equals(version.key().replace(" version ", " ") + " end")))
                .map(version -> number(Cid.parse((String) field(version, "cid"))))
                .toList();
    }

    private static Object field(ClusterRecord row, String name) {
        return ((Map<?, ?>) DagCbor.decode(row.value())).get(name);
    }

    private void assertKeptByAllReleases(Integer... contents) {
        assertKept(b, contents);
        assertThat(keptByEarlierRelease(b)).containsOnly(contents);
    }

    @Test
    void incompleteVersionsAreMarkedAndSpareTheNewestCompleteOne() {
        start(2);
        run(a, 1, 2);
        run(a, 2, 0);
        runIncomplete(a, 3, 0);
        runIncomplete(a, 4, 0);
        assertThat(runIncomplete(b, 5, 0).hint()).contains("incomplete", "v2, stays pinned");
        assertKeptByAllReleases(5, 4, 2);
        assertThat(a.operator().lines("VersionList"))
                .extracting(row -> row.get("version") + " " + row.get("message"))
                .containsExactly("v5 incomplete", "v4 incomplete", "v2 null");

        run(a, 6, 0);
        assertKeptByAllReleases(6, 5);
    }

    @Test
    void theCompleteVersionOutlastsMoreIncompleteOnesThanARowCanCount() {
        start(2);
        run(a, 1, 1);
        // It has the content of the complete version, and takes its place.
        runIncomplete(a, 1, 0);
        runIncomplete(a, 2, 2);
        IntStream.rangeClosed(3, 60).forEach(content -> runIncomplete(a, content, 0));
        assertKeptByAllReleases(60, 59, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void anIncompleteVersionSparesACompleteOneThatItsPeerHasMissed(int keep) {
        start(2);
        stop(b);
        run(a, 1, 1);
        stop(a);
        restart(b);
        runIncomplete(b, 2, keep);
        runIncomplete(b, 3, keep);
        restart(a);
        cluster.settle();
        assertKeptByAllReleases(3, 1);
    }

    @Test
    void removingABadVersionCostsNoGoodOneAndBringsNoReleasedOneBack() {
        start(2);
        IntStream.rangeClosed(1, 4).forEach(content -> run(a, content, 3));
        a.operator().call("VersionRemove", "name=nightly", "version=v4");
        run(a, 5, 0);
        assertKeptByAllReleases(5, 3, 2);
        run(a, 6, 0);
        assertKeptByAllReleases(6, 5, 3);
        run(a, 7, 0);
        assertKeptByAllReleases(7, 6, 5);
    }
}
