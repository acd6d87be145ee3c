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
package org.pinion.maintenance.rebalance;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.ReportTexts;
import org.pinion.maintenance.rebalance.plan.RebalancePlan;
import org.pinion.maintenance.rebalance.run.PlanAssessment;
import org.pinion.maintenance.rebalance.run.RebalanceParts;
import org.pinion.maintenance.rebalance.run.RebalanceService;
import org.pinion.maintenance.rebalance.run.RebalanceStatus;
import org.pinion.maintenance.rebalance.run.RebalanceStatus.State;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.placement.Move;

/** The JSON of a plan and of the status, with their schemas and the text that the commands print. */
final class RebalanceDocuments {
    private static final int MAX_NOTES = 50;
    private static final ApiSchema PEER = ApiSchema.OBJECT
            .field("id", ApiSchema.STRING)
            .field("name", ApiSchema.STRING)
            .named("RebalancePeer");

    static final ApiSchema STATUS = ApiSchema.OBJECT
            .field(
                    "state",
                    ApiSchema.choice(
                            Arrays.stream(State.values()).map(State::text).toArray(String[]::new)))
            .field("reason", ApiSchema.STRING)
            .optionalField("id", ApiSchema.STRING)
            .optionalField("started", ApiSchema.TIME)
            .field("automatic", ApiSchema.BOOLEAN)
            .field("moves", ApiSchema.INTEGER)
            .field("bytes", ApiSchema.INTEGER)
            .field("planned_moves", ApiSchema.INTEGER)
            .field("planned_bytes", ApiSchema.INTEGER)
            .field("failed_moves", ApiSchema.INTEGER)
            .optionalField("controller", PEER)
            .field("message", ApiSchema.STRING)
            .named("RebalanceStatus");

    private static final ApiSchema FILL = ApiSchema.OBJECT
            .field("peer", PEER)
            .field("capacity", ApiSchema.INTEGER)
            .field("share", ApiSchema.INTEGER.describedAs("Its bytes if all peers were equally full"))
            .field("before", ApiSchema.INTEGER.describedAs("The bytes that are allocated to it now"))
            .field("after", ApiSchema.INTEGER.describedAs("The bytes that are allocated to it after the moves"))
            .named("RebalanceFill");

    private static final ApiSchema MOVE = ApiSchema.OBJECT
            .field("cid", ApiSchema.STRING)
            .field("source", PEER)
            .field("target", PEER)
            .field("bytes", ApiSchema.INTEGER)
            .named("RebalanceMove");

    static final ApiSchema PLAN = ApiSchema.OBJECT
            .field("moves", ApiSchema.INTEGER)
            .field("bytes", ApiSchema.INTEGER)
            .field("pins", ApiSchema.INTEGER)
            .field("unknown_sizes", ApiSchema.INTEGER)
            .field("even", ApiSchema.BOOLEAN.describedAs("Whether all listed peers end within the tolerance"))
            .field("summary", ApiSchema.STRING)
            .field("notes", ApiSchema.arrayOf(ApiSchema.STRING))
            .field("peers", ApiSchema.arrayOf(FILL))
            .field("largest_moves", ApiSchema.arrayOf(MOVE))
            .field("message", ApiSchema.STRING)
            .named("RebalancePlan");

    private final RebalanceParts parts;

    RebalanceDocuments(RebalanceParts parts) {
        this.parts = parts;
    }

    Map<String, Object> status(RebalanceStatus status) {
        Map<String, Object> document = status.toDocument();
        parts.controllingPeer().ifPresent(controller -> document.put("controller", peer(controller)));
        document.put("message", text(status));
        return document;
    }

    static String text(RebalanceStatus status) {
        if (status.state() == State.IDLE) {
            return "No rebalance has been requested.";
        }
        RebalanceStatus.Progress progress = status.progress();
        StringBuilder text = new StringBuilder(status.automatic() ? "Automatic rebalance " : "Rebalance ");
        text.append(status.state().text());
        if (status.state() == State.DONE || progress.plannedMoves() <= progress.moves()) {
            if (progress.moves() > 0 || !status.state().isActive()) {
                text.append(": " + moves(progress.moves()) + ", " + ReportTexts.size(progress.bytes()));
            }
        } else {
            text.append(": " + progress.moves() + " of " + moves(progress.plannedMoves()) + ", "
                    + ReportTexts.size(progress.bytes()) + " of " + ReportTexts.size(progress.plannedBytes()));
        }
        text.append(progress.failedMoves() > 0 ? ", " + progress.failedMoves() + " given up" : "");
        return text.append(status.reason().isEmpty() ? "" : " (" + status.reason() + ")")
                .toString();
    }

    Map<String, Object> plan(RebalanceService.Preview preview, int listed) {
        RebalancePlan plan = preview.plan();
        PlanAssessment assessment = preview.assessment();
        List<Move> largest = plan.work().largest().stream().limit(listed).toList();
        List<RebalancePlan.PeerFill> peers = plan.peers().stream()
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
                        : moves(plan.work().moves()) + ", "
                                + ReportTexts.size(plan.work().bytes()) + ". Afterwards " + assessment.summary() + ".");
        notes.forEach(note -> lines.add("Note: " + note + "."));

        Map<String, Object> document = new LinkedHashMap<>();
        document.put("moves", plan.work().moves());
        document.put("bytes", plan.work().bytes());
        document.put("pins", plan.pins().all());
        document.put("unknown_sizes", plan.pins().unknownSize());
        document.put("even", assessment.even());
        document.put("summary", assessment.summary());
        document.put("notes", notes);
        document.put("peers", peers.stream().map(this::fill).toList());
        document.put("largest_moves", largest.stream().map(this::move).toList());
        document.put("message", String.join("\n", lines));
        return document;
    }

    private Map<String, Object> peer(PeerId peer) {
        return new TreeMap<>(Map.of("id", peer.toString(), "name", parts.name(peer)));
    }

    private Map<String, Object> fill(RebalancePlan.PeerFill fill) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("peer", peer(fill.peer().id()));
        document.put("capacity", fill.peer().capacity());
        document.put("share", fill.share());
        document.put("before", fill.before());
        document.put("after", fill.after());
        return document;
    }

    private Map<String, Object> move(Move move) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("cid", move.cid().toString());
        document.put("source", peer(move.source()));
        document.put("target", peer(move.target()));
        document.put("bytes", move.bytes());
        return document;
    }

    private List<String> fillTable(List<RebalancePlan.PeerFill> peers) {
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

    private static String moves(long count) {
        return ReportTexts.count(count, "move");
    }

    private static String filled(long bytes, long capacity) {
        return String.format(
                Locale.ROOT, "%5.1f%% (%s)", 100 * (double) bytes / (double) capacity, ReportTexts.size(bytes));
    }
}
