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
package org.pinion.cluster.pinning;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.owners.Ownership;
import org.pinion.cluster.placement.WorkSharing;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.Quorum;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.UnpinHolds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes pins and owners converge in the background, after concurrent changes, crashes, and writes of peers that know nothing of owners.
 * It has no timer until the first pin needs a review. The listener's methods never block.
 */
final class OwnerUpkeep implements PinsetListener {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration TICK = Duration.ofSeconds(1);

    /** A change is left alone this long, because the peer that made it is normally about to complete it. */
    private static final Duration SETTLE = Duration.ofSeconds(2);

    /** The other peers act this long after the responsible one should have. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** A record can arrive before its pin. Writing the pin at once would compete with that one for the allocations. */
    private static final Duration ARRIVAL = Duration.ofSeconds(30);

    private static final Duration RETRY = Duration.ofSeconds(30);
    private static final int MAX_DUE = 50_000;

    private final Executors executors;
    private final Part<Quorum> quorum;
    private final Part<Datastore> store;
    private final WorkSharing sharing;
    private final PinWriter pins;
    private final OwnerReconciler reconciler;
    private final PinExpiry expiry;
    private final Lane lane;
    private final AtomicBoolean ticking = new AtomicBoolean();
    private final Map<Cid, Review> due = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** {@code removed} is the pin as it was if its removal caused the review. */
    private record Review(
            long sinceNanos, long dueNanos, @Nullable Pin removed) {
        Review at(long nanos) {
            return new Review(sinceNanos, nanos, removed);
        }

        Review and(Review later) {
            return later.removed != null ? later : at(dueNanos - later.dueNanos < 0 ? dueNanos : later.dueNanos);
        }
    }

    OwnerUpkeep(LocalPeer peer, PinWriter pins, OwnerReconciler reconciler, PinExpiry expiry) {
        executors = peer.executors();
        quorum = peer.part(Quorum.class);
        store = peer.part(Datastore.class);
        sharing = new WorkSharing(peer);
        this.pins = pins;
        this.reconciler = reconciler;
        this.expiry = expiry;
        lane = executors.lane("cluster.owners", 16);
    }

    @Override
    public void pinned(Pin pin) {
        // This peer's own write agrees with the owners, and a concurrent one is notified separately.
        if (!pins.isChanging(pin.cid()) && mayBeShared(pin)) {
            changed(pin.cid());
        }
    }

    @Override
    public void conflicted(Cid cid) {
        changed(cid);
    }

    @Override
    public void unpinned(Pin pin) {
        if (mayBeShared(pin)) {
            plan(pin.cid(), Duration.ZERO, pin);
        }
    }

    private boolean mayBeShared(Pin pin) {
        return OwnerMarks.isMarked(pin) || pins.sources().mayOwn(pin.cid());
    }

    boolean changed(Cid cid) {
        return plan(cid, SETTLE, null);
    }

    private boolean plan(Cid cid, Duration delay, @Nullable Pin removed) {
        start();
        if (due.size() >= MAX_DUE) {
            return false;
        }
        long now = executors.nanoTime();
        due.merge(cid, new Review(now, now + delay.toNanos(), removed), Review::and);
        return true;
    }

    /** Starts the timer, which also lets owners expire. */
    void start() {
        if (!ticking.get() && ticking.compareAndSet(false, true)) {
            lane.schedule(TICK, this::tick);
        }
    }

    private void tick() {
        try {
            if (reconciler.isActive()) {
                reviewDue();
                expiry.endOwners(PATIENCE);
            }
        } catch (ClusterException e) {
            LOG.debug("the upkeep of owners is postponed: {}", e.getMessage());
        } finally {
            lane.schedule(TICK, this::tick);
        }
    }

    private void reviewDue() {
        long start = executors.nanoTime();
        for (Map.Entry<Cid, Review> entry : due.entrySet()) {
            // Expiries must not wait for a long backlog.
            if (closed || executors.nanoTime() - start > PATIENCE.toNanos() / 2) {
                return;
            }
            Cid cid = entry.getKey();
            Review review = entry.getValue();
            if (review.dueNanos - start <= 0 && due.remove(cid, review)) {
                Duration again;
                try {
                    again = review(cid, review);
                } catch (ClusterException e) {
                    LOG.warn("cannot adjust the pin {} to its owners, retrying: {}", cid, e.getMessage());
                    again = RETRY;
                }
                if (again != null) {
                    due.merge(
                            cid, review.at(executors.nanoTime() + again.toNanos()), (newer, older) -> older.and(newer));
                }
            }
        }
    }

    /** Returns when to look again, or null if the pin is settled. */
    private @Nullable Duration review(Cid cid, Review review) {
        if (pins.isChanging(cid)) {
            return SETTLE;
        }
        Ownership ownership = pins.read(cid);
        if (reconciler.isSettled(ownership)) {
            return null;
        }
        Pin stored = ownership.stored();
        Pin removed = review.removed;
        Duration left = delay(ownership, removed != null)
                .plus(sharing.mine(Set.of()).test(cid) ? Duration.ZERO : PATIENCE)
                .minusNanos(executors.nanoTime() - review.sinceNanos);
        if (left.compareTo(Duration.ZERO) > 0) {
            return left;
        }
        if (stored != null) {
            BlockingWaits.awaitWrite(
                    ownership.restored() ? reconciler.completeRestore(ownership) : reconciler.adjust(cid));
        } else if (removed != null) {
            endRemovedOwners(ownership, removed);
            BlockingWaits.awaitWrite(reconciler.recreate(cid, removed.allocations()));
        } else if (reconciler.agreedTime().isPresent()) {
            BlockingWaits.awaitWrite(reconciler.recreate(cid, List.of()));
        } else {
            return ARRIVAL;
        }
        return null;
    }

    /** A protected owner gets its pin back at once. Otherwise the peer that has removed a pin gets time to end its owners. */
    private static Duration delay(Ownership ownership, boolean wasRemoved) {
        if (ownership.stored() != null) {
            return SETTLE;
        }
        return !wasRemoved ? ARRIVAL : ownership.protection().isPresent() ? Duration.ZERO : SETTLE.multipliedBy(2);
    }

    /** A peer of IPFS Cluster unpins as an operator, but ends no owner. Raft has no such members, so there the records decide alone. */
    private void endRemovedOwners(Ownership ownership, Pin removed) {
        if (quorum.now() != null || UnpinHolds.of(store.get(), removed.cid()) != UnpinHolds.Hold.NONE) {
            return;
        }
        List<OwnerId> listed = OwnerMarks.of(removed).listed();
        pins.sources()
                .end(
                        removed.cid(),
                        ownership.owners().stream()
                                .filter(owner -> owner.protection().isEmpty())
                                .map(PinOwner::id)
                                .filter(id -> isCovered(id, listed))
                                .toList());
    }

    /** Whether a pin was written for an owner: it lists it, or its list is full of higher IDs. */
    private static boolean isCovered(OwnerId owner, List<OwnerId> listed) {
        return listed.contains(owner)
                || listed.stream()
                                .filter(other -> other.kind().equals(owner.kind())
                                        && other.id().compareTo(owner.id()) > 0)
                                .count()
                        >= OwnerMarks.MAX_LISTED;
    }

    void close() {
        closed = true;
        lane.close();
    }
}
