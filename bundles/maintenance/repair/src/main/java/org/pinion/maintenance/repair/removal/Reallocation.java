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
package org.pinion.maintenance.repair.removal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.drain.DrainAudit;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.PlacementView;
import org.pinion.toolkit.job.internal.Scan;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last pass of {@code peers rm}: it allocates what is left of a peer's pins to others without waiting for their copies,
 * and counts the pins that have too few. Blocks; not thread-safe.
 */
final class Reallocation extends RemovalPass {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.repair");

    private final boolean gone;
    private final boolean drained;
    private final Scan<Cid, Pin> pins;
    private long allocated;
    private long underReplicated;

    Reallocation(Evacuations context, PeerId peer, boolean gone, boolean drained) {
        super(context, peer);
        this.gone = gone;
        this.drained = drained;
        pins = parts.scans.pinsByCid(group -> group.isEverywhere() ? !drained : group.isHeldBy(peer));
    }

    @Override
    public Duration advance() {
        List<Pin> batch = new ArrayList<>();
        boolean ended = pins.advance(DrainAudit.collecting(this::concerns, batch));
        PlacementView view = parts.placement.get().view();
        ClusterSnapshot cluster = context.cluster();
        List<CompletionStage<CopySurvey>> surveys =
                batch.stream().map(pin -> survey(pin, cluster)).toList();
        List<CompletionStage<Boolean>> replicated = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            replicated.add(reallocate(batch.get(i), RepairParts.await(surveys.get(i)), view, cluster));
        }
        replicated.forEach(enough -> underReplicated += RepairParts.await(enough) ? 0 : 1);
        done = ended;
        if (done && !drained && !parts.names.get().isAlive(peer)) {
            retire();
        }
        return done ? Duration.ZERO : pins.next().delay().orElseThrow();
    }

    private boolean concerns(Pin pin) {
        return pin.isEverywhere()
                ? !drained && pin.type() != PinType.META
                : pin.allocations().contains(peer);
    }

    private CompletionStage<CopySurvey> survey(Pin pin, ClusterSnapshot cluster) {
        return pin.isEverywhere()
                ? DrainAudit.surveyEverywhere(
                        parts.mover.get(),
                        pin,
                        parts.minimumCopies(pin),
                        DrainAudit.witnesses(parts, peer, cluster),
                        peer)
                : parts.mover.get().survey(pin, pin.allocations());
    }

    /** Completes with whether the pin has enough complete copies without the peer. */
    private CompletionStage<Boolean> reallocate(
            Pin pin, CopySurvey survey, PlacementView view, ClusterSnapshot cluster) {
        List<PeerId> others = survey.states().keySet().stream()
                .filter(other -> !other.equals(peer))
                .toList();
        boolean enough = survey.complete(others) >= parts.minimumCopies(pin);
        if (pin.isEverywhere()) {
            return CompletableFuture.completedFuture(enough);
        }
        allocated++;
        List<PeerId> targets = context.replacing(pin, peer, view, cluster);
        if (targets.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        long bytes = parts.size(pin.cid());
        targets.stream()
                .filter(target -> !others.contains(target))
                .forEach(target ->
                        parts.costs().reserve(pin, target, parts.costs().bytes(pin, target, bytes)));
        CompletionStage<Boolean> written = gone
                ? parts.mover.get().replace(pin, targets)
                : parts.mover.get().move(pin, targets, 0, survey).thenApply(Optional::isPresent);
        return written.thenApply(stands -> stands && enough);
    }

    /** The controller then finishes the moves, and does not count the peer for the majority. */
    private void retire() {
        Departure before = context.states.recorded().get(peer);
        if (context.states.unavailable().isPresent() || (before != null && before.retired())) {
            return;
        }
        try {
            context.states.set(peer, context.states.begin(true, true));
        } catch (ClusterException e) {
            LOG.warn(
                    "{} could not be marked as retired; run \"ipfs-cluster-ctl peers retire\": {}",
                    peer,
                    e.getMessage());
        }
    }

    @Override
    public PeerRemoval.Progress progress() {
        return new PeerRemoval.Progress(allocated, 0, underReplicated, false);
    }
}
