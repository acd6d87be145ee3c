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
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.common.ByteArrays;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.DeltaCodec;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.replica.PinUpdates.Mode;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.CrdtRows.ElementId;
import org.pinion.consensus.crdt.store.DagHeads;
import org.pinion.consensus.crdt.store.DeltaMerge;
import org.pinion.consensus.crdt.store.PrunedNodes;
import org.pinion.consensus.crdt.store.SetView;
import org.pinion.consensus.crdt.store.SetView.StoredElement;
import org.pinion.consensus.crdt.store.SnapshotRows;
import org.pinion.consensus.crdt.store.StoredSet;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * Merges another peer's snapshot ({@link org.pinion.consensus.crdt.store.SnapshotRows}) with the same result as merging the nodes that it has pruned.
 * An element of those nodes stays live if it is live on both peers, or on one peer while the other has not merged its
 * node. In every other case one of the peers has seen its tombstone.
 *
 * <p>The pruned nodes are marked as merged only at the end. Everything written before is valid on its own, so the
 * transfer can be interrupted and repeated, and other nodes can be merged meanwhile. The snapshot's own nodes cannot,
 * because the comparison may already have passed their dead elements. Confined to the replica's thread.
 */
public final class SnapshotMerge {
    private static final int ROWS_AT_ONCE = 1000;
    private static final byte ELEMENT = 's';

    private final Replica replica;
    private final Datastore store;
    private final StoredSet set;
    private final PrunedNodes pruned;
    private final DagHeads heads;
    private final PinUpdates updates;
    private final VersionedPins versions;
    private final LocalRemovals removals;
    private final @Nullable PeerId provisionalSource;
    /** The nodes that the other peer has pruned. */
    private final PrunedNodes remotePruned;
    /** The key after the last compared element, without its row prefix. */
    private byte[] reached = {};

    SnapshotMerge(
            Replica replica,
            PinUpdates updates,
            VersionedPins versions,
            LocalRemovals removals,
            @Nullable PeerId provisionalSource) {
        this.provisionalSource = provisionalSource;
        this.replica = replica;
        store = replica.store();
        set = replica.set();
        pruned = replica.pruned();
        heads = replica.heads();
        this.updates = updates;
        this.versions = versions;
        this.removals = removals;
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        remotePruned = new PrunedNodes(store, CrdtRows.PRUNED_REMOTELY);
        if (remotePruned.any()) {
            // Left over from an interrupted transfer.
            remotePruned.clear(batch);
            store.write(batch, Durability.LATER);
        }
    }

    /**
     * Merges the next rows. Only the final row, {@link org.pinion.consensus.crdt.store.SnapshotRows#END}, marks the pruned nodes as merged.
     *
     * @return the changes to the pin set
     * @throws IllegalArgumentException if a row is malformed
     */
    public List<PinChange> merge(List<Row> rows) {
        List<PinChange> changes = new ArrayList<>();
        Changes next = new Changes();
        for (Row row : rows) {
            if (next.hasNodes && row.key()[0] != SnapshotRows.PRUNED) {
                // The following rows are compared with these nodes, so they must be written first.
                next.write(changes);
                next = new Changes();
            }
            switch (row.key()[0]) {
                case SnapshotRows.PRUNED -> {
                    remotePruned.addRow(next.batch, row.key(), row.value());
                    next.hasNodes = true;
                }
                case SnapshotRows.OTHER_NODE ->
                    want(next, Multihash.ofBytes(Arrays.copyOfRange(row.key(), 1, row.key().length)));
                case 't' -> mergeTombstone(next, ElementId.of(row.key()));
                case SnapshotRows.RETAINED_VALUE -> next = compare(next, row, changes);
                case 'z' -> {
                    next = removeElementsBefore(next, null, changes);
                    next.write(changes);
                    finish();
                    return changes;
                }
                default -> throw new IllegalArgumentException("bad row of kind " + row.key()[0]);
            }
        }
        next.write(changes);
        return changes;
    }

    /** Returns true if the snapshot covers a node, which then must not be merged separately. */
    boolean covers(Multihash block) {
        return remotePruned.contains(block);
    }

    /** Marks a node as wanted, because only pruned nodes, which never arrive, may link to it. */
    private void want(Changes next, Multihash block) {
        if (!replica.has(block)) {
            next.batch.mark(CrdtRows.WANTED, block);
        }
        heads.remove(next.batch, block);
    }

    private void mergeTombstone(Changes next, ElementId place) {
        boolean lives = CrdtRows.ELEMENTS.contains(store, place);
        if (lives || !replica.has(place.block())) {
            next.end(place);
        }
    }

    private Changes compare(Changes before, Row row, List<PinChange> changes) {
        byte[] suffix = Arrays.copyOfRange(row.key(), 1, row.key().length);
        Changes next = removeElementsBefore(before, suffix, changes);
        ElementId place = ElementId.of(row.key());
        if (!CrdtRows.ELEMENTS.contains(store, place)
                && !replica.has(place.block())
                && !set.isTombstoned(place.key(), place.block())) {
            next.add(place, DeltaCodec.decode(row.value()));
        }
        return next;
    }

    /**
     * Removes the local elements before {@code to} that the other peer has merged and no longer has; null means all
     * that remain.
     */
    private Changes removeElementsBefore(Changes before, byte @Nullable [] to, List<PinChange> changes) {
        Changes next = before;
        byte[] end = to == null ? new byte[] {ELEMENT + 1} : withKind(to);
        try (Cursor<Row> rows = store.scan(Space.ELEMENTS, withKind(reached), end)) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                ElementId place = ElementId.of(row.key());
                if (remotePruned.contains(place.block())) {
                    next.end(place);
                    if (next.size() >= ROWS_AT_ONCE) {
                        next.write(changes);
                        next = new Changes();
                    }
                }
            }
        }
        reached = to == null ? reached : Arrays.copyOf(to, to.length + 1);
        return next;
    }

    private static byte[] withKind(byte[] suffix) {
        return ByteArrays.concat(new byte[] {ELEMENT}, suffix);
    }

    /** Marks the snapshot's nodes as merged and pruned, and removes them from the wanted nodes and the heads. */
    private void finish() {

        try (Cursor<Row> rows = CrdtRows.PRUNED_REMOTELY.rows(store)) {
            Row row = rows.next();
            while (row != null) {
                WriteBatch batch = new WriteBatch(Purpose.RECORDS);
                batch.put(CrdtRows.VERSION, CrdtRows.COMPACTED_VERSION);
                for (int i = 0; i < ROWS_AT_ONCE && row != null; i++, row = rows.next()) {
                    pruned.addRow(batch, row.key(), row.value());
                    batch.delete(Space.ELEMENTS, row.key());
                }
                store.write(batch, Durability.LATER);
            }
        }
        replica.withRollback(Mode.NONE, Purpose.RECORDS, () -> {
            WriteBatch batch = new WriteBatch();
            CrdtRows.WANTED.keysAfter(store, null).forEach(block -> {
                if (pruned.contains(block)) {
                    batch.delete(CrdtRows.WANTED, block);
                }
            });
            List<Multihash> covered = heads.cids().stream()
                    .map(Cid::multihash)
                    .filter(pruned::contains)
                    .toList();
            if (covered.size() < heads.size()) {
                // Peers never prune their heads, so the other peer has descendants of these.
                covered.forEach(head -> heads.remove(batch, head));
            }
            replica.write(batch, Durability.SYNC);
            return covered;
        });
        replica.endSnapshotMerge();
    }

    private static StoredElement element(Multihash block, Delta retained) {
        Lineage lineage =
                retained.elements().stream().findFirst().map(Lineage::of).orElse(Lineage.PLAIN);
        return new StoredElement(block, retained.priority(), lineage);
    }

    /** The changes of one batch, and a view of the set that includes them. */
    private final class Changes implements SetView {
        final WriteBatch batch = new WriteBatch();
        private final Map<SetKey, Set<Multihash>> ended = new LinkedHashMap<>();
        private final Map<SetKey, Map<Multihash, Delta>> added = new LinkedHashMap<>();
        private int size;
        private boolean hasNodes;

        int size() {
            return size;
        }

        void end(ElementId place) {
            size++;
            ended.computeIfAbsent(place.key(), key -> new LinkedHashSet<>()).add(place.block());
            set.removeElement(batch, place.key(), place.block());
        }

        void add(ElementId place, Delta delta) {
            size++;
            added.computeIfAbsent(place.key(), key -> new HashMap<>()).put(place.block(), delta);
            set.retain(batch, place.key(), place.block(), delta);
            batch.put(CrdtRows.ELEMENTS, place, CrdtRows.encode(element(place.block(), delta)));
        }

        void write(List<PinChange> changes) {
            if (batch.isEmpty()) {
                return;
            }
            List<PinChange> these = new ArrayList<>();
            replica.withRollback(replica.unpins().mergeMode(), Purpose.RECORDS, () -> {
                Set<SetKey> keys = new LinkedHashSet<>(ended.keySet());
                keys.addAll(added.keySet());
                Map<SetKey, Optional<Winner>> winners = new LinkedHashMap<>();
                List<SetKey> contested = new ArrayList<>();
                for (SetKey key : keys) {
                    Winner best = DeltaMerge.best(key, ended.getOrDefault(key, Set.of()), this);
                    Winner before = set.winner(key);
                    Map<Multihash, Delta> puts = added.getOrDefault(key, Map.of());
                    if (before != null
                            || puts.size() > 1
                            || replica.operations().get(key) != null) {
                        contested.add(key);
                    }
                    if (puts.entrySet().stream()
                            .anyMatch(put -> element(put.getKey(), put.getValue())
                                    .lineage()
                                    .isAmendment())) {
                        removals.repeat(batch, key, () -> elements(key), these);
                    }
                    if (!Objects.equals(best, before)) {
                        winners.put(key, Optional.ofNullable(best));
                        if (provisionalSource != null) {
                            replica.provisional().stage(batch, provisionalSource, key);
                        }
                    }
                }
                StoredSet.stage(batch, winners);
                updates.apply(
                        batch,
                        winners,
                        (key, winner) -> delta(key, winner.block())
                                .elements()
                                .get(winner.index())
                                .value(),
                        these);
                replica.write(batch, Durability.LATER);
                versions.reportConflicts(contested, these);
                return these;
            });
            changes.addAll(these);
        }

        @Override
        public @Nullable Winner winner(SetKey key) {
            return set.winner(key);
        }

        @Override
        public List<StoredElement> elements(SetKey key) {
            List<StoredElement> all = new ArrayList<>(set.elements(key));
            added.getOrDefault(key, Map.of()).forEach((block, delta) -> all.add(element(block, delta)));
            all.removeIf(one -> ended.getOrDefault(key, Set.of()).contains(one.block()));
            return all;
        }

        @Override
        public boolean isTombstoned(SetKey key, Multihash block) {
            return set.isTombstoned(key, block);
        }

        @Override
        public Delta delta(SetKey key, Multihash block) {
            Delta delta = added.getOrDefault(key, Map.of()).get(block);
            return delta != null ? delta : set.delta(key, block);
        }
    }
}
