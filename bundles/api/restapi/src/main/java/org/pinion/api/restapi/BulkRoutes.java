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

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.lists.ListSelection;
import org.pinion.lists.PinCsv;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.part.Parts;

/** The routes that pin or unpin a list of CIDs, and the one that exports pins as CSV. */
final class BulkRoutes {
    private static final List<Parameter> LIST_PARAMETERS = List.of(
            Parameter.query("dry-run", ApiSchema.BOOLEAN, "Reports what would change, and changes nothing"),
            Parameter.query("summary", ApiSchema.BOOLEAN, "Adds a line with the counts every second and at the end"),
            Parameter.query("quiet", ApiSchema.BOOLEAN, "Omits the results of the items that did not fail"),
            Parameter.query(
                    "field",
                    ApiSchema.arrayOf(ApiSchema.STRING),
                    "Uses only the CIDs in this column or JSON field; can be repeated"),
            Parameter.query("all-fields", ApiSchema.BOOLEAN, "Uses the CIDs in every column or JSON field"),
            Parameter.query("partial", ApiSchema.BOOLEAN, "Accepts a list that is only a part of an export"),
            Parameter.query(
                    "charset",
                    ApiSchema.STRING,
                    "The encoding of a list without a byte-order mark, such as windows-1252; UTF-8 by default"));

    private final BulkChanges.Services services;
    private final PinRoutes pins;
    private final Executors executors;

    BulkRoutes(Parts parts, PinRoutes pins, Executors executors) {
        this.services = new BulkChanges.Services(
                new CallerPart<>(parts, Pinset.class),
                new CallerPart<>(parts, PinMerger.class),
                parts.of(IpfsSwarm.class),
                parts.of(IpfsBlocks.class),
                executors.clock());
        this.pins = pins;
        this.executors = executors;
    }

    static List<Declaration<BulkRoutes>> declarations() {
        return List.of(
                Endpoint.post("BulkPin", "/bulk/pin", "Pins a list of CIDs in text, CSV or JSON")
                        .tag(Tags.PINION)
                        .permission(Permission.ADD)
                        .callerScoped()
                        .parameters(LIST_PARAMETERS)
                        .parameters(Parameter.query(
                                "merge",
                                ApiSchema.BOOLEAN,
                                "Whether an existing pin keeps the options that are not given; by default it does,"
                                        + " except for JSON lines of pins"))
                        .parameters(CommonParameters.PIN_OPTIONS)
                        .request(Payload.lines(Schemas.BULK_ITEM))
                        .response(Responses.BULK_RESULTS)
                        .rawOf((self, exchange) -> self.change(exchange, true)),
                Endpoint.post("BulkUnpin", "/bulk/unpin", "Unpins a list of CIDs in text, CSV or JSON")
                        .tag(Tags.PINION)
                        .permission(Permission.WRITE)
                        .callerScoped()
                        .parameters(LIST_PARAMETERS)
                        .request(Payload.lines(Schemas.BULK_ITEM))
                        .response(Responses.BULK_RESULTS)
                        .rawOf((self, exchange) -> self.change(exchange, false)),
                Endpoint.get("BulkExport", "/bulk/export", "Exports pins as CSV")
                        .longList()
                        .tag(Tags.PINION)
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(CommonParameters.LISTING)
                        .parameters(SearchParameters.ALL)
                        .parameters(Parameter.query(
                                "json",
                                ApiSchema.BOOLEAN,
                                "Sends each row as a JSON string, so that the stream can end with an end record"))
                        .response(new Payload("text/csv", ApiSchema.STRING))
                        .rawOf(BulkRoutes::export));
    }

    private CompletionStage<Void> change(Exchange exchange, boolean pinning) throws IOException {
        BulkChanges changes = new BulkChanges(services, exchange, pinning);
        ListSelection selection = selection(exchange.request(), pinning);
        PathPins paths = pinning ? new PathPins(services, exchange.caller(), changes.isDryRun()) : null;
        BulkResponse response = new BulkResponse(exchange, executors, pinning);
        try {
            new BulkPipeline(changes, paths, response, executors)
                    .run(exchange.body(), charset(exchange.request().parameter("charset")), selection);
        } finally {
            exchange.auditTarget(response.counts() + (changes.isDryRun() ? " (dry run)" : ""));
        }
        return CompletableFuture.completedFuture(null);
    }

    private static ListSelection selection(Exchange.Request request, boolean pinning) {
        List<String> fields = request.query().getOrDefault("field", List.of());
        boolean all = PinParameters.bool(request, "all-fields", false);
        if (all && !fields.isEmpty()) {
            throw PinParameters.bad("give either field or all-fields, not both");
        }
        if (fields.contains("")) {
            throw PinParameters.bad("parameter field invalid: it needs the name of a column or JSON field");
        }
        return new ListSelection(fields, all, PinParameters.bool(request, "partial", false), !pinning);
    }

    private static Charset charset(String name) {
        try {
            return name.isEmpty() ? StandardCharsets.UTF_8 : Charset.forName(name);
        } catch (IllegalArgumentException e) {
            throw PinParameters.bad(
                    "parameter charset invalid: \"" + name + "\" is not an encoding such as windows-1251");
        }
    }

    private CompletionStage<Void> export(Exchange exchange) {
        boolean asJson = PinParameters.bool(exchange.request(), "json", false);
        Listing listing = Listing.of(exchange.request());
        // The parts of a sharded pin are internal, and cannot be pinned again.
        try (Cursor<Pin> selected = listing.limited(pins.select(exchange.caller(), listing)
                .filter(pin -> pin.type() == PinType.DATA || pin.type() == PinType.META))) {
            Pin pin = selected.next();
            exchange.announceTrailer(Replies.STREAM_ERROR);
            exchange.header("Content-Type", asJson ? "application/json" : "text/csv; charset=utf-8");
            exchange.header("Content-Disposition", "attachment; filename=\"pins.csv\"");
            PinCsv csv = new PinCsv();
            LineWriter out = new LineWriter(exchange, executors);
            write(out, csv.headings(), asJson);
            for (; pin != null; pin = selected.next()) {
                write(out, csv.row(pin), asJson);
            }
            out.finish();
            exchange.trailer(Replies.STREAM_ERROR, "");
            return CompletableFuture.completedFuture(null);
        }
    }

    private static void write(LineWriter out, String row, boolean asJson) {
        if (asJson) {
            out.buffer().string(row);
        } else {
            // The line writer adds the row's line feed.
            out.buffer().utf8(row.substring(0, row.length() - 1));
        }
        out.endLine();
    }
}
