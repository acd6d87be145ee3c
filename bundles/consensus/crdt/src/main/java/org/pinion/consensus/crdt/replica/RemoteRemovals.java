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
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.DeltaMerge;
import org.pinion.consensus.crdt.store.OperationLog;
import org.pinion.consensus.crdt.store.SetView;
import org.pinion.consensus.crdt.store.SetView.StoredElement;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other peers' unpins from being undone by concurrent amendments, since IPFS Cluster does not
 * repeat its removals. A merge marks the keys that it leaves with nothing but amendments. They are decided once the
 * DAG is complete, because a missing node may hold a pin. Confined to the replica's thread.
 *
 * @spec bundles/consensus/crdt/README.md "Unpins and amendments"
 */
public final class RemoteRemovals {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final int KEYS_AT_ONCE = 4096;

    private final Replica replica;
    private final PinUpdates updates;
    private boolean pending;

    RemoteRemovals(Replica replica, PinUpdates updates) {
        this.replica = replica;
        this.updates = updates;
        pending = !marked(1).isEmpty();
    }

    /** Returns true if marked keys may be waiting for {@link #retract}. */
    public boolean isPending() {
        return pending;
    }

    /** Stages the marks for a merge that is not written yet. Plain puts and uncontested removals read nothing. */
    void mark(WriteBatch batch, Delta delta, DeltaMerge.Outcome outcome) {
        Map<String, Delta.Element> annotated = new HashMap<>();
        delta.tombstones().stream().filter(one -> one.value().length > 0).forEach(one -> annotated.put(one.key(), one));
        for (SetKey key : outcome.tombstones().keySet()) {
            Optional<SetView.Winner> winner = outcome.winners().get(key);
            boolean emptied =
                    winner != null && winner.isEmpty() && replica.operations().get(key) == null;
            if (emptied) {
                continue;
            }
            List<StoredElement> live = outcome.elementsAfter(key, replica.set());
            Delta.Element tombstone = annotated.get(key.text());
            // While the successor is live, a search could only find that this is a compaction.
            boolean compacted =
                    tombstone != null && live.stream().anyMatch(one -> tombstone.isSupersededBy(one.block()));
            if (!compacted && !deadSources(key, live).isEmpty()) {
                mark(batch, key);
            }
        }
        outcome.elements().forEach((key, element) -> {
            if (element.lineage().isAmendment()) {
                List<StoredElement> live =
                        replica.operations().withoutRemoved(key, outcome.elementsAfter(key, replica.set()));
                if (!Collections.disjoint(
                        deadSources(key, live), element.lineage().seen())) {
                    mark(batch, key);
                }
            }
        });
    }

    private void mark(WriteBatch batch, SetKey key) {
        batch.put(CrdtRows.AMENDED, key, key);
        pending = true;
    }

    /** Returns what a key's amendments have seen and is not live, or nothing if any put wants the pin by itself. */
    private Set<Long> deadSources(SetKey key, List<StoredElement> live) {
        OperationLog.Entry entry = replica.operations().get(key);
        Lineage logged = entry == null ? null : entry.lineage();
        Set<Long> sources = new HashSet<>();
        for (Lineage lineage : Stream.concat(live.stream().map(StoredElement::lineage), Stream.ofNullable(logged))
                .toList()) {
            if (!lineage.isAmendment() || lineage.seen().isEmpty()) {
                return Set.of();
            }
            sources.addAll(lineage.seen());
        }
        live.forEach(element -> sources.remove(element.fingerprint()));
        return sources;
    }

    /**
     * Decides one page of marked keys, unless nodes are missing. The caller has to {@linkplain Replica#flushLog flush} the logged removals.
     *
     * @param mayWrite false on a follower, which only drops the marks because no other peer would get its removals
     * @return the changes to the pin set, which become durable with the next fsync
     */
    public List<PinChange> retract(boolean mayWrite) {
        if (!pending || !replica.isComplete() || replica.isDirty()) {
            return List.of();
        }
        List<SetKey> keys = marked(KEYS_AT_ONCE);
        List<SetKey> unpinned = mayWrite ? unpinned(keys) : List.of();
        return replica.withRollback(replica.unpins().mergeMode(), Purpose.MAKING_ROOM, () -> {
            WriteBatch batch = new WriteBatch();
            List<PinChange> changes = new ArrayList<>();
            keys.forEach(key -> batch.delete(CrdtRows.AMENDED, key));
            for (SetKey key : unpinned) {
                List<Delta.Element> tombstones = replica.set().elements(key).stream()
                        .map(one -> Delta.Element.retraction(key, one.block()))
                        .toList();
                replica.operations().remove(batch, key, tombstones);
                updates.unpin(batch, key, changes);
            }
            replica.write(batch, Datastore.Durability.LATER);
            pending = keys.size() == KEYS_AT_ONCE;
            unpinned.forEach(
                    key -> LOG.info("unpinned {}: another peer unpinned it during a move or an adjustment", key.cid()));
            return changes;
        });
    }

    private List<SetKey> unpinned(List<SetKey> keys) {
        UnpinSearch search = new UnpinSearch(replica.store());
        for (SetKey key : keys) {
            List<StoredElement> live = replica.set().elements(key);
            Set<Long> sources = deadSources(key, live);
            if (!sources.isEmpty()) {
                search.add(key, live, sources);
            }
        }
        return search.run(replica.heads().cids());
    }

    private List<SetKey> marked(int limit) {
        return CrdtRows.AMENDED.scan(replica.store()).map(Column.Entry::value).take(limit);
    }
}
