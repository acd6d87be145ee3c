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
package org.pinion.ipfsconnector.embedded.routing;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.DhtOptions;
import org.pinion.libp2p.api.PublicNetwork;
import org.pinion.libp2p.api.RecordStore;
import org.pinion.libp2p.api.Routings;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;

/**
 * Stores the records that the node's DHT server holds for other peers. A corrupt row counts as absent, because its
 * owner republishes it.
 */
public final class DhtRecordRows implements RecordStore {
    private final Supplier<@Nullable Datastore> store;

    /** The supplier returns null while the datastore is unavailable. */
    DhtRecordRows(Supplier<@Nullable Datastore> store) {
        this.store = store;
    }

    /** Returns routings that keep their records in the node's datastore. */
    public static Routings routings(Routings plain, RoutingChoice choice, Supplier<@Nullable Datastore> store) {
        boolean expectsWan = choice.bootstrap().stream().anyMatch(DhtRecordRows::isPublicBootstrap);
        DhtOptions options = new DhtOptions(new DhtRecordRows(store), expectsWan);
        return (host, settings) -> plain.open(host, settings, options);
    }

    /** A plain host name does not count, because containers on private networks have host names too. */
    private static boolean isPublicBootstrap(Multiaddr address) {
        return PublicNetwork.contains(address) || (address.has("dnsaddr") && PublicNetwork.mayResolve(address));
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        try {
            return NodeRows.DHT_RECORD.get(datastore(), key);
        } catch (CorruptDataException corrupt) {
            return null;
        }
    }

    @Override
    public List<Row> scan(byte[] from, byte[] to, int limit) {
        return CorruptDataException.skipIn(NodeRows.DHT_RECORD.scan(datastore(), from, to))
                .map(row -> new Row(row.key(), row.value()))
                .take(limit);
    }

    @Override
    public void write(List<byte[]> deleted, List<Row> stored) {
        // Other peers' records must not use up the disk's reserve, but expired ones can always be deleted.
        WriteBatch batch = new WriteBatch(deleted.isEmpty() ? Purpose.CONTENT : Purpose.MAKING_ROOM);
        deleted.forEach(key -> batch.delete(NodeRows.DHT_RECORD, key));
        stored.forEach(row -> batch.put(NodeRows.DHT_RECORD, row.key(), row.value()));
        datastore().write(batch, Durability.LATER);
    }

    private Datastore datastore() {
        Datastore current = store.get();
        if (current == null) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the datastore is unavailable");
        }
        return current;
    }
}
