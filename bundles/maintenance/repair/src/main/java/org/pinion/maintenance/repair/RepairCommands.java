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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pinion.common.Cursors;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.repair.PeerState;
import org.pinion.json.model.repair.RepairPause;
import org.pinion.json.model.repair.RepairStatus;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.control.DrainWatch;
import org.pinion.maintenance.repair.control.RepairJobs;
import org.pinion.maintenance.repair.control.StatusDocuments;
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

    private final RepairParts parts;
    private final PeerStates states;
    private final RepairJobs controller;
    private final StatusDocuments documents;
    private final CompletableFuture<?> closed;

    /** Commands that wait fail when {@code closed} completes. */
    RepairCommands(
            RepairParts parts,
            PeerStates states,
            RepairJobs controller,
            StatusDocuments documents,
            CompletableFuture<?> closed) {
        this.parts = parts;
        this.states = states;
        this.controller = controller;
        this.documents = documents;
        this.closed = closed;
    }

    RepairStatus status() {
        return documents.ofCluster();
    }

    RepairPause setPaused(boolean paused) {
        checkRecords(paused ? "repair pause" : "repair resume");
        states.setPaused(paused);
        String message = paused ? "moves are paused in the whole cluster; those in flight finish" : "moves are resumed";
        parts.announce(paused ? "repair.paused" : "repair.resumed", message);
        return new RepairPause(paused, message);
    }

    List<PeerState> peers() {
        return documents.ofCluster().peers();
    }

    PeerState resume(String idOrName) {
        PeerId peer = resolve(idOrName);
        checkRecords("peers resume");
        boolean leaving = states.recorded().containsKey(peer);
        if (leaving) {
            states.set(peer, null);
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
    Cursor<PeerState> leave(String idOrName, boolean retire, boolean wait) {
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
        parts.announce("repair.peer_" + state.state(), parts.name(peer) + " is " + state.state());
        return wait ? progress(peer) : Cursor.of(List.of(firstReport(peer, state)));
    }

    private PeerState firstReport(PeerId peer, Departure state) {
        String note = "\"ipfs-cluster-ctl peers states\" shows the progress";
        try {
            for (int i = 0; i < FIRST_REPORT_POLLS; i++) {
                pause(FIRST_REPORT_POLL);
                Optional<PeerState> report = documents.drainOf(peer, state);
                if (report.isPresent()) {
                    return report.get();
                }
            }
        } catch (ClusterException e) {
            note = e.getMessage();
        }
        return row(peer, state.state(), note);
    }

    private PeerState row(PeerId peer, String state, String message) {
        boolean online = controller.status().cluster().online().contains(peer);
        return PeerState.withoutProgress(peer, parts.name(peer), state, online, message);
    }

    private void pause(Duration time) {
        if (!Waits.pause(time, closed)) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the wait was interrupted, but the drain goes on; run this command again");
        }
    }

    private PeerId resolve(String idOrName) {
        return parts.names.get().resolve(idOrName);
    }

    /** A mistyped ID would otherwise be reported as safe to remove. */
    private void checkKnown(PeerId peer) {
        if (!parts.names.get().members().contains(peer)
                && !controller.status().graceLeft().containsKey(peer)
                && documents.ofCluster().peers().stream().noneMatch(row -> peer.equals(row.peer()))) {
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

    /** The reports of a drain, about one a second, until the peer is safe to remove. Closing them leaves the drain running. */
    private Cursor<PeerState> progress(PeerId peer) {
        DrainWatch watch = new DrainWatch(documents, peer, parts.name(peer) + " is not safe to remove");
        return Cursors.iterate(last -> last.filter(PeerState::safeToRemove).isPresent()
                ? Optional.empty()
                : Optional.of(nextReport(watch, last.isEmpty() ? FIRST_REPORT_POLL : WAIT_INTERVAL)));
    }

    private PeerState nextReport(DrainWatch watch, Duration firstPause) {
        PeerState report = null;
        for (Duration time = firstPause; report == null; time = WAIT_INTERVAL) {
            pause(time);
            report = watch.poll().orElse(null);
        }
        if (Objects.requireNonNullElse(report.pinsBlocked(), 0L) > 0) {
            throw new ClusterException(
                    ErrorCode.NOT_ENOUGH_PEERS,
                    report.name() + " is not safe to remove: " + report.message()
                            + ". The drain goes on when that is fixed");
        }
        return report;
    }
}
