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
package org.pinion.maintenance.repair.drain;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.moves.MoveResult;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.maintenance.repair.peers.PeerStates;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Lane;

/** The drains that this peer controls, with their audits. Owned by the controller's lane, except {@link #pinned}. */
public final class Drains {
    /** Every peer has to see a state before it ends, to stop counting the peer for the majority. */
    private static final Duration MIN_STATE_AGE = Duration.ofSeconds(5);

    private final RepairParts parts;
    private final PeerStates states;
    private final Lane lane;
    private final DrainAuditJob audits;
    private final Runnable audited;
    private final Map<PeerId, DrainTracker> trackers = new ConcurrentHashMap<>();
    private final Set<PeerId> auditing = new HashSet<>();
    private ClusterSnapshot cluster = ClusterSnapshot.EMPTY;

    /** Counts the changes of the cluster that void an audit in flight. */
    private long epoch;

    /** {@code audited} is called in the lane after each audit. */
    public Drains(RepairParts parts, PeerStates states, Lane lane, Runnable audited) {
        this.parts = parts;
        this.states = states;
        this.lane = lane;
        audits = new DrainAuditJob(parts);
        this.audited = audited;
    }

    /** Follows these peers from now on. */
    public void update(Map<PeerId, Departure> controlled, ClusterSnapshot now) {
        trackers.forEach((peer, tracker) -> {
            Departure state = controlled.get(peer);
            if (state == null || state.id() != tracker.id()) {
                trackers.remove(peer);
            }
            if (!now.leaving().containsKey(peer) && !now.live().isEmpty()) {
                states.setDrainTotals(peer, null);
            }
        });
        if (cluster.online().stream().anyMatch(peer -> cluster.isSettled(peer) && !now.isSettled(peer))) {
            epoch++;
            trackers.values().forEach(DrainTracker::distrustAudits);
        }
        controlled.forEach((peer, state) ->
                trackers.computeIfAbsent(peer, key -> new DrainTracker(parts, states, peer, state.id())));
        cluster = now;
        if (!isUnfinished()) {
            audits.forgetFailure();
        }
    }

    /** Returns whether a change of the pin set calls for another audit. Any thread; never blocks. */
    public boolean pinned(Pin pin) {
        boolean due = false;
        if (!trackers.isEmpty()) {
            for (DrainTracker tracker : trackers.values()) {
                due |= tracker.pinned(pin);
            }
        }
        return due;
    }

    public boolean isControlled(PeerId peer) {
        return trackers.containsKey(peer);
    }

    /** Whether no pin has been allocated to a peer since an audit found it safe. Any thread. */
    public boolean isSafe(PeerId peer) {
        DrainTracker tracker = trackers.get(peer);
        return tracker != null && tracker.isSafe();
    }

    /** Takes the result of a scan of the pin set. */
    public void counted(Map<PeerId, DrainReport.Amount> allocated) {
        trackers.forEach((peer, tracker) -> tracker.counted(allocated.getOrDefault(peer, DrainReport.Amount.NONE)));
    }

    /** Returns whether a move has taken the last pin off a leaving peer. */
    public boolean moved(MoveResult result) {
        boolean emptied = false;
        for (PeerId peer : result.dropped()) {
            DrainTracker tracker = trackers.get(peer);
            if (tracker != null) {
                tracker.moved(result);
                emptied |= tracker.isEmpty();
            }
        }
        return emptied;
    }

    /** Whether some pin may still depend on a leaving peer. */
    public boolean isUnfinished() {
        return trackers.entrySet().stream()
                .anyMatch(drain ->
                        !drain.getValue().isQuiet() || (drain.getValue().needsAudit() && canConclude(drain.getKey())));
    }

    /** A retired peer need not be asked once its ping has expired. */
    private boolean canConclude(PeerId peer) {
        Departure state = cluster.leaving().get(peer);
        return cluster.live().contains(peer) || (state != null && state.retired());
    }

    /** Whether no drain goes on without the operator. */
    public boolean isStalled() {
        return trackers.values().stream()
                .allMatch(tracker -> (tracker.isSafe() && !tracker.needsAudit())
                        || tracker.report().isStalled());
    }

    /** Starts the audits that are due. */
    public void audit(Set<Cid> moving) {
        trackers.forEach((peer, tracker) -> {
            if (tracker.needsAudit() && auditing.add(peer)) {
                audit(peer, tracker, moving);
            }
        });
    }

    private void audit(PeerId peer, DrainTracker tracker, Set<Cid> moving) {
        Departure state = cluster.leaving().get(peer);
        boolean live = cluster.live().contains(peer);
        boolean givenUp = !live && state != null && state.retired();
        DrainTracker.Ticket ticket = tracker.beginAudit(moving, !givenUp);
        DrainAudit audit = new DrainAudit(parts, peer, cluster, ticket.scope());
        long began = epoch;
        audits.add(
                audit,
                () -> trackers.get(peer) == tracker,
                whole -> lane.executeAlways(() -> {
                    auditing.remove(peer);
                    boolean wasSafe = tracker.isSafe();
                    if (whole && began == epoch) {
                        tracker.audited(ticket, audit, live || givenUp);
                    } else {
                        tracker.distrustAudits();
                    }
                    if (!wasSafe && tracker.isSafe()) {
                        parts.announce("repair.peer_drained", parts.name(peer) + " is safe to remove");
                    }
                    audited.run();
                }));
    }

    /** Ends the state of removed peers that are gone and hold nothing, so that they are active if they ever join again. */
    public void forgetRemoved() {
        states.recorded().forEach((peer, state) -> {
            DrainTracker tracker = trackers.get(peer);
            if (state.removal()
                    && tracker != null
                    && tracker.isEmpty()
                    && tracker.age().compareTo(MIN_STATE_AGE) >= 0
                    && !cluster.live().contains(peer)) {
                states.forget(peer);
            }
        });
    }

    public Map<PeerId, DrainReport> reports() {
        Map<PeerId, DrainReport> reports = new HashMap<>();
        trackers.forEach((peer, tracker) -> reports.put(peer, tracker.report()));
        return reports;
    }
}
