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
package org.pinion.maintenance.rebalance.plan;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One greedy pass over the pins. It reassigns at most one copy of each family, from the fullest holder to the emptiest peer that
 * may take it, and only if that peer ends up less full than the holder was. It keeps nothing but the bytes of each peer.
 */
final class BalancingPass {
    /** The kinds of passes, in the order in which the planner tries them. */
    enum Kind {
        /** Moves large pins from peers above their target to peers below it, and takes neither past its target. */
        LARGE_TO_TARGETS(true, false),
        /** The same for pins of any size. */
        TO_TARGETS(true, false),
        /** Moves between any two peers, because pin sizes or placement rules make the targets unreachable. */
        PAIRWISE(false, false),
        /** As {@link #TO_TARGETS}, also for pins that an earlier pass changed, as when a cluster triples in size. */
        TO_TARGETS_AGAIN(true, true),
        /** As {@link #PAIRWISE}, also for pins that an earlier pass changed. */
        PAIRWISE_AGAIN(false, true);

        final boolean followsTargets;
        final boolean revisits;

        Kind(boolean followsTargets, boolean revisits) {
            this.followsTargets = followsTargets;
            this.revisits = revisits;
        }
    }

    private final FillSurvey survey;

    private final Kind kind;
    private final double margin;
    private final @Nullable BalancingPass previous;
    private final double[] overcounts;
    private final double[] loads;
    private final double[] smallestPin;

    /** The peers that may receive, emptiest first. */
    private final int[] receivers;

    private long reassigned;

    /** Continues where a finished pass has ended. A pairwise move must leave the target less full than the source was by the fraction {@code margin}. */
    BalancingPass(FillSurvey survey, Kind kind, double margin, @Nullable BalancingPass previous) {
        this.survey = survey;
        this.kind = kind;
        this.margin = kind.followsTargets ? 0 : margin;
        this.previous = previous;
        Participants peers = survey.input().participants();
        loads = previous == null ? survey.allocated() : previous.loads();
        overcounts = previous == null ? survey.overcounts() : previous.overcounts.clone();
        smallestPin = new double[loads.length];
        if (kind == Kind.LARGE_TO_TARGETS) {
            Arrays.setAll(smallestPin, survey::largePinSize);
        }
        receivers = IntStream.range(0, loads.length)
                .filter(peer -> peers.get(peer).available() > 0)
                .filter(peer -> !kind.followsTargets || loads[peer] < survey.target(peer))
                .toArray();
        sortReceivers();
    }

    /** This pass at its beginning. Given the same pins, it makes the same decisions. */
    BalancingPass restarted() {
        return new BalancingPass(survey, kind, margin, previous);
    }

    /** Offers a family as the earlier passes have left it, and may reassign the copies of one holder. */
    void offer(FamilyCopies copies) {
        if (copies.isChanged() && !kind.revisits) {
            return;
        }
        int bestSource = -1;
        int bestTarget = -1;
        for (int source : copies.holders()) {
            if (copies.isMovableFrom(source)
                    && !survey.mayFreeNothing(copies.family(), source)
                    && mayGive(source, copies.bytesOn(source))
                    && (bestSource < 0 || fill(source) > fill(bestSource))) {
                int target = emptiestTarget(copies, source);
                if (target >= 0) {
                    bestSource = source;
                    bestTarget = target;
                }
            }
        }
        if (bestSource < 0) {
            return;
        }
        double bytes = copies.bytesOn(bestSource);
        loads[bestSource] -= freed(bestSource, bytes);
        overcounts[bestSource] = Math.max(0, overcounts[bestSource] - bytes);
        loads[bestTarget] += copies.cost(bestSource, bestTarget);
        copies.reassign(bestSource, bestTarget);
        reassigned++;
        sortReceivers();
    }

    /** Any pin may be among those that share blocks unnoticed, so only what goes beyond the overcount is certain to be freed. */
    private double freed(int source, double bytes) {
        return Math.max(0, bytes - overcounts[source]);
    }

    private boolean mayGive(int source, double bytes) {
        return !kind.followsTargets
                || (bytes >= smallestPin[source]
                        && loads[source] - Math.max(1, freed(source, bytes)) >= survey.target(source));
    }

    private int emptiestTarget(FamilyCopies copies, int source) {
        double ceiling = fill(source) / (1 + margin);
        for (int target : receivers) {
            if (fill(target) >= ceiling) {
                break;
            }
            double after = loads[target] + copies.cost(source, target);
            if (after <= (kind.followsTargets ? survey.target(target) : survey.limit(target))
                    && after / survey.capacity(target) < ceiling
                    && copies.permitsMove(source, target)) {
                return target;
            }
        }
        return -1;
    }

    /** An insertion sort, which is linear here because a move displaces only two peers. */
    private void sortReceivers() {
        for (int i = 1; i < receivers.length; i++) {
            int peer = receivers[i];
            int place = i;
            for (; place > 0 && fill(receivers[place - 1]) > fill(peer); place--) {
                receivers[place] = receivers[place - 1];
            }
            receivers[place] = peer;
        }
    }

    private double fill(int peer) {
        return loads[peer] / survey.capacity(peer);
    }

    long reassigned() {
        return reassigned;
    }

    double[] loads() {
        return loads.clone();
    }
}
