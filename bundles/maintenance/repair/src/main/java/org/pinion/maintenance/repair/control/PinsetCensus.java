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
package org.pinion.maintenance.repair.control;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.drain.DrainReport;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.Pin;
import org.pinion.spi.placement.PlacementView;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.toolkit.internal.DiskUse;
import org.pinion.toolkit.job.internal.Scan;

/** Counts what the pins need, from the totals of their groups. Owned by the controller's lane. */
final class PinsetCensus {
    private static final int MAX_HOLDERS = 10_000;

    /** The pins with each need. */
    final Map<PinNeed, Long> needs = new EnumMap<>(PinNeed.class);

    /** The peers that have allocations. */
    final Set<PeerId> holders = new HashSet<>();

    /** What is allocated to each leaving peer. */
    final Map<PeerId, DrainReport.Amount> onLeaving = new HashMap<>();

    /** The pins that lack a holder, whether or not repair is on. */
    long lacking;

    /** Those of them that have never had a second holder, and are about to get one. */
    long single;

    /** The time that the batches have taken. */
    long busyNanos;

    private final RepairParts parts;
    final Scan<PinGroups.Key, PinGroups.Group> groups;

    PinsetCensus(RepairParts parts) {
        this.parts = parts;
        groups = parts.scans.groups();
    }

    /** Counts the next batch; returns false at the end. */
    boolean advance(ClusterSnapshot cluster, PlacementView view) {
        long began = parts.executors.nanoTime();
        boolean more = !groups.advance(group -> {
            if (!group.key().isEverywhere()) {
                count(parts.scans.template(group.key()), group.pins(), cluster, view);
            }
            return true;
        });
        busyNanos += parts.executors.nanoTime() - began;
        return more;
    }

    private void count(Pin pin, long pins, ClusterSnapshot cluster, PlacementView view) {
        PinNeed need = PinNeed.of(pin, cluster, view, Map.of());
        if (need != null) {
            needs.merge(need, pins, Long::sum);
        }
        if (PinNeed.isShort(pin, cluster, view)) {
            lacking += pins;
            single += need == PinNeed.REPAIR_ONE_COPY && pin.allocations().size() == 1 ? pins : 0;
        }
        for (PeerId holder : pin.allocations()) {
            if (holders.size() < MAX_HOLDERS) {
                holders.add(holder);
            }
            if (cluster.leaving().containsKey(holder)) {
                DrainReport.Amount before =
                        onLeaving.computeIfAbsent(holder, peer -> new DrainReport.Amount(0, allocatedBytes(peer)));
                onLeaving.put(holder, before.plus(pins, 0));
            }
        }
    }

    private long allocatedBytes(PeerId peer) {
        DiskUse known = parts.of(DiskUse.class).now();
        return known == null ? 0 : known.allocatedBytes(peer, false).orElse(0);
    }
}
