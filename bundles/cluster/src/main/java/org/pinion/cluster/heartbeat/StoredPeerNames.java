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
package org.pinion.cluster.heartbeat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the names of other peers, so that a stopped peer keeps its name across a restart of this one. Any thread.
 *
 * <pre>
 * META: cluster/names = one line for each peer, the oldest first: its ID, a blank, and its URL-encoded name
 * </pre>
 */
final class StoredPeerNames {
    static final int MAX_PEERS = 256;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final byte[] KEY = "cluster/names".getBytes(UTF_8);
    private static final int MAX_NAME_LENGTH = 256;

    private final Part<Datastore> store;
    private final Workers workers;
    private final Predicate<PeerId> isAlive;

    /** What the row holds; null until it has been read. It is replaced, never modified. */
    private volatile @Nullable Map<PeerId, String> names;

    /** Creates a store that makes space for a new name only by dropping that of a peer which is not alive. */
    StoredPeerNames(LocalPeer peer, Predicate<PeerId> isAlive) {
        store = peer.part(Datastore.class);
        workers = peer.workers();
        this.isAlive = isAlive;
    }

    /** Returns the stored name, or an empty string. The first call reads the datastore. */
    String get(PeerId peer) {
        try {
            return names == null && store.now() == null ? "" : all().getOrDefault(peer, "");
        } catch (ClusterException e) {
            return "";
        }
    }

    /** Stores a new or changed name in the background. If that fails, the peer's next ping repeats it. */
    void put(PeerId peer, String name) {
        Map<PeerId, String> known = names;
        boolean isNew = known == null || !name.equals(known.get(peer));
        if (isNew && !name.isEmpty() && name.length() <= MAX_NAME_LENGTH && store.now() != null) {
            workers.call("too many names are being stored", () -> write(peer, name))
                    .exceptionally(failure -> {
                        LOG.debug("the name of {} was not stored: {}", peer, failure.getMessage());
                        return false;
                    });
        }
    }

    private synchronized boolean write(PeerId peer, String name) {
        Map<PeerId, String> next = new LinkedHashMap<>(all());
        if (name.equals(next.put(peer, name))) {
            return false;
        }
        if (next.size() > MAX_PEERS) {
            PeerId dropped =
                    next.keySet().stream().filter(isAlive.negate()).findFirst().orElse(peer);
            if (dropped.equals(peer)) {
                return false;
            }
            next.remove(dropped);
        }
        save(next);
        return true;
    }

    /** The peers whose names are stored. */
    Set<PeerId> peers() {
        return names == null && store.now() == null ? Set.of() : all().keySet();
    }

    synchronized void remove(PeerId peer) {
        if (peers().contains(peer)) {
            Map<PeerId, String> next = new LinkedHashMap<>(all());
            next.remove(peer);
            save(next);
        }
    }

    private void save(Map<PeerId, String> next) {
        StringBuilder row = new StringBuilder();
        next.forEach((id, text) -> row.append(id)
                .append(' ')
                .append(URLEncoder.encode(text, UTF_8))
                .append('\n'));
        store.get()
                .write(
                        new WriteBatch(Purpose.RECORDS)
                                .put(Space.META, KEY, row.toString().getBytes(UTF_8)),
                        Datastore.Durability.LATER);
        names = next;
    }

    private Map<PeerId, String> all() {
        Map<PeerId, String> known = names;
        return known != null ? known : load();
    }

    private synchronized Map<PeerId, String> load() {
        Map<PeerId, String> known = names;
        if (known == null) {
            known = read();
            names = known;
        }
        return known;
    }

    private Map<PeerId, String> read() {
        Map<PeerId, String> read = new LinkedHashMap<>();
        try {
            byte[] row = store.get().get(Space.META, KEY);
            for (String line :
                    new String(row == null ? new byte[0] : row, UTF_8).lines().toList()) {
                int blank = Math.max(0, line.indexOf(' '));
                read.put(PeerId.parse(line.substring(0, blank)), URLDecoder.decode(line.substring(blank + 1), UTF_8));
            }
        } catch (CorruptDataException | IllegalArgumentException e) {
            LOG.warn("the stored names of the peers are unreadable and are learned again: {}", e.getMessage());
        }
        return read;
    }
}
