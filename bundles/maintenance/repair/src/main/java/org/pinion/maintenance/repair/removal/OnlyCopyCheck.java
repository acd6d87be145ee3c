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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.drain.DrainAudit;
import org.pinion.maintenance.repair.drain.TrashPass;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.toolkit.job.internal.Scan;
import org.pinion.toolkit.text.ReportTexts;

/** Refuses the removal of an unreachable peer that may have the only copy of a pin, or of one in the trash. It changes nothing. Blocks; not thread-safe. */
final class OnlyCopyCheck extends RemovalPass {
    /** How long the copies of a pin that has just been added may take. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final Duration POLL = Duration.ofMillis(200);

    private final Scan<Cid, Pin> pins;
    /** The pins of the current batch for which no other copy has been found yet. */
    private final List<Pin> doubtful = new ArrayList<>();

    private long batchNanos;
    private boolean scanned;
    private @Nullable TrashPass trash;

    OnlyCopyCheck(Evacuations context, PeerId peer) {
        super(context, peer);
        pins = parts.scans.pinsByCid(group -> true);
    }

    @Override
    public Duration advance() {
        if (scanned && doubtful.isEmpty()) {
            checkTrash();
            return Duration.ZERO;
        }
        if (doubtful.isEmpty()) {
            scanned = pins.advance(DrainAudit.collecting(this::mayBeHeld, doubtful));
            batchNanos = parts.executors.nanoTime();
        }
        ClusterSnapshot cluster = context.cluster();
        List<PeerId> everywhere = DrainAudit.witnesses(parts, peer, cluster);
        Map<Pin, CompletionStage<CopySurvey>> surveys = new LinkedHashMap<>();
        doubtful.stream()
                .flatMap(pin -> parts.currentPin(pin.cid()).stream())
                .forEach(pin -> surveys.put(
                        pin, survey(pin, pin.isEverywhere() ? everywhere : parts.witnesses(pin.allocations(), peer))));
        doubtful.clear();
        boolean mayArrive = false;
        for (Map.Entry<Pin, CompletionStage<CopySurvey>> entry : surveys.entrySet()) {
            CopySurvey survey = RepairParts.await(entry.getValue());
            if (mayBeOnlyCopy(entry.getKey(), survey)) {
                doubtful.add(entry.getKey());
                mayArrive |= survey.states().keySet().stream()
                        .anyMatch(other -> cluster.online().contains(other)
                                && !survey.state(other).isFailed());
            }
        }
        if (doubtful.isEmpty()) {
            return scanned ? Duration.ZERO : pins.next().delay().orElseThrow();
        }
        if (mayArrive && parts.executors.nanoTime() - batchNanos < PATIENCE.toNanos()) {
            return POLL;
        }
        throw refusal();
    }

    /** The peer may also retain the copy of a pin that has moved on. A size shows that some peer has had such a pin. */
    private boolean mayBeHeld(Pin pin) {
        return pin.type() != PinType.META && (!pin.isRemote(peer) || parts.size(pin.cid()) > 0);
    }

    /** The first witness settles most pins. */
    private CompletionStage<CopySurvey> survey(Pin pin, List<PeerId> witnesses) {
        ReplicaMover mover = parts.mover.get();
        return mover.survey(pin, witnesses.stream().limit(1).toList())
                .thenCompose(first -> witnesses.size() < 2 || first.complete(witnesses) > 0
                        ? CompletableFuture.completedFuture(first)
                        : mover.survey(pin, witnesses));
    }

    /** A pin that is allocated to other peers is put down to this one only if all of them say that they lack it. */
    private boolean mayBeOnlyCopy(Pin pin, CopySurvey survey) {
        Map<PeerId, CopyState> states = survey.states();
        return !states.containsValue(CopyState.COMPLETE)
                && (!pin.isRemote(peer) || !(states.isEmpty() || states.containsValue(CopyState.UNKNOWN)));
    }

    private void checkTrash() {
        if (trash == null) {
            trash = new TrashPass(parts, peer, context.cluster(), false);
        }
        List<Cid> only = trash.next().blocked();
        if (trash.isUnknown()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    parts.name(peer) + " was not removed: it does not respond, and " + TrashPass.STOPPED
                            + ", and run this command again; --force removes the peer regardless, which can lose content");
        }
        if (!only.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.NOT_ENOUGH_PEERS,
                    parts.name(peer) + " was not removed: it does not respond, and may have the only copy of "
                            + only.get(0)
                            + ", which is in the trash. Nothing was changed. Start it, or run \"trash empty CID\" for what you"
                            + " do not need, and run this command again; --force removes the peer regardless, and gives that content up");
        }
        done = trash.isDone();
    }

    private ClusterException refusal() {
        return new ClusterException(
                ErrorCode.NOT_ENOUGH_PEERS,
                parts.name(peer) + " was not removed: it does not respond, and may have the only copy of "
                        + (scanned ? "" : "at least ") + ReportTexts.pins(doubtful.size()) + ", for example "
                        + doubtful.get(0).cid()
                        + ". Nothing was changed. Start it or another holder, or unpin what you do not need, and run this command again;"
                        + " --force removes the peer regardless, and gives that content up");
    }

    @Override
    public PeerRemoval.Progress progress() {
        return new PeerRemoval.Progress(0, 0, 0, false);
    }
}
