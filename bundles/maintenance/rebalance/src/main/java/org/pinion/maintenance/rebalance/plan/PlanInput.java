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
package org.pinion.maintenance.rebalance.plan;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.placement.PlacementView;
import org.pinion.toolkit.internal.BlockSample;

/**
 * Everything that a plan depends on besides the pins.
 *
 * @param participants the peers
 * @param rules answers {@link PlacementView#permitsMove}; the filters have been applied to the participants
 * @param unmovable pins that stay where they are, for example because moving them has failed
 * @param tolerance how far a peer may be from its share, as a fraction of that share; positive
 * @param sampler returns samples of as many of the given pins as it can; may block
 */
public record PlanInput(
        Participants participants,
        PlacementView rules,
        Set<Cid> unmovable,
        double tolerance,
        Function<List<Pin>, Map<Cid, BlockSample>> sampler) {
    /** Copies the set. */
    public PlanInput {
        unmovable = Set.copyOf(unmovable);
    }

    /** A pin with a holder that is offline or leaving is left to repair or to the drain. */
    boolean isMovable(SizedPin sized, int[] holders) {
        Pin pin = sized.pin();
        return sized.bytes() > 0
                && !hasAbsentHolder(holders)
                && pin.type() != PinType.META
                && !pin.isEverywhere()
                && !isBeingMoved(pin)
                && !unmovable.contains(pin.cid());
    }

    static boolean hasAbsentHolder(int[] holders) {
        for (int holder : holders) {
            if (holder == Participants.ABSENT) {
                return true;
            }
        }
        return false;
    }

    /** During a move, both the source and the target are allocated. */
    static boolean isBeingMoved(Pin pin) {
        int max = pin.options().replicationMax();
        return max > 0 && pin.allocations().size() > max;
    }
}
