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
package org.pinion.consensus.crdt;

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
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.CrdtRows.Place;
import org.pinion.consensus.crdt.PinUpdates.Mode;
import org.pinion.consensus.crdt.SetView.StoredElement;
import org.pinion.consensus.crdt.SetView.Winner;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * Merges what another peer has in the place of nodes that it does not keep ({@link SnapshotRows}), as if those nodes were
 * merged here. Of their elements one lives if it lives on both sides, or on one while the other has not merged its node:
 * else that other side has seen its tombstone.
 *
 * <p>The nodes count as merged at the end only. What is written before is true by itself, so it may break off anywhere and
 * begin again, and other nodes may be merged meanwhile; of these nodes none, for their ended elements may have been passed.
 * For the replica's thread.
 */
final class SnapshotIntake {
    private static final int ROWS_AT_ONCE = 1000;
    private static final byte ELEMENT = 's';

    private final Replica replica;
    private final Datastore store;
    private final StoredSet set;
    private final CompactedNodes compacted;
    private final Heads heads;
    private final PinUpdates updates;
    /** Those of the other peer. */
    private final CompactedNodes theirs;
    /** The last element that was compared, without its first byte. */
    private byte[] reached = {};

    /** What a replica consists of. */
    record Parts(Datastore store, StoredSet set, CompactedNodes compacted, Heads heads, PinUpdates updates) {}

    SnapshotIntake(Replica replica, Parts parts) {
        this.replica = replica;
        store = parts.store();
        set = parts.set();
        compacted = parts.compacted();
        heads = parts.heads();
        updates = parts.updates();
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        theirs = new CompactedNodes(store, CrdtRows.NOT_KEPT_ELSEWHERE);
        if (theirs.any()) {
            // from a time before, which broke off
            theirs.clear(batch);
            store.write(batch, Durability.LATER);
        }
    }

    /**
     * Takes the next rows; {@link SnapshotRows#END} comes last and alone counts the nodes as merged.
     *
     * @return changes of the pin set
     * @throws IllegalArgumentException if one is no such row
     */
    List<PinChange> take(List<Row> rows) {
        List<PinChange> changes = new ArrayList<>();
        Changes next = new Changes();
        for (Row row : rows) {
            if (next.hasNodes && row.key()[0] != CrdtRows.NOT_KEPT) {
                // what follows is compared with them
                next.write(changes);
                next = new Changes();
            }
            switch (row.key()[0]) {
                case CrdtRows.NOT_KEPT -> {
                    theirs.addRow(next.batch, row.key(), row.value());
                    next.hasNodes = true;
                }
                case SnapshotRows.OTHER_NODE -> want(next, Multihash.ofBytes(CrdtRows.suffix(row.key(), new byte[1])));
                case 't' -> takeBack(next, Place.of(row.key()));
                case CrdtRows.KEPT_VALUE -> next = compare(next, row, changes);
                case 'z' -> {
                    next = endOthers(next, null, changes);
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

    /** Whether a node is one that will count as merged: it is not to be merged before. */
    boolean covers(Multihash block) {
        return theirs.has(block);
    }

    /** What linked to it may be among the nodes that will not be seen here. */
    private void want(Changes next, Multihash block) {
        if (!replica.has(block)) {
            next.batch.put(Space.META, CrdtRows.wanted(block), CrdtRows.NOTHING);
        }
        heads.remove(next.batch, block);
    }

    private void takeBack(Changes next, Place place) {
        boolean lives = store.contains(Space.ELEMENTS, CrdtRows.element(place.key(), place.block()));
        if (lives || !replica.has(place.block())) {
            next.end(place);
        }
    }

    private Changes compare(Changes before, Row row, List<PinChange> changes) {
        byte[] suffix = CrdtRows.suffix(row.key(), new byte[1]);
        Changes next = endOthers(before, suffix, changes);
        Place place = Place.of(row.key());
        if (!store.contains(Space.ELEMENTS, CrdtRows.element(place.key(), place.block()))
                && !replica.has(place.block())
                && !set.isTombstoned(place.key(), place.block())) {
            next.add(place, DeltaCodec.decode(row.value()));
        }
        return next;
    }

    /** Ends the elements before {@code to} that the other peer has seen and has not any more; null = all that are left. */
    private Changes endOthers(Changes before, byte @Nullable [] to, List<PinChange> changes) {
        Changes next = before;
        byte[] end = to == null ? new byte[] {ELEMENT + 1} : withKind(to);
        try (Cursor<Row> rows = store.scan(Space.ELEMENTS, withKind(reached), end)) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                Place place = Place.of(row.key());
                if (theirs.has(place.block())) {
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
        byte[] key = new byte[suffix.length + 1];
        key[0] = ELEMENT;
        System.arraycopy(suffix, 0, key, 1, suffix.length);
        return key;
    }

    /** From here on the nodes are merged: they are neither wanted nor heads, and are not kept. */
    private void finish() {
        byte[] prefix = {CrdtRows.NOT_KEPT_ELSEWHERE};
        try (Cursor<Row> rows = store.scan(Space.ELEMENTS, prefix, CrdtRows.endOf(prefix))) {
            Row row = rows.next();
            while (row != null) {
                WriteBatch batch = new WriteBatch(Purpose.RECORDS);
                batch.put(Space.META, CrdtRows.VERSION, CrdtRows.COMPACTED_VERSION);
                for (int i = 0; i < ROWS_AT_ONCE && row != null; i++, row = rows.next()) {
                    compacted.addRow(batch, row.key(), row.value());
                    batch.delete(Space.ELEMENTS, row.key());
                }
                store.write(batch, Durability.LATER);
            }
        }
        replica.guarded(Mode.NONE, Purpose.RECORDS, () -> {
            WriteBatch batch = new WriteBatch();
            try (Cursor<Row> rows = store.scan(Space.META, CrdtRows.WANTED, CrdtRows.endOf(CrdtRows.WANTED))) {
                for (Row row = rows.next(); row != null; row = rows.next()) {
                    if (compacted.has(Multihash.ofBytes(CrdtRows.suffix(row.key(), CrdtRows.WANTED)))) {
                        batch.delete(Space.META, row.key());
                    }
                }
            }
            List<Multihash> covered = heads.cids().stream()
                    .map(Cid::multihash)
                    .filter(compacted::has)
                    .toList();
            if (covered.size() < heads.size()) {
                // the other peer keeps its heads: it knows nodes above these
                covered.forEach(head -> heads.remove(batch, head));
            }
            replica.write(batch, Durability.SYNC);
            return covered;
        });
        replica.endIntake();
    }

    /** What goes into one batch, and the set with it. */
    private final class Changes implements SetView {
        final WriteBatch batch = new WriteBatch();
        private final Map<SetKey, Set<Multihash>> ended = new LinkedHashMap<>();
        private final Map<SetKey, Map<Multihash, Delta>> added = new LinkedHashMap<>();
        private int size;
        private boolean hasNodes;

        int size() {
            return size;
        }

        void end(Place place) {
            size++;
            ended.computeIfAbsent(place.key(), key -> new LinkedHashSet<>()).add(place.block());
            set.takeBack(batch, place.key(), place.block());
        }

        void add(Place place, Delta delta) {
            size++;
            added.computeIfAbsent(place.key(), key -> new HashMap<>()).put(place.block(), delta);
            set.keep(batch, place.key(), place.block(), delta);
            batch.put(Space.ELEMENTS, CrdtRows.element(place.key(), place.block()), Varint.encode(delta.priority()));
        }

        void write(List<PinChange> changes) {
            if (batch.isEmpty()) {
                return;
            }
            List<PinChange> these = new ArrayList<>();
            replica.guarded(replica.unpins().mergeMode(), Purpose.RECORDS, () -> {
                Set<SetKey> keys = new LinkedHashSet<>(ended.keySet());
                keys.addAll(added.keySet());
                Map<SetKey, Optional<Winner>> winners = new LinkedHashMap<>();
                for (SetKey key : keys) {
                    Winner best = DeltaMerge.best(key, ended.getOrDefault(key, Set.of()), this);
                    if (!Objects.equals(best, set.winner(key))) {
                        winners.put(key, Optional.ofNullable(best));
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
            added.getOrDefault(key, Map.of())
                    .forEach((block, delta) -> all.add(new StoredElement(block, delta.priority())));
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
