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
package org.pinion.itests.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;

/**
 * Checks that no peer pins content again for the requests that a Go peer's unpin has ended, whichever peers or bundles restart. It holds
 * until the next command for that content.
 */
final class GoUnpinInvariant {
    /** A peer that has heard no other clock for longer than this may take the removal of an expiring pin for its expiry. */
    private static final Duration CLOCK_WAIT = Duration.ofMinutes(4);

    /** A peer that has lacked the owners' records for longer than this may forget the removal. */
    private static final Duration RECORD_WAIT = Duration.ofMinutes(59);

    private final SimulatedCluster cluster;
    private final OwnerModel model;
    private final Map<Cid, Unpin> unpins = new HashMap<>();
    private boolean hadWrongClock;

    private record Unpin(OwnerModel.Command command, List<OwnerId> owners, boolean hadExpiry, Instant until) {}

    GoUnpinInvariant(SimulatedCluster cluster, OwnerModel model) {
        this.cluster = cluster;
        this.model = model;
    }

    /** Notes an unpin, with the versions that it removes. A removal close to the pin's expiry cannot be told from that expiry. */
    void unpinned(OwnerModel.Command command, PinVersions removed) {
        if (!removed.stored().isExpired(cluster.in(Duration.ofDays(1)))) {
            List<OwnerId> owners = removed.all().stream()
                    .flatMap(pin -> OwnerMarks.of(pin).listed().stream())
                    .toList();
            boolean hadExpiry = removed.stored().options().expireAt() != null;
            unpins.put(
                    removed.cid(),
                    new Unpin(command, owners, hadExpiry, cluster.in(hadExpiry ? CLOCK_WAIT : RECORD_WAIT)));
        }
    }

    /** It runs after every step. */
    void observe() {
        hadWrongClock |= cluster.peers.stream().anyMatch(peer -> !peer.clockOffset.isZero());
    }

    /** Returns what is wrong with a write that a peer is about to submit. */
    Optional<String> fault(PinWrite write) {
        observe();
        return Optional.ofNullable(unpins.get(write.pin().cid()))
                .filter(unpin -> write.read().stored() == null && model.decidesAlone(unpin.command))
                .filter(unpin ->
                        unpin.owners.containsAll(OwnerMarks.of(write.pin()).listed()))
                .filter(unpin -> cluster.now().isBefore(unpin.until) && !(unpin.hadExpiry && hadWrongClock))
                .map(unpin -> "undoes the unpin of a Go peer");
    }
}
