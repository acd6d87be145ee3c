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
package org.pinion.maintenance.trash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.RemovedPins;

/** The trash does not leave with a peer. Only C has the content, and the retention is an hour. */
class LeavingPeersTrashTest {
    private static final Cid X = cid(1);

    @AutoClose
    private SimulatedCluster cluster;

    private SimulatedPeer a;
    private SimulatedPeer c;

    private void trashOnC(SimulatedCluster.Mode mode, List<Cid> cids) {
        cluster = new SimulatedCluster(mode, 1);
        cluster.joining = true;
        cluster.section("maintenance.trash").put("retention", "1h");
        cluster.start(3).settle();
        a = cluster.peer(0);
        c = cluster.peer(2);
        PinOptions onC = PinOptions.builder()
                .replication(1, 1)
                .userAllocations(List.of(c.id))
                .build();
        cids.forEach(cid -> a.operator().pin(Pin.of(cid, onC)));
        cluster.runUntil(Duration.ofMinutes(1), () -> c.node.copies.containsAll(cids));
        cluster.settle();
        cluster.content.withdrawn.addAll(cids);
        cids.forEach(a.operator()::unpin);
        cluster.settle();
    }

    @ParameterizedTest
    @CsvSource({"CRDT, rm", "RAFT, rm", "CRDT, PeerDrain", "RAFT, PeerRetire"})
    @Tag("slow")
    void itsContentIsRestorableForTheRestOfTheRetentionAndThenExpires(SimulatedCluster.Mode mode, String command) {
        Cid expiring = cid(2);
        trashOnC(mode, List.of(X, expiring));
        cluster.run(Duration.ofMinutes(20));

        if (command.equals("rm")) {
            a.operator().removePeer(c.id.toString());
        } else {
            a.operator().lines(command, "peer=" + c.id, "wait=true");
        }
        c.kill();
        cluster.run(Duration.ofMinutes(35));

        assertThat(a.operator().column("message", "TrashRestore", "pin=" + X))
                .singleElement()
                .asString()
                .startsWith("restored");
        assertThat(stayingHolders(expiring)).hasSize(1);
        cluster.run(Duration.ofMinutes(7));
        assertThat(stayingHolders(expiring)).isEmpty();
        assertThat(stayingHolders(X)).hasSize(1);
    }

    private List<Integer> stayingHolders(Cid cid) {
        return cluster.content.holders(cid).stream()
                .filter(index -> index != c.index)
                .toList();
    }

    @Test
    void aNewMemberTakesAllPagesOfIt() {
        List<Cid> cids = IntStream.rangeClosed(1, TrashHandOver.PAGE + 6)
                .mapToObj(number -> cid(number))
                .toList();
        trashOnC(SimulatedCluster.Mode.CRDT, cids);
        a.node.failure = "disk full";
        cluster.peer(1).node.failure = "disk full";
        cluster.start(1).settle();

        a.operator().removePeer(c.id.toString());

        assertThat(cluster.peer(3).node.copies).containsAll(cids);
        c.kill();
        assertThat(a.operator().column("message", "TrashRestore", "since=1h"))
                .hasSameSizeAs(cids)
                .allMatch(line -> line.startsWith("restored"));
    }

    @Test
    void aRemovalIsRefusedWhileNoPeerCanTakeIt() {
        trashOnC(SimulatedCluster.Mode.CRDT, List.of(X));
        a.node.failure = "disk full";
        cluster.peer(1).node.failure = "disk full";

        assertThatThrownBy(() -> a.operator().removePeer(c.id.toString()))
                .hasMessageContainingAll("was not removed", X.toString(), "trash empty");

        a.operator().lines("TrashEmpty", "pin=" + X);
        assertThat(a.operator().removePeer(c.id.toString()).done()).isTrue();
    }

    @Test
    void aPeerThatDoesNotRespondIsRemovedOnlyByForce() {
        trashOnC(SimulatedCluster.Mode.CRDT, List.of(X));
        c.kill();

        assertThatThrownBy(() -> a.operator().removePeer(c.id.toString()))
                .hasMessageContainingAll("was not removed", X.toString(), "trash");
        assertThat(a.operator().forceRemoval(c.id.toString()).done()).isTrue();
    }

    @Test
    void aPeerWhoseTrashIsStoppedIsNotSafeToRemoveUntilItRuns() {
        trashOnC(SimulatedCluster.Mode.CRDT, List.of(X));
        c.process().stop(Feature.TRASH);

        assertThatThrownBy(() -> a.operator().removePeer(c.id.toString()))
                .hasMessageContainingAll("was not removed", "trash is not running", "pinion-maintenance-trash");
        assertThatThrownBy(() -> a.operator().lines("PeerDrain", "peer=" + c.id, "wait=true"))
                .hasMessageContainingAll("trash is not running", "pinion-maintenance-trash");

        c.process().start(Feature.TRASH);
        cluster.run(Duration.ofMinutes(2));
        assertThat(a.operator().removePeer(c.id.toString()).done()).isTrue();
        assertThat(stayingHolders(X)).hasSize(1);
    }

    @Test
    void aPeerThatDoesNotRespondIsNotRemovedByPeersWhoseTrashIsStopped() {
        trashOnC(SimulatedCluster.Mode.CRDT, List.of(X));
        c.kill();
        a.process().stop(Feature.TRASH);
        assertThatThrownBy(() -> a.operator().removePeer(c.id.toString()))
                .hasMessageContainingAll("was not removed", X.toString());

        cluster.peer(1).process().stop(Feature.TRASH);
        assertThatThrownBy(() -> a.operator().removePeer(c.id.toString()))
                .hasMessageContainingAll("was not removed", "trash is not running");
    }

    @Test
    void aPeerThatNeverHadATrashIsRemoved() {
        trashOnC(SimulatedCluster.Mode.CRDT, List.of());
        c.process().stop(Feature.TRASH);
        ((RemovedPins) c.get(PinState.class)).recordRemovals(false);

        assertThat(a.operator().removePeer(c.id.toString()).done()).isTrue();
    }

    @Test
    void aPeerThatHasTakenItOverAndDoesNotRespondIsRemovedOnlyByForce() {
        trashOnC(SimulatedCluster.Mode.CRDT, List.of(X));
        a.operator().removePeer(c.id.toString());
        c.kill();
        cluster.settle();
        SimulatedPeer taker = cluster.peer(stayingHolders(X).get(0));
        taker.kill();

        assertThatThrownBy(() -> cluster.peer(1 - taker.index).operator().removePeer(taker.id.toString()))
                .hasMessageContainingAll("was not removed", X.toString(), "trash");
    }
}
