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
package org.pinion.client.catalogue.importing;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.TrackerStatus;

/**
 * How far a pin has arrived in the cluster, judged from its status. It has arrived when every reachable holder has pinned
 * it, and those are at least its minimum replication factor.
 *
 * @param state the verdict
 * @param lacking the reachable holders that have not pinned it
 * @param detail what is missing, for the report; empty if it has arrived
 */
record Arrival(State state, Set<PeerId> lacking, String detail) {
    /** The tracker retries failed pins, and a poll can miss the error between two attempts. */
    private static final int MAX_ATTEMPTS = 3;

    enum State {
        ARRIVED,
        /** A holder is fetching it; the peer's own {@code pin_timeout} bounds that. */
        FETCHING,
        /** A holder has queued it, or has not heard of it yet. */
        QUEUED,
        FAILED
    }

    /** Judges a status; {@code replicationMin} is consulted only if a holder is unreachable. */
    static Arrival of(GlobalPinInfo info, IntSupplier replicationMin) {
        int pinned = 0;
        boolean fetching = false;
        boolean queued = false;
        String failure = "";
        String unreachable = "";
        Set<PeerId> lacking = new HashSet<>();
        for (Map.Entry<PeerId, PeerPinStatus> peer : info.peers().entrySet()) {
            PeerPinStatus status = peer.getValue();
            switch (status.status()) {
                case PINNED, SHARDED -> pinned++;
                case REMOTE -> {}
                case CLUSTER_ERROR, UNDEFINED -> unreachable = describe(peer.getKey(), status);
                case PIN_ERROR, UNPIN_ERROR, UNEXPECTEDLY_UNPINNED -> {
                    failure = describe(peer.getKey(), status);
                    lacking.add(peer.getKey());
                }
                case PINNING, PIN_QUEUED, UNPINNED, UNPINNING, UNPIN_QUEUED -> {
                    fetching |= status.status() == TrackerStatus.PINNING && status.attemptCount() <= MAX_ATTEMPTS;
                    queued = true;
                    lacking.add(peer.getKey());
                }
            }
        }
        String copies = pinned + (pinned == 1 ? " copy" : " copies");
        if (!failure.isEmpty()) {
            return new Arrival(State.FAILED, lacking, copies + "; " + failure);
        }
        if (queued) {
            return new Arrival(
                    fetching ? State.FETCHING : State.QUEUED, lacking, copies + "; " + lacking.size() + " in progress");
        }
        if (pinned == 0 || (pinned < info.allocations().size() && pinned < replicationMin.getAsInt())) {
            return new Arrival(
                    State.FAILED,
                    lacking,
                    copies + "; " + (unreachable.isEmpty() ? "a holder is unreachable" : unreachable));
        }
        return new Arrival(State.ARRIVED, lacking, "");
    }

    private static String describe(PeerId peer, PeerPinStatus status) {
        return status.status().text() + " on " + (status.peername().isEmpty() ? peer : status.peername())
                + (status.error().isEmpty() ? "" : ": " + status.error());
    }
}
