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

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.StorageRule;

/**
 * Changes the allocations of stored pins without losing content. Where a holder is to go before the targets have their
 * copies, the change takes two writes: the first adds the targets, the second drops the sources. Any thread but event loops.
 */
public final class PinMover {
    /** The most members that are asked for their copy of a pin that is allocated everywhere. */
    private static final int MAX_SURVEYED = 32;

    private final Workers workers;
    private final Part<PinState> state;
    private final Part<Consensus> consensus;
    private final Part<ClusterConfig> config;
    private final MemberSnapshots members;
    private final ConsensusGateway gateway;
    private final ReplicaSurvey survey;

    private final PendingMoveJob pending;

    PinMover(LocalPeer peer, ConsensusGateway gateway) {
        workers = peer.workers();
        state = peer.part(PinState.class);
        consensus = peer.part(Consensus.class);
        config = peer.part(ClusterConfig.class);
        members = MemberSnapshots.of(peer);
        this.gateway = gateway;
        survey = new ReplicaSurvey(peer);

        pending = new PendingMoveJob(peer, this::finish);
    }

    ReplicaSurvey survey() {
        return survey;
    }

    /** Whether a peer's latest ping is still valid. */
    public boolean isAlive(PeerId peer) {
        return survey.isAlive(peer);
    }

    /** See {@link ReplicaSurvey#askBriefly}. It may complete on an event loop. */
    public CompletionStage<Map<PeerId, CopyState>> surveyBriefly(Pin pin, List<PeerId> peers, int enough) {
        return survey.askBriefly(pin, peers, enough);
    }

    PendingMoveJob pending() {
        return pending;
    }

    /**
     * Writes a pin. Its former holders stay allocated until the new ones have their copies.
     *
     * @param substitutes the holders that may take the place of a target that lacks the content
     * @return the pin as written, with its sources among the allocations
     */
    public CompletionStage<Pin> write(PinWrite write, Predicate<PeerId> substitutes, InlinePermit permit) {
        Pin wanted = write.pin();
        Pin stored = write.read().stored();
        if (stored == null || wanted.isEverywhere() || wanted.type() == PinType.META) {
            return gateway.write(write, permit);
        }
        List<PeerId> holders = holders(stored, substitutes);
        if (wanted.allocations().containsAll(holders)) {
            return gateway.write(write, permit);
        }
        return surveyed(stored, holders, wanted.allocations(), states -> {
            List<PeerId> targets = MovePlan.preferComplete(
                    wanted.allocations(),
                    wanted.options().userAllocations(),
                    holders.stream().filter(substitutes).toList(),
                    states);
            MovePlan plan = MovePlan.of(
                    holders,
                    targets,
                    lacksWitnesses(wanted, holders, targets, states)
                            ? Integer.MAX_VALUE
                            : ReplicaSurvey.required(wanted),
                    states,
                    worthKeeping(stored, targets));
            return then(
                    gateway.write(
                            new PinWrite(write.read(), wanted.withAllocations(plan.allocations()), write.intent()),
                            permit),
                    written -> {
                        if (!plan.sources().isEmpty()) {
                            pending.add(written.cid(), plan.sources());
                        }
                        return CompletableFuture.completedFuture(written);
                    });
        });
    }

    private List<PeerId> holders(Pin pin, Predicate<PeerId> first) {
        return !pin.isEverywhere()
                ? pin.allocations()
                : consensus.get().peers().stream()
                        .sorted(Comparator.comparing(peer -> !first.test(peer)))
                        .limit(MAX_SURVEYED)
                        .toList();
    }

    /** Whether a holder that is to go has too few complete copies among the targets whose word counts for it. */
    private boolean lacksWitnesses(Pin pin, List<PeerId> holders, List<PeerId> targets, Map<PeerId, CopyState> states) {
        CopySurvey reports = new CopySurvey(states, false);
        return holders.stream()
                .filter(holder -> !targets.contains(holder))
                .map(holder -> StorageRule.witnesses(
                        targets,
                        holder,
                        members.covering(states.keySet()),
                        config.get().settings()))
                .anyMatch(witnesses -> reports.complete(witnesses) < ReplicaSurvey.required(pin));
    }

    /** A mere reduction keeps no holder that is still fetching, or a pin that nobody has could never be reduced. */
    private static Set<CopyState> worthKeeping(Pin stored, List<PeerId> targets) {
        if (stored.isEverywhere()) {
            return Set.of(CopyState.COMPLETE);
        }
        return stored.allocations().containsAll(targets) ? MovePlan.IF_POSSIBLY_COMPLETE : MovePlan.UNLESS_FAILED;
    }

    /**
     * Takes a stored pin one step towards other allocations, and changes nothing else about it.
     *
     * @param required the complete copies that the targets need before the other holders go
     * @return the step; empty if the pin was changed or removed meanwhile, and has been left as it is
     */
    CompletionStage<Optional<MovePlan>> move(
            Pin stored, List<PeerId> targets, int required, Map<PeerId, CopyState> states) {
        boolean keepsAll = !targets.containsAll(stored.allocations())
                && (survey.mayNeedMore(stored) || lacksWitnesses(stored, stored.allocations(), targets, states));
        MovePlan plan = MovePlan.of(
                stored.allocations(),
                targets,
                keepsAll ? Integer.MAX_VALUE : Math.max(required, ReplicaSurvey.required(stored)),
                states,
                MovePlan.UNLESS_FAILED);
        return replace(stored, plan.allocations()).thenApply(stands -> stands ? Optional.of(plan) : Optional.empty());
    }

    /** Writes other allocations unless the pin has changed; completes with whether they stand. */
    CompletionStage<Boolean> replace(Pin stored, List<PeerId> allocations) {
        return Set.copyOf(allocations).equals(Set.copyOf(stored.allocations()))
                ? CompletableFuture.completedFuture(true)
                : gateway.tryWrite(new PinWrite(
                        PinVersions.of(stored.cid(), stored),
                        stored.withAllocations(allocations),
                        PinWrite.Intent.MOVE));
    }

    private <T> CompletionStage<T> surveyed(
            Pin pin,
            List<PeerId> holders,
            List<PeerId> targets,
            Function<Map<PeerId, CopyState>, CompletionStage<T>> next) {
        return then(
                survey.ask(
                        pin, Stream.concat(holders.stream(), targets.stream()).toList()),
                answers -> next.apply(answers.states()));
    }

    /** Continues on a worker unless the stage is complete: it may complete on an event loop, and the next step may block. */
    private <S, T> CompletionStage<T> then(CompletionStage<S> stage, Function<S, CompletionStage<T>> next) {
        if (stage.toCompletableFuture().isDone()) {
            return stage.thenCompose(next);
        }
        return stage.thenCompose(value ->
                        workers.<CompletionStage<T>>call("too many concurrent pin moves", () -> next.apply(value)))
                .thenCompose(later -> later);
    }

    private CompletionStage<Boolean> finish(Cid cid, List<PeerId> sources) {
        Pin pin = state.get().get(cid).orElse(null);
        if (pin == null || pin.isEverywhere()) {
            return CompletableFuture.completedFuture(true);
        }
        List<PeerId> targets = finalTargets(pin, sources);
        if (targets.size() == pin.allocations().size()) {
            return CompletableFuture.completedFuture(true);
        }
        return surveyed(pin, pin.allocations(), targets, states -> move(pin, targets, 0, states))
                .thenApply(step -> step.filter(plan -> plan.sources().isEmpty() && targets.size() <= max(pin))
                        .isPresent());
    }

    /** Where concurrent moves have mixed up sources and targets, the first live peers of the last write stay. */
    private List<PeerId> finalTargets(Pin pin, List<PeerId> sources) {
        List<PeerId> all = pin.allocations();
        List<PeerId> others =
                all.stream().filter(peer -> !sources.contains(peer)).toList();
        return others.size() < all.size() && others.size() >= ReplicaSurvey.required(pin)
                ? others
                : all.stream()
                        .sorted(Comparator.comparing(peer -> !survey.isAlive(peer)))
                        .limit(max(pin))
                        .toList();
    }

    private static int max(Pin pin) {
        return Math.max(ReplicaSurvey.required(pin), pin.options().replicationMax());
    }
}
