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
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.repair.PeerState;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.control.DrainWatch;
import org.pinion.maintenance.repair.drain.DrainAudit;
import org.pinion.maintenance.repair.drain.DrainReport;
import org.pinion.maintenance.repair.drain.TrashPass;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.PlacementView;
import org.pinion.toolkit.job.internal.GroupScan;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The drain of {@code peers rm}. It checks that the pins can move at all, marks the peer as draining, waits for the controller,
 * and confirms the result against this peer's own pin set. Blocks; not thread-safe.
 */
final class RemovalDrain extends RemovalPass {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.repair");
    private static final Duration POLL = Duration.ofMillis(200);

    private final Runnable catchUp;
    private final AtomicLong arrivals = new AtomicLong();
    private final Consumer<Pin> listener;
    private final GroupScan pins;
    private Supplier<Duration> step = this::check;
    private @Nullable Departure state;
    private @Nullable DrainAudit audit;
    private boolean ownsState;
    private boolean local;
    private long total;
    private long remaining;
    private long underReplicated;

    private long atRisk;
    private String example = "";

    RemovalDrain(Evacuations context, PeerId peer, Runnable catchUp) {
        super(context, peer);
        this.catchUp = catchUp;
        pins = parts.scans.pins(group -> group.key().holders().contains(peer));
        listener = pin -> arrivals.addAndGet(pin.allocations().contains(peer) ? 1 : 0);
    }

    @Override
    public Duration advance() {
        return step.get();
    }

    /** Counts the pins of the peer, and those that no other peers could take. Changes nothing. */
    private Duration check() {
        List<Pin> batch = new ArrayList<>();
        boolean ended =
                pins.advance(DrainAudit.collecting(pin -> pin.allocations().contains(peer), batch));
        total += batch.size();
        remaining = total;
        PlacementView view = parts.placement.get().view();
        ClusterSnapshot cluster = context.cluster();
        Map<Cid, CompletionStage<CopySurvey>> unplaceable = new LinkedHashMap<>();
        for (Pin pin : batch) {
            if (context.replacing(pin, peer, view, cluster).stream()
                            .filter(cluster::isSettled)
                            .count()
                    < PinNeed.min(pin)) {
                unplaceable.put(pin.cid(), parts.mover.get().survey(pin, List.of(peer)));
            }
        }
        unplaceable.forEach((cid, survey) -> {
            CopyState copy = RepairParts.await(survey).state(peer);
            if (copy == CopyState.COMPLETE || copy == CopyState.UNKNOWN) {
                example = atRisk++ == 0 ? cid.toString() : example;
            }
        });
        if (ended) {
            begin();
        }
        return pins.next().delay().orElseThrow();
    }

    private void begin() {
        if (atRisk > 0) {
            throw refusal(
                    "too few other peers are online with free space. Nothing was changed. Add a peer, free some space or"
                            + " lower the replication factor");
        }

        context.listeners.add(listener);
        state = context.states.recorded().get(peer);
        if (state == null) {
            state = context.states.begin(false, false);
            ownsState = true;
            local = context.states.unavailable().isPresent();
            if (local) {
                context.states.addLocal(peer, state);
            } else {
                context.states.set(peer, state);
            }
            context.controller.refresh();
        }
        beginWait();
    }

    private void beginWait() {
        DrainWatch watch = new DrainWatch(context.documents, peer, peer + " was not removed");
        step = () -> await(watch);
    }

    private Duration await(DrainWatch watch) {
        Departure current = context.states.of(peer);
        if (current != null) {
            ownsState &= current.equals(state);
            state = current;
        }
        PeerState row = watch.poll().orElse(null);
        if (row == null) {
            return POLL;
        }
        remaining = Objects.requireNonNullElse(row.pinsLeft(), 0L);
        total = Math.max(total, remaining);
        underReplicated = Math.max(underReplicated, Objects.requireNonNullElse(row.pinsUnderReplicated(), 0L));
        if (row.safeToRemove()) {
            beginConfirmation();
            return Duration.ZERO;
        }
        String hold = Objects.requireNonNullElse(row.holdReason(), "");
        if (remaining > 0 && !hold.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, peer + " was not removed, because moves are held: " + hold);
        }
        if (!context.cluster().live().contains(peer) && remaining == 0) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    peer + " was not removed: it went offline during its drain. Run this command again");
        }
        atRisk = Objects.requireNonNullElse(row.pinsBlocked(), 0L);
        if (atRisk > 0) {
            example = Objects.requireNonNullElse(row.example(), "");
            throw example.isEmpty() ? trashStopped() : stalled();
        }
        return POLL;
    }

    /** This peer may have acknowledged pins that have not reached the controller. */
    private void beginConfirmation() {
        long before = arrivals.get();
        DrainAudit pass =
                new DrainAudit(parts, peer, context.cluster(), new DrainAudit.Scope(Set.of(), true, Set.of()));
        audit = pass;
        step = () -> {
            if (pass.advance()) {
                return pass.delay();
            }
            pass.close();
            if (pass.isTrashStopped()) {
                throw trashStopped();
            }
            catchUp.run();
            remaining = pass.remaining();
            if (remaining == 0 && arrivals.get() == before) {
                finish();
                return Duration.ZERO;
            }
            beginWait();
            return POLL;
        };
    }

    /**
     * A state that outlasts the command ends when the peer is gone. Under CRDT the member list keeps pins off a removed
     * peer, and one that cannot be removed stays active, so the command leaves no state that it has set itself.
     */
    private void finish() {
        Departure drained = Objects.requireNonNull(state);
        if (!local && (!ownsState || parts.quorum.now() != null)) {
            context.states.set(peer, new Departure(drained.retired(), drained.id(), true));
            ownsState = false;
        }
        done = true;
    }

    private ClusterException trashStopped() {
        return new ClusterException(
                ErrorCode.UNAVAILABLE,
                peer + " was not removed: " + TrashPass.STOPPED
                        + ", and run this command again; --force removes the peer regardless, which can lose content");
    }

    private ClusterException stalled() {
        return refusal("no other peer has been fetching them for " + DrainReport.STALLED.toSeconds()
                + " s. \"ipfs-cluster-ctl status CID\" shows why. Fix that, or"
                + " give up what is in the trash with \"trash empty CID\", and run this command again");
    }

    private ClusterException refusal(String reason) {
        return new ClusterException(
                ErrorCode.NOT_ENOUGH_PEERS,
                peer + " was not removed: " + ReportTexts.pins(atRisk)
                        + " would have fewer complete copies than replication_factor_min on the other members, for example "
                        + example
                        + ", because " + reason + "; --force removes the peer regardless, which can lose content");
    }

    @Override
    public PeerRemoval.Progress progress() {
        return new PeerRemoval.Progress(Math.max(0, total - remaining), remaining, underReplicated, false);
    }

    @Override
    public void close() {
        context.listeners.remove(listener);
        if (audit != null) {
            audit.close();
        }
        if (state == null || !ownsState) {
            return;
        }
        ownsState = false;
        if (local) {
            context.states.removeLocal(peer, state);
            context.controller.refresh();
        } else {
            try {
                context.states.set(peer, null);
            } catch (ClusterException e) {
                LOG.warn("{} keeps draining; \"ipfs-cluster-ctl peers resume\" ends that: {}", peer, e.getMessage());
            }
        }
    }
}
