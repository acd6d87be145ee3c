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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Documents;
import org.pinion.maintenance.common.ReportTexts;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.drain.DrainReport;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.maintenance.repair.peers.PeerStates;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.GoDuration;

/** The status of the controller as the documents that peers exchange and the REST API returns. Any thread. */
public final class StatusDocuments {
    /** The query for {@link #local}; it has no arguments. */
    public static final String QUERY = "repair.status";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_PEERS = 1000;

    private final RepairParts parts;
    private final PeerStates states;
    private final RepairController controller;

    public StatusDocuments(RepairParts parts, PeerStates states, RepairController controller) {
        this.parts = parts;
        this.states = states;
        this.controller = controller;
    }

    /** The rows of the peers in a document. */
    public static List<Map<?, ?>> peers(Map<?, ?> document) {
        List<Map<?, ?>> rows = new ArrayList<>();
        if (document.get("peers") instanceof List<?> listed) {
            listed.stream().filter(Map.class::isInstance).forEach(row -> rows.add((Map<?, ?>) row));
        }
        return rows;
    }

    /**
     * The status of the controlling peer. Blocks.
     *
     * @throws ClusterException {@code UNAVAILABLE} if there is none, or it does not respond
     */
    public Map<String, Object> ofCluster() {
        PeerId peer = controller
                .controllingPeer()
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "no peer controls repairs yet: this peer is starting, or no trusted Pinion peer is online"));
        if (peer.equals(parts.self)) {
            return local();
        }
        try {
            return RepairParts.await(parts.queries.get().call(peer, QUERY, Map.of(), TIMEOUT));
        } catch (ClusterException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the controlling peer " + parts.name(peer) + " did not answer (" + e.getMessage()
                            + "); if it is down, another peer takes over when its ping expires",
                    e);
        }
    }

    /** The row of a leaving peer at whichever peer controls its drain; empty until that peer knows of the drain. Blocks. */
    public Optional<Map<?, ?>> drainOf(PeerId peer, Departure state) {
        return peers(states.local().containsKey(peer) ? local() : ofCluster()).stream()
                .filter(row -> Documents.textOrEmpty(row, "peer").equals(peer.toString())
                        && Documents.numberOrZero(row, "drain_id") == state.id())
                .findFirst();
    }

    /** The status of the controller on this peer. */
    public Map<String, Object> local() {
        ControllerStatus status = controller.status();
        ClusterSnapshot cluster = status.cluster();
        String held = status.holdReason(parts);
        boolean busy = status.scanning() || status.moves() > 0 || status.totalWaiting() > 0;
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("state", states.isPaused() ? "paused" : !held.isEmpty() ? "held" : busy ? "working" : "idle");
        document.put("hold_reason", held);
        document.put("controller", parts.self.toString());
        document.put("controller_name", parts.name(parts.self));
        document.put("repair_enabled", cluster.repairOn());
        document.put("moves_in_flight", (long) status.moves());
        document.put("bytes_in_flight", status.bytesInFlight());
        document.put("pins_waiting", status.totalWaiting());
        document.put("waiting", status.waiting());
        document.put("pins_lacking_holders", status.lacking());
        document.put("pins_without_target", status.unplaceable());
        document.put(
                "pins_moved",
                status.done().values().stream()
                        .mapToLong(DrainReport.Amount::pins)
                        .sum());
        document.put(
                "bytes_moved",
                status.done().values().stream()
                        .mapToLong(DrainReport.Amount::bytes)
                        .sum());
        // Peers that need attention come first, so that the bound cuts only healthy ones.
        document.put(
                "peers",
                Stream.of(cluster.leaving().keySet(), status.graceLeft().keySet(), status.holders(), cluster.live())
                        .flatMap(Set::stream)
                        .distinct()
                        .limit(MAX_PEERS)
                        .sorted(Comparator.comparing(parts::name))
                        .map(peer -> row(peer, status, held))
                        .toList());
        return document;
    }

    private Map<String, Object> row(PeerId peer, ControllerStatus status, String held) {
        ClusterSnapshot cluster = status.cluster();
        Departure state = cluster.leaving().get(peer);
        DrainReport report = status.drains().get(peer);
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("peer", peer.toString());
        row.put("name", parts.name(peer));
        row.put("state", state == null ? "active" : state.state());
        row.put("online", cluster.online().contains(peer));
        if (state == null || report == null || !report.counted()) {
            row.put("safe_to_remove", false);
            row.put("message", state == null ? describeActive(peer, status, held) : "its pins are being counted");
            return row;
        }
        boolean safe = report.safe() && controller.isSafe(peer);
        String hold = cluster.isEvacuating(peer) ? cluster.suspension() : held;
        row.put("safe_to_remove", safe);
        row.put("drain_id", report.id());
        row.put("pins_total", report.total().pins());
        row.put("pins_left", report.left().pins());
        row.put("bytes_total", report.total().bytes());
        row.put("bytes_left", report.left().bytes());
        if (report.secondsLeft() >= 0 && hold.isEmpty()) {
            row.put("seconds_left", report.secondsLeft());
        }
        row.put("pins_under_replicated", report.underReplicated());
        row.put("pins_blocked", report.isStalled() && hold.isEmpty() ? report.blocked() : 0L);
        row.put("example", report.example());
        row.put("hold_reason", safe ? "" : hold);
        row.put(
                "message",
                safe
                        ? describeSafe(report)
                        : describeDrain(report, hold, cluster.live().contains(peer)));
        return row;
    }

    private static String describeActive(PeerId peer, ControllerStatus status, String held) {
        ClusterSnapshot cluster = status.cluster();
        Duration grace = status.graceLeft().get(peer);
        if (grace == null) {
            return cluster.flapping().contains(peer) ? "keeps going offline; no pins are moved to it" : "";
        }
        String what = cluster.live().contains(peer) ? "its IPFS node is down" : "offline";
        if (!status.holders().contains(peer)) {
            return what + "; no pins are allocated to it";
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
        return ReportTexts.pins(report.blocked()) + " cannot be moved, for example " + report.example()
                + ". Add a peer, free some space or lower the replication factor; \"ipfs-cluster-ctl status CID\" shows failures";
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
