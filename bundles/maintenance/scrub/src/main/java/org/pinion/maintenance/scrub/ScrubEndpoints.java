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

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;

/** The routes and commands of the scrub. Each asks all peers concurrently, and has a line for those that did not answer. */
final class ScrubEndpoints implements EndpointProvider {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Parameter PEER =
            Parameter.query("peer", ApiSchema.STRING, "The ID or name of one peer; all peers if it is missing");
    private static final ApiSchema LINE = ApiSchema.OBJECT
            .field("peer", ApiSchema.STRING)
            .field("peername", ApiSchema.STRING)
            .optionalField("error", ApiSchema.STRING)
            .field("message", ApiSchema.STRING);
    private static final ApiSchema STATUS = LINE.field(
                    "state", ApiSchema.choice("idle", "running", "paused", "unknown"))
            .optionalField("automatic", ApiSchema.BOOLEAN)
            .optionalField("started", ApiSchema.TIME)
            .optionalField("finished", ApiSchema.TIME)
            .optionalField("next", ApiSchema.TIME)
            .optionalField("paused_until", ApiSchema.TIME)
            .optionalField("percent", ApiSchema.INTEGER)
            .optionalField("pins", ApiSchema.INTEGER)
            .optionalField("blocks", ApiSchema.INTEGER)
            .optionalField("bytes", ApiSchema.INTEGER)
            .optionalField("skipped", ApiSchema.INTEGER)
            .optionalField("found", ApiSchema.INTEGER)
            .optionalField("repaired", ApiSchema.INTEGER)
            .optionalField("unrepairable", ApiSchema.INTEGER)
            .named("ScrubStatus");
    private static final ApiSchema COPY = LINE.field(
                    "state", ApiSchema.choice("verified", "unverified", "damaged", "absent", "unknown"))
            .optionalField("verified", ApiSchema.TIME)
            .optionalField("damaged_blocks", ApiSchema.INTEGER)
            .named("ScrubbedCopy");
    private static final ApiSchema DAMAGE = LINE.optionalField("state", ApiSchema.choice("unknown"))
            .optionalField("cid", ApiSchema.STRING)
            .optionalField("block", ApiSchema.STRING)
            .optionalField("since", ApiSchema.TIME)
            .named("DamagedBlock");

    private final ScrubServices services;

    /** One peer's document, which has the state {@code unknown} and an error if the peer did not answer. */
    private record Reply(PeerId peer, Map<String, Object> document) {
        boolean isUnknown() {
            return "unknown".equals(document.get("state"));
        }
    }

    ScrubEndpoints(ScrubServices services) {
        this.services = services;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                declare(
                                Endpoint.get(
                                        "ScrubStatus", "/scrub", "Shows the progress and the findings of the scrub"),
                                "status",
                                PEER)
                        .permission(Permission.READ)
                        .response(Payload.lines(STATUS))
                        .json(call -> lines(ask(peers(call), Map.of("action", "status")), ScrubTexts::status)),
                declare(
                                Endpoint.post("ScrubStart", "/scrub/start", "Starts a scrub, or resumes a paused one"),
                                "start",
                                PEER)
                        .response(Payload.lines(STATUS))
                        .json(call -> control(call, "start")),
                declare(Endpoint.post("ScrubPause", "/scrub/pause", "Pauses the scrub for 24 hours"), "pause", PEER)
                        .response(Payload.lines(STATUS))
                        .json(call -> control(call, "pause")),
                declare(
                                Endpoint.get(
                                        "ScrubCopies",
                                        "/scrub/copies/{cid}",
                                        "Shows when each copy of a pin was last verified"),
                                "copies",
                                Parameter.path("cid", "The CID of the pin"))
                        .permission(Permission.READ)
                        .response(Payload.lines(COPY))
                        .json(this::copies),
                declare(
                                Endpoint.get(
                                        "ScrubDamage",
                                        "/scrub/damage",
                                        "Lists the damaged blocks that the scrub could not repair"),
                                "damage",
                                PEER)
                        .permission(Permission.READ)
                        .response(Payload.lines(DAMAGE))
                        .json(this::damage));
    }

    private static Endpoint.Builder declare(Endpoint.Builder endpoint, String word, Parameter argument) {
        return endpoint.tag("maintenance")
                .parameters(argument)
                .command(EndpointCommand.of("scrub " + word, argument.name()).shownAs("{message}"));
    }

    /** Shows every peer's result, and then fails if some peer did not do it. */
    private Cursor<Map<String, Object>> control(EndpointCall call, String action) {
        List<Reply> replies = ask(peers(call), Map.of("action", action));
        List<String> failed = replies.stream()
                .filter(Reply::isUnknown)
                .map(reply -> services.names().get().name(reply.peer()))
                .toList();
        Iterator<Map<String, Object>> lines = lines(replies, ScrubTexts::state).iterator();
        return new Cursor<>() {
            @Override
            public @Nullable Map<String, Object> next() {
                if (!lines.hasNext() && !failed.isEmpty()) {
                    throw new ClusterException(
                            ErrorCode.UNAVAILABLE, "the scrub did not " + action + " on " + String.join(", ", failed));
                }
                return lines.hasNext() ? lines.next() : null;
            }

            @Override
            public void close() {}
        };
    }

    private List<Map<String, Object>> copies(EndpointCall call) {
        Cid cid = Cid.parse(call.text("cid"));
        Pin pin = services.pins()
                .get()
                .get(cid)
                .orElseThrow(() -> new ClusterException(ErrorCode.NOT_FOUND, cid + " is not part of the pin set"));
        if (pin.type() == PinType.META) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    cid + " is sharded, so no peer holds a whole copy; ask for its shards, which \"pin ls\" shows");
        }
        Set<PeerId> peers = new LinkedHashSet<>(pin.allocations());
        peers.addAll(services.names().get().members());
        List<Reply> holders = ask(peers, Map.of("action", "copy", "cid", cid.toString())).stream()
                .filter(reply -> !pin.isRemote(reply.peer())
                        || !(reply.isUnknown()
                                || "absent".equals(reply.document().get("state"))))
                .toList();
        return lines(holders, ScrubTexts::copy);
    }

    private List<Map<String, Object>> damage(EndpointCall call) {
        List<Reply> all = new ArrayList<>();
        for (Reply reply : ask(peers(call), Map.of("action", "damage"))) {
            if (reply.isUnknown()) {
                all.add(reply);
            } else if (reply.document().get("damage") instanceof List<?> blocks) {
                for (Object block : blocks) {
                    Map<String, Object> document = new LinkedHashMap<>();
                    ((Map<?, ?>) block).forEach((key, value) -> document.put(key.toString(), value));
                    all.add(new Reply(reply.peer(), document));
                }
            }
        }
        return lines(all, ScrubTexts::damage);
    }

    private List<PeerId> peers(EndpointCall call) {
        PeerNames names = services.names().get();
        return call.text("peer").isEmpty() ? names.members() : List.of(names.resolve(call.text("peer")));
    }

    private List<Reply> ask(Collection<PeerId> peers, Map<String, Object> request) {
        PeerQueries queries = services.queries().get();
        List<CompletableFuture<Reply>> replies = peers.stream()
                .map(peer -> queries.call(peer, ScrubQueries.NAME, request, TIMEOUT)
                        .handle((document, failure) -> new Reply(peer, failure == null ? document : unknown(failure))))
                .toList();
        return replies.stream().map(CompletableFuture::join).toList();
    }

    private static Map<String, Object> unknown(Throwable failure) {
        ClusterException known = ClusterException.of(failure);
        String what = known.code() == ErrorCode.NOT_SUPPORTED ? "cannot scrub: " : "did not answer: ";
        return Map.of("state", "unknown", "error", what + known.getMessage());
    }

    private List<Map<String, Object>> lines(List<Reply> replies, Function<Map<String, Object>, String> text) {
        PeerNames names = services.names().get();
        List<Map<String, Object>> lines = new ArrayList<>();
        for (Reply reply : replies) {
            String name = names.name(reply.peer());
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("peer", reply.peer().toString());
            line.put("peername", name);
            line.putAll(reply.document());
            line.put("message", name + ": " + (reply.isUnknown() ? line.get("error") : text.apply(reply.document())));
            lines.add(line);
        }
        lines.sort(Comparator.comparing(line -> String.valueOf(line.get("peername"))));
        return lines;
    }
}
