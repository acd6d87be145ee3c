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
package org.pinion.state;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.pinion.common.RecoverySecrets;
import org.pinion.json.document.Documents;
import org.pinion.json.model.records.ExportedRecord;
import org.pinion.json.model.records.ImportedRecords;
import org.pinion.json.model.records.ListedRecord;
import org.pinion.json.model.records.RecordTable;
import org.pinion.json.model.records.RecordsStatus;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.SavedRecord;
import org.pinion.spi.records.StateExports;
import org.pinion.spi.records.StateSnapshot;
import org.pinion.toolkit.internal.RestoreCheck;
import org.pinion.toolkit.internal.RestoreRule;
import org.pinion.toolkit.internal.SecretRecovery;

/** Lets administrators read, export and import the cluster records of any consensus. */
@Component(
        name = "org.pinion.state.records.endpoints",
        service = {EndpointProvider.class, StateExports.class})
public final class RecordEndpoints implements EndpointProvider, StateExports {
    private static final String TAG = "records";
    private static final int PREVIEW_CHARS = 80;
    private static final String UNSUPPORTED =
            "the consensus component is not running or has no cluster records; crdt and raft provide them";

    /** The one table that can have a secret in plain text. All other secrets are sealed or hashed. */
    private static final String WEBHOOKS = "webhooks";

    private final Parts parts;
    private final Part<ClusterRecords> records;
    private final List<RestoreRule> rules;
    private final List<RestoreCheck> checks;

    /** Looks the records up for each request. */
    @Activate
    public RecordEndpoints(BundleContext context) {
        parts = new Parts(context);
        records = parts.of(ClusterRecords.class);
        rules = parts.all(RestoreRule.class, () -> {});
        checks = parts.all(RestoreCheck.class, () -> {});
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<RecordEndpoints>> declarations() {
        Payload exported = Documents.lines(ExportedRecord.class).get();
        return List.of(
                Endpoint.get("RecordsStatus", "/records", "Shows whether this peer can write cluster records")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .response(Documents.json(RecordsStatus.class))
                        .command(EndpointCommand.of("records status")
                                .example("{}", "names the members that block writes, if any")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.status()),
                Endpoint.get("RecordTables", "/records/tables", "Lists the tables of cluster records")
                        .tag(TAG)
                        .response(Documents.lines(RecordTable.class))
                        .command(EndpointCommand.of("records tables")
                                .example("{}", "shows the number and size of the records in each table")
                                .column("TABLE", "table")
                                .column("RECORDS", "records")
                                .column("SIZE", "bytes:size"))
                        .jsonOf((self, call) ->
                                Cursor.of(self.records().tables()).map(self::summary)),
                Endpoint.get("RecordList", "/records/tables/{table}", "Lists the cluster records of a table")
                        .tag(TAG)
                        .parameters(
                                Parameter.path(
                                        "table", ApiSchema.STRING.with("format", "table"), "The name of the table"),
                                Parameter.query("prefix", ApiSchema.STRING, "Lists only keys that begin with this"))
                        .response(Documents.lines(ListedRecord.class))
                        .command(EndpointCommand.of("records ls", "table")
                                .example("{} invited-peers", "shows the trust records")
                                .column("KEY", "key")
                                .column("SIZE", "bytes:size")
                                .column("VALUE", "preview"))
                        .completedBy((self, builder) -> builder.sensitiveIf(
                                        UNSEALED,
                                        request ->
                                                request.variable("table").equals(WEBHOOKS) && self.hasUnsealedSecrets())
                                .json(self::list)),
                Endpoint.get("RecordsExport", "/records/export", "Exports all cluster records")
                        .tag(TAG)
                        .response(exported)
                        .completedBy((self, builder) -> builder.sensitiveIf(
                                        UNSEALED, request -> self.hasUnsealedSecrets())
                                .json(call -> SavedRecord.all(self.records()).map(ExportedRecord::of))),
                Endpoint.post("RecordsImport", "/records/import", "Adds and updates exported cluster records")
                        .tag(TAG)
                        .sensitive()
                        .parameters(
                                Parameter.query("dry-run", ApiSchema.BOOLEAN, "Only counts what would change"),
                                Parameter.header(RecoverySecrets.HEADER, "The recovery secret of the exported cluster")
                                        .asSecret())
                        .request(exported)
                        .response(Documents.json(ImportedRecords.class))
                        .jsonOf(RecordEndpoints::importRecords));
    }

    @Override
    public StateSnapshot snapshot(Supplier<Cursor<Pin>> pins) {
        return StateSnapshot.of(records(), pins);
    }

    @Override
    public boolean hasUnsealedSecrets() {
        return !records()
                .scan(WEBHOOKS, "")
                .filter(record -> new String(record.value(), StandardCharsets.UTF_8).contains("whsec_"))
                .take(1)
                .isEmpty();
    }

    private ClusterRecords records() {
        ClusterRecords present = records.now();
        if (present == null) {
            throw new ClusterException(ErrorCode.NOT_SUPPORTED, UNSUPPORTED);
        }
        return present;
    }

    private RecordsStatus status() {
        ClusterRecords present = records.now();
        Optional<String> reason = present == null ? Optional.of(UNSUPPORTED) : present.unavailable();
        return new RecordsStatus(reason.isEmpty(), reason.orElse("this peer can write cluster records"));
    }

    private RecordTable summary(String table) {
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        records().scan(table, "").forEach(row -> sizes.accept(row.value().length));
        return new RecordTable(table, sizes.getCount(), sizes.getSum());
    }

    private Cursor<ListedRecord> list(EndpointCall call) {
        String table = call.text("table");
        if (!records().tables().contains(table)) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "the table " + table + " has no records; \"records tables\" lists those that do");
        }
        return records()
                .scan(table, call.text("prefix"))
                .map(record -> new ListedRecord(
                        table,
                        record.key(),
                        JsonRecordText.base64(record),
                        record.value().length,
                        preview(record.value())));
    }

    /** The start of a value on one line, with a dot for each byte that is not printable ASCII. */
    private static String preview(byte[] value) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(value.length, PREVIEW_CHARS); i++) {
            text.append(value[i] >= ' ' && value[i] <= '~' ? (char) value[i] : '.');
        }
        return value.length > PREVIEW_CHARS ? text + "..." : text.toString();
    }

    private ImportedRecords importRecords(EndpointCall call) throws IOException {
        // A misspelt "dry-run" must not change anything.
        for (String name : call.exchange().request().query().keySet()) {
            if (!name.equals("dry-run")) {
                throw new IllegalArgumentException("unknown parameter " + name + "; there is only dry-run");
            }
        }
        String secrets = call.text(RecoverySecrets.HEADER);
        return RecordImport.run(
                records(),
                call.exchange().body(),
                saved -> recover(saved, secrets),
                List.copyOf(rules),
                List.copyOf(checks),
                call.flag("dry-run"));
    }

    /** A peer without the keyring imports records too, but it cannot use a recovery secret. */
    private SecretRecovery.Plan recover(Cursor<ClusterRecord> saved, String secrets) {
        Part<SecretRecovery> recovery = parts.of(SecretRecovery.class);
        return secrets.isEmpty() && recovery.now() == null
                ? new SecretRecovery.Plan("", () -> {})
                : recovery.get().plan(saved, secrets);
    }

    /** Ends the lookups. */
    @Deactivate
    public void close() {
        parts.close();
    }
}
