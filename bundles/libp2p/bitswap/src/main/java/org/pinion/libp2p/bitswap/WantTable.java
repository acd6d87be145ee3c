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
package org.pinion.libp2p.bitswap;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Decides whom to ask for which block. No clock, no I/O, no threads; {@code now} is a monotonic time in nanoseconds. What
 * is to be sent piles up in the {@link WantPeer}s.
 *
 * <p>Peers that delivered are asked for blocks directly, the least busy first, so that a DAG comes from all who have it.
 * When there are none, a {@link WantBroadcast} asks who has the block, and the first that says so is asked for it. A
 * peer that lacks it keeps the want and answers when it gets the block, unless another one is asked in its place.
 */
final class WantTable {
    static final Duration STALLED = Duration.ofSeconds(10);
    static final Duration REPEAT = Duration.ofSeconds(30);
    /** Wrong guesses after which a want is broadcast; each costs a round trip. */
    private static final int MAX_GUESSES = 2;
    /** Wants that are looked at for one that fits the room that came free. */
    private static final int MAX_SCAN = 32;
    /** One want in so many is also shown to a peer that has not delivered yet, to find more sources. */
    private static final int EXPLORE = 16;
    /** Withdrawn wants that are remembered for all peers that do not deliver; a broadcast leaves one with each. */
    private static final int MAX_WITHDRAWN_IN_ALL = 1 << 18;

    private final Map<Multihash, Wanted> wants = new LinkedHashMap<>();
    private final Map<PeerId, WantPeer> peers = new LinkedHashMap<>();
    private final WantBroadcast broadcast = new WantBroadcast(peers.values());
    private final Deque<Wanted> queue = new ArrayDeque<>();
    private int nextPriority = Integer.MAX_VALUE;
    private long serials;
    private int untilExplore = EXPLORE;

    // ---- wants ----

    /** Wants a block; nothing happens if it is wanted already. */
    void add(Cid cid, long now) {
        add(cid, null, now);
    }

    /** Wants a block that a peer likely has: that one is asked first. */
    void add(Cid cid, @Nullable PeerId likely, long now) {
        add(cid, likely, null, now);
    }

    /** Wants a block from the given sources only, unless they are null or another caller wants it from anybody. */
    void add(Cid cid, @Nullable PeerId likely, @Nullable Predicate<PeerId> sources, long now) {
        Multihash hash = cid.multihash();
        Wanted known = wants.get(hash);
        if (known != null) {
            if (known.sources != null) {
                known.sources = sources == null || sources.equals(known.sources) ? sources : known.sources.or(sources);
                known.lastSerial = 0;
            }
            return;
        }
        Wanted want = new Wanted(cid, nextPriority, likely, now);
        want.sources = sources;
        nextPriority = nextPriority == 1 ? Integer.MAX_VALUE : nextPriority - 1;
        wants.put(hash, want);
        place(want, now);
    }

    /** The block is not wanted any more: peers are told. */
    void cancel(Multihash hash, long now) {
        Wanted want = wants.remove(hash);
        if (want != null) {
            want.asked.forEach(peer -> peer.drop(want, true));
            want.asked.clear();
            fill(now);
        }
    }

    /** A peer delivered a block. False if it was not wanted. */
    boolean onBlock(PeerId from, Multihash hash, long now) {
        Wanted want = wants.remove(hash);
        WantPeer sender = peers.get(from);
        if (want == null) {
            if (sender != null) {
                sender.heard(now);
            }
            return false;
        }
        if (sender != null) {
            sender.delivered(now);
        }
        for (WantPeer peer : want.asked) {
            peer.drop(want, peer != sender);
        }
        want.asked.clear();
        fill(now);
        return true;
    }

    /**
     * Whether a block that is not wanted any more was asked for: several peers are asked who has a block, and each may send
     * it at once when it is small.
     */
    boolean wasAskedFor(PeerId from, Multihash hash) {
        WantPeer sender = peers.get(from);
        return sender != null && sender.answersWithdrawn(hash);
    }

    /** A peer has a block. */
    void onHave(PeerId from, Multihash hash, long now) {
        Wanted want = wants.get(hash);
        WantPeer peer = peers.get(from);
        if (peer == null) {
            return;
        }
        peer.heard(now);
        // the answer of a peer whose turn is over counts too
        if (want == null
                || !want.mayAsk(peer)
                || !(want.asked.contains(peer) || (peer.hasRoom() && peer.answersWithdrawn(hash)))) {
            return;
        }
        want.missing.remove(peer);
        peer.promising();
        if (want.from == peer) {
            want.promised = true;
        } else if (peer.hasRoom() && (want.from == null || want.isOverdueGuess(now))) {
            want.askHolder(peer, now);
        } else if (!want.holders.contains(peer)) {
            want.holders.add(peer);
            enqueue(want);
        }
    }

    /** A peer does not have a block. */
    void onDontHave(PeerId from, Multihash hash, long now) {
        Wanted want = wants.get(hash);
        WantPeer peer = peers.get(from);
        if (want == null || peer == null || !want.asked.contains(peer)) {
            return;
        }
        peer.disappointed(now);
        peer.park(hash);
        want.missing.add(peer);
        want.holders.remove(peer);
        if (want.from == peer) {
            want.from = null;
            place(want, now);
            if (want.from != null) {
                want.withdrawFrom(peer);
            }
            fill(now);
        }
    }

    // ---- peers ----

    /** A peer can be asked from now on. */
    void addPeer(PeerId id, boolean presences, long now) {
        if (peers.containsKey(id)) {
            return;
        }
        WantPeer peer = new WantPeer(id, ++serials, presences, now);
        peers.put(id, peer);
        for (Wanted want : wants.values()) {
            WantPeer from = want.from;
            if (from == null && !want.queued) {
                place(want, now);
            } else if (broadcast.isPreferred(peer) || (from != null && !from.good())) {
                // who was asked because there was nobody else may not have it
                WantBroadcast.ask(want, peer);
            }
        }
    }

    /** Marks a likely source, connected or not; it is asked for all that is missing. Calls are counted. */
    void prefer(PeerId id) {
        WantPeer peer = peers.get(id);
        // each pin prefers its origins anew, and they have had every broadcast since the first time
        if (broadcast.prefer(id) && peer != null) {
            wants.values().forEach(want -> WantBroadcast.ask(want, peer));
        }
    }

    /** Takes one call of {@link #prefer} back. */
    void unprefer(PeerId id) {
        broadcast.unprefer(id);
    }

    /** A peer is gone, or could not be sent to. */
    void removePeer(PeerId id, long now) {
        WantPeer peer = peers.remove(id);
        if (peer == null) {
            return;
        }
        // not only the wants on its list: it may have offered a block after its turn ended
        for (Wanted want : wants.values()) {
            want.asked.remove(peer);
            want.missing.remove(peer);
            want.rotation.remove(peer);
            want.holders.remove(peer);
            if (want.from == peer) {
                want.from = null;
                place(want, now);
            }
        }
        fill(now);
    }

    /** Sends a peer all its wants again, because some may have been lost. */
    void repeatTo(PeerId id) {
        WantPeer peer = peers.get(id);
        if (peer != null) {
            peer.hashes().stream().map(wants::get).filter(Objects::nonNull).forEach(peer::askAgain);
        }
    }

    // ---- placing ----

    /** Asks somebody for a want that nobody was asked to deliver, or queues it. */
    private void place(Wanted want, long now) {
        WantPeer likely = want.likely == null ? null : peers.get(want.likely);
        want.likely = null;
        if (likely != null && likely.hasRoom() && !want.asked.contains(likely)) {
            want.askForBlock(likely, now);
            return;
        }
        WantPeer holder = want.takeHolder();
        if (holder != null) {
            want.askHolder(holder, now);
            return;
        }
        if (want.missing.size() >= MAX_GUESSES && want.holders.isEmpty()) {
            broadcast.send(want);
            return;
        }
        boolean goodButFull = false;
        WantPeer best = null;
        for (WantPeer peer : peers.values()) {
            if ((peer.good() || peers.size() == 1)
                    && !want.missing.contains(peer)
                    && !want.asked.contains(peer)
                    && want.mayAsk(peer)) {
                goodButFull |= !peer.hasRoom();
                if (peer.hasRoom() && (best == null || peer.blocks() < best.blocks())) {
                    best = peer;
                }
            }
        }
        if (best != null) {
            want.askForBlock(best, now);
            explore(want);
        } else if (goodButFull || !want.holders.isEmpty()) {
            enqueue(want);
        } else {
            broadcast.send(want);
        }
    }

    private void explore(Wanted want) {
        if (peers.size() == 1 || --untilExplore > 0) {
            return;
        }
        untilExplore = EXPLORE;
        for (WantPeer peer : peers.values()) {
            if (!peer.good() && peer.presences && peer.hasRoomForHave() && want.mayAsk(peer) && want.asked.add(peer)) {
                peer.ask(want, false);
                return;
            }
        }
    }

    private void enqueue(Wanted want) {
        if (!want.queued && want.from == null) {
            want.queued = true;
            queue.add(want);
            if (queue.size() > 2 * wants.size() + MAX_SCAN) {
                queue.removeIf(old -> wants.get(old.hash) != old);
            }
        }
    }

    /** Gives queued wants to peers that have room again. */
    private void fill(long now) {
        int failures = 0;
        int left = queue.size();
        while (failures < MAX_SCAN && left-- > 0 && peers.values().stream().anyMatch(WantPeer::hasRoom)) {
            Wanted want = queue.poll();
            if (want == null) {
                return;
            }
            want.queued = false;
            if (wants.get(want.hash) != want || want.from != null) {
                continue;
            }
            place(want, now);
            failures += want.queued ? 1 : 0;
        }
    }

    // ---- time ----

    /** Gives up peers that do not answer, and repeats what may be lost. To be called about once a second. */
    void tick(long now) {
        List<Wanted> stalled = new ArrayList<>();
        for (Wanted want : wants.values()) {
            if (want.isSilent(STALLED, now)) {
                stalled.add(want);
            } else if (!want.queued && now - want.askedAt > REPEAT.toNanos()) {
                want.askedAt = now;
                broadcast.repeat(want);
            } else if (!want.queued && (want.from == null || want.isOverdueGuess(now))) {
                widen(want, now);
            }
        }
        for (Wanted want : stalled) {
            WantPeer from = want.from;
            if (from == null) {
                continue;
            }
            from.stalled();
            if (peers.size() == 1) {
                want.askedAt = now;
                from.askAgain(want);
            } else {
                want.from = null;
                from.park(want.hash);
                place(want, now);
            }
        }
        fill(now);
        for (WantPeer peer : peers.values()) {
            if (!peer.good()) {
                peer.trimWithdrawn(MAX_WITHDRAWN_IN_ALL / peers.size());
            }
        }
    }

    /** Turns to further peers for a want that nobody is delivering. */
    private void widen(Wanted want, long now) {
        WantPeer holder = want.takeHolder();
        if (holder != null) {
            want.askHolder(holder, now);
            return;
        }
        // Peers that lack a block do not answer a broadcast. Parking lets newer wants take the room in their want
        // lists.
        for (WantPeer peer : want.asked) {
            if (peer != want.from) {
                peer.park(want.hash);
            }
        }
        broadcast.nextRound(want);
    }

    /** Something came from a peer, if only a part of a message. */
    void heard(PeerId id, long now) {
        WantPeer peer = peers.get(id);
        if (peer != null) {
            peer.heard(now);
        }
    }

    // ---- what there is ----

    boolean wants(Multihash hash) {
        return wants.containsKey(hash);
    }

    int size() {
        return wants.size();
    }

    Collection<WantPeer> peers() {
        return peers.values();
    }

    @Nullable
    WantPeer peer(PeerId id) {
        return peers.get(id);
    }
}
