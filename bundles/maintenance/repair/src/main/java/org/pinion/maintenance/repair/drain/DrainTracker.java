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
package org.pinion.maintenance.repair.drain;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.moves.MoveResult;
import org.pinion.maintenance.repair.peers.PeerStates;
import org.pinion.spi.Pin;

/**
 * Follows the drain of one peer on the peer that controls it. Owned by the controller's lane, except {@link #pinned}. The
 * totals are a record, so that a successor shows the same progress.
 *
 * <pre>
 * repair: drain/PEER_ID = ID PINS BYTES
 * </pre>
 */
public final class DrainTracker {

    private final RepairParts parts;
    private final PeerStates states;
    private final PeerId peer;
    private final long id;

    /** How many writes have allocated a pin to the peer. */
    private final AtomicLong arrivals = new AtomicLong();

    /** Pins that were allocated everywhere since the last audit began, or that it did not find safe. */
    private final Set<Cid> newEverywhere = ConcurrentHashMap.newKeySet();

    private volatile boolean auditAll = true;
    private volatile long safeAtArrivals = -1;
    private DrainReport.Amount total;
    private DrainReport.Amount left = DrainReport.Amount.NONE;
    private DrainReport.Amount moved = DrainReport.Amount.NONE;
    private final long beganNanos;
    private boolean counted;
    private long droppedShort;
    private long auditedShort;
    private long blocked;
    private String example = "";
    private @Nullable Long stalledNanos;

    /**
     * An audit that has begun.
     *
     * @param scope what it has to cover
     * @param arrivals the writes that it will see
     * @param droppedShort the under-replicated pins that moves had dropped by then
     */
    public record Ticket(DrainAudit.Scope scope, long arrivals, long droppedShort) {}

    public DrainTracker(RepairParts parts, PeerStates states, PeerId peer, long id) {
        this.parts = parts;
        this.states = states;
        this.peer = peer;
        this.id = id;
        beganNanos = parts.executors.nanoTime();
        total = storedTotal();
    }

    private DrainReport.Amount storedTotal() {
        Matcher numbers = Pattern.compile(id + " ([0-9]{1,18}) ([0-9]{1,18})").matcher(states.drainTotals(peer));
        return numbers.matches()
                ? new DrainReport.Amount(Long.parseLong(numbers.group(1)), Long.parseLong(numbers.group(2)))
                : DrainReport.Amount.NONE;
    }

    /** How long this peer has followed the drain. */
    public Duration age() {
        return Duration.ofNanos(parts.executors.nanoTime() - beganNanos);
    }

    public long id() {
        return id;
    }

    /** Notes a change of the pin set; returns whether it calls for another audit. Any thread; never blocks. */
    public boolean pinned(Pin pin) {
        if (pin.isEverywhere()) {
            auditNext(pin.cid());
            return true;
        }
        if (pin.allocations().contains(peer)) {
            arrivals.incrementAndGet();
            return safeAtArrivals >= 0;
        }
        return false;
    }

    private void auditNext(Cid cid) {
        if (newEverywhere.size() < DrainAudit.MAX_REMEMBERED) {
            newEverywhere.add(cid);
        } else {
            auditAll = true;
        }
    }

    /** Withdraws the verdict, because a peer that vouched for copies is offline or leaving. */
    public void distrustAudits() {
        auditAll = true;
        safeAtArrivals = -1;
    }

    /** Takes the result of a scan of the pin set. */
    public void counted(DrainReport.Amount allocated) {
        counted = true;
        left = allocated;
        if (allocated.pins() > total.pins() || allocated.bytes() > total.bytes()) {
            total = new DrainReport.Amount(
                    Math.max(total.pins(), allocated.pins()), Math.max(total.bytes(), allocated.bytes()));
            states.setDrainTotals(peer, id + " " + total.pins() + " " + total.bytes());
        }
    }

    /** Notes a move that has dropped the peer from a pin. */
    public void moved(MoveResult result) {
        left = left.plus(-1, -result.bytes());
        moved = moved.plus(1, result.bytes());
        if (result.underReplicated()) {
            droppedShort++;
            // An audit may have counted the pin while it was still allocated.
            auditedShort = Math.max(0, auditedShort - 1);
        }
        blocked = Math.min(blocked, left.pins());
        stalledNanos = null;
    }

    /** Whether no pin was allocated to the peer at the last scan, or all have been moved since. */
    public boolean isEmpty() {
        return counted && left.pins() == 0;
    }

    /** Any thread. */
    public boolean isSafe() {
        return safeAtArrivals == arrivals.get();
    }

    public boolean needsAudit() {
        return counted && (!isSafe() || auditAll || !newEverywhere.isEmpty());
    }

    /** Begins an audit. */
    public Ticket beginAudit(Set<Cid> moving, boolean withEverywhere) {
        boolean all = auditAll;
        auditAll = false;
        Set<Cid> some = Set.copyOf(newEverywhere);
        newEverywhere.removeAll(some);
        return new Ticket(
                new DrainAudit.Scope(moving, withEverywhere && all, withEverywhere ? some : Set.of()),
                arrivals.get(),
                droppedShort);
    }

    /**
     * Takes the result of an audit.
     *
     * @param conclusive whether the peer could be asked for the copies that it retains, or need not be
     */
    public void audited(Ticket ticket, DrainAudit audit, boolean conclusive) {
        audit.unsafeEverywhere().forEach(this::auditNext);
        left = new DrainReport.Amount(audit.remaining(), audit.remaining() == 0 ? 0 : left.bytes());
        total = new DrainReport.Amount(Math.max(total.pins(), left.pins()), total.bytes());
        long droppedMeanwhile = droppedShort - ticket.droppedShort;
        auditedShort = Math.max(0, audit.count(DrainAudit.Outcome.UNDER_REPLICATED) - droppedMeanwhile);
        blocked = audit.count(DrainAudit.Outcome.BLOCKED);
        example = audit.example();
        safeAtArrivals = audit.remaining() == 0 && (conclusive || isSafe()) ? ticket.arrivals : -1;
        if (blocked == 0 || audit.count(DrainAudit.Outcome.COPYING) > 0) {
            stalledNanos = null;
        } else if (stalledNanos == null) {
            stalledNanos = parts.executors.nanoTime();
        }
    }

    /** Whether the last audit found nothing that depends on the peer, so that only a change calls for another. */
    public boolean isQuiet() {
        return isEmpty() && blocked == 0;
    }

    public DrainReport report() {
        long now = parts.executors.nanoTime();
        double done = moved.bytes() > 0 && left.bytes() > 0
                ? (double) moved.bytes() / (double) left.bytes()
                : (double) moved.pins() / (double) Math.max(1, left.pins());
        long secondsLeft = done > 0 && blocked == 0 && left.pins() > 0
                ? (long) Math.ceil((double) (now - beganNanos) / 1e9 / done)
                : -1;
        return new DrainReport(
                id,
                isSafe(),
                counted,
                total,
                left,
                secondsLeft,
                droppedShort + auditedShort,
                blocked,
                example,
                stalledNanos == null ? 0 : Duration.ofNanos(now - stalledNanos).toSeconds());
    }
}
