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
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.RowFields;
import org.pinion.toolkit.table.TableRows;

/**
 * The requests among the claims. Blocks; any thread.
 *
 * @spec bundles/access/requests/pin-requests.md "Formats"
 */
final class RequestRecords {
    static final Duration WRITE_TIMEOUT = Duration.ofSeconds(60);

    /** A change writes at most the largest request twice, with its keys. */
    private static final int SPARE_BYTES = 128 << 10;

    private static final int MAX_LEFTOVERS = 128;
    private static final String KIND = "kind";
    private static final String REFUSAL = "refusal";
    private static final String BLIND = "blind";

    private final ClaimTable table;
    private final Commits commits;
    private final Part<PinCodec> codec;
    private final InstantSource clock;

    RequestRecords(Parts parts, InstantSource clock) {
        codec = parts.of(PinCodec.class);
        this.clock = clock;
        table = ClaimTable.open(
                OwnerMarks.REQUEST, ClaimTable.Order.CID_AND_USER, parts, new FormerRequests(codec).tables());
        commits = new Commits(parts);
    }

    ClaimTable table() {
        return table;
    }

    /** Its bytes count through the index, which learns sizes without a write. A refused request stays, but has no pin. */
    static ClaimRow toRow(Request request) {
        Map<String, Object> details = new HashMap<>(Map.of(KIND, request.kind().name()));
        RowFields.putText(details, REFUSAL, request.refusal());
        if (request.isBlind()) {
            details.put(BLIND, true);
        }
        Claim.Type type = request.isVisible() ? Claim.Type.CONTENT : Claim.Type.INTERNAL;
        Claim claim = new Claim(
                new PinOwner(request.ownerId(), request.user(), request.pin().options(), ""),
                request.cid(),
                request.holdsPin() ? type : Claim.Type.EMPTY,
                claimKey(request.cid(), request.version()),
                request.user(),
                request.pin().options().name(),
                "",
                request.size(),
                request.createdAt(),
                null);
        return new ClaimRow(claim, request.key(), "", 0, details);
    }

    /** Empty for an end without its request. */
    static Optional<Request> toRequest(ClaimRow row) {
        Claim claim = row.claim();
        return !(row.details().get(KIND) instanceof String kind)
                ? Optional.empty()
                : Optional.of(new Request(
                        claim.user(),
                        Request.versionOf(claim.key()),
                        ChronoUnit.NANOS.between(Instant.EPOCH, claim.began()),
                        Request.Kind.valueOf(kind),
                        Pin.of(claim.cid(), claim.owner().terms()),
                        claim.bytes(),
                        RowFields.textOrEmpty(row.details(), REFUSAL),
                        row.details().containsKey(BLIND)));
    }

    static String claimKey(Cid cid, long version) {
        return ClaimTable.keyOf(cid, HexFormat.of().toHexDigits(version));
    }

    /** The end of a request whose terms are unknown. */
    static ClaimRow unknownEnd(Cid cid, long version, ClaimEnd end) {
        return ClaimRow.unknown(new OwnerId(OwnerMarks.REQUEST, HexFormat.of().toHexDigits(version)), cid)
                .withEnd(end);
    }

    Part<?> storage() {
        return table.storage();
    }

    /** Reports the keys of changed requests and the CIDs of changed ends, as {@link TableRows#listen} does. */
    void listen(Consumer<String> changed, Runnable reordered, Consumer<Cid> ended) {
        table.listen(changed, reordered);
        table.listenToEnds(key -> ended.accept(ClaimTable.cidOf(key)));
    }

    boolean isWritable() {
        return table.unwritable().isEmpty();
    }

    /** Fails with the reason why this peer cannot write records, if there is one. */
    void checkWritable() {
        table.unwritable().ifPresent(reason -> {
            throw new ClusterException(ErrorCode.UNAVAILABLE, reason);
        });
    }

    /** The request with a key, even if it has ended. */
    Optional<Request> get(String key) {
        return table.at(key).flatMap(RequestRecords::toRequest);
    }

    /** The requests whose keys have a prefix, even if they have ended, in the order of those keys. */
    Cursor<Request> stored(String prefix) {
        return Cursors.present(table.rows(prefix, ""), RequestRecords::toRequest);
    }

    /** The requests for a CID that have not ended, oldest first. */
    List<Request> of(Cid cid) {
        return scan(Request.prefix(cid), leftover -> {});
    }

    /** The requests that a user has for a CID and can see, oldest first. */
    List<Request> of(Cid cid, String user) {
        return scan(Request.prefix(cid, user), leftover -> {}).stream()
                .filter(Request::isVisible)
                .toList();
    }

    private List<Request> scan(String prefix, Consumer<Request> leftovers) {
        List<Request> found = new ArrayList<>();
        stored(prefix).forEach(request -> {
            if (hasEnded(request.cid(), request.version())) {
                leftovers.accept(request);
            } else {
                found.add(request);
            }
        });
        found.sort(Comparator.comparingLong(Request::created).thenComparingLong(Request::version));
        return found;
    }

    boolean hasEnded(Cid cid, long version) {
        return table.hasEnded(claimKey(cid, version));
    }

    /** The request as it will be read, for example with its expiry in whole seconds. It fails if the request is too large. */
    Request normalize(Request request) {
        return Objects.requireNonNull(Request.decode(request.encode(codec.get()), 0, codec.get()));
    }

    void put(Request request) {
        send(put(commits.begin(), request), RecordCommit.Durability.LOCAL);
    }

    /** Writes a request, and returns whether its commit has had the pin. */
    boolean putWithPin(Request request, DerivedPin pin) {
        Commit commit = put(commits.begin(), request).addPin(pin);
        send(commit, RecordCommit.Durability.LOCAL);
        return commit.hasPins();
    }

    /** Ends a request, and removes its pin with it unless that has another request. */
    void endWithPin(Request request, ClaimEnd.Reason reason, DerivedPin removal) {
        Commit commit = commits.begin();
        end(commit, request, reason);
        table.removePin(commit, removal, table, claimKey(request.cid(), request.version()), request.key());
        send(commit, RecordCommit.Durability.LOCAL);
    }

    Commit put(Commit commit, Request request) {
        return table.put(commit, toRow(request));
    }

    /** Ends requests without waiting for other peers, which a plain pin or unpin does not do either. */
    void end(List<Request> ending, ClaimEnd.Reason reason) {
        commit(ending, (commit, request) -> end(commit, request, reason), RecordCommit.Durability.LOCAL);
    }

    /** Adds the end of a request to a commit. */
    void end(Commit commit, Request request, ClaimEnd.Reason reason) {
        table.end(commit, toRow(request), new ClaimEnd(clock.instant(), reason));
    }

    /** Commits a change of each item, all at once unless they exceed the limits of a commit. */
    <T> void commit(List<T> changed, BiConsumer<Commit, T> change, RecordCommit.Durability durability) {
        for (Iterator<T> left = changed.iterator(); left.hasNext(); ) {
            Commit commit = commits.begin();
            while (left.hasNext()
                    && commit.size() < RecordCommit.MAX_WRITES / 2
                    && commit.bytes() + SPARE_BYTES <= RecordCommit.MAX_BYTES) {
                change.accept(commit, left.next());
            }
            send(commit, durability);
        }
    }

    private static void send(Commit commit, RecordCommit.Durability durability) {
        if (commit.commitOrDropPins(durability) == RecordCommit.Outcome.REJECTED) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the pin request is being changed at another peer; try again");
        }
    }

    /** Ends a request that was never acknowledged, so that it cannot be restored. Its record need not be here yet. */
    void fail(String key) {
        Commit commit = table.vacate(commits.begin(), key);
        Cid cid = Request.cidOf(key);
        long version = Request.versionOf(key);
        if (!hasEnded(cid, version)) {
            table.changeEnd(commit, unknownEnd(cid, version, new ClaimEnd(clock.instant(), ClaimEnd.Reason.FAILED)));
        }
        send(commit, RecordCommit.Durability.LOCAL);
    }

    /** The request of an end, if it can be restored. */
    static Optional<Request> restorable(ClaimRow ended) {
        return toRequest(ended).filter(Request::holdsPin);
    }

    /** The version that restores an ended request. Every peer derives the same one, so that concurrent restores make one request. */
    Request successor(Request ended) {
        long version = ended.version() + 1;
        while (hasEnded(ended.cid(), version)) {
            version++;
        }
        return ended.withVersion(version);
    }

    /** The ends of a CID from a version on. */
    Cursor<ClaimRow> ends(Cid cid, long fromVersion) {
        return table.ends(Request.prefix(cid), claimKey(cid, fromVersion));
    }

    /** As {@link #of(Cid)}, and deletes the records of ended requests that a concurrent write or a restore has left. */
    List<Request> tidy(Cid cid) {
        List<Request> leftovers = new ArrayList<>();
        List<Request> found = scan(Request.prefix(cid), leftovers::add);
        commit(
                leftovers.stream().limit(MAX_LEFTOVERS).toList(),
                (commit, leftover) -> table.vacate(commit, leftover.key()),
                RecordCommit.Durability.LOCAL);
        return found;
    }
}
