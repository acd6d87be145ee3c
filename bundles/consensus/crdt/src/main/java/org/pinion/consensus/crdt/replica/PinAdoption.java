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
package org.pinion.consensus.crdt.replica;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.DeltaBuilder;
import org.pinion.consensus.crdt.dag.DeltaCodec;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.replica.Replica.Written;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;

/** Adds pins that were imported without a DAG to the DAG. Confined to the replica's thread. */
final class PinAdoption {
    private static final int MAX_ADOPTED_AT_ONCE = 4096;
    /**
     * How many nodes of imported pins are written as siblings, so that peers can fetch them in parallel, before one
     * node links to them all.
     */
    private static final int MAX_SIDE_BY_SIDE = 256;

    private final Replica replica;
    private final PinState pins;
    private final PinCodec codec;

    PinAdoption(Replica replica, PinState pins, PinCodec codec) {
        this.replica = replica;
        this.pins = pins;
        this.codec = codec;
    }

    /** Adopts the next page of pins after the CID in {@code marker}, or from the beginning if it is empty. */
    Written adoptAfter(byte[] marker) {
        DeltaBuilder draft = new DeltaBuilder();
        @Nullable Cid last = null;
        int bytes = 0;
        int count = 0;
        boolean end = false;
        try (Cursor<Pin> cursor = pins.list(marker.length == 0 ? null : Cid.ofBytes(marker))) {
            while (count < MAX_ADOPTED_AT_ONCE && bytes < DeltaBuilder.MAX_DELTA_BYTES / 2) {
                Pin pin = cursor.next();
                if (pin == null) {
                    end = true;
                    break;
                }
                last = pin.cid();
                count++;
                SetKey key = SetKey.of(pin.cid());
                // A key with a value or a logged operation was changed after the import.
                if (replica.set().winner(key) == null && replica.operations().get(key) == null) {
                    Delta.Element element = Delta.Element.put(key, codec.encode(pin));
                    draft.put(element);
                    bytes += DeltaCodec.sizeIn(element);
                }
            }
            end = end || cursor.next() == null;
        }
        WriteBatch batch = new WriteBatch();
        if (end || last == null) {
            batch.delete(CrdtRows.ADOPTED);
        } else {
            batch.put(CrdtRows.ADOPTED, last.bytes());
        }
        boolean together = end || replica.heads().cids().size() >= MAX_SIDE_BY_SIDE;
        return together ? replica.write(draft, batch) : writeSibling(draft, batch);
    }

    /** Writes a draft of new keys as a node without links. */
    private Written writeSibling(DeltaBuilder draft, WriteBatch batch) {
        List<Cid> nodes = new ArrayList<>();
        for (Delta delta : draft.deltas(1)) {
            DagNode node = DagNode.create(List.of(), delta);
            replica.heads().add(batch, node.hash(), delta.priority());
            replica.set().stage(batch, node);
            nodes.add(node.cid());
        }
        replica.write(batch, Durability.SYNC);
        return new Written(nodes, List.of());
    }
}
