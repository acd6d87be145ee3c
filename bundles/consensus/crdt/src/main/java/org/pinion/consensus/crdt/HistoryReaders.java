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
package org.pinion.consensus.crdt;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * The peers that cannot use snapshots and so need the whole history: those of IPFS Cluster, including followers. They are recognized by
 * their pings and kept in a table of the cluster records, so that they also count while they are offline, and on peers that join later.
 * Thread-safe; all methods but {@link #update} return at once.
 */
final class HistoryReaders {
    private static final Table<byte[]> TABLE = Table.of(
                    "history-readers", RowCodec.<byte[]>of(value -> value, (key, value) -> value))
            .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, false));
    private static final int MAX_PEERS = 4096;

    /** Keys of a ping that only Pinion sends. */
    private static final List<String> OWN_KEYS = List.of("\"role\":", "\"run\":");

    private final TableRows<byte[]> rows;

    /** Whether each peer is a reader, as far as the table may not say so yet. Guarded by this. */
    private final Map<PeerId, Boolean> pings = new BoundedMap<>(MAX_PEERS, true);

    private volatile Set<PeerId> known = Set.of();

    HistoryReaders(Parts parts) {
        rows = TABLE.open(parts);
    }

    /** Notes a ping, and returns whether {@link #update} has something new to look at. */
    synchronized boolean heard(Metric ping) {
        Boolean reader = OWN_KEYS.stream().noneMatch(ping.value()::contains);
        return !reader.equals(pings.put(ping.peer(), reader)) && !reader.equals(known.contains(ping.peer()));
    }

    /** The result of the last {@link #update}. */
    Set<PeerId> known() {
        return known;
    }

    /** Has the next {@link #update} drop the known readers, unless they ping again. */
    synchronized void forget() {
        known.forEach(peer -> pings.put(peer, false));
    }

    private synchronized Map<PeerId, Boolean> lastPings() {
        return Map.copyOf(pings);
    }

    /** Records the readers that were heard, drops those that were upgraded or forgotten, and returns the rest. */
    SortedSet<PeerId> update() {
        Set<PeerId> stored = stored();
        SortedSet<PeerId> readers = new TreeSet<>(stored);
        Map<PeerId, Boolean> heard = lastPings();
        heard.forEach((peer, reader) -> {
            if (!reader) {
                readers.remove(peer);
            } else if (readers.size() < MAX_PEERS) {
                readers.add(peer);
            }
        });

        known = Set.copyOf(readers);
        if (rows.unwritable().isEmpty()) {
            readers.stream()
                    .filter(peer -> !stored.contains(peer))
                    .forEach(peer -> rows.put(peer.toString(), new byte[0]));
            stored.stream().filter(peer -> !readers.contains(peer)).forEach(peer -> rows.delete(peer.toString()));
            // An old ping must not undo what another peer writes later.
            synchronized (this) {
                heard.forEach(pings::remove);
            }
        }
        return readers;
    }

    private Set<PeerId> stored() {
        return Set.copyOf(rows.keys("").map(PeerId::parse).take(MAX_PEERS));
    }
}
