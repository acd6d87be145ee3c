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

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.replica.PinOperation;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.replica.ReplicaStorage;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.maintenance.sizes.SizePreload;
import org.pinion.pintracker.common.TrackerPreload;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinState;
import org.pinion.state.PinStateComponent;
import org.pinion.state.ProtobufPinCodec;

/**
 * Writes the rows of completed pins into the store of a stopped peer, with the classes that write them in a running one: the CRDT's
 * history, the pin set, the node's pins, the tracker's rows and the sizes. Peers that get the same batches have the same history.
 */
final class PinPreload {
    private static final long PIN_BYTES =
            (long) NumberedFiles.root(0).data().length + NumberedFiles.leaf(0).data().length;

    private final ProtobufPinCodec codec = new ProtobufPinCodec();
    private final PeerId self;
    private final Blockstore blocks;
    private final Parts parts;
    private final Replica replica;
    private final PinStore node;
    private final TrackerPreload tracker;
    private final SizePreload sizes;

    /** The pin of one of the {@link NumberedFiles}. */
    record FilePin(int file, Pin pin) {}

    PinPreload(TestPeer peer, Blockstore blocks) {
        this.blocks = blocks;
        self = PeerId.parse(peer.id());
        TestServices services = new TestServices();
        services.put(Datastore.class, blocks.datastore());
        PinStateComponent state = new PinStateComponent(services.context(), new ManualExecutors());
        if (state.size() > 0) {
            throw new IllegalStateException(
                    "a load was interrupted; delete " + peer.folder().getParent());
        }
        services.put(PinState.class, state);
        services.put(PinChanges.class, state);
        replica = new Replica(new ReplicaStorage(blocks.datastore(), state, state, codec));
        node = new PinStore(blocks.datastore());
        parts = new Parts(services.context());
        ManualExecutors executors = new ManualExecutors();
        tracker = new TrackerPreload(parts, executors, self);
        sizes = new SizePreload(parts, executors);
    }

    /** The store and its pin set. */
    Parts parts() {
        return parts;
    }

    void write(List<FilePin> batch) {
        List<Pin> pins = batch.stream().map(FilePin::pin).toList();
        replica.commit(pins.stream()
                .map(pin -> new PinOperation(SetKey.of(pin.cid()), codec.encode(pin), new CompletableFuture<>()))
                .toList());
        List<FilePin> held =
                batch.stream().filter(one -> !one.pin().isRemote(self)).toList();
        pinOnNode(held);
        tracker.pinned(held.stream().map(FilePin::pin).toList(), System.currentTimeMillis());
        sizes.measured(pins, PIN_BYTES);
    }

    private void pinOnNode(List<FilePin> held) {
        Map<PinStore.Root, HeldBlocks> roots = new LinkedHashMap<>();
        for (FilePin one : held) {
            HeldBlocks reached = blocks.holds().open();
            blocks.holds().hold(reached, one.pin().cid());
            blocks.holds().hold(reached, NumberedFiles.leaf(one.file()).cid());
            roots.put(new PinStore.Root(one.pin().cid(), PinStore.ALL), reached);
        }
        // The node would otherwise remember each pin until the sync that ends the load.
        node.putNew(roots, cid -> false).forEach(cid -> node.beforeSync(cid).run());
        roots.values().forEach(HeldBlocks::closeUnused);
    }
}
