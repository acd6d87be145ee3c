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
package org.pinion.maintenance.scrub;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.scrub.DamagedBlock;
import org.pinion.json.model.scrub.ScrubStatus;
import org.pinion.json.model.scrub.ScrubbedCopy;
import org.pinion.maintenance.scrub.ScrubProtocol.Copy;
import org.pinion.maintenance.scrub.ScrubProtocol.Finding;
import org.pinion.maintenance.scrub.ScrubProtocol.Findings;
import org.pinion.maintenance.scrub.ScrubProtocol.Request;
import org.pinion.maintenance.scrub.ScrubProtocol.Status;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.query.PeerOutcome;

/** The routes and commands of the scrub. Each asks all peers concurrently, and has a line for those that did not answer. */
final class ScrubEndpoints {
    private static final String UNKNOWN = "unknown";
    private static final Parameter PEER =
            Parameter.query("peer", ApiSchema.PEER, "The ID or name of one peer; all peers if it is missing");

    private final ScrubServices services;

    ScrubEndpoints(ScrubServices services) {
        this.services = services;
    }

    List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<ScrubEndpoints>> declarations() {
        return List.of(
                Endpoint.get("ScrubStatus", "/scrub", "Shows the progress and the findings of the scrub")
                        .tag("maintenance")
                        .parameters(PEER)
                        .command(EndpointCommand.of("scrub status", "peer")
                                .example("{}", "shows whether a peer has found damage")
                                .shownAs("{message}"))
                        .permission(Permission.READ)
                        .response(Documents.lines(ScrubStatus.class))
                        .jsonOf((self, call) -> self.statuses(call, "status", ScrubTexts::status)),
                Endpoint.post("ScrubStart", "/scrub/start", "Starts a scrub, or resumes a paused one")
                        .tag("maintenance")
                        .parameters(PEER)
                        .command(EndpointCommand.of("scrub start", "peer")
                                .example("{} peer1", "verifies the blocks of peer1 now")
                                .describedAs(
                                        "It also retries unrepaired blocks at once. Recently used blocks may be read "
                                                + "from the operating system's page cache, which hides damage on the disk until a"
                                                + " later scrub.")
                                .shownAs("{message}"))
                        .response(Documents.lines(ScrubStatus.class))
                        .jsonOf((self, call) -> self.control(call, "start")),
                Endpoint.post("ScrubPause", "/scrub/pause", "Pauses the scrub for 24 hours")
                        .tag("maintenance")
                        .parameters(PEER)
                        .command(EndpointCommand.of("scrub pause", "peer")
                                .example("{}", "pauses the scrub on all peers")
                                .shownAs("{message}"))
                        .response(Documents.lines(ScrubStatus.class))
                        .jsonOf((self, call) -> self.control(call, "pause")),
                Endpoint.get("ScrubCopies", "/scrub/copies/{cid}", "Shows when each copy of a pin was last verified")
                        .tag("maintenance")
                        .parameters(Parameter.path("cid", ApiSchema.CID, "The CID or name of the pin"))
                        .command(EndpointCommand.of("scrub copies", "cid")
                                .example("{} photos", "shows the copies of the pin named photos")
                                .describedAs("For sharded content, give the CID of a shard.")
                                .shownAs("{message}"))
                        .permission(Permission.READ)
                        .response(Documents.lines(ScrubbedCopy.class))
                        .jsonOf(ScrubEndpoints::copies),
                Endpoint.get("ScrubDamage", "/scrub/damage", "Lists the damaged blocks that the scrub could not repair")
                        .tag("maintenance")
                        .parameters(PEER)
                        .command(EndpointCommand.of("scrub damage", "peer")
                                .example("{}", "lists the blocks with the reasons")
                                .shownAs("{message}"))
                        .permission(Permission.READ)
                        .response(Documents.lines(DamagedBlock.class))
                        .jsonOf(ScrubEndpoints::damage));
    }

    /** Shows every peer's result, and then fails if some peer did not do it. */
    private Cursor<ScrubStatus> control(EndpointCall call, String action) {
        List<ScrubStatus> statuses = statuses(call, action, ScrubTexts::state);
        List<String> failed = statuses.stream()
                .filter(status -> status.state().equals(UNKNOWN))
                .map(ScrubStatus::peername)
                .toList();
        return Cursors.followedBy(Cursor.of(statuses), () -> {
            if (failed.isEmpty()) {
                return null;
            }
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the scrub did not " + action + " on " + String.join(", ", failed));
        });
    }

    private List<ScrubStatus> statuses(EndpointCall call, String action, Function<Status, String> text) {
        return ask(peers(call), Status.class, new Request(action, null)).stream()
                .map(outcome -> line(ScrubStatus.class, outcome, text))
                .toList();
    }

    /** The line for a peer's response, or for its failure. */
    private <R extends Record, L extends Record> L line(
            Class<L> type, PeerOutcome<R> outcome, Function<R, String> text) {
        if (outcome.response().isPresent()) {
            return line(type, outcome.peer(), Documents.toMap(outcome.orThrow()), text.apply(outcome.orThrow()));
        }
        String error = (outcome.isUnknown() ? "did not answer: " : "cannot scrub: ") + outcome.error();
        return line(type, outcome.peer(), Map.of("state", UNKNOWN, "error", error), error);
    }

    /** A line has the fields of the {@linkplain ScrubProtocol response}, and those that name the peer. */
    private <L extends Record> L line(Class<L> type, PeerId peer, Map<String, Object> response, String text) {
        Map<String, Object> fields = new HashMap<>(response);
        String name = services.name(peer);
        fields.putAll(Map.of("peer", peer.toString(), "peername", name, "message", name + ": " + text));
        return Documents.fromMap(fields, type);
    }

    private List<ScrubbedCopy> copies(EndpointCall call) {
        Cid cid = Cid.parse(call.text("cid"));
        Pin pin = services.state
                .get()
                .get(cid)
                .orElseThrow(() -> new ClusterException(ErrorCode.NOT_FOUND, cid + " is not part of the pin set"));
        if (pin.type() == PinType.META) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    cid + " is sharded, so no peer holds a whole copy; ask for its shards, which \"pin ls\" shows");
        }
        Set<PeerId> peers = new LinkedHashSet<>(pin.allocations());
        peers.addAll(services.names.get().members());
        return ask(peers, Copy.class, new Request("copy", cid)).stream()
                .map(outcome -> line(ScrubbedCopy.class, outcome, ScrubTexts::copy))
                .filter(copy -> !pin.isRemote(copy.peer())
                        || !List.of(UNKNOWN, "absent").contains(copy.state()))
                .toList();
    }

    private List<DamagedBlock> damage(EndpointCall call) {
        List<DamagedBlock> lines = new ArrayList<>();
        for (PeerOutcome<Findings> outcome : ask(peers(call), Findings.class, new Request("damage", null))) {
            if (outcome.response().isEmpty()) {
                lines.add(line(DamagedBlock.class, outcome, none -> ""));
            }
            for (Finding one : outcome.response().map(Findings::damage).orElse(List.of())) {
                lines.add(line(DamagedBlock.class, outcome.peer(), Documents.toMap(one), ScrubTexts.damage(one)));
            }
        }
        return lines;
    }

    private List<PeerId> peers(EndpointCall call) {
        PeerNames names = services.names.get();
        return call.text("peer").isEmpty() ? names.members() : List.of(names.resolve(call.text("peer")));
    }

    private <R extends Record> List<PeerOutcome<R>> ask(Collection<PeerId> peers, Class<R> response, Request request) {
        return services.queries.askAll(peers, ScrubProtocol.query(response), request).stream()
                .sorted(Comparator.comparing(outcome -> services.name(outcome.peer())))
                .toList();
    }
}
