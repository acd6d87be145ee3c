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
package org.pinion.consensus.swap;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.consensus.common.EngineRow;
import org.pinion.consensus.common.SharedRounds;
import org.pinion.consensus.swap.SwapProtocol.Command;
import org.pinion.consensus.swap.SwapProtocol.Status;
import org.pinion.consensus.swap.SwapState.Phase;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This peer's part in a swap. It follows the coordinator's commands, and brings the swap to an end with the other members if they stop
 * coming or this peer restarts. Confined to its lane, except where a method says otherwise.
 */
final class Participant {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.swap");

    /** How long the coordinator may be silent before a member gives up the staging. */
    private static final Duration STAGING_LEASE = Duration.ofSeconds(30);

    /** How long it may be silent before a member releases its writes, or asks the others for their votes. */
    private static final Duration HOLD_LEASE = Duration.ofSeconds(2);

    /** How long one command may work or wait while writes are held. */
    private static final Duration STEP_LIMIT = Duration.ofSeconds(1);

    /** After a decision, writes wait for so long for the engines of all members to be ready. */
    private static final Duration START_WAIT = Duration.ofSeconds(3);

    /** Until the next pings, those of the members name the old consensus, and only the {@link EngineRow} keeps them members. */
    private static final Duration CLEANUP_DELAY = Duration.ofSeconds(30);

    private static final Duration COMMAND_LIMIT = Duration.ofSeconds(30);
    private static final Duration FAST_POLL = Duration.ofMillis(20);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration SLOW_POLL = Duration.ofSeconds(5);
    private static final int MAX_COMMANDS = 64;

    private final Parts parts;
    private final Executors executors;
    private final LocalEngines engines;
    private final HeldCalls calls;
    private final Queries queries;
    private final Lane lane;
    private final LastingProblem problem;
    private volatile @Nullable SwapState state;
    private volatile boolean isLoaded;
    private volatile boolean isSwitched;

    /** The swap whose engine has caught up once. Under a steady load, a CRDT replica is always catching up with the later writes. */
    private volatile @Nullable SwapPlan caughtUpAfter;

    /** What an unfinished swap is waiting for, with the next step. */
    private volatile @Nullable String obstacle;

    /** Why this peer has given up its latest swap. */
    private volatile String failure = "";

    private @Nullable StagedState staged;
    private boolean hasReadAll;
    private long commandNanos;
    private long startedNanos;

    /** Whether the engine that was decided on has been started in this process. */
    private boolean hasStarted;

    private Cancellable timer = () -> {};

    Participant(Parts parts, Executors executors, LocalEngines engines, HeldCalls calls) {
        this.parts = parts;
        this.executors = executors;
        this.engines = engines;
        this.calls = calls;
        queries = new Queries(parts);
        problem = new LastingProblem("consensus-swap", Duration.ofSeconds(10), executors);
        lane = executors.lane("consensus.swap", MAX_COMMANDS);
        commandNanos = executors.nanoTime() - STAGING_LEASE.toNanos();
        lane.executeAlways(this::tick);
    }

    /** Thread-safe. */
    void close() {
        lane.closeNow();
    }

    /** Thread-safe; never blocks. */
    List<Problem> problems() {
        return problem.look(obstacle);
    }

    /** Thread-safe; does not wait for the lane. */
    Status status(long id) {
        if (!isLoaded) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "it is still opening its datastore");
        }
        SwapState now = state;
        if (now == null || now.plan().id() != id) {
            return Status.UNKNOWN;
        }
        String waiting = "";
        if (now.phase().isDecided() && !now.plan().equals(caughtUpAfter)) {
            waiting = engines.pendingWork(now.engine()).orElse("");
            if (waiting.isEmpty()) {
                caughtUpAfter = now.plan();
            }
        }
        return new Status(now.phaseName(), calls.isHolding(), "", waiting, isSwitched);
    }

    /** Why this peer cannot begin another swap; empty if it can. Thread-safe; blocks. */
    Optional<String> busy() {
        return onLane(() -> Optional.ofNullable(load())
                .filter(last -> !hasEnded(last))
                .map(last -> "it takes part in another swap, to " + last.plan().target()
                        + "; wait for its end, and see \"ipfs-cluster-ctl health cluster\" if that lasts"));
    }

    /** All that may be left is to delete old data. */
    private boolean hasEnded(SwapState last) {
        return last.finished() || (!calls.isHolding() && (last.phase() == Phase.ABORTED ? hasStarted : isSwitched));
    }

    /** Thread-safe; blocks. */
    Status execute(Command command) {
        return onLane(() -> {
            try {
                return run(command);
            } finally {
                commandNanos = executors.nanoTime();
                tickAfter(Duration.ZERO);
            }
        });
    }

    private <T> T onLane(Supplier<T> task) {
        return Waits.await(CompletableFuture.supplyAsync(task, lane), COMMAND_LIMIT, "a step of the swap");
    }

    private @Nullable SwapState load() {
        if (!isLoaded) {
            SwapState stored = SwapState.read(engines.store());
            if (stored != null
                    && stored.phase() != Phase.STAGING
                    && stored.phase() != Phase.ABORTED
                    && !stored.finished()) {
                calls.hold();
            }
            isSwitched = stored != null && stored.finished() && stored.phase() == Phase.COMMITTED;
            state = stored;
            isLoaded = true;
        }
        return state;
    }

    private Status run(Command command) {
        SwapProtocol.Step step = SwapProtocol.Step.valueOf(command.step());
        SwapPlan plan = command.plan();
        SwapState now = load();
        if (now == null || now.plan().id() != plan.id()) {
            if (step != SwapProtocol.Step.STAGE) {
                return Status.UNKNOWN;
            }
            now = begin(plan, now);
        }
        boolean isStaging = now.phase() == Phase.STAGING && staged != null;
        switch (step) {
            case STAGE -> {
                requireStaging(isStaging);
                return report("", hasReadAll ? "" : "is still reading its pins and records");
            }
            case HOLD -> {
                requireStaging(isStaging);
                return hold();
            }
            case COMPARE -> {
                requireStaging(isStaging && calls.isHolding());
                return compare(plan);
            }
            case RELEASE -> {
                requireStaging(isStaging);
                calls.release();
            }
            case PREPARE -> {
                requireStaging(isStaging && calls.isHolding());
                prepare(now, command.digest());
            }
            case ACCEPT -> advance(now.phase() == Phase.PREPARED, Phase.ACCEPTED);
            case COMMIT -> advance(now.phase().isUndecided(), Phase.COMMITTED);
            case ABORT -> advance(!now.phase().isDecided(), Phase.ABORTED);
        }
        return report("", "");
    }

    private Status report(String digest, String waiting) {
        return new Status(Objects.requireNonNull(state).phaseName(), calls.isHolding(), digest, waiting, isSwitched);
    }

    private void requireStaging(boolean isReady) {
        if (!isReady) {
            throw new ClusterException(
                    ErrorCode.INTERNAL, failure.isEmpty() ? "it has restarted, or has waited too long" : failure);
        }
    }

    /** The coordinator has checked that all members run the engine of this peer, so nobody needs the last swap any more. */
    private SwapState begin(SwapPlan plan, @Nullable SwapState last) {
        if ((last != null && !hasEnded(last)) || !engines.settings().engine().equals(plan.source())) {
            throw new ClusterException(ErrorCode.INTERNAL, "it takes part in another swap");
        }
        SwapState first = new SwapState(plan, Phase.STAGING.name(), false);
        store(first);
        failure = "";
        isSwitched = false;
        hasStarted = false;
        hasReadAll = false;
        LOG.info("preparing the swap of the consensus from {} to {}", plan.source(), plan.target());
        engines.refresh();
        staged = new StagedState(plan, parts, engines.store(), engines.stage(plan));
        return first;
    }

    private Status hold() {
        calls.hold();
        BooleanSupplier isLate = deadline(STEP_LIMIT);
        while (!calls.isDrained() && !isLate.getAsBoolean()) {
            Waits.pause(Duration.ofMillis(2), new CompletableFuture<>());
        }
        engines.flush();
        return report("", calls.isDrained() ? "" : "has writes that do not finish");
    }

    private Status compare(SwapPlan plan) {
        StagedState current = Objects.requireNonNull(staged);
        if (!engines.members().equals(plan.members())) {
            throw new ClusterException(ErrorCode.INTERNAL, "the members have changed since the check");
        }
        Optional<String> digest = current.digest(deadline(STEP_LIMIT));
        return report(
                digest.orElse(""),
                digest.isEmpty()
                        ? "cannot keep up with the changes"
                        : engines.pendingWork(plan.source())
                                .or(() -> current.unmergedPin()
                                        .map(cid -> "has not merged the concurrent versions of " + cid))
                                .orElse(""));
    }

    /** An engine also changes the state on its own, so only a digest that was taken after it has stopped is final. */
    private void prepare(SwapState now, String digest) {
        StagedState current = Objects.requireNonNull(staged);
        SharedRounds rounds = new SharedRounds(() -> confirmAllHold(now.plan()));
        try {
            now.write(engines.store(), "");
            calls.answerBarriersLocally(rounds::join);
            engines.refresh();
            if (!current.digest(deadline(STEP_LIMIT)).equals(Optional.of(digest))) {
                throw new ClusterException(
                        ErrorCode.INTERNAL, "its pins or records have changed while writes were held");
            }
            current.seal();
            advance(true, Phase.PREPARED);
        } catch (RuntimeException e) {
            giveUp(ClusterException.of(e).getMessage());
            throw e;
        }
    }

    private CompletionStage<Void> confirmAllHold(SwapPlan plan) {
        return poll(plan).thenAccept(responses -> {
            if (!all(responses, Status::holding)) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, "a member may be writing again");
            }
        });
    }

    private CompletableFuture<List<PeerOutcome<Status>>> poll(SwapPlan plan) {
        return queries.sendEach(plan.members(), SwapProtocol.STATUS, peer -> new SwapProtocol.Poll(plan.id()));
    }

    private List<PeerOutcome<Status>> awaitPoll(SwapPlan plan) {
        return Waits.await(poll(plan), COMMAND_LIMIT, "asking the members");
    }

    private static boolean all(List<PeerOutcome<Status>> responses, Predicate<Status> condition) {
        return responses.stream()
                .allMatch(one -> one.response().filter(condition).isPresent());
    }

    private void advance(boolean applies, Phase next) {
        if (applies) {
            SwapState now = Objects.requireNonNull(state);
            store(now.in(next));
            staged = null;
            if (next.isDecided()) {
                LOG.info(
                        "the swap of the consensus to {} is {}",
                        now.plan().target(),
                        next.name().toLowerCase(Locale.ROOT));
            }
        }
    }

    private void store(SwapState next) {
        next.write(engines.store(), next.engine());
        state = next;
    }

    /** For a member that has not prepared, without which nobody can accept. The next tick stores the outcome. */
    private void giveUp(@Nullable String reason) {
        LOG.warn("giving up the swap of the consensus: {}", reason);
        failure = String.valueOf(reason);
        staged = null;
    }

    private void tick() {
        Duration delay;
        try {
            SwapState now = load();
            delay = now == null ? null : proceed(now);
        } catch (RuntimeException e) {
            LOG.debug("the swap of the consensus has to wait: {}", e.toString());
            obstacle = isLoaded ? "the swap of the consensus cannot go on, and is retried: " + e.getMessage() : null;
            delay = STEP_LIMIT;
        }
        problem.look(obstacle);
        if (delay != null) {
            tickAfter(delay);
        }
    }

    private void tickAfter(Duration delay) {
        timer.cancel();
        try {
            timer = lane.schedule(delay, this::tick);
        } catch (RejectedExecutionException closed) {
            LOG.debug("the swap is left to the next start: {}", closed.getMessage());
        }
    }

    /** Returns the delay until the next tick, or null if none is needed. */
    private @Nullable Duration proceed(SwapState now) {
        if (now.phase() == Phase.STAGING) {
            return stage();
        }
        if (now.phase().isUndecided()) {
            return hasPassed(HOLD_LEASE, commandNanos) ? resolve(now) : POLL;
        }
        if (now.finished()) {
            obstacle = null;
            return null;
        }
        return carryOut(now);
    }

    private Duration stage() {
        StagedState current = staged;
        if (current == null || hasPassed(STAGING_LEASE, commandNanos)) {
            advance(true, Phase.ABORTED);
            return Duration.ZERO;
        }
        if (calls.isHolding()) {
            if (hasPassed(HOLD_LEASE, commandNanos)) {
                calls.release();
            }
            return POLL;
        }
        try {
            boolean hasEndedRound = current.step();
            hasReadAll |= hasEndedRound;
            return hasEndedRound ? POLL : Duration.ZERO;
        } catch (RuntimeException e) {
            giveUp(ClusterException.of(e).getMessage());
            return Duration.ZERO;
        }
    }

    /** Finds the outcome without the coordinator. */
    private Duration resolve(SwapState now) {
        List<PeerOutcome<Status>> responses = awaitPoll(now.plan());
        Votes votes = Votes.of(now.plan(), responses);
        Optional<Phase> next =
                votes.outcome().or(() -> now.phase() == Phase.PREPARED ? votes.ownVote() : Optional.empty());
        next.ifPresent(phase -> advance(true, phase));
        obstacle = next.isPresent()
                ? null
                : "writes wait for the decision on the swap of the consensus to "
                        + now.plan().target()
                        + ", which needs the votes of "
                        + names(responses, status -> status.phase().isUndecided())
                        + "; start these peers, or restore the connection";
        return next.isPresent() ? Duration.ZERO : POLL;
    }

    private String names(List<PeerOutcome<Status>> responses, Predicate<Status> except) {
        return responses.stream()
                .filter(one -> one.response().filter(except).isEmpty())
                .map(one -> engines.name(one.peer()))
                .collect(Collectors.joining(", "));
    }

    /** Starts the engine that was decided on, releases the writes, and deletes the other engine's data. Each step can be repeated. */
    private @Nullable Duration carryOut(SwapState now) {
        SwapPlan plan = now.plan();
        boolean isCommitted = now.phase() == Phase.COMMITTED;
        if (!hasStarted) {
            if (isCommitted) {
                engines.settings().activate(plan.target(), plan.members(), plan.clusterName());
            }
            engines.refresh();
            hasStarted = true;
            startedNanos = executors.nanoTime();
        }
        if (isCommitted && !isSwitched) {
            save();
        }
        if (calls.isHolding()) {
            if (!hasPassed(START_WAIT, startedNanos) && !isReady(now)) {
                return FAST_POLL;
            }
            calls.release();
        }
        if (isCommitted && (!isSwitched || !hasPassed(CLEANUP_DELAY, startedNanos) || !haveAllSwitched(plan))) {
            return SLOW_POLL;
        }
        engines.forget(isCommitted ? plan.source() : plan.target());
        store(now.asFinished());
        engines.refresh();
        return Duration.ZERO;
    }

    /** A failure must not keep the writes held. With its old file, this peer would make the switch again at its next start. */
    private void save() {
        try {
            engines.settings().save();
            isSwitched = true;
            obstacle = null;
        } catch (IOException | ClusterException e) {
            obstacle = "the new consensus runs, but service.json cannot be saved, which is retried: " + e.getMessage();
        }
    }

    /** A write that needs a majority would fail at once while the other members have no engine. */
    private boolean isReady(SwapState now) {
        return engines.pendingWork(now.engine()).isEmpty()
                && all(
                        awaitPoll(now.plan()),
                        status -> status.waiting().isEmpty() && !status.phase().isUndecided());
    }

    private boolean haveAllSwitched(SwapPlan plan) {
        List<PeerId> remaining = engines.members();
        List<PeerOutcome<Status>> responses = awaitPoll(plan).stream()
                .filter(one -> remaining.contains(one.peer()))
                .toList();
        // A member that knows nothing of this swap has begun the next one, or has lost its data.
        Predicate<Status> isDone = status -> status.switched() || status.phase() == Phase.UNKNOWN;
        obstacle = all(responses, isDone)
                ? null
                : "the data of the consensus " + plan.source() + " is kept until " + names(responses, isDone)
                        + " has switched to " + plan.target()
                        + "; start that peer, or remove it if it is gone for good";
        return obstacle == null;
    }

    private BooleanSupplier deadline(Duration limit) {
        long began = executors.nanoTime();
        return () -> hasPassed(limit, began);
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return executors.nanoTime() - sinceNanos >= time.toNanos();
    }
}
