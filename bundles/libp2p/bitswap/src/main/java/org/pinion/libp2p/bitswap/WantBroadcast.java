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

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Chooses the peers that are asked whether they have a block. Preferred peers and those that delivered are always asked. The
 * others take turns in the order in which they connected, so that every peer is asked in the end while the traffic and
 * memory of one want stay bounded. One thread.
 */
final class WantBroadcast {
    /** Ordinary peers that are newly asked for one want in one round. */
    static final int BATCH = 128;
    /** Ordinary peers that hold one want at a time; each has at least a full round to answer. */
    static final int WINDOW = 2 * BATCH;

    /** A live view of the connected peers, by rising {@link WantPeer#serial}. */
    private final Collection<WantPeer> peers;

    private final Map<PeerId, Integer> preferred = new HashMap<>();

    WantBroadcast(Collection<WantPeer> peers) {
        this.peers = peers;
    }

    /** Returns whether the peer was not preferred before. */
    boolean prefer(PeerId peer) {
        return preferred.merge(peer, 1, Integer::sum) == 1;
    }

    void unprefer(PeerId peer) {
        preferred.computeIfPresent(peer, (key, times) -> times == 1 ? null : times - 1);
    }

    boolean isPreferred(WantPeer peer) {
        return preferred.containsKey(peer.id);
    }

    /** Asks all likely sources, and the next ordinary peers as far as this round allows. */
    void send(Wanted want) {
        for (WantPeer peer : peers) {
            if (peer.good() || isPreferred(peer)) {
                ask(want, peer);
            } else if (peer.serial > want.lastSerial && want.askedThisRound < BATCH) {
                want.lastSerial = peer.serial;
                if (ask(want, peer)) {
                    want.askedThisRound++;
                    want.rotation.add(peer);
                }
            }
        }
        while (want.rotation.size() > WINDOW) {
            withdraw(want, want.rotation.remove());
        }
    }

    /** Begins the next round of a want that is still missing. */
    void nextRound(Wanted want) {
        want.askedThisRound = 0;
        send(want);
    }

    /** Repeats a want to the peers that hold it, and gives the others a new turn if all have had theirs. */
    void repeat(Wanted want) {
        // a peer's full want list may have dropped it
        want.asked.removeIf(peer -> !peer.hashes().contains(want.hash));
        want.missing.retainAll(want.asked);
        want.rotation.retainAll(want.asked);
        want.asked.forEach(peer -> peer.askAgain(want));
        if (want.askedThisRound < BATCH) {
            want.lastSerial = 0;
        }
        nextRound(want);
    }

    /** Asks a peer whether it has a block; false if it was asked before or has no room. */
    static boolean ask(Wanted want, WantPeer peer) {
        if (!peer.hasRoomForHave() || !want.mayAsk(peer) || !want.asked.add(peer)) {
            return false;
        }
        peer.ask(want, false);
        return true;
    }

    private void withdraw(Wanted want, WantPeer peer) {
        if (peer != want.from && !isPreferred(peer) && !want.holders.contains(peer) && want.asked.remove(peer)) {
            want.missing.remove(peer);
            peer.drop(want, true);
        }
    }
}
