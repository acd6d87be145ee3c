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
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.rebalance.RebalancePlan;
import org.pinion.json.model.rebalance.RebalanceStatus.RebalancePeer;
import org.pinion.maintenance.rebalance.plan.MovePlan;
import org.pinion.spi.placement.Move;
import org.pinion.toolkit.text.ReportTexts;

/** The JSON of a plan, with the text that the command prints. */
final class PlanDocument {
    private static final int MAX_NOTES = 50;

    private final RebalanceParts parts;

    PlanDocument(RebalanceParts parts) {
        this.parts = parts;
    }

    RebalancePlan of(MovePlan plan, PlanAssessment assessment, int listed) {
        List<Move> largest = plan.work().largest().stream().limit(listed).toList();
        List<MovePlan.PeerFill> peers = plan.peers().stream()
                .sorted(Comparator.comparing(fill -> parts.name(fill.peer().id())))
                .toList();
        List<String> notes = Stream.concat(assessment.obstacles().stream(), assessment.notes().stream())
                .limit(MAX_NOTES)
                .toList();
        List<String> lines = new ArrayList<>(fillTable(peers));
        lines.addAll(moveTable(largest, plan.work().moves()));
        lines.add(
                plan.work().moves() == 0
                        ? "Nothing to move: " + assessment.summary() + "."
                        : ReportTexts.count(plan.work().moves(), "move") + ", "
                                + ReportTexts.size(plan.work().bytes()) + ". Afterwards " + assessment.summary() + ".");
        notes.forEach(note -> lines.add("Note: " + note + "."));

        return new RebalancePlan(
                plan.work().moves(),
                plan.work().bytes(),
                plan.pins().all(),
                plan.pins().unknownSize(),
                assessment.even(),
                assessment.summary(),
                notes,
                peers.stream().map(this::fill).toList(),
                largest.stream().map(this::move).toList(),
                String.join("\n", lines));
    }

    private RebalancePeer peer(PeerId peer) {
        return new RebalancePeer(peer, parts.name(peer));
    }

    private RebalancePlan.RebalanceFill fill(MovePlan.PeerFill fill) {
        return new RebalancePlan.RebalanceFill(
                peer(fill.peer().id()), fill.peer().capacity(), fill.share(), fill.before(), fill.after());
    }

    private RebalancePlan.RebalanceMove move(Move move) {
        return new RebalancePlan.RebalanceMove(move.cid(), peer(move.source()), peer(move.target()), move.bytes());
    }

    private List<String> fillTable(List<MovePlan.PeerFill> peers) {
        return table(
                List.of("PEER", "CAPACITY", "BEFORE", "AFTER"),
                peers.stream()
                        .map(fill -> List.of(
                                parts.name(fill.peer().id()),
                                ReportTexts.size(fill.peer().capacity()),
                                filled(fill.before(), fill.peer().capacity()),
                                filled(fill.after(), fill.peer().capacity()))));
    }

    private List<String> moveTable(List<Move> largest, long all) {
        if (largest.isEmpty()) {
            return List.of();
        }
        return table(
                List.of(largest.size() < all ? "LARGEST MOVES" : "MOVES", "SIZE", "FROM", "TO"),
                largest.stream()
                        .map(move -> List.of(
                                move.cid().toString(),
                                ReportTexts.size(move.bytes()),
                                parts.name(move.source()),
                                parts.name(move.target()))));
    }

    /** Aligned columns, followed by an empty line. */
    private static List<String> table(List<String> titles, Stream<List<String>> body) {
        List<String> lines = new ArrayList<>(ReportTexts.table(titles, body));
        lines.add("");
        return lines;
    }

    private static String filled(long bytes, long capacity) {
        return String.format(
                Locale.ROOT, "%5.1f%% (%s)", 100 * (double) bytes / (double) capacity, ReportTexts.size(bytes));
    }
}
