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
import java.time.Instant;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.AgreedClock;
import org.pinion.cluster.owners.OwnerSources;
import org.pinion.cluster.placement.WorkSharing;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.PinIndexes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one expiry job, for pins and for owners of every kind. It acts only on the agreed time. Blocks; any thread. */
final class PinExpiry {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final Executors executors;
    private final Part<PinIndexes> indexes;
    private final WorkSharing sharing;
    private final AgreedClock clock;
    private final OwnerSources sources;
    private final OwnerReconciler reconciler;

    PinExpiry(LocalPeer peer, OwnerSources sources, OwnerReconciler reconciler) {
        executors = peer.executors();
        indexes = peer.part(PinIndexes.class);
        sharing = new WorkSharing(peer);
        clock = new AgreedClock(peer);
        this.sources = sources;
        this.reconciler = reconciler;
    }

    /** Ends the expired owners that this peer is responsible for, and all that expired more than {@code patience} ago. */
    void endOwners(Duration patience) {
        reconciler.agreedTime().ifPresent(now -> {
            Predicate<Cid> mine = sharing.mine(Set.of());
            for (OwnerSource source : sources.all()) {
                source.expire(now, mine);
                source.expire(now.minus(patience), any -> true);
            }
        });
    }

    /** Does the same for pins. */
    void removePins(Duration patience, BooleanSupplier stopped) {
        PinIndexes index = indexes.now();
        if (index == null || !reconciler.isActive()) {
            return;
        }
        Instant now = reconciler.agreedTime().orElse(null);
        try (Cursor<Pin> expired = index.expiredBefore(
                        now == null ? executors.clock().instant() : now)
                .filter(pin -> !ShardedPins.isPart(pin))) {
            if (now == null) {
                if (clock.now().isEmpty() && expired.next() != null) {
                    LOG.warn(
                            "expired pins stay until this peer can compare its clock with one of {}; run \"peers retire\" for those that are gone for good",
                            clock.otherWriters());
                }
                return;
            }
            Predicate<Cid> mine = sharing.mine(Set.of());
            for (Pin pin = expired.next(); pin != null && !stopped.getAsBoolean(); pin = expired.next()) {
                if (pin.isExpired(now.minus(patience)) || mine.test(pin.cid())) {
                    remove(pin.cid());
                }
            }
        }
    }

    private void remove(Cid cid) {
        try {
            BlockingWaits.awaitWrite(reconciler.adjust(cid));
        } catch (ClusterException e) {
            LOG.warn("expired {} cannot be unpinned: {}", cid, e.getMessage());
        }
    }
}
