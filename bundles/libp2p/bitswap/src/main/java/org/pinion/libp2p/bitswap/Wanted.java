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
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;

/** A block that we want, and who was asked for it. One thread. */
final class Wanted {
    /** How long a silent peer that was only guessed to have a block keeps the others from being asked. */
    private static final Duration GUESS_TIMEOUT = Duration.ofSeconds(2);

    final Cid cid;
    final Multihash hash;
    final int priority;
    /** Peers that know that we want it, or will be told. */
    final Set<WantPeer> asked = new HashSet<>(4);
    /** Peers that said they have it and were not asked for the block yet. */
    final Deque<WantPeer> holders = new ArrayDeque<>(2);
    /** Peers that said they do not have it. */
    final Set<WantPeer> missing = new HashSet<>(2);
    /** The peer that was asked for the block itself. */
    @Nullable
    WantPeer from;
    /** Whether {@link #from} said that it has the block; otherwise it is a guess. */
    boolean promised;
    /** Ordinary peers that hold the want for their turn, the longest first. */
    final Deque<WantPeer> rotation = new ArrayDeque<>(0);
    /** The serial of the last ordinary peer that had its turn. */
    long lastSerial;
    /** Ordinary peers that were asked in this round. */
    int askedThisRound;

    /** Who is asked first, when it is there; null = nobody more than others. */
    @Nullable
    PeerId likely;
    /** The only peers that may be asked; null = all. */
    @Nullable
    Predicate<PeerId> sources;

    /** When something was last asked. */
    long askedAt;
    /** Whether it waits for a peer with room. */
    boolean queued;

    Wanted(Cid cid, int priority, @Nullable PeerId likely, long now) {
        this.cid = cid;
        this.hash = cid.multihash();
        this.priority = priority;
        this.likely = likely;
        this.askedAt = now;
    }

    boolean mayAsk(WantPeer peer) {
        return sources == null || sources.test(peer.id);
    }

    /** Removes and returns a holder that has room for a request, if there is one. */
    @Nullable
    WantPeer takeHolder() {
        for (WantPeer peer : holders) {
            if (peer.hasRoom()) {
                holders.remove(peer);
                return peer;
            }
        }
        return null;
    }

    /** Asks a peer for the block on a guess. */
    void askForBlock(WantPeer peer, long now) {
        from = peer;
        promised = false;
        asked.add(peer);
        holders.remove(peer);
        askedAt = now;
        peer.ask(this, true);
    }

    /** Asks a peer that said it has the block. A peer that was asked before keeps the want. */
    void askHolder(WantPeer peer, long now) {
        if (from != null) {
            from.park(hash);
        }
        askForBlock(peer, now);
        promised = true;
    }

    /**
     * Cancels the request at a peer that lacks the block. Holders of a new pin fetch it at the same time, so that peer would soon send a
     * duplicate. The next broadcast includes it again.
     */
    void withdrawFrom(WantPeer peer) {
        asked.remove(peer);
        rotation.remove(peer);
        lastSerial = Math.min(lastSerial, peer.serial - 1);
        peer.drop(this, true);
    }

    boolean isOverdueGuess(long now) {
        return !promised && isSilent(GUESS_TIMEOUT, now);
    }

    /** Whether the peer that is to deliver has sent nothing at all for that time. */
    boolean isSilent(Duration time, long now) {
        return from != null && Math.min(now - askedAt, now - from.heardAt()) > time.toNanos();
    }
}
