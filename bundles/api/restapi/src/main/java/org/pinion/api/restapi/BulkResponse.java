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
package org.pinion.api.restapi;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.ClusterResponses;
import org.pinion.lists.ListItem;
import org.pinion.lists.ListReport;
import org.pinion.spi.ClusterException;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;

/** Writes the results of one bulk request, and counts them for its summary. Not thread-safe. */
final class BulkResponse {
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Exchange exchange;
    private final Executors executors;
    private final LineWriter out;
    private final boolean pinning;
    private final boolean hasSummary;
    private final boolean isQuiet;
    private final Map<BulkChanges.Change, Long> changes = new EnumMap<>(BulkChanges.Change.class);
    private final Map<String, Long> skipReasons = new TreeMap<>();
    private long succeeded;
    private long skipped;
    private long failed;
    private long leftOut;
    private long pathPins;
    private boolean isIncomplete;
    private boolean hasUnpinnedPaths;
    private long progressNanos;
    private boolean hasLines;

    BulkResponse(Exchange exchange, Executors executors, boolean pinning) {
        this.exchange = exchange;
        this.executors = executors;
        this.pinning = pinning;
        hasSummary = PinParameters.bool(exchange.request(), "summary", false);
        isQuiet = PinParameters.bool(exchange.request(), "quiet", false);
        exchange.header("Content-Type", "application/json").announceTrailer(Replies.STREAM_ERROR);
        out = new LineWriter(exchange, executors);
        progressNanos = executors.nanoTime();
    }

    void succeeded(long line, BulkChanges.Outcome outcome) {
        succeeded++;
        BulkChanges.Change change = outcome.change();
        if (change != null) {
            changes.merge(change, 1L, Long::sum);
        }
        if (!isQuiet) {
            JsonBuffer json = begin(line, outcome.pin().cid());
            json.raw(",\"pin\":").pin(outcome.pin(), pinning);
            if (change != null) {
                json.raw(",\"change\":").quoted(key(change));
            }
            end();
        }
        reportProgress();
    }

    void skipped(ListItem.Skipped item) {
        skipped++;
        String reason = key(item.reason()).replace('_', ' ');
        skipReasons.merge(reason, 1L, Long::sum);
        if (!isQuiet) {
            begin(item.line(), null)
                    .raw(",\"skipped\":")
                    .quoted(item.reason() == ListItem.SkipReason.INDIRECT ? "indirect pin" : reason);
            end();
        }
        reportProgress();
    }

    /** It is a failure too, so that a client that knows only those does not report success. */
    void leftOut(ListItem.LeftOut item) {
        leftOut++;
        Cid cid = item.path().bareCid().orElse(null);
        failed(
                item.line(),
                cid,
                PinParameters.bad((cid == null ? item.path() + ": " : "") + "left out, in the field "
                        + ContentReferences.quote(item.field())));
    }

    void incomplete(ListItem.Incomplete item) {
        isIncomplete = true;
        failed(item.line(), null, PinParameters.bad(item.evidence()));
    }

    void pinnedPathBlock() {
        pathPins++;
    }

    void unpinnedPath() {
        hasUnpinnedPaths = true;
    }

    void failed(long line, @Nullable Cid cid, ClusterException failure) {
        failed++;
        begin(line, cid).raw(",\"error\":").error(failure.httpStatus(), String.valueOf(failure.getMessage()));
        end();
        reportProgress();
    }

    /** The size of the request so far, for the audit log. */
    String counts() {
        return (succeeded + skipped + failed) + " items, " + failed + " failed";
    }

    /** Sends the results so far. */
    void flush() {
        out.finish();
    }

    /** Ends the response after the last result. */
    void finish(ListReport report) {
        List<String> notes = new ArrayList<>(report.notes());
        if (hasUnpinnedPaths) {
            notes.add("direct pins along the paths stay, because other paths may need them; they have the metadata key "
                    + PinMerge.PATH_KEY);
        }
        if (hasSummary) {
            summary(true, notes, report.fields());
        }
        out.finish();
        if (hasLines) {
            exchange.trailer(Replies.STREAM_ERROR, "");
        } else {
            exchange.status(204);
        }
    }

    private void reportProgress() {
        if (hasSummary && executors.nanoTime() - progressNanos >= PROGRESS_NANOS) {
            summary(false, List.of(), Map.of());
            out.finish();
            progressNanos = executors.nanoTime();
        }
    }

    private void summary(boolean done, List<String> notes, Map<String, Long> fields) {
        out.buffer()
                .raw("{\"summary\":")
                .json(new ClusterResponses.BulkSummary(
                        done,
                        count(BulkChanges.Change.ADDED),
                        count(BulkChanges.Change.CHANGED),
                        count(BulkChanges.Change.UNCHANGED),
                        count(BulkChanges.Change.REMOVED),
                        skipped,
                        failed,
                        leftOut,
                        isIncomplete,
                        pathPins,
                        skipReasons,
                        fields,
                        notes));
        end();
    }

    private long count(BulkChanges.Change change) {
        return changes.getOrDefault(change, 0L);
    }

    private JsonBuffer begin(long line, @Nullable Cid cid) {
        JsonBuffer json = out.buffer().raw("{\"line\":").number(line);
        if (cid != null) {
            json.raw(",\"cid\":").quoted(cid.toString());
        }
        return json;
    }

    private void end() {
        hasLines = true;
        out.buffer().raw('}');
        out.endLine();
    }

    private static String key(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
