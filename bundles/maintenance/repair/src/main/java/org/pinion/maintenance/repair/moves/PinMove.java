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
package org.pinion.maintenance.repair.moves;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.placement.PlacementView;
import org.pinion.toolkit.job.Next;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one pin to where its copies should be. Each step surveys the holders, plans, and lets the mover write; while a fetch
 * takes longer than a round, only its peer is polled. Owned by the controller's lane.
 */
final class PinMove {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.repair");

    private static final Duration MAX_POLL = Duration.ofSeconds(5);

    /** How long an online peer may take to learn of a write. */
    private static final Duration PROPAGATION = Duration.ofSeconds(15);

    /** How long a move waits for its best target before it takes an equally well placed one, and how long its survey is good. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    /** The rate below which a target counts as stalled. */
    private static final long MIN_BYTES_PER_SECOND = 1_000_000;

    /** A pin that others keep changing is left to the next scan. */
    private static final int MAX_CONFLICTS = 3;

    /** A move that a {@link MoveSource} wants. */
    record Proposal(Move move, MoveSource source) {}

    /** A copy that a target is expected to fetch. */
    static final class Fetch {
        final PeerId peer;
        final long sinceNanos;
        CopyState state = CopyState.UNKNOWN;

        Fetch(PeerId peer, long sinceNanos) {
            this.peer = peer;
            this.sinceNanos = sinceNanos;
        }
    }

    private enum Phase {
        /** It surveys, plans, writes, or waits for a fetch. */
        RUNNING,
        /** The plan lacks its targets until it is known how much of the pin they have. */
        MEASURING,
        /** New targets were written, and the next survey is their first. */
        FETCH_STARTED,
        ENDED
    }

    private record Step(Pin pin, CopySurvey survey, AllocationPlan plan) {}

    final Cid cid;
    final @Nullable PinNeed need;
    private final MovesJob moves;
    private final RepairParts parts;
    private final @Nullable Proposal proposal;
    private final Map<PeerId, Fetch> fetches = new HashMap<>();
    private final Set<PeerId> abandoned = new HashSet<>();
    private final Set<PeerId> dropped = new HashSet<>();
    private @Nullable Step waitingStep;
    /** Finds out how much of the pin the possible targets lack. */
    private @Nullable CompletableFuture<?> measurement;

    private @Nullable Runnable resumption;
    private long dueNanos;
    private long size;
    private long bytes;
    private long changedNanos;
    private int copied;
    private int conflicts;
    private Phase phase = Phase.RUNNING;

    // What has happened so far. Each of these is set once, in any phase.
    private boolean written;
    private boolean impatient;
    private boolean stalledOnce;
    private boolean underReplicated;

    PinMove(MovesJob moves, Cid cid, @Nullable PinNeed need, @Nullable Proposal proposal) {
        this.moves = moves;
        this.cid = cid;
        this.need = need;
        this.proposal = proposal;
        parts = moves.parts;
        changedNanos = parts.executors.nanoTime();
    }

    void begin() {
        after(Duration.ZERO, () -> {
            size = parts.size(cid);
            bytes = proposal == null ? size : proposal.move.bytes();
            step();
        });
    }

    private void step() {
        Pin pin = parts.currentPin(cid).filter(PinNeed::isMovable).orElse(null);
        if (pin == null) {
            end(proposal == null);
            return;
        }
        ClusterSnapshot cluster = moves.cluster.get();
        List<PeerId> asked = new ArrayList<>(pin.allocations());
        if (asked.stream()
                .noneMatch(peer -> !peer.equals(parts.self) && cluster.online().contains(peer))) {
            // Some other peer has to confirm that the pin still exists.
            cluster.writers().stream()
                    .filter(peer -> !peer.equals(parts.self))
                    .sorted()
                    .limit(2)
                    .forEach(asked::add);
        }
        then(moves.rounds.survey(pin, asked), survey -> surveyed(pin, survey));
    }

    private void surveyed(Pin pin, CopySurvey survey) {
        ClusterSnapshot cluster = moves.cluster.get();
        if (phase == Phase.FETCH_STARTED) {
            enter(Phase.RUNNING);
            moves.rounds.fetchSurveyed(survey.complete(fetches.keySet()) == fetches.size());
        }
        if (survey.disputed()) {
            if (elapsed(changedNanos).compareTo(PROPAGATION) < 0) {
                later(this::step);
            } else {
                end(false);
            }
            return;
        }
        review(pin, survey, cluster);
        if (survey.unavailable().containsAll(pin.allocations())) {
            // No target could fetch it, and a drain should say so at once.
            end(false);
            return;
        }

        AllocationPlan plan = proposal == null
                ? AllocationPlan.of(
                        pin, survey, cluster, moves.view(), abandoned, (holders, count) -> choose(pin, holders, count))
                : proposed(pin, survey, proposal.move);
        if (phase == Phase.MEASURING) {
            enter(Phase.RUNNING);
            later(this::step);
        } else if (plan == null
                || (!plan.added().isEmpty() && (!cluster.suspension().isEmpty() || parts.isBlocked(cid)))) {
            end(false);
        } else if (plan.added().isEmpty()) {
            write(new Step(pin, survey, plan));
        } else {
            waitingStep = new Step(pin, survey, plan);
            after(MAX_WAIT, () -> {
                moves.stopWaiting(this);
                impatient = true;
                step();
            });
            moves.await(this);
        }
    }

    /** Ends the fetches that have completed, failed or stalled. */
    private void review(Pin pin, CopySurvey survey, ClusterSnapshot cluster) {
        boolean hasCopy = survey.complete(pin.allocations()) > 0;
        pin.allocations().stream()
                .filter(holder -> survey.state(holder) == CopyState.COMPLETE)
                .forEach(holder -> moves.failures.recovered(cid, holder));
        for (Fetch fetch : List.copyOf(fetches.values())) {
            fetch.state = survey.state(fetch.peer);
            if (pin.allocations().contains(fetch.peer) && isPending(fetch, cluster)) {
                continue;
            }
            fetches.remove(fetch.peer);
            moves.fetchEnded();
            if (fetch.state == CopyState.COMPLETE) {
                copied++;
                moves.failures.succeeded(fetch.peer);
            } else if (pin.allocations().contains(fetch.peer) && (hasCopy || fetch.state == CopyState.NO_SPACE)) {
                LOG.info("{} did not arrive at {}, which reports {}", cid, parts.name(fetch.peer), fetch.state);
                stalledOnce |= fetch.state.isInProgress();
                abandoned.add(fetch.peer);
                moves.failures.failed(cid, fetch.peer);
                moves.failures.blame(fetch.peer);
            }
        }
    }

    /** A second target that is as slow as the first is waited for: the pin is then larger than is known. */
    private boolean isPending(Fetch fetch, ClusterSnapshot cluster) {
        Duration took = elapsed(fetch.sinceNanos);
        if (fetch.state == CopyState.UNKNOWN) {
            return cluster.online().contains(fetch.peer)
                    && elapsed(changedNanos).compareTo(PROPAGATION) < 0;
        }
        Duration limit = moves.settings.get().stallTimeout().plusSeconds(Math.max(size, bytes) / MIN_BYTES_PER_SECOND);
        return fetch.state.isInProgress() && took.compareTo(stalledOnce ? limit.multipliedBy(10) : limit) < 0;
    }

    private List<PeerId> choose(Pin pin, List<PeerId> holders, int count) {
        if (measurement == null) {
            measurement = parts.costs().measure(pin, bytes);
        }
        enter(measurement.isDone() ? Phase.RUNNING : Phase.MEASURING);
        if (phase == Phase.MEASURING) {
            return List.of();
        }
        measurement = null;
        return moves.targets.choose(pin, holders, count, bytes, impatient);
    }

    /** The space that a copy takes on a peer. A proposal brings its own figure. */
    private long cost(Pin pin, PeerId peer) {
        return proposal == null ? parts.costs().bytes(pin, peer, bytes) : bytes;
    }

    /** Null if the proposal does not fit the pin any more. */
    private @Nullable AllocationPlan proposed(Pin pin, CopySurvey survey, Move move) {
        if (!pin.allocations().contains(move.source())) {
            return written ? AllocationPlan.of(pin, move, false) : null;
        }
        if (written) {
            return pin.allocations().contains(move.target())
                    ? AllocationPlan.of(pin, move, abandoned.contains(move.target()))
                    : null;
        }
        PlacementView view = moves.view();
        boolean fits = survey.complete(pin.allocations()) == pin.allocations().size()
                && pin.allocations().size() <= PinNeed.max(pin)
                && !moves.targets.avoided(pin).contains(move.target())
                && view.refusal(move.target(), bytes).isEmpty()
                && view.permitsMove(pin, move.source(), move.target());
        return fits ? AllocationPlan.of(pin, move, false) : null;
    }

    /** Chooses again if the one target that this move waits for is busy, or another version may have gone elsewhere. */
    void retarget(Set<PeerId> busy) {
        Step step = Objects.requireNonNull(waitingStep);
        if (proposal == null
                && step.plan.added().size() == 1
                && (busy.containsAll(step.plan.added())
                        || !parts.costs().preferred(step.pin).isEmpty())) {
            guarded(() -> moves.targets
                    .bestOrIdle(step.pin, step.plan.staying(), bytes, busy, impatient)
                    .forEach(target -> waitingStep = new Step(step.pin, step.survey, step.plan.withAdded(target))));
        }
    }

    /** Called when the limits allow the copies that this move waits for. */
    void admitted() {
        resumption = null;
        Step step = Objects.requireNonNull(waitingStep);
        guarded(() -> {
            // Moves that were admitted meanwhile may have reserved the space.
            if (wantedPeers().stream()
                    .anyMatch(peer ->
                            moves.view().refusal(peer, cost(step.pin, peer)).isPresent())) {
                later(this::step);
                return;
            }
            for (PeerId peer : step.plan.added()) {
                fetches.put(peer, new Fetch(peer, parts.executors.nanoTime()));
                parts.costs().reserve(step.pin, peer, cost(step.pin, peer));
            }
            write(step);
        });
    }

    private void write(Step step) {
        ClusterSnapshot cluster = moves.cluster.get();
        List<PeerId> expected = step.plan.targets().stream()
                .filter(peer -> isExpected(peer, step, cluster))
                .toList();
        int required = step.plan.optional()
                ? (int) step.plan.targets().stream()
                        .filter(cluster.online()::contains)
                        .count()
                : step.survey.complete(step.plan.targets()) + expected.size();
        then(moves.rounds.write(mover -> mover.move(step.pin, step.plan.targets(), required, step.survey)), result -> {
            if (result.isPresent()) {
                stepped(step, result.get(), expected);
            } else if (++conflicts < MAX_CONFLICTS) {
                later(this::step);
            } else {
                end(false);
            }
        });
    }

    /** Whether a target is expected to complete its copy. */
    private boolean isExpected(PeerId peer, Step step, ClusterSnapshot cluster) {
        CopyState state = step.survey.state(peer);
        boolean uninformed = state == CopyState.UNKNOWN
                && cluster.online().contains(peer)
                && elapsed(changedNanos).compareTo(PROPAGATION) < 0;
        return step.plan.added().contains(peer) || (!abandoned.contains(peer) && (state.isInProgress() || uninformed));
    }

    private void stepped(Step step, List<PeerId> allocations, List<PeerId> expected) {
        moves.error = null;
        List<PeerId> targets = step.plan.targets();
        boolean replicated = step.survey.complete(targets) >= PinNeed.min(step.pin);
        if (!Set.copyOf(allocations).equals(Set.copyOf(step.pin.allocations()))) {
            written = true;
            changedNanos = parts.executors.nanoTime();
        }
        for (PeerId holder : step.pin.allocations()) {
            if (!allocations.contains(holder)) {
                dropped.add(holder);
                fetches.remove(holder);
                underReplicated |= !replicated && moves.cluster.get().leaving().containsKey(holder);
                if (step.survey.state(holder).isFailed()) {
                    moves.failures.failed(cid, holder);
                }
            }
        }
        boolean hasSources = allocations.size() > targets.size();
        if (hasSources && step.survey.complete(allocations) > 0) {
            // These may have been added by an earlier controller; they count against the limits like this move's own.
            expected.forEach(peer -> fetches.putIfAbsent(peer, new Fetch(peer, parts.executors.nanoTime())));
        }
        if (fetches.isEmpty()) {
            boolean cancelled = proposal != null && !targets.contains(proposal.move.target());
            end(!hasSources && replicated && !cancelled);
        } else if (step.plan.added().isEmpty()) {
            later(() -> poll(step.pin.withAllocations(allocations)));
        } else {
            enter(Phase.FETCH_STARTED);
            moves.rounds.fetchBegan();
            after(Duration.ZERO, this::step);
        }
    }

    private void poll(Pin pin) {
        then(moves.rounds.survey(pin, List.copyOf(fetches.keySet())), survey -> {
            moves.error = null;
            ClusterSnapshot cluster = moves.cluster.get();
            fetches.values().forEach(fetch -> fetch.state = survey.state(fetch.peer));
            if (fetches.values().stream().allMatch(fetch -> isPending(fetch, cluster))
                    && parts.currentPin(cid).filter(pin::equals).isPresent()) {

                later(() -> poll(pin));
            } else {
                after(Duration.ZERO, this::step);
            }
        });
    }

    /** Pauses for a tenth of the time since the last write, which adds no more than that to a move of any size. */
    private void later(Runnable next) {
        long pause = Math.min(MAX_POLL.toNanos(), elapsed(changedNanos).toNanos() / 10);
        after(Duration.ofNanos(pause), next);
    }

    private void after(Duration delay, Runnable next) {
        resumption = next;
        dueNanos = parts.executors.nanoTime() + delay.toNanos();
    }

    /** Goes on if its pause ends before the next round could begin, and returns when the next one ends. */
    Next resumeIfDue() {
        Runnable next = resumption;
        if (next != null && !elapsed(dueNanos).plus(MoveRounds.MIN_PAUSE).isNegative()) {
            resumption = null;
            guarded(next);
        }
        return resumption == null ? Next.IDLE : Next.after(elapsed(dueNanos).negated());
    }

    private <T> void then(CompletionStage<T> stage, Consumer<T> next) {
        stage.whenComplete((value, failure) -> guarded(() -> {
            if (failure != null) {
                throw ClusterException.of(failure);
            }
            next.accept(value);
        }));
    }

    private void enter(Phase next) {
        if (phase != Phase.ENDED) {
            phase = next;
        }
    }

    private void guarded(Runnable task) {
        if (phase == Phase.ENDED) {
            return;
        }
        try {
            task.run();
        } catch (RuntimeException e) {
            ClusterException cause = ClusterException.of(e);
            moves.error = new ClusterException(cause.code(), "cannot move " + cid + ": " + cause.getMessage(), e);
            end(false);
        }
    }

    void end(boolean settled) {
        if (phase == Phase.ENDED) {
            return;
        }
        enter(Phase.ENDED);
        resumption = null;
        String reason = proposal == null ? Objects.requireNonNull(need).reason() : proposal.source.reason();
        moves.ended(this, new MoveResult(cid, reason, settled, bytes, copied, Set.copyOf(dropped), underReplicated));
        if (proposal != null) {
            proposal.source.finished(proposal.move, settled);
        }
    }

    private Duration elapsed(long sinceNanos) {
        return Duration.ofNanos(parts.executors.nanoTime() - sinceNanos);
    }

    Collection<Fetch> fetches() {
        return fetches.values();
    }

    /** False while the size is unknown. */
    boolean isSmall() {
        return size > 0 && size <= moves.settings.get().smallPinBytes();
    }

    long bytesInFlight() {
        return bytes * fetches.size();
    }

    List<PeerId> wantedPeers() {
        return waitingStep == null ? List.of() : waitingStep.plan.added();
    }

    long wantedBytes() {
        return bytes * wantedPeers().size();
    }
}
