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
package org.pinion.client;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.pinion.client.http.TextUpload;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.ClusterResponses.BulkSummary;
import org.pinion.json.ClusterResponses.ErrorResponse;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.flow.Cursor;

/**
 * Pins or unpins a list of CIDs in any format that the peer reads: text, CSV or JSON. The list is sent as it is, while the
 * results are read. A peer of IPFS Cluster gets nothing of it, and the call throws {@link ApiException} with
 * code 501.
 *
 * <p>The caller reads the cursor to its end and closes it. It has the failures, a summary every second and at the end, and in
 * a dry run also the successes. If the list cannot be read, it throws {@link java.io.UncheckedIOException}.
 */
public final class ListCalls {
    /**
     * A list and how to send it.
     *
     * @param list its bytes; stays the caller's to close
     * @param charset its encoding if it has no byte-order mark; empty for UTF-8
     * @param dryRun whether nothing is to change
     * @param sender reads and sends the list on another thread than the caller's
     * @param selection which of its CIDs are meant
     */
    public record Request(InputStream list, String charset, boolean dryRun, Executor sender, Selection selection) {
        /** A request that lets the peer find the CIDs. */
        public Request(InputStream list, String charset, boolean dryRun, Executor sender) {
            this(list, charset, dryRun, sender, new Selection(List.of(), false, false));
        }
    }

    /**
     * Which CIDs of a list are meant. Without a choice of fields, those that may or may not be meant are failures.
     *
     * @param fields the columns or JSON fields to use, as {@link ListResult.Details#fields} names them
     * @param allFields whether to use every field instead
     * @param partial whether to accept a list that is only a part of an export
     */
    public record Selection(List<String> fields, boolean allFields, boolean partial) {
        /** Copies the fields. */
        public Selection {
            fields = List.copyOf(fields);
        }
    }

    private final HttpTransport http;

    ListCalls(HttpTransport http) {
        this.http = http;
    }

    /**
     * Pins the list. An existing pin keeps the options that neither its line nor the defaults give.
     *
     * @param defaults the options of lines that give none; their mode is not used
     * @param mode the mode of lines that give none; null to leave existing pins in theirs
     */
    public Cursor<ListResult> pin(Request request, PinOptions defaults, @Nullable PinMode mode) {
        String options =
                Queries.of(defaults).replaceFirst("(^|&)mode=\\w+", mode == null ? "" : "$1mode=" + mode.text());
        return send("/bulk/pin?merge=true&" + options + "&", request);
    }

    /** Unpins the list. A CID that is not pinned is a failure. */
    public Cursor<ListResult> unpin(Request request) {
        return send("/bulk/unpin?", request);
    }

    private Cursor<ListResult> send(String prefix, Request request) {
        String target = prefix + "summary=true&quiet=" + !request.dryRun + "&dry-run=" + request.dryRun + "&charset="
                + ClusterClient.encode(request.charset) + query(request.selection);
        http.release().requirePinion("read lists, but only CIDs as arguments");
        return http.upload(target, new TextUpload(request.list), request.sender, ListCalls::read)
                .filter(Optional::isPresent)
                .map(Optional::orElseThrow);
    }

    private static String query(Selection selection) {
        StringBuilder query = new StringBuilder();
        selection.fields.forEach(field -> query.append("&field=").append(ClusterClient.encode(field)));
        return query + (selection.allFields ? "&all-fields=true" : "") + (selection.partial ? "&partial=true" : "");
    }

    /** Empty for an item that was skipped. */
    private static Optional<ListResult> read(JsonIn in) throws IOException {
        Line it = in.read(Line.class);
        ApiException error = it.error.map(ApiRecords::failure).orElse(null);
        if (error != null) {
            return Optional.of(new ListResult.Failure(it.line, it.cid.orElse(null), error));
        }
        return it.pin
                .<ListResult>map(pin -> new ListResult.Success(it.line, it.change, pin))
                .or(() -> it.summary.map(ListCalls::summary));
    }

    private record Line(
            long line,
            String change,
            Optional<Cid> cid,
            Optional<Pin> pin,
            Optional<ErrorResponse> error,
            Optional<BulkSummary> summary) {}

    private static ListResult summary(BulkSummary it) {
        ListResult.Details details =
                new ListResult.Details(it.leftOut(), it.incomplete(), it.pathPins(), it.skipReasons(), it.fields());
        return new ListResult.Summary(
                it.done(),
                it.added(),
                it.changed(),
                it.unchanged(),
                it.removed(),
                it.skipped(),
                it.failed(),
                it.notes(),
                details);
    }
}
