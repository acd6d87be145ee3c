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
package org.pinion.maintenance.placement;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.PlacementView;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.MaintenanceParts;

/**
 * Counts the pins that break their rules, and proposes moves for those that are spread unevenly. It has no timer: a request for
 * problems or metrics starts a check, which reads the groups of pins only after a relevant change. While a peer controls repairs, only
 * that peer counts. Any thread.
 */
final class ViolationJob implements PinsetListener, ProblemSource, FigureSource, MoveSource {
    private static final Duration MIN_PAUSE = Duration.ofSeconds(5);
    private static final Duration MAX_PAUSE = Duration.ofMinutes(10);
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** The pause after a scan is this many times its duration. */
    private static final int PAUSE_FACTOR = 50;

    private static final int MAX_QUEUED_MOVES = 10_000;

    private final MaintenanceParts parts;
    private final RuleEngine engine;
    private final PeerTags directory;
    private final Part<Placement> placement;
    private final Part<ReplicaController> controller;
    private final Job job;
    private final LastingProblem violated;
    private final LastingProblem unknownTag;
    private volatile boolean pinsChanged = true;
    private List<Object> scannedUnder = List.of();
    private volatile Tally tally = new Tally();

    /** The result of one scan. Only the queue changes once it is published. */
    private static final class Tally {
        final Map<Violation.Kind, Long> counts = new EnumMap<>(Violation.Kind.class);
        final BlockingQueue<Cid> uneven = new LinkedBlockingQueue<>(MAX_QUEUED_MOVES);
        long withRules;
        long total;
        String example = "";
        /** The CID of the example, which is the first that {@code placement violations} lists. */
        @Nullable
        Cid lowest;
    }

    ViolationJob(MaintenanceParts parts, RuleEngine engine, PeerTags directory) {
        this.parts = parts;
        this.engine = engine;
        this.directory = directory;
        placement = parts.of(Placement.class);
        controller = parts.of(ReplicaController.class);
        violated = new LastingProblem("placement-violated", PATIENCE, parts.executors);
        unknownTag = new LastingProblem("placement-tag-unknown", PATIENCE, parts.executors);
        parts.state.listen(() -> pinsChanged = true);
        job = parts.job("placement.violations", JobScope.EVERY_PEER)
                .needs(parts.state, parts.of(PinGroups.class), placement)
                .debounce(MIN_PAUSE)
                .paced(PAUSE_FACTOR, MAX_PAUSE)
                .pausable()
                .build(this::check);
    }

    @Override
    public void pinned(Pin pin) {
        if (!pinsChanged && (tally.total > 0 || engine.appliesTo(pin))) {
            pinsChanged = true;
        }
    }

    @Override
    public void unpinned(Pin pin) {
        pinned(pin);
    }

    private void checkIfDue() {
        if (!isResponsible()) {
            tally = new Tally();
            pinsChanged = true;
        } else if (pinsChanged || tally.withRules > 0 || engine.hasDefaults()) {
            job.wake();
        }
    }

    /** The moves are only taken on the peer that controls repairs, so this job has no election of its own. */
    private boolean isResponsible() {
        ReplicaController repairs = controller.now();
        return repairs == null || repairs.controllingPeer().orElse(parts.self).equals(parts.self);
    }

    private Next check(JobRun run) {
        PlacementView view = placement.get().view();
        List<Object> conditions = conditions(view);
        if (isResponsible() && (pinsChanged || !conditions.equals(scannedUnder))) {
            pinsChanged = false;
            // A scan that fails or is paused has to be repeated.
            scannedUnder = List.of();
            Tally found = new Tally();
            PinInspector inspector = new PinInspector(view, engine);
            if (parts.scans.groups().finish(run, group -> count(group, inspector, found))) {
                scannedUnder = conditions;
                publish(found, controller.now());
            }
        }
        return Next.IDLE;
    }

    /** Everything but the pins themselves that the result of a scan depends on. */
    private List<Object> conditions(PlacementView view) {
        List<Object> conditions = new ArrayList<>(List.of(engine.defaults()));
        for (PeerId peer : view.candidates()) {
            conditions.add(List.of(
                    peer,
                    directory.name(peer),
                    directory.of(peer),
                    view.refusal(peer, 0).isEmpty()));
        }
        return conditions;
    }

    private void count(PinGroups.Group group, PinInspector inspector, Tally found) {
        Pin pin = parts.scans.template(group.key());
        if (!engine.appliesTo(pin)) {
            return;
        }
        found.withRules += group.pins();
        Violation violation = inspector.violation(pin).orElse(null);
        if (violation == null) {
            return;
        }
        found.total += group.pins();
        found.counts.merge(violation.kind(), group.pins(), Long::sum);
        for (Pin first : parts.scans.first(group.key(), 1)) {
            if (found.lowest == null || first.cid().compareTo(found.lowest) < 0) {
                String cause = violation.describe(directory);
                found.lowest = first.cid();
                found.example = first.cid() + " (" + cause.substring(0, Math.min(cause.length(), 200)) + ")";
            }
        }
        // A later check finds those that do not fit.
        if (violation.kind() == Violation.Kind.UNEVEN && found.uneven.remainingCapacity() > 0) {
            parts.scans
                    .first(group.key(), found.uneven.remainingCapacity())
                    .forEach(uneven -> found.uneven.add(uneven.cid()));
        }
    }

    private void publish(Tally found, @Nullable ReplicaController repairs) {
        boolean wasViolated = tally.total > 0;
        tally = found;
        if (wasViolated && found.total == 0) {
            parts.publish("placement.satisfied", "all pins satisfy their placement rules", Map.of());
        } else if (!wasViolated && found.total > 0) {
            parts.publish("placement.violated", summary(found), Map.of("pins", found.total));
        }
        if (repairs != null && found.total > 0) {
            repairs.wake();
        }
    }

    private static String summary(Tally found) {
        return (found.total == 1 ? "1 pin breaks its" : found.total + " pins break their")
                + " placement rules, for example " + found.example;
    }

    @Override
    public List<Problem> problems() {
        checkIfDue();
        Tally last = tally;
        List<Problem> problems = new ArrayList<>(violated.look(
                last.total == 0
                        ? null
                        : summary(last) + "; ipfs-cluster-ctl placement violations lists them. Repair moves the copies"
                                + " if it is on and a permitted peer has space"));
        List<String> unknown = new ArrayList<>(engine.defaults().tags());
        if (!unknown.isEmpty()) {
            unknown.removeAll(directory.known());
        }
        problems.addAll(
                unknownTag.look(
                        unknown.isEmpty()
                                ? null
                                : "the default placement rules name the tags " + unknown
                                        + ", which no peer reports; correct"
                                        + " maintenance.placement, or give peers these tags with \"config set --peer NAME informer.tags.tags JSON\""));
        return problems;
    }

    @Override
    public List<Figure> figures() {
        checkIfDue();
        Tally last = tally;
        List<Figure> figures = new ArrayList<>();
        figures.add(
                Figure.gauge("pinion_placement_pins", "Pins to which placement rules apply", (double) last.withRules));
        for (Violation.Kind kind : Violation.Kind.values()) {
            double pins = last.counts.getOrDefault(kind, 0L).doubleValue();
            figures.add(
                    Figure.gauge("pinion_placement_violations", "Pins that break their placement rules, by kind", pins)
                            .with("kind", kind.text()));
        }
        return figures;
    }

    @Override
    public String reason() {
        return "placement";
    }

    @Override
    public Optional<Move> next() {
        Queue<Cid> uneven = tally.uneven;
        if (uneven.isEmpty()) {
            return Optional.empty();
        }
        PinInspector inspector = new PinInspector(placement.get().view(), engine);
        for (Cid cid = uneven.poll(); cid != null; cid = uneven.poll()) {
            Optional<Move> move =
                    parts.state.get().get(cid).flatMap(pin -> inspector.evenOut(pin, parts.size(pin.cid())));
            if (move.isPresent()) {
                return move;
            }
        }
        return Optional.empty();
    }

    @Override
    public void finished(Move move, boolean moved) {
        pinsChanged = true;
    }
}
