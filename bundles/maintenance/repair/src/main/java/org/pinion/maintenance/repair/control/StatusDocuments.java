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

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.repair.PeerState;
import org.pinion.json.model.repair.RepairStatus;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.drain.DrainReport;
import org.pinion.maintenance.repair.drain.TrashPass;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.maintenance.repair.peers.PeerStates;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.GoDuration;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Query;
import org.pinion.toolkit.text.ReportTexts;

/** The status of the controller as the documents that peers exchange and the REST API returns. Any thread. */
public final class StatusDocuments {
    private static final Query<Query.Empty, RepairStatus> QUERY =
            new Query<>("repair.status", Query.Empty.class, RepairStatus.class, Duration.ofSeconds(5));

    private static final int MAX_PEERS = 1000;

    final RepairParts parts;
    final PeerStates states;
    private final RepairJobs controller;

    /** Answers the other peers from now on. */
    public StatusDocuments(RepairParts parts, PeerStates states, RepairJobs controller) {
        this.parts = parts;
        this.states = states;
        this.controller = controller;
        parts.queries.answer(QUERY, (caller, request) -> local());
    }

    /**
     * The status of the controlling peer. Blocks.
     *
     * @throws ClusterException {@code UNAVAILABLE} if there is none, or it does not respond
     */
    public RepairStatus ofCluster() {
        PeerId peer = controller
                .controllingPeer()
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "no peer controls repairs yet: this peer is starting, or no trusted Pinion peer is online"));
        if (peer.equals(parts.self)) {
            return local();
        }
        PeerOutcome<RepairStatus> outcome = parts.queries.ask(peer, QUERY, Query.EMPTY);
        return outcome.response()
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the controlling peer " + parts.name(peer) + " did not answer (" + outcome.error()
                                + "); if it is down, another peer takes over when its ping expires"));
    }

    /** The row of a leaving peer at whichever peer controls its drain; empty until that peer knows of the drain. Blocks. */
    public Optional<PeerState> drainOf(PeerId peer, Departure state) {
        RepairStatus report = states.local().containsKey(peer) ? local() : ofCluster();
        return report.peers().stream()
                .filter(row -> row.peer().equals(peer) && Objects.equals(row.drainId(), state.id()))
                .findFirst();
    }

    /** The status of the controller on this peer. */
    private RepairStatus local() {
        ControllerStatus status = controller.status();
        ClusterSnapshot cluster = status.cluster();
        String held = status.holdReason(parts);
        boolean busy = status.scanning() || status.moves() > 0 || status.totalWaiting() > 0;
        DrainReport.Amount done = status.done().values().stream()
                .reduce(DrainReport.Amount.NONE, (sum, more) -> sum.plus(more.pins(), more.bytes()));
        // Peers that need attention come first, so that the bound cuts only healthy ones.
        List<PeerState> peers = Stream.of(
                        cluster.leaving().keySet(), status.graceLeft().keySet(), status.holders(), cluster.live())
                .flatMap(Set::stream)
                .distinct()
                .limit(MAX_PEERS)
                .sorted(Comparator.comparing(parts::name))
                .map(peer -> row(peer, status, held))
                .toList();
        String state = states.isPaused() ? "paused" : !held.isEmpty() ? "held" : busy ? "working" : "idle";
        return new RepairStatus(
                state,
                held,
                parts.self,
                parts.name(parts.self),
                cluster.repairOn(),
                status.moves(),
                status.bytesInFlight(),
                status.totalWaiting(),
                status.waiting(),
                status.lacking(),
                status.unplaceable(),
                done.pins(),
                done.bytes(),
                peers,
                describe(status, held.isEmpty() ? state : "held, " + held, done, peers));
    }

    private String describe(ControllerStatus status, String state, DrainReport.Amount done, List<PeerState> peers) {
        StringJoiner reasons = new StringJoiner(", ", " (", ")").setEmptyValue("");
        status.waiting().forEach((reason, pins) -> reasons.add(reason + " " + pins));
        StringJoiner lines = new StringJoiner("\n")
                .add("Controller: " + parts.name(parts.self))
                .add("State: " + state)
                .add("Repair of lost copies: "
                        + (status.cluster().repairOn() ? "on" : "off (cluster.disable_repinning)"))
                .add("In flight: " + amount(status.moves(), status.bytesInFlight()))
                .add("Waiting: " + ReportTexts.pins(status.totalWaiting()) + reasons)
                .add("Without a target: " + ReportTexts.pins(status.unplaceable()))
                .add("Moved by this controller: " + amount(done.pins(), done.bytes()));
        peers.stream()
                .filter(peer -> !peer.message().isEmpty())
                .forEach(peer -> lines.add("Peer " + peer.name() + " (" + peer.state() + "): " + peer.message()));
        return lines.toString();
    }

    private static String amount(long pins, long bytes) {
        return ReportTexts.pins(pins) + ", " + ReportTexts.size(bytes);
    }

    private PeerState row(PeerId peer, ControllerStatus status, String held) {
        ClusterSnapshot cluster = status.cluster();
        Departure state = cluster.leaving().get(peer);
        DrainReport report = status.drains().get(peer);
        String name = parts.name(peer);
        boolean online = cluster.online().contains(peer);
        if (state == null) {
            return PeerState.withoutProgress(peer, name, "active", online, describeActive(peer, status, held));
        }
        if (report == null || !report.counted()) {
            return PeerState.withoutProgress(peer, name, state.state(), online, "its pins are being counted");
        }
        boolean safe = report.safe() && controller.isSafe(peer);
        String hold = cluster.isEvacuating(peer) ? cluster.suspension() : held;
        boolean live = cluster.live().contains(peer);
        return new PeerState(
                peer,
                name,
                state.state(),
                online,
                safe,
                safe ? describeSafe(report) : describeDrain(report, hold, live),
                report.id(),
                report.total().pins(),
                report.left().pins(),
                report.total().bytes(),
                report.left().bytes(),
                report.secondsLeft() >= 0 && hold.isEmpty() ? report.secondsLeft() : null,
                report.underReplicated(),
                report.isStalled() && hold.isEmpty() ? report.blocked() : 0L,
                report.example(),
                safe ? "" : hold);
    }

    private static String describeActive(PeerId peer, ControllerStatus status, String held) {
        ClusterSnapshot cluster = status.cluster();
        Duration grace = status.graceLeft().get(peer);
        if (grace == null) {
            return cluster.flapping().contains(peer)
                    ? "keeps going offline; it gets only copies that no other peer can take"
                    : "";
        }
        String what = cluster.live().contains(peer) ? "its IPFS node is down" : "offline";
        if (!status.holders().contains(peer)) {
            return what + "; it has no copies that another peer could take over";
        }
        if (!cluster.repairOn()) {
            return what + "; its copies are not replaced, because cluster.disable_repinning is set";
        }
        if (!grace.isZero()) {
            return what + "; its copies are replaced in " + duration(grace.toSeconds() + 1);
        }
        if (status.lacking() == 0 && !status.scanning()) {
            return what + "; its pins have enough other holders";
        }
        return what + (held.isEmpty() ? "; its copies are being replaced" : "; the replacement of its copies is held");
    }

    private static String describeSafe(DrainReport report) {
        return "safe to remove"
                + (report.underReplicated() == 0
                        ? ""
                        : "; it had no complete copy of " + ReportTexts.pins(report.underReplicated())
                                + " with too few copies");
    }

    /** Why a drain is stalled, with the next step. */
    public static String describeStall(DrainReport report) {
        if (report.example().isEmpty()) {
            return TrashPass.STOPPED;
        }
        return ReportTexts.pins(report.blocked()) + " cannot be moved, for example " + report.example()
                + ". Add a peer, free some space, lower the replication factor or mount a failed disk; \"ipfs-cluster-ctl status CID\" shows failures."
                + " If it is in the trash, \"trash empty CID\" gives it up";
    }

    private static String describeDrain(DrainReport report, String hold, boolean live) {
        if (report.left().pins() == 0) {
            return live
                    ? "checking that other peers have its content"
                    : "no pins are allocated to it, but it is offline and may retain copies; start it, or retire it";
        }
        String progress =
                report.left().pins() + " of " + ReportTexts.pins(report.total().pins()) + " left"
                        + (report.total().bytes() == 0
                                ? ""
                                : " (" + ReportTexts.size(report.left().bytes()) + " of "
                                        + ReportTexts.size(report.total().bytes()) + ")");
        if (!hold.isEmpty()) {
            return progress + "; " + hold;
        }
        if (report.isStalled()) {
            return progress + "; " + describeStall(report);
        }
        return progress + (report.secondsLeft() < 0 ? "" : ", about " + duration(report.secondsLeft()));
    }

    private static String duration(long seconds) {
        return GoDuration.format(Duration.ofSeconds(seconds));
    }
}
