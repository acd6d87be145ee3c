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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.TimeParameters;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;

/** The endpoints and commands of the audit log. All of them are for administrators. */
final class AuditEndpoints {
    private static final String TAG = "Audit";

    private static final ApiSchema ENTRY = ApiSchema.OBJECT
            .field("time", ApiSchema.TIME)
            .field("peer", ApiSchema.STRING)
            .field("peername", ApiSchema.STRING)
            .field("user", ApiSchema.STRING)
            .field("role", ApiSchema.STRING)
            .field("credential", ApiSchema.STRING)
            .field("remote", ApiSchema.STRING)
            .field("api", ApiSchema.STRING)
            .field("action", ApiSchema.STRING)
            .field("target", ApiSchema.STRING)
            .field("message", ApiSchema.STRING)
            .field(
                    "result",
                    ApiSchema.STRING.describedAs("ok, refused or failed; dropped or missing for a gap in the log"))
            .field("status", ApiSchema.INTEGER)
            .named("AuditEntry");

    private static final ApiSchema STATUS = ApiSchema.OBJECT
            .field("peer", ApiSchema.STRING)
            .field("peername", ApiSchema.STRING)
            .optionalField("recording", ApiSchema.STRING.describedAs("all, authenticated or nothing"))
            .optionalField("entries", ApiSchema.INTEGER)
            .optionalField("bytes", ApiSchema.INTEGER)
            .optionalField("dropped", ApiSchema.INTEGER)
            .optionalField("error", ApiSchema.STRING)
            .named("AuditStatus");

    private static final List<Parameter> FILTERS = List.of(
            Parameter.query("user", ApiSchema.STRING, "Only the entries of this user"),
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
            Parameter.query(
                    "peer", ApiSchema.STRING.with("format", "peer"), "Only the log of the peer with this ID or name"));

    private final InstantSource clock;
    private final Part<PeerQueries> queries;
    private final Part<PeerNames> names;
    private final Part<TrustPolicy> trust;

    AuditEndpoints(InstantSource clock, Parts parts) {
        this.clock = clock;
        queries = parts.of(PeerQueries.class);
        names = parts.of(PeerNames.class);
        trust = parts.of(TrustPolicy.class);
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("AuditSearch", "/audit", "Searches the audit logs of all peers, the newest entry first")
                        .tag(TAG)
                        .parameters(FILTERS)
                        .parameters(Parameter.query(
                                "limit",
                                ApiSchema.INTEGER.with("default", 50).with("minimum", 0),
                                "The most entries to show; 0 for all"))
                        .response(Payload.lines(ENTRY))
                        .command(EndpointCommand.of("audit")
                                .column("TIME", "time")
                                .column("PEER", "peername")
                                .column("USER", "user")
                                .column("CREDENTIAL", "credential")
                                .column("FROM", "remote")
                                .column("ACTION", "action")
                                .column("TARGET", "target")
                                .column("RESULT", "result")
                                .column("MESSAGE", "message"))
                        .json(call -> search(call, call.integer("limit"))),
                Endpoint.get(
                                "AuditExport",
                                "/audit/export",
                                "Prints the audit logs of all peers as JSON lines, and fails if one is missing")
                        .tag(TAG)
                        .parameters(FILTERS)
                        .response(Payload.lines(ApiSchema.OBJECT
                                .optionalField("entry", ENTRY)
                                .optionalField(
                                        "hint", ApiSchema.STRING.describedAs("Names a peer that sent no entries"))))
                        .command(EndpointCommand.of("audit export").shownAs("{entry}"))
                        .json(call -> export(search(call, 0))),
                Endpoint.get(
                                "AuditStatus",
                                "/audit/status",
                                "Shows what each peer records, the size of its audit log and the dropped entries")
                        .tag(TAG)
                        .response(Payload.lines(STATUS))
                        .command(EndpointCommand.of("audit status")
                                .column("PEER", "peername")
                                .column("RECORDING", "recording")
                                .column("ENTRIES", "entries")
                                .column("SIZE", "bytes:size")
                                .column("DROPPED", "dropped")
                                .column("ERROR", "error"))
                        .json(call -> status()));
    }

    private ClusterAudit search(EndpointCall call, long limit) {
        AuditFilter filter = new AuditFilter(
                call.text("user"),
                call.text("action"),
                call.text("target"),
                call.text("result"),
                TimeParameters.millis(call, "since", clock, Long.MIN_VALUE),
                TimeParameters.millis(call, "until", clock, Long.MAX_VALUE));
        return new ClusterAudit(
                queries.get(), clock, peers(call.text("peer")), filter, limit == 0 ? Long.MAX_VALUE : limit);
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

    private static Cursor<Map<String, Object>> export(ClusterAudit entries) {
        return new Cursor<>() {
            @Override
            public @Nullable Map<String, Object> next() {
                Map<String, Object> entry = entries.next();
                if (entry != null) {
                    return ClusterAudit.MISSING.equals(entry.get("result"))
                            ? Map.of("hint", entry.get("peername") + ": " + entry.get("message"))
                            : Map.of("entry", entry);
                }
                if (!entries.unreachable().isEmpty()) {
                    throw new ClusterException(
                            ErrorCode.UNAVAILABLE,
                            "the export lacks the entries of " + String.join(", ", entries.unreachable())
                                    + "; export them with --peer when they respond");
                }
                return null;
            }

            @Override
            public void close() {
                entries.close();
            }
        };
    }

    private List<Map<String, Object>> status() {
        List<CompletableFuture<Map<String, Object>>> rows = new ArrayList<>();
        peers("")
                .forEach((peer, name) -> rows.add(queries.get()
                        .call(peer, AuditQuery.NAME, Map.of("status", true), ClusterAudit.TIMEOUT)
                        .handle((status, failure) -> {
                            Map<String, Object> row = new TreeMap<>(
                                    failure == null
                                            ? status
                                            : Map.of("error", ClusterAudit.reason(ClusterException.of(failure))));
                            row.put("peer", peer.toString());
                            row.put("peername", name);
                            return row;
                        })));
        return rows.stream().map(CompletableFuture::join).toList();
    }
}
