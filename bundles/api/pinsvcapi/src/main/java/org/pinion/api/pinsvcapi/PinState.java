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
package org.pinion.api.pinsvcapi;

import java.util.Collection;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.TrackerStatus;

/** The specification's states of a pin. */
enum PinState {
    QUEUED,
    PINNING,
    PINNED,
    FAILED;

    private static final Set<TrackerStatus> ERRORS = EnumSet.of(
            TrackerStatus.CLUSTER_ERROR,
            TrackerStatus.PIN_ERROR,
            TrackerStatus.UNPIN_ERROR,
            TrackerStatus.UNEXPECTEDLY_UNPINNED);
    /** A sharded pin is held as its shards. */
    private static final Set<TrackerStatus> HELD = EnumSet.of(TrackerStatus.PINNED, TrackerStatus.SHARDED);

    /** The text in JSON and queries. */
    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Optional<PinState> ofText(String text) {
        for (PinState state : values()) {
            if (state.text().equals(text)) {
                return Optional.of(state);
            }
        }
        return Optional.empty();
    }

    /**
     * The cluster's answer to "what about this pin": an error anywhere is a failure, then what is still to come, then
     * pinned. That order is IPFS Cluster's. An offline holder is a failure only if no other has the pin. Empty when no peer has it, or had to.
     *
     * @param isStored whether the others are enough; asked only if some holder is offline or the pin is sharded, since all have the pin otherwise
     */
    static Optional<PinState> of(Collection<PeerPinStatus> peers, BooleanSupplier isStored) {
        boolean isAnyOffline = peers.stream().anyMatch(PeerPinStatus::isOffline);
        Set<TrackerStatus> seen = EnumSet.noneOf(TrackerStatus.class);
        peers.stream().filter(peer -> !peer.isOffline()).forEach(peer -> seen.add(peer.status()));
        if (seen.stream().anyMatch(ERRORS::contains)) {
            return Optional.of(FAILED);
        }
        if (seen.contains(TrackerStatus.PIN_QUEUED)) {
            return Optional.of(QUEUED);
        }
        if (seen.contains(TrackerStatus.PINNING)) {
            return Optional.of(PINNING);
        }
        if (seen.stream().anyMatch(HELD::contains)) {
            return Optional.of((!isAnyOffline && !isSharded(peers)) || isStored.getAsBoolean() ? PINNED : PINNING);
        }
        return isAnyOffline ? Optional.of(FAILED) : Optional.empty();
    }

    /** Whether the peers report the root of sharded content, which says nothing about the copies of its shards. */
    static boolean isSharded(Collection<PeerPinStatus> peers) {
        return peers.stream().anyMatch(peer -> peer.status() == TrackerStatus.SHARDED);
    }
}
