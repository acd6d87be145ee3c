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
package org.pinion.access.audit;

import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.audit.AuditEntry;
import org.pinion.json.model.audit.AuditExportLine;
import org.pinion.json.model.audit.AuditStatus;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.text.TimeParameters;

/** The endpoints and commands of the audit log. All of them are for administrators. */
final class AuditEndpoints {
    private static final String TAG = "Audit";

    private static final List<Parameter> FILTERS = List.of(
            Parameter.query("user", ApiSchema.USER, "Only the entries of this user"),
            Parameter.query("action", ApiSchema.STRING, "Only actions that contain this text, such as unpin"),
            Parameter.query("target", ApiSchema.STRING, "Only targets that contain this text, such as a CID"),
            Parameter.query(
                    "result",
                    ApiSchema.choice(AuditRow.OK, AuditRow.REFUSED, AuditRow.FAILED, AuditRow.DROPPED),
                    "Only entries with this result"),
            Parameter.query(
                    "since",
                    ApiSchema.STRING,
                    "Only entries since a time in RFC 3339, or within a duration such as 2h"),
            Parameter.query(
                    "until", ApiSchema.STRING, "Only entries until a time in RFC 3339, or older than a duration"),
            Parameter.query("peer", ApiSchema.PEER, "Only the log of the peer with this ID or name"));

    private final InstantSource clock;
    private final Queries queries;
    private final Part<PeerNames> names;
    private final Part<TrustPolicy> trust;

    AuditEndpoints(InstantSource clock, Parts parts) {
        this.clock = clock;
        queries = new Queries(parts);
        names = parts.of(PeerNames.class);
        trust = parts.of(TrustPolicy.class);
    }

    List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<AuditEndpoints>> declarations() {
        return List.of(
                Endpoint.get("AuditSearch", "/audit", "Searches the audit logs of all peers, the newest entry first")
                        .tag(TAG)
                        .parameters(FILTERS)
                        .parameters(Parameter.query(
                                "limit",
                                ApiSchema.INTEGER.with("default", 50).with("minimum", 0),
                                "The most entries to show; 0 for all"))
                        .response(Documents.lines(AuditEntry.class))
                        .command(EndpointCommand.of("audit ls")
                                .alias("audit")
                                .example("{} --since 1h", "shows the last hour")
                                .example("{} --user alice --action unpin", "shows what alice has unpinned")
                                .column("TIME", "time")
                                .column("PEER", "peername")
                                .column("USER", "user")
                                .column("CREDENTIAL", "credential")
                                .column("FROM", "remote")
                                .column("ACTION", "action")
                                .column("TARGET", "target")
                                .column("RESULT", "result")
                                .column("MESSAGE", "message"))
                        .jsonOf((self, call) -> self.search(call, call.integer("limit"))),
                Endpoint.get(
                                "AuditExport",
                                "/audit/export",
                                "Prints the audit logs of all peers as JSON lines, and fails if one is missing")
                        .tag(TAG)
                        .parameters(FILTERS)
                        .response(Documents.lines(AuditExportLine.class))
                        .command(EndpointCommand.of("audit export")
                                .example("{} --since 24h", "prints the entries of the last day")
                                .shownAs("{entry}"))
                        .jsonOf((self, call) -> export(self.search(call, 0))),
                Endpoint.get(
                                "AuditStatus",
                                "/audit/status",
                                "Shows what each peer records, the size of its audit log and the dropped entries")
                        .tag(TAG)
                        .response(Documents.lines(AuditStatus.class))
                        .command(EndpointCommand.of("audit status")
                                .example("{}", "shows whether a peer has dropped entries")
                                .column("PEER", "peername")
                                .column("RECORDING", "recording")
                                .column("ENTRIES", "entries")
                                .column("SIZE", "bytes:size")
                                .column("DROPPED", "dropped")
                                .column("ERROR", "error"))
                        .jsonOf((self, call) -> self.status()));
    }

    private ClusterAudit search(EndpointCall call, long limit) {
        AuditFilter filter = new AuditFilter(
                call.text("user"),
                call.text("action"),
                call.text("target"),
                call.text("result"),
                TimeParameters.millis(call, "since", clock, Long.MIN_VALUE),
                TimeParameters.millis(call, "until", clock, Long.MAX_VALUE));
        return new ClusterAudit(queries, clock, peers(call.text("peer")), filter, limit == 0 ? Long.MAX_VALUE : limit);
    }

    /** An untrusted peer could invent entries and would see the search, so it is asked only by name. */
    private Map<PeerId, String> peers(String only) {
        PeerNames members = names.get();
        List<PeerId> peers = only.isEmpty()
                ? members.members().stream().filter(trust.get()::isTrusted).toList()
                : List.of(members.resolve(only));
        Map<PeerId, String> named = new LinkedHashMap<>();
        peers.forEach(peer -> named.put(peer, members.name(peer)));
        return named;
    }

    private static Cursor<AuditExportLine> export(ClusterAudit entries) {
        Cursor<AuditExportLine> lines = entries.map(entry -> ClusterAudit.MISSING.equals(entry.result())
                ? new AuditExportLine(null, entry.peername() + ": " + entry.message())
                : new AuditExportLine(entry, null));
        return Cursors.followedBy(lines, () -> {
            if (!entries.unreachable().isEmpty()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the export lacks the entries of " + String.join(", ", entries.unreachable())
                                + "; export them with --peer when they respond");
            }
            return null;
        });
    }

    private List<AuditStatus> status() {
        return queries.askAll(peers("").keySet(), AuditProtocol.STATUS, new AuditProtocol.StatusRequest(true)).stream()
                .map(this::line)
                .toList();
    }

    private AuditStatus line(PeerOutcome<AuditProtocol.Status> outcome) {
        PeerId peer = outcome.peer();
        String name = names.get().name(peer);
        return outcome.response()
                .map(log ->
                        new AuditStatus(log.bytes(), log.dropped(), log.entries(), null, peer, name, log.recording()))
                .orElseGet(() -> new AuditStatus(null, null, null, ClusterAudit.reason(outcome), peer, name, null));
    }
}
