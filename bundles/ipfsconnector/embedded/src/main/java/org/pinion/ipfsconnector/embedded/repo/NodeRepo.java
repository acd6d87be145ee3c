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
package org.pinion.ipfsconnector.embedded.repo;

import java.time.Duration;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.DamageRegistry;
import org.pinion.ipfsconnector.embedded.blockstore.StorageLimit;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.pinning.PinWalk;
import org.pinion.ipfsconnector.embedded.pinning.Pinner;
import org.pinion.ipfsconnector.embedded.pinstore.PinHealth;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipfsconnector.embedded.pinstore.RepoVerifier;
import org.pinion.ipfsconnector.embedded.providing.ProvideJobs;
import org.pinion.ipfsconnector.embedded.providing.ProvideSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.informer.internal.InformerTicks;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/** The node's repository in one datastore: its blocks and pins, and the objects that maintain them. */
public record NodeRepo(Datastore datastore, Blockstore blocks, PinStore pins, PinHealth health, Pinner pinner)
        implements ProvideSource {
    public static NodeRepo open(
            Datastore datastore,
            DamageRegistry damage,
            StorageLimit limit,
            Duration pinTimeout,
            Executors executors,
            IpfsNetwork network,
            InformerTicks ticks,
            ProvideJobs provider) {
        Blockstore blocks = new Blockstore(datastore, limit, damage, executors::nanoTime, network::haveNewBlock);
        PinStore pins = new PinStore(datastore, blocks.garbage()::mayHaveGrown);
        PinWalk.Watch watch = new PinWalk.Watch(pinTimeout, executors::nanoTime, network);
        PinHealth health = new PinHealth(blocks, pins, executors.clock());
        Pinner pinner = new Pinner(blocks, pins, health, network, watch, ticks, provider);
        return new NodeRepo(datastore, blocks, pins, health, pinner);
    }

    DamageRegistry damage() {
        return blocks.damage();
    }

    public RepoVerifier verifier() {
        return new RepoVerifier(blocks, health);
    }

    /** The recorded pin status of a CID, regardless of damage. */
    public IpfsPinStatus recordedStatus(Cid root) {
        Integer depth = pins.depth(root);
        return depth == null ? IpfsPinStatus.UNPINNED : pins.status(root, depth);
    }
}
