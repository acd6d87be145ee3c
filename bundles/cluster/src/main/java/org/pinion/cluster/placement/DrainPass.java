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
package org.pinion.cluster.placement;

import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinState;

/**
 * One pass over the pin set on behalf of a peer that is being removed. It works in batches, so that its caller can
 * report progress and stop. Blocks; not thread-safe.
 */
public final class DrainPass implements AutoCloseable {
    private static final int BATCH = 32;
    /** The most members that are asked for their copy of a pin that is allocated everywhere. */
    private static final int MAX_ASKED = 8;

    /** What a pass does with each pin that depends on the peer. */
    public enum Mode {
        /** Changes nothing; a pin is blocked if no other peers can take it. */
        CHECK(Set.of()),
        /** Moves pins; the peer stays allocated until the others have them. */
        MOVE(MovePlan.UNLESS_FAILED),
        /** Allocates pins to others without waiting. The peer may return, so it stays allocated until they have them. */
        REALLOCATE(MovePlan.UNLESS_FAILED),
        /** Allocates pins to others without waiting, and drops the peer. */
        DROP(Set.of());

        private final Set<ReplicaState> worthKeeping;

        Mode(Set<ReplicaState> worthKeeping) {
            this.worthKeeping = worthKeeping;
        }

        private boolean waits() {
            return this != REALLOCATE && this != DROP;
        }
    }

    /** The state of a pin after the pass. */
    public enum Outcome {
        /** It does not need the peer. */
        SAFE,
        /** Other peers are fetching it, or the peer itself has not pinned it yet and may have the only blocks. */
        COPYING,
        /** It needs the peer's copy, and no other peer is fetching it. */
        BLOCKED,
        /** It has too few complete copies, and the peer cannot supply one. */
        UNDER_REPLICATED
    }

    /**
     * What the passes of one removal share.
     *
     * @param leaving the peer that is being removed
     * @param others the other members, in the order in which they are asked
     * @param state the pin set
     * @param allocator chooses the new holders
     * @param mover moves the pins to them
     * @param now the clock
     */
    public record Context(
            PeerId leaving,
            List<PeerId> others,
            PinState state,
            PinAllocator allocator,
            PinMover mover,
            InstantSource now) {}

    private final Context context;
    private final Mode mode;
    private final Instant everywhereSince;
    private final ReplicaSurvey survey;
    private final Cursor<Cid> retained;
    private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);
    private @Nullable Cursor<Pin> pins;
    private long allocated;
    private boolean everywhereSafe = true;
    private @Nullable Cid example;

    /**
     * Begins a pass.
     *
     * @param everywhereSince pins that are allocated everywhere are skipped if they are older
     * @param retained the copies that the peer keeps without being allocated; closed with this pass
     */
    public DrainPass(Context context, Mode mode, Instant everywhereSince, Cursor<Cid> retained) {
        this.context = context;
        this.mode = mode;
        this.everywhereSince = everywhereSince;
        this.retained = retained;
        survey = context.mover.survey();
    }

    /** Works on the next batch; returns false when the pass is over. */
    public boolean advance() {
        Map<Pin, CompletionStage<Outcome>> batch = new LinkedHashMap<>();
        boolean more = pins == null ? takeRetained(batch) : takePins(pins, batch);
        batch.forEach((pin, step) -> count(pin, BlockingWaits.awaitWrite(step)));
        return more;
    }

    private boolean takeRetained(Map<Pin, CompletionStage<Outcome>> batch) {
        for (int i = 0; i < BATCH; i++) {
            Cid cid = retained.next();
            if (cid == null) {
                pins = context.state.list(null);
                break;
            }
            current(cid)
                    .filter(pin -> pin.isRemote(context.leaving))
                    .ifPresent(pin -> batch.put(
                            pin,
                            survey.ask(pin, pin.allocations())
                                    .thenApply(states ->
                                            waitingFor(pin, new MovePlan(pin.allocations(), List.of(), states)))));
        }
        return true;
    }

    private boolean takePins(Cursor<Pin> all, Map<Pin, CompletionStage<Outcome>> batch) {
        for (int read = 0; batch.size() < BATCH && read < BATCH * BATCH; read++) {
            Pin listed = all.next();
            if (listed == null) {
                return false;
            }
            if (concerns(listed)) {
                // The cursor shows the pin as it was when the pass began, so it is read again.
                current(listed.cid())
                        .filter(this::concerns)
                        .ifPresent(pin -> batch.put(pin, pin.isEverywhere() ? everywhere(pin) : allocated(pin)));
            }
        }
        return true;
    }

    private Optional<Pin> current(Cid cid) {
        return context.state.get(cid).filter(pin -> !pin.isExpired(context.now.instant()));
    }

    private boolean concerns(Pin pin) {
        if (!pin.isEverywhere()) {
            return pin.allocations().contains(context.leaving);
        }
        Instant created = pin.timestamp() == null ? Instant.EPOCH : pin.timestamp();
        return pin.type() != PinType.META && mode != Mode.CHECK && !created.isBefore(everywhereSince);
    }

    private CompletionStage<Outcome> allocated(Pin pin) {
        allocated++;
        List<PeerId> targets = context.allocator.replacing(pin, context.leaving);
        int required = ReplicaSurvey.required(pin);
        if (mode == Mode.CHECK) {
            return targets.stream().filter(survey::isAlive).count() >= required
                    ? CompletableFuture.completedFuture(Outcome.SAFE)
                    : survey.ask(pin, context.leaving).thenApply(copy -> without(copy, Outcome.BLOCKED));
        }
        if (targets.isEmpty()) {
            return survey.ask(pin, context.leaving).thenApply(copy -> without(copy, Outcome.BLOCKED));
        }
        return context.mover
                .move(pin, targets, mode.worthKeeping)
                .thenApply(step -> step.map(plan -> afterMove(pin, plan))
                        .orElse(mode.waits() ? Outcome.COPYING : Outcome.UNDER_REPLICATED));
    }

    private Outcome afterMove(Pin pin, MovePlan plan) {
        Outcome outcome = waitingFor(pin, plan);
        return outcome == Outcome.SAFE ? outcome : without(plan.state(context.leaving), outcome);
    }

    /** Most of these pins are settled by the first member, which is this peer unless it is the one that leaves. */
    private CompletionStage<Outcome> everywhere(Pin pin) {
        List<PeerId> asked = context.others.stream().limit(MAX_ASKED).toList();
        return survey.ask(pin, asked.get(0)).thenCompose(first -> {
            if (first == ReplicaState.COMPLETE) {
                return CompletableFuture.completedFuture(Outcome.SAFE);
            }
            return survey.ask(
                            pin,
                            Stream.concat(asked.stream(), Stream.of(context.leaving))
                                    .toList())
                    .thenApply(states -> afterMove(pin, new MovePlan(asked, List.of(), states)));
        });
    }

    private static Outcome waitingFor(Pin pin, MovePlan plan) {
        if (plan.targetsIn(ReplicaState.COMPLETE) >= ReplicaSurvey.required(pin)) {
            return Outcome.SAFE;
        }
        return plan.targetsIn(ReplicaState.FETCHING) + plan.targetsIn(ReplicaState.RETRYING) > 0
                ? Outcome.COPYING
                : Outcome.BLOCKED;
    }

    /** The outcome for a pin that has too few copies on other peers, by the state of the leaving peer's copy. */
    private Outcome without(ReplicaState copy, Outcome ifNeeded) {
        if (!mode.waits() || copy == ReplicaState.FAILED || copy == ReplicaState.RETRYING) {
            return Outcome.UNDER_REPLICATED;
        }
        return copy == ReplicaState.FETCHING ? Outcome.COPYING : ifNeeded;
    }

    private void count(Pin pin, Outcome outcome) {
        counts.merge(outcome, 1L, Long::sum);
        everywhereSafe &= !pin.isEverywhere() || outcome == Outcome.SAFE;
        if (outcome == Outcome.BLOCKED && example == null) {
            example = pin.cid();
        }
    }

    /** How many pins had an outcome so far. */
    public long count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    /** How many pins still depend on the peer. */
    long remaining() {
        return count(Outcome.COPYING) + count(Outcome.BLOCKED);
    }

    /** How many pins were allocated to the peer when the pass reached them. */
    public long allocated() {
        return allocated;
    }

    /** Whether each of the pins that are allocated everywhere has a complete copy on another peer. */
    boolean isEverywhereSafe() {
        return everywhereSafe;
    }

    /** One of the blocked pins. */
    @Nullable
    Cid example() {
        return example;
    }

    @Override
    public void close() {
        try (retained) {
            if (pins != null) {
                pins.close();
            }
        }
    }
}
