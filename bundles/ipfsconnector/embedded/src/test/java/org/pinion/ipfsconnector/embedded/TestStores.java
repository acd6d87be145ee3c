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
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;

/** The storage classes of a node without its network. */
final class TestStores {
    private TestStores() {}

    static Blockstore blocks(Datastore store, LongSupplier nanoTime) {
        InstantSource clock = InstantSource.system();
        Damage damage = new Damage(store, clock, Damage.Listener.NONE);
        return new Blockstore(store, new StorageLimit(Long.MAX_VALUE, clock), damage, nanoTime, cid -> {});
    }

    static PinHealth health(Blockstore blocks, Pins pins) {
        return new PinHealth(blocks, pins, InstantSource.system());
    }

    /** Collects garbage with so much memory for marks; returns the number of results. */
    static long collect(Blockstore blocks, long markBits) {
        Function<Cid, byte[]> nobody = cid -> {
            throw new ClusterException(ErrorCode.TIMEOUT, "nobody has " + cid);
        };
        Collector.Limits limits = new Collector.Limits(System::nanoTime, Duration.ofMinutes(1), markBits);
        long removed = 0;
        try (Collector garbage = new Collector(blocks, health(blocks, new Pins(blocks.datastore())), nobody, limits)) {
            while (garbage.next() != null) {
                removed++;
            }
        }
        return removed;
    }
}
