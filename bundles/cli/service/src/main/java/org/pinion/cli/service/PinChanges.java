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
package org.pinion.cli.service;

import java.util.List;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.config.internal.Replication;
import org.pinion.spi.owner.OwnerMarks;

/**
 * What an import puts in the place of what its pins say.
 *
 * @param min replication factor; 0 = as the pins say
 * @param max the same for the upper one
 * @param allocations the peers of every pin; empty = as the pins say
 * @param restoresOwners whether owners that have ended since the export are brought back when the peer runs
 */
record PinChanges(int min, int max, List<PeerId> allocations, boolean restoresOwners) {
    boolean isNone() {
        return min == 0 && max == 0 && allocations.isEmpty() && !restoresOwners;
    }

    /** The pin with the changes. */
    Pin apply(Pin saved) {
        Pin pin = restoresOwners ? OwnerMarks.asRestored(saved) : saved;
        Pin changed = allocations.isEmpty() ? pin : pin.withAllocations(allocations);
        if (min == 0 && max == 0) {
            return changed;
        }
        int wantedMin = min == 0 ? pin.options().replicationMin() : min;
        int wantedMax = max == 0 ? pin.options().replicationMax() : max;
        Replication.check(wantedMin, wantedMax);
        return changed.withOptions(
                pin.options().toBuilder().replication(wantedMin, wantedMax).build());
    }
}
