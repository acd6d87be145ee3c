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
package org.pinion.itests.bench;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.ServiceLoader;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.DamageRegistry;
import org.pinion.ipfsconnector.embedded.blockstore.StorageLimit;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;

/** Opens the store of a stopped peer, which is the cheapest way to give it millions of blocks. */
final class PeerStore {
    private PeerStore() {}

    static Path dataFolder(TestPeer peer) {
        return peer.folder().resolve("pinion/data");
    }

    static OpenDatastore openStore(TestPeer peer) {
        return ServiceLoader.load(DatastoreFactory.class)
                .findFirst()
                .orElseThrow()
                .open(dataFolder(peer), Map.of("write.buffer.bytes", 1L << 30, "max.open.files", 1000));
    }

    static Blockstore blocks(OpenDatastore store) {
        InstantSource clock = InstantSource.system();
        DamageRegistry damage = new DamageRegistry(store, clock, DamageRegistry.Listener.NONE);
        return new Blockstore(store, new StorageLimit(Long.MAX_VALUE, clock), damage, () -> 0, cid -> {});
    }
}
