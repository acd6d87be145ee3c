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
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;

/** Presents the requests of users as owners of pins. Blocks; any thread. */
final class RequestOwners implements OwnerSource {
    private static final int EXPIRED_AT_ONCE = 1_000;

    /** Requests that ended within this time of each other are taken to have ended with the same unpin. */
    private static final Duration SAME_UNPIN = Duration.ofMinutes(1);

    private final RequestServices services;
    private final RequestRecords records;
    private final RequestChanges changes;

    RequestOwners(RequestServices services, RequestChanges changes) {
        this.services = services;
        records = services.records();
        this.changes = changes;
    }

    @Override
    public String kind() {
        return OwnerMarks.REQUEST;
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
                        .map(request -> new PinOwner(
                                request.ownerId(), request.user(), request.pin().options(), ""))
                        .toList();
    }

    @Override
    public boolean hasEnded(Cid cid, String id) {
        return records.isReadable() && (records.hasEnded(cid, version(id)) || records.isRefused(cid, id));
    }

    private static long version(String id) {
        return HexFormat.fromHexDigitsToLong(id);
    }

    @Override
    public boolean endsWithPin() {
        return true;
    }

    @Override
    public void end(Cid cid, List<String> ids) {
        services.pins().locked(cid, () -> {
            Set<Long> versions = ids.stream().map(RequestOwners::version).collect(Collectors.toSet());
            records.end(records.of(cid).stream()
                    .filter(request -> versions.contains(request.version()))
                    .toList());
            versions.forEach(version -> records.cancel(cid, version));
            return true;
        });
    }

    @Override
    public void expire(Instant now, Predicate<Cid> cids) {
        if (!services.indexer().hasRequests() || !services.indexer().isCompared() || !records.isWritable()) {
            return;
        }
        changes.endAll(services.rows()
                .expiredBefore(now)
                .filter(request -> cids.test(request.cid()))
                .take(EXPIRED_AT_ONCE));
    }

    @Override
    public boolean restore(Cid cid, List<String> ids, @Nullable Instant now) {
        return !records.isReadable()
                || services.pins().locked(cid, () -> {
                    NavigableMap<Long, RequestRecords.Ended> ended = records.ended(cid);
                    List<Request> live = new ArrayList<>(records.of(cid));
                    for (RequestRecords.Ended one : wanted(ended, ids)) {
                        Request request = one.request();
                        if (request.isVisible()
                                && (now == null || !request.pin().isExpired(now))
                                && live.stream().noneMatch(other -> other.succeeds(request))) {
                            live.add(revive(now == null ? request.withoutExpiry() : request));
                        }
                    }
                    return ids.stream().allMatch(id -> ended.containsKey(version(id)) || !hasEnded(cid, id));
                });
    }

    /** The listed requests, newest first, and those that ended with them but for which the list had no room. */
    private static List<RequestRecords.Ended> wanted(NavigableMap<Long, RequestRecords.Ended> ended, List<String> ids) {
        List<Long> listed = ids.stream().map(RequestOwners::version).sorted().toList();
        RequestRecords.Ended oldest = listed.size() < OwnerMarks.MAX_LISTED ? null : ended.get(listed.get(0));
        return ended.descendingMap().values().stream()
                .filter(one -> listed.contains(one.request().version())
                        || (oldest != null
                                && one.request().version() < listed.get(0)
                                && one.time().isAfter(oldest.time().minus(SAME_UNPIN))))
                .toList();
    }

    private Request revive(Request ended) {
        Request revived = records.successor(ended);
        records.put(revived);
        return revived;
    }

    @Override
    public boolean edit(Cid cid, String id, PinOptions terms) {
        return !UserPinset.hasReservedMetadata(terms) && changes.edit(cid, version(id), terms);
    }
}
