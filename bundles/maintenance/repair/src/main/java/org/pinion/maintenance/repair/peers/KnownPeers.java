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
package org.pinion.maintenance.repair.peers;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writing members that count for the majority although they may be offline. CRDT has no member list, so this one is
 * stored: a peer that restarts on the minority side of a partition must not take its side for the cluster. Not thread-safe.
 *
 * <pre>
 * META: maintenance/repair/peers = the IDs as text, separated by blanks
 * </pre>
 */
final class KnownPeers {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.repair");
    private static final byte[] KEY = "maintenance/repair/peers".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX_PEERS = 1000;

    private final Part<Datastore> store;
    private @Nullable Set<PeerId> peers;

    KnownPeers(Part<Datastore> store) {
        this.store = store;
    }

    Set<PeerId> get() {
        if (peers == null) {
            peers = read();
        }
        return peers;
    }

    private Set<PeerId> read() {
        try {
            byte[] row = store.get().get(Space.META, KEY);
            return row == null || row.length == 0
                    ? Set.of()
                    : Stream.of(new String(row, StandardCharsets.US_ASCII).split(" "))
                            .map(PeerId::parse)
                            .collect(Collectors.toUnmodifiableSet());
        } catch (CorruptDataException | IllegalArgumentException e) {
            LOG.warn("the list of known peers is unreadable and is begun again: {}", e.getMessage());
            return Set.of();
        }
    }

    void set(Set<PeerId> now) {
        Set<PeerId> bounded = now.stream().sorted().limit(MAX_PEERS).collect(Collectors.toUnmodifiableSet());
        if (bounded.equals(get())) {
            return;
        }
        peers = bounded;
        String text = bounded.stream().map(PeerId::toString).collect(Collectors.joining(" "));
        try {
            store.get()
                    .write(
                            new WriteBatch(Purpose.RECORDS)
                                    .put(Space.META, KEY, text.getBytes(StandardCharsets.US_ASCII)),
                            Datastore.Durability.LATER);
        } catch (ClusterException e) {
            LOG.debug("the list of known peers is stored at its next change: {}", e.getMessage());
        }
    }
}
