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
package org.pinion.consensus.crdt.store;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Delta.Element;
import org.pinion.consensus.crdt.dag.DeltaBuilder;
import org.pinion.consensus.crdt.dag.DeltaCodec;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.SetView.StoredElement;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;

/**
 * The operations that are acknowledged but not in a node yet, the latest one per key. With batching, many of them form
 * one node. Each is stored as a row, so it survives a restart. Only {@link #get} is thread-safe.
 */
public final class OperationLog {
    private final Map<SetKey, Entry> entries = Collections.synchronizedMap(new LinkedHashMap<>());
    private long nextSequence;
    private long bytes;

    private final Datastore store;

    private OperationLog(Datastore store) {
        this.store = store;
    }

    /**
     * The latest operation on a key.
     *
     * @param sequence the number of its row
     * @param delta its element, and tombstones for the elements that it observed
     */
    public record Entry(long sequence, Delta delta) {
        /** Returns the key's new value, or null for a removal. */
        public byte @Nullable [] value() {
            return delta.elements().isEmpty() ? null : delta.elements().get(0).value();
        }

        /** Returns the lineage of the put, or null for a removal. */
        public @Nullable Lineage lineage() {
            return delta.elements().isEmpty()
                    ? null
                    : Lineage.of(delta.elements().get(0));
        }

        /** Returns the nodes whose elements for the key are tombstoned. */
        public Set<Multihash> removed() {
            Set<Multihash> removed = new LinkedHashSet<>();
            for (Element tombstone : delta.tombstones()) {
                removed.add(Objects.requireNonNull(tombstone.block()));
            }
            return removed;
        }

        private long bytes() {
            return DeltaCodec.sizeOfEntries(delta);
        }
    }

    public static OperationLog load(Datastore store) {
        OperationLog log = new OperationLog(store);
        log.reload();
        return log;
    }

    /** Reloads the log from the datastore, discarding changes that were staged but not written. */
    public void reload() {
        forget();
        CrdtRows.OPERATIONS.scan(store).forEach(row -> {
            long sequence = row.key();
            Delta delta = DeltaCodec.decode(row.value());
            Element any = delta.elements().isEmpty()
                    ? delta.tombstones().get(0)
                    : delta.elements().get(0);
            add(SetKey.of(any.key()), new Entry(sequence, delta));
            nextSequence = sequence + 1;
        });
    }

    public @Nullable Entry get(SetKey key) {
        return entries.get(key);
    }

    /** Returns a key's elements without those that a logged removal has observed. */
    public List<StoredElement> withoutRemoved(SetKey key, List<StoredElement> elements) {
        Entry entry = entries.get(key);
        Set<Multihash> removed = entry == null ? Set.of() : entry.removed();
        return elements.stream().filter(one -> !removed.contains(one.block())).toList();
    }

    /** Returns the keys whose entries have tombstones. */
    public List<SetKey> removedKeys() {
        return entries.entrySet().stream()
                .filter(entry -> !entry.getValue().delta.tombstones().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    public int size() {
        return entries.size();
    }

    /** Returns the encoded size of all entries. */
    public long bytes() {
        return bytes;
    }

    /** Stages a put, which replaces the key's previous entry but keeps its tombstones. */
    public void put(WriteBatch batch, SetKey key, byte[] value, Lineage lineage) {
        Entry old = entries.get(key);
        List<Element> tombstones = old == null ? List.of() : old.delta.tombstones();
        replace(batch, key, new Delta(List.of(Element.put(key, value, lineage)), tombstones, 0));
    }

    /** Stages the removal of the elements in {@code tombstones} and of any logged put for the key. */
    public void remove(WriteBatch batch, SetKey key, List<Element> tombstones) {
        Entry old = entries.get(key);
        Set<Element> all = new LinkedHashSet<>(old == null ? List.of() : old.delta.tombstones());
        all.addAll(tombstones);
        replace(batch, key, new Delta(List.of(), List.copyOf(all), 0));
    }

    private void replace(WriteBatch batch, SetKey key, Delta delta) {
        Entry old = entries.remove(key);
        if (old != null) {
            bytes -= old.bytes();
            batch.delete(CrdtRows.OPERATIONS, old.sequence);
        }
        if (!delta.isEmpty()) {
            Entry entry = new Entry(nextSequence++, delta);
            add(key, entry);
            batch.put(CrdtRows.OPERATIONS, entry.sequence, DeltaCodec.encode(delta));
        }
    }

    private void add(SetKey key, Entry entry) {
        entries.put(key, entry);
        bytes += entry.bytes();
    }

    /** Returns all entries as input for the next nodes. */
    public DeltaBuilder draft() {
        DeltaBuilder draft = new DeltaBuilder();
        entries.forEach((key, entry) -> {
            entry.delta.elements().forEach(draft::put);
            if (!entry.delta.tombstones().isEmpty()) {
                draft.remove(key, entry.delta.tombstones());
            }
        });
        return draft;
    }

    /** Stages the deletion of all rows. Call {@link #forget} once the batch is written. */
    public void clear(WriteBatch batch) {
        entries.values().forEach(entry -> batch.delete(CrdtRows.OPERATIONS, entry.sequence));
    }

    public void forget() {
        entries.clear();
        bytes = 0;
    }
}
