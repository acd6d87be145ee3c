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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Documents;
import org.pinion.maintenance.common.ReportTexts;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.control.RepairController;
import org.pinion.maintenance.repair.control.StatusDocuments;
import org.pinion.maintenance.repair.drain.TrashNotice;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.maintenance.repair.peers.PeerStates;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;

/** What the operator's commands do. Any thread; blocks. */
final class RepairCommands {
    private static final Duration WAIT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration FIRST_REPORT_POLL = Duration.ofMillis(100);
    private static final int FIRST_REPORT_POLLS = 10;

    /** How often the controller may fail to answer in a row while a drain is waited for. */
    private static final int MAX_MISSES = 120;

    private final RepairParts parts;
    private final PeerStates states;
    private final RepairController controller;
    private final StatusDocuments documents;
    private final Consumer<Duration> pause;

    /** {@code pause} blocks for a time. */
    RepairCommands(
            RepairParts parts,
            PeerStates states,
            RepairController controller,
            StatusDocuments documents,
            Consumer<Duration> pause) {
        this.parts = parts;
        this.states = states;
        this.controller = controller;
        this.documents = documents;
        this.pause = pause;
    }

    Map<String, Object> status() {
        Map<String, Object> status = new LinkedHashMap<>(documents.ofCluster());
        status.put("peers", peersWithTrash(status));
        status.put("message", describe(status));
        return status;
    }

    private static String describe(Map<String, Object> status) {
        String held = Documents.textOrEmpty(status, "hold_reason");
        List<String> lines = new ArrayList<>();
        lines.add("Controller: " + Documents.textOrEmpty(status, "controller_name"));
        lines.add("State: " + (held.isEmpty() ? Documents.textOrEmpty(status, "state") : "held, " + held));
        lines.add("Repair of lost copies: "
                + (Boolean.TRUE.equals(status.get("repair_enabled")) ? "on" : "off (cluster.disable_repinning)"));
        lines.add("In flight: " + amount(status, "moves_in_flight", "bytes_in_flight"));
        lines.add("Waiting: " + ReportTexts.pins(Documents.numberOrZero(status, "pins_waiting"))
                + (status.get("waiting") instanceof Map<?, ?> reasons && !reasons.isEmpty()
                        ? reasons.entrySet().stream()
                                .map(reason -> reason.getKey() + " " + reason.getValue())
                                .collect(Collectors.joining(", ", " (", ")"))
                        : ""));
        lines.add("Without a target: " + ReportTexts.pins(Documents.numberOrZero(status, "pins_without_target")));
        lines.add("Moved by this controller: " + amount(status, "pins_moved", "bytes_moved"));
        for (Map<?, ?> peer : StatusDocuments.peers(status)) {
            String message = Documents.textOrEmpty(peer, "message");
            if (!message.isEmpty()) {
                lines.add("Peer " + peer.get("name") + " (" + peer.get("state") + "): " + message);
            }
        }
        return String.join("\n", lines);
    }

    private static String amount(Map<String, Object> status, String pins, String bytes) {
        return ReportTexts.pins(Documents.numberOrZero(status, pins)) + ", "
                + ReportTexts.size(Documents.numberOrZero(status, bytes));
    }

    Map<String, Object> setPaused(boolean paused) {
        checkRecords(paused ? "repair pause" : "repair resume");
        states.setPaused(paused);
        controller.refresh();
        String message = paused ? "moves are paused in the whole cluster; those in flight finish" : "moves are resumed";
        parts.announce(paused ? "repair.paused" : "repair.resumed", message);
        return Map.of("paused", paused, "message", message);
    }

    List<Map<?, ?>> peers() {
        return peersWithTrash(documents.ofCluster());
    }

    private List<Map<?, ?>> peersWithTrash(Map<String, Object> status) {
        return StatusDocuments.peers(status).stream()
                .<Map<?, ?>>map(this::withTrash)
                .toList();
    }

    /** Adds what "safe to remove" does not cover to the message of a peer. */
    private Map<?, ?> withTrash(Map<?, ?> row) {
        String notice = Boolean.TRUE.equals(row.get("safe_to_remove"))
                ? TrashNotice.of(parts, PeerId.parse(Documents.text(row, "peer")))
                : "";
        if (notice.isEmpty()) {
            return row;
        }
        Map<Object, Object> extended = new LinkedHashMap<>(row);
        extended.put("message", row.get("message") + "; " + notice);
        return extended;
    }

    Map<String, Object> resume(String idOrName) {
        PeerId peer = resolve(idOrName);
        checkRecords("peers resume");
        boolean leaving = states.recorded().containsKey(peer);
        if (leaving) {
            states.set(peer, null);
            controller.refresh();
            parts.announce("repair.peer_resumed", parts.name(peer) + " is active again");
        } else {
            checkKnown(peer);
        }
        return row(
                peer,
                "active",
                leaving ? "it gets new pins again; pins that have moved stay where they are" : "nothing has changed");
    }

    /** Sets the state of a peer, and reports its progress once, or with {@code wait} until it is safe to remove. */
    Cursor<Map<?, ?>> leave(String idOrName, boolean retire, boolean wait) {
        PeerId peer = resolve(idOrName);
        checkRecords(retire ? "peers retire" : "peers drain");
        Departure before = states.recorded().get(peer);
        if (before == null) {
            checkKnown(peer);
        }
        Departure state = before != null && before.retired() == retire
                ? new Departure(retire, before.id(), false)
                : states.begin(retire, false);
        // Written even if it looks unchanged, because another peer may just have deleted it.
        states.set(peer, state);
        controller.refresh();
        parts.announce("repair.peer_" + state.state(), parts.name(peer) + " is " + state.state());
        return wait ? new Progress(peer) : Cursor.of(List.of(firstReport(peer, state)));
    }

    private Map<?, ?> firstReport(PeerId peer, Departure state) {
        String note = "\"ipfs-cluster-ctl peers states\" shows the progress";
        try {
            for (int i = 0; i < FIRST_REPORT_POLLS; i++) {
                pause.accept(FIRST_REPORT_POLL);
                Optional<Map<?, ?>> report = documents.drainOf(peer, state);
                if (report.isPresent()) {
                    return withTrash(report.get());
                }
            }
        } catch (ClusterException e) {
            note = e.getMessage();
        }
        return row(peer, state.state(), note);
    }

    private Map<String, Object> row(PeerId peer, String state, String message) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("peer", peer.toString());
        row.put("name", parts.name(peer));
        row.put("state", state);
        row.put("online", controller.status().cluster().online().contains(peer));
        row.put("safe_to_remove", false);
        row.put("message", message);
        return row;
    }

    private PeerId resolve(String idOrName) {
        return parts.names.get().resolve(idOrName);
    }

    /** A mistyped ID would otherwise be reported as safe to remove. */
    private void checkKnown(PeerId peer) {
        if (!parts.names.get().members().contains(peer)
                && !controller.status().graceLeft().containsKey(peer)
                && StatusDocuments.peers(documents.ofCluster()).stream()
                        .noneMatch(row -> peer.toString().equals(row.get("peer")))) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    peer + " is no member and holds no pins; \"ipfs-cluster-ctl peers states\" lists the peers");
        }
    }

    private void checkRecords(String command) {
        if (parts.config.get().settings().followerMode()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "this peer is a follower; run \"" + command + "\" at a trusted peer");
        }
        states.unavailable().ifPresent(reason -> {
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED,
                    "\"" + command + "\" needs cluster records (\"peers rm\" works without them): " + reason);
        });
        states.refresh();
    }

    /** The reports of a drain, about one a second. Closing it leaves the drain running. */
    private final class Progress implements Cursor<Map<?, ?>> {
        private final PeerId peer;
        private boolean first = true;
        private boolean safe;

        Progress(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public @Nullable Map<?, ?> next() {
            for (int misses = 0; !safe; misses++) {
                pause.accept(first ? FIRST_REPORT_POLL : WAIT_INTERVAL);
                first = false;
                Optional<Map<?, ?>> report = poll(misses >= MAX_MISSES);
                if (report.isPresent()) {
                    return withTrash(checked(report.get()));
                }
            }
            return null;
        }

        private Optional<Map<?, ?>> poll(boolean last) {
            Departure state = states.of(peer);
            if (state == null) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "the drain of " + parts.name(peer) + " was cancelled");
            }
            try {
                Optional<Map<?, ?>> report = documents.drainOf(peer, state);
                if (report.isEmpty() && last) {
                    throw new ClusterException(
                            ErrorCode.UNAVAILABLE,
                            "the controlling peer does not know of the drain; check that it trusts this peer");
                }
                return report;
            } catch (ClusterException e) {
                if (last) {
                    throw e;
                }
                return Optional.empty();
            }
        }

        private Map<?, ?> checked(Map<?, ?> report) {
            if (Documents.numberOrZero(report, "pins_blocked") > 0) {
                throw new ClusterException(
                        ErrorCode.NOT_ENOUGH_PEERS,
                        parts.name(peer) + " is not safe to remove: " + report.get("message")
                                + ". The drain goes on when that is fixed");
            }
            safe = Boolean.TRUE.equals(report.get("safe_to_remove"));
            return report;
        }

        @Override
        public void close() {}
    }
}
