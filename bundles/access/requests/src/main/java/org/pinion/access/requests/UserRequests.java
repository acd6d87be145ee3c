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
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.PinRequest;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.access.internal.PinView;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.internal.InlineCapable;
import org.pinion.spi.flow.Cursor;

/** Implements {@link PinRequests}. */
final class UserRequests implements PinRequests, InlineCapable {
    private static final Pattern ID = Pattern.compile("[0-6][0-9a-f]{15}");
    private static final Instant LATEST = Instant.EPOCH.plusNanos(Long.MAX_VALUE);

    private final RequestServices services;
    private final RequestChanges changes;
    private final UserView.Sources sources;
    private final InlinePermit permit;

    UserRequests(RequestServices services, RequestChanges changes) {
        this.services = services;
        this.changes = changes;
        sources = new UserView.Sources(services, changes);
        permit = InlinePermit.NONE;
    }

    private UserRequests(UserRequests shared, InlinePermit permit) {
        services = shared.services;
        changes = shared.changes;
        sources = shared.sources;
        this.permit = permit;
    }

    @Override
    public UserRequests withPermit(InlinePermit permit) {
        return new UserRequests(this, permit);
    }

    @Override
    public PinView view(Caller caller) {
        RequestChanges.require(caller, Role.READ, "read requests");
        return new UserView(sources, caller);
    }

    @Override
    public CompletionStage<PinRequest> create(Caller caller, Pin pin) {
        return changes.start(permit, () -> accepted(changes.create(caller, pin, null)));
    }

    @Override
    public CompletionStage<PinRequest> replace(Caller caller, String id, Pin pin) {
        return changes.start(permit, () -> {
            RequestChanges.require(caller, Role.OWN, "replace a pin");
            return accepted(changes.create(caller, pin, find(caller, id).orElseThrow(() -> notFound(id))));
        });
    }

    @Override
    public CompletionStage<PinRequest> end(Caller caller, String id) {
        return changes.start(permit, () -> {
            RequestChanges.require(caller, Role.OWN, "unpin");
            Request request = find(caller, id).orElseThrow(() -> notFound(id));
            PinRequest shown = shown(request);
            new OwnUnpins(services, changes)
                    .unpin(caller.user(), request.cid(), one -> one.id().equals(id));
            return shown;
        });
    }

    private static ClusterException notFound(String id) {
        return new ClusterException(ErrorCode.NOT_FOUND, "no pin with requestid " + id);
    }

    @Override
    public Optional<PinRequest> get(Caller caller, String id) {
        return find(caller, id).map(this::shown);
    }

    private Optional<Request> find(Caller caller, String id) {
        if (!ID.matcher(id).matches()) {
            return Optional.empty();
        }
        try (Cursor<Request> from = newestFirst(caller, HexFormat.fromHexDigitsToLong(id) + 1)) {
            return Optional.ofNullable(from.next())
                    .filter(request -> request.id().equals(id));
        }
    }

    @Override
    public List<PinRequest> of(Caller caller, Cid cid) {
        RequestChanges.require(caller, Role.READ, "read requests");
        List<Request> own = new ArrayList<>(services.records().of(cid, caller.user()));
        Collections.reverse(own);
        return own.stream().filter(latestVersions()).map(this::shown).toList();
    }

    @Override
    public Cursor<PinRequest> list(Caller caller, @Nullable Instant before) {
        long nanos = before == null || before.isAfter(LATEST)
                ? Long.MAX_VALUE
                : before.isAfter(Instant.EPOCH)
                        ? Duration.between(Instant.EPOCH, before).toNanos()
                        : 1;
        return newestFirst(caller, nanos).filter(latestVersions()).map(this::shown);
    }

    private Cursor<Request> newestFirst(Caller caller, long before) {
        RequestChanges.require(caller, Role.READ, "read requests");
        services.indexer().refresh();
        return services.rows().newestFirst(caller.user(), before);
    }

    /** While a request is being changed it has two versions, of which the newer comes first. */
    private static Predicate<Request> latestVersions() {
        AtomicLong last = new AtomicLong();
        return request -> last.getAndSet(request.created()) != request.created();
    }

    /** The response to a new request is the same whether or not others have the content. */
    private PinRequest accepted(Request request) {
        return new PinRequest(
                request.id(),
                request.createdAt(),
                request.ownForm(services.pins().stored(request.cid())),
                -1,
                "");
    }

    private PinRequest shown(Request request) {
        Pin shared = services.pins().stored(request.cid());
        return new PinRequest(
                request.id(),
                request.createdAt(),
                request.ownForm(shared),
                shared == null ? -1 : services.pins().size(request),
                request.refusal());
    }
}
