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

import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinTerms;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.TableRows;

/**
 * Presents the records of requests as claims. The key of a claim is {@code CID/version}. The key of a note in {@code user-unpins} names no
 * version, so it stands for all ended requests of its user and CID. Blocks; any thread.
 */
final class RequestClaims implements ClaimRecords {
    private static final int PAGE = 1_000;
    private static final HexFormat HEX = HexFormat.of();

    private final RequestServices services;
    private final RequestRecords records;

    RequestClaims(RequestServices services) {
        this.services = services;
        records = services.records();
    }

    /** The version of the request with an owner's ID. */
    static long version(String id) {
        return HexFormat.fromHexDigitsToLong(id);
    }

    private static String key(Cid cid, long version) {
        return Request.prefix(cid) + HEX.toHexDigits(version);
    }

    @Override
    public List<Source> sources() {
        return List.of(
                source(records.requests(), row -> key(Request.cidOf(row), Request.versionOf(row))),
                source(records.ends(), row -> key(RequestRecords.cidOfEnd(row), Request.versionOf(row))),
                source(
                        records.unpins().rows(),
                        row -> Request.prefix(UnpinRecords.cidOf(row)) + UnpinRecords.userOf(row) + "/"));
    }

    private static Source source(TableRows<?> table, UnaryOperator<String> keyOf) {
        return new Source(table, row -> {
            try {
                return Optional.of(keyOf.apply(row));
            } catch (IllegalArgumentException | IndexOutOfBoundsException malformedKey) {
                return Optional.empty();
            }
        });
    }

    @Override
    public Group read(String key) {
        Cid cid = Request.cidOf(key);
        if (key.endsWith("/")) {
            String user = key.substring(key.indexOf('/') + 1, key.length() - 1);
            return new Group(
                    records.ends(cid, 0)
                            .map(this::ended)
                            .filter(claim -> claim.user().equals(user))
                            .take(PAGE),
                    null);
        }
        long version = Request.versionOf(key);
        Optional<Request> stored = records.stored(cid, version);
        if (records.hasEnded(cid, version)) {
            // A concurrent write or an import can bring the record of a request that has ended.
            return new Group(
                    records.end(cid, version).map(this::ended).stream().toList(),
                    stored.isPresent() ? Instant.EPOCH : null);
        }
        // A refused request is no owner, but its user sees it until it is unpinned or expires.
        return stored.map(request -> request.holdsPin()
                        ? new Group(List.of(claim(request, request.size(), null)), null)
                        : new Group(List.of(), expiry(request), List.of(cid)))
                .orElse(Group.NONE);
    }

    private static @Nullable Instant expiry(Request request) {
        return PinTerms.of(request.pin().options()).end();
    }

    private static PinOwner owner(Request request) {
        return new PinOwner(request.ownerId(), request.user(), request.pin().options(), "");
    }

    private static Claim claim(Request request, long bytes, @Nullable ClaimEnd end) {
        return new Claim(
                owner(request),
                request.cid(),
                request.isVisible() && request.holdsPin() ? Claim.Type.CONTENT : Claim.Type.INTERNAL,
                key(request.cid(), request.version()),
                request.user(),
                request.pin().options().name(),
                "",
                bytes,
                Instant.EPOCH.plusNanos(request.version()),
                end);
    }

    /** An end stores no reason, so that follows from the note of its user and from its terms. */
    private Claim ended(RequestRecords.End end) {
        Request request = records.requestOf(end).orElse(null);
        if (request == null) {
            return withoutTerms(
                    end.cid(), Request.versionOf(end.key()), new ClaimEnd(end.time(), ClaimEnd.Reason.FAILED));
        }
        UnpinRecords.Row note = records.unpins().of(request).orElse(null);
        if (note != null) {
            return claim(
                    request, note.bytes(), new ClaimEnd(Instant.ofEpochMilli(note.millis()), ClaimEnd.Reason.DELETED));
        }
        Instant expiry = expiry(request);
        boolean hasExpired = expiry != null && !expiry.isAfter(end.time());
        return claim(
                request,
                request.size(),
                new ClaimEnd(end.time(), hasExpired ? ClaimEnd.Reason.EXPIRED : ClaimEnd.Reason.UNKNOWN));
    }

    private static Claim withoutTerms(Cid cid, long version, ClaimEnd end) {
        return claim(
                new Request(
                        "", version, version, Request.Kind.REPLACED, Pin.of(cid, PinOptions.NONE), Request.UNKNOWN, ""),
                Request.UNKNOWN,
                end);
    }

    @Override
    public boolean mayOwn(Cid cid) {
        return services.indexer().hasRequests()
                || !services.indexer().isCompared()
                || services.pins().isLocked(cid);
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        return !mayOwn(cid) || !records.isReadable()
                ? List.of()
                : records.of(cid).stream()
                        .filter(Request::holdsPin)
                        .map(RequestClaims::owner)
                        .toList();
    }

    @Override
    public Optional<Claim> find(Cid cid, String id) {
        long version = version(id);
        // An end deletes the request, so this order of reads misses neither.
        Optional<Request> stored = records.stored(cid, version);
        if (records.hasEnded(cid, version)) {
            return records.end(cid, version)
                    .map(this::ended)
                    .or(() -> Optional.of(
                            withoutTerms(cid, version, new ClaimEnd(Instant.EPOCH, ClaimEnd.Reason.UNKNOWN))));
        }
        return stored.map(request -> claim(
                request,
                request.size(),
                request.holdsPin() ? null : new ClaimEnd(request.createdAt(), ClaimEnd.Reason.FAILED)));
    }

    @Override
    public Cursor<Claim> live(ClaimSelector selector) {
        services.indexer().refreshExactly();
        return services.rows()
                .paged(selector.user())
                .filter(request -> request.isVisible()
                        && request.holdsPin()
                        && !records.hasEnded(request.cid(), request.version()))
                .map(request -> claim(request, request.size(), null))
                .filter(selector::matches);
    }

    @Override
    public void end(Commit commit, Cid cid, String id, ClaimEnd end) {
        long version = version(id);
        records.stored(cid, version)
                .ifPresentOrElse(
                        request -> records.end(commit, request, end.time()),
                        () -> records.cancel(commit, cid, version, end.time()));
    }

    @Override
    public void prune(Commit commit, String key, Instant now, Instant oldestKept) {
        if (key.endsWith("/")) {
            return;
        }
        Cid cid = Request.cidOf(key);
        long version = Request.versionOf(key);
        Optional<Request> stored = records.stored(cid, version);
        if (!records.hasEnded(cid, version)) {
            stored.filter(request -> !request.holdsPin() && request.pin().isExpired(now))
                    .ifPresent(refused -> records.end(commit, refused, now));
            return;
        }
        stored.ifPresent(leftover -> commit.delete(records.requests(), leftover.key()));
        records.end(cid, version)
                .filter(end -> ended(end).endedAt().isBefore(oldestKept))
                .ifPresent(end -> records.forget(commit, end));
    }
}
