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

import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.datastore.Datastore;

class RepinnerTest {
    private final Fakes fakes = new Fakes();
    private final Pinset pinset = fakes.pinset();
    private final PlacementModule placement = fakes.placement();
    private final Repinner repinner = new Repinner(fakes.peer, placement.allocator(), placement.mover());

    @Test
    void pinsOfADeadPeerAreAllocatedAnew() {
        fakes.services.put(Datastore.class, new TrackerFakes.Store());
        fakes.settings(Fakes.settings(false, false));
        fakes.monitor.give("freespace", SELF, 1);
        fakes.state.pins.put(cid(1), pin(1, 1, 1).withAllocations(List.of(peer(3))));
        fakes.state.pins.put(cid(2), pin(2, 1, 1).withAllocations(List.of(SELF)));
        fakes.state.pins.put(cid(3), pin(3, -1, -1));

        repinner.alert(alert("freespace", 3));
        assertThat(fakes.state.pins.get(cid(1)).allocations()).containsExactly(peer(3));
        repinner.alert(alert("ping", 3));

        assertThat(fakes.state.pins.get(cid(1)).allocations()).containsExactly(SELF, peer(3));
    }

    @Test
    void pinsStayWhereRepinningIsOffAndOnAFollower() {
        fakes.state.pins.put(cid(1), pin(1, 1, 1).withAllocations(List.of(peer(3))));
        fakes.monitor.give("freespace", SELF, 1);
        repinner.alert(alert("ping", 3));
        fakes.settings(Fakes.settings(true, false));
        repinner.alert(alert("ping", 3));
        assertThat(fakes.state.pins.get(cid(1)).allocations()).containsExactly(peer(3));
    }

    @Test
    void repinAddsAnotherPeerAheadOfTheOneThatIsGone() {
        threePeers();
        Fakes.now(pinset.pin(pin(1, 1, 1)));
        Fakes.now(repinner.repin(cid(1), peer(3)));
        assertThat(fakes.state.pins.get(cid(1)).allocations()).containsExactly(peer(2), peer(3));
    }

    @Test
    void repinOfAnUpdatedPinIsAllocatedAlthoughItsSourceIsGone() {
        threePeers();
        Fakes.now(pinset.pin(pin(1, 1, 1)));
        Fakes.now(
                pinset.pin(Pin.of(cid(2), PinOptions.builder().pinUpdate(cid(1)).build())));
        Fakes.now(pinset.unpin(cid(1)));
        Fakes.now(repinner.repin(cid(2), peer(3)));
        assertThat(fakes.state.pins.get(cid(2)).allocations()).containsExactly(peer(2), peer(3));
    }

    private void threePeers() {
        fakes.services.put(Datastore.class, new TrackerFakes.Store());
        for (int i = 1; i <= 3; i++) {
            fakes.consensus.peers.add(peer(i));
            fakes.monitor.give("freespace", peer(i), i);
            fakes.monitor.give("ping", peer(i), 0);
        }
    }

    private Alert alert(String name, int number) {
        return new Alert(
                new Metric(name, peer(number), "", 1, true, 0, false, 0),
                fakes.executors.clock().instant());
    }
}
