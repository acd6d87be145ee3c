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
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.RemovedPins;
import org.pinion.toolkit.internal.SelfService;

/** A later pin of the same CID does not shorten the trash. Only C has the content, which the operator has unpinned 20 minutes ago. */
class WeakerPinsTest {
    private static final Cid X = cid(1);
    private static final Caller ADA = Caller.user("ada", Role.OWN, "key");

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    private SimulatedClient operator;
    private SimulatedClient ada;
    private SimulatedPeer c;

    @BeforeEach
    void trashOnC() {
        cluster.joining = true;
        cluster.section("maintenance.trash").put("retention", "1h");

        cluster.start(3).settle();
        operator = cluster.peer(0).operator();
        ada = cluster.peer(0).as(ADA);
        c = cluster.peer(2);
        operator.call("SetQuota", "user=ada", "bytes=1000000");
        pin(operator, PinMode.RECURSIVE, c);
        cluster.content.withdrawn.add(X);
        unpin(operator);
        cluster.run(Duration.ofMinutes(20));
    }

    private void pin(SimulatedClient client, PinMode mode, SimulatedPeer holder) {
        client.pin(Pin.of(
                X,
                PinOptions.builder()
                        .mode(mode)
                        .replication(1, 1)
                        .userAllocations(List.of(holder.id))
                        .build()));
        cluster.run(Duration.ofMinutes(1));
        assertThat(operator.get(X).orElseThrow().allocations()).containsExactly(holder.id);
    }

    private void unpin(SimulatedClient client) {
        client.unpin(X);
        cluster.run(Duration.ofMinutes(1));
    }

    private void assertRestorable() {
        assertThat(operator.column("message", "TrashRestore", "pin=" + X))
                .first()
                .asString()
                .startsWith("restored");
        cluster.run(Duration.ofMinutes(15));
        Pin restored = operator.get(X).orElseThrow();
        assertThat(restored.maxDepth()).isEqualTo(-1);
        assertThat(OwnerMarks.of(restored).operators()).isNotNull();
        assertThat(cluster.peers)
                .filteredOn(peer -> !restored.isRemote(peer.id))
                .isNotEmpty()
                .allSatisfy(holder -> {
                    assertThat(holder.node.copies).contains(X);
                    assertThat(holder.node.pins).isEqualTo(Map.of(X, IpfsPinStatus.RECURSIVE));
                });
    }

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "2, false", "2, true"})
    @Tag("slow")
    void theContentOutlastsTheDirectPinOfAnotherUser(int holder, boolean isUnpinnedAgain) {
        pin(ada, PinMode.DIRECT, cluster.peer(holder));
        assertThat(cluster.peer(holder).node.pins).containsEntry(X, IpfsPinStatus.DIRECT);
        if (isUnpinnedAgain) {
            unpin(ada);
            ada.lines("TrashEmpty");
        }
        c.kill();
        c.start();
        cluster.run(Duration.ofMinutes(30));

        assertRestorable();
        assertThat(OwnerMarks.of(operator.get(X).orElseThrow()).listed()).hasSize(isUnpinnedAgain ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void onlyTheDirectPinStaysWhenTheTrashEnds(boolean isEmptied) {
        pin(operator, PinMode.DIRECT, c);
        assertThat(c.node.copies).contains(X);

        if (isEmptied) {
            operator.lines("TrashEmpty");
        } else {
            cluster.run(Duration.ofMinutes(40));
        }

        assertThat(c.node.pins).isEqualTo(Map.of(X, IpfsPinStatus.DIRECT));
        assertThat(c.node.copies).isEmpty();
    }

    @Test
    @Tag("slow")
    void aUserRestoresWhatTheOperatorHasPinnedDirectlySince() {
        cluster.peers.forEach(peer -> peer.process().services.put(SelfService.class, new SelfService(false, true, 0)));
        pin(ada, PinMode.RECURSIVE, c);
        unpin(ada);
        pin(operator, PinMode.DIRECT, c);

        assertThat(ada.column("message", "TrashRestore", "pin=" + X))
                .singleElement()
                .asString()
                .startsWith("restored");

        cluster.run(Duration.ofHours(2));
        assertThat(c.node.pins).isEqualTo(Map.of(X, IpfsPinStatus.RECURSIVE));
    }

    @Test
    void aUserCannotEraseItByPinningItAndEmptyingHerOwnTrash() {
        pin(ada, PinMode.RECURSIVE, c);
        unpin(ada);
        ada.lines("TrashEmpty");

        assertRestorable();
    }

    @Test
    void itOutlastsAPinOnAPeerWithoutATrash() {
        SimulatedPeer b = cluster.peer(1);
        b.process().stop(Feature.TRASH);
        ((RemovedPins) b.get(PinState.class)).recordRemovals(false);
        pin(operator, PinMode.RECURSIVE, b);
        unpin(operator);

        assertRestorable();
    }

    @Test
    @Tag("slow")
    void itOutlastsAPinThatFailed() {
        c.node.up = false;
        operator.pin(Pin.of(X, PinOptions.builder().replication(-1, -1).build()));
        cluster.run(Duration.ofSeconds(5));
        unpin(operator);
        c.node.up = true;
        cluster.run(Duration.ofMinutes(15));

        assertRestorable();
    }

    @Test
    @Tag("slow")
    void itOutlastsADirectPinWhileTheTrashIsStopped() {
        operator.lines("TrashRestore", "pin=" + X);
        cluster.run(Duration.ofMinutes(1));
        cluster.peers.forEach(peer -> peer.process().stop(Feature.TRASH));
        unpin(operator);
        pin(operator, PinMode.DIRECT, c);
        unpin(operator);
        cluster.peers.forEach(peer -> peer.process().start(Feature.TRASH));
        cluster.run(Duration.ofMinutes(15));

        assertRestorable();
    }

    @Test
    @Tag("slow")
    void itOutlastsItsHolderBesideADirectPin() {
        pin(ada, PinMode.DIRECT, c);
        operator.removePeer(c.id.toString());
        c.kill();
        cluster.run(Duration.ofMinutes(15));

        assertThat(operator.column("message", "TrashRestore", "pin=" + X))
                .first()
                .asString()
                .startsWith("restored");
        cluster.run(Duration.ofHours(1));
        assertThat(List.of(cluster.peer(0), cluster.peer(1)))
                .anyMatch(peer -> peer.node.pins.get(X) == IpfsPinStatus.RECURSIVE);
    }
}
