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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.rebalance.plan.MoveGenerator;
import org.pinion.maintenance.rebalance.plan.MovePlan;
import org.pinion.maintenance.rebalance.plan.SizedPin;
import org.pinion.maintenance.rebalance.run.Rebalance.State;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.internal.Scan;

/**
 * One rebalance on the controlling peer. It plans, feeds the moves to the queue, and plans again when they have ended; it is
 * over when a plan is empty. Plans are not stored: after a restart, the pin set shows what is left to do.
 *
 * <p>{@link #step} is called by the job; the other methods by any thread.
 */
final class RebalanceRun {
    /** How long a plan waits for missing peers and for other moves, either of which would distort it. */
    static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(10);

    /** How long the controller may deny having any move before those in flight are taken as lost. */
    static final Duration REPORT_TIMEOUT = Duration.ofSeconds(10);

    /** How long after the last move a target may still report space as reserved that its copies did not need. */
    private static final Duration RESERVATION_TIMEOUT = Duration.ofMinutes(1);

    /** Bounds a rebalance that cannot catch up with new pins. */
    private static final int MAX_ROUNDS = 8;

    private final RebalanceParts parts;
    private final MoveQueue queue;
    private final Scan<Cid, Pin> pins;
    private final Set<PeerId> expectedPeers;
    private volatile Rebalance status;
    private volatile long lastBusyNanos;

    private Set<PeerId> plannedPeers = Set.of();
    private @Nullable MoveGenerator generator;
    private int rounds;
    private long lastSettledNanos;
    private long lastConfirmedNanos;

    RebalanceRun(RebalanceParts parts, Rebalance recorded) {
        this.parts = parts;
        expectedPeers = new TreeSet<>(parts.records.expectedPeers());
        lastBusyNanos = parts.executors.nanoTime();
        pins = parts.allPins();
        queue = new MoveQueue(recorded.progress());
        status = recorded.with(State.RUNNING, "planning");
        lastSettledNanos = parts.executors.nanoTime();
    }

    Rebalance status() {
        return status.with(queue.progress());
    }

    MoveQueue queue() {
        return queue;
    }

    /** The next move. A target reserves the full size of each version that it fetches, so a move that lacks only such space waits. */
    Optional<Move> take() {
        PeerSpaces spaces = parts.spaces.now();
        if (spaces == null || parts.executors.nanoTime() - lastBusyNanos > RESERVATION_TIMEOUT.toNanos()) {
            return queue.take(move -> false);
        }
        return queue.take(move -> spaces.of(move.target())
                .filter(space -> move.bytes() > space.available() && move.bytes() <= space.highWater() - space.used())
                .isPresent());
    }

    /** Does what can be done now. It may read the whole pin set. */
    void step(JobRun run) {
        if (!status.state().isActive()) {
            return;
        }
        try {
            ReplicaController controller = parts.controller.get();
            forgetLostMoves(controller);
            if (queue.inFlight() > 0 || queue.waiting() == 0) {
                lastBusyNanos = parts.executors.nanoTime();
            }
            Optional<String> hold = controller.holdReason();
            if (hold.isPresent()) {
                queue.forgetFailures();
                rounds = 0;
                lastSettledNanos = parts.executors.nanoTime();
                status = status.with(State.HELD, "the replica controller takes no moves: " + hold.get());
            } else {
                advance(run, controller);
            }
        } catch (ClusterException e) {
            status = status.with(State.HELD, e.getMessage());
            run.partlyFailed(e);
        }
    }

    /** A controller that is replaced, or loses and regains control, never reports the moves that it had. */
    private void forgetLostMoves(ReplicaController controller) {
        if (queue.inFlight() == 0 || controller.movesInFlight() > 0) {
            lastConfirmedNanos = parts.executors.nanoTime();
        } else if (parts.executors.nanoTime() - lastConfirmedNanos > REPORT_TIMEOUT.toNanos()) {
            queue.forgetInFlight();
        }
    }

    private void advance(JobRun run, ReplicaController controller) {
        Set<PeerId> present = parts.planner.presentPeers().keySet();
        if (!present.equals(plannedPeers)) {
            queue.forgetFailures();
            rounds = 0;
            dropPlan();
        } else if (queue.isAborted()) {
            dropPlan();
        }
        if (generator == null && queue.waiting() == 0 && queue.inFlight() == 0) {
            Optional<String> unsettled = unsettled(controller, present);
            if (unsettled.isPresent() && parts.executors.nanoTime() - lastSettledNanos < SETTLE_TIMEOUT.toNanos()) {
                status = status.with(State.HELD, unsettled.get());
                return;
            }
            plan(run, present);
        }
        lastSettledNanos = parts.executors.nanoTime();
        if (status.state().isActive()) {
            status = status.with(State.RUNNING, "");
            while (generator != null
                    && queue.waiting() < MoveQueue.BATCH / 2
                    && !queue.isAborted()
                    && run.pause(pins.next().delay().orElseThrow())) {
                deriveBatch(generator);
            }
            if (queue.waiting() > 0) {
                controller.wake();
            }
        }
    }

    private void dropPlan() {
        generator = null;
        queue.dropWaiting();
    }

    private Optional<String> unsettled(ReplicaController controller, Set<PeerId> present) {
        String limit = "waiting up to " + SETTLE_TIMEOUT.toMinutes() + " minutes for ";
        List<String> missing = expectedPeers.stream()
                .filter(peer -> !present.contains(peer) && !controller.isLeaving(peer))
                .map(parts::name)
                .toList();
        if (!missing.isEmpty()) {
            return Optional.of(limit + "the metrics of " + String.join(", ", missing));
        }
        return controller.movesInFlight() > 0 ? Optional.of(limit + "other moves to end") : Optional.empty();
    }

    private void plan(JobRun run, Set<PeerId> present) {
        status = status.with(State.RUNNING, "planning");
        MovePlan plan = parts.planner.plan(queue.failedPins(), queue.failingTargets(), run::pause);
        plannedPeers = present;
        expectedPeers.clear();
        expectedPeers.addAll(present);
        queue.planned(plan.work());
        if (plan.work().moves() == 0) {
            end(parts.planner.assess(plan));
        } else if (rounds == MAX_ROUNDS) {
            status = status.with(
                    State.INCOMPLETE,
                    plan.work().moves() + " moves are left after " + MAX_ROUNDS
                            + " rounds, because moves fail or the pins and capacities keep changing");
        } else {
            rounds++;
            generator = plan.generator();
            pins.seek(null);
        }
    }

    private void end(PlanAssessment assessment) {
        List<String> reasons = new ArrayList<>(assessment.obstacles());
        reasons.add(assessment.summary());
        reasons.addAll(assessment.notes());
        status = status.with(
                assessment.obstacles().isEmpty() ? State.DONE : State.INCOMPLETE, String.join("; ", reasons));
    }

    private void deriveBatch(MoveGenerator moves) {
        PinSizes sizes = parts.sizes.get();
        boolean ended = pins.advance(pin -> {
            queue.add(moves.movesOf(new SizedPin(pin, sizes.size(pin.cid()).orElse(SizedPin.UNKNOWN))));
            return queue.waiting() < MoveQueue.BATCH;
        });
        generator = ended ? null : moves;
    }
}
