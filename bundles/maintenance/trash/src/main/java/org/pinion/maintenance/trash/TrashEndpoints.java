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
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.pinion.common.Cursors;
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
import org.pinion.spi.access.internal.ByteQuotas;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.config.internal.ClusterConfig;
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
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.PinText;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.internal.RetainedContent;
import org.pinion.toolkit.internal.SelfService;
import org.pinion.toolkit.internal.TrashProtocol.Released;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.text.ReportTexts;
import org.pinion.toolkit.text.TimeParameters;

/** The routes and commands {@code trash ls}, {@code trash restore} and {@code trash empty}. */
final class TrashEndpoints implements EndpointProvider, RetainedContent {
    private static final int DEFAULT_LIMIT = 100;

    private static final Parameter PINS = Parameter.query(
            "pin",
            ApiSchema.arrayOf(ApiSchema.STRING.with("format", "trashed")),
            "The CID, path, URL or name of a pin in the trash, BUCKET/KEY, or a prefix of names that ends with / or *");
    private static final List<Parameter> OWNER = List.of(
            Parameter.query("user", ApiSchema.USER, "Only what this user has kept"),
            Parameter.query("operator", ApiSchema.BOOLEAN, "Only what the operator has kept"),
            Parameter.query("kind", ApiSchema.STRING, "Only one kind: pin, request, version, name, follow or object"));
    private static final List<Parameter> FILTER = List.of(
            Parameter.query(
                    "since",
                    ApiSchema.STRING,
                    "Only pins unpinned since a time in RFC 3339, or within a duration such as 30m"),
            Parameter.query(
                    "until",
                    ApiSchema.STRING,
                    "Only pins unpinned until a time in RFC 3339, or at least a duration ago"),
            Parameter.query(
                    "name", ApiSchema.STRING, "Only pins whose name, or objects whose BUCKET/KEY, contains this text"));

    private final InstantSource clock;
    private final Parts parts;
    private final NodeCopies copies;
    private final LongAdder restored = new LongAdder();

    private final Dormant<Workers> workers;

    TrashEndpoints(Executors executors, Parts parts, NodeCopies copies) {
        clock = executors.clock();
        this.parts = parts;
        this.copies = copies;
        workers = new Dormant<>(() -> {
            Workers pool = executors.workers("trash.restores", 2 * ClaimRestore.AT_ONCE, 64 * ClaimRestore.AT_ONCE);
            parts.untilClosed(pool::close);
            return pool;
        });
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
                                "Lists the pins, versions and objects that were removed, the latest first")
                        .tag("trash")
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(FILTER)
                        .parameters(OWNER)
                        .parameters(Parameter.query("limit", limit, "The most pins to list"))
                        .response(Documents.json(TrashListing.class))
                        .command(EndpointCommand.of("trash ls")
                                .example("{} --since 2h", "lists what was unpinned in the last two hours")
                                .example("{} --name photos/", "lists the deleted and overwritten objects of a bucket")
                                .shownAs("{message}"))
                        .jsonOf(TrashEndpoints::list),
                Endpoint.post(
                                "TrashRestore",
                                "/trash/restore",
                                "Undoes unpins and deletions, or puts a bucket or a name back as it was")
                        .tag("trash")
                        .permission(Permission.WRITE)
                        .callerScoped()
                        .parameters(PINS)
                        .parameters(FILTER)
                        .parameters(
                                Parameter.query(
                                        "as-of",
                                        ApiSchema.STRING,
                                        "Put buckets, prefixes or names back as they were at a time in RFC 3339, or a duration ago"),
                                Parameter.query(
                                        "partial",
                                        ApiSchema.BOOLEAN,
                                        "With as-of, make the other changes even if something cannot return"),
                                Parameter.query(
                                        "id",
                                        ApiSchema.STRING,
                                        "Restore the one row that has this id in the JSON of trash ls"),
                                Parameter.query("force", ApiSchema.BOOLEAN, "Restore a pin even if no copy is left"),
                                Parameter.query("dry-run", ApiSchema.BOOLEAN, "Only show what would be restored"))
                        .parameters(OWNER)
                        .response(Documents.lines(TrashRestoreResult.class))
                        .command(EndpointCommand.of("trash restore", "pin")
                                .describedAs("""
The role manage restores anything, and users restore the objects that they have deleted. After "config set access.selfservice.restore true", users with the role own \
undo their own unpins, within their quota.
A deleted key gets what it had last. --as-of also undoes overwrites, and moves what was added since into the trash.
What cannot return is listed with the reason, and the command then fails. With --as-of nothing changes then, unless you add --partial.
An expiry that has passed is dropped, and sharded content needs all of its shards. A peer that was offline \
records an unpin when it learns of it, so an old unpin can look recent: check --since with --dry-run.
""")
                                .example("{} thesis", "pins the content named thesis again")
                                .example("{} photos/2026/", "brings back the deleted objects with that prefix")
                                .example("{} photos --as-of 2h", "puts the bucket photos back as it was two hours ago")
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
                        .permission(Permission.WRITE)
                        .callerScoped()
                        .parameters(PINS)
                        .parameters(OWNER)
                        .response(Documents.lines(TrashEmptyResult.class))
                        .command(EndpointCommand.of("trash empty", "pin")
                                .describedAs("""
                                        Administrators empty anything, and users who have a quota on bytes their own trash. That, and --user without a name, \
                                        spares content that somebody else has in the trash too.
                                        The next garbage collection frees the space. Emptying sharded content also removes the shards that it \
                                        shares with other content in the trash.
                                        A key is erased with its overwritten content and the parts of its uploads. If a peer does not respond, or anything still has the bytes, the last lines name it and the command fails.
                                        """)
                                .example("{} thesis", "gives up that pin, so that its space can be freed")
                                .example(
                                        "{} --user alice",
                                        "gives up all that alice has in the trash, so that she can write again")
                                .shownAs("{message}"))
                        .jsonOf(TrashEndpoints::empty));
    }

    private ClusterTrash cluster() {
        return new ClusterTrash(clock, new Queries(parts), part(PeerNames.class), part(PinCodec.class));
    }

    @Override
    public Copies find(List<Cid> cids) {
        ClusterTrash cluster = cluster();
        Map<Cid, List<PeerId>> holders = new HashMap<>();
        cluster.lookup(cids).forEach((cid, found) -> holders.put(cid, found.holders()));
        holders.values().removeIf(List::isEmpty);
        return new Copies(holders, cluster.silentPeers().isEmpty());
    }

    private TrashScope scope(EndpointCall call, boolean coversAll, TrashFilter filter) {
        String user = call.text("user");
        if (call.flag("operator") && !user.isEmpty()) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "give either --user or --operator");
        }
        TrashScope.Wish wish =
                new TrashScope.Wish(filter, call.flag("operator") || !user.isEmpty() ? user : null, call.text("kind"));
        return TrashScope.open(parts, call.exchange().caller(), coversAll, wish, this::cluster, clock.millis());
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
        TrashScope scope = scope(call, call.exchange().caller().seesAllPins(), filter(call));
        ClusterTrash cluster = scope.cluster();
        TrashRows page =
                TrashRows.latest(scope, new ClaimCopies(scope, part(PinState.class)), (int) call.integer("limit"));
        return new TrashListing(
                page.rows().stream().map(row -> document(cluster, row)).toList(),
                page.more(),
                cluster.members().stream().map(peer -> document(cluster, peer)).toList(),
                TrashText.listing(cluster, page, clock.millis())
                        + (scope.missingKinds().isEmpty()
                                ? ""
                                : "\nThe list may be incomplete: " + scope.missingKinds() + ".")
                        + (hidesPins(scope)
                                ? "\nThis shows only objects; "
                                        + TrashScope.withoutSelfService().getMessage()
                                : ""));
    }

    private boolean hidesPins(TrashScope scope) {
        return !scope.coversAll() && !SelfService.of(parts).restore();
    }

    private static TrashListing.TrashedPin document(ClusterTrash cluster, TrashRows.Row row) {
        TrashedPin found = row.content();
        Optional<Claim> claim = Optional.ofNullable(row.claim());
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
                cluster.names(found.holders()),
                claim.map(Claim::title).orElse(null),
                claim.map(one -> one.id().kind()).orElse(null),
                claim.map(Claim::user).filter(user -> !user.isEmpty()).orElse(null),
                claim.map(Claim::end)
                        .map(end -> end.reason().name().toLowerCase(Locale.ROOT))
                        .orElse(null),
                claim.map(Claim::began).orElse(null),
                claim.map(RowId::of).map(RowId::toString).orElse(null));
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
        boolean goesBack = !call.text("as-of").isEmpty();
        if (goesBack && (filtered || arguments.isEmpty())) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "--as-of needs a bucket, a prefix or a name, and goes without --since, --until and --name");
        }
        String row = call.text("id");
        if (!row.isEmpty() && (filtered || !arguments.isEmpty())) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "--id names one row, and goes without other names, --since, --until and --name");
        }
        if (arguments.isEmpty() && !filtered && row.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "either name the pins to restore by CID or name, or select them with --since, --until or --name");
        }
        TrashScope scope = scope(call, call.exchange().caller().role().includes(Role.MANAGE), filter(call));
        TrashSelection selection = selection(scope, call);
        TrashRestore restore = newRestore(scope, call);
        try {
            if (!row.isEmpty()) {
                return restore.undo(RowId.parse(row));
            }
            if (goesBack) {
                Instant time = pastTime(scope, call);
                return restore.asOf(
                        arguments.stream().distinct().map(selection::place).toList(),
                        time,
                        new RestorePlan(scope, parts.of(ByteQuotas.class), call.flag("partial")));
            }
            return restore.undo(
                    arguments.isEmpty() ? List.of(selection.all()) : selection.resolve(arguments, false),
                    () -> nothingMatches(scope));
        } catch (ClusterException e) {
            throw e.code() == ErrorCode.NOT_FOUND && hidesPins(scope) ? nothingMatches(scope) : e;
        }
    }

    private TrashRestore newRestore(TrashScope scope, EndpointCall call) {
        PinState state = part(PinState.class);
        RestoreRequest request = new RestoreRequest(
                scope,
                new TrashedShards(scope.cluster(), state, copies),
                clock,
                call.flag("force"),
                call.flag("dry-run"),
                false);
        return new TrashRestore(
                new PinRestore(request, state, part(PinText.class), part(PinsetImport.class)),
                new ClaimRestore(new ClaimCopies(scope, state), workers::get),
                this::restored);
    }

    private ClusterException nothingMatches(TrashScope scope) {
        if (hidesPins(scope)) {
            return new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "no deleted object of yours matches, and "
                            + TrashScope.withoutSelfService().getMessage());
        }
        return new ClusterException(
                ErrorCode.NOT_FOUND,
                "no pin in the trash matches" + scope.doubts()
                        + "; \"trash ls\" lists what it has, and --as-of brings back what was overwritten");
    }

    /** Beyond the retention, a restore would remove the newer keys and bring back none of the older ones. */
    private Instant pastTime(TrashScope scope, EndpointCall call) {
        long millis = TimeParameters.millis(call, "as-of", clock, 0);
        Instant time = Instant.ofEpochMilli(millis);
        if (millis > clock.millis()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "as-of = " + time + " is in the future; it is " + clock.instant() + " now");
        }
        if (millis < clock.millis() - scope.historyLength().toMillis()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "as-of = " + time + " is more than " + scope.historyLength().toDays()
                            + " days ago, and the history is no longer; restore a backup instead");
        }
        if (millis < scope.retainedSinceMillis() && !call.flag("force")) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "as-of = " + time + " is beyond the trash's retention of "
                            + GoDuration.format(scope.cluster().longestRetention()) + TrashText.doubts(scope.cluster())
                            + ", so the former content is probably gone; --dry-run --force shows what would change");
        }
        return time;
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
        List<String> arguments = call.texts("pin");
        boolean namesOnlyUser = arguments.isEmpty()
                && !call.text("user").isEmpty()
                && call.text("kind").isEmpty();
        if (arguments.isEmpty()
                && !namesOnlyUser
                && OWNER.stream().anyMatch(one -> !List.of("", "false").contains(call.text(one.name())))) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "--operator and --kind only choose among named things; give \"*\" for all of them");
        }
        Caller caller = call.exchange().caller();
        if (namesOnlyUser || !caller.role().includes(Role.ADMIN)) {
            return emptyOwn(call, namesOnlyUser ? call.text("user") : caller.user());
        }
        TrashScope scope = scope(call, true, new TrashFilter(Long.MIN_VALUE, Long.MAX_VALUE, "", false));
        ClusterTrash cluster = scope.cluster();
        TrashErasure erasure = new TrashErasure(scope, new TrashedShards(cluster, part(PinState.class), copies), parts);
        Map<PeerId, Released> released = arguments.isEmpty()
                ? erasure.eraseAll()
                : erasure.erase(selection(scope, call).resolve(arguments, true));
        return emptied(cluster, released, erasure.kept());
    }

    private Cursor<TrashEmptyResult> emptyOwn(EndpointCall call, String user) {
        Caller caller = call.exchange().caller();
        UserErasure.checkAllowed(caller, user, parts);
        List<String> arguments = call.texts("pin");
        TrashScope scope = scope(call, arguments.isEmpty(), new TrashFilter(Long.MIN_VALUE, Long.MAX_VALUE, "", false));
        TrashedShards shards = new TrashedShards(scope.cluster(), part(PinState.class), copies);
        List<TrashSelection.Target> targets =
                arguments.isEmpty() ? List.of() : selection(scope, call).resolve(arguments, true);
        return emptied(scope.cluster(), new UserErasure(user, shards, parts).erase(targets), List.of());
    }

    private static Cursor<TrashEmptyResult> emptied(
            ClusterTrash cluster, Map<PeerId, Released> released, List<String> kept) {
        List<PeerId> peers = cluster.members();
        Cursor<TrashEmptyResult> lines = Cursor.of(peers)
                .map(peer -> emptied(
                        cluster,
                        peer,
                        released.getOrDefault(peer, new Released(0, 0)),
                        peer.equals(peers.get(peers.size() - 1)) ? kept : List.of()));
        return Cursors.followedBy(lines, () -> {
            if (!cluster.silentPeers().isEmpty()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the trash was not emptied on " + String.join(", ", cluster.silentPeers())
                                + "; run the command again later");
            }
            if (!kept.isEmpty()) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        "the trash has given the content up, but not all of it is erased: "
                                + ReportTexts.firstOf(kept, 3));
            }
            return null;
        });
    }

    private TrashSelection selection(TrashScope scope, EndpointCall call) {
        return new TrashSelection(
                scope,
                part(PinState.class),
                path -> part(ContentResolver.class).cid(path, call.exchange().caller()));
    }

    private static TrashEmptyResult emptied(ClusterTrash cluster, PeerId peer, Released released, List<String> kept) {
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
                cluster.name(peer) + ": " + result
                        + kept.stream().map(one -> "\nnot erased: " + one).collect(Collectors.joining()),
                kept.isEmpty() ? null : kept);
    }
}
