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

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.capacity.SizeReports;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.PinReconciler;
import org.pinion.toolkit.internal.StatusCandidates;

/** Status of pins, and recovery. */
final class StatusRoutes {
    private static final StatusFilter OUT_OF_SYNC = StatusFilter.parse("error,unexpectedly_unpinned");
    private static final int CIDS_AT_ONCE = 32;
    private static final long ONE_STATUS_SECONDS = 120;

    private final CallerPart<PinStatuses> statuses;
    private final Part<PinReconciler> reconciler;
    private final Part<SizeReports> sizes;
    private final Part<PinRequests> requests;
    private final PinRoutes pins;
    private final Executors executors;

    StatusRoutes(Parts parts, PinRoutes pins, Executors executors) {
        statuses = new CallerPart<>(parts, PinStatuses.class);
        reconciler = parts.of(PinReconciler.class);
        sizes = parts.of(SizeReports.class);
        requests = parts.of(PinRequests.class);
        this.pins = pins;
        this.executors = executors;
    }

    static List<Declaration<StatusRoutes>> declarations() {
        return Stream.concat(syncs().stream(), statuses().stream()).toList();
    }

    /** Routes of IPFS Cluster 0.11: what this peer remembers is compared with its IPFS node first. */
    static List<Declaration<StatusRoutes>> syncs() {
        return List.of(
                Endpoint.post(
                                "SyncAll",
                                "/pins/sync",
                                "Reconciles all pins with the IPFS node and lists those in error")
                        .tag(Tags.PINION)
                        .permission(Permission.WRITE)
                        .parameters(CommonParameters.LOCAL)
                        .response(Responses.STATUSES)
                        .rawOf(StatusRoutes::syncAll),
                Endpoint.post(
                                "Sync",
                                "/pins/{hash}/sync",
                                "Reconciles one pin with the IPFS node and returns its status")
                        .tag(Tags.PINION)
                        .permission(Permission.WRITE)
                        .parameters(
                                Parameter.path("hash", ApiSchema.CID, "The CID or name of a pin"),
                                CommonParameters.LOCAL)
                        .response(Responses.STATUS)
                        .rawOf(StatusRoutes::sync));
    }

    static List<Declaration<StatusRoutes>> statuses() {
        return List.of(
                Endpoint.get("StatusAll", "/pins", "Lists the status of pins on all peers")
                        .longList()
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(
                                CommonParameters.LOCAL,
                                Parameter.query(
                                        "filter",
                                        ApiSchema.STRING,
                                        "Statuses, separated by commas; error and queued stand for several"),
                                Parameter.query(
                                        "cids",
                                        ApiSchema.STRING,
                                        "Only these CIDs, separated by commas; other filters are ignored"))
                        .parameters(CommonParameters.LISTING)
                        .parameters(SearchParameters.ALL)
                        .parameters(SizeLookup.PARAMETER)
                        .response(Responses.STATUSES)
                        .rawOf(StatusRoutes::all),
                Endpoint.post("Recover", "/pins/{hash}/recover", "Retries a failed pin or unpin")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.WRITE)
                        .callerScoped()
                        .parameters(CommonParameters.HASH, CommonParameters.LOCAL)
                        .response(Responses.STATUS)
                        .rawOf(StatusRoutes::recover),
                Endpoint.post("RecoverAll", "/pins/recover", "Retries all failed pins and unpins and lists them")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.WRITE)
                        .callerScoped()
                        .parameters(CommonParameters.LOCAL)
                        .response(Responses.STATUSES)
                        .rawOf(StatusRoutes::recoverAll),
                Endpoint.get("Status", "/pins/{hash}", "Returns the status of one CID")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(CommonParameters.HASH, CommonParameters.LOCAL, SizeLookup.PARAMETER)
                        .parameters(
                                Parameter.query(
                                        "offline",
                                        ApiSchema.BOOLEAN,
                                        "For a pin that is allocated everywhere, shows offline members as cluster_error instead of remote (Pinion)"))
                        .response(Responses.STATUS)
                        .rawOf(StatusRoutes::one));
    }

    private CompletionStage<Void> all(Exchange exchange) {
        Exchange.Request request = exchange.request();
        boolean local = PinParameters.local(request);
        SizeLookup lookup = SizeLookup.of(exchange, sizes, requests);
        String cids = request.parameter("cids");
        if (!cids.isEmpty()) {
            return some(exchange, cids, local, lookup);
        }
        String text = request.parameter("filter");
        StatusFilter filter = StatusFilter.parse(text);
        if (!text.isEmpty() && filter.bits() == 0) {
            throw PinParameters.bad("invalid filter value: \"" + text + "\"");
        }
        Listing listing = Listing.of(request);
        // a page of all pins is short: its pins are asked for one by one, instead of reading over all statuses before
        // it
        Cursor<GlobalPinInfo> infos = listing.selects() || (listing.isPaged() && filter.bits() == 0)
                ? selected(exchange.caller(), local, filter, listing)
                : all(exchange.caller(), local, filter, listing.after());
        return Replies.lines(executors, exchange, listing.limited(infos), SizeLookup.statuses(lookup));
    }

    private Cursor<GlobalPinInfo> selected(Caller caller, boolean local, StatusFilter filter, Listing listing) {
        Caller reader = listing.reader(caller);
        StatusCandidates candidates = new StatusCandidates(statuses.get(reader), filter, local);
        return new Statuses(
                pins.select(caller, listing).filter(pin -> candidates.test(pin.cid())),
                ask(reader, local, InlinePermit.NONE),
                filter);
    }

    private Cursor<GlobalPinInfo> all(Caller caller, boolean local, StatusFilter filter, @Nullable Cid after) {
        PinStatuses statuses = this.statuses.get(caller);
        Cursor<GlobalPinInfo> infos =
                local ? statuses.statusAllLocal(filter).map(GlobalPinInfo::of) : statuses.statusAll(filter);
        return after == null ? infos : infos.filter(info -> info.cid().compareTo(after) > 0);
    }

    private Function<Cid, CompletableFuture<GlobalPinInfo>> ask(Caller caller, boolean local, InlinePermit permit) {
        return local
                ? cid -> statuses.call(caller, permit, all -> all.statusLocal(cid))
                        .thenApply(GlobalPinInfo::of)
                        .toCompletableFuture()
                : cid -> statuses.call(caller, permit, all -> all.status(cid)).toCompletableFuture();
    }

    private CompletionStage<Void> some(Exchange exchange, String list, boolean local, @Nullable SizeLookup lookup) {
        Deque<Cid> wanted = new ArrayDeque<>();
        for (String text : list.split(",")) {
            wanted.add(PinParameters.cid(text, "error decoding Cid: "));
        }
        return Replies.lines(
                executors,
                exchange,
                new Several(wanted, ask(exchange.caller(), local, InlinePermit.NONE)),
                SizeLookup.statuses(lookup));
    }

    private CompletionStage<Void> one(Exchange exchange) {
        Cid cid = PinRoutes.hash(exchange);
        SizeLookup lookup = SizeLookup.of(exchange, sizes, requests);
        boolean offline = PinParameters.bool(exchange.request(), "offline", false);
        CompletionStage<GlobalPinInfo> status = ask(
                        exchange.caller(), PinParameters.local(exchange.request()), InlinePermit.forCurrentThread())
                .apply(cid)
                .thenApply(info -> offline ? info : offlineAsRemote(info));
        if (lookup != null) {
            // The lookup blocks, so it stays on this worker.
            GlobalPinInfo info = Replies.await(status);
            return Replies.document(
                    exchange, 200, out -> SizeLookup.statuses(lookup).accept(out, info));
        }
        return Replies.later(exchange, status, JsonBuffer::status);
    }

    /** The reference's clients poll this route for {@code --wait} and give up at any error, so one dead member would fail them all. */
    private static GlobalPinInfo offlineAsRemote(GlobalPinInfo info) {
        if (!info.allocations().isEmpty() || info.peers().values().stream().noneMatch(PeerPinStatus::isOffline)) {
            return info;
        }
        SortedMap<PeerId, PeerPinStatus> peers = new TreeMap<>(info.peers());
        peers.replaceAll((id, peer) -> peer.isOffline()
                ? new PeerPinStatus(
                        peer.peername(),
                        peer.ipfsPeerId(),
                        peer.ipfsAddresses(),
                        TrackerStatus.REMOTE,
                        peer.timestamp(),
                        peer.error(),
                        0,
                        false)
                : peer);
        return new GlobalPinInfo(
                info.cid(), info.name(), info.allocations(), info.origins(), info.created(), info.metadata(), peers);
    }

    private CompletionStage<Void> sync(Exchange exchange) {
        Cid cid = PinRoutes.hash(exchange);
        Function<Cid, CompletableFuture<GlobalPinInfo>> ask =
                ask(exchange.caller(), PinParameters.local(exchange.request()), InlinePermit.NONE);
        CompletionStage<GlobalPinInfo> status =
                reconciler.call(tracker -> tracker.reconcile(cid)).thenCompose(compared -> ask.apply(cid));
        return Replies.later(exchange, status, JsonBuffer::status);
    }

    private CompletionStage<Void> recover(Exchange exchange) {
        Cid cid = PinRoutes.hash(exchange);
        CompletionStage<GlobalPinInfo> status = PinParameters.local(exchange.request())
                ? statuses.call(exchange.caller(), all -> all.recoverLocal(cid)).thenApply(GlobalPinInfo::of)
                : statuses.call(exchange.caller(), all -> all.recover(cid));
        return Replies.later(exchange, status, JsonBuffer::status);
    }

    private CompletionStage<Void> recoverAll(Exchange exchange) {
        PinStatuses statuses = this.statuses.get(exchange.caller());
        Cursor<GlobalPinInfo> infos = PinParameters.local(exchange.request())
                ? statuses.recoverAllLocal().map(GlobalPinInfo::of)
                : statuses.recoverAll();
        return Replies.lines(executors, exchange, infos, JsonBuffer::status);
    }

    /** Compares this peer's tracker with its IPFS node and gives what is in error on the peers. */
    private CompletionStage<Void> syncAll(Exchange exchange) {
        reconciler.get().reconcile();
        return Replies.lines(
                executors,
                exchange,
                all(exchange.caller(), PinParameters.local(exchange.request()), OUT_OF_SYNC, null),
                JsonBuffer::status);
    }

    /** Statuses of several CIDs, a bounded number asked for at once, in the order they come; failures come last. */
    private static final class Several implements Cursor<GlobalPinInfo> {
        private record Answer(
                @Nullable GlobalPinInfo info, @Nullable Throwable failure) {}

        private final Deque<Cid> wanted;
        private final Function<Cid, CompletableFuture<GlobalPinInfo>> ask;
        private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>(CIDS_AT_ONCE);
        private final List<ClusterException> failures = new ArrayList<>();
        private int underWay;

        Several(Deque<Cid> wanted, Function<Cid, CompletableFuture<GlobalPinInfo>> ask) {
            this.wanted = wanted;
            this.ask = ask;
        }

        @Override
        public @Nullable GlobalPinInfo next() {
            while (true) {
                while (underWay < CIDS_AT_ONCE && !wanted.isEmpty()) {
                    underWay++;
                    ask.apply(wanted.remove())
                            .whenComplete((info, failure) -> answers.offer(new Answer(info, failure)));
                }
                if (underWay == 0) {
                    if (!failures.isEmpty()) {
                        throw joined();
                    }
                    return null;
                }
                Answer answer = take();
                underWay--;
                if (answer.info != null) {
                    return answer.info;
                }
                failures.add(ClusterException.of(
                        answer.failure == null ? new IllegalStateException("no status") : answer.failure));
            }
        }

        private Answer take() {
            try {
                Answer answer = answers.poll(ONE_STATUS_SECONDS, TimeUnit.SECONDS);
                if (answer == null) {
                    throw new ClusterException(
                            ErrorCode.TIMEOUT,
                            "no status of " + underWay + " CIDs within " + ONE_STATUS_SECONDS + " s");
                }
                return answer;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ClusterException(ErrorCode.UNAVAILABLE, "interrupted while asking for statuses", e);
            }
        }

        private ClusterException joined() {
            List<String> texts = failures.stream()
                    .map(ClusterException::getMessage)
                    .distinct()
                    .toList();
            return new ClusterException(failures.get(0).code(), String.join("; ", texts));
        }

        @Override
        public void close() {
            wanted.clear();
        }
    }
}
