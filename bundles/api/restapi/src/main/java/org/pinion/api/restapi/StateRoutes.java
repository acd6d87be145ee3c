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
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.pinion.common.Cursors;
import org.pinion.json.PinForm;
import org.pinion.json.document.Documents;
import org.pinion.json.model.records.ExportedRecord;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.consensus.internal.History;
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
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.records.SavedRecord;
import org.pinion.spi.records.StateExports;
import org.pinion.spi.records.StateSnapshot;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.ClusterPrivacy;

/** The pin set as a whole: saved, and brought back. */
final class StateRoutes {
    private static final String REPLACE = "replace";
    private static final String PARTIAL = "partial";
    private static final String DRY_RUN = "dry-run";
    private static final String FORCE = "force";

    private final Part<Pinset> pinset;
    private final Part<PinsetImport> imports;
    private final Part<History> history;
    private final Part<ClusterPrivacy> privacy;
    private final Part<PinState> state;
    private final Part<StateExports> exports;
    private final Executors executors;

    StateRoutes(Parts parts, Executors executors) {
        pinset = parts.of(Pinset.class);
        imports = parts.of(PinsetImport.class);
        history = parts.of(History.class);
        privacy = parts.of(ClusterPrivacy.class);
        state = parts.of(PinState.class);
        exports = parts.of(StateExports.class);
        this.executors = executors;
    }

    static List<Declaration<StateRoutes>> declarations() {
        return List.of(
                Endpoint.get("StateExport", "/state", "Exports a consistent snapshot of the pin set")
                        .longList()
                        .tag(Tags.PINION)
                        .permission(Permission.READ)
                        .response(Payload.lines(Schemas.PIN))
                        .rawOf(StateRoutes::export),
                Endpoint.get(
                                "StateBackup",
                                "/state/backup",
                                "Exports the pins and then the cluster records of one moment")
                        .longList()
                        .tag(Tags.PINION)
                        .permission(Permission.ADMIN)
                        .response(Responses.EXPORT)
                        .completedBy((self, builder) -> builder.sensitiveIf(
                                        StateExports.UNSEALED,
                                        request -> self.exports.get().hasUnsealedSecrets())
                                .raw(self::exportWithRecords)),
                Endpoint.post("StateImport", "/state", "Imports pins; the last line of the response is the result")
                        .tag(Tags.PINION)
                        .permission(Permission.ADMIN)
                        .parameters(
                                Parameter.query(
                                        REPLACE, ApiSchema.BOOLEAN, "Also removes the pins that are not in the import"),
                                Parameter.query(
                                        PARTIAL,
                                        ApiSchema.BOOLEAN,
                                        "Skips invalid lines instead of refusing the import"),
                                Parameter.query(DRY_RUN, ApiSchema.BOOLEAN, "Only counts what would change"))
                        .request(Payload.lines(Schemas.PIN))
                        .response(Responses.IMPORTED)
                        .rawOf(StateRoutes::importPins),
                Endpoint.post(
                                "StateCompact",
                                "/state/compact",
                                "Compacts the CRDT history; 403 if other peers may need it, 404 with Raft")
                        .tag(Tags.PINION)
                        .permission(Permission.ADMIN)
                        .parameters(
                                Parameter.query(DRY_RUN, ApiSchema.BOOLEAN, "Only counts what would change"),
                                Parameter.query(
                                        FORCE, ApiSchema.BOOLEAN, "Prunes also history that other peers may need"))
                        .response(Responses.COMPACTED)
                        .rawOf(StateRoutes::compact));
    }

    private CompletionStage<Void> export(Exchange exchange) {
        BiConsumer<JsonBuffer, Pin> pinLine = pinLine();
        return Replies.lines(executors, exchange, pinset.get().list(null), pinLine);
    }

    private BiConsumer<JsonBuffer, Pin> pinLine() {
        Privacy ofPins = privacy.get().ofContent();
        Instant now = executors.clock().instant();
        return (out, pin) -> out.value(
                json -> out.pins().exportedPin(json, OwnerMarks.asExported(pin, now), PinForm.STORED, ofPins));
    }

    private CompletionStage<Void> exportWithRecords(Exchange exchange) {
        BiConsumer<JsonBuffer, Pin> pinLine = pinLine();
        PinState pins = state.get();
        return Replies.lines(
                executors, exchange, pinsThenRecords(exports.get().snapshot(() -> pins.list(null))), (out, line) -> {
                    if (line instanceof Pin pin) {
                        pinLine.accept(out, pin);
                    } else {
                        byte[] record = Documents.toJson(ExportedRecord.of((SavedRecord) line));
                        out.value(json -> json.writeRawValue(new String(record, StandardCharsets.UTF_8)));
                    }
                });
    }

    private static Cursor<Object> pinsThenRecords(StateSnapshot snapshot) {
        AtomicBoolean hasPins = new AtomicBoolean(true);
        return Cursors.generate(
                () -> {
                    Pin pin = hasPins.get() ? snapshot.pins().next() : null;
                    hasPins.set(pin != null);
                    return pin != null ? pin : snapshot.records().next();
                },
                snapshot::close);
    }

    private CompletionStage<Void> importPins(Exchange exchange) throws IOException {
        Exchange.Request request = exchange.request();
        check(request, List.of(REPLACE, PARTIAL, DRY_RUN));
        PinsetImport.Wishes wishes =
                new PinsetImport.Wishes(flag(request, REPLACE), flag(request, PARTIAL), flag(request, DRY_RUN));
        return Replies.lines(executors, exchange, imports.get().start(exchange.body(), wishes), JsonBuffer::json);
    }

    private CompletionStage<Void> compact(Exchange exchange) {
        Exchange.Request request = exchange.request();
        check(request, List.of(DRY_RUN, FORCE));
        History kept = history.now();
        if (kept == null) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND, "this peer has no history to compact: its consensus is not crdt");
        }
        return Replies.later(exchange, kept.compact(flag(request, DRY_RUN), flag(request, FORCE)), JsonBuffer::json);
    }

    /** A misspelt "dry-run" must not change anything. */
    private static void check(Exchange.Request request, List<String> known) {
        for (String name : request.query().keySet()) {
            if (!known.contains(name)) {
                throw PinParameters.bad("unknown parameter " + name + "; there are " + String.join(", ", known));
            }
        }
    }

    static boolean flag(Exchange.Request request, String name) {
        String text = request.parameter(name);
        return switch (text) {
            case "true" -> true;
            case "", "false" -> false;
            default -> throw PinParameters.bad("parameter " + name + " invalid: \"" + text + "\" is not true or false");
        };
    }
}
