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
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.trash.TrashEmptyResult;
import org.pinion.json.model.trash.TrashListing;
import org.pinion.json.model.trash.TrashRestoreResult;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.PinCodec;
import org.pinion.spi.state.PinState;
import org.pinion.spi.state.PinText;
import org.pinion.toolkit.internal.SelfService;
import org.pinion.toolkit.internal.TrashProtocol.Released;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.text.ReportTexts;
import org.pinion.toolkit.text.TimeParameters;

/** The routes and commands {@code trash ls}, {@code trash restore} and {@code trash empty}. */
final class TrashEndpoints implements EndpointProvider {
    private static final int DEFAULT_LIMIT = 100;

    private static final Parameter PINS = Parameter.query(
            "pin",
            ApiSchema.arrayOf(ApiSchema.STRING.with("format", "trashed")),
            "The CID, path or URL of a pin in the trash, or its name if no other pin there has it");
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
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<TrashEndpoints>> declarations() {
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
                        .callerScoped()
                        .parameters(FILTER)
                        .parameters(Parameter.query("limit", limit, "The most pins to list"))
                        .response(Documents.json(TrashListing.class))
                        .command(EndpointCommand.of("trash ls")
                                .example("{} --since 2h", "lists what was unpinned in the last two hours")
                                .shownAs("{message}"))
                        .jsonOf(TrashEndpoints::list),
                Endpoint.post(
                                "TrashRestore",
                                "/trash/restore",
                                "Undoes unpins: pins content again with its former options")
                        .tag("trash")
                        .permission(Permission.WRITE)
                        .callerScoped()
                        .parameters(PINS)
                        .parameters(FILTER)
                        .parameters(
                                Parameter.query("force", ApiSchema.BOOLEAN, "Restore a pin even if no copy is left"),
                                Parameter.query("dry-run", ApiSchema.BOOLEAN, "Only show what would be restored"))
                        .response(Documents.lines(TrashRestoreResult.class))
                        .command(EndpointCommand.of("trash restore", "pin")
                                .describedAs("""
The role manage restores any pin. After "config set access.selfservice.restore true", users with the role own \
undo their own unpins, within their quota.
An expiry that has passed is dropped, and sharded content needs all of its shards. A peer that was offline \
records an unpin when it learns of it, so an old unpin can look recent: check --since with --dry-run.
""")
                                .example("{} thesis", "pins the content named thesis again")
                                .example(
                                        "{} --since 30m --dry-run",
                                        "shows which unpins of the last 30 minutes can be undone")
                                .shownAs("{message}"))
                        .jsonOf(TrashEndpoints::restore),
                Endpoint.delete(
                                "TrashEmpty",
                                "/trash",
                                "Removes pins from the trash of every peer for good; all if none is named")
                        .tag("trash")
                        .permission(Permission.ADMIN)
                        .parameters(PINS)
                        .response(Documents.lines(TrashEmptyResult.class))
                        .command(EndpointCommand.of("trash empty", "pin")
                                .describedAs("""
                                        The next garbage collection frees the space. Emptying sharded content also removes the shards that it \
                                        shares with other content in the trash.
                                        """)
                                .example("{} thesis", "gives up that pin, so that its space can be freed")
                                .shownAs("{message}"))
                        .jsonOf(TrashEndpoints::empty));
    }

    private ClusterTrash cluster() {
        return new ClusterTrash(clock, new Queries(parts), part(PeerNames.class), part(PinCodec.class));
    }

    /** Without self-service, a caller who is limited to their own pins is refused before any peer is asked. */
    private ClusterTrash clusterFor(boolean coversAllPins) {
        if (!coversAllPins && !SelfService.of(parts).restore()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "users cannot undo their unpins in this cluster, so ask somebody with the role manage; for later unpins, "
                            + SelfService.advice("restore true"));
        }
        return cluster();
    }

    private UserTrash ownTrash(Caller caller, ClusterTrash cluster) {
        return new UserTrash(caller.user(), parts, cluster, clock.millis());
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

    private TrashListing list(EndpointCall call) {
        TrashFilter filter = filter(call);
        Caller caller = call.exchange().caller();
        ClusterTrash cluster = clusterFor(caller.seesAllPins());
        TrashView visible = caller.seesAllPins() ? cluster : ownTrash(caller, cluster);
        ClusterTrash.Page page = visible.latest(filter, (int) call.integer("limit"));
        return new TrashListing(
                page.pins().stream().map(found -> document(cluster, found)).toList(),
                page.more(),
                cluster.members().stream().map(peer -> document(cluster, peer)).toList(),
                TrashText.listing(cluster, page, clock.millis()));
    }

    private static TrashListing.TrashedPin document(ClusterTrash cluster, TrashedPin found) {
        PinOptions options = found.pin().options();
        boolean sharded = found.pin().type() == PinType.META;
        return new TrashListing.TrashedPin(
                found.pin().cid(),
                options.name(),
                sharded,
                !sharded && found.pin().maxDepth() == 0 ? "direct" : "recursive",
                options.replicationMin(),
                options.replicationMax(),
                options.metadata(),
                Instant.ofEpochMilli(found.unpinnedMillis()),
                Instant.ofEpochMilli(found.expiresMillis()),
                found.bytes() < 0 ? null : found.bytes(),
                found.holders().stream().map(cluster::name).sorted().toList());
    }

    private static TrashListing.TrashPeer document(ClusterTrash cluster, PeerId peer) {
        return new TrashListing.TrashPeer(
                peer,
                cluster.name(peer),
                cluster.error(peer),
                !cluster.isUnsupported(peer),
                cluster.retention(peer).toSeconds());
    }

    private Cursor<TrashRestoreResult> restore(EndpointCall call) {
        List<String> arguments = call.texts("pin");
        boolean filtered = FILTER.stream()
                .anyMatch(parameter -> !call.text(parameter.name()).isEmpty());
        if (arguments.isEmpty() != filtered) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "either name the pins to restore by CID or name, or select them with --since, --until or --name");
        }
        TrashFilter filter = filter(call);
        Caller caller = call.exchange().caller();
        boolean restoresAll = caller.role().includes(Role.MANAGE);
        ClusterTrash cluster = clusterFor(restoresAll);
        UserTrash own = restoresAll ? null : ownTrash(caller, cluster);
        TrashRestore.Request request =
                new TrashRestore.Request(arguments, filter, call.flag("force"), call.flag("dry-run"), own);
        PinState state = part(PinState.class);
        return new TrashRestore(
                new TrashRestore.Services(clock, state, part(PinText.class), part(PinsetImport.class), this::restored),
                cluster,
                selection(cluster, own, call),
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

    private Cursor<TrashEmptyResult> empty(EndpointCall call) {
        if (part(ClusterConfig.class).settings().followerMode()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "this peer is in follower mode; empty the trash at a trusted peer");
        }
        ClusterTrash cluster = cluster();
        List<String> arguments = call.texts("pin");
        Map<PeerId, Released> released =
                cluster.empty(arguments.isEmpty() ? null : withParts(selection(cluster, null, call), arguments));
        Iterator<PeerId> peers = cluster.members().iterator();
        return new Cursor<>() {
            @Override
            public @Nullable TrashEmptyResult next() {
                if (peers.hasNext()) {
                    PeerId peer = peers.next();
                    return emptied(cluster, peer, released.getOrDefault(peer, new Released(0, 0)));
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

    private TrashSelection selection(ClusterTrash cluster, @Nullable UserTrash own, EndpointCall call) {
        return new TrashSelection(
                cluster,
                own,
                part(PinState.class),
                copies,
                path -> part(ContentResolver.class).cid(path, call.exchange().caller()));
    }

    private static List<Cid> withParts(TrashSelection selection, List<String> arguments) {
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

    private static TrashEmptyResult emptied(ClusterTrash cluster, PeerId peer, Released released) {
        String result;
        if (cluster.isUnsupported(peer)) {
            result = "has no trash";
        } else if (!cluster.error(peer).isEmpty()) {
            result = cluster.error(peer);
        } else {
            result = "removed " + ReportTexts.pins(released.entries()) + ", " + released.copies() + " with a copy";
        }
        return new TrashEmptyResult(
                peer,
                cluster.name(peer),
                cluster.error(peer),
                released.entries(),
                released.copies(),
                cluster.name(peer) + ": " + result);
    }
}
