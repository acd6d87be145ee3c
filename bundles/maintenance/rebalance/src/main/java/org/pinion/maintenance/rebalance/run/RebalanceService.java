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
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.rebalance.plan.RebalancePlan;
import org.pinion.maintenance.rebalance.run.RebalanceStatus.State;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.ThreadClock;

/** What an operator can do at any peer. Any thread that may block. */
public final class RebalanceService {
    /** The query that returns a peer's {@link RebalanceCoordinator#localStatus}. */
    public static final String STATUS_QUERY = "rebalance.status";

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_CONCURRENT_PLANS = 2;

    /**
     * A plan that is not carried out.
     *
     * @param plan the moves and the fill
     * @param assessment its result in words
     */
    public record Preview(RebalancePlan plan, PlanAssessment assessment) {}

    private final RebalanceParts parts;
    private final RebalanceCoordinator coordinator;
    private final InstantSource clock;
    private final RebalanceRecords records;
    private final ClusterPlanner planner;
    private final Semaphore plans = new Semaphore(MAX_CONCURRENT_PLANS);

    /** Uses the coordinator only to read its status. */
    public RebalanceService(
            RebalanceParts parts,
            RebalanceCoordinator coordinator,
            InstantSource clock,
            Supplier<RebalanceSettings> settings) {
        this.parts = parts;
        this.coordinator = coordinator;
        this.clock = clock;
        records = new RebalanceRecords(parts.records());
        planner = new ClusterPlanner(parts, settings);
    }

    /** Plans from this peer's copy of the pin set, which it reads several times. */
    public Preview preview() {
        if (!plans.tryAcquire()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "this peer is computing " + MAX_CONCURRENT_PLANS
                            + " rebalance plans, which is the limit; try again");
        }
        try {
            RebalancePlan plan = planner.plan(Thread.currentThread()::isInterrupted);
            return new Preview(plan, PlanAssessment.of(plan, planner.offlinePeers(), parts::name));
        } finally {
            plans.release();
        }
    }

    /** Requests a rebalance unless one is active, and returns the status of either. */
    public RebalanceStatus start() {
        records.checkWritable();
        if (parts.controller().now() == null) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "a rebalance needs the replica controller, which is not running; start the bundle"
                            + " org.pinion.maintenance.repair");
        }
        RebalanceStatus status = status();
        return status.state().isActive()
                ? status
                : records.request(clock.instant(), false, planner.presentPeers().keySet());
    }

    /** Stops the active rebalance, or dismisses an incomplete one. Moves in flight are completed. */
    public RebalanceStatus stop() {
        RebalanceStatus status = status();
        if (!status.state().isActive() && status.state() != State.INCOMPLETE) {
            return status;
        }
        records.checkWritable();
        records.stop(status.id());
        return status.with(State.STOPPED, "");
    }

    /** The controlling peer's status, or the recorded one if that peer does not respond. */
    public RebalanceStatus status() {
        RebalanceStatus local = coordinator.localStatus();
        PeerId controller = parts.controllingPeer().orElse(null);
        if (controller == null) {
            return heldIfActive(local, "no peer controls replicas now");
        }
        if (parts.isControlling()) {
            return local;
        }
        String peer = "the controlling peer " + parts.name(controller);
        try {
            RebalanceStatus remote = RebalanceStatus.ofDocument(ThreadClock.current()
                    .get(
                            parts.queries().get().call(controller, STATUS_QUERY, Map.of(), QUERY_TIMEOUT),
                            QUERY_TIMEOUT.multipliedBy(2)));
            if (remote.id().equals(local.id())) {
                return local.state().isActive() ? remote : local;
            }
            return remote.state().isActive() && !local.state().isActive()
                    ? remote
                    : heldIfActive(local, "the request has not reached " + peer + " yet");
        } catch (ExecutionException | TimeoutException | ClusterException failed) {
            ClusterException cause = ClusterException.of(failed);
            return heldIfActive(
                    local,
                    cause.code() == ErrorCode.NOT_SUPPORTED
                            ? peer + " does not run the bundle org.pinion.maintenance.rebalance"
                            : peer + " did not respond: " + cause.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "interrupted while asking " + peer, interrupted);
        }
    }

    private static RebalanceStatus heldIfActive(RebalanceStatus status, String reason) {
        return status.state().isActive() ? status.with(State.HELD, reason) : status;
    }
}
