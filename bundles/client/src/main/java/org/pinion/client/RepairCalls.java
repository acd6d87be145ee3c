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
package org.pinion.client;

import java.util.List;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.repair.PeerState;
import org.pinion.json.model.repair.RepairPause;
import org.pinion.json.model.repair.RepairStatus;

/**
 * Shows and pauses the repair of copies, and drains and retires peers. See {@link ClusterTopics} for threads and
 * errors.
 */
public final class RepairCalls {
    private final DocumentCalls calls;

    RepairCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** What the replica controller is doing. */
    public RepairStatus status() {
        return calls.request("GET", "/repair").one(RepairStatus.class);
    }

    /** Starts no more repairs, drains or rebalance moves. */
    public RepairPause pause() {
        return calls.request("POST", "/repair/pause").one(RepairPause.class);
    }

    /** Ends a pause of the moves. */
    public RepairPause resume() {
        return calls.request("POST", "/repair/resume").one(RepairPause.class);
    }

    /** The states of the peers, with the progress of drains. */
    public List<PeerState> peers() {
        return calls.request("GET", "/repair/peers").list(PeerState.class);
    }

    /** Begins to move a peer's pins to other peers, and allocates no new ones to it. */
    public PeerState drain(PeerId peer) {
        return calls.request("POST", "/repair/peers/{peer}/drain", peer).last(PeerState.class);
    }

    /** As {@link #drain}, and returns when the peer is safe to remove. */
    public PeerState drainAndWait(PeerId peer, Consumer<? super PeerState> progress) {
        return calls.request("POST", "/repair/peers/{peer}/drain", peer)
                .with("wait", true)
                .await(PeerState.class, PeerState::safeToRemove, progress);
    }

    /** Gives a peer up, and begins to replace its copies at once. */
    public PeerState retire(PeerId peer) {
        return calls.request("POST", "/repair/peers/{peer}/retire", peer).last(PeerState.class);
    }

    /** As {@link #retire}, and returns when the peer is safe to remove. */
    public PeerState retireAndWait(PeerId peer, Consumer<? super PeerState> progress) {
        return calls.request("POST", "/repair/peers/{peer}/retire", peer)
                .with("wait", true)
                .await(PeerState.class, PeerState::safeToRemove, progress);
    }

    /** Makes a draining or retired peer active again. */
    public PeerState resumePeer(PeerId peer) {
        return calls.request("POST", "/repair/peers/{peer}/resume", peer).one(PeerState.class);
    }
}
