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

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/**
 * Remembers from which peer the nodes came that were merged while a member may have removed that peer, and what they replaced. Confined to
 * the replica's thread.
 *
 * <pre>
 * META  consensus/crdt/provisional/s/ peer      empty      a source of such nodes
 *       consensus/crdt/provisional/n/ mh        peer ID    the source of a node that is merged or wanted
 *       consensus/crdt/provisional/b/ peer key  value      the last value of the key that this source replaced
 *       consensus/crdt/provisional/m/ peer key  key text   a change of the key is to be undone
 *       consensus/crdt/provisional/p/ peer key  value      the last put of a marked key that came from this source
 * </pre>
 *
 * {@code peer} is the text of a peer ID and a slash.
 */
public final class ProvisionalNodes {
    private static final String PREFIX = "consensus/crdt/provisional/";

    private final Datastore store;
    private final StoredSet set;
    private final Set<PeerId> sources = new TreeSet<>();

    public ProvisionalNodes(Datastore store, StoredSet set) {
        this.store = store;
        this.set = set;
        reload();
    }

    /** Discards what was staged in a batch that could not be written. */
    public void reload() {
        byte[] prefix = ascii("s/");
        sources.clear();
        CrdtRows.scan(store, Space.META, prefix)
                .forEach(row -> sources.add(
                        PeerId.parse(new String(CrdtRows.suffix(row.key(), prefix), StandardCharsets.US_ASCII))));
    }

    public Set<PeerId> sources() {
        return Collections.unmodifiableSet(sources);
    }

    /** The source of a provisional node, or null. */
    public @Nullable PeerId sourceOf(Multihash node) {
        byte[] row = sources.isEmpty() ? null : store.get(Space.META, nodeRow(node));
        return row == null ? null : PeerId.ofBytes(row);
    }

    /** Stages the source of a node that is being merged, and of the nodes that only it has made wanted. */
    public void stage(WriteBatch batch, PeerId source, DagNode node, List<Cid> wanted) {
        stageSource(batch, source);
        batch.put(Space.META, nodeRow(node.hash()), source.bytes());
        wanted.forEach(parent -> batch.put(Space.META, nodeRow(parent.multihash()), source.bytes()));
        node.delta().keys().forEach(key -> stageEarlierValue(batch, source, key));
    }

    /** Stages a change that came in a snapshot, and so has no node. */
    public void stage(WriteBatch batch, PeerId source, SetKey key) {
        if (stageEarlierValue(batch, source, key)) {
            stageSource(batch, source);
            mark(batch, source, key);
        }
    }

    private void stageSource(WriteBatch batch, PeerId source) {
        if (sources.add(source)) {
            batch.put(Space.META, ascii("s/" + source), CrdtRows.NOTHING);
        }
    }

    /** The value is copied, because compaction may have pruned its node. Returns whether the key has a value. */
    private boolean stageEarlierValue(WriteBatch batch, PeerId source, SetKey key) {
        SetView.Winner winner = set.winner(key);
        if (winner != null && !Objects.equals(source, sourceOf(winner.block()))) {
            batch.put(Space.META, keyRow("b/", source, key), set.value(key, winner));
        }
        return winner != null;
    }

    /** The last value of a key that a source has replaced or removed, or null. */
    public byte @Nullable [] earlierValue(PeerId source, SetKey key) {
        return store.get(Space.META, keyRow("b/", source, key));
    }

    public void mark(WriteBatch batch, PeerId source, SetKey key) {
        batch.put(Space.META, keyRow("m/", source, key), key.text().getBytes(StandardCharsets.UTF_8));
    }

    public void unmark(WriteBatch batch, PeerId source, SetKey key) {
        batch.delete(Space.META, keyRow("m/", source, key)).delete(Space.META, keyRow("p/", source, key));
    }

    public boolean isMarked(PeerId source, SetKey key) {
        return store.contains(Space.META, keyRow("m/", source, key));
    }

    /** Keeps a value that a source has put for a marked key, unless one is kept already. */
    public void keepPut(PeerId source, SetKey key, byte[] value) {
        if (isMarked(source, key) && keptPut(source, key) == null) {
            store.write(
                    new WriteBatch(Purpose.MAKING_ROOM).put(Space.META, keyRow("p/", source, key), value),
                    Datastore.Durability.LATER);
        }
    }

    public byte @Nullable [] keptPut(PeerId source, SetKey key) {
        return store.get(Space.META, keyRow("p/", source, key));
    }

    public List<SetKey> marked(PeerId source, int limit) {
        return CrdtRows.scan(store, Space.META, ascii("m/" + source + "/"))
                .map(row -> SetKey.of(new String(row.value(), StandardCharsets.UTF_8)))
                .take(limit);
    }

    /** Forgets a source whose changes are undone. */
    public void forget(PeerId source) {
        if (sources.equals(Set.of(source))) {
            clear();
            return;
        }
        byte[] values = ascii("b/" + source + "/");
        store.write(
                new WriteBatch(Purpose.MAKING_ROOM)
                        .delete(Space.META, ascii("s/" + source))
                        .deleteRange(Space.META, values, CrdtRows.endOf(values)),
                Datastore.Durability.SYNC);
        sources.remove(source);
    }

    /** Makes all nodes final. */
    public void clear() {
        byte[] all = ascii("");
        store.write(
                new WriteBatch(Purpose.MAKING_ROOM).deleteRange(Space.META, all, CrdtRows.endOf(all)),
                Datastore.Durability.LATER);
        sources.clear();
    }

    private static byte[] nodeRow(Multihash node) {
        return CrdtRows.join(ascii("n/"), node.bytes());
    }

    private static byte[] keyRow(String kind, PeerId source, SetKey key) {
        return CrdtRows.join(ascii(kind + source + "/"), key.packed());
    }

    private static byte[] ascii(String suffix) {
        return (PREFIX + suffix).getBytes(StandardCharsets.US_ASCII);
    }
}
