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
package org.pinion.maintenance.rebalance.run;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.rebalance.plan.MovePlan;
import org.pinion.maintenance.rebalance.plan.Participants;
import org.pinion.toolkit.text.ReportTexts;

/**
 * How even a plan leaves the peers, and what stands in the way, in words.
 *
 * @param even whether every peer that takes part ends within the tolerance
 * @param summary how even they end, in lower case
 * @param obstacles what an operator can change to get a better result
 * @param notes what else the plan leaves out
 */
public record PlanAssessment(boolean even, String summary, List<String> obstacles, List<String> notes) {
    /** Copies the lists. */
    public PlanAssessment {
        obstacles = List.copyOf(obstacles);
        notes = List.copyOf(notes);
    }

    static PlanAssessment of(MovePlan plan, List<PeerId> offline, Function<PeerId, String> names) {
        double tolerance = plan.input().tolerance();
        boolean even = plan.deviationAfter() <= tolerance;
        List<String> obstacles = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (MovePlan.PeerFill fill : plan.peers()) {
            Participants.Participant peer = fill.peer();
            if ((double) fill.overcount() > tolerance * (double) fill.before()) {
                notes.add(names.apply(peer.id()) + " stores " + ReportTexts.size(fill.overcount())
                        + " less than its pins add up to, and it is unknown which of them share blocks");
            }
            boolean lacksSpace = peer.available() < fill.share() - fill.before();
            if (fill.deviation(fill.after()) < -tolerance && lacksSpace) {
                obstacles.add(names.apply(peer.id()) + " "
                        + (peer.refusal().isEmpty() ? "has too little free space for its share" : peer.refusal()));
            }
        }
        Participants participants = plan.input().participants();
        participants
                .excluded()
                .forEach((peer, reason) -> (participants.isImplausible(peer) ? obstacles : notes)
                        .add(names.apply(peer) + " is left out because it " + reason));
        offline.forEach(peer -> notes.add(names.apply(peer) + " is left out because it is offline"));
        MovePlan.PinCounts pins = plan.pins();
        if (pins.unknownSize() > 0) {
            (pins.lacksSizes() ? obstacles : notes)
                    .add("the size of " + pins.unknownSize() + " of " + pins.all() + " pins is not known yet");
        }
        List<String> causes = even ? notes : obstacles;
        if (pins.degraded() > 0) {
            causes.add(pins.degraded() + " of " + pins.all() + " pins stay because a holder is offline or leaving");
        }
        if (pins.moving() > 0) {
            causes.add(pins.moving() + " of " + pins.all() + " pins are being moved already");
        }
        if (!even && !plan.input().unmovable().isEmpty()) {
            obstacles.add(
                    "moves of " + plan.input().unmovable().size() + " pins failed; see `failures ls` and the log");
        }
        String everyPeer =
                offline.isEmpty() && participants.excluded().isEmpty() ? "every peer" : "every peer that takes part";
        String summary = even
                ? everyPeer + " is within " + Math.round(100 * tolerance) + "% of its share"
                : furthestPeer(plan, obstacles.isEmpty(), names);
        if (plan.peers().isEmpty()) {
            obstacles.add("no peer reports its capacity");
            return new PlanAssessment(false, "the fill of the peers is unknown", obstacles, notes);
        }
        return new PlanAssessment(even, summary, obstacles, notes);
    }

    private static String furthestPeer(MovePlan plan, boolean unobstructed, Function<PeerId, String> names) {
        MovePlan.PeerFill worst = Collections.max(
                plan.peers(), Comparator.comparingDouble(fill -> Math.abs(fill.deviation(fill.after()))));
        double deviation = worst.deviation(worst.after());
        return names.apply(worst.peer().id()) + " is " + Math.round(100 * Math.abs(deviation)) + "% "
                + (deviation < 0 ? "below" : "above") + " its share"
                + (unobstructed
                        ? ", and the sizes, replication factors and placement rules of the pins allow no closer fit"
                        : "");
    }
}
