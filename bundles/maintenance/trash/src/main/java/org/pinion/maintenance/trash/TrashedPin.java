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
package org.pinion.maintenance.trash;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.toolkit.internal.TrashEntry;

/**
 * What the peers together know of a removed pin. The times are in milliseconds since the epoch.
 *
 * @param pin the pin as it was before its removal
 * @param unpinnedMillis when the first peer learned of the unpin
 * @param expiresMillis when the last copy expires, or the last entry if there is no copy
 * @param bytes the size of one copy; negative if unknown
 * @param holders the peers whose IPFS nodes have the content pinned
 */
record TrashedPin(Pin pin, long unpinnedMillis, long expiresMillis, long bytes, List<PeerId> holders) {
    TrashedPin {
        holders = List.copyOf(holders);
    }

    /** Combines the entries of two peers. If one of them missed a change of the pin, the newer pin counts, unless it would give up a copy. */
    TrashedPin merge(TrashedPin other) {
        int order = created().compareTo(other.created());
        TrashedPin newer = holdsMoreThan(other) || (order >= 0 && !other.holdsMoreThan(this)) ? this : other;
        long unpinned = order == 0 ? Math.min(unpinnedMillis, other.unpinnedMillis) : newer.unpinnedMillis;
        List<TrashedPin> held = Stream.of(this, other)
                .filter(one -> !one.holders.isEmpty() && (one.pin.maxDepth() != 0 || newer.pin.maxDepth() == 0))
                .toList();
        long expires = held.stream()
                .mapToLong(TrashedPin::expiresMillis)
                .max()
                .orElse(Math.max(expiresMillis, other.expiresMillis));
        return new TrashedPin(
                newer.pin,
                unpinned,
                expires,
                Math.max(bytes, other.bytes),
                held.stream().flatMap(one -> one.holders.stream()).toList());
    }

    private boolean holdsMoreThan(TrashedPin other) {
        return !holders.isEmpty() && !TrashEntry.covers(other.pin, pin);
    }

    private Instant created() {
        Instant created = pin.timestamp();
        return created == null ? Instant.EPOCH : created;
    }

    /**
     * The pin to restore: on the peers that still have the content, then on its former peers that are members.
     *
     * @param now a pin that expired by then loses its expiry
     */
    Pin restored(Collection<PeerId> members, Instant now) {
        Pin restored = pin.isExpired(now)
                ? pin.withOptions(pin.options().toBuilder().expireAt(null).build())
                : pin;
        if (pin.isEverywhere() || pin.type() == PinType.META) {
            return restored;
        }
        List<PeerId> former = pin.allocations();
        List<PeerId> peers = Stream.of(
                        former.stream().filter(holders::contains),
                        holders.stream(),
                        former.stream().filter(members::contains))
                .flatMap(some -> some)
                .distinct()
                .limit(Math.max(1, pin.options().replicationMax()))
                .toList();
        return peers.isEmpty() ? restored : restored.withAllocations(peers);
    }
}
