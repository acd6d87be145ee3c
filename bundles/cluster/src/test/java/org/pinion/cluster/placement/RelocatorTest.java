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
package org.pinion.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.cluster.common.Fakes.pin;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.pinning.PinsetService;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.pintracker.PinErrors;

/** A pin that does not fit on a full peer arrives elsewhere. */
class RelocatorTest {
    private final Fakes fakes = new Fakes();
    private final PinsetService pinset = fakes.pinset();
    private final Relocator relocator = new Relocator(
            fakes.peer, fakes.placement().allocator(), fakes.placement().mover().writes());
    private IpfsPinStatus held = IpfsPinStatus.UNPINNED;

    @BeforeEach
    void fourPeersOfWhichTheSecondIsFull() {
        fakes.monitor.give("freespace", SELF, 5);
        fakes.monitor.give("freespace", peer(2), 0);
        fakes.monitor.give("freespace", peer(3), 50);
        fakes.monitor.give("freespace", peer(4), 40);
        fakes.services.put(IpfsConnector.class, (IpfsConnector) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {IpfsConnector.class},
                (self, method, arguments) ->
                        method.getName().equals("pinStatus") ? CompletableFuture.completedFuture(held) : false));
    }

    @Test
    void goesToTheBestPeerWithRoomAndTheOtherHoldersStay() {
        assertThat(full(pin(1, 2, 2).withAllocations(List.of(SELF, peer(9))))).containsExactly(peer(3), peer(9));
    }

    @Test
    void staysWhereItIsWantedOrAlreadyIsOrWhereNobodyHasRoom() {
        Pin wished = pin(1, 1, 1);
        wished = wished.withOptions(wished.options().toBuilder()
                        .userAllocations(List.of(SELF))
                        .build())
                .withAllocations(List.of(SELF));
        assertThat(full(wished)).containsExactly(SELF);
        assertThat(full(pin(2, -1, -1))).isEmpty();
        held = IpfsPinStatus.RECURSIVE;
        assertThat(full(pin(3, 1, 1).withAllocations(List.of(SELF)))).containsExactly(SELF);
        held = IpfsPinStatus.UNPINNED;
        fakes.monitor.give("freespace", peer(3), 0);
        fakes.monitor.give("freespace", peer(4), 0);
        assertThat(full(pin(4, 1, 1).withAllocations(List.of(SELF)))).containsExactly(SELF);
    }

    @Test
    void isNotPassedAroundForEver() {
        Pin pin = pin(1, 1, 1).withAllocations(List.of(SELF));
        for (int i = 0; i < Relocator.MAX_MOVES; i++) {
            assertThat(full(pin)).containsExactly(peer(3));
        }
        assertThat(full(pin)).containsExactly(SELF);
        fakes.executors.advance(Relocator.MOVE_WINDOW);
        fourPeersOfWhichTheSecondIsFull();
        assertThat(full(pin)).containsExactly(peer(3));
    }

    @Test
    void holdersThatAreFullAtOnceTakeTurns() {
        fakes.state.pins.put(cid(1), pin(1, 2, 2).withAllocations(List.of(peer(2), SELF)));
        relocator.statusChanged(cid(1), TrackerStatus.PIN_ERROR, PinErrors.DISK_FULL, 1);
        fakes.state.pins.put(cid(1), pin(1, 2, 2).withAllocations(List.of(peer(3), SELF)));
        fakes.executors.advance(Relocator.TURN);
        assertThat(fakes.state.pins.get(cid(1)).allocations()).containsExactly(peer(3), peer(4));
    }

    @Test
    void anotherPeerWritesTheChangeWhenTheFullDiskCannotTakeIt() {
        fakes.consensus.failure = new ClusterException(ErrorCode.STORAGE, "the disk is full");
        fakes.rpc.answers.put(peer(3), method -> null);
        full(pin(1, 1, 1).withAllocations(List.of(SELF)));
        assertThat(fakes.rpc.calls).containsExactly("Consensus.LogPin " + peer(3));
    }

    @Test
    void newPinsGoToFullPeersOnlyWhenTheOthersAreTooFew() {
        assertThat(Fakes.now(pinset.pin(pin(1, 1, 4))).allocations()).containsExactly(peer(3), peer(4), SELF);
        assertThat(Fakes.now(pinset.pin(pin(2, 4, 4))).allocations()).hasSize(4).contains(peer(2));
    }

    private List<PeerId> full(Pin pin) {
        fakes.state.pins.put(pin.cid(), pin);
        relocator.statusChanged(pin.cid(), TrackerStatus.PIN_ERROR, "some other error", 1);
        relocator.statusChanged(pin.cid(), TrackerStatus.PIN_ERROR, PinErrors.DISK_FULL + ": no room", 1);
        fakes.executors.advance(Duration.ofSeconds(1));
        return fakes.state.pins.get(pin.cid()).allocations();
    }
}
