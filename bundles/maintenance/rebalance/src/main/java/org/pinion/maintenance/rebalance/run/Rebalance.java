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

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.pinion.json.model.rebalance.RebalanceStatus;
import org.pinion.json.model.rebalance.RebalanceStatus.RebalancePeer;
import org.pinion.maintenance.rebalance.plan.MovePlan;
import org.pinion.spi.placement.Move;
import org.pinion.toolkit.text.ReportTexts;

/**
 * The latest rebalance of the cluster.
 *
 * @param id tells rebalances apart; empty if there has been none
 * @param started when it was requested
 * @param automatic whether the controlling peer started it by itself
 * @param state how far it is
 * @param reason why it is in that state, in lower case; may be empty
 * @param progress its moves
 */
public record Rebalance(String id, Instant started, boolean automatic, State state, String reason, Progress progress) {
    /** The status of a cluster that has never been rebalanced. */
    public static final Rebalance IDLE = new Rebalance("", Instant.EPOCH, false, State.IDLE, "", Progress.NONE);

    private static final int MAX_REASON_CHARS = 2000;

    /** How far a rebalance is. */
    public enum State {
        /** None has been requested. */
        IDLE,
        /** It is planning or moving. */
        RUNNING,
        /** It cannot go on now, and resumes by itself. */
        HELD,
        /** The peers are as even as pin sizes and placement rules allow. */
        DONE,
        /** It ended with an obstacle that an operator can remove. */
        INCOMPLETE,
        /** An operator stopped it. */
        STOPPED;

        /** The name in JSON, records and metrics. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Whether the rebalance has yet to end. */
        public boolean isActive() {
            return this == RUNNING || this == HELD;
        }
    }

    /**
     * The moves of a rebalance.
     *
     * @param moves those that are complete
     * @param bytes their size
     * @param plannedMoves the complete ones and those that the latest plan adds
     * @param plannedBytes their size
     * @param failedMoves those that were given up
     */
    public record Progress(long moves, long bytes, long plannedMoves, long plannedBytes, long failedMoves) {
        static final Progress NONE = new Progress(0, 0, 0, 0, 0);

        Progress after(Move move, boolean moved) {
            return moved
                    ? new Progress(moves + 1, bytes + move.bytes(), plannedMoves, plannedBytes, failedMoves)
                    : new Progress(moves, bytes, plannedMoves, plannedBytes, failedMoves + 1);
        }

        Progress planning(MovePlan.Work work) {
            return new Progress(moves, bytes, moves + work.moves(), bytes + work.bytes(), failedMoves);
        }
    }

    /** Makes the reason one line of bounded length. */
    public Rebalance {
        reason =
                reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)).replace('\n', ' ');
    }

    Rebalance with(State newState, String newReason) {
        return new Rebalance(id, started, automatic, newState, newReason, progress);
    }

    Rebalance with(Progress newProgress) {
        return new Rebalance(id, started, automatic, state, reason, newProgress);
    }

    /** Its flat form, in which the API returns it and the records keep it. */
    RebalanceStatus document(@Nullable RebalancePeer controller) {
        boolean none = state == State.IDLE;
        return new RebalanceStatus(
                state.text(),
                reason,
                none ? null : id,
                none ? null : started,
                automatic,
                progress.moves,
                progress.bytes,
                progress.plannedMoves,
                progress.plannedBytes,
                progress.failedMoves,
                controller,
                text());
    }

    /** The line that commands print. */
    public String text() {
        if (state == State.IDLE) {
            return "No rebalance has been requested.";
        }
        String text = (automatic ? "Automatic rebalance " : "Rebalance ") + state.text();
        if (state != State.DONE && progress.plannedMoves > progress.moves) {
            text += ": " + progress.moves + " of " + ReportTexts.count(progress.plannedMoves, "move") + ", "
                    + ReportTexts.size(progress.bytes) + " of " + ReportTexts.size(progress.plannedBytes);
        } else if (progress.moves > 0 || !state.isActive()) {
            text += ": " + ReportTexts.count(progress.moves, "move") + ", " + ReportTexts.size(progress.bytes);
        }
        return text
                + (progress.failedMoves > 0 ? ", " + progress.failedMoves + " given up" : "")
                + (reason.isEmpty() ? "" : " (" + reason + ")");
    }

    /** Reads the fields of a {@link #document} from text, without loading Jackson at each start. What cannot be read is {@link #IDLE}. */
    static Rebalance ofDocument(Map<String, ?> document) {
        Function<String, String> text = key -> Objects.toString(document.get(key), "");
        ToLongFunction<String> number = key -> Long.parseLong(text.apply(key));
        try {
            return new Rebalance(
                    text.apply("id"),
                    Instant.parse(text.apply("started")),
                    Boolean.parseBoolean(text.apply("automatic")),
                    State.valueOf(text.apply("state").toUpperCase(Locale.ROOT)),
                    text.apply("reason"),
                    new Progress(
                            number.applyAsLong("moves"),
                            number.applyAsLong("bytes"),
                            number.applyAsLong("planned_moves"),
                            number.applyAsLong("planned_bytes"),
                            number.applyAsLong("failed_moves")));
        } catch (IllegalArgumentException | DateTimeParseException unreadable) {
            return IDLE;
        }
    }
}
