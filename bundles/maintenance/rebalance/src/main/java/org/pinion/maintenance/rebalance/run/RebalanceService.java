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
package org.pinion.maintenance.rebalance.run;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.rebalance.RebalancePlan;
import org.pinion.json.model.rebalance.RebalanceStatus;
import org.pinion.json.model.rebalance.RebalanceStatus.RebalancePeer;
import org.pinion.maintenance.rebalance.plan.MovePlan;
import org.pinion.maintenance.rebalance.run.Rebalance.State;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Query;

/** What an operator can do at any peer. Any thread that may block. */
public final class RebalanceService {
    private static final Query<Query.Empty, Rebalance> STATUS =
            new Query<>("rebalance.status", Query.Empty.class, Rebalance.class, Duration.ofSeconds(5));

    private static final int MAX_CONCURRENT_PLANS = 2;

    private final RebalanceParts parts;
    private final RebalanceJob job;
    private final Semaphore plans = new Semaphore(MAX_CONCURRENT_PLANS);

    /** Reports the job's status to other peers from now on. */
    public RebalanceService(RebalanceParts parts, RebalanceJob job) {
        this.parts = parts;
        this.job = job;
        parts.queries.answer(STATUS, (caller, request) -> job.localStatus());
    }

    /** Plans from this peer's copy of the pin set, which it reads several times. */
    public RebalancePlan preview(int listedMoves) {
        if (!plans.tryAcquire()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "this peer is computing " + MAX_CONCURRENT_PLANS
                            + " rebalance plans, which is the limit; try again");
        }
        try {
            MovePlan plan = parts.planner.plan(Waits::pause);
            return new PlanDocument(parts).of(plan, parts.planner.assess(plan), listedMoves);
        } finally {
            plans.release();
        }
    }

    /** Requests a rebalance unless one is active, and returns the status of either. */
    public Rebalance start() {
        parts.records.checkWritable();
        if (parts.controller.now() == null) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "a rebalance needs the replica controller, which is not running; start the bundle"
                            + " org.pinion.maintenance.repair");
        }
        Rebalance status = status();
        return status.state().isActive()
                ? status
                : parts.records.request(
                        parts.now(), false, parts.planner.presentPeers().keySet());
    }

    /** Stops the active rebalance, or dismisses an incomplete one. Moves in flight are completed. */
    public Rebalance stop() {
        Rebalance status = status();
        if (!status.state().isActive() && status.state() != State.INCOMPLETE) {
            return status;
        }
        parts.records.checkWritable();
        parts.records.stop(status.id());
        return status.with(State.STOPPED, "");
    }

    /** The controlling peer's status, or the recorded one if that peer does not respond. */
    public Rebalance status() {
        Rebalance local = job.localStatus();
        PeerId controller = parts.controllingPeer().orElse(null);
        if (controller == null) {
            return heldIfActive(local, "no peer controls replicas now");
        }
        if (parts.isControlling()) {
            return local;
        }
        String peer = "the controlling peer " + parts.name(controller);
        PeerOutcome<Rebalance> outcome = parts.queries.ask(controller, STATUS, Query.EMPTY);
        if (outcome.isUnknown()) {
            return heldIfActive(local, peer + " did not respond: " + outcome.error());
        }
        if (outcome.kind() == PeerOutcome.Kind.UNSUPPORTED) {
            return heldIfActive(local, peer + " does not run the bundle org.pinion.maintenance.rebalance");
        }
        Rebalance remote = outcome.orThrow();
        if (remote.id().equals(local.id())) {
            return local.state().isActive() ? remote : local;
        }
        return remote.state().isActive() && !local.state().isActive()
                ? remote
                : heldIfActive(local, "the request has not reached " + peer + " yet");
    }

    private static Rebalance heldIfActive(Rebalance status, String reason) {
        return status.state().isActive() ? status.with(State.HELD, reason) : status;
    }

    /** The document of a status, which names the controlling peer. */
    public RebalanceStatus document(Rebalance status) {
        return status.document(parts.controllingPeer()
                .map(peer -> new RebalancePeer(peer, parts.name(peer)))
                .orElse(null));
    }
}
