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
package org.pinion.maintenance.repair.moves;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.PlacementView;
import org.pinion.toolkit.internal.StorageRule;

/** Why a pin needs a move, the most urgent first. */
public enum PinNeed {
    /** It lacks a copy and has one left. */
    REPAIR_ONE_COPY("repair"),
    /** It lacks a copy and has two left. */
    REPAIR_TWO_COPIES("repair"),
    /** It lacks a copy and has more left. */
    REPAIR_MORE_COPIES("repair"),
    /** It has more allocations than its maximum, usually from a move that another peer began. */
    SURPLUS("surplus"),
    /** Its only copy is on a draining peer. */
    DRAIN_ONE_COPY("drain"),
    /** One of its copies is on a draining peer. */
    DRAIN("drain"),
    /** Its placement rules do not permit one of its holders. */
    MISPLACED("rules"),
    /** No online holder has it. It comes last because its fetch will probably time out, and would delay the others. */
    NO_COPY("repair");

    private final String reason;

    PinNeed(String reason) {
        this.reason = reason;
    }

    /** The reason in status and metrics. */
    public String reason() {
        return reason;
    }

    /**
     * Classifies a pin without I/O.
     *
     * @param reported the copies that are known to have failed; others are taken to be complete
     * @return null if the pin needs nothing, or nothing may be done about it
     */
    public static @Nullable PinNeed of(
            Pin pin, ClusterSnapshot cluster, PlacementView view, Map<PeerId, CopyState> reported) {
        if (!isMovable(pin)) {
            return null;
        }
        int copies = 0;
        boolean draining = false;
        boolean misplaced = false;
        boolean repair = cluster.mayRepair() && isShort(pin, cluster, view);
        for (PeerId holder : pin.allocations()) {
            boolean online = cluster.online().contains(holder);
            copies += online && !reported.containsKey(holder) ? 1 : 0;
            if (cluster.isEvacuating(holder)) {
                draining |= online;
                repair |= !online;
            } else {
                misplaced |= online && !view.permits(pin, holder);
            }
        }
        if (reported.containsValue(CopyState.NO_SPACE)) {
            return repairWith(Math.max(1, copies));
        }
        if (repair || (copies > 0 && cluster.mayRepair() && reported.containsValue(CopyState.KEEPS_FAILING))) {
            return repairWith(copies);
        }
        if (draining) {
            return copies > 1 ? DRAIN : DRAIN_ONE_COPY;
        }
        if (pin.allocations().size() > max(pin)) {
            return SURPLUS;
        }
        return misplaced ? MISPLACED : null;
    }

    private static PinNeed repairWith(int copies) {
        return switch (copies) {
            case 0 -> NO_COPY;
            case 1 -> REPAIR_ONE_COPY;
            case 2 -> REPAIR_TWO_COPIES;
            default -> REPAIR_MORE_COPIES;
        };
    }

    /** Whether a pin has allocations of its own. A meta pin has no content, and its shards are pins themselves. */
    public static boolean isMovable(Pin pin) {
        return !pin.isEverywhere() && pin.type() != PinType.META && pin.type() != PinType.BAD;
    }

    /**
     * Whether a pin needs more holders once the lost ones are not counted. One that has lost none and has its minimum is short only if a further peer
     * can take it, because the maximum may be more than the cluster has peers.
     */
    public static boolean isShort(Pin pin, ClusterSnapshot cluster, PlacementView view) {
        int remaining = 0;
        for (PeerId holder : pin.allocations()) {
            remaining += cluster.lost().contains(holder) ? 0 : 1;
        }
        return remaining < min(pin)
                || (cluster.replaceAboveMin()
                        && remaining < wanted(pin)
                        && (remaining < pin.allocations().size() || canGrow(pin, cluster, view)));
    }

    private static boolean canGrow(Pin pin, ClusterSnapshot cluster, PlacementView view) {
        List<PeerId> holders = pin.allocations();
        return holders.stream().anyMatch(cluster.online()::contains)
                && !view.choose(pin, holders, Set.copyOf(holders), 1, 0).isEmpty();
    }

    /** The copies that a pin needs; one if it is allocated everywhere. */
    public static int min(Pin pin) {
        return StorageRule.minimum(pin.options().replicationMin());
    }

    /** The copies that a pin gets when it is allocated. */
    public static int wanted(Pin pin) {
        return Math.max(min(pin), pin.options().replicationMax());
    }

    /** The most allocations that a pin keeps; an imported pin may have no maximum. */
    public static int max(Pin pin) {
        return pin.options().replicationMax() > 0 ? wanted(pin) : Integer.MAX_VALUE;
    }
}
