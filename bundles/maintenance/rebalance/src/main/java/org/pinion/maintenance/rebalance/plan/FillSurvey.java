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
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.BlockSample;

/**
 * What each peer holds and should hold, from one pass over the pins. Byte counts are doubles, which are exact up to 9 PB and
 * do not overflow on absurd sizes.
 */
final class FillSurvey {
    /** A size class has the sizes from one power of two to the next. */
    private static final int SIZE_CLASSES = 63;

    /** A source prefers its largest pins, as long as they amount to this many times its excess. */
    private static final int LARGE_PIN_SUPPLY = 4;

    /** A pin counts towards that supply only if the excess is this many times as large, so that a close fit is possible. */
    private static final int LARGE_PINS_PER_EXCESS = 16;

    private final PlanInput input;
    private final Participants peers;
    private final double[] allocated;
    private final double[] targets;
    private final double[][] movableBySize;
    private final long[] unknownCopies;
    private final long[] pinsBySize = new long[SIZE_CLASSES];
    private final double[] overcounts;
    private final Map<Cid, PinFamily> families;
    private final Set<Cid> sampled;
    private double everywhereBytes;
    private long unknownEverywhere;
    private double movableBytes;
    private long pins;
    private long unknownPins;
    private long movingPins;
    private long degradedPins;

    FillSurvey(PlanInput input, Cursor<SizedPin> cursor) {
        this.input = input;
        peers = input.participants();
        allocated = new double[peers.count()];
        movableBySize = new double[peers.count()][SIZE_CLASSES];
        unknownCopies = new long[peers.count()];
        overcounts = new double[peers.count()];
        FamilyFinder finder = new FamilyFinder();
        for (SizedPin pin = cursor.next(); pin != null; pin = cursor.next()) {
            // The content of a meta pin is held by its shards.
            if (pin.pin().type() != PinType.META) {
                count(pin);
                finder.offer(pin);
            }
        }
        families = finder.find(input.sampler());
        sampled = finder.sampled();
        families.values().stream().distinct().forEach(this::countOnce);
        double typical = medianSize();
        for (int peer = 0; peer < allocated.length; peer++) {
            double known = allocated[peer] + everywhereBytes;
            double stored = (double) peers.get(peer).stored();
            // What a peer stores beyond its pins is not counted, because a source keeps a moved copy until it collects
            // garbage.
            allocated[peer] = Math.min(stored, known + typical * (double) (unknownCopies[peer] + unknownEverywhere));
            overcounts[peer] = Math.max(0, known - stored);
        }
        targets = reachableShares();
    }

    private void count(SizedPin sized) {
        Pin pin = sized.pin();
        int unknown = sized.bytes() < 0 ? 1 : 0;
        double bytes = (double) Math.max(0, sized.bytes());
        int sizeClass = sizeClass(sized.bytes());
        pins++;
        unknownPins += unknown;
        pinsBySize[sizeClass] += 1 - unknown;
        int[] holders = peers.holders(pin);
        addBytes(sized, holders, bytes);
        if (pin.isEverywhere()) {
            unknownEverywhere += unknown;
            return;
        }
        movingPins += PlanInput.isBeingMoved(pin) ? 1 : 0;
        degradedPins += PlanInput.hasAbsentHolder(holders) ? 1 : 0;
        movableBytes += input.isMovable(sized, holders) ? bytes : 0;
        for (int holder : holders) {
            if (holder >= 0) {
                unknownCopies[holder] += unknown;
            }
        }
    }

    private void addBytes(SizedPin sized, int[] holders, double bytes) {
        if (sized.pin().isEverywhere()) {
            everywhereBytes += bytes;
            return;
        }
        double movable = input.isMovable(sized, holders) ? bytes : 0;
        for (int holder : holders) {
            if (holder >= 0) {
                allocated[holder] += bytes;
                movableBySize[holder][sizeClass(sized.bytes())] += movable;
            }
        }
    }

    /** Replaces the sizes of a family's members by their distinct bytes on each holder. */
    private void countOnce(PinFamily family) {
        family.members().forEach(member -> addBytes(member, peers.holders(member.pin()), (double) -member.bytes()));
        FamilyCopies copies = new FamilyCopies(input, family);
        for (int holder : copies.holders()) {
            if (holder >= 0) {
                double bytes = copies.bytesOn(holder);
                allocated[holder] += bytes;
                movableBySize[holder][sizeClass((long) bytes)] += copies.isMovableFrom(holder) ? bytes : 0;
            }
        }
    }

    PinFamily familyOf(SizedPin sized) {
        PinFamily family = families.get(sized.pin().cid());
        return family == null ? new PinFamily(List.of(sized), Map.of()) : family;
    }

    /** Whether most bytes of a peer's pins are shared unnoticed and this pin may be one of them, so that its move would only add a copy. */
    boolean mayFreeNothing(PinFamily family, int source) {
        Pin pin = family.members().get(0).pin();
        return overcounts[source] > allocated[source]
                && family.members().size() == 1
                && BlockSample.appliesTo(pin)
                && !sampled.contains(pin.cid());
    }

    /** See {@link MovePlan.PeerFill#overcount}. */
    double[] overcounts() {
        return overcounts.clone();
    }

    private static int sizeClass(long bytes) {
        return Long.SIZE - 1 - Long.numberOfLeadingZeros(Math.max(1, bytes));
    }

    /** The estimate for an unknown size. The mean would be dominated by one huge pin. */
    private double medianSize() {
        long seen = 0;
        for (int sizeClass = 0; sizeClass < SIZE_CLASSES; sizeClass++) {
            seen += pinsBySize[sizeClass];
            if (2 * seen > pins - unknownPins) {
                return Math.scalb(1.5, sizeClass);
            }
        }
        return 0;
    }

    /** Bisects for the common fill ratio, given that no peer can give up what is unmovable or take more than fits. */
    private double[] reachableShares() {
        int count = peers.count();
        double[] least = new double[count];
        double[] most = new double[count];
        double low = 0;
        double high = 0;
        for (int peer = 0; peer < count; peer++) {
            least[peer] = allocated[peer]
                    - Math.max(0, Arrays.stream(movableBySize[peer]).sum() - overcounts[peer]);
            most[peer] = Math.min(limit(peer), least[peer] + movableBytes);
            high = Math.max(high, most[peer] / capacity(peer));
        }
        double total = Arrays.stream(allocated).sum();
        double[] shares = new double[count];
        for (int step = 0; step < 128; step++) {
            double ratio = (low + high) / 2;
            Arrays.setAll(shares, peer -> Math.max(least[peer], Math.min(most[peer], ratio * capacity(peer))));
            if (Arrays.stream(shares).sum() < total) {
                low = ratio;
            } else {
                high = ratio;
            }
        }
        Arrays.setAll(shares, peer -> Math.rint(shares[peer]));
        return shares;
    }

    /** The size from which a source prefers a pin, because every move costs two writes to the pin set. */
    double largePinSize(int peer) {
        double excess = allocated[peer] - targets[peer];
        double supply = 0;
        for (int sizeClass = sizeClass((long) excess / LARGE_PINS_PER_EXCESS); sizeClass > 0; sizeClass--) {
            supply += movableBySize[peer][sizeClass];
            if (supply >= LARGE_PIN_SUPPLY * excess) {
                return Math.scalb(1.0, sizeClass);
            }
        }
        return 0;
    }

    /** The largest distance of a peer from its target, as a fraction of the target. */
    double distanceFromTargets(double[] loads) {
        double distance = 0;
        for (int peer = 0; peer < loads.length; peer++) {
            distance = Math.max(distance, Math.abs(loads[peer] - targets[peer]) / Math.max(1, targets[peer]));
        }
        return distance;
    }

    double[] allocated() {
        return allocated.clone();
    }

    double target(int peer) {
        return targets[peer];
    }

    double capacity(int peer) {
        return (double) peers.get(peer).capacity();
    }

    /** The most bytes that may be allocated to a peer. */
    double limit(int peer) {
        return allocated[peer] + (double) peers.get(peer).available();
    }

    PlanInput input() {
        return input;
    }

    MovePlan.PinCounts pinCounts() {
        return new MovePlan.PinCounts(pins, unknownPins, movingPins, degradedPins);
    }
}
