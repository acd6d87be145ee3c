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

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.capacity.SizeReports;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.cluster.internal.PinReplacer;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.internal.PinFinder;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.toolkit.internal.PinCopies;
import org.pinion.toolkit.internal.UnderReplicatedPins;

/** Pin set: pinning, unpinning, allocations. */
final class PinRoutes implements AutoCloseable {
    /** Lists that are read ahead at once; each holds some megabytes at most. */
    private static final int MOST_READ_AHEAD = 2;

    private static final int DOCUMENT_BYTES = 512;

    private final Semaphore readingAhead = new Semaphore(MOST_READ_AHEAD);
    private final Parts parts;
    private final CallerPart<PinStatuses> statuses;
    private final CallerPart<Pinset> pinset;
    private final CallerPart<PinIndexes> indexes;
    private final CallerPart<PinFinder> finder;
    private final CallerPart<PinMerger> merger;
    private final Part<SizeReports> sizes;
    private final Part<PinRequests> requests;
    private final Executors executors;
    private final StorageRoutes storage;
    private final PinDispatcher dispatcher;

    PinRoutes(Parts parts, Executors executors, StorageRoutes storage) {
        this.storage = storage;
        this.parts = parts;
        statuses = new CallerPart<>(parts, PinStatuses.class);
        pinset = new CallerPart<>(parts, Pinset.class);
        indexes = new CallerPart<>(parts, PinIndexes.class);
        finder = new CallerPart<>(parts, PinFinder.class);
        merger = new CallerPart<>(parts, PinMerger.class);
        sizes = parts.of(SizeReports.class);
        requests = parts.of(PinRequests.class);
        this.executors = executors;
        dispatcher = new PinDispatcher(executors, this::pin);
    }

    @Override
    public void close() {
        dispatcher.close();
    }

    static List<Declaration<PinRoutes>> declarations() {
        return Stream.concat(allocations().stream(), changes().stream()).toList();
    }

    static List<Declaration<PinRoutes>> allocations() {
        return List.of(
                Endpoint.get("Allocations", "/allocations", "Lists the pin set, ordered by CID")
                        .longList()
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(Parameter.query(
                                "filter",
                                ApiSchema.STRING,
                                "Pin types, separated by commas: pin, meta-pin, clusterdag-pin, shard-pin, all"))
                        .parameters(CommonParameters.LISTING)
                        .parameters(SearchParameters.ALL)
                        .parameters(SizeLookup.PARAMETER)
                        .response(Payload.lines(Schemas.PIN))
                        .rawOf(PinRoutes::list),
                Endpoint.get("Allocation", "/allocations/{hash}", "Returns one pin of the pin set")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(CommonParameters.HASH, SizeLookup.PARAMETER)
                        .response(Payload.json(Schemas.PIN))
                        .rawOf(PinRoutes::one),
                Endpoint.get(
                                "UnderReplicated",
                                "/health/under-replicated",
                                "Lists the pins that are short of copies, ordered by CID")
                        .tag(Tags.PINION)
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(CommonParameters.LISTING)
                        .parameters(SearchParameters.SEARCH, SizeLookup.PARAMETER)
                        .response(Payload.lines(Schemas.PIN))
                        .rawOf(PinRoutes::underReplicated));
    }

    static List<Declaration<PinRoutes>> changes() {
        List<Declaration<PinRoutes>> endpoints = new ArrayList<>();
        endpoints.add(Endpoint.post("Pin", "/pins/{hash}", "Pins a CID")
                .tag(Tags.REFERENCE)
                .permission(Permission.ADD)
                .callerScoped()
                .parameters(CommonParameters.HASH)
                .parameters(CommonParameters.PIN_OPTIONS)
                .parameters(MergeParameters.ALL)
                .parameters(MergeParameters.EDIT)
                .parameters(WaitParameters.ALL)
                .response(Payload.json(Schemas.PIN))
                .completedBy((self, builder) -> builder.raw(self.dispatcher)));
        Parameter rest = Parameter.path("path", "A CID or name, optionally followed by a path below it");
        for (String space : List.of("ipfs", "ipns", "ipld")) {
            String path = "/pins/" + space + "/{path...}";
            endpoints.add(Endpoint.post("PinPath", path, "Resolves a path and pins its CID")
                    .tag(Tags.REFERENCE)
                    .permission(Permission.ADD)
                    .callerScoped()
                    .parameters(rest)
                    .parameters(CommonParameters.PIN_OPTIONS)
                    .parameters(MergeParameters.ALL)
                    .parameters(WaitParameters.ALL)
                    .response(Payload.json(Schemas.PIN))
                    .rawOf((self, exchange) -> self.pinPath(exchange, space)));
            endpoints.add(Endpoint.delete("UnpinPath", path, "Resolves a path and unpins its CID")
                    .tag(Tags.REFERENCE)
                    .permission(Permission.WRITE)
                    .callerScoped()
                    .parameters(rest)
                    .response(Payload.json(Schemas.PIN))
                    .rawOf((self, exchange) -> self.unpinPath(exchange, space)));
        }
        endpoints.add(Endpoint.delete("Unpin", "/pins/{hash}", "Unpins a CID and returns the removed pin")
                .tag(Tags.REFERENCE)
                .permission(Permission.WRITE)
                .callerScoped()
                .parameters(CommonParameters.HASH)
                .response(Payload.json(Schemas.PIN))
                .rawOf(PinRoutes::unpin));
        return endpoints;
    }

    private CompletionStage<Void> list(Exchange exchange) {
        Exchange.Request request = exchange.request();
        Set<PinType> types = Listing.types("filter", request.parameter("filter"));
        Listing listing = Listing.of(request);
        SizeLookup lookup = SizeLookup.of(exchange, sizes, requests);
        Cursor<Pin> pins = select(exchange.caller(), listing);
        Cursor<Pin> wanted = types.isEmpty() ? pins : pins.filter(pin -> types.contains(pin.type()));
        return Replies.lines(
                executors,
                exchange,
                new ReadAhead<>(listing.limited(wanted), executors, readingAhead),
                SizeLookup.pins(lookup));
    }

    private CompletionStage<Void> underReplicated(Exchange exchange) {
        Listing listing = Listing.of(exchange.request());
        if (!listing.search().order().equals(PinOrder.BY_CID)) {
            throw PinParameters.bad("parameter sort invalid: this list is ordered by CID");
        }
        SizeLookup lookup = SizeLookup.of(exchange, sizes, requests);
        Caller caller = exchange.caller();
        Cursor<Pin> pins;
        if (caller.seesAllPins()) {
            UnderReplicatedPins all = parts.of(UnderReplicatedPins.class).get();
            pins = listing.selects() ? all.among(() -> select(caller, listing)) : all.list(listing.after());
        } else {
            PinStatuses visible = statuses.get(caller);
            pins = PinCopies.underReplicated(select(caller, listing), visible, parts);
        }
        return Replies.lines(executors, exchange, listing.limited(pins), SizeLookup.pins(lookup));
    }

    /** The caller's pins that meet the conditions of a list, from its start on, without its limit. */
    Cursor<Pin> select(Caller caller, Listing listing) {
        Cursor<Pin> pins = find(listing.reader(caller), listing);
        OwnerFilter owner = listing.owner();
        Cursor<Pin> owned = owner == null ? pins : owner.select(pins);
        String except = listing.exceptOwner();
        return except.isEmpty() ? owned : owned.filter(pin -> !OwnerMarks.isOwnedOnlyBy(pin, except));
    }

    private Cursor<Pin> find(Caller caller, Listing listing) {
        SearchParameters search = listing.search();
        if (search.isUsed()) {
            Cid after = listing.after();
            PinOrder.Position start = after == null ? null : search.position(after, () -> pinset.get(caller), sizes);
            return finder.get(caller).search(listing.query(), search.text(), search.order(), start);
        }
        return !listing.query().equals(PinQuery.ALL) || listing.owner() != null
                ? indexes.get(caller).find(listing.query(), listing.after())
                : pinset.get(caller).list(listing.after());
    }

    private CompletionStage<Void> one(Exchange exchange) {
        Cid cid = hash(exchange);
        Pin pin = pinset.get(exchange.caller())
                .get(cid)
                .orElseThrow(() -> new ClusterException(ErrorCode.NOT_FOUND, "pin is not part of the pinset"));
        SizeLookup lookup = SizeLookup.of(exchange, sizes, requests);
        return Replies.document(exchange, 200, out -> SizeLookup.pins(lookup).accept(out, pin));
    }

    /** An edit that names no mode must not count as a recursive request, which replaces a pin along a listed path. */
    private CompletionStage<PinMerger.Result> edit(Caller caller, Pin given, PinMerge merge, InlinePermit permit) {
        return pinset.call(caller, pins -> {
            boolean staysDirect = merge.keepsMode()
                    && pins.get(given.cid())
                            .filter(stored -> stored.options().metadata().containsKey(PinMerge.PATH_KEY))
                            .isPresent();
            Pin pin = staysDirect
                    ? Pin.of(
                            given.cid(),
                            given.options().toBuilder().mode(PinMode.DIRECT).build())
                    : given;
            return merger.call(caller, permit, editor -> editor.edit(pin, merge));
        });
    }

    private CompletionStage<Void> pin(Exchange exchange, InlinePermit permit) {
        Cid cid = hash(exchange);
        PinOptions options = options(exchange);
        PinMerge merge = MergeParameters.of(exchange.request());
        Duration wait = WaitParameters.timeout(exchange);
        if (merge != null) {
            Pin pin = Pin.of(cid, options);
            return merged(
                    exchange,
                    wait,
                    MergeParameters.isEdit(exchange.request())
                            ? edit(exchange.caller(), pin, merge, permit)
                            : merger.call(exchange.caller(), permit, pins -> pins.merge(pin, merge)));
        }
        if (MergeParameters.wantsReport(exchange.request())) {
            Pin pin = Pin.of(cid, options);
            return reported(
                    exchange,
                    wait,
                    pinset.call(
                            exchange.caller(),
                            permit,
                            pins -> pins instanceof PinReplacer replacer
                                    ? replacer.replace(pin)
                                    : unreported(pins.pin(pin))));
        }
        return pinset.call(exchange.caller(), permit, pins -> pins.pin(Pin.of(cid, options)))
                .thenCompose(pin -> respond(exchange, cid, wait, out -> out.pin(pin, true)));
    }

    private CompletionStage<Void> merged(
            Exchange exchange, @Nullable Duration wait, CompletionStage<PinMerger.Result> merge) {
        return merge.thenCompose(result -> {
            if (result.alreadyPinned()) {
                exchange.header(MergeParameters.ALREADY_PINNED, "true");
            }
            return respond(exchange, result.pin().cid(), wait, out -> out.pin(result.pin(), true));
        });
    }

    /** A path that is only a CID needs no IPFS node to resolve it. */
    private CompletionStage<Void> pinPath(Exchange exchange, String space) {
        IpfsPath path = path(exchange, space);
        PinOptions options = options(exchange);
        PinMerge merge = MergeParameters.of(exchange.request());
        Duration wait = WaitParameters.timeout(exchange);
        if (merge != null) {
            return merged(
                    exchange,
                    wait,
                    merger.call(exchange.caller(), pins -> pins.mergePath(path.toString(), options, merge)));
        }
        boolean wantsReport = MergeParameters.wantsReport(exchange.request());
        return reported(exchange, wait, change(exchange, pins -> {
            Optional<Pin> bare = path.bareCid().map(cid -> Pin.of(cid, options));
            return wantsReport && pins instanceof PinReplacer replacer
                    ? bare.map(replacer::replace).orElseGet(() -> replacer.replacePath(path.toString(), options))
                    : unreported(bare.map(pins::pin).orElseGet(() -> pins.pinPath(path.toString(), options)));
        }));
    }

    private static CompletionStage<PinMerger.Result> unreported(CompletionStage<Pin> written) {
        return written.thenApply(pin -> new PinMerger.Result(pin, false));
    }

    private CompletionStage<Void> reported(
            Exchange exchange, @Nullable Duration wait, CompletionStage<PinMerger.Result> written) {
        return written.thenCompose(result -> respond(
                exchange,
                result.pin().cid(),
                wait,
                out -> out.value(json -> out.pins().submittedPin(json, result.pin(), result.replaced()))));
    }

    private CompletionStage<Void> respond(
            Exchange exchange, Cid cid, @Nullable Duration wait, Consumer<JsonBuffer> pin) {
        JsonBuffer out = new JsonBuffer(DOCUMENT_BYTES);
        pin.accept(out);
        exchange.header("Content-Type", "application/json");
        return storage.respond(exchange, cid, wait, out.raw('\n'));
    }

    private CompletionStage<Void> unpin(Exchange exchange) {
        Cid cid = hash(exchange);
        return Replies.later(exchange, change(exchange, pins -> pins.unpin(cid)), (out, pin) -> out.pin(pin, false));
    }

    private CompletionStage<Void> unpinPath(Exchange exchange, String space) {
        IpfsPath path = path(exchange, space);
        CompletionStage<Pin> pin = change(
                exchange, pins -> path.bareCid().map(pins::unpin).orElseGet(() -> pins.unpinPath(path.toString())));
        return Replies.later(exchange, pin, (out, value) -> out.pin(value, false));
    }

    /** One change, for which the client and this thread wait. */
    private <T> CompletionStage<T> change(Exchange exchange, Function<Pinset, CompletionStage<T>> made) {
        return pinset.call(exchange.caller(), InlinePermit.forCurrentThread(), made);
    }

    private PinOptions options(Exchange exchange) {
        return PinParameters.options(exchange.request(), executors.clock().instant());
    }

    static Cid hash(Exchange exchange) {
        return PinParameters.cid(exchange.request().variable("hash"), "error decoding Cid: ");
    }

    private static IpfsPath path(Exchange exchange, String space) {
        try {
            return IpfsPath.parse("/" + space + "/" + exchange.request().variable("path"));
        } catch (InvalidPathException e) {
            throw PinParameters.bad("error parsing path: " + e.cidError().orElse(String.valueOf(e.getMessage())));
        }
    }
}
