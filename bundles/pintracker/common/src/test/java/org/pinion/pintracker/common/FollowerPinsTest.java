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
package org.pinion.pintracker.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.OTHER;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.direct;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;
import static org.pinion.itests.testkit.fakes.TrackerFakes.on;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.spi.Pin;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/** A follower removes only the pins that it has made. */
class FollowerPinsTest {
    private final TrackerWorld world = new TrackerWorld();

    @BeforeEach
    void theVolunteerHasTwoPins() {
        world.ipfs.holds = false;
        world.ipfs.held.put(cid(1), IpfsPinStatus.RECURSIVE);
        world.ipfs.held.put(cid(2), IpfsPinStatus.DIRECT);
        world.serve();
    }

    @Test
    void earlierPinsSurviveUnpinsAfterARestart() {
        world.state.add(everywhere(1)); // found by the reconciliation, without an operation
        TestTracker tracker = follower();
        add(tracker, everywhere(2), everywhere(3));
        tracker.stop();
        world.state.pins.clear();
        assertThat(follower().pinned()).isZero();
        assertThat(world.ipfs.held).containsOnlyKeys(cid(1), cid(2));
    }

    @Test
    void earlierPinsSurviveADowngradeAndAReallocation() {
        TestTracker tracker = follower();
        add(tracker, everywhere(1), direct(1), direct(2), on(2, OTHER));
        world.executors.advance(Duration.ofMinutes(5));
        tracker.reconcile();
        assertThat(world.ipfs.held).isEqualTo(Map.of(cid(1), IpfsPinStatus.RECURSIVE, cid(2), IpfsPinStatus.DIRECT));
        assertThat(tracker.pinned()).isZero();
    }

    @Test
    void aPinMadeAfterTheClustersUnpinIsTheVolunteers() {
        TestTracker tracker = follower();
        add(tracker, everywhere(3));
        tracker.untrack(world.state.pins.remove(cid(3)));
        world.ipfs.held.put(cid(3), IpfsPinStatus.RECURSIVE);
        world.ipfs.down = new IllegalStateException("connection refused");
        add(tracker, everywhere(3));
        tracker.untrack(world.state.pins.remove(cid(3)));
        assertThat(world.ipfs.held).containsKey(cid(3));
    }

    @Test
    void thePinsOfAnEarlierReleaseCountAsTheFollowers() {
        TestTracker earlier = new TestTracker(world);
        add(earlier, everywhere(1), everywhere(3));
        earlier.stop();
        world.state.pins.clear();
        follower();
        assertThat(world.ipfs.held).containsOnlyKeys(cid(2));
    }

    private TestTracker follower() {
        world.services.property("pinion.follow", "true");
        return new TestTracker(world);
    }

    private void add(TestTracker tracker, Pin... pins) {
        for (Pin pin : pins) {
            world.state.add(pin);
            tracker.track(pin);
        }
    }
}
