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
package org.pinion.ipfsconnector.embedded;

import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.DamageRegistry;
import org.pinion.ipfsconnector.embedded.blockstore.StorageLimit;
import org.pinion.ipfsconnector.embedded.gc.GarbageCollector;
import org.pinion.ipfsconnector.embedded.gc.LiveBlockMarker;
import org.pinion.ipfsconnector.embedded.pinstore.PinHealth;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/** The storage classes of a node without its network. */
public final class TestStores {
    private TestStores() {}

    public static Blockstore blocks(Datastore store, LongSupplier nanoTime) {
        InstantSource clock = InstantSource.system();
        DamageRegistry damage = new DamageRegistry(store, clock, DamageRegistry.Listener.NONE);
        return new Blockstore(store, new StorageLimit(Long.MAX_VALUE, clock), damage, nanoTime, cid -> {});
    }

    public static PinHealth health(Blockstore blocks, PinStore pins) {
        return new PinHealth(blocks, pins, InstantSource.system());
    }

    /** Collects garbage with so much memory for marks; returns the number of results. */
    public static long collect(Blockstore blocks, long markBits) {
        Function<Cid, byte[]> nobody = cid -> {
            throw new ClusterException(ErrorCode.TIMEOUT, "nobody has " + cid);
        };
        LiveBlockMarker.Limits limits = new LiveBlockMarker.Limits(System::nanoTime, Duration.ofMinutes(1), markBits);
        long removed = 0;
        LiveBlockMarker marker =
                new LiveBlockMarker(blocks, health(blocks, new PinStore(blocks.datastore())), nobody, limits);
        try (GarbageCollector garbage = new GarbageCollector(blocks, marker, GarbageCollector.Skip.NEVER)) {
            while (garbage.next() != null) {
                removed++;
            }
        }
        return removed;
    }

    /** Deletes the index of the pins, which the next start builds again. */
    public static void dropPinIndex(Datastore store) {
        store.write(
                new WriteBatch().deleteRange(Space.NODE, new byte[] {'m'}, new byte[] {'n'}),
                Datastore.Durability.LATER);
    }
}
