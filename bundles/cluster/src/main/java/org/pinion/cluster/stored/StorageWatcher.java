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
package org.pinion.cluster.stored;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.internal.StorageRule.PeerView;
import org.pinion.toolkit.query.Queries;

/** Runs all watches of this peer on one lane, and wakes each by the events that concern it. Thread-safe. */
final class StorageWatcher {
    static final int MAX_WATCHES = 4096;

    /** How often all watches are updated without an event, which asks no holder. The listeners go at the first sweep without a watch. */
    private static final Duration SWEEP = Duration.ofSeconds(5);

    /** Time enough for the late ping of a busy member to arrive. */
    private static final Duration LATE_PING = Duration.ofSeconds(10);

    /** Time enough for a holder to restart, or for a repair to replace it. */
    private static final Duration MAX_OFFLINE = Duration.ofMinutes(15);

    private final Lane lane;
    private final WatchContext context;
    private final Part<PinState> state;
    private final Part<Members> members;
    private final Part<PeerNames> pings;
    private final WatchedPinListener changes;
    private final AtomicBoolean updatePlanned = new AtomicBoolean();

    /** Guarded by this. */
    private final Set<ContentWatch> open = new LinkedHashSet<>();

    /** Guarded by this. */
    private final Set<ContentWatch> woken = new LinkedHashSet<>();

    /** Only the lane writes it, and it owns the fields below. */
    private final Map<Cid, List<ContentWatch>> byCid = new ConcurrentHashMap<>();

    private @Nullable Cancellable membersListener;
    private @Nullable PeerView lastPeers;
    private boolean sweeping;

    StorageWatcher(LocalPeer local, Queries queries) {
        lane = local.executors().lane("cluster.stored", 4 * MAX_WATCHES);
        context = new WatchContext(local, lane, new HolderQueries(local, lane, queries));
        state = local.part(PinState.class);
        members = local.part(Members.class);
        pings = local.part(PeerNames.class);
        changes = new WatchedPinListener(
                local.parts(), () -> !byCid.isEmpty(), cid -> watchesOf(cid).forEach(this::wake));
        local.parts().untilClosed(this::close);
    }

    /** As {@link org.pinion.spi.stored.PinStorage#watch}. */
    StatusMailbox watch(Cid cid, OwnTerms terms) {
        ContentWatch watch = new ContentWatch(context, cid, terms, this::wake, this::ended);
        synchronized (this) {
            if (open.size() >= MAX_WATCHES) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "cannot wait for " + cid + ": this peer has " + MAX_WATCHES
                                + " waits open, which is its limit; the pin stays, so wait for it again later");
            }
            open.add(watch);
        }
        if (!lane.executeAlways(() -> begin(watch))) {
            watch.mailbox().close();
        }
        return watch.mailbox();
    }

    /** Takes a holder's notification. */
    void changedAt(PeerId holder, List<Cid> cids) {
        lane.execute(() -> cids.forEach(
                cid -> watchesOf(cid).forEach(watch -> watch.copies().changedAt(holder))));
    }

    private void begin(ContentWatch watch) {
        reindex(watch, List.of(), watch.cids());
        changes.update();
        if (!sweeping) {
            sweeping = true;
            lane.schedule(SWEEP, this::sweep);
        }
        wake(watch);
    }

    private void ended(ContentWatch watch) {
        synchronized (this) {
            open.remove(watch);
            woken.remove(watch);
        }
        lane.executeAlways(() -> {
            reindex(watch, watch.cids(), List.of());
            watch.copies().clear();
        });
    }

    private void wake(ContentWatch watch) {
        synchronized (this) {
            if (open.contains(watch)) {
                woken.add(watch);
            }
        }
        planUpdate();
    }

    private void planUpdate() {
        if (updatePlanned.compareAndSet(false, true)) {
            lane.executeAlways(this::update);
        }
    }

    private void update() {
        updatePlanned.set(false);
        PinState pins = state.now();
        Members source = members.now();
        PeerNames heard = pings.now();
        if (!sweeping || pins == null || source == null || heard == null) {
            return;
        }
        if (membersListener == null) {
            membersListener = source.listen(this::planUpdate);
        }
        PeerView peers = view(source.snapshot(), heard);
        boolean all = lastPeers == null || !lastPeers.isSameAs(peers);
        lastPeers = peers;
        for (ContentWatch watch : takeDue(all)) {
            List<Cid> before = watch.cids();
            watch.update(pins, peers);
            reindex(watch, before, watch.cids());
        }
    }

    private synchronized List<ContentWatch> takeDue(boolean all) {
        List<ContentWatch> due = List.copyOf(all ? open : woken);
        woken.clear();
        return due;
    }

    private PeerView view(MembershipSnapshot snapshot, PeerNames heard) {
        Instant now = context.local().executors().clock().instant();
        return new PeerView(
                snapshot,
                // A member whose first ping has arrived since the snapshot is among them too.
                heard.members().stream()
                        .filter(peer -> !snapshot.of(peer).online()
                                && heard.offlineSince(peer).isEmpty())
                        .collect(Collectors.toSet()),
                offline(snapshot, heard, now.minus(LATE_PING)::isBefore),
                offline(snapshot, heard, now.minus(MAX_OFFLINE)::isAfter),
                heard.live().stream()
                        .filter(peer -> !peer.ipfsUp())
                        .map(PeerNames.Member::peer)
                        .collect(Collectors.toSet()));
    }

    private static Set<PeerId> offline(MembershipSnapshot snapshot, PeerNames heard, Predicate<Instant> since) {
        return snapshot.peers().stream()
                .map(MemberState::peer)
                .filter(peer -> heard.offlineSince(peer).filter(since).isPresent())
                .collect(Collectors.toSet());
    }

    private void sweep() {
        lastPeers = null;
        sweeping = !byCid.isEmpty();
        changes.update();
        if (sweeping) {
            lane.schedule(SWEEP, this::sweep);
            planUpdate();
        } else if (membersListener != null) {
            membersListener.cancel();
            membersListener = null;
        }
    }

    private List<ContentWatch> watchesOf(Cid cid) {
        return byCid.getOrDefault(cid, List.of());
    }

    private void reindex(ContentWatch watch, List<Cid> before, List<Cid> after) {
        for (Cid cid : after) {
            if (!before.contains(cid)) {
                byCid.computeIfAbsent(cid, none -> new CopyOnWriteArrayList<>()).add(watch);
            }
        }
        for (Cid cid : before) {
            List<ContentWatch> watches = byCid.get(cid);
            if (!after.contains(cid) && watches != null && watches.removeIf(watch::equals) && watches.isEmpty()) {
                byCid.remove(cid);
            }
        }
    }

    private void close() {
        lane.closeNow();
        takeDue(true).forEach(watch -> watch.mailbox().close());
    }
}
