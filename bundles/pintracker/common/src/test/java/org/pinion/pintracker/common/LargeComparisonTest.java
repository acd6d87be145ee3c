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

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.pintracker.common.share.PinAssignment;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.part.Part;

/** A pin set that the IPFS node has lost is compared part by part. */
class LargeComparisonTest {
    private static final int PINS = 1_300;

    private final TrackerWorld world = new TrackerWorld();

    @Test
    void noPartIsLargeAndTogetherTheyAreAll() {
        List<Cid> all = new ArrayList<>();
        for (int i = 0; i < PINS; i++) {
            world.state.add(TrackerFakes.everywhere(i));
            all.add(TrackerFakes.cid(i));
        }
        world.serve();
        StoredRows rows = new StoredRows(
                world.services.part(Datastore.class), Part.of(world.state), new PinAssignment(TrackerFakes.SELF));
        all.forEach(cid -> rows.put(cid, TrackRow.pinned(0)));
        Reconciler reconciler = new Reconciler(
                world.state,
                rows,
                world.ipfs,
                new PinAssignment(TrackerFakes.SELF),
                TrackRow::lost,
                world.executors.clock().instant());

        List<Cid> found = new ArrayList<>();
        while (reconciler.hasMore()) {
            List<Reconciler.Correction> part = reconciler.nextBatch();
            assertThat(part).hasSizeLessThanOrEqualTo(512);
            part.forEach(correction -> found.add(correction.cid()));
        }

        assertThat(found).containsExactlyInAnyOrderElementsOf(all);
    }
}
