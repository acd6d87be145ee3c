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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.job.internal.GroupScan;
import org.pinion.toolkit.text.ReportTexts;

/**
 * One pass that finds the pins that still depend on a leaving peer: those allocated to it, those that it retains, and those
 * that are allocated everywhere. It changes no pin, and works in batches. When no pin is left, it has the peer hand its trash over. Blocks; not thread-safe.
 */
public final class DrainAudit implements AutoCloseable {
    private static final int BATCH = 64;
    private static final int CHANGES_BATCH = 1024;
    /** The most pins on every peer that are remembered for the next audit. */
    static final int MAX_REMEMBERED = 10_000;

    /** The most members that are asked for their copy of a pin that is allocated everywhere. */
    private static final int MAX_ASKED = 8;

    /** How a pin depends on the peer. */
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
     * What an audit covers.
     *
     * @param moving pins that are known to be on their way
     * @param allEverywhere whether it covers all pins that are allocated everywhere
     * @param everywhere otherwise, those of them that have not been found elsewhere yet
     */
    public record Scope(Set<Cid> moving, boolean allEverywhere, Set<Cid> everywhere) {}

    private enum Phase {
        RETAINED,
        EVERYWHERE,
        ALLOCATED,
        CHANGED,
        TRASH
    }

    private final RepairParts parts;
    private final PeerId peer;
    private final ClusterSnapshot cluster;
    private final Scope scope;
    private final List<PeerId> others;
    private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);
    private final Iterator<Cid> listed;
    private final Set<Cid> unsafeEverywhere = new HashSet<>();
    private final TrashPass trash;
    private GroupScan pins;
    private Phase phase = Phase.RETAINED;
    private PinChanges.@Nullable Position position;
    private @Nullable Cursor<Cid> retained;

    private @Nullable Cid example;

    public DrainAudit(RepairParts parts, PeerId peer, ClusterSnapshot cluster, Scope scope) {
        this.parts = parts;
        this.peer = peer;
        this.cluster = cluster;
        this.scope = scope;
        trash = new TrashPass(parts, peer, cluster, true);
        listed = scope.everywhere.stream().sorted().iterator();
        pins = parts.scans.pins(group -> group.key().isEverywhere());
        others = witnesses(parts, peer, cluster);
    }

    /** The peers that are asked for a pin that is allocated everywhere; this peer first, because that is cheapest. */
    public static List<PeerId> witnesses(RepairParts parts, PeerId leaving, ClusterSnapshot cluster) {
        return parts.witnesses(cluster.online(), leaving).stream()
                .filter(cluster::isSettled)
                .sorted(Comparator.comparing((PeerId member) -> !member.equals(parts.self))
                        .thenComparing(member -> !cluster.writers().contains(member))
                        .thenComparing(Comparator.naturalOrder()))
                .limit(MAX_ASKED)
                .toList();
    }

    /** Asks as many witnesses as the pin needs copies, which settles most pins, and otherwise all of them and the leaving peer. */
    public static CompletionStage<CopySurvey> surveyEverywhere(
            ReplicaMover mover, Pin pin, int minimum, List<PeerId> witnesses, PeerId leaving) {
        return mover.survey(pin, witnesses.stream().limit(minimum).toList())
                .thenCompose(first -> first.complete(witnesses) >= minimum
                        ? CompletableFuture.completedFuture(first)
                        : mover.survey(
                                pin,
                                Stream.concat(witnesses.stream(), Stream.of(leaving))
                                        .toList()));
    }

    /** Audits the next batch; returns false when the pass is over. */
    public boolean advance() {
        Map<Pin, CompletionStage<Outcome>> batch = new LinkedHashMap<>();
        switch (phase) {
            case RETAINED -> takeRetained(batch);
            case EVERYWHERE -> takeEverywhere(batch);
            case ALLOCATED -> takeAllocated(batch);
            case CHANGED -> {
                if (remaining() == 0 && !followChanges()) {
                    phase = Phase.TRASH;
                }
                return remaining() == 0
                        && (phase == Phase.CHANGED || cluster.live().contains(peer));
            }
            case TRASH -> {
                return takeTrash();
            }
        }
        batch.forEach((pin, outcome) -> count(pin, RepairParts.await(outcome)));
        return true;
    }

    /** How long to wait before the next batch. */
    public Duration delay() {
        return pins.next().delay().orElseThrow();
    }

    String progress() {
        return ReportTexts.pins(
                        counts.values().stream().mapToLong(Long::longValue).sum()) + " checked for " + parts.name(peer);
    }

    /** Returns whether another page follows. */
    private boolean takeTrash() {
        TrashProtocol.HandedOver page = trash.next();
        counts.merge(Outcome.COPYING, (long) page.copying().size(), Long::sum);
        counts.merge(Outcome.BLOCKED, page.blocked().size() + (trash.isUnknown() ? 1L : 0L), Long::sum);
        if (example == null && !page.blocked().isEmpty()) {
            example = page.blocked().get(0);
        }
        return !trash.isDone();
    }

    private void takeRetained(Map<Pin, CompletionStage<Outcome>> batch) {
        if (retained == null) {
            retained = cluster.live().contains(peer) ? parts.mover.get().retainedCopies(peer) : Cursor.empty();
        }
        for (int i = 0; i < BATCH; i++) {
            Cid cid = retained.next();
            if (cid == null) {
                phase = Phase.EVERYWHERE;
                break;
            }
            parts.currentPin(cid).filter(pin -> pin.isRemote(peer)).ifPresent(pin -> batch.put(pin, retainedCopy(pin)));
        }
    }

    private void takeEverywhere(Map<Pin, CompletionStage<Outcome>> batch) {
        List<Pin> found = new ArrayList<>();
        Predicate<Pin> sink = collecting(pin -> pin.isEverywhere() && pin.type() != PinType.META, found);
        if (scope.allEverywhere ? pins.advance(sink) : takeListed(sink)) {
            phase = Phase.ALLOCATED;
            position = parts.changes.get().end();
            pins = parts.scans.pins(group -> group.key().holders().contains(peer));
        }
        found.forEach(pin -> batch.put(pin, everywhere(pin)));
    }

    private boolean takeListed(Predicate<Pin> sink) {
        boolean wanted = true;
        while (wanted && listed.hasNext()) {
            wanted = parts.currentPin(listed.next()).map(sink::test).orElse(true);
        }
        return !listed.hasNext();
    }

    private void takeAllocated(Map<Pin, CompletionStage<Outcome>> batch) {
        List<Pin> found = new ArrayList<>();
        if (pins.advance(collecting(this::isAllocated, found))) {
            phase = Phase.CHANGED;
        }
        found.forEach(pin -> batch.put(pin, allocated(pin)));
    }

    /**
     * Keeps the peer from being found safe if one of its pins may have changed to a group that the audit had passed. Returns whether
     * more changes have to be read.
     */
    private boolean followChanges() {
        PinChanges log = parts.changes.get();
        long end = log.end().sequence();
        PinChanges.Page page =
                log.after(Objects.requireNonNull(position), CHANGES_BATCH).orElse(null);
        if (page == null
                || page.cids().stream()
                        .anyMatch(cid ->
                                parts.currentPin(cid).filter(this::isAllocated).isPresent())) {
            counts.merge(Outcome.COPYING, 1L, Long::sum);
            return false;
        }
        position = page.next();
        return page.next().sequence() < end;
    }

    /** A sink for a scan, which adds as many wanted pins to a batch as are surveyed at once. */
    public static Predicate<Pin> collecting(Predicate<Pin> wanted, List<Pin> batch) {
        return pin -> {
            if (wanted.test(pin)) {
                batch.add(pin);
            }
            return batch.size() < BATCH;
        };
    }

    private boolean isAllocated(Pin pin) {
        return !pin.isEverywhere()
                && pin.type() != PinType.META
                && pin.allocations().contains(peer);
    }

    /** Copies on other leaving peers count while they are allocated, because the drain of those peers sees to them. */
    private CompletionStage<Outcome> retainedCopy(Pin pin) {
        List<PeerId> holders = parts.witnesses(pin.allocations(), peer);
        return parts.mover.get().survey(pin, holders).thenApply(survey -> byOthers(PinNeed.min(pin), survey, holders));
    }

    private CompletionStage<Outcome> allocated(Pin pin) {
        if (scope.moving.contains(pin.cid())) {
            return CompletableFuture.completedFuture(Outcome.COPYING);
        }
        List<PeerId> staying = parts.witnesses(pin.allocations(), peer).stream()
                .filter(cluster::isSettled)
                .toList();
        return parts.mover.get().survey(pin, pin.allocations()).thenApply(survey -> {
            Outcome outcome = byOthers(PinNeed.min(pin), survey, staying);
            // A pin that is still allocated to the peer is not safe: the write that drops the peer is missing.
            return outcome == Outcome.SAFE ? Outcome.BLOCKED : withOwnCopy(survey.state(peer), outcome);
        });
    }

    private CompletionStage<Outcome> everywhere(Pin pin) {
        int minimum = parts.minimumCopies(pin);
        return surveyEverywhere(parts.mover.get(), pin, minimum, others, peer).thenApply(survey -> {
            Outcome outcome = byOthers(minimum, survey, others);
            return outcome == Outcome.SAFE ? outcome : withOwnCopy(survey.state(peer), outcome);
        });
    }

    private static Outcome byOthers(int minimum, CopySurvey survey, List<PeerId> holders) {
        if (survey.complete(holders) >= minimum) {
            return Outcome.SAFE;
        }
        return holders.stream().anyMatch(holder -> survey.state(holder).isInProgress())
                ? Outcome.COPYING
                : Outcome.BLOCKED;
    }

    private static Outcome withOwnCopy(CopyState copy, Outcome ifNeeded) {
        if (!copy.mayHaveContent()) {
            return Outcome.UNDER_REPLICATED;
        }
        return copy.isInProgress() ? Outcome.COPYING : ifNeeded;
    }

    private void count(Pin pin, Outcome outcome) {
        counts.merge(outcome, 1L, Long::sum);
        if (pin.isEverywhere() && outcome != Outcome.SAFE && unsafeEverywhere.size() <= MAX_REMEMBERED) {
            unsafeEverywhere.add(pin.cid());
        }
        if (outcome == Outcome.BLOCKED && example == null) {
            example = pin.cid();
        }
    }

    /** How many pins had an outcome so far. */
    public long count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    /** How many pins still depend on the peer. */
    public long remaining() {
        return count(Outcome.COPYING) + count(Outcome.BLOCKED);
    }

    /** The audited pins that are allocated everywhere and have too few complete copies on other peers; incomplete above {@link #MAX_REMEMBERED}. */
    Set<Cid> unsafeEverywhere() {
        return unsafeEverywhere;
    }

    /** One of the blocked pins; empty if there is none, or if a stopped trash counts as one. */
    public String example() {
        return example == null ? "" : example.toString();
    }

    /** Whether the peer's trash could not be read because it is stopped. */
    public boolean isTrashStopped() {
        return trash.isUnknown();
    }

    @Override
    public void close() {
        if (retained != null) {
            retained.close();
        }
    }
}
