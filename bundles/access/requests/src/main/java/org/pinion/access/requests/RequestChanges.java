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
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.spi.records.DerivedPin;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.guard.ReadGuard;
import org.pinion.toolkit.internal.UploadTerms;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes and ends requests. Under Raft, a pin begins and ends in the commit of its only request. Otherwise a request is written before its pin and ends before its pin is removed, so a crash in between leaves
 * something that the ledger of claims or {@link InterruptedWriteJob} completes. Blocks; any thread.
 */
final class RequestChanges {
    static final String BUSY = "too many pin requests are waiting";

    /** The metadata keys that only operators and this program set. */
    static final String RESERVED = "pinion.";

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.requests");
    private static final int MAX_PER_CID = 1_000;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long NANOS_PER_MICRO = 1_000;
    private static final Duration KEEP_REPLACED = Duration.ofHours(1);

    private final RequestRecords records;
    private final RequestRows rows;
    private final RequestIndexer indexer;
    private final SharedPins pins;
    private final Quotas quotas;
    private final OwnWrites ownWrites;
    private final Workers workers;
    private final ReadGuard reads;
    private final Executors executors;
    private final InstantSource clock;
    private final Part<ClusterConfig> config;
    private final AtomicLong lastStamp = new AtomicLong();
    private volatile Runnable onInterruptedWrite = () -> {};

    /**
     * What a user asks for.
     *
     * @param pin the pin, with the peers that an add has stored its blocks on
     * @param merge how to merge it into the user's request for the CID; null to replace that
     * @param bytes its size if an add has measured it, or else {@link Request#UNKNOWN}
     * @param parts the shards and the cluster DAG of a sharded add
     * @param isUpload whether the user has named content and not a pin, so that {@link UploadTerms} apply
     */
    record Wish(Pin pin, @Nullable PinMerge merge, long bytes, List<Pin> parts, boolean isUpload) {
        Wish(Pin pin, @Nullable PinMerge merge, long bytes, List<Pin> parts) {
            this(pin, merge, bytes, parts, false);
        }

        Wish(Pin pin, @Nullable PinMerge merge) {
            this(pin, merge, Request.UNKNOWN, List.of());
        }
    }

    RequestChanges(RequestServices services) {
        records = services.records();
        rows = services.rows();
        indexer = services.indexer();
        pins = services.pins();
        quotas = services.quotas();
        ownWrites = services.ownWrites();
        workers = services.workers();
        reads = services.reads();
        executors = services.executors();
        clock = executors.clock();
        config = services.parts().of(ClusterConfig.class);
    }

    /** Sets what is called when a failed write could not be undone. It must not block. */
    void onInterruptedWrite(Runnable listener) {
        onInterruptedWrite = listener;
    }

    /** Runs a change on a worker, or inline if the permit allows it. */
    <T> CompletionStage<T> start(InlinePermit permit, Supplier<T> change) {
        return permit.call(workers, BUSY, change::get);
    }

    /** As {@link #pin(Caller, Wish)}, for content that the user only names, and therefore may not be allowed to read. */
    PinMerger.Result pinByCid(Caller caller, Pin pin, @Nullable PinMerge merge) {
        checkAllowed(caller, pin.options());
        return pin(caller, new Wish(pin, merge), quotas::of, !reads.checkPin(caller, pin.cid()));
    }

    /** Makes or changes the one request that a user has for a CID outside the pinning service. The user has had the content. */
    PinMerger.Result pin(Caller caller, Wish wish) {
        return pin(caller, wish, quotas::of);
    }

    /** As {@link #pin(Caller, Wish)}, under the quota that a function gives for the user. */
    PinMerger.Result pin(Caller caller, Wish wish, Function<String, Quota> quotaOf) {
        return pin(caller, wish, quotaOf, false);
    }

    private PinMerger.Result pin(Caller caller, Wish wish, Function<String, Quota> quotaOf, boolean isBlind) {
        checkAllowed(caller, wish.pin().options());
        Cid cid = wish.pin().cid();
        quotas.requireRoomInTrash(caller.user(), quotaOf.apply(caller.user()), cid);
        return pins.locked(cid, () -> {
            List<Request> own = records.of(cid, caller.user());
            List<Request> old = own.stream()
                    .filter(request -> request.kind() == Request.Kind.PIN)
                    .toList();
            Request last = old.isEmpty() ? null : old.get(old.size() - 1);
            PinOptions options = options(caller, wish, last);
            long version = nextVersion();
            Request request = new Request(
                    caller.user(),
                    version,
                    last == null ? version : last.created(),
                    Request.Kind.PIN,
                    Pin.of(cid, options),
                    wish.bytes(),
                    "",
                    isBlind);
            Quota quota = quotaOf.apply(caller.user());
            Request admitted = admit(request, quota, old);
            Pin written = admitted.ownForm(write(admitted, quota, wish, old, old));
            return last == null || wish.merge() != null || last.pin().isExpired(clock.instant())
                    ? new PinMerger.Result(written, !own.isEmpty())
                    : PinMerger.Result.replacing(written, last.pin(), written);
        });
    }

    /** Makes a request of the pinning service, which may replace another. */
    Request create(Caller caller, Pin pin, @Nullable Request replaced) {
        checkAllowed(caller, pin.options());
        Cid cid = pin.cid();
        boolean isBlind = !reads.checkPin(caller, cid);
        quotas.requireRoomInTrash(caller.user(), quotas.of(caller.user()), cid);
        List<Request> old = replaced == null ? List.of() : List.of(replaced);
        List<Request> sameCid =
                old.stream().filter(request -> request.cid().equals(cid)).toList();
        Request made = pins.locked(cid, () -> {
            if (records.of(cid, caller.user()).size() - sameCid.size() >= MAX_PER_CID) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        "you have " + MAX_PER_CID + " requests for " + cid + ", which is the limit; remove some first");
            }
            Wish wish = new Wish(pin, null);
            long version = stamp(NANOS_PER_MILLI);
            Quota quota = quotas.of(caller.user());
            Request admitted = admit(
                    new Request(
                            caller.user(),
                            version,
                            version,
                            Request.Kind.SERVICE,
                            Pin.of(cid, options(caller, wish, null)),
                            Request.UNKNOWN,
                            "",
                            isBlind),
                    quota,
                    old);
            write(admitted, quota, wish, old, sameCid);
            return admitted;
        });
        if (replaced != null && sameCid.isEmpty()) {
            retire(replaced, cid);
        }
        return made;
    }

    /** Gives a request other options on an administrator's behalf; false if its user no longer has it. */
    boolean edit(Cid cid, long version, PinOptions terms) {
        return pins.locked(cid, () -> {
            List<Request> old = records.of(cid).stream()
                    .filter(request -> request.version() == version && request.isVisible())
                    .toList();
            for (Request request : old) {
                Wish wish = new Wish(Pin.of(cid, terms), null);
                PinOptions options = options(Caller.user(request.user(), Role.OWN, ""), wish, request);
                Request edited =
                        request.withOptions(options).withVersion(nextVersion()).withSize(Request.UNKNOWN);
                Quota quota = quotas.of(request.user());
                write(admit(edited, quota, old), quota, wish, old, old);
            }
            return !old.isEmpty();
        });
    }

    /** Writes the successor of an ended request if it fits into a quota. The caller holds the lock of its CID. */
    void restore(Request request, Wish wish, Quota quota, boolean isDryRun) {
        Request admitted = admit(request.withSize(wish.bytes()), quota, List.of());
        if (!isDryRun) {
            write(admitted, quota, wish, List.of(), List.of());
        }
    }

    /** Keeps the blocks of a replaced request until its successor, which may share them, is complete. */
    private void retire(Request replaced, Cid successor) {
        long size = pins.size(replaced.cid());
        if (size < 0 || !replaced.holdsPin() || pins.size(successor) >= 0) {
            end(replaced.cid(), () -> List.of(replaced));
            return;
        }
        pins.locked(replaced.cid(), () -> {
            records.put(replaced.withSize(size)
                    .replacedBy(successor, clock.instant().plus(KEEP_REPLACED)));
            return true;
        });
    }

    /** Ends requests for a CID, which are looked up under its lock, and returns them. */
    List<Request> end(Cid cid, Supplier<List<Request>> which) {
        return change(cid, () -> {
            List<Request> ending = which.get();
            indexer.beforeEnding(ending);
            records.end(ending, ClaimEnd.Reason.UNKNOWN);
            return ending;
        });
    }

    /** Runs a write under the lock of a CID, and adjusts the pin if it returns requests that it has changed. */
    List<Request> change(Cid cid, Supplier<List<Request>> write) {
        return pins.locked(cid, () -> {
            List<Request> changed = write.get();
            if (!changed.isEmpty()) {
                reconcileOrLeave(cid);
            }
            return changed;
        });
    }

    /** The requests have changed for good, and the cluster retries the pin. */
    private void reconcileOrLeave(Cid cid) {
        try {
            pins.reconcile(cid);
        } catch (ClusterException e) {
            LOG.debug("the pin of {} will be adjusted to its requests later", cid, e);
        }
    }

    static void require(Caller caller, Role role, String action) {
        if (caller.kind() != Caller.Kind.USER || !caller.role().includes(role)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "the role " + caller.role().text() + " cannot " + action + "; use a token with the role "
                            + role.text());
        }
    }

    static void checkAllowed(Caller caller, PinOptions options) {
        require(caller, Role.ADD, "pin");
        for (String key : options.metadata().keySet()) {
            if (key.startsWith(RESERVED)) {
                throw new ClusterException(
                        ErrorCode.FORBIDDEN,
                        key.startsWith(PlacementRules.METADATA_PREFIX)
                                ? "placement rules apply to everybody who has pinned a CID, so they need the role manage; pin without them"
                                : "the metadata key " + key + " is reserved, like all that begin with " + RESERVED
                                        + "; use another key");
            }
        }
    }

    private PinOptions options(Caller caller, Wish wish, @Nullable Request last) {
        PinOptions given = wish.pin().options();
        PinMerge merge = wish.merge();
        PinOptions old = last == null || last.pin().isExpired(clock.instant())
                ? null
                : last.pin().options();
        PinOptions asked =
                config.get().settings().withDefaults(old == null || merge == null ? given : merge.apply(given, old));
        PinOptions options = old != null && wish.isUpload() ? UploadTerms.over(old, asked) : asked;
        PinTerms terms = PinTerms.of(options);
        Instant end = terms.end();
        if (end != null && !end.isAfter(clock.instant())) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "pin.ExpireAt set before current time");
        }
        if (old != null && old.mode() == PinMode.RECURSIVE && options.mode() == PinMode.DIRECT) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "your pin of " + wish.pin().cid() + " is recursive and cannot become direct; unpin it first");
        }
        // A role that cannot unpin must not do so by way of an early expiry or fewer copies.
        boolean onlyStrengthens = !caller.role().includes(Role.OWN);
        return (old != null && onlyStrengthens ? terms.strongest(PinTerms.of(old)) : terms)
                .applyTo(options)
                .build();
    }

    /** Gives a request the size that it counts with, and checks it against the quota before anything is written. */
    private Request admit(Request request, Quota quota, List<Request> old) {
        long size = request.size();
        if (size < 0) {
            // The size of another user's pin is not used here, because a refusal would then reveal that pin.
            size = old.stream()
                    .filter(one -> one.cid().equals(request.cid())
                            && one.holdsPin()
                            && one.pin().maxDepth() == request.pin().maxDepth())
                    .map(one -> indexed(one).size())
                    .findFirst()
                    .orElse(quota.bytes() == Quota.UNLIMITED ? Request.UNKNOWN : Request.UNCHECKED);
        }
        Request sized = records.normalize(request.withSize(size));
        if (!quota.equals(Quota.NONE)) {
            quotas.check(request.user(), quota, change(sized, old));
        }
        return sized;
    }

    private Request indexed(Request request) {
        return Objects.requireNonNullElse(rows.get(request.key()), request);
    }

    private Usage change(Request request, List<Request> old) {
        return Usage.of(request).minus(Usage.of(old.stream().map(this::indexed).toList()));
    }

    /**
     * Writes a request and its pin, and returns the pin. If either fails, the request ends again.
     *
     * @param credited the requests that the quota no longer counts
     * @param leaving those among them that are for the same CID, and end here
     */
    private Pin write(Request request, Quota quota, Wish wish, List<Request> credited, List<Request> leaving) {
        Pin stored = pins.stored(request.cid());

        records.checkWritable();
        // After a crash the cluster pins every request, so only one that a quota may refuse needs the note.
        boolean isLimited = !quota.equals(Quota.NONE);
        if (isLimited) {
            rows.beginWrite(request.key());
        }
        // An existing pin is checked all the same, because that also learns its size for the quota.
        if (stored == null) {
            ownWrites.begin(request);
        }
        Pin written;
        try {
            PinOptions options = request.pin().options().toBuilder()
                    .userAllocations(wish.pin().options().userAllocations())
                    .build();
            Pin content = wish.pin().withOptions(options);
            // A quota is checked after the write of the request, and a refused one must not have had a pin.
            DerivedPin first = isLimited || stored != null || !leaving.isEmpty()
                    ? null
                    : pins.firstPin(request, content).orElse(null);
            if (first == null) {
                putWithinQuota(request, quota, credited);
            }
            written = first != null && records.putWithPin(request, first)
                    ? first.pin()
                    : pins.claim(request, content, wish.parts(), leaving);
        } catch (RuntimeException e) {
            ownWrites.end(request);
            undo(request, e);
            throw e;
        }
        ownWrites.end(request);
        if (isLimited) {
            rows.endWrite(request.key());
        }
        records.end(leaving, ClaimEnd.Reason.UNKNOWN);
        return written;
    }

    /**
     * Concurrent requests all pass the first check. Each is checked again against the requests that precede it, and under Raft
     * all peers agree on those.
     */
    private void putWithinQuota(Request request, Quota quota, List<Request> credited) {
        if (quota.equals(Quota.NONE)) {
            records.put(request);
            return;
        }
        Usage earlier = indexer.usageBefore(request, () -> records.put(request));
        // The change gives these back, so they have to be part of the usage.
        Usage replaced = Usage.of(credited.stream()
                .filter(old -> old.countedAs().equals(request.countedAs()))
                .map(this::indexed)
                .toList());
        Usage before = quotas.withReservations(request.user(), quota, earlier.plus(replaced));
        // The usage includes requests that are about to be refused too, which the message should not show.
        quota.check(request.user(), quota.cap(before), change(request, credited));
    }

    private void undo(Request request, RuntimeException cause) {
        try {
            rows.failWrite(request.key());
            records.fail(request.key());
            rows.endWrite(request.key());
            reconcileOrLeave(request.cid());
        } catch (RuntimeException e) {
            cause.addSuppressed(e);
            onInterruptedWrite.run();
        }
    }

    long nextVersion() {
        return stamp(NANOS_PER_MICRO);
    }

    /** A time in nanoseconds that is a unit later than the last one. Random digits keep those of different peers apart. */
    private long stamp(long unit) {
        Instant now = clock.instant();
        long nanos = TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
        long random = executors.random().nextLong(unit);
        return lastStamp.updateAndGet(last -> Math.max(nanos / unit, last / unit + 1) * unit + random);
    }
}
