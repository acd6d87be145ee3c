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
package org.pinion.maintenance.repair;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.control.ControllerStatus;
import org.pinion.maintenance.repair.control.RepairJobs;
import org.pinion.maintenance.repair.control.StatusDocuments;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.observations.Figure;
import org.pinion.toolkit.text.ReportTexts;

/** The problems and metrics of the controller. Only the controlling peer has problems; its pings carry them to the others. */
final class RepairHealth {
    /** A replacement's metrics arrive a little after it has joined. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final RepairParts parts;
    private final RepairJobs controller;
    private final LastingProblem off;
    private final LastingProblem held;
    private final LastingProblem blocked;
    private final LastingProblem single;
    private final LastingProblem drainBlocked;

    RepairHealth(RepairParts parts, RepairJobs controller) {
        this.parts = parts;
        this.controller = controller;
        off = new LastingProblem("repair-off", Duration.ZERO, parts.executors);
        held = new LastingProblem("repair-held", Duration.ZERO, parts.executors);
        blocked = new LastingProblem("repair-blocked", PATIENCE, parts.executors);
        single = new LastingProblem("single-copies", PATIENCE, parts.executors);
        drainBlocked = new LastingProblem("drain-blocked", Duration.ZERO, parts.executors);
    }

    List<Problem> problems() {
        ControllerStatus status = controller.status();
        ClusterSnapshot cluster = status.cluster();
        long lacking = cluster.isControlledBy(parts.self) && !status.scanning() ? status.lacking() : 0;
        String hold = status.holdReason(parts);
        long waiting = Math.max(cluster.repairOn() ? lacking : 0, status.totalWaiting());
        boolean drainHeld = status.drains().entrySet().stream()
                .anyMatch(drain -> drain.getValue().left().pins() > 0 && !cluster.isEvacuating(drain.getKey()));
        String stalled = status.drains().entrySet().stream()
                .filter(drain -> drain.getValue().isStalled() && hold.isEmpty())
                .map(drain -> parts.name(drain.getKey()) + " is not safe to remove: "
                        + StatusDocuments.describeStall(drain.getValue()))
                .findFirst()
                .orElse(null);
        return Stream.of(
                        off.look(
                                lacking == 0 || cluster.repairOn()
                                        ? null
                                        : "repair is off and needed by " + ReportTexts.pins(lacking)
                                                + " with too few holders; run \"config set cluster.disable_repinning false\", or"
                                                + " \"ipfs-cluster-ctl peers retire PEER\" for a peer that is gone for good"),
                        held.look(
                                hold.isEmpty() || (waiting == 0 && !drainHeld)
                                        ? null
                                        : "pins are waiting, but moves are held: " + hold),
                        blocked.look(
                                status.unplaceable() == 0 || !hold.isEmpty()
                                        ? null
                                        : "no peer can take a copy of " + ReportTexts.pins(status.unplaceable())
                                                + "; add a peer or free some space. \"ipfs-cluster-ctl explain "
                                                + status.example()
                                                + "\" shows the reasons for one"),
                        single.look(
                                status.single() == 0 || !hold.isEmpty()
                                        ? null
                                        : "the only copy of " + ReportTexts.pins(status.single())
                                                + " is still being copied to other peers; \"ipfs-cluster-ctl repair status\" shows the progress"),
                        drainBlocked.look(stalled))
                .flatMap(List::stream)
                .toList();
    }

    List<Figure> figures() {
        ControllerStatus status = controller.status();
        List<Figure> figures = new ArrayList<>(List.of(
                Figure.gauge(
                        "pinion_repair_controlling",
                        "Whether this peer controls the moves",
                        status.cluster().isControlledBy(parts.self) ? 1 : 0),
                Figure.gauge(
                        "pinion_repair_held",
                        "Whether moves are paused, outside their hours or without a majority",
                        status.holdReason(parts).isEmpty() ? 0 : 1),
                Figure.gauge("pinion_repair_moves_in_flight", "Moves that this peer has in flight", status.moves()),
                Figure.gauge(
                        "pinion_repair_in_flight_bytes",
                        "Known bytes of the copies that the moves in flight fetch",
                        (double) status.bytesInFlight()),
                Figure.gauge("pinion_repair_pins_waiting", "Pins that wait for a move", (double) status.totalWaiting()),
                Figure.gauge(
                        "pinion_repair_pins_without_target", "Pins that need a copy which no peer can take", (double)
                                status.unplaceable()),
                Figure.gauge("pinion_drain_pins_left", "Pins that depend on draining or retired peers", (double)
                        status.drains().values().stream()
                                .mapToLong(drain -> drain.left().pins())
                                .sum()),
                Figure.gauge(
                        "pinion_drain_left_bytes",
                        "Known bytes of the pins that depend on draining or retired peers",
                        (double) status.drains().values().stream()
                                .mapToLong(drain -> drain.left().bytes())
                                .sum())));
        status.done().forEach((reason, amount) -> {
            figures.add(Figure.counter(
                            "pinion_repair_moves", "Moves that this peer has made, by reason", (double) amount.pins())
                    .with("reason", reason));
            figures.add(Figure.counter(
                            "pinion_repair_moved_bytes",
                            "Known bytes that this peer's moves have copied, by reason",
                            (double) amount.bytes())
                    .with("reason", reason));
        });
        return figures;
    }
}
