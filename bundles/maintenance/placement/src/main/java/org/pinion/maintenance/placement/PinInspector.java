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

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.PlacementConstraint;
import org.pinion.spi.placement.PlacementView;

/** Finds the violations of pins as of one moment, fast enough for a pass over the pin set. Not thread-safe. */
final class PinInspector {
    private static final int MAX_CACHED = 1024;

    private final PlacementView view;
    private final Function<Pin, PlacementConstraint> constraints;
    private final Set<PeerId> live;
    private final Map<RuleConstraint, List<String>> openGroups = new BoundedMap<>(MAX_CACHED, false);

    PinInspector(PlacementView view, RuleEngine engine) {
        this.view = view;
        constraints = engine.snapshot();
        live = Set.copyOf(view.candidates());
    }

    Optional<Violation> violation(Pin pin) {
        if (!(constraints.apply(pin) instanceof RuleConstraint constraint)) {
            return Optional.empty();
        }
        String fault = constraint.fault();
        if (fault != null) {
            return Optional.of(new Violation(Violation.Kind.INVALID, null, fault));
        }
        for (PeerId holder : pin.allocations()) {
            PlacementConstraint.Verdict verdict = constraint.verdict(holder);
            if (verdict.violated()) {
                return Optional.of(new Violation(Violation.Kind.FORBIDDEN, holder, String.valueOf(verdict.refusal())));
            }
        }
        // A pin that is being moved or has an offline holder is about to get other allocations anyway.
        boolean settled =
                pin.allocations().size() <= pin.options().replicationMax() && live.containsAll(pin.allocations());
        return settled && !constraint.rules().spread().isEmpty() ? uneven(pin, constraint) : Optional.empty();
    }

    private Optional<Violation> uneven(Pin pin, RuleConstraint constraint) {
        PeerId crowded = null;
        int most = 1;
        for (PeerId holder : pin.allocations()) {
            int copies = copiesIn(constraint.verdict(holder).group(), pin, constraint);
            if (copies > 1 && copies >= most) {
                most = copies;
                crowded = holder;
            }
        }
        if (crowded == null) {
            return Optional.empty();
        }
        List<String> open = openGroups(constraint);
        for (String group : open) {
            int copies = copiesIn(group, pin, constraint);
            if (copies + 2 <= most && (copies == 0 || hasOpenPeer(group, pin, constraint))) {
                String own = constraint.verdict(crowded).group();
                return Optional.of(new Violation(
                        Violation.Kind.UNEVEN,
                        crowded,
                        "holds one of " + most + " copies " + (own.isEmpty() ? "on untagged peers" : "in " + own)
                                + ", while " + group + " has " + copies));
            }
        }
        return Optional.empty();
    }

    private static int copiesIn(String group, Pin pin, PlacementConstraint constraint) {
        int copies = 0;
        for (PeerId holder : pin.allocations()) {
            copies += constraint.verdict(holder).group().equals(group) ? 1 : 0;
        }
        return copies;
    }

    private List<String> openGroups(RuleConstraint constraint) {
        return openGroups.computeIfAbsent(
                constraint,
                key -> view.candidates().stream()
                        .filter(peer -> isOpen(peer, constraint))
                        .map(peer -> constraint.verdict(peer).group())
                        .filter(group -> !group.isEmpty())
                        .distinct()
                        .toList());
    }

    private boolean hasOpenPeer(String group, Pin pin, PlacementConstraint constraint) {
        return view.candidates().stream()
                .anyMatch(peer -> constraint.verdict(peer).group().equals(group)
                        && !pin.allocations().contains(peer)
                        && isOpen(peer, constraint));
    }

    private boolean isOpen(PeerId peer, PlacementConstraint constraint) {
        return constraint.verdict(peer).refusal() == null
                && view.refusal(peer, 0).isEmpty();
    }

    /** The move that spreads a pin more evenly, if there is one. */
    Optional<Move> evenOut(Pin pin, long bytes) {
        PeerId source = violation(pin)
                .filter(violation -> violation.kind() == Violation.Kind.UNEVEN)
                .map(Violation::holder)
                .orElse(null);
        if (source == null) {
            return Optional.empty();
        }
        PlacementConstraint constraint = constraints.apply(pin);
        int most = copiesIn(constraint.verdict(source).group(), pin, constraint);
        return view.choose(pin, pin.allocations(), Set.of(), 1, bytes).stream()
                .filter(target -> copiesIn(constraint.verdict(target).group(), pin, constraint) + 2 <= most)
                .findFirst()
                .map(target -> new Move(pin.cid(), source, target, bytes));
    }
}
