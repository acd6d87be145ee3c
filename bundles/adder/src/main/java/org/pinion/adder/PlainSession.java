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
package org.pinion.adder;

import java.util.List;
import java.util.Optional;
import org.pinion.common.upload.UploadParams;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.adder.AddParams;

/** All blocks go to the same peers, and each root becomes one pin there. */
final class PlainSession implements Session {
    private final Ports ports;
    private final PinOptions options;
    private final boolean pins;
    private final RemoteLeases.Lookup lookup;
    private final IncrementalDelivery delivery;

    PlainSession(Ports ports, PinOptions options, AddParams params, RemoteLeases.Lookup lookup) {
        this.lookup = lookup;
        this.ports = ports;
        this.options = options;
        pins = !params.noPin();
        // The root of a CAR file can be anywhere in it.
        boolean pushesAhead = pins && params.local() && !params.format().equals("car");
        Delivery all = new Delivery(ports.router(), ports.destinations(), pushesAhead);
        delivery = new IncrementalDelivery(
                all, ports.destinations(), params.format().equals(UploadParams.INCREMENTAL));
    }

    @Override
    public List<Optional<RemoteLeases.Location>> locate(List<Cid> blocks) {
        return delivery.locate(blocks, lookup);
    }

    @Override
    public void put(Block block, long cumulativeBytes) {
        if (block.cid().multihash().code() != Multihash.IDENTITY) {
            delivery.put(block, cumulativeBytes);
        }
    }

    @Override
    public void keepAlive() {
        delivery.keepAlive();
    }

    @Override
    public List<PeerId> allocations() {
        return delivery.allocations();
    }

    @Override
    public List<PeerId> holders() {
        return delivery.holders();
    }

    @Override
    public boolean takesTreeBlocks() {
        return false;
    }

    @Override
    public void root(Cid cid) {
        delivery.root(cid);
    }

    @Override
    public void finish(List<Cid> roots) {
        delivery.finish();
        if (pins) {
            for (Cid root : roots) {
                ports.pinner().pin(Pin.of(root, options).withAllocations(delivery.allocations()));
            }
        }
    }

    @Override
    public void close() {
        delivery.close();
    }
}
