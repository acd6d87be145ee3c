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

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;

/**
 * One greedy pass over the pins. It reassigns at most one copy of each pin, from the fullest holder to the emptiest peer that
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
    private final Participants peers;
    private final Kind kind;
    private final double margin;
    private final double[] initialLoads;
    private final double[] loads;
    private final double[] smallestPin;

    /** The peers that may receive, emptiest first. */
    private final int[] receivers;

    private long reassigned;

    /** A pairwise move must leave the target less full than the source was by the fraction {@code margin}. */
    BalancingPass(FillSurvey survey, Kind kind, double margin, double[] initialLoads) {
        this.survey = survey;
        this.kind = kind;
        this.margin = kind.followsTargets ? 0 : margin;
        this.initialLoads = initialLoads.clone();
        peers = survey.input().participants();
        loads = initialLoads.clone();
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
        return new BalancingPass(survey, kind, margin, initialLoads);
    }

    /**
     * Offers a movable pin.
     *
     * @param holders its holders after the earlier passes; changed in place
     * @param changed whether an earlier pass has reassigned one of its copies
     * @return whether this pass reassigned a copy
     */
    boolean offer(SizedPin sized, int[] holders, boolean changed) {
        if (changed && !kind.revisits) {
            return false;
        }
        double bytes = (double) sized.bytes();
        int bestSlot = -1;
        int bestTarget = -1;
        Pin pin = null;
        for (int slot = 0; slot < holders.length; slot++) {
            int source = holders[slot];
            if (source >= 0 && mayGive(source, bytes) && (bestSlot < 0 || fill(source) > fill(holders[bestSlot]))) {
                if (pin == null) {
                    pin = changed ? withHolders(sized.pin(), holders) : sized.pin();
                }
                int target = emptiestTarget(pin, holders, source, bytes);
                if (target >= 0) {
                    bestSlot = slot;
                    bestTarget = target;
                }
            }
        }
        if (bestSlot < 0) {
            return false;
        }
        loads[holders[bestSlot]] -= bytes;
        loads[bestTarget] += bytes;
        holders[bestSlot] = bestTarget;
        reassigned++;
        sortReceivers();
        return true;
    }

    private boolean mayGive(int source, double bytes) {
        return !kind.followsTargets || (bytes >= smallestPin[source] && loads[source] - bytes >= survey.target(source));
    }

    private int emptiestTarget(Pin pin, int[] holders, int source, double bytes) {
        double ceiling = fill(source) / (1 + margin);
        for (int target : receivers) {
            if (fill(target) >= ceiling) {
                break;
            }
            double after = loads[target] + bytes;
            if (after <= (kind.followsTargets ? survey.target(target) : survey.limit(target))
                    && after / survey.capacity(target) < ceiling
                    && indexOf(holders, target) < 0
                    && survey.input()
                            .rules()
                            .permitsMove(
                                    pin,
                                    peers.get(source).id(),
                                    peers.get(target).id())) {
                return target;
            }
        }
        return -1;
    }

    private Pin withHolders(Pin pin, int[] holders) {
        List<PeerId> allocations = new ArrayList<>(pin.allocations());
        for (int slot = 0; slot < holders.length; slot++) {
            if (holders[slot] >= 0) {
                allocations.set(slot, peers.get(holders[slot]).id());
            }
        }
        return pin.withAllocations(allocations);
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

    static int indexOf(int[] holders, int peer) {
        for (int slot = 0; slot < holders.length; slot++) {
            if (holders[slot] == peer) {
                return slot;
            }
        }
        return -1;
    }

    long reassigned() {
        return reassigned;
    }

    double[] loads() {
        return loads.clone();
    }
}
