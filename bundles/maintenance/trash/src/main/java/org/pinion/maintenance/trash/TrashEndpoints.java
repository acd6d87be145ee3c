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
package org.pinion.maintenance.trash;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.ReportTexts;
import org.pinion.maintenance.common.TimeParameters;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.state.PinCodec;
import org.pinion.spi.state.PinState;
import org.pinion.spi.state.PinText;

/** The routes and commands {@code trash ls}, {@code trash restore} and {@code trash empty}. */
final class TrashEndpoints implements EndpointProvider {
    private static final int DEFAULT_LIMIT = 100;
    private static final ApiSchema NAMES = ApiSchema.arrayOf(ApiSchema.STRING);
    private static final ApiSchema PIN = ApiSchema.OBJECT
            .field("cid", ApiSchema.STRING)
            .field("name", ApiSchema.STRING)
            .field("sharded", ApiSchema.BOOLEAN)
            .field("mode", ApiSchema.choice("recursive", "direct"))
            .field("replication_factor_min", ApiSchema.INTEGER)
            .field("replication_factor_max", ApiSchema.INTEGER)
            .field("metadata", ApiSchema.mapOf(ApiSchema.STRING))
            .field("unpinned_at", ApiSchema.TIME)
            .field("kept_until", ApiSchema.TIME)
            .optionalField("bytes", ApiSchema.INTEGER)
            .field("holders", NAMES)
            .named("TrashedPin");
    private static final ApiSchema PEER = ApiSchema.OBJECT
            .field("peer", ApiSchema.STRING)
            .field("peername", ApiSchema.STRING)
            .field("supported", ApiSchema.BOOLEAN)
            .field("retention_seconds", ApiSchema.INTEGER)
            .field("error", ApiSchema.STRING)
            .named("TrashPeer");
    private static final ApiSchema LISTING = ApiSchema.OBJECT
            .field("pins", ApiSchema.arrayOf(PIN))
            .field("more", ApiSchema.BOOLEAN)
            .field("peers", ApiSchema.arrayOf(PEER))
            .field("message", ApiSchema.STRING)
            .named("TrashListing");
    private static final ApiSchema RESTORED = ApiSchema.OBJECT
            .field("cid", ApiSchema.STRING)
            .field("name", ApiSchema.STRING)
            .field("restored", ApiSchema.BOOLEAN)
            .field("holders", NAMES)
            .field("expiry_removed", ApiSchema.BOOLEAN)
            .field("message", ApiSchema.STRING)
            .named("TrashRestoreResult");
    private static final ApiSchema EMPTIED = ApiSchema.OBJECT
            .field("peer", ApiSchema.STRING)
            .field("peername", ApiSchema.STRING)
            .field("pins", ApiSchema.INTEGER)
            .field("copies", ApiSchema.INTEGER)
            .field("error", ApiSchema.STRING)
            .field("message", ApiSchema.STRING)
            .named("TrashEmptyResult");

    private static final Parameter PINS =
            Parameter.query("pin", NAMES, "The CID of a pin in the trash, or its name if no other pin there has it");
    private static final List<Parameter> FILTER = List.of(
            Parameter.query(
                    "since",
                    ApiSchema.STRING,
                    "Only pins unpinned since a time in RFC 3339, or within a duration such as 30m"),
            Parameter.query(
                    "until",
                    ApiSchema.STRING,
                    "Only pins unpinned until a time in RFC 3339, or at least a duration ago"),
            Parameter.query("name", ApiSchema.STRING, "Only pins whose name contains this text"));

    private final InstantSource clock;
    private final Parts parts;
    private final NodeCopies copies;
    private final LongAdder restored = new LongAdder();

    TrashEndpoints(InstantSource clock, Parts parts, NodeCopies copies) {
        this.clock = clock;
        this.parts = parts;
        this.copies = copies;
    }

    /** The pins that were restored at this peer since this component started. */
    long restored() {
        return restored.sum();
    }

    @Override
    public List<Endpoint> endpoints() {
        ApiSchema limit = ApiSchema.INTEGER
                .with("default", DEFAULT_LIMIT)
                .with("minimum", 1)
                .with("maximum", TrashQueries.MAX_FOUND);
        return List.of(
                Endpoint.get(
                                "TrashList",
                                "/trash",
                                "Lists the unpinned content that the peers keep, latest unpin first")
                        .tag("trash")
                        .permission(Permission.READ)
                        .parameters(FILTER)
                        .parameters(Parameter.query("limit", limit, "The most pins to list"))
                        .response(Payload.json(LISTING))
                        .command(EndpointCommand.of("trash ls").shownAs("{message}"))
                        .json(this::list),
                Endpoint.post(
                                "TrashRestore",
                                "/trash/restore",
                                "Undoes unpins: pins content again with its former options")
                        .tag("trash")
                        .permission(Permission.WRITE)
                        .parameters(PINS)
                        .parameters(FILTER)
                        .parameters(
                                Parameter.query("force", ApiSchema.BOOLEAN, "Restore a pin even if no copy is left"),
                                Parameter.query("dry-run", ApiSchema.BOOLEAN, "Only show what would be restored"))
                        .response(Payload.lines(RESTORED))
                        .command(EndpointCommand.of("trash restore", "pin").shownAs("{message}"))
                        .json(this::restore),
                Endpoint.delete(
                                "TrashEmpty",
                                "/trash",
                                "Removes pins from the trash of every peer for good; all if none is named")
                        .tag("trash")
                        .permission(Permission.ADMIN)
                        .parameters(PINS)
                        .response(Payload.lines(EMPTIED))
                        .command(EndpointCommand.of("trash empty", "pin").shownAs("{message}"))
                        .json(this::empty));
    }

    private ClusterTrash cluster() {
        return new ClusterTrash(clock, part(PeerQueries.class), part(PeerNames.class), part(PinCodec.class));
    }

    private <T> T part(Class<T> type) {
        return parts.of(type).get();
    }

    private TrashFilter filter(EndpointCall call) {
        return new TrashFilter(
                TimeParameters.millis(call, "since", clock, Long.MIN_VALUE),
                TimeParameters.millis(call, "until", clock, Long.MAX_VALUE),
                call.text("name"),
                false);
    }

    private Map<String, Object> list(EndpointCall call) {
        TrashFilter filter = filter(call);
        ClusterTrash cluster = cluster();
        ClusterTrash.Page page = cluster.latest(filter, (int) call.integer("limit"));
        Map<String, Object> listing = new LinkedHashMap<>();
        listing.put(
                "pins", page.pins().stream().map(found -> json(cluster, found)).toList());
        listing.put("more", page.more());
        listing.put(
                "peers",
                cluster.members().stream().map(peer -> settings(cluster, peer)).toList());
        listing.put("message", TrashText.listing(cluster, page, clock.millis()));
        return listing;
    }

    private static Map<String, Object> json(ClusterTrash cluster, TrashedPin found) {
        PinOptions options = found.pin().options();
        boolean sharded = found.pin().type() == PinType.META;
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("cid", found.pin().cid().toString());
        json.put("name", options.name());
        json.put("sharded", sharded);
        json.put("mode", !sharded && found.pin().maxDepth() == 0 ? "direct" : "recursive");
        json.put("replication_factor_min", options.replicationMin());
        json.put("replication_factor_max", options.replicationMax());
        json.put("metadata", options.metadata());
        json.put("unpinned_at", Instant.ofEpochMilli(found.unpinnedMillis()).toString());
        json.put("kept_until", Instant.ofEpochMilli(found.expiresMillis()).toString());
        if (found.bytes() >= 0) {
            json.put("bytes", found.bytes());
        }
        json.put("holders", found.holders().stream().map(cluster::name).sorted().toList());
        return json;
    }

    private static Map<String, Object> json(ClusterTrash cluster, PeerId peer) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("peer", peer.toString());
        json.put("peername", cluster.name(peer));
        json.put("error", cluster.error(peer));
        return json;
    }

    private static Map<String, Object> settings(ClusterTrash cluster, PeerId peer) {
        Map<String, Object> json = json(cluster, peer);
        json.put("supported", !cluster.isUnsupported(peer));
        json.put("retention_seconds", cluster.retention(peer).toSeconds());
        return json;
    }

    private Cursor<Map<String, Object>> restore(EndpointCall call) {
        List<String> arguments = call.texts("pin");
        boolean filtered = FILTER.stream()
                .anyMatch(parameter -> !call.text(parameter.name()).isEmpty());
        if (arguments.isEmpty() != filtered) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "either name the pins to restore by CID or name, or select them with --since, --until or --name");
        }
        TrashRestore.Request request =
                new TrashRestore.Request(arguments, filter(call), call.flag("force"), call.flag("dry-run"));
        ClusterTrash cluster = cluster();
        PinState state = part(PinState.class);
        return new TrashRestore(
                new TrashRestore.Services(clock, state, part(PinText.class), part(PinsetImport.class), this::restored),
                cluster,
                new TrashSelection(cluster, state, copies),
                request);
    }

    private void restored(int pins) {
        restored.add(pins);
        EventLog events = parts.of(EventLog.class).now();
        if (events != null) {
            events.publish(new Event(
                    "trash.restored",
                    Map.of("message", "restored " + ReportTexts.pins(pins) + " from the trash", "pins", pins)));
        }
    }

    private Cursor<Map<String, Object>> empty(EndpointCall call) {
        if (part(ClusterConfig.class).settings().followerMode()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "this peer is in follower mode; empty the trash at a trusted peer");
        }
        ClusterTrash cluster = cluster();
        List<String> arguments = call.texts("pin");
        Map<PeerId, TrashReleases.Released> released =
                cluster.empty(arguments.isEmpty() ? null : withParts(cluster, arguments));
        Iterator<PeerId> peers = cluster.members().iterator();
        return new Cursor<>() {
            @Override
            public @Nullable Map<String, Object> next() {
                if (peers.hasNext()) {
                    PeerId peer = peers.next();
                    return emptied(cluster, peer, released.getOrDefault(peer, new TrashReleases.Released(0, 0)));
                }
                if (!cluster.silentPeers().isEmpty()) {
                    throw new ClusterException(
                            ErrorCode.UNAVAILABLE,
                            "the trash was not emptied on " + String.join(", ", cluster.silentPeers())
                                    + "; run the command again later");
                }
                return null;
            }

            @Override
            public void close() {}
        };
    }

    private List<Cid> withParts(ClusterTrash cluster, List<String> arguments) {
        TrashSelection selection = new TrashSelection(cluster, part(PinState.class), copies);
        List<Cid> cids = new ArrayList<>();
        for (TrashedPin found : selection.resolve(arguments)) {
            if (found.pin().type() == PinType.META) {
                selection
                        .parts(found.pin())
                        .found()
                        .forEach(part -> cids.add(part.pin().cid()));
            }
            cids.add(found.pin().cid());
        }
        return cids;
    }

    private static Map<String, Object> emptied(ClusterTrash cluster, PeerId peer, TrashReleases.Released released) {
        String result;
        if (cluster.isUnsupported(peer)) {
            result = "has no trash";
        } else if (!cluster.error(peer).isEmpty()) {
            result = cluster.error(peer);
        } else {
            result = "removed " + ReportTexts.pins(released.entries()) + ", " + released.copies() + " with a copy";
        }
        Map<String, Object> json = json(cluster, peer);
        json.put("pins", released.entries());
        json.put("copies", released.copies());
        json.put("message", cluster.name(peer) + ": " + result);
        return json;
    }
}
