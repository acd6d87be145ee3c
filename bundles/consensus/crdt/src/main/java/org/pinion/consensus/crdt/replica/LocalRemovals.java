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
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.dag.Delta.Element;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.OperationLog;
import org.pinion.consensus.crdt.store.RemovedElements;
import org.pinion.consensus.crdt.store.SetView.StoredElement;
import org.pinion.consensus.crdt.store.StoredSet;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;

/**
 * Keeps this peer's unpins from being undone by concurrent amendments. In the set a put survives a concurrent removal,
 * so this peer records what it has removed, and also removes what was only derived from that. Confined to the replica's
 * thread.
 */
final class LocalRemovals {
    private final RemovedElements recorded;
    private final StoredSet set;
    private final OperationLog operations;
    private final PinUpdates updates;

    LocalRemovals(Datastore store, StoredSet set, OperationLog operations, PinUpdates updates) {
        recorded = new RemovedElements(store);
        this.set = set;
        this.operations = operations;
        this.updates = updates;
    }

    /** Stages the record of a key's removal and returns its tombstones. */
    List<Element> record(WriteBatch batch, SetKey key) {
        List<Element> tombstones = set.tombstones(key);
        recorded.add(batch, key, tombstones);
        return tombstones;
    }

    /**
     * Logs another removal if a merge leaves a key with nothing but amendments of removed elements. Call it before the
     * merge updates the pins, so that the logged removal keeps the pin out of the pin set.
     *
     * @param merged supplies the key's elements after the merge
     */
    void repeat(WriteBatch batch, SetKey key, Supplier<List<StoredElement>> merged, List<PinChange> changes) {
        Set<Long> removed = recorded.of(key);
        OperationLog.Entry logged = operations.get(key);
        if (removed.isEmpty() || (logged != null && logged.value() != null)) {
            return;
        }
        List<StoredElement> live = new ArrayList<>(operations.withoutRemoved(key, merged.get()));
        // An element has a higher priority than those it has seen, so one pass follows every chain.
        live.sort(Comparator.comparing(StoredElement::priority, Long::compareUnsigned));
        for (StoredElement element : live) {
            Lineage lineage = element.lineage();
            if (!lineage.isAmendment() || lineage.seen().isEmpty() || !removed.containsAll(lineage.seen())) {
                return;
            }
            removed.add(element.fingerprint());
        }
        List<Element> tombstones =
                live.stream().map(one -> Element.retraction(key, one.block())).toList();
        recorded.add(batch, key, tombstones);
        operations.remove(batch, key, tombstones);
        // The pin is stored if an amendment arrived before the one that it was derived from.
        updates.unpin(batch, key, changes);
    }
}
