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

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.cluster.internal.PinReplacer;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.internal.InlineCapable;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.PinQuery;

/** The pin set for one user. */
final class UserPinset implements Pinset, PinMerger, PinReplacer, InlineCapable {
    private final UserView.Sources sources;
    private final RequestServices services;
    private final RequestChanges changes;
    private final Caller caller;
    private final OwnPins own;
    private final InlinePermit permit;

    UserPinset(UserView.Sources sources, Caller caller, OwnPins own) {
        this(sources, caller, own, InlinePermit.NONE);
    }

    private UserPinset(UserView.Sources sources, Caller caller, OwnPins own, InlinePermit permit) {
        this.sources = sources;
        services = sources.services();
        changes = sources.changes();
        this.caller = caller;
        this.own = own;
        this.permit = permit;
    }

    @Override
    public UserPinset withPermit(InlinePermit permit) {
        return new UserPinset(sources, caller, own, permit);
    }

    @Override
    public CompletionStage<Pin> pin(Pin pin) {
        return change(pin, null).thenApply(Result::pin);
    }

    @Override
    public CompletionStage<Result> replace(Pin pin) {
        return change(pin, null);
    }

    @Override
    public CompletionStage<Result> upload(Pin pin, @Nullable PinMerge merge) {
        return changes.start(
                permit,
                () -> changes.pin(caller, new RequestChanges.Wish(pin, merge, Request.UNKNOWN, List.of(), true)));
    }

    @Override
    public CompletionStage<Result> replacePath(String path, PinOptions options) {
        return resolved(path, cid -> replace(Pin.of(cid, options)));
    }

    @Override
    public CompletionStage<Result> merge(Pin pin, PinMerge merge) {
        return change(pin, merge);
    }

    @Override
    public CompletionStage<Result> edit(Pin pin, PinMerge merge) {
        return changes.<CompletionStage<Result>>start(permit, () -> {
                    Request request = own.request(pin.cid());
                    if (request != null && request.kind() == Request.Kind.VERSION) {
                        services.versions()
                                .edit(
                                        caller,
                                        request,
                                        merge.apply(pin.options(), request.pin().options()));
                        return CompletableFuture.completedFuture(
                                new Result(get(pin.cid()).orElseThrow(OwnPins::notPinned), true));
                    }
                    if (request != null) {
                        return editOwn(request, pin, merge);
                    }
                    if (!caller.role().includes(Role.MANAGE)) {
                        throw OwnPins.notPinned();
                    }
                    return sharedMerger().edit(pin, merge);
                })
                .thenCompose(result -> result);
    }

    /** Placement rules belong to the operator's pin, whose name is also the one shown. A manager's edit therefore changes both. */
    private CompletionStage<Result> editOwn(Request request, Pin pin, PinMerge merge) {
        Pin complete = Pin.of(
                pin.cid(),
                merge.apply(pin.options(), request.pin().options()).toBuilder()
                        .pinUpdate(null)
                        .build());
        // A merge does not start from a request of the pinning service.
        Pin given = request.kind() == Request.Kind.PIN ? pin : complete;
        Pin stored = services.pins().stored(pin.cid());
        boolean hasOperator = stored != null && OwnerMarks.of(stored).operators() != null;
        if (!caller.role().includes(Role.MANAGE) || !(hasOperator || hasReservedMetadata(pin.options()))) {
            return merge(given, merge);
        }
        Map<String, String> metadata = new TreeMap<>(given.options().metadata());
        metadata.keySet().removeIf(key -> key.startsWith(RequestChanges.RESERVED));
        Pin requested =
                given.withOptions(given.options().toBuilder().metadata(metadata).build());
        Supplier<CompletionStage<Result>> editRequest =
                () -> changes.start(permit, () -> changes.pinByCid(caller, requested, merge));
        Supplier<CompletionStage<Result>> editOperators =
                () -> changes.start(permit, () -> sharedMerger().merge(hasOperator ? pin : complete, merge))
                        .thenCompose(result -> result);
        // New rules may not allow the copies that the request still asks for. They are checked before it gives those
        // up.
        boolean requestFirst = hasReservedMetadata(pin.options())
                && complete.options().replicationMin() < request.pin().options().replicationMin();
        return requestFirst
                ? sources.pinset()
                        .get()
                        .allocateBlocks(complete)
                        .thenCompose(peers -> editRequest.get())
                        .thenCompose(first -> editOperators.get())
                : editOperators
                        .get()
                        .thenCompose(first -> editRequest.get())
                        .thenCompose(last -> changes.start(
                                permit, () -> new Result(get(pin.cid()).orElse(last.pin()), true)));
    }

    private CompletionStage<Result> change(Pin pin, @Nullable PinMerge merge) {
        return changes.<CompletionStage<Result>>start(permit, () -> {
                    if (!actsAsOperator(pin)) {
                        return CompletableFuture.completedFuture(changes.pinByCid(caller, updated(pin), merge));
                    }
                    if (merge != null) {
                        return sharedMerger().merge(pin, merge);
                    }
                    Pinset shared = sharedPinset();
                    return shared instanceof PinReplacer replacer
                            ? replacer.replace(pin)
                            : shared.pin(pin).thenApply(written -> new Result(written, false));
                })
                .thenCompose(result -> result);
    }

    private Pinset sharedPinset() {
        return permit.grantTo(Pinset.class, sources.pinset().get());
    }

    private PinMerger sharedMerger() {
        return permit.grantTo(PinMerger.class, sources.merger().get());
    }

    /** A manager changes the shared pin if it is somebody else's, and with options that a request cannot have. */
    private boolean actsAsOperator(Pin pin) {
        Cid source = pin.options().pinUpdate();
        return caller.role().includes(Role.MANAGE)
                && (hasReservedMetadata(pin.options()) || isOthers(pin.cid()) || (source != null && isOthers(source)));
    }

    static boolean hasReservedMetadata(PinOptions options) {
        return options.metadata().keySet().stream().anyMatch(key -> key.startsWith(RequestChanges.RESERVED));
    }

    private boolean isOthers(Cid cid) {
        return services.pins().stored(cid) != null && own.request(cid) == null;
    }

    /** The pin that the user asks for: without allocations, and for {@code pin update} a copy of their pin of the source. */
    private Pin updated(Pin pin) {
        PinOptions given = pin.options();
        Cid source = given.pinUpdate();
        if (source == null || source.equals(pin.cid())) {
            return Pin.of(pin.cid(), given.toBuilder().pinUpdate(null).build());
        }
        Pin from = own.get(source).orElseThrow(OwnPins::notPinned);
        return Pin.of(
                pin.cid(),
                from.options().toBuilder()
                        .pinUpdate(source)
                        .userAllocations(from.allocations())
                        .name(given.name().isEmpty() ? from.options().name() : given.name())
                        .expireAt(given.expireAt() == null ? from.options().expireAt() : given.expireAt())
                        .build());
    }

    @Override
    public CompletionStage<Pin> pinPath(String path, PinOptions options) {
        return resolved(path, cid -> pin(Pin.of(cid, options)));
    }

    @Override
    public CompletionStage<Result> mergePath(String path, PinOptions options, PinMerge merge) {
        return resolved(path, cid -> merge(Pin.of(cid, options), merge));
    }

    @Override
    public CompletionStage<Pin> unpinPath(String path) {
        return resolved(path, this::unpin);
    }

    private <T> CompletionStage<T> resolved(String path, Function<Cid, CompletionStage<T>> next) {
        return changes.start(permit, () -> followIfRestricted(path))
                .thenCompose(found -> found.<CompletionStage<Cid>>map(CompletableFuture::completedFuture)
                        .orElseGet(() -> sources.paths().call(paths -> paths.resolve(path))))
                .thenCompose(next);
    }

    private Optional<Cid> followIfRestricted(String text) {
        if (!services.reads().restricts(caller)) {
            return Optional.empty();
        }
        try {
            IpfsPath path = IpfsPath.parseNormalized(text);
            return path.bareCid().or(() -> services.reads().follow(caller, path));
        } catch (InvalidPathException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public CompletionStage<Pin> unpin(Cid cid) {
        return changes.<CompletionStage<Pin>>start(permit, () -> {
                    RequestChanges.require(caller, Role.OWN, "unpin");
                    Pin shared = services.pins().stored(cid);
                    if (shared != null && caller.role().includes(Role.MANAGE)) {
                        return sharedPinset().unpin(cid);
                    }
                    List<Request> claims = new ArrayList<>(
                            new OwnUnpins(services, changes).unpin(caller.user(), cid, request -> true));
                    claims.addAll(services.versions().unpin(caller.user(), cid, true));
                    Request ended = OwnPins.shown(claims);
                    if (ended == null) {
                        throw OwnPins.notPinned();
                    }
                    return CompletableFuture.completedFuture(ended.ownForm(shared));
                })
                .thenCompose(pin -> pin);
    }

    @Override
    public Optional<Pin> get(Cid cid) {
        return caller.seesAllPins() ? sources.pinset().get().get(cid) : own.get(cid);
    }

    @Override
    public Cursor<Pin> list(@Nullable Cid after) {
        return caller.seesAllPins() ? sources.pinset().get().list(after) : own.find(PinQuery.ALL, after);
    }

    @Override
    public CompletionStage<List<PeerId>> allocateBlocks(Pin pin) {
        return changes.<CompletionStage<List<PeerId>>>start(permit, () -> {
                    if (!actsAsOperator(pin)) {
                        RequestChanges.checkAllowed(caller, pin.options());
                        Quotas quotas = services.quotas();
                        Usage change = own.request(pin.cid()) == null ? new Usage(0, 0, 1, 1) : Usage.NONE;
                        quotas.check(caller.user(), quotas.of(caller.user()), change);
                    }
                    return sources.pinset().get().allocateBlocks(pin);
                })
                .thenCompose(peers -> peers);
    }
}
