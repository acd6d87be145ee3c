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
package org.pinion.consensus.crdt.offline;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta.Element;
import org.pinion.consensus.crdt.dag.DeltaCodec;
import org.pinion.consensus.crdt.dag.HashFingerprints;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.CrdtRows.ElementId;
import org.pinion.consensus.crdt.store.DagHeads;
import org.pinion.consensus.crdt.store.MissingNodes;
import org.pinion.consensus.crdt.store.OperationLog;
import org.pinion.consensus.crdt.store.PrunedNodes;
import org.pinion.consensus.crdt.store.SetView.Winner;
import org.pinion.consensus.crdt.store.StoredSet;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.OfflineCheck;
import org.pinion.spi.flow.Cursor;

/**
 * Verifies that the nodes, heads, elements and pins of a stopped CRDT peer are consistent. The nodes are authoritative:
 * a repair rebuilds heads and elements from them, and missing nodes are fetched from other peers after the next start.
 */
public final class DagCheck implements OfflineCheck {
    private static final int MAX_NODES = 100_000_000;

    private static final String REIMPORT_ADVICE =
            "run \"state export\", then \"state import\" with its file: that builds a new DAG from the stored pins";

    /** For {@code ServiceLoader}. */
    public DagCheck() {}

    @Override
    public String subject() {
        return "DAG of the CRDT";
    }

    @Override
    public List<Finding> check(Datastore store, boolean repair) {
        byte[] version = CrdtRows.VERSION.get(store);
        if (version == null) {
            return List.of();
        }
        Inspection inspection = new Inspection(store, repair);
        inspection.nodes();
        inspection.heads();
        boolean broken = Arrays.equals(version, CrdtRows.REPAIRING_VERSION) || !inspection.hasWholeSet();
        if (broken) {
            inspection.find("elements of the set do not match the nodes", repair, "run this without --dry-run");
        }
        if (broken && repair) {
            rebuildSet(store);
            inspection.hasWholeSet();
        }
        inspection.pins();
        return inspection.findings;
    }

    private static void rebuildSet(Datastore store) {
        PrunedNodes compacted = new PrunedNodes(store, CrdtRows.PRUNED);
        WriteBatch start = new WriteBatch(Purpose.RECORDS).put(CrdtRows.VERSION, CrdtRows.REPAIRING_VERSION);
        start.deleteAll(CrdtRows.ELEMENTS).deleteAll(CrdtRows.WINNERS);
        // The tombstones of pruned nodes cannot be rebuilt, so they stay.
        if (!compacted.any()) {
            start.deleteAll(CrdtRows.TOMBSTONES);
        }
        store.write(start, Durability.SYNC);
        StoredSet set = new StoredSet(store, compacted);
        CrdtRows.RETAINED.rows(store).forEach(row -> {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            set.merge(
                    batch,
                    DeltaCodec.decode(row.value()),
                    ElementId.of(row.key()).block());
            store.write(batch, Durability.LATER);
        });
        store.scan(Space.DAG, CrdtRows.NOTHING, null).forEach(row -> {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            set.stage(batch, DagNode.parse(Multihash.ofBytes(row.key()), row.value()));
            store.write(batch, Durability.LATER);
        });
        byte[] version = compacted.any() ? CrdtRows.COMPACTED_VERSION : CrdtRows.BASE_VERSION;
        store.write(new WriteBatch(Purpose.RECORDS).put(CrdtRows.VERSION, version), Durability.SYNC);
    }

    /** One pass over a datastore. */
    private static final class Inspection {
        private final Datastore store;
        private final boolean repair;
        private final List<Finding> findings = new ArrayList<>();
        private final PrunedNodes compacted;
        private final StoredSet set;
        private final HashFingerprints linked = new HashFingerprints(MAX_NODES);
        private long winners;
        private long otherPins;

        Inspection(Datastore store, boolean repair) {
            this.store = store;
            this.repair = repair;
            compacted = new PrunedNodes(store, CrdtRows.PRUNED);
            set = new StoredSet(store, compacted);
        }

        void find(String text, boolean repaired, String advice) {
            findings.add(new Finding(repaired ? text : text + "; " + advice, repaired));
        }

        private void write(WriteBatch batch) {
            if (repair && !batch.isEmpty()) {
                store.write(batch, Durability.SYNC);
            }
        }

        /** Deletes nodes that do not match their hash, and marks them and the missing nodes as wanted. */
        void nodes() {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            long damaged = 0;
            long missing = 0;
            try (Cursor<Row> rows = store.scan(Space.DAG, CrdtRows.NOTHING, null)) {
                for (Row row = rows.next(); row != null; row = rows.next()) {
                    DagNode node = read(row);
                    if (node == null) {
                        damaged++;
                        batch.delete(Space.DAG, row.key());
                        batch.mark(CrdtRows.WANTED, Multihash.ofBytes(row.key()));
                        continue;
                    }
                    for (Cid parent : MissingNodes.linkedFrom(store, compacted, node)) {
                        missing++;
                        batch.mark(CrdtRows.WANTED, parent.multihash());
                    }
                    node.parents().forEach(parent -> linked.add(parent.multihash()));
                }
            }
            write(batch);
            String advice = "run this without --dry-run, and they are fetched from other peers after the next start";
            if (damaged > 0) {
                find(damaged + " nodes are damaged" + (repair ? ", and fetched from others" : ""), repair, advice);
            }
            if (missing > 0) {
                find(missing + " nodes are missing" + (repair ? ", and fetched from others" : ""), repair, advice);
            }
        }

        private static @Nullable DagNode read(Row row) {
            Multihash hash = Multihash.ofBytes(row.key());
            try {
                return hash.matches(row.value()) ? DagNode.parse(hash, row.value()) : null;
            } catch (IllegalArgumentException e) {
                return null;
            }
        }

        /**
         * Recomputes the heads, the nodes that no other links to. A node that only pruned nodes link to is recognized
         * by being no higher than the stored heads.
         */
        void heads() {
            DagHeads stored = DagHeads.load(store);
            long known = stored.maxHeight();
            Set<Multihash> real = new HashSet<>();
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            store.scan(Space.DAG, CrdtRows.NOTHING, null).forEach(row -> {
                Multihash hash = Multihash.ofBytes(row.key());
                DagNode node = linked.has(hash) ? null : read(row);
                if (node != null) {
                    real.add(hash);
                    if (!stored.contains(hash)
                            && (!compacted.any()
                                    || Long.compareUnsigned(node.delta().priority(), known) > 0)) {
                        stored.add(batch, hash, node.delta().priority());
                    }
                }
            });
            stored.cids().stream()
                    .map(Cid::multihash)
                    .filter(head -> !real.contains(head))
                    .forEach(head -> stored.remove(batch, head));
            if (!batch.isEmpty()) {
                find(batch.changes().size() + " heads are wrong", repair, "run this without --dry-run");
                write(batch);
            }
        }

        /** Returns true if elements and winners match the stored nodes. It also counts the pins that differ. */
        boolean hasWholeSet() {
            long elements = 0;
            boolean whole = true;
            winners = 0;
            otherPins = 0;
            try (Cursor<Row> rows = store.scan(Space.DAG, CrdtRows.NOTHING, null)) {
                for (Row row = rows.next(); row != null; row = rows.next()) {
                    DagNode node = read(row);
                    if (node == null) {
                        continue;
                    }
                    Set<SetKey> seen = new HashSet<>();
                    List<Element> all = node.delta().elements();
                    for (int i = 0; i < all.size(); i++) {
                        SetKey key = SetKey.of(all.get(i).key());
                        if (set.isRetained(key, node.hash())) {
                            continue; // Retained values are checked below.
                        }
                        if (seen.add(key)) {
                            boolean there = CrdtRows.ELEMENTS.contains(store, new ElementId(key, node.hash()));
                            elements += there ? 1 : 0;
                            whole &= there || CrdtRows.TOMBSTONES.contains(store, new ElementId(key, node.hash()));
                        }
                        countWinner(key, node.hash(), i, all.get(i).value());
                    }
                }
            }
            try (Cursor<Row> rows = CrdtRows.RETAINED.rows(store)) {
                for (Row row = rows.next(); row != null; row = rows.next()) {
                    ElementId place = ElementId.of(row.key());
                    whole &= CrdtRows.ELEMENTS.contains(store, place);
                    elements++;
                    List<Element> all = DeltaCodec.decode(row.value()).elements();
                    for (int i = 0; i < all.size(); i++) {
                        countWinner(place.key(), place.block(), i, all.get(i).value());
                    }
                }
            }
            return whole && elements == count(CrdtRows.ELEMENTS) && winners == count(CrdtRows.WINNERS);
        }

        private void countWinner(SetKey key, Multihash node, int index, byte[] value) {
            Winner winner = CrdtRows.WINNERS.get(store, key);
            if (winner == null || winner.index() != index || !winner.block().equals(node)) {
                return;
            }
            winners++;
            Cid cid = key.cid();
            if (cid != null && !Arrays.equals(value, store.get(Space.PINS, cid.bytes()))) {
                otherPins++;
            }
        }

        private long count(Column<?, ?> column) {
            long count = 0;
            try (Cursor<Row> rows = column.rows(store)) {
                while (rows.next() != null) {
                    count++;
                }
            }
            return count;
        }

        /** Reports pins that differ from their winning elements, unless changes are still waiting to enter the DAG. */
        void pins() {
            boolean underWay = OperationLog.load(store).size() > 0 || CrdtRows.ADOPTED.exists(store);
            if (otherPins > 0 && !underWay) {
                find(otherPins + " pins differ from the DAG", false, REIMPORT_ADVICE);
            }
        }
    }
}
