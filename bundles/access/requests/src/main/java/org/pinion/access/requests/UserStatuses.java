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
package org.pinion.access.requests;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.PinInfo;
import org.pinion.spi.PinOptions;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.internal.InlineCapable;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.StatusCandidates;

/** The statuses of one user's pins, with the user's own names. Every other CID is reported as if nobody had pinned it. Blocks. */
final class UserStatuses implements PinStatuses, InlineCapable {
    /** How many statuses of a list are requested at once. */
    private static final int READ_AHEAD = 32;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The first bytes of the CID of a raw block. */
    private static final String RAW_SHA256 = "01551220";

    private final UserView.Sources sources;
    private final Caller caller;
    private final OwnPins own;
    private final InlinePermit permit;

    UserStatuses(UserView.Sources sources, Caller caller, OwnPins own) {
        this(sources, caller, own, InlinePermit.NONE);
    }

    private UserStatuses(UserView.Sources sources, Caller caller, OwnPins own, InlinePermit permit) {
        this.sources = sources;
        this.caller = caller;
        this.own = own;
        this.permit = permit;
    }

    @Override
    public UserStatuses withPermit(InlinePermit permit) {
        return new UserStatuses(sources, caller, own, permit);
    }

    private PinStatuses all() {
        return permit.grantTo(PinStatuses.class, sources.statuses().get());
    }

    /** A caller who sees all pins still has to learn that the quota has not admitted their own request. */
    private boolean showsSharedPin(Cid cid) {
        if (!caller.seesAllPins()) {
            return false;
        }
        Request request = own.request(cid);
        return request == null || (request.holdsPin() && request.size() != Request.UNCHECKED);
    }

    private static TrackerStatus untilAdmitted(TrackerStatus status, Request request) {
        return status == TrackerStatus.PINNED && request.size() == Request.UNCHECKED ? TrackerStatus.PINNING : status;
    }

    /** A manager also retries other users' pins; a user who only sees them does not. */
    private boolean managesAll() {
        return caller.role().includes(Role.MANAGE);
    }

    @Override
    public CompletionStage<GlobalPinInfo> status(Cid cid) {
        return showsSharedPin(cid) ? all().status(cid) : global(cid, own.request(cid), all()::status);
    }

    @Override
    public CompletionStage<GlobalPinInfo> recover(Cid cid) {
        return managesAll() ? all().recover(cid) : global(cid, own.request(cid), all()::recover);
    }

    @Override
    public CompletionStage<PinInfo> statusLocal(Cid cid) {
        return showsSharedPin(cid) ? all().statusLocal(cid) : local(cid, own.request(cid), all()::statusLocal);
    }

    @Override
    public CompletionStage<PinInfo> recoverLocal(Cid cid) {
        if (managesAll()) {
            return all().recoverLocal(cid);
        }
        Request request = own.request(cid);
        return request == null
                ? CompletableFuture.failedFuture(OwnPins.notPinned())
                : local(cid, request, all()::recoverLocal);
    }

    @Override
    public Cursor<GlobalPinInfo> statusAll(StatusFilter filter) {
        return caller.seesAllPins()
                ? all().statusAll(filter)
                : each(filter, false, request -> global(request.cid(), request, all()::status))
                        .map(info -> only(info, filter))
                        .filter(info -> !info.peers().isEmpty());
    }

    @Override
    public Cursor<PinInfo> statusAllLocal(StatusFilter filter) {
        return caller.seesAllPins()
                ? all().statusAllLocal(filter)
                : each(filter, true, request -> local(request.cid(), request, all()::statusLocal))
                        .filter(info -> filter.matches(info.status().status()));
    }

    @Override
    public Cursor<GlobalPinInfo> recoverAll() {
        return managesAll()
                ? all().recoverAll()
                : each(StatusFilter.ALL, false, request -> global(request.cid(), request, all()::status))
                        .filter(info -> info.peers().values().stream().anyMatch(UserStatuses::hasFailed))
                        .map(info -> await(recover(info.cid())));
    }

    @Override
    public Cursor<PinInfo> recoverAllLocal() {
        return managesAll()
                ? all().recoverAllLocal()
                : each(StatusFilter.ALL, true, request -> local(request.cid(), request, all()::statusLocal))
                        .filter(info -> hasFailed(info.status()))
                        .map(info -> await(recoverLocal(info.cid())));
    }

    private static boolean hasFailed(PeerPinStatus peer) {
        return peer.status() == TrackerStatus.PIN_ERROR || peer.status() == TrackerStatus.UNEXPECTEDLY_UNPINNED;
    }

    private static GlobalPinInfo only(GlobalPinInfo info, StatusFilter filter) {
        SortedMap<PeerId, PeerPinStatus> peers = new TreeMap<>(info.peers());
        peers.values().removeIf(peer -> !filter.matches(peer.status()));
        return new GlobalPinInfo(
                info.cid(), info.name(), info.allocations(), info.origins(), info.created(), info.metadata(), peers);
    }

    private CompletionStage<GlobalPinInfo> global(
            Cid cid, @Nullable Request request, Function<Cid, CompletionStage<GlobalPinInfo>> ask) {
        return (request != null && request.holdsPin() ? ask.apply(cid) : all().status(unpinned())).thenApply(info -> {
            SortedMap<PeerId, PeerPinStatus> peers = new TreeMap<>(info.peers());
            peers.replaceAll((peer, status) -> ownStatus(status, request));
            PinOptions options =
                    request == null ? PinOptions.NONE : request.pin().options();
            Instant created =
                    request == null ? info.created() : request.ownForm(null).timestamp();
            return new GlobalPinInfo(
                    cid, options.name(), info.allocations(), options.origins(), created, options.metadata(), peers);
        });
    }

    private CompletionStage<PinInfo> local(
            Cid cid, @Nullable Request request, Function<Cid, CompletionStage<PinInfo>> ask) {
        return (request != null && request.holdsPin() ? ask.apply(cid) : all().statusLocal(unpinned()))
                .thenApply(info -> {
                    PinOptions options =
                            request == null ? PinOptions.NONE : request.pin().options();
                    Instant created = request == null
                            ? info.created()
                            : request.ownForm(null).timestamp();
                    return new PinInfo(
                            cid,
                            options.name(),
                            info.peer(),
                            info.allocations(),
                            options.origins(),
                            created,
                            options.metadata(),
                            ownStatus(info.status(), request));
                });
    }

    /** A random CID, whose status is in every detail that of a CID that nobody has pinned. */
    private static Cid unpinned() {
        return Cid.ofBytes(HexFormat.of()
                .parseHex(RAW_SHA256 + (UUID.randomUUID().toString() + UUID.randomUUID()).replace("-", "")));
    }

    /** A time before the request would reveal that somebody else had the pin already. */
    private static PeerPinStatus ownStatus(PeerPinStatus peer, @Nullable Request request) {
        if (request == null) {
            return peer;
        }
        Instant made = request.ownForm(null).timestamp();
        Instant time = peer.timestamp();
        return new PeerPinStatus(
                peer.peername(),
                peer.ipfsPeerId(),
                peer.ipfsAddresses(),
                request.holdsPin() ? untilAdmitted(peer.status(), request) : TrackerStatus.PIN_ERROR,
                time == null || time.isBefore(request.createdAt()) ? made : time,
                request.holdsPin() ? peer.error() : request.refusal(),
                peer.attemptCount(),
                peer.priorityPin());
    }

    private <T> Cursor<T> each(StatusFilter filter, boolean local, Function<Request, CompletionStage<T>> ask) {
        StatusCandidates candidates = new StatusCandidates(all(), filter, local);
        // A request that the quota has refused or not yet admitted has a status of its own.
        Cursor<Request> requests = own.requests(null)
                .filter(request ->
                        !request.holdsPin() || request.size() == Request.UNCHECKED || candidates.test(request.cid()));
        return new Cursor<>() {
            private final Deque<CompletionStage<T>> asked = new ArrayDeque<>();
            private boolean more = true;

            @Override
            public @Nullable T next() {
                while (more && asked.size() < READ_AHEAD) {
                    Request request = requests.next();
                    more = request != null;
                    if (request != null) {
                        asked.add(ask.apply(request));
                    }
                }
                CompletionStage<T> first = asked.poll();
                return first == null ? null : await(first);
            }

            @Override
            public void close() {
                requests.close();
            }
        };
    }

    private static <T> T await(CompletionStage<T> status) {
        return Waits.await(status, TIMEOUT, "the status of a pin");
    }
}
