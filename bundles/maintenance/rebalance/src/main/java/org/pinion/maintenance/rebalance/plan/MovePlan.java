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
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.PlacementView;

/** The result of {@link RebalancePlanner}: what moves, and how full each peer is before and after. Immutable. */
public final class MovePlan {
    /**
     * What the pins of one peer take on its disk.
     *
     * @param peer the peer
     * @param before the bytes now
     * @param after the bytes after the moves
     * @param share the bytes that it would have if all peers were equally full after the moves
     * @param overcount how much more its pins add up to than it stores, although no sample shows them to share blocks
     */
    public record PeerFill(Participants.Participant peer, long before, long after, long share, long overcount) {
        /** How far that many bytes are above the share, as a fraction of it; negative if they are below. */
        public double deviation(long bytes) {
            return (double) (bytes - share) / (double) Math.max(1, share);
        }
    }

    /**
     * What the plan does and what it cost.
     *
     * @param moves the number of moves
     * @param bytes their total size
     * @param largest the largest moves, largest first
     * @param scans how often the planner read all pins
     */
    public record Work(long moves, long bytes, List<Move> largest, int scans) {
        /** Copies the list. */
        public Work {
            largest = List.copyOf(largest);
        }
    }

    /**
     * The pins that were surveyed.
     *
     * @param all those that have content of their own
     * @param unknownSize those that stay because their size is unknown; each counts as a pin of the median size
     * @param moving those that stay because they are being moved already
     * @param degraded those that stay because one of their holders is offline or leaving
     */
    public record PinCounts(long all, long unknownSize, long moving, long degraded) {
        /** Whether more than a tenth of the sizes are unknown, so that the fill is only a guess. */
        public boolean lacksSizes() {
            return unknownSize * 10 > all;
        }
    }

    private final FillSurvey survey;
    private final List<BalancingPass> passes;
    private final List<PeerFill> peers;
    private final Work work;

    MovePlan(FillSurvey survey, List<BalancingPass> passes, double[] after, Work work) {
        this.survey = survey;
        this.passes = List.copyOf(passes);
        this.work = work;
        double[] before = survey.allocated();
        double[] overcounts = survey.overcounts();
        double ratio = Arrays.stream(after).sum()
                / IntStream.range(0, before.length)
                        .mapToDouble(survey::capacity)
                        .sum();
        peers = IntStream.range(0, before.length)
                .mapToObj(peer -> new PeerFill(
                        survey.input().participants().get(peer),
                        (long) before[peer],
                        (long) after[peer],
                        Math.round(ratio * survey.capacity(peer)),
                        (long) overcounts[peer]))
                .toList();
    }

    /** What the plan was made from. */
    public PlanInput input() {
        return survey.input();
    }

    /** The peers that take part. */
    public List<PeerFill> peers() {
        return peers;
    }

    /** The moves in summary. */
    public Work work() {
        return work;
    }

    /** The pins in summary. */
    public PinCounts pins() {
        return survey.pinCounts();
    }

    /** The largest distance of a peer from its share now, as a fraction of the share. */
    public double deviationBefore() {
        return deviation(PeerFill::before);
    }

    /** The same after the moves. */
    public double deviationAfter() {
        return deviation(PeerFill::after);
    }

    private double deviation(ToLongFunction<PeerFill> bytes) {
        return peers.stream()
                .mapToDouble(fill -> Math.abs(fill.deviation(bytes.applyAsLong(fill))))
                .max()
                .orElse(0);
    }

    /** A new generator of all moves. It uses the plan's {@link PlacementView}, so only one may run at a time. */
    public MoveGenerator generator() {
        return new MoveGenerator(
                survey, passes.stream().map(BalancingPass::restarted).toList());
    }
}
