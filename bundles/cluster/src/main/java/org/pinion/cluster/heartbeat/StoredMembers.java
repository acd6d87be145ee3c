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

import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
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

    static StoredMembers read(Datastore store) {
        try {
            StoredMembers stored = ROW.getOr(store, NONE);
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

    void write(Datastore store) {
        store.write(new WriteBatch(Purpose.RECORDS).put(ROW, this), Datastore.Durability.LATER);
    }
}
