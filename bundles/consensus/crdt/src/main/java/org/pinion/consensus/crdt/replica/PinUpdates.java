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

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.DeltaMerge;
import org.pinion.consensus.crdt.store.OperationLog;
import org.pinion.consensus.crdt.store.SetView.Winner;
import org.pinion.consensus.crdt.store.StoredSet;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.PinStateWriter;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.toolkit.internal.RemovedPins;
import org.pinion.toolkit.internal.RemovedSharedPins;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the pin set consistent with the CRDT set by staging pin changes in the same batch. Not thread-safe. */
final class PinUpdates {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");

    private final PinState pins;
    private final PinStateWriter writer;
    private final PinCodec codec;
    private final StoredSet set;
    private final OperationLog operations;
    private final VersionedPins versions;
    private Mode mode = Mode.ALL;

    /** How a merge updates the pins. */
    enum Mode {
        /** Applies every change, except for keys whose latest operation is still in the log. */
        ALL,
        /** Like {@link #ALL}, but unpins are deferred, because a node that is still missing may restore the pin. */
        CATCHING_UP,
        /** Applies only the differences, because the logged operations already updated the pins. */
        DIFFERENT,
        /** Applies nothing, because the node was derived from the pins. */
        NONE
    }

    PinUpdates(ReplicaStorage storage, StoredSet set, OperationLog operations, VersionedPins versions) {
        this.versions = versions;
        pins = storage.pins();
        writer = storage.writer();
        codec = storage.codec();
        this.set = set;
        this.operations = operations;
    }

    void mode(Mode newMode) {
        mode = newMode;
    }

    /** Stages the pin changes that result from merging a node, and adds them to {@code changes}. */
    void apply(WriteBatch batch, DagNode node, DeltaMerge.Outcome outcome, List<PinChange> changes) {
        apply(
                batch,
                outcome.winners(),
                (key, winner) -> winner.block().equals(node.hash()) && !set.isRetained(key, winner.block())
                        ? node.delta().elements().get(winner.index()).value()
                        : set.value(key, winner),
                changes);
    }

    /** Stages the pin changes for new winning elements, whose bytes {@code values} supplies. */
    void apply(
            WriteBatch batch,
            Map<SetKey, Optional<Winner>> winners,
            BiFunction<SetKey, Winner, byte[]> values,
            List<PinChange> changes) {
        if (mode == Mode.NONE) {
            return;
        }
        winners.forEach((key, winner) -> {
            if (mode == Mode.DIFFERENT || outlivesOperation(key, winner)) {
                winner.ifPresentOrElse(
                        some -> pin(batch, key, values.apply(key, some), changes), () -> unpin(batch, key, changes));
            }
        });
    }

    /** Returns true if a merged change takes effect despite any logged operation on the same key. */
    private boolean outlivesOperation(SetKey key, Optional<Winner> winner) {
        OperationLog.Entry operation = operations.get(key);
        if (operation == null) {
            return true;
        }
        // A logged put will outrank every node. A logged removal affects only the elements that it observed.
        return operation.value() == null
                && (winner.isEmpty()
                        || !operation.removed().contains(winner.get().block()));
    }

    /** Stages a pin. A value that cannot be decoded removes the pin but keeps its content. */
    void pin(WriteBatch batch, SetKey key, byte[] value, List<PinChange> changes) {
        Cid cid = key.cid();
        if (cid == null) {
            return;
        }
        Pin read;
        try {
            read = codec.decode(value);
        } catch (IllegalArgumentException e) {
            LOG.warn("left {} out of the pin set: {}", cid, e.getMessage());
            RemovedPins.removeWithoutEntry(writer, batch, cid);
            unpin(batch, key, changes);
            UnpinHolds.keep(batch, cid); // Nobody unpinned it, so its content stays.
            return;
        }
        Pin pin = of(cid, read);
        if (mode == Mode.ALL || mode == Mode.CATCHING_UP || !pins.get(cid).equals(Optional.of(pin))) {
            if (read.cid().equals(cid)) {
                writer.put(batch, pin, value);
            } else {
                writer.put(batch, pin);
            }
            if (OwnerMarks.isMarked(pin)) {
                RemovedSharedPins.clear(batch, cid);
            }
            changes.add(new PinChange(pin, true));
        }
    }

    /** The key determines the CID, as in the reference's listings. */
    static Pin of(Cid cid, Pin pin) {
        return pin.cid().equals(cid)
                ? pin
                : new Pin(
                        cid,
                        pin.type(),
                        pin.allocations(),
                        pin.maxDepth(),
                        pin.reference(),
                        pin.timestamp(),
                        pin.options());
    }

    /** Stages a removal. Keys that are not CIDs are ignored. */
    void unpin(WriteBatch batch, SetKey key, List<PinChange> changes) {
        Cid cid = key.cid();
        if (cid == null) {
            return;
        }
        Optional<Pin> old = pins.get(cid).map(pin -> versions.withHiddenOwners(key, pin));
        writer.remove(batch, cid);
        old.filter(OwnerMarks::isMarked).ifPresent(pin -> RemovedSharedPins.add(batch, pin, codec));
        if (mode == Mode.CATCHING_UP) {
            old.ifPresent(pin -> UnpinHolds.defer(batch, pin, codec));
        } else {
            old.ifPresent(pin -> changes.add(new PinChange(pin, false)));
        }
    }
}
