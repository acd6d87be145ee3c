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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.access.internal.ByteQuotas;
import org.pinion.spi.access.internal.ObjectCount;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.spi.names.VersionOwners;
import org.pinion.spi.names.VersionReservations;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.UserTrash;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TableRows;

/** The quotas in the cluster records, and the usage that counts against them on this peer. Blocks; any thread. */
final class Quotas implements ByteQuotas {
    /** An unreadable row allows nothing, until an administrator sets the quota again. */
    static final Table<Quota> TABLE = Table.of(
                    "quotas", RowCodec.of(Quota::encode, (user, value) -> Quota.decode(value)))
            .unreadableAs(user -> new Quota(0, 0, 0));

    /** Stands for the user in the default quota. */
    static final String EVERYBODY = "*";

    /** How many unfinished requests of a user are checked for a size when the usage is asked for. */
    private static final int REFRESHED = 1_000;

    private static final Duration MAX_ADMISSION_WAIT = Duration.ofMinutes(1);

    private final TableRows<Quota> limits;
    private final Part<VersionOwners> versions;
    private final Part<VersionReservations> reservations;
    private final Part<UserTrash> trash;
    private final OwnVersions named;
    private final List<UsageSource> otherSources;
    private final RequestRows rows;
    private final RequestIndexer indexer;
    private final SharedPins pins;

    private final UnstoredBytes unstored = new UnstoredBytes();

    Quotas(Parts parts, RequestRows rows, RequestIndexer indexer, SharedPins pins, OwnVersions named) {
        limits = TABLE.open(parts);
        versions = parts.of(VersionOwners.class);
        reservations = parts.of(VersionReservations.class);
        trash = parts.of(UserTrash.class);
        this.named = named;
        otherSources = parts.all(UsageSource.class, () -> {});
        this.rows = rows;
        this.indexer = indexer;
        this.pins = pins;
    }

    /** The limits that are set for a user, or for {@link #EVERYBODY}. */
    Quota own(String user) {
        return limits.get(user).orElse(Quota.INHERITED);
    }

    /** The limits that apply to a user. */
    Quota of(String user) {
        return own(user).or(own(EVERYBODY)).or(Quota.NONE);
    }

    void set(String user, Quota quota) {
        if (quota.equals(Quota.INHERITED)) {
            limits.delete(user);
        } else {
            limits.put(user, quota);
        }
    }

    /** The users that have a quota of their own, a request or a published version. */
    SortedSet<String> users() {
        indexer.refresh();
        SortedSet<String> users = new TreeSet<>(keptVersions().keySet());
        users.addAll(named.users());
        for (UsageSource source : otherSources) {
            users.addAll(source.bytesByUser().keySet());
        }
        rows.users().forEach(users::add);
        limits.keys("").forEach(users::add);
        users.remove(EVERYBODY);
        return users;
    }

    /** The usage with the published versions and the uploads in progress, but without the sizes that have just become known. */
    Usage usage(String user) {
        return withUnstored(user, indexer.usage(user));
    }

    private Usage withUnstored(String user, Usage requests) {
        return requests.plus(Usage.ofBytes(unstored.of(user))).plus(ofOtherClaims(user));
    }

    /** Adds all else that counts to the usage of requests, including what publishes have reserved. */
    Usage withReservations(String user, Quota quota, Usage requests) {
        return Usage.ofBytes(reservedBytes(user, quota)).plus(withUnstored(user, requests));
    }

    /** The stored bytes that a request has to fit beside. Replaced requests do not count, because they end when their successors are complete. */
    long bytesBeside(Request request) {
        indexer.applyPending();
        return indexer.usageBeside(request).bytes()
                + ofOtherClaims(request.user()).bytes();
    }

    /** The one sum of what a user keeps other than by requests. All of it counts with its bytes, and the versions of named pins as pins too. */
    private Usage ofOtherClaims(String user) {
        List<Request> ofPins = named.of(user);
        long bytes = Stream.concat(
                        keptVersions().getOrDefault(user, List.of()).stream(),
                        ofPins.stream().map(Request::cid))
                .mapToLong(cid -> Math.max(0, pins.size(cid)))
                .sum();
        for (UsageSource source : otherSources) {
            bytes += source.bytesOf(user);
        }
        return new Usage(bytes, 0, ofPins.size(), 0);
    }

    /** What a user's publishes have reserved; 0 if the bytes are not limited. Ask for it before the usage. */
    long reservedBytes(String user, Quota quota) {
        if (quota.bytes() == Quota.UNLIMITED) {
            return 0;
        }
        VersionReservations current = reservations.now();
        return (current == null ? 0 : current.reservedBytes(user)) + named.reservedBytes(user);
    }

    private Map<String, List<Cid>> keptVersions() {
        VersionOwners owners = versions.now();
        return owners == null ? Map.of() : owners.keptByUser();
    }

    @Override
    public Optional<Allowance> allowance(String user) {
        long allowed = of(user).bytes();
        if (allowed == Quota.UNLIMITED) {
            return Optional.empty();
        }
        indexer.refreshExactly();
        return Optional.of(new Allowance(usage(user).allBytes(), allowed));
    }

    /** The reservation is made before the usage is read, so of two concurrent changes of any kind at least one sees the other. */
    @Override
    public void admit(String user, long bytes, Runnable write) {
        Quota quota = of(user);
        if (quota.bytes() == Quota.UNLIMITED) {
            write.run();
            return;
        }
        UnstoredBytes.Reservation own = new UnstoredBytes.Reservation(bytes);
        List<UnstoredBytes.Reservation> earlier = unstored.reserve(user, own);
        try {
            if (bytes > quota.bytes() - UnstoredBytes.sum(earlier) - committedBytes(user, quota)) {
                // An earlier write may fail, or count twice for a moment, so only its outcome can refuse this one.
                Waits.await(
                        CompletableFuture.allOf(
                                earlier.stream().map(one -> one.ended).toArray(CompletableFuture<?>[]::new)),
                        MAX_ADMISSION_WAIT,
                        "waiting for the other writes of " + user);
                quota.checkBytes(user, committedBytes(user, quota), bytes, true);
            }
            write.run();
        } finally {
            unstored.release(user, own);
        }
    }

    private long committedBytes(String user, Quota quota) {
        indexer.refreshExactly();
        return reservedBytes(user, quota) + storedBytes(user);
    }

    /** As {@link TrashQuota#requireRoomInTrash}. Only a refusal waits for other peers, at which the user may have emptied the trash. */
    void requireRoomInTrash(String user, Quota quota, @Nullable Cid content) {
        if (quota.bytes() != Quota.UNLIMITED && quota.isFilledBy(trash.get().bytesOf(user))) {
            long bytes = trash.get().currentBytesOf(user);
            if (content == null || !trash.get().has(user, content)) {
                of(user).checkTrash(user, bytes);
            }
        }
    }

    /** The bytes in a user's trash; empty while the ledger is not running. */
    Optional<Long> trashOf(String user) {
        return Optional.ofNullable(trash.now()).map(known -> known.bytesOf(user));
    }

    /** The objects that other bundles keep for a user; empty if none of them keeps objects. */
    Optional<ObjectCount> objectsOf(String user) {
        return otherSources.stream()
                .flatMap(source -> source.objectsOf(user).stream())
                .reduce(ObjectCount::plus);
    }

    /** The usage as exactly as this peer can know it. */
    Usage currentUsage(String user) {
        indexer.refreshExactly();
        rows.ofUser(RequestRows.UNFINISHED, user, REFRESHED).forEach(listed -> learnSize(listed.request()));
        return usage(user);
    }

    /** Counts the size of an unfinished request if it is known by now. */
    void learnSize(Request request) {
        long size = pins.measured(request);
        if (size >= 0) {
            indexer.finish(request, size);
        }
    }

    /** Checks a change before anything is written. */
    void check(String user, Quota quota, Usage change) {
        indexer.refreshExactly();
        try {
            quota.check(user, usage(user), change);
        } catch (QuotaExceededException e) {
            if (!e.resource().equals("unfinished")) {
                throw e;
            }
            quota.check(user, currentUsage(user), change);
        }
    }

    /** Checks that a request that is indexed fits beside its user's other requests. */
    void checkIndexed(Request request) {
        Quota quota = of(request.user());
        quota.check(
                request.user(),
                withReservations(request.user(), quota, indexer.usageBeside(request)),
                Usage.of(request));
    }

    UnstoredBytes unstored() {
        return unstored;
    }

    /** The bytes of a user's claims of all kinds, without uploads. */
    long storedBytes(String user) {
        return indexer.usage(user).allBytes() + ofOtherClaims(user).bytes();
    }
}
