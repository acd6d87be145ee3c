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
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.informer.InformerTicks;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/** The node's repository in one datastore: its blocks and pins, and the objects that maintain them. */
record Storage(Datastore datastore, Blockstore blocks, Pins pins, PinHealth health, Pinner pinner) implements ProvideSource {
    static Storage open(
            Datastore datastore,
            Damage damage,
            long maxBytes, Duration pinTimeout,
            Executors executors,
            Network network,
            InformerTicks ticks,
            Announcements announcements) {
        StorageLimit limit = new StorageLimit(maxBytes, executors.clock());
        Blockstore blocks = new Blockstore(datastore, limit, damage, executors::nanoTime, network::haveNewBlock);
        Pins pins = new Pins(datastore);
        PinWalk.Watch watch = new PinWalk.Watch(pinTimeout, executors::nanoTime, network);
        PinHealth health = new PinHealth(blocks, pins, executors.clock());
        Pinner pinner = new Pinner(blocks, pins, health, network, watch, ticks, announcements);
        return new Storage(datastore, blocks, pins, health, pinner);
    }

    Damage damage() {
        return blocks.damage();
    }

    Verifier verifier() {
        return new Verifier(blocks, health);
    }

    /** The recorded pin status of a CID, regardless of damage. */
    IpfsPinStatus recordedStatus(Cid root) {
        Integer depth = pins.depth(root);
        return depth == null ? IpfsPinStatus.UNPINNED : pins.status(root, depth);
    }
}
