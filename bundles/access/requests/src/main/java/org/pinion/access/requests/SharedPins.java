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
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.KeyedLock;
import org.pinion.maintenance.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.access.RequestedPins;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.cluster.RequestedPinStore;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.spi.state.PinState;

/** Makes the pin of a CID agree with its requests. Blocks; any thread. Changes of one CID on this peer take turns. */
final class SharedPins implements RequestedPins {
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(3);

    private final RequestRecords records;
    private final Workers workers;
    private final InstantSource clock;
    private final Part<PinState> state;
    private final Part<RequestedPinStore> store;
    private final Part<PinSizes> sizes;
    private final KeyedLock<Cid> busy = new KeyedLock<>();

    /** The pins that this peer has begun to remove, as it saw them. */
    private final Map<Cid, Release> releasing = new ConcurrentHashMap<>();

    private record Release(Pin pin, Instant began) {}

    SharedPins(RequestRecords records, Parts parts, Workers workers, InstantSource clock) {
        this.records = records;
        this.workers = workers;
        this.clock = clock;
        state = parts.of(PinState.class);
        store = parts.of(RequestedPinStore.class);
        sizes = parts.of(PinSizes.class);
    }

    /** Runs a task while no other runs for the CID. It must not be nested. */
    <T> T locked(Cid cid, Supplier<T> task) {
        return busy.call(cid, task);
    }

    @Nullable
    Pin stored(Cid cid) {
        return state.get().get(cid).orElse(null);
    }

    /** The size of a pin of which a complete copy is known, or {@link Request#UNKNOWN}. */
    long size(Cid cid) {
        PinSizes known = sizes.now();
        return known == null ? Request.UNKNOWN : known.size(cid).orElse(Request.UNKNOWN);
    }

    /** The size that a request has or is about to get; -1 while it is unknown or has not passed the quota. */
    long size(Request request) {
        return request.size() == Request.UNKNOWN && request.holdsPin()
                ? size(request.cid())
                : Math.max(Request.UNKNOWN, request.size());
    }

    /**
     * Writes the pin for a new request. It is written even if its terms stay, because under CRDT only a write survives a
     * concurrent removal. The caller holds the lock.
     *
     * @param given the pin as the user gave it, with the peers that an add has stored its blocks on
     * @param leaving the requests that end once the pin is written
     */
    Pin write(Pin given, List<Request> leaving) {
        Pin stored = stored(given.cid());
        Pin shape = stored == null ? given : revive(stored);
        Pin wanted = wanted(records.of(given.cid()), shape, stored != null, leaving);
        if (wanted == null) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, given.cid() + " was unpinned while it was being pinned; try again");
        }
        if (stored == null) {
            return write(placed(wanted, given.allocations(), given));
        }
        // No user moves the copies of others. But the blocks of an add need a holder if there is no complete copy yet.
        boolean needsHolders = !given.allocations().isEmpty()
                && wanted.type() == PinType.DATA
                && !wanted.isEverywhere()
                && size(given.cid()) < 0
                && wanted.options().metadata().keySet().stream()
                        .noneMatch(key -> key.startsWith(PlacementRules.METADATA_PREFIX));
        return write(
                needsHolders
                        ? wanted.withAllocations(
                                Stream.concat(given.allocations().stream(), stored.allocations().stream())
                                        .distinct()
                                        .toList())
                        : wanted);
    }

    /** Keeps the given allocations if they suit the combined terms; otherwise their peers are preferred. */
    private static Pin placed(Pin wanted, List<PeerId> allocations, Pin given) {
        Terms terms = Terms.of(wanted.options());
        if (!allocations.isEmpty()
                && terms.replicatedAs(Terms.of(given.options())).equals(terms)) {
            return wanted.withAllocations(allocations);
        }
        List<PeerId> preferred = allocations.isEmpty() ? given.options().userAllocations() : allocations;
        return wanted.withOptions(
                wanted.options().toBuilder().userAllocations(preferred).build());
    }

    /** Writes a pin as it is. */
    Pin write(Pin pin) {
        return Waits.await(store.get().write(pin), WRITE_TIMEOUT, "pinning " + pin.cid());
    }

    /** Whether {@link #reconcile} would change an existing pin. */
    boolean differs(Cid cid, List<Request> known) {
        Pin stored = stored(cid);
        if (stored == null) {
            return false;
        }
        Pin wanted = wanted(known, stored, true, List.of());
        return wanted == null || !RequestMarks.isSame(wanted, stored);
    }

    /**
     * Strengthens, weakens or removes a pin. The caller holds the lock.
     *
     * @param create whether to write a pin that is absent. Without a reason to believe otherwise, it has not arrived yet
     */
    void reconcile(Cid cid, boolean create) {
        Pin stored = stored(cid);
        if (stored == null && !create) {
            return;
        }
        Pin shape = stored == null ? null : revive(stored);
        Pin wanted = wanted(records.of(cid), shape, stored != null, List.of());
        if (wanted != null && !wanted.isExpired(clock.instant())) {
            if (stored == null || !RequestMarks.isSame(wanted, stored)) {
                write(wanted);
            }
        } else if (stored != null
                && RequestMarks.isMarked(stored)
                && (wanted == null || wanted.isExpired(store.get().expiryClock()))) {
            release(stored);
        }
    }

    /** {@code shape} is the stored pin if there is one, and otherwise only says what kind of pin to make. */
    private @Nullable Pin wanted(List<Request> known, @Nullable Pin shape, boolean isStored, List<Request> leaving) {
        List<Request> holding = known.stream()
                .filter(request ->
                        request.holdsPin() && leaving.stream().noneMatch(old -> old.version() == request.version()))
                .toList();
        if (shape == null || !isStored) {
            return RequestMarks.combine(shape, null, holding, List.of());
        }
        boolean isUntouched = holding.isEmpty() && !RequestMarks.isMarked(shape);
        return isUntouched
                ? shape.withAllocations(List.of())
                : RequestMarks.combine(shape, RequestMarks.operators(shape), holding, missing(shape, known));
    }

    private List<Long> missing(Pin pin, List<Request> known) {
        return RequestMarks.versions(pin).stream()
                .filter(version -> known.stream().noneMatch(request -> request.version() == version))
                .filter(version -> !records.hasEnded(pin.cid(), version))
                .toList();
    }

    /** Brings back the requests that ended with a restored pin. If there are none, the pin is the operator's who restored it. */
    private Pin revive(Pin stored) {
        if (!RequestMarks.isRestored(stored)) {
            return stored;
        }
        Cid cid = stored.cid();
        List<Request> known = records.of(cid);
        Predicate<Request> covered = RequestMarks.covers(stored);
        boolean held = !missing(stored, known).isEmpty() || known.stream().anyMatch(covered.and(Request::holdsPin));
        SortedMap<Long, Request> ended = records.endedWithPin(cid);
        for (Request request : ended.values()) {
            // Every peer derives the same version, so that concurrent revivals make one request.
            long version = request.version() + 1;
            while (ended.containsKey(version)) {
                version++;
            }
            if (covered.test(request)
                    && request.holdsPin()
                    && !request.pin().isExpired(clock.instant())
                    && !records.hasEnded(cid, version)) {
                records.put(request.withVersion(version));
                held = true;
            }
        }
        return held ? stored : RequestMarks.strip(stored);
    }

    private void release(Pin pin) {
        releasing.put(pin.cid(), new Release(pin, clock.instant()));
        try {
            Waits.await(store.get().remove(pin.cid()), WRITE_TIMEOUT, "unpinning " + pin.cid());
        } catch (ClusterException e) {
            releasing.remove(pin.cid());
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
        }
    }

    /** The pin as this peer saw it if this peer has removed it for lack of requests, or null. Once for each removal; never blocks. */
    @Nullable
    Pin takeReleased(Cid cid) {
        Release release = releasing.isEmpty() ? null : releasing.remove(cid);
        return release == null ? null : release.pin;
    }

    /** Forgets the removals that are over but were never reported, because a concurrent write has kept the pin. */
    void forgetReleases() {
        Instant old = clock.instant().minus(UpkeepTurns.PATIENCE);
        releasing.values().removeIf(release -> release.began.isBefore(old) && !busy.isHeld(release.pin.cid()));
    }

    /** Whether a change of the CID is running on this peer. */
    boolean isLocked(Cid cid) {
        return busy.isHeld(cid);
    }

    @Override
    public Pin operatorsPin(Pin stored) {
        Pin own = RequestMarks.operators(stored);
        return own == null || own.isExpired(clock.instant()) ? RequestMarks.strip(stored) : own;
    }

    @Override
    public Pin withRequests(Pin operators, Pin stored) {
        List<Request> known = records.of(stored.cid());
        List<Request> holding = known.stream().filter(Request::holdsPin).toList();
        // Without this, a pin that was imported without its records could never be changed. Requests that arrive late
        // restore
        // their terms.
        Pin combined =
                holding.isEmpty() ? null : RequestMarks.combine(stored, operators, holding, missing(stored, known));
        if (combined == null) {
            return operators;
        }
        Pin placed = placed(combined, operators.allocations(), operators);
        Instant time = operators.timestamp();
        return time == null ? placed : placed.withTimestamp(time);
    }

    @Override
    public Pin restored(Pin saved, @Nullable Pin stored) {
        if (stored == null) {
            boolean hasEnded =
                    RequestMarks.versions(saved).stream().anyMatch(version -> records.hasEnded(saved.cid(), version));
            return hasEnded ? RequestMarks.asRestored(saved) : saved;
        }
        if (RequestMarks.isMarked(saved)) {
            return stored; // its requests, or the operator who has pinned it since, are newer
        }
        return withRequests(saved, stored).withAllocations(stored.allocations());
    }

    @Override
    public CompletionStage<Void> endAll(Cid cid) {
        return workers.call(
                        RequestChanges.BUSY,
                        () -> locked(cid, () -> {
                            records.endWithPin(records.of(cid));
                            return true;
                        }))
                .thenAccept(ended -> {});
    }
}
