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

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.placement.PlacementView;

/** Fingerprints of the cluster; a change of one calls for a scan of the pin set. */
final class ScanTriggers {
    /** Stands for the pins without rules of their own, to notice a change of the default rules. */
    private static final Pin PROBE = Pin.of(
            Cid.v1(Cid.RAW, Multihash.identity(new byte[0])),
            PinOptions.builder().replication(1, 1).build());

    private final RepairParts parts;

    ScanTriggers(RepairParts parts) {
        this.parts = parts;
    }

    /** What decides the needs of pins. Peers that hold nothing, such as followers, come and go without a scan. */
    List<Object> needs(ClusterSnapshot snapshot, Set<PeerId> holders) {
        return List.of(
                snapshot.isControlledBy(parts.self),
                holders.stream()
                        .filter(peer -> !snapshot.online().contains(peer))
                        .collect(Collectors.toSet()),
                holders.stream().filter(snapshot.lost()::contains).collect(Collectors.toSet()),
                snapshot.leaving(),
                snapshot.hasMajority(),
                snapshot.repairOn(),
                snapshot.replaceAboveMin(),
                snapshot.suspension());
    }

    /** Changes when a copy may have become misplaced, or a peer can take copies that found no place. */
    List<Object> placement(PlacementView view, Set<PeerId> holders) {
        Monitor monitor = parts.monitor.get();
        List<Object> fingerprint = new ArrayList<>();
        for (PeerId peer : holders.isEmpty() ? List.<PeerId>of() : view.candidates()) {
            fingerprint.add(List.of(peer, view.refusal(peer, 0).isEmpty(), view.permits(PROBE, peer)));
        }
        for (String name : monitor.names()) {
            if (name.startsWith("tag:")) {
                holders.stream()
                        .sorted()
                        .forEach(peer ->
                                fingerprint.add(monitor.latest(name, peer).map(Metric::value)));
            }
        }
        return fingerprint;
    }
}
