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
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.CorruptDataException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The local copy of the {@link MemberList}, which serves before the cluster records open and where there are none. Both maps have peer IDs as their keys. */
record StoredMembers(Map<String, KnownPeer> peers, Map<String, MemberTables.Removal> removals) {
    static final StoredMembers NONE = new StoredMembers(Map.of(), Map.of());

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final SingleRow<StoredMembers> ROW = SingleRow.derived(
            Space.META,
            "cluster/members",
            Documents.columnCodec(StoredMembers.class),
            "the local copy of the member list");

    private static final SingleRow<String> EARLIER_NAMES = SingleRow.derived(
            Space.META,
            "cluster/names",
            ColumnCodec.TEXT.describedAs("a line for each peer: ID, blank, URL-encoded name"),
            "the members as earlier releases stored them");

    private static final SingleRow<String> EARLIER_WRITERS = SingleRow.derived(
            Space.META,
            "maintenance/repair/peers",
            ColumnCodec.TEXT.describedAs("peer IDs, separated by blanks"),
            "the writers as earlier releases stored them");

    static StoredMembers read(Datastore store) {
        try {
            StoredMembers stored = Objects.requireNonNullElseGet(ROW.get(store), () -> readEarlier(store));
            stored.peers.keySet().forEach(PeerId::parse);
            stored.removals.keySet().forEach(PeerId::parse);
            return stored;
        } catch (CorruptDataException | IllegalArgumentException e) {
            LOG.warn(
                    "the local copy of the member list is unreadable, and is rebuilt from records and pings: {}",
                    e.getMessage());
            return NONE;
        }
    }

    private static StoredMembers readEarlier(Datastore store) {
        Map<String, KnownPeer> peers = new TreeMap<>();
        EARLIER_WRITERS.getOr(store, "").replace(' ', '\n').lines().forEach(id -> peers.put(id, KnownPeer.UNKNOWN));
        EARLIER_NAMES.getOr(store, "").lines().forEach(line -> {
            int blank = Math.max(0, line.indexOf(' '));
            peers.put(
                    line.substring(0, blank),
                    new KnownPeer(URLDecoder.decode(line.substring(blank + 1), UTF_8), "", false, null));
        });
        return new StoredMembers(peers, Map.of());
    }

    void write(Datastore store) {
        store.write(
                new WriteBatch(Purpose.RECORDS)
                        .put(ROW, this)
                        .delete(EARLIER_NAMES)
                        .delete(EARLIER_WRITERS),
                Datastore.Durability.LATER);
    }
}
