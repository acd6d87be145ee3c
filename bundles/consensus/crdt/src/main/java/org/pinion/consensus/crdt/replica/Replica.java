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

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.DeltaBuilder;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.replica.PinUpdates.Mode;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.DagHeads;
import org.pinion.consensus.crdt.store.DeltaMerge;
import org.pinion.consensus.crdt.store.MissingNodes;
import org.pinion.consensus.crdt.store.OperationLog;
import org.pinion.consensus.crdt.store.ProvisionalNodes;
import org.pinion.consensus.crdt.store.PrunedNodes;
import org.pinion.consensus.crdt.store.SnapshotRows;
import org.pinion.consensus.crdt.store.StoredSet;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.state.PinStateWriter;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;

/**
 * This peer's copy of the DAG and the set, independent of network and threads. Everything that one node changes is
 * written in one atomic batch: its block, the heads, elements, tombstones and values, and the pins with their indexes.
 * Not thread-safe; methods block on the disk.
 */
public final class Replica {

    /** The size of the cache of wanted nodes, which saves datastore lookups. */
    private static final int MAX_JUST_WANTED = 1024;

    private final Datastore store;
    private final PinState pins;
    private final PinStateWriter writer;
    private final PinCodec codec;
    private final PrunedNodes pruned;
    private final StoredSet set;
    private final DagHeads heads;
    private final OperationLog operations;
    private final PinUpdates updates;
    private final CatchUpUnpins unpins;
    private final VersionedPins versions;
    private final LocalRemovals removals;
    private final RemoteRemovals remoteRemovals;
    private final ProvisionalNodes provisional;
    /** The purpose of the change in progress. */
    private Purpose purpose = Purpose.RECORDS;

    private @Nullable SnapshotMerge snapshotMerge;
    /** A cache of the most recently wanted nodes, which are about to be merged. */
    private final Set<Multihash> justWanted = new HashSet<>();

    /**
     * The result of a local write.
     *
     * @param nodes the new nodes, oldest first; may be empty
     * @param changes the changes to the pin set, in order
     */
    public record Written(List<Cid> nodes, List<PinChange> changes) {}

    /**
     * The result of merging a fetched node.
     *
     * @param wanted the linked nodes that are missing and were not wanted before
     * @param changes the changes to the pin set, in order
     */
    public record Merged(List<Cid> wanted, List<PinChange> changes) {}

    /**
     * Opens the stored replica. Pins that were imported without a DAG are marked for adoption.
     *
     * @throws ClusterException {@code STORAGE} if the data has a later version or a repair was interrupted
     */
    public Replica(ReplicaStorage storage) {
        store = storage.store();
        pins = storage.pins();
        writer = storage.writer();
        codec = storage.codec();
        byte[] version = CrdtRows.VERSION.get(store);
        if (Arrays.equals(version, CrdtRows.REPAIRING_VERSION)) {
            throw new ClusterException(
                    ErrorCode.STORAGE, "a repair of the CRDT's data was interrupted: run \"state verify\" again");
        }
        if (version != null && !Arrays.equals(version, CrdtRows.BASE_VERSION) && !CrdtRows.isCompacted(version)) {
            throw new ClusterException(
                    ErrorCode.STORAGE, "the CRDT's data have version " + version[0] + ", this program knows 1 and 3");
        }
        if (version == null) {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS).put(CrdtRows.VERSION, CrdtRows.BASE_VERSION);
            if (pins.size() > 0) {
                batch.mark(CrdtRows.ADOPTED);
            }
            store.write(batch, Durability.SYNC);
        }
        pruned = new PrunedNodes(store, CrdtRows.PRUNED);
        set = new StoredSet(store, pruned);
        provisional = new ProvisionalNodes(store, set);
        heads = DagHeads.load(store);
        operations = OperationLog.load(store);
        versions = new VersionedPins(storage, set, operations);
        updates = new PinUpdates(storage, set, operations, versions);
        unpins = new CatchUpUnpins(storage);
        removals = new LocalRemovals(store, set, operations, updates);
        remoteRemovals = new RemoteRemovals(this, updates);
    }

    /** Reads a pin with its concurrent versions. Thread-safe; a write rejects a result that overlapped a change. */
    public PinVersions versions(Cid cid) {
        return versions.read(cid);
    }

    public CatchUpUnpins unpins() {
        return unpins;
    }

    public RemoteRemovals remoteRemovals() {
        return remoteRemovals;
    }

    ProvisionalNodes provisional() {
        return provisional;
    }

    public DagHeads heads() {
        return heads;
    }

    public OperationLog operations() {
        return operations;
    }

    /** Returns true if a node was merged, whether it is stored or pruned. Thread-safe. */
    public boolean has(Multihash block) {
        return store.contains(Space.DAG, block.bytes()) || pruned.contains(block);
    }

    /** Returns true if a node is linked to but has not been merged. */
    public boolean isWanted(Multihash block) {
        return justWanted.contains(block) || CrdtRows.WANTED.contains(store, block);
    }

    /**
     * Returns up to {@code limit} wanted nodes that are not in {@code except}.
     *
     * @param after the node to resume after, or null to start at the beginning
     */
    public List<Cid> wanted(int limit, @Nullable Multihash after, Set<Multihash> except) {
        return MissingNodes.wanted(store, limit, after, except);
    }

    /** Returns the links of a node that are neither merged nor already wanted. */
    public List<Cid> missing(DagNode node) {
        Set<Cid> missing = new LinkedHashSet<>();
        for (Cid parent : node.parents()) {
            Multihash below = parent.multihash();
            if (!heads.contains(below) && !has(below) && !isWanted(below)) {
                missing.add(parent);
            }
        }
        return List.copyOf(missing);
    }

    /** Writes operations on distinct keys as new nodes, which are durable when this returns. */
    public Written commit(List<PinOperation> group) {
        if (operations.size() == 0) {
            return withRollback(Mode.ALL, purpose(group), () -> commitGroup(group));
        }
        // Logged operations are older, and would otherwise override the group.
        Written logged = flushLog();
        Written written = commit(group);
        return new Written(
                Stream.concat(logged.nodes.stream(), written.nodes.stream()).toList(),
                Stream.concat(logged.changes.stream(), written.changes.stream()).toList());
    }

    PinCodec codec() {
        return codec;
    }

    private Written commitGroup(List<PinOperation> group) {
        WriteBatch batch = new WriteBatch();
        DeltaBuilder draft = new DeltaBuilder();
        for (PinOperation operation : group) {
            Lineage lineage = versions.admit(operation);
            if (lineage == null) {
                continue;
            }
            byte[] value = operation.value();
            if (value != null) {
                draft.put(Delta.Element.put(operation.key(), value, lineage));
            } else {
                draft.remove(operation.key(), removals.record(batch, operation.key()));
            }
        }
        return write(draft, batch);
    }

    /** Appends operations to the log. When this returns they are durable and in the pin set, but not in a node yet. */
    public List<PinChange> append(List<PinOperation> group) {
        return withRollback(Mode.ALL, purpose(group), () -> appendGroup(group));
    }

    private static Purpose purpose(List<PinOperation> group) {
        for (PinOperation operation : group) {
            if (operation.value() == null) {
                return Purpose.MAKING_ROOM;
            }
        }
        return Purpose.RECORDS;
    }

    private List<PinChange> appendGroup(List<PinOperation> group) {
        WriteBatch batch = new WriteBatch();
        List<PinChange> changes = new ArrayList<>();
        for (PinOperation operation : group) {
            Lineage lineage = versions.admit(operation);
            if (lineage == null) {
                continue;
            }
            byte[] value = operation.value();
            if (value != null) {
                operations.put(batch, operation.key(), value, lineage);
                updates.pin(batch, operation.key(), value, changes);
            } else {
                operations.remove(batch, operation.key(), removals.record(batch, operation.key()));
                updates.unpin(batch, operation.key(), changes);
            }
        }
        write(batch, Durability.SYNC);
        return changes;
    }

    /** Turns the whole operation log into nodes. */
    public Written flushLog() {
        // This needs no additional space, because the log's rows are deleted.
        return withRollback(Mode.DIFFERENT, Purpose.MAKING_ROOM, () -> {
            WriteBatch batch = new WriteBatch();
            operations.clear(batch);
            Written written = write(operations.draft(), batch);
            // A logged removal may have hidden concurrent puts until now.
            List<SetKey> uncovered = operations.removedKeys();
            operations.forget();
            versions.reportConflicts(uncovered, written.changes());
            return written;
        });
    }

    /** Runs a change. If it fails, the in-memory state that it staged is rolled back. */
    <T> T withRollback(Mode mode, Purpose reason, Supplier<T> change) {
        purpose = reason;
        updates.mode(mode);
        try {
            return change.get();
        } catch (RuntimeException e) {
            justWanted.clear();
            heads.discarded();
            writer.discarded();
            try {
                operations.reload();
                provisional.reload();
            } catch (RuntimeException again) {
                e.addSuppressed(again);
            }
            throw e;
        }
    }

    /** Writes a draft with one batch per node. The last node is staged in {@code last}. */
    Written write(DeltaBuilder draft, WriteBatch last) {
        List<Cid> nodes = new ArrayList<>();
        List<PinChange> changes = new ArrayList<>();
        Iterator<Delta> deltas = draft.deltas(heads.maxHeight() + 1).iterator();
        while (deltas.hasNext()) {
            Delta delta = deltas.next();
            WriteBatch batch = deltas.hasNext() ? new WriteBatch() : last;
            DagNode node = DagNode.create(heads.cids(), delta);
            heads.replaceAll(batch, node.hash(), delta.priority());
            updates.apply(batch, node, set.stage(batch, node), changes);
            nodes.add(node.cid());
            if (deltas.hasNext()) {
                write(batch, Durability.LATER);
            }
        }
        draft.removedWithoutElements().forEach(key -> updates.unpin(last, key, changes));
        if (!last.isEmpty()) {
            write(last, Durability.SYNC);
        }
        return new Written(nodes, changes);
    }

    void write(WriteBatch batch, Durability durability) {
        store.write(batch.purpose(purpose), durability);
        heads.written();
        writer.written();
    }

    /**
     * Merges a fetched node, which becomes durable with the next fsync. It may add removals to the operation log, which the
     * caller has to {@linkplain #flushLog flush} even without batching.
     *
     * @param announced true if a peer announced it as a head, false if it was wanted
     */
    public Merged merge(DagNode node, boolean announced) {
        return merge(node, announced, null);
    }

    /** As {@link #merge(DagNode, boolean)}, for a head that is provisional unless {@code source} is null. Its missing ancestors are too. */
    Merged merge(DagNode node, boolean announced, @Nullable PeerId source) {
        SnapshotMerge running = snapshotMerge;
        boolean isTaken = running != null && running.covers(node.hash());
        return isTaken || !justWanted.contains(node.hash()) && has(node.hash())
                ? new Merged(List.of(), List.of())
                : withRollback(unpins.mergeMode(), purpose(node), () -> mergeNew(node, announced, source));
    }

    private static Purpose purpose(DagNode node) {
        return node.delta().tombstones().isEmpty() ? Purpose.RECORDS : Purpose.MAKING_ROOM;
    }

    private Merged mergeNew(DagNode node, boolean announced, @Nullable PeerId announcer) {
        Multihash block = node.hash();
        WriteBatch batch = new WriteBatch();
        List<PinChange> changes = new ArrayList<>();
        DeltaMerge.Outcome outcome = set.stage(batch, node);
        Set<SetKey> contested = new LinkedHashSet<>(outcome.contested());
        outcome.elements().forEach((key, element) -> {
            if (operations.get(key) != null) {
                contested.add(key);
            }
            if (element.lineage().isAmendment()) {
                removals.repeat(batch, key, () -> outcome.elementsAfter(key, set), changes);
            }
        });
        remoteRemovals.mark(batch, node.delta(), outcome);
        updates.apply(batch, node, outcome, changes);
        if (announced && !isWanted(block)) {
            // It becomes a head before its ancestors arrive, so that local writes in the meantime build on it.
            heads.add(batch, block, node.delta().priority());
            removeCoveredHeads(batch);
        } else {
            batch.delete(CrdtRows.WANTED, block);
            heads.remove(batch, block);
        }
        List<Cid> wanted = missing(node);
        wanted.forEach(below -> batch.mark(CrdtRows.WANTED, below.multihash()));
        node.parents().forEach(parent -> heads.remove(batch, parent.multihash()));
        PeerId source = announcer == null ? provisional.sourceOf(block) : announcer;
        if (source != null) {
            provisional.stage(batch, source, node, wanted);
        }
        write(batch, Durability.LATER);
        versions.reportConflicts(contested, changes);
        justWanted.remove(block);
        for (int i = 0; i < wanted.size() && justWanted.size() < MAX_JUST_WANTED; i++) {
            justWanted.add(wanted.get(i).multihash());
        }
        return new Merged(wanted, changes);
    }

    public Datastore store() {
        return store;
    }

    public StoredSet set() {
        return set;
    }

    public PrunedNodes pruned() {
        return pruned;
    }

    /** Writes tombstones for superseded elements. No pin changes. */
    public Written tombstoneSuperseded(List<Delta.Element> tombstones) {
        return withRollback(Mode.NONE, Purpose.MAKING_ROOM, () -> {
            DeltaBuilder draft = new DeltaBuilder();
            tombstones.forEach(one -> draft.remove(SetKey.of(one.key()), List.of(one)));
            return write(draft, new WriteBatch());
        });
    }

    /** Starts merging another peer's snapshot, whose changes are provisional unless {@code source} is null. */
    public SnapshotMerge snapshotMerge(@Nullable PeerId source) {
        SnapshotMerge started = new SnapshotMerge(this, updates, versions, removals, source);
        snapshotMerge = started;
        return started;
    }

    /** Ends the merge of a snapshot, whether it was complete or not. */
    public void endSnapshotMerge() {
        snapshotMerge = null;
    }

    /** Opens a snapshot for a peer that wants nodes which were pruned here. */
    public SnapshotRows snapshot() {
        return new SnapshotRows(store);
    }

    /**
     * Removes heads that another peer has pruned, since they are ancestors of its heads. Called after adding a new
     * head.
     */
    private void removeCoveredHeads(WriteBatch batch) {
        if (pruned.any()) {
            heads.cids().stream()
                    .map(Cid::multihash)
                    .filter(pruned::contains)
                    .forEach(head -> heads.remove(batch, head));
        }
    }

    /** Returns true if every linked node has been merged. */
    public boolean isComplete() {
        return snapshotMerge == null && wanted(1, null, Set.of()).isEmpty();
    }

    /** Makes all earlier writes durable. */
    public void sync() {
        store.syncLogged(Duration.ZERO);
    }

    /** Returns true if the DAG is marked as possibly incomplete. */
    public boolean isDirty() {
        return CrdtRows.DIRTY.exists(store);
    }

    /** Scans one page of nodes for missing links. Call it until {@link #isDirty} is false. */
    public void scanForMissing() {
        MissingNodes.scanPage(store, pruned);
    }

    /** Returns true if there are imported pins to {@link #adopt}. */
    public boolean hasPinsToAdopt() {
        return CrdtRows.ADOPTED.exists(store);
    }

    /** Writes one node of imported pins that have no elements yet. Call it until {@link #hasPinsToAdopt} is false. */
    public Written adopt() {
        byte[] marker = CrdtRows.ADOPTED.get(store);
        return marker == null
                ? new Written(List.of(), List.of())
                : withRollback(Mode.NONE, Purpose.RECORDS, () -> new PinAdoption(this, pins, codec).adoptAfter(marker));
    }
}
