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

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.consensus.swap.SwapProtocol.Status;
import org.pinion.consensus.swap.SwapProtocol.Step;
import org.pinion.consensus.swap.SwapState.Phase;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.internal.ConsensusSwap.Progress;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;

/**
 * Leads the members through one swap, a stage for each line that is read. It stores nothing: the members end a swap by themselves if it
 * disappears. Writes are held only within one call of {@link #next}, so a slow client prolongs no hold. For one thread; blocks.
 */
final class Coordinator implements Cursor<Progress> {
    private static final int MAX_ATTEMPTS = 5;
    private static final Duration CONVERGENCE_LIMIT = Duration.ofMillis(1500);
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(3);

    /** A member that does not respond within this time while writes are held ends the swap. */
    private static final Duration HELD_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
    private static final Duration OUTCOME_LIMIT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration FAST_POLL = Duration.ofMillis(20);

    private final SwapPlan plan;
    private final Queries queries;
    private final LocalEngines engines;
    private final Executors executors;
    private @Nullable Supplier<Progress> stage;
    private int attempts;

    /** Whether members may be staging, and none has been asked to accept. */
    private boolean mayAbort;

    Coordinator(SwapPlan plan, boolean dryRun, Queries queries, LocalEngines engines, Executors executors) {
        this.plan = plan;
        this.queries = queries;
        this.engines = engines;
        this.executors = executors;
        String checked = everybody() + " can change from " + plan.source() + " to " + plan.target();
        stage = () ->
                dryRun ? new Progress(checked + "; nothing was changed", true) : then(this::awaitStaging, checked);
    }

    private String everybody() {
        return plan.members().size() == 1
                ? "this peer"
                : "all " + plan.members().size() + " members";
    }

    @Override
    public @Nullable Progress next() {
        Supplier<Progress> current = stage;
        stage = null;
        try {
            return current == null ? null : current.get();
        } catch (ClusterException e) {
            if (!mayAbort) {
                throw e;
            }
            close();
            throw stays(e.getMessage());
        }
    }

    private Progress then(Supplier<Progress> next, String message) {
        stage = next;
        return new Progress(message, false);
    }

    private ClusterException stays(@Nullable String reason) {
        return new ClusterException(
                ErrorCode.UNAVAILABLE,
                "the consensus stays " + plan.source() + ", and the command can be repeated: " + reason);
    }

    private Progress awaitStaging() {
        mayAbort = true;
        long began = executors.nanoTime();
        while (true) {
            Optional<String> waiting = waiting(command(Step.STAGE, ""));
            if (waiting.isEmpty()) {
                return then(this::attempt, everybody() + " prepared the state for " + plan.target());
            }
            if (hasPassed(REPORT_INTERVAL, began)) {
                return then(this::awaitStaging, waiting.get());
            }
            pause(POLL);
        }
    }

    private Progress attempt() {
        attempts++;
        long began = executors.nanoTime();
        Optional<String> waiting = waiting(command(Step.HOLD, ""));
        while (waiting.isEmpty()) {
            List<PeerOutcome<Status>> compared = command(Step.COMPARE, "");
            Optional<String> difference = waiting(compared).or(() -> difference(compared));
            if (difference.isEmpty()) {
                return decide(compared.get(0).orThrow().digest());
            }
            if (hasPassed(CONVERGENCE_LIMIT, began)) {
                waiting = difference;
            } else {
                pause(FAST_POLL);
            }
        }
        command(Step.RELEASE, "");
        if (attempts == MAX_ATTEMPTS) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, waiting.get() + "; see \"ipfs-cluster-ctl health cluster\" on that peer");
        }
        return then(
                () -> {
                    pause(BETWEEN_ATTEMPTS);
                    return attempt();
                },
                waiting.get() + "; writes go on, and the members will be compared again");
    }

    private Optional<String> difference(List<PeerOutcome<Status>> compared) {
        PeerOutcome<Status> first = compared.get(0);
        return compared.stream()
                .filter(other ->
                        !other.orThrow().digest().equals(first.orThrow().digest()))
                .findFirst()
                .map(other ->
                        engines.name(other.peer()) + " has other pins or records than " + engines.name(first.peer()));
    }

    private Progress decide(String digest) {
        command(Step.PREPARE, digest);
        mayAbort = false;
        Optional<Phase> outcome = Votes.of(plan, send(Step.ACCEPT, "")).outcome();
        for (long began = executors.nanoTime();
                outcome.isEmpty();
                outcome = Votes.of(plan, poll()).outcome()) {
            if (hasPassed(OUTCOME_LIMIT, began)) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the swap is not decided, because members do not respond; writes wait until they are back, and the swap"
                                + " then ends by itself. \"ipfs-cluster-ctl health cluster\" names them");
            }
            pause(POLL);
        }
        if (outcome.get() == Phase.ABORTED) {
            throw stays("the members have waited too long for the decision");
        }
        send(Step.COMMIT, "");
        return then(
                this::awaitSwitch, "the members have the same pins and records, and have decided for " + plan.target());
    }

    private Progress awaitSwitch() {
        long began = executors.nanoTime();
        while (true) {
            List<String> missing = poll().stream()
                    .filter(one -> one.response()
                            .filter(status -> status.switched()
                                    && !status.holding()
                                    && status.waiting().isEmpty())
                            .isEmpty())
                    .map(one -> (engines.name(one.peer()) + " "
                                    + one.response().map(Status::waiting).orElse("does not respond"))
                            .strip())
                    .toList();
            if (missing.isEmpty()) {
                return new Progress("the consensus is " + plan.target() + " on " + everybody(), true);
            }
            if (hasPassed(OUTCOME_LIMIT, began)) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the consensus is " + plan.target() + " now, but these members have not finished their switch: "
                                + String.join(", ", missing)
                                + ". They do so by themselves when they run; see \"ipfs-cluster-ctl health cluster\" there");
            }
            pause(POLL);
        }
    }

    /** Sends a command, and throws unless every member has carried it out. */
    private List<PeerOutcome<Status>> command(Step step, String digest) {
        List<PeerOutcome<Status>> outcomes = send(step, digest);
        for (PeerOutcome<Status> outcome : outcomes) {
            if (outcome.response()
                    .filter(status -> status.phase() != Phase.UNKNOWN)
                    .isEmpty()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        engines.name(outcome.peer()) + ": "
                                + (outcome.error().isEmpty() ? "it has lost its state" : outcome.error()));
            }
        }
        return outcomes;
    }

    private List<PeerOutcome<Status>> send(Step step, String digest) {
        return queries.askAll(
                plan.members(),
                step == Step.STAGE ? SwapProtocol.COMMAND : SwapProtocol.COMMAND.within(HELD_TIMEOUT),
                new SwapProtocol.Command(plan, step.name(), digest));
    }

    private List<PeerOutcome<Status>> poll() {
        return queries.askAll(plan.members(), SwapProtocol.STATUS, new SwapProtocol.Poll(plan.id()));
    }

    private Optional<String> waiting(List<PeerOutcome<Status>> outcomes) {
        return outcomes.stream()
                .filter(one -> !one.orThrow().waiting().isEmpty())
                .findFirst()
                .map(one -> engines.name(one.peer()) + " " + one.orThrow().waiting());
    }

    private static void pause(Duration time) {
        if (!Waits.pause(time, new CompletableFuture<>())) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "this peer is stopping");
        }
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return executors.nanoTime() - sinceNanos >= time.toNanos();
    }

    @Override
    public void close() {
        stage = null;
        if (mayAbort) {
            mayAbort = false;
            send(Step.ABORT, "");
        }
    }
}
